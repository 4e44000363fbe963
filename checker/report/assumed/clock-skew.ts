/**
 * Processes that map one variable via Clock read one time in the model. On separate machines, each has a clock of its own.
 * A difference between those clocks shows if a time travels from one node to another, for example as a deadline in a message.
 * A process that measures only durations on its own clock cannot notice it.
 */
import { anyCore } from '../../../compiler/internals.ts';
import type { Core, Span } from '../../../compiler/internals.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { accessesOf, allStepsOf, placeTextOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';
import { holderIn, holdersAmong } from './data-flow.ts';

const acrossNodes: readonly unknown[] = ['TcpMailbox', 'RelaxedMailbox', 'Replicated', 'Crdt'];

export function clockSkewNotes(program: CheckedProgram): readonly Note[] {
  const nodes = program.model.placement?.nodes ?? [];
  const texts = new Map<object, string>();
  for (const clock of program.parametersWith('Clock')) {
    const readers = program.usersOf(clock);
    if (nodes.filter((node) => node.some((process) => readers.includes(process))).length < 2) continue;
    const sending = firstSendingOfTime(program, clock);
    if (sending === undefined || texts.has(clock.variable)) continue;
    texts.set(
      clock.variable,
      `Assumed: all nodes read the same time from ${clock.variable.name}, and one sends it to another (${placeTextOf(sending)}). The clocks of real machines differ. Send durations instead, or pass NewClock(...) to each instance to check any difference`,
    );
  }
  return [...texts.values()].map((text) => note('clock-skew', text));
}

/** The first write of a value that is computed from the clock, to a resource that other nodes read. */
function firstSendingOfTime(program: CheckedProgram, clock: ProgramParameter): Span | undefined {
  const { declaration } = clock;
  const steps = program.bodiesOf(declaration).flatMap(allStepsOf);
  const isClock = (symbol: object): boolean => program.targetsOf({ symbol }, declaration).includes(clock);
  const hasTime = (core: Core, holders: ReadonlySet<object>): boolean =>
    anyCore(core, (node) => holders.has(holderIn(node) ?? node));
  const clocks = steps.flatMap(accessesOf).flatMap(({ symbol }) => (isClock(symbol) ? [symbol] : []));
  const holders = holdersAmong(program, steps, clocks, hasTime);
  return steps.find(
    (step) =>
      step.kind === 'write' &&
      hasTime(step.value, holders) &&
      program
        .targetsOf({ symbol: step.parameter }, declaration)
        .some(({ model }) => acrossNodes.includes(model)),
  )?.span;
}
