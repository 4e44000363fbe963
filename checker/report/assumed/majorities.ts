/**
 * A process without fairness stands for one that may die. The model of a replicated variable works on without it, but the
 * real one needs a majority of its replicas. A node counts as alive if it has a fair process. But a spec with a
 * failure detector expects that one of the processes which it watches may die, even if that one is fair.
 */
import { isFunctionLike } from '../../../runtime/tla/index.ts';
import type { ModelStep } from '../../model/index.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import type { CheckedProgram } from './checked-program.ts';

export function majorityNotes(program: CheckedProgram): readonly Note[] {
  const { model } = program;
  if (model.parts.waiting.checksLiveness !== true || model.placement === undefined) return [];
  const { nodes } = model.placement;
  const fairSteps = program.fairness.flatMap(({ steps }) => [...steps]);
  const fair = new Set(fairSteps.map((step) => (model.steps[step] as ModelStep).process));
  const replicated = program.parametersWith('Replicated');
  return [...new Set(replicated.map(({ variable }) => variable))].flatMap((variable) => {
    const users = replicated
      .filter((one) => one.variable === variable && one.mapping.variable !== undefined)
      .flatMap(({ declaration }) => program.processesOf(declaration));
    const replicas = nodes.filter((processes) => processes.some((process) => users.includes(process)));
    const unfair = replicas.filter((processes) => !processes.some((process) => fair.has(process)));
    const watched = replicas.filter((processes) => processes.some((process) => isWatched(program, process)));
    const mortal = unfair.length > 0 ? unfair : watched.slice(0, 1);
    const hasMajority = 2 * mortal.length < replicas.length;
    if (!users.some((process) => fair.has(process))) return [];
    if (hasMajority) return closingNotes(program, variable.name, replicas, mortal);
    const names = mortal.flat().map((process) => program.processName(process));
    const text =
      `Assumed: ${variable.name} keeps a majority of its ${replicas.length} replicas, although ${names.join(', ')} may stop for good. ` +
      'Without one, each step that uses it waits. Give it more replicas with fair processes';
    return [note('majority', text)];
  });
}

/** A host may close its node once its processes have finished. `run` keeps all of its nodes open, so this is no doubt. */
function closingNotes(
  program: CheckedProgram,
  variable: string,
  replicas: readonly (readonly number[])[],
  mortal: readonly (readonly number[])[],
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
  return program.parametersWith('FailureDetector').some((detector) => {
    const state = program.initialValueOf(detector) ?? false;
    return isFunctionLike(state) && state.get(id) !== undefined;
  });
}
