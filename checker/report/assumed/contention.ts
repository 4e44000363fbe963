/**
 * A step that uses a replicated variable or writes a file locks its other resources for a while. The steps that wait for
 * one such commit go next. But the commits on two replicated variables or files can overlap for ever:
 *
 *     a: while (~stopA) { x := x + 1 }      b: while (~stopB) { y := y + 1 }      end: stopA := TRUE; stopB := TRUE
 *
 * The model always enables `end`, and the program never finds both flags free. The kernel could hold one flag while it waits
 * for the other, but a commit without a majority would then stall steps that have nothing to do with it.
 */
import { hasBehaviour, stepsWithin } from '../../../compiler/internals.ts';
import type { Section, Step } from '../../../compiler/internals.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { isTimer } from '../../model/plan/timer-uses.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { isInput, placeTextOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';
import { ControlFlow, stepsAfter, stepsBeside } from './control-flow.ts';

/** One way through a label of one process. */
interface LockingStep {
  readonly process: number;
  /** Such as `AWorker.add (count.tla:4:5) of Worker(1)`. */
  readonly name: string;
  /** The global variables that its commit locks. */
  readonly locks: readonly string[];
  /** True if it commits slowly, in a loop that waits for no input, task or timer. */
  readonly isBusy: boolean;
}

export function contentionNotes(program: CheckedProgram): readonly Note[] {
  const { parts, placement } = program.model;
  if (parts.waiting.checksLiveness !== true || placement === undefined) return [];
  const replicated = new Set(program.parametersWith('Replicated').map(({ variable }) => variable));
  if (replicated.size < 2 && program.parametersWith('FileSystem').length === 0) return [];
  for (const node of placement.nodes) {
    const steps = node.flatMap((process) => stepsOf(program, process));
    for (const step of steps) {
      const rivals = overlappingRivalsOf(step, steps);
      if (rivals === undefined) continue;
      const text = `Assumed: ${step.name} gets its turn, although ${rivals.map(({ name }) => name).join(' and ')} keep locking its variables in slow commits. Let it use their variables in separate steps`;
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
  const usedBy = (steps: readonly Step[]): readonly ProgramParameter[] => [
    ...program.readBy(steps, declaration),
    ...program.writtenBy(steps, declaration),
  ];
  const isSlow = (access: Step): boolean =>
    usedBy([access]).some(
      ({ model }) => model === 'Replicated' || (model === 'FileSystem' && access.kind === 'write'),
    );
  const waits = (steps: readonly Step[]): boolean =>
    program
      .readBy(steps, declaration)
      .some((one) => isInput(one) || isTimer(one.model) || one.model === 'Task');
  const repeatsAtOnce = (section: Section, access: Step): boolean =>
    flow.reachedFrom(stepsAfter(section.body, access), ({ body }) => !waits(body)).includes(section);

  const steps: LockingStep[] = [];
  for (const body of bodies)
    for (const section of body.sections) {
      const name = `${body.name}.${section.label} (${placeTextOf(section.span)}) of ${program.processName(process)}`;
      for (const access of stepsWithin(section.body).filter(isAccess)) {
        const way = accessesAround(section, access);
        const locks = usedBy(way)
          .filter(isLockedAsWhole)
          .flatMap(({ mapping }) => mapping.variable ?? []);
        steps.push({
          process,
          name,
          locks,
          isBusy: isSlow(access) && !waits(way) && repeatsAtOnce(section, access),
        });
      }
    }
  return steps;
}

/** The accesses that may commit together with this one. Those that follow its `while` do not. */
function accessesAround({ body }: Section, access: Step): readonly Step[] {
  const beside = stepsBeside(body, access);
  const before = beside.slice(0, beside.indexOf(access));
  return [...before, access, ...stepsWithin(stepsAfter(body, access))].filter(isAccess);
}

function isAccess({ kind }: Step): boolean {
  return kind === 'read' || kind === 'write';
}

/** True if the processes of a node have one resource for the variable. Clocks and timers are never locked. */
function isLockedAsWhole({ model, mapping }: ProgramParameter): boolean {
  if (model === 'Replicated' || model === 'Crdt') return true;
  // Each file has a lock of its own.
  if (model === 'FileSystem') return false;
  return mapping.isShared === true && (hasBehaviour(model, 'holdsValue') || model === 'Channel');
}
