/**
 * A step that uses a replicated variable or writes a file locks its other resources for a while. The steps that wait for
 * one such commit go next. But the commits on two replicated variables or files can overlap for ever:
 *
 *     a: while (~stopA) { x := x + 1 }      b: while (~stopB) { y := y + 1 }      end: stopA := TRUE; stopB := TRUE
 *
 * The model always enables `end`, and the program never finds both flags free. The kernel could hold one flag while it waits
 * for the other, but a commit without a majority would then stall steps that have nothing to do with it.
 */
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import type { CheckedProgram } from './checked-program.ts';
import { lockingStepsOf } from './locking-steps.ts';
import type { LockingStep } from './locking-steps.ts';

interface ProcessStep extends LockingStep {
  readonly process: number;
}

/** A step, and two rivals that block it but not each other. */
type Contention = readonly [step: ProcessStep, first: ProcessStep, second: ProcessStep];

const processesOfContention = 3;

export function contentionNotes(program: CheckedProgram): readonly Note[] {
  const { parts, placement } = program.model;
  if (parts.waiting.checksLiveness !== true) return [];
  const found = ofBuiltInResources(program, placement?.nodes ?? []) ?? ofHostResources(program);
  return found === undefined ? [] : [found];
}

/** Busy loops are a doubt. Others are only named, because many right specs have them. */
function ofBuiltInResources(
  program: CheckedProgram,
  nodes: readonly (readonly number[])[],
): Note | undefined {
  const replicated = new Set(program.parametersWith('Replicated').map(({ variable }) => variable));
  if (replicated.size < 2 && program.parametersWith('FileSystem').length === 0) return undefined;
  const stepsByNode = nodes
    .filter(({ length }) => length >= processesOfContention)
    .map((node) => stepsOn(program, node, []));
  let possible: Contention | undefined;
  for (const steps of stepsByNode)
    for (const contention of contentionsAmong(steps)) {
      if (isLikely(contention)) return note('contention', textOf(program, contention));
      possible ??= contention;
    }
  if (possible !== undefined)
    return note('scope', `${textOf(program, possible)}, unless one of those loops pauses or ends`);
  for (const steps of stepsByNode.filter((all) => all.some(({ maps }) => maps.length > 0))) {
    const [divided] = contentionsAmong(steps.map(withDividedMaps));
    if (divided !== undefined)
      return note('host', `${textOf(program, divided)}, if your host binds each element of a map by itself`);
  }
  return undefined;
}

/** Behind a user's macro, the host may bind a nested archetype or any other resource, and share it among any processes. */
function ofHostResources(program: CheckedProgram): Note | undefined {
  const processes = program.model.spec.layout.declarations.flatMap(({ instance }, declaration) =>
    instance === undefined ? [] : program.processesOf(declaration),
  );
  if (processes.length < processesOfContention) return undefined;
  const ofHost = program.parameters.filter(({ model }) => model === undefined);
  if (ofHost.length === 0) return undefined;
  for (const contention of contentionsAmong(stepsOn(program, processes, ofHost).map(withDividedMaps))) {
    const [, ...rivals] = contention;
    if (!rivals.some(({ slowLoop }) => slowLoop === 'by-host')) continue;
    const [step, first, second] = namesOf(program, contention);
    return note(
      'host',
      `Assumed: the resources behind your macros commit synchronously, unlike nested archetypes. Otherwise ${first} and ${second} may keep variables locked, so that ${step} never gets its turn`,
    );
  }
  return undefined;
}

/** A node makes one resource for a shared map. In one from `newHashMap`, each element has its own lock, as a file does. */
function withDividedMaps(step: ProcessStep): ProcessStep {
  const isWhole = (lock: string): boolean => !step.maps.includes(lock);
  return {
    ...step,
    locks: step.locks.filter(isWhole),
    sureLocks: step.sureLocks.filter(isWhole),
    files: [...step.files, ...step.maps],
  };
}

/** The processes of a declaration have the same steps, so a few stand for all. */
function stepsOn(
  program: CheckedProgram,
  node: readonly number[],
  ofHost: readonly ProgramParameter[],
): readonly ProcessStep[] {
  return program.model.spec.layout.declarations.flatMap((_, declaration) => {
    const processes = program.processesOf(declaration).filter((process) => node.includes(process));
    if (processes.length === 0) return [];
    const steps = lockingStepsOf(program, declaration, ofHost);
    return processes
      .slice(0, processesOfContention)
      .flatMap((process) => steps.map((step) => ({ ...step, process })));
  });
}

function* contentionsAmong(steps: readonly ProcessStep[]): Generator<Contention> {
  const slow = steps.filter(({ slowLoop }) => slowLoop !== undefined);
  for (const step of steps) {
    const rivals = slow.filter((one) => one.process !== step.process && contestedCount(step, [one]) > 0);
    for (const first of rivals)
      for (const second of rivals) {
        const overlap =
          first.process < second.process && !first.sureLocks.some((lock) => second.sureLocks.includes(lock));
        if (overlap && contestedCount(step, [first, second]) > 1) yield [step, first, second];
      }
  }
}

/** The number of the step's locks and files that the rivals may hold. */
function contestedCount(step: LockingStep, rivals: readonly LockingStep[]): number {
  const files = step.files.filter((file) => rivals.some((rival) => rival.files.includes(file)));
  return files.length + contestedLocks(step, rivals).length;
}

function contestedLocks(step: LockingStep, rivals: readonly LockingStep[]): readonly string[] {
  return step.locks.filter((lock) => rivals.some((rival) => rival.locks.includes(lock)));
}

/** Files do not count here, because their paths may differ. */
function isLikely([step, ...rivals]: Contention): boolean {
  return (
    !step.isInProcedure &&
    contestedLocks(step, rivals).length > 1 &&
    rivals.every((rival) => rival.slowLoop === 'busy' && contestedLocks(step, [rival]).length > 0)
  );
}

function namesOf(program: CheckedProgram, contention: Contention): readonly string[] {
  return contention.map(({ name, process }) => `${name} of ${program.processName(process)}`);
}

function textOf(program: CheckedProgram, contention: Contention): string {
  const [step, first, second] = namesOf(program, contention);
  return `Assumed: ${step} gets its turn, although ${first} and ${second} keep locking its variables in slow commits. Let it use their variables in separate steps`;
}
