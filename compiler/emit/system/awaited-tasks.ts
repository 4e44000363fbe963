/**
 * Finds the labels at which an archetype may rely on a task that an earlier step has started. A write to a `Task`
 * parameter starts the task, and a read waits for its result:
 *
 *     start:  charge := order;
 *     finish: result := charge;
 *
 * A process that is moved to `finish` without its tasks would wait for ever, so that label is listed. `start` is not.
 *
 * For each label, a data-flow analysis begins there with no tasks, and tracks those that every path has started. The
 * label is listed if some path reads another task. Conditions are ignored, so a label may be listed needlessly.
 */
import { coreNodes } from '../../lower/index.ts';
import type {
  CallStep,
  Core,
  JumpTarget,
  LoweredAlgorithm,
  LoweredArchetype,
  Step,
} from '../../lower/index.ts';
import { spanText } from '../../source/index.ts';
import { stepExpressions } from '../definitions.ts';

/** One task of the parameter. A parameter without indices has a single one. */
interface TaskKey {
  /** The text of its indices. */
  readonly key: string;
  /** The variables in the indices. Once one of them changes, the same text may mean another task. */
  readonly variables: readonly object[];
}

/** The tasks that every path to a point has started. Undefined if no path gets there. */
type Started = readonly TaskKey[] | undefined;

/** One activation of an archetype or a procedure. */
interface Activation {
  /** The parameters that lead to the tasks. */
  readonly parameters: ReadonlySet<object>;
  /** The calls that lead here, each as its procedure and the positions of those parameters. */
  readonly calls: readonly string[];
  /** For each label that has been reached, the tasks that all paths to it have started. These lists only shrink. */
  readonly atLabels: Map<string, Started>;
  /** The labels to visit, because they are new or have fewer started tasks than before. */
  readonly pending: Set<string>;
  atReturn: Started;
}

/** The labels of the archetype from which some path reads a task of the parameter before it starts that task. */
export function labelsThatAwait(
  parameter: object,
  archetype: LoweredArchetype,
  { procedures }: LoweredAlgorithm,
): readonly string[] {
  const labels = archetype.sections.map(({ label }) => label);
  return labels.filter((label) => {
    const search = new StartedTasks(procedures);
    search.follow(archetype, label, [], { parameters: new Set([parameter]), calls: [] });
    return search.mayWait;
  });
}

class StartedTasks {
  /** True once some path has read a task that it has not started. */
  mayWait = false;
  private readonly procedures: readonly LoweredArchetype[];

  constructor(procedures: readonly LoweredArchetype[]) {
    this.procedures = procedures;
  }

  /** Follows a body from the label `first`. Returns the tasks that are started when the body returns. */
  follow(
    { sections }: LoweredArchetype,
    first: string,
    started: readonly TaskKey[],
    given: Pick<Activation, 'parameters' | 'calls'>,
  ): Started {
    const activation: Activation = { ...given, atLabels: new Map(), pending: new Set(), atReturn: undefined };
    this.jump({ kind: 'section', label: first }, started, activation);
    // Iterating over a Set also visits the elements added on the way.
    for (const label of activation.pending) {
      if (this.mayWait) break;
      activation.pending.delete(label);
      const body = sections.find((section) => section.label === label)?.body ?? [];
      this.visitAll(body, activation.atLabels.get(label), activation);
    }
    return activation.atReturn;
  }

  private visitAll(steps: readonly Step[], before: Started, activation: Activation): Started {
    let started = before;
    for (const step of steps) started = started && this.visit(step, started, activation);
    return started;
  }

  private visit(step: Step, started: readonly TaskKey[], activation: Activation): Started {
    const { parameters } = activation;
    for (const read of [step, ...coreNodes(stepExpressions(step))])
      if ((read.kind === 'read' || read.kind === 'nestedRead') && parameters.has(read.parameter))
        this.mayWait ||= !includes(started, elementAt(read.indices));
    if (step.kind === 'write' && parameters.has(step.parameter)) {
      const element = elementAt(step.indices);
      return element === undefined || includes(started, element) ? started : [...started, element];
    }
    if (step.kind === 'set') return started.filter(({ variables }) => !variables.includes(step.target));
    if (step.kind === 'bind' || step.kind === 'choose') return this.visitAll(step.body, started, activation);
    if (step.kind === 'if' || step.kind === 'either') {
      const branches = step.kind === 'if' ? [step.then, step.else] : step.branches;
      return branches.map((branch) => this.visitAll(branch, started, activation)).reduce(commonTo, undefined);
    }
    if (step.kind === 'jump') this.jump(step.target, started, activation);
    else if (step.kind === 'return') this.jump(undefined, started, activation);
    else if (step.kind === 'call') this.jump(step.returnTo, this.call(step, started, activation), activation);
    else return started;
    return undefined;
  }

  /** Passes the started tasks on to a label. Without a target, the body returns. */
  private jump(target: JumpTarget | undefined, started: Started, activation: Activation): void {
    if (target === undefined) activation.atReturn = commonTo(activation.atReturn, started);
    if (target?.kind !== 'section') return;
    const earlier = activation.atLabels.get(target.label);
    const common = commonTo(earlier, started);
    if (common?.length === earlier?.length) return;
    activation.atLabels.set(target.label, common);
    activation.pending.add(target.label);
  }

  private call({ procedure: name, args }: CallStep, before: readonly TaskKey[], caller: Activation): Started {
    // The procedure has other variables, and may change those of its caller.
    const started = withoutVariables(before);
    const procedure = this.procedures.find((one) => one.name === name);
    const first = procedure?.sections[0]?.label;
    const isPassed = args.map((one) => one.kind === 'reference' && caller.parameters.has(one.parameter));
    const call = `${name} ${isPassed.join()}`;
    // A recursive call begins with all the tasks that the outer one began with, so it cannot reveal more.
    if (procedure === undefined || first === undefined || caller.calls.includes(call)) return started;
    if (!isPassed.includes(true)) return started;
    const parameters = new Set(procedure.params.filter((_, position) => isPassed[position]));
    // The call evaluates the initial values of the procedure's locals.
    for (const read of coreNodes(procedure.variables.flatMap(({ initial }) => initial?.value ?? [])))
      if (read.kind === 'nestedRead' && parameters.has(read.parameter))
        this.mayWait ||= !includes(started, elementAt(read.indices));
    const after = this.follow(procedure, first, started, { parameters, calls: [...caller.calls, call] });
    return after && withoutVariables(after);
  }
}

/** Undefined if the indices depend on more than variables, `self` and constants, such as on a name of `with`. */
function elementAt(indices: readonly Core[]): TaskKey | undefined {
  const texts: string[] = [];
  const variables: object[] = [];
  for (const node of coreNodes(indices)) {
    if (node.kind === 'temporary' || node.kind === 'nestedRead') return undefined;
    if (node.kind !== 'name') {
      texts.push(spanText(node.span).replace(/\s+/g, ' '));
      continue;
    }
    const { symbol } = node;
    if (symbol.kind === 'variable' || symbol.kind === 'archetypeParameter') variables.push(symbol);
    else if (symbol.kind !== 'self' && symbol.kind !== 'constant') return undefined;
    texts.push(symbol.name);
  }
  return { key: texts.join('\0'), variables };
}

function includes(elements: readonly TaskKey[], element: TaskKey | undefined): boolean {
  return elements.some(({ key }) => key === element?.key);
}

/** The tasks that both paths have started. */
function commonTo(first: Started, second: Started): Started {
  if (first === undefined || second === undefined) return first ?? second;
  return first.filter((element) => includes(second, element));
}

function withoutVariables(elements: readonly TaskKey[]): readonly TaskKey[] {
  return elements.filter(({ variables }) => variables.length === 0);
}
