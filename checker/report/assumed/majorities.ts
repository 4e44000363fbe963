/**
 * A process without fairness stands for one that may die. The model of a replicated variable works on without it, but the
 * real one needs a majority of its replicas. A node counts as alive if it has a fair process. But a spec with a
 * failure detector expects that one of the processes which it watches may die, even if that one is fair.
 */
import { isFunctionLike } from '../../../runtime/tla/index.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import type { CheckedProgram } from './checked-program.ts';

/** Its processes, by their numbers in the model. */
type Node = readonly number[];

/** The nodes that have a replica of a variable, and those of them that may die. */
interface Replicas {
  readonly all: readonly Node[];
  readonly mortal: readonly Node[];
}

export function majorityNotes(program: CheckedProgram): readonly Note[] {
  const { model } = program;
  if (model.parts.waiting.checksLiveness !== true || model.placement === undefined) return [];
  const { nodes } = model.placement;
  const replicated = program.parametersWith('Replicated');
  return [...new Set(replicated.map(({ variable }) => variable))].flatMap((variable) => {
    const users = replicated
      .filter((one) => one.variable === variable && one.mapping.variable !== undefined)
      .flatMap(({ declaration }) => program.processesOf(declaration));
    if (!users.some((process) => program.isFair(process))) return [];
    const ofModel = replicasAmong(program, nodes, users);
    const ofProgram = replicasAmong(program, startedNodesOf(program), users);
    // If a lone replica dies, no process is left to wait for it.
    const lacking = [ofModel, ...(ofProgram.all.length > 1 ? [ofProgram] : [])].find(
      ({ all, mortal }) => mortal.length > 0 && 2 * mortal.length >= all.length,
    );
    if (lacking === undefined) return closingNotes(program, variable.name, ofModel);
    const names =
      lacking === ofModel
        ? lacking.mortal.flat().map((process) => program.processName(process))
        : [`${lacking.mortal.length} of those that the settings start`];
    const text =
      `Assumed: ${variable.name} keeps a majority of its ${lacking.all.length} replicas, although ${names.join(', ')} may stop for good. ` +
      'Without one, each step that uses it waits. Give it more replicas with fair processes';
    return [note('majority', text)];
  });
}

function replicasAmong(program: CheckedProgram, nodes: readonly Node[], users: readonly number[]): Replicas {
  const all = nodes.filter((processes) => processes.some((process) => users.includes(process)));
  const unfair = all.filter((processes) => !processes.some((process) => program.isFair(process)));
  const watched = all.filter((processes) => processes.some((process) => isWatched(program, process)));
  return { all, mortal: unfair.length > 0 ? unfair : watched.slice(0, 1) };
}

/** The settings may start fewer or more nodes. All of the model's processes of a declaration stand for each real one. */
function startedNodesOf({ startedNodes, model }: CheckedProgram): readonly Node[] {
  if (model.lowered.settings?.rehearsal?.nodes === undefined) return [];
  return startedNodes.map((names) =>
    model.processes.flatMap(({ name }, process) => (names.includes(name) ? process : [])),
  );
}

/** A host may close its node once its processes have finished. `run` keeps all of its nodes open, so this is no doubt. */
function closingNotes(
  program: CheckedProgram,
  variable: string,
  { all: replicas, mortal }: Replicas,
): readonly Note[] {
  const leaving = replicas.filter(
    (processes) => mortal.includes(processes) || processes.every((one) => program.mayFinish(one)),
  );
  if (replicas.length < 2 || 2 * leaving.length < replicas.length) return [];
  const text = `Assumed: a node that has finished stays open while others need its replica of ${variable}. A closing one waits only for lingerMilliseconds`;
  return [note('host', text)];
}

function isWatched(program: CheckedProgram, process: number): boolean {
  const id = program.model.processes[process]?.self ?? false;
  return program
    .parametersWith('FailureDetector')
    .flatMap((detector) => program.initialValuesOf(detector))
    .some((state) => isFunctionLike(state) && state.get(id) !== undefined);
}
