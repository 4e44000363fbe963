/**
 * A model that waits for a batch passes with `Batch = 3`:
 *
 *     await count[self] >= Batch
 *
 * With `Batch: 2000` in the settings, the program waits for ever, because its mailbox holds 1,024 messages. So this rule
 * finds each *threshold* against which the code measures the length of a mailbox, and works out its value in the program.
 * It doubts one that is too large, and one that depends on the settings in a way that it cannot evaluate.
 */
import { grouped, isMailbox } from '../../../compiler/internals.ts';
import type { Core, CoreArgument } from '../../../compiler/internals.ts';
import { defaultMailboxBytes, defaultMailboxCapacity } from '../../../runtime/load-limits.ts';
import type { ProgramSettings } from '../../config/index.ts';
import { smallestCapacityOf } from '../../model/plan/capacities.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { placeTextOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';
import { DataFlow, isComparison, isOrdering, operandsOf, operatorOf } from './data-flow.ts';
import { givenValuesOf } from './given-values.ts';

/** The values that come from the length of a mailbox. */
interface Counts {
  readonly all: DataFlow;
  /** Those that have passed through arithmetic. */
  readonly computed: DataFlow;
}

/** An operand that meets such a value. */
interface Threshold {
  readonly expression: Core;
  /** The messages that the test needs beyond it: 1 in `count > Batch`. Undefined if the count is in arithmetic. */
  readonly margin: number | undefined;
}

export function awaitedCountNotes(program: CheckedProgram): readonly Note[] {
  const { lowered, parts } = program.model;
  const { settings } = lowered;
  if (settings === undefined || !parts.waiting.checksProgress) return [];
  // The real values are unknown then, and the verdict has the doubt `no-start`.
  if (settings.rehearsal?.refusal !== undefined) return [];
  const notes = program
    .parametersWith('MailboxLength')
    .flatMap((counter) => notesOn(program, settings, counter));
  // Several instances may have one archetype.
  return [...new Map(notes.map((one) => [one.text, one])).values()];
}

function notesOn(
  program: CheckedProgram,
  settings: ProgramSettings,
  counter: ProgramParameter,
): readonly Note[] {
  const readers = readersCountedBy(program, counter);
  const room = smallestCapacityOf(readers, settings, 'receiveChanSize', defaultMailboxCapacity);
  const roomBytes = smallestCapacityOf(readers, settings, 'receiveChanBytes', defaultMailboxBytes);
  const given = givenValuesOf(program, settings);
  const counts = countsOf(program, counter);
  const { name } = counter.variable;

  return program.expressions.flatMap((node) => {
    const threshold = thresholdIn(node, counts);
    if (threshold === undefined) return [];
    const { expression, margin } = threshold;
    const claim = `Assumed: a mailbox of ${name} can get as long as the test at ${placeTextOf(node.span)} needs`;
    const limit = `A real one may hold only ${grouped(room)} messages`;
    const value = given.integerOf(expression);
    if (value === undefined || margin === undefined) {
      const text = `${claim}. ${limit}, and the check cannot tell how many the test needs with ${settings.file}. Compare the length itself with a constant, or accept this if the test needs no more`;
      return given.mayChange(expression) ? note('large-batch', text) : [];
    }
    const needed = value + margin;
    if (needed > room) {
      const text = `${claim}. ${limit}, and the program's test needs ${grouped(needed)}. Raise receiveChanSize to ${needed} under archetypes, for each one that uses ${name}. Accept this if no step waits for that many`;
      return note('large-batch', text);
    }
    // A single message may exceed the limit in bytes.
    if (needed <= 1) return [];
    const text = `${claim}. For that, ${grouped(needed)} messages must have at most ${grouped(Math.floor(roomBytes / needed))} bytes on average. Otherwise raise receiveChanBytes`;
    return note('scope', text);
  });
}

/** A process can count only the mailboxes of its own node. */
function readersCountedBy(program: CheckedProgram, counter: ProgramParameter): readonly ProgramParameter[] {
  const neighbours = program.startedNodes.filter((node) => node.includes(counter.instance.name)).flat();
  return program.parameters.filter(
    ({ variable, model, mapping, instance }) =>
      variable === counter.variable &&
      isMailbox(model) &&
      mapping.uses.includes('r') &&
      neighbours.includes(instance.name),
  );
}

function countsOf(program: CheckedProgram, counter: ProgramParameter): Counts {
  const computesWith = (core: Core, flow: DataFlow): boolean =>
    isArithmetic(core) && operandsOf(core).some((operand) => flow.carries(operand));
  const isRead = (core: Core): boolean =>
    core.kind === 'nestedRead' && program.symbolsOf(counter).has(core.parameter);
  const all = new DataFlow(program, {
    decide: (core, flow) => isRead(core) || computesWith(core, flow) || undefined,
  });
  const computed = new DataFlow(program, {
    decide: (core) => (isRead(core) ? false : computesWith(core, all) || undefined),
  });
  return { all, computed };
}

/** Arithmetic has a threshold too, as in `count >= seen + Batch`, where `seen` is an earlier count. */
function thresholdIn(node: CoreArgument, { all, computed }: Counts): Threshold | undefined {
  if (!isComparison(node) && !isArithmetic(node)) return undefined;
  const [left, right] = operandsOf(node);
  if (left === undefined || right === undefined || all.carries(left) === all.carries(right)) return undefined;
  const count = all.carries(left) ? left : right;
  const expression = count === left ? right : left;
  const operator = operatorOf(node) ?? '';
  const isPlain = isOrdering(node) || operator === '=' || operator === '/=';
  if (!isPlain || computed.carries(count)) return { expression, margin: undefined };
  const exceeding = count === left ? ['>', '<=', '=<', '\\leq'] : ['<', '>=', '\\geq'];
  return { expression, margin: exceeding.includes(operator) ? 1 : 0 };
}

function isArithmetic(node: CoreArgument): boolean {
  return ['+', '-', '*', '\\div', '%'].includes(operatorOf(node) ?? '');
}
