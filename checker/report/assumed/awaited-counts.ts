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
import { defaultMailboxCapacity } from '../../../runtime/load-limits.ts';
import type { Capacity, ProgramSettings } from '../../config/index.ts';
import { capacitiesOf, capacitiesOnAllNodes } from '../../model/plan/capacities.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { notesOfKind } from '../notes.ts';
import type { Note } from '../notes.ts';
import { placeTextOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';
import { DataFlow, isComparison, operandsOf, operatorOf } from './data-flow.ts';
import { GivenValues } from './given-values.ts';

interface Threshold {
  readonly expression: Core;
  /** True if the result changes only above the threshold, as in `count > Batch`. */
  readonly mustBeExceeded: boolean;
}

export function awaitedCountNotes(program: CheckedProgram): readonly Note[] {
  const { lowered, parts } = program.model;
  const { settings } = lowered;
  if (settings === undefined || !parts.waiting.checksProgress) return [];
  const texts = program
    .parametersWith('MailboxLength')
    .flatMap((counter) => textsOf(program, settings, counter));
  return notesOfKind('backlog', [...new Set(texts)]);
}

function textsOf(
  program: CheckedProgram,
  settings: ProgramSettings,
  counter: ProgramParameter,
): readonly string[] {
  const room = roomOf(program, settings, counter);
  const given = new GivenValues(program, settings);
  const counts = countsOf(program, counter);
  return program.expressions.flatMap((node) => {
    const threshold = thresholdIn(node, counts);
    if (threshold === undefined) return [];
    const claim = `Assumed: a mailbox of ${counter.variable.name} can get as long as the test at ${placeTextOf(node.span)} needs. A real one holds ${grouped(room)} messages`;
    const value = given.integerOf(threshold.expression);
    if (value === undefined)
      return given.mayChange(threshold.expression)
        ? `${claim}, and the check cannot tell how many the test needs with ${settings.file}. Accept this if it needs no more`
        : [];
    const needed = value + Number(threshold.mustBeExceeded);
    return needed > room
      ? `${claim}, and the program's test needs ${grouped(needed)}. Raise receiveChanSize to ${needed} for the archetypes that read it. Accept this if no step waits for that many`
      : [];
  });
}

/** The smallest capacity among the mailboxes that the argument may count. */
function roomOf(program: CheckedProgram, settings: ProgramSettings, counter: ProgramParameter): number {
  const sizes = readersCountedBy(program, counter).flatMap((reader) => {
    const [own = defaultMailboxCapacity] = sizesAmong(capacitiesOnAllNodes(reader, settings));
    return [own, ...sizesAmong(capacitiesOf(reader, settings))];
  });
  return sizes.length === 0 ? defaultMailboxCapacity : Math.min(...sizes);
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

function sizesAmong(capacities: readonly Capacity[]): readonly number[] {
  return capacities.filter(({ option }) => option === 'receiveChanSize').map(({ most }) => most);
}

/** Follows the lengths that the argument gives, also through sums, differences and products. */
function countsOf(program: CheckedProgram, counter: ProgramParameter): DataFlow {
  return new DataFlow(program, {
    decide: (core, flow) => {
      if (core.kind === 'nestedRead' && program.symbolsOf(counter).has(core.parameter)) return true;
      if (['+', '-', '*'].includes(operatorOf(core) ?? ''))
        return operandsOf(core).some((one) => flow.carries(one));
      return undefined;
    },
  });
}

/** Besides a comparison, that can be arithmetic such as `count - Batch` or `count \div Batch`. */
function thresholdIn(node: CoreArgument, counts: DataFlow): Threshold | undefined {
  const operator = operatorOf(node) ?? '';
  if (!isComparison(node) && !['-', '\\div', '%'].includes(operator)) return undefined;
  const [left, right] = operandsOf(node);
  if (left === undefined || right === undefined || counts.carries(left) === counts.carries(right))
    return undefined;
  return counts.carries(left)
    ? { expression: right, mustBeExceeded: ['>', '<=', '=<', '\\leq'].includes(operator) }
    : { expression: left, mustBeExceeded: ['<', '>=', '\\geq'].includes(operator) };
}
