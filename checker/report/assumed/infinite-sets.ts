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

/** A large table would otherwise be encoded a thousand times. */
const mostBytes = 1 << 22;

export function infiniteSetNotes(program: CheckedProgram): readonly Note[] {
  const { lowered, slots } = program.model;
  if (lowered.settings === undefined) return [];
  const encoded = encodedVariables(program, lowered.settings.durable);
  for (const [slot, { variable }] of slots.entries()) {
    if (!encoded.has(variable)) continue;
    const problem = encodingProblemAmong(
      program.firstStates(slot).map(({ values }) => values[slot] ?? false),
    );
    if (problem === undefined) continue;
    const text = `Assumed: ${variable} can be stored or sent, but ${problem}. Keep a finite set, such as the ids that are taken instead of those that are free`;
    return [note('infinite-set', text)];
  }
  return [];
}

/** The names of the resources on the disk or the network, and of the locals and value parameters of durable archetypes. */
function encodedVariables(
  program: CheckedProgram,
  durable: readonly string[],
): ReadonlySet<string | undefined> {
  const { declarations, bySymbol } = program.model.spec.layout;
  const resources = program.parameters.filter(
    ({ model, mapping }) =>
      // A replica sends its value even if no step writes it.
      isReplica(model) ||
      (mapping.uses.includes('w') &&
        (isMailbox(model) || model === 'Persistent' || model === 'PersistentLog')),
  );
  const locals = declarations
    .flatMap(({ instance }, declaration) =>
      instance !== undefined && durable.includes(instance.archetype) ? program.bodiesOf(declaration) : [],
    )
    .flatMap(({ variables, params }) => [
      ...variables.map(({ symbol }) => symbol),
      ...params.filter(({ ref }) => !ref),
    ]);
  return new Set([
    ...resources.map(({ variable }) => variable.name),
    ...locals.map((symbol) => bySymbol.get(symbol)?.name),
  ]);
}

function encodingProblemAmong(values: readonly Value[]): string | undefined {
  let bytes = 0;
  try {
    for (const value of new Set(values)) if (bytes < mostBytes) bytes += encodeValue(value).length;
    return undefined;
  } catch (error) {
    if (error instanceof TlaCodecError) return error.message;
    throw error;
  }
}
