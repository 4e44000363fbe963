/**
 * A step that uses a replicated variable locks its other resources until the replicas have answered. The steps that wait for
 * one such commit go next. But the commits on two replicated variables can overlap for ever:
 *
 *     a: while (~stopA) { x := x + 1 }      b: while (~stopB) { y := y + 1 }      end: stopA := TRUE; stopB := TRUE
 *
 * The model always enables `end`, and the program never finds both flags free. The kernel could hold one flag while it waits
 * for the other, but a commit without a majority would then stall steps that have nothing to do with it.
 */
import { hasBehaviour } from '../../../compiler/internals.ts';
import type { Section } from '../../../compiler/internals.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { isTimer } from '../../model/plan/timer-uses.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { isInput, placeTextOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';
import { ControlFlow } from './control-flow.ts';

/** A label of one process. */
interface LockingStep {
  readonly process: number;
  /** Such as `AWorker.add (count.tla:4:5)`. */
  readonly name: string;
  /** The global variables that its commit locks. */
  readonly locks: readonly string[];
  /** True if it uses a replicated variable, in a loop that waits for no input, task or timer. */
  readonly isBusy: boolean;
}

export function contentionNotes(program: CheckedProgram): readonly Note[] {
  const { parts, placement } = program.model;
  if (parts.waiting.checksLiveness !== true || placement === undefined) return [];
  if (new Set(program.parametersWith('Replicated').map(({ variable }) => variable)).size < 2) return [];
  for (const node of placement.nodes) {
    const steps = node.flatMap((process) => stepsOf(program, process));
    for (const step of steps) {
      const rivals = overlappingRivalsOf(step, steps);
      if (rivals === undefined) continue;
      const text = `Assumed: ${step.name} gets its turn, although ${rivals.map(({ name }) => name).join(' and ')} keep locking its variables while they wait for their replicas. Let it use their variables in separate steps`;
      return [note('contention', text)];
    }
  }
  return [];
}

/** Two busy steps that each block `step`, but not each other. */
function overlappingRivalsOf(
  step: LockingStep,
  all: readonly LockingStep[],
): readonly LockingStep[] | undefined {
  const rivals = all.filter((one) => one.isBusy && one.process !== step.process && sharesLock(one, step));
  for (const first of rivals) {
    const second = rivals.find((one) => one.process !== first.process && !sharesLock(one, first));
    if (second !== undefined) return [first, second];
  }
  return undefined;
}

function sharesLock(one: LockingStep, other: LockingStep): boolean {
  return one.locks.some((variable) => other.locks.includes(variable));
}

function stepsOf(program: CheckedProgram, process: number): readonly LockingStep[] {
  const declaration = program.model.parts.population.places[process]?.declaration as number;
  const bodies = program.bodiesOf(declaration);
  const flow = new ControlFlow(bodies);
  const neverWaits = ({ body }: Section): boolean =>
    !program
      .readBy(body, declaration)
      .some((one) => isInput(one) || isTimer(one.model) || one.model === 'Task');
  return bodies.flatMap(({ name, sections }) =>
    sections.map((section) => {
      const used = [
        ...program.readBy(section.body, declaration),
        ...program.writtenBy(section.body, declaration),
      ];
      return {
        process,
        name: `${name}.${section.label} (${placeTextOf(section.span)})`,
        locks: used.filter(isLockedAsWhole).flatMap(({ mapping }) => mapping.variable ?? []),
        isBusy:
          used.some(({ model }) => model === 'Replicated') &&
          flow.loopThrough(section, neverWaits).length > 0,
      };
    }),
  );
}

/** True if the processes of a node have one resource for the variable. Clocks and timers are never locked. */
function isLockedAsWhole({ model, mapping }: ProgramParameter): boolean {
  if (model === 'Replicated' || model === 'Crdt') return true;
  return mapping.isShared === true && (hasBehaviour(model, 'holdsValue') || model === 'Channel');
}
