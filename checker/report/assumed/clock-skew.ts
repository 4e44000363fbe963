/**
 * Processes that map one variable via Clock read one time in the model. On separate machines, each has a clock of its own.
 * A difference between those clocks shows if a time travels from one node to another, for example as a deadline in a message.
 * A process that measures only durations on its own clock cannot notice it.
 */
import { anyCore, stepExpressions } from '../../../compiler/internals.ts';
import type { Core, Span, Step } from '../../../compiler/internals.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { allStepsOf, placeTextOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';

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
  /** The variables, bound names, parameters and temporaries that may hold a time. */
  const holders = new Set<object>();
  const holdsTime = (symbol: object): boolean => holders.has(symbol) || isClock(symbol);
  const hasTime = (core: Core): boolean =>
    anyCore(core, (node) => {
      if (node.kind === 'nestedRead') return holdsTime(node.parameter);
      if (node.kind === 'temporary') return holders.has(node.temporary);
      return node.kind === 'name' && holders.has(node.symbol);
    });
  for (let known = -1; known < holders.size;) {
    known = holders.size;
    for (const step of steps) {
      const getsTime = step.kind === 'read' ? holdsTime(step.parameter) : stepExpressions(step).some(hasTime);
      if (getsTime) for (const target of assignedBy(step, program)) holders.add(target);
    }
  }
  return steps.find(
    (step) =>
      step.kind === 'write' &&
      hasTime(step.value) &&
      program
        .targetsOf({ symbol: step.parameter }, declaration)
        .some(({ model }) => acrossNodes.includes(model)),
  )?.span;
}

/** The names to which a statement gives a value. */
function assignedBy(step: Step, { model }: CheckedProgram): readonly object[] {
  switch (step.kind) {
    case 'read':
    case 'evaluate':
      return [step.temporary];
    case 'set':
      return [step.target];
    case 'write':
      return [step.parameter];
    case 'bind':
    case 'choose':
      return [step.symbol];
    case 'call': {
      const procedure = model.spec.layout.procedures.find(({ name }) => name === step.procedure);
      return procedure?.params.filter(({ ref }) => !ref) ?? [];
    }
    default:
      return [];
  }
}
