import { isExcuseDenied } from '../model/excuses.ts';
import type { Model, ModelProcess, ModelStep } from '../model/index.ts';
import type { Path } from '../trace/index.ts';
import { neglectedBy, starvedBy, stepName, stopsEarly } from '../trace/index.ts';

/** Names the fairness that rules out a counterexample: of the spec, of a process, of a branch of an archetype, or of a resource. */
export function starvationNotes(model: Model, path: Path | undefined): readonly string[] {
  if (path === undefined) return [];
  const idle = idleProcesses(model, path);
  if (model.fairness.length + model.assumedFormulas.length === 0 && stopsEarly(model, path)) {
    const remedy =
      model.processes.length > 0
        ? 'write `fair process` or `--fair algorithm`'
        : 'add WF_vars(Next) to the SPECIFICATION';
    return [
      `The spec assumes no fairness, so it may stop at any time${idle && `: ${idle}`}. To assume that it goes on, ${remedy}`,
    ];
  }
  const remedy =
    'A process without fairness may stop at any time. To assume that it goes on, write `fair process`';
  return [
    ...(idle === '' ? [] : [`${idle}. ${remedy}`]),
    ...choiceNotes(model, path),
    ...timeNotes(model, path),
  ];
}

function timeNotes({ properties }: Model, { states }: Path): readonly string[] {
  const last = states.at(-1);
  const denied = last && properties.find(({ formula }) => isExcuseDenied(formula, last));
  if (denied === undefined) return [];
  return [
    `The clock is at its end, but TimeIsUp does not excuse ${denied.name}: no process that it depends on waits for a later time`,
  ];
}

const mostNamed = 4;

/** Empty if there are none. */
function idleProcesses(model: Model, path: Path): string {
  const names = neglectedBy(model, path).map((step) => {
    const { process, label } = model.steps[step] as ModelStep;
    const { name, self } = model.processes[process] as ModelProcess;
    return `${stepName({ process: name, self })} at ${label}`;
  });
  if (names.length === 0) return '';
  const others = names.length > mostNamed ? ` and ${names.length - mostNamed} more` : '';
  return `${names.slice(0, mostNamed).join(', ')}${others} could take a step, but never ${names.length > 1 ? 'do' : 'does'}`;
}

function choiceNotes(model: Model, path: Path): readonly string[] {
  const starved = starvedBy(model, path);
  // A plain process models the environment, which may well be unfair.
  const branch = starved.find(({ step }) => model.steps[step ?? -1]?.isOfArchetype === true);
  const first = branch ?? starved.find(({ step }) => step === undefined);
  if (first === undefined) return [];
  const remedy =
    branch === undefined
      ? 'To assume that resources are fair, put the comment `\\* @fair` above the statement that uses it'
      : 'To give each branch its turn, in the model and in the program, put the comment `\\* @fair` above the either';
  return [`The loop could ${first.text}, but never does. ${remedy}`];
}
