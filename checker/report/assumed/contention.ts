/**
 * A step that uses a replicated variable or writes a file locks its other resources for a while. The steps that wait for
 * one such commit go next. But the commits on two replicated variables or files can overlap for ever:
 *
 *     a: while (~stopA) { x := x + 1 }      b: while (~stopB) { y := y + 1 }      end: stopA := TRUE; stopB := TRUE
 *
 * The model always enables `end`, and the program never finds both flags free. The kernel could hold one flag while it waits
 * for the other, but a commit without a majority would then stall steps that have nothing to do with it.
 */
import { coreNodes, hasBehaviour, stepsWithin } from '../../../compiler/internals.ts';
import type { Core, Section, Step } from '../../../compiler/internals.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { isTimer } from '../../model/plan/timer-uses.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { isInput, placeTextOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';
import { alwaysLeaves, blocksOf, ControlFlow, stepsAfter, stepsBeside } from './control-flow.ts';

/** The ways through a label of one process that have a certain access. Locks and files are named by global variables. */
interface LockingStep {
  readonly process: number;
  /** Such as `AWorker.add (count.tla:4:5) of Worker(1)`. */
  readonly name: string;
  /** The locks that some of those ways take. */
  readonly locks: readonly string[];
  /** The locks that all of them take. */
  readonly sureLocks: readonly string[];
  /** One entry for each access to a file. Each file has a lock of its own. */
  readonly files: readonly string[];
  /** Set if it commits slowly in a loop. A busy loop has no sign of a pause, or of an end by its own progress. */
  readonly slowLoop: 'busy' | 'may-rest' | undefined;
}

type Blocks = (rival: LockingStep, step: LockingStep) => boolean;

/** Busy loops are a doubt. Others are only named, because many right specs have them. */
export function contentionNotes(program: CheckedProgram): readonly Note[] {
  const { parts, placement } = program.model;
  if (parts.waiting.checksLiveness !== true || placement === undefined) return [];
  const replicated = new Set(program.parametersWith('Replicated').map(({ variable }) => variable));
  if (replicated.size < 2 && program.parametersWith('FileSystem').length === 0) return [];
  const nodes = placement.nodes.map((node) => node.flatMap((process) => stepsOf(program, process)));
  const likely = assumedTurn(nodes, keepsBlocking);
  if (likely !== undefined) return [note('contention', likely)];
  const possible = assumedTurn(nodes, mayKeepBlocking);
  return possible === undefined
    ? []
    : [note('scope', `${possible}, unless one of those loops pauses or ends`)];
}

function keepsBlocking(rival: LockingStep, step: LockingStep): boolean {
  return rival.slowLoop === 'busy' && overlap(rival.locks, step.locks);
}

function mayKeepBlocking(rival: LockingStep, step: LockingStep): boolean {
  const needsItsFile = step.files.length > 1 && overlap(rival.files, step.files);
  return rival.slowLoop !== undefined && (overlap(rival.locks, step.locks) || needsItsFile);
}

/** Describes the first step that has two rivals which block it, but not each other. */
function assumedTurn(nodes: readonly (readonly LockingStep[])[], blocks: Blocks): string | undefined {
  for (const steps of nodes)
    for (const step of steps) {
      const rivals = steps.filter((one) => one.process !== step.process && blocks(one, step));
      for (const first of rivals) {
        const second = rivals.find((one) => blockAtOnce(first, one, step));
        if (second !== undefined)
          return `Assumed: ${step.name} gets its turn, although ${first.name} and ${second.name} keep locking its variables in slow commits. Let it use their variables in separate steps`;
      }
    }
  return undefined;
}

function blockAtOnce(one: LockingStep, other: LockingStep, step: LockingStep): boolean {
  const contested = new Set([...one.locks, ...other.locks].filter((lock) => step.locks.includes(lock)));
  const needsSeveral = contested.size > 1 || step.files.length > 1;
  return needsSeveral && one.process !== other.process && !overlap(one.sureLocks, other.sureLocks);
}

function overlap(some: readonly string[], others: readonly string[]): boolean {
  return some.some((variable) => others.includes(variable));
}

function stepsOf(program: CheckedProgram, process: number): readonly LockingStep[] {
  const declaration = program.model.parts.population.places[process]?.declaration as number;
  const bodies = program.bodiesOf(declaration);
  const flow = new ControlFlow(bodies);
  const usedBy = (steps: readonly Step[]): readonly ProgramParameter[] => [
    ...program.readBy(steps, declaration),
    ...program.writtenBy(steps, declaration),
  ];
  const globalsOf = (
    steps: readonly Step[],
    isWanted: (one: ProgramParameter) => boolean,
  ): readonly string[] =>
    usedBy(steps)
      .filter(isWanted)
      .flatMap(({ mapping }) => mapping.variable ?? []);
  const isSlow = (access: Step): boolean =>
    usedBy([access]).some(
      ({ model }) => model === 'Replicated' || (model === 'FileSystem' && access.kind === 'write'),
    );
  const mayPause = (steps: readonly Step[]): boolean => {
    const hasGuard = stepsWithin(steps).some(({ kind }) => kind === 'await');
    return program
      .readBy(steps, declaration)
      .some(
        (one) =>
          isInput(one) || isTimer(one.model) || one.model === 'Task' || (one.model === 'Clock' && hasGuard),
      );
  };
  const loopOf = (section: Section, access: Step): LockingStep['slowLoop'] => {
    const rest = stepsAfter(section.body, access);
    if (!flow.reachedFrom(rest).includes(section)) return undefined;
    const repeatsAtOnce =
      !mayPause(stepsAround(section, access)) &&
      flow.reachedFrom(rest, ({ body }) => !mayPause(body)).includes(section);
    return repeatsAtOnce && !mayEndByItself(flow.loopThrough(section), flow) ? 'busy' : 'may-rest';
  };

  return bodies.flatMap((body) =>
    body.sections.flatMap((section) =>
      stepsWithin(section.body)
        .filter(isAccess)
        .map((access) => {
          const around = stepsAround(section, access);
          const sure = stepsAlwaysWith(section.body, access).filter((step) => around.includes(step));
          return {
            process,
            name: `${body.name}.${section.label} (${placeTextOf(section.span)}) of ${program.processName(process)}`,
            locks: globalsOf(around, isLockedAsWhole),
            sureLocks: globalsOf(sure, isLockedAsWhole),
            files: globalsOf(around, ({ model }) => model === 'FileSystem'),
            slowLoop: isSlow(access) ? loopOf(section, access) : undefined,
          };
        }),
    ),
  );
}

/** The simple statements that may commit together with the access. Those that follow its `while` do not. */
function stepsAround({ body }: Section, access: Step): readonly Step[] {
  const beside = stepsBeside(body, access);
  const before = beside.slice(0, beside.indexOf(access));
  return [...before, access, ...stepsWithin(stepsAfter(body, access))].filter(
    (step) => blocksOf(step).length === 0,
  );
}

/** The statements that lie in no other branch than the access does. */
function stepsAlwaysWith(steps: readonly Step[], access: Step): readonly Step[] {
  return steps.flatMap((step) => {
    const blocks = blocksOf(step);
    const taken =
      blocks.length === 1 ? blocks[0] : blocks.find((block) => stepsWithin(block).includes(access));
    return [step, ...stepsAlwaysWith(taken ?? [], access)];
  });
}

/** True if the condition of an exit reads a variable that the loop changes, as in `while (done < N)`. */
function mayEndByItself(loop: readonly Section[], flow: ControlFlow): boolean {
  const steps = loop.flatMap(({ body }) => stepsWithin(body));
  const changed = new Set<object>();
  for (const step of steps) {
    if (step.kind === 'set') changed.add(step.target);
    if (step.kind === 'write') changed.add(step.parameter);
  }
  for (const step of steps)
    if (step.kind === 'read' && changed.has(step.parameter)) changed.add(step.temporary);
  const readsChanged = (condition: Core): boolean =>
    coreNodes([condition]).some(
      (node) =>
        (node.kind === 'name' && changed.has(node.symbol)) ||
        (node.kind === 'temporary' && changed.has(node.temporary)) ||
        (node.kind === 'nestedRead' && changed.has(node.parameter)),
    );
  return loop.some(({ body }) =>
    stepsWithin(body).some((step) => {
      if (step.kind !== 'if' || !readsChanged(step.condition)) return false;
      const ways = blocksOf(step).map((block) =>
        alwaysLeaves(block) ? block : [...block, ...stepsAfter(body, step)],
      );
      return ways.some((way) => !flow.after(way).some((next) => loop.includes(next)));
    }),
  );
}

function isAccess({ kind }: Step): boolean {
  return kind === 'read' || kind === 'write';
}

/** True if the processes of a node have one resource for the variable. Clocks and timers are never locked. */
function isLockedAsWhole({ model, mapping }: ProgramParameter): boolean {
  if (model === 'Replicated' || model === 'Crdt') return true;
  if (model === 'FileSystem') return false;
  return mapping.isShared === true && (hasBehaviour(model, 'holdsValue') || model === 'Channel');
}
