/**
 * A model and a variable in memory can hold a set such as `Nat \ {5}`, because they only describe it. A disk and a network
 * need its elements. So a step that stores or sends such a set fails:
 *
 *     variables free = Nat;  { take: free := free \ {id} }      \* in a durable archetype
 *
 * The rule gives the values of the first states to the runtime's own encoder.
 */
import { isMailbox, isReplica } from '../../../compiler/internals.ts';
import { encodeValue, TlaCodecError } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import type { CheckedProgram } from './checked-program.ts';

export function infiniteSetNotes(program: CheckedProgram): readonly Note[] {
  const { lowered, slots } = program.model;
  if (lowered.settings === undefined) return [];
  const encoded = encodedVariables(program, lowered.settings.durable);
  for (const [slot, { variable }] of slots.entries()) {
    if (!encoded.has(variable)) continue;
    const values = new Set(program.firstStates().map((state) => state.values[slot] ?? false));
    for (const value of values) {
      const problem = encodingProblemOf(value);
      if (problem === undefined) continue;
      const text = `Assumed: ${variable} can be stored or sent, but ${problem}. Keep a finite set, such as the ids that are taken instead of those that are free`;
      return [note('infinite-set', text)];
    }
  }
  return [];
}

/** The names of the resources on the disk or the network, and of the locals of durable archetypes. */
function encodedVariables(
  program: CheckedProgram,
  durable: readonly string[],
): ReadonlySet<string | undefined> {
  const { declarations, bySymbol } = program.model.spec.layout;
  const resources = program.parameters.filter(
    ({ model }) =>
      isMailbox(model) || isReplica(model) || model === 'Persistent' || model === 'PersistentLog',
  );
  const locals = declarations
    .flatMap(({ instance }, declaration) =>
      instance !== undefined && durable.includes(instance.archetype) ? program.bodiesOf(declaration) : [],
    )
    .flatMap(({ variables }) => variables);
  return new Set([
    ...resources.map(({ variable }) => variable.name),
    ...locals.map(({ symbol }) => bySymbol.get(symbol)?.name),
  ]);
}

function encodingProblemOf(value: Value): string | undefined {
  try {
    encodeValue(value);
    return undefined;
  } catch (error) {
    if (error instanceof TlaCodecError) return error.message;
    throw error;
  }
}
