/**
 * Tracks which tasks of a durable archetype are under way.
 *
 *     start: pay := order;
 *     wait:  result := pay;
 *
 * After a crash between these steps, the archetype resumes at `wait`, but the call is gone and the read would block for
 * ever. So the stored state lists the tasks that are under way, and a restart interrupts each, which gives it a result.
 *
 * Resources do not survive a restart, so the list has names: `pay` is a parameter, `pay["a"]` an element of a map, and
 * `pay 0` the first part of another resource. Earlier versions named the elements of maps by position too.
 */
import type { Schema } from '../../schema/index.ts';
import { emptyTuple, parseTlaValue, toTlaString } from '../../tla/index.ts';
import type { TlaTuple, Value } from '../../tla/index.ts';
import { Resource } from '../resource.ts';
import type { Attempt, CommitScope } from '../resource.ts';

/** A resource whose work outlasts a step. An archetype that resumes must learn that the work was cut off. */
export abstract class Interruptible extends Resource {
  /** Kernel only: the type of the values that it takes. */
  declare readonly inputType?: Schema<unknown>;
  /** True from the commit that starts the work to the commit that takes its result. */
  abstract get isUnderWay(): boolean;
  /**
   * Called before the first step, if the stored state says that work was under way. A read must then give a result.
   */
  abstract interrupt(): void;
  /**
   * Kernel only: calls `listener` once, in the commit that takes the result, with the scope of that commit. Without this,
   * each commit asks `isUnderWay`.
   */
  onceTaken?(listener: (taker: CommitScope) => void): void;
}

/** Matches the brackets in a name, and its strings, so that a bracket inside a string is skipped. */
const tokens = /"(?:[^"\\]|\\.)*"|[[\]]/g;

/** A task in the list of those that are under way. */
interface RunningTask {
  /** Its index in `order` and in `names`. */
  position: number;
  readonly onTaken: (taker: CommitScope) => void;
}

/** The context whose stored state has the list. */
export interface TaskOwner {
  readonly scope: CommitScope;
  /** Called when another context, which shares a task, has taken its result. `names` is the list without that task. */
  onTakenByOther(names: TlaTuple): void;
}

/** The tasks of one context. */
export class Tasks {
  private readonly parameters: ReadonlyMap<string, Resource>;
  /** The parameter of each bound map. */
  private readonly parameterOf = new Map<Resource, string>();
  /** Lets us call `index` without touching anything. */
  private readonly attempt: Attempt;
  /** The tasks that are in no map, with their names. Every commit checks them all. */
  private readonly bound = new Map<Interruptible, string>();
  /**
   * The tasks in maps that may have changed, with their names. A map can grow, and may serve other contexts too, so its
   * tasks are found as the spec writes them.
   */
  private readonly elements = new Map<Interruptible, string>();
  /**
   * The names of the tasks that were under way at the last commit. It is updated in place of being rebuilt, so that a
   * commit pays only for what it changes. `order` and `listed` have the same tasks.
   */
  private names: TlaTuple = emptyTuple;
  private readonly order: RunningTask[] = [];
  private readonly listed = new Map<Interruptible, RunningTask>();
  /** The tasks that a restart has interrupted, with their names, until their results are read. */
  readonly interrupted = new Map<Resource, string>();

  /** Undefined in a dry run, which stores nothing. */
  owner: TaskOwner | undefined = undefined;

  constructor(parameters: ReadonlyMap<string, Resource>, self: Value) {
    this.parameters = parameters;
    this.attempt = { self, touch: () => undefined };
    for (const [name, resource] of parameters)
      if (hasElements(resource)) this.parameterOf.set(resource, name);
      else for (const [task, path] of tasksIn(resource, name)) this.bound.set(task, path);
  }

  /** Called for each write to an element of a parameter. */
  noteWrite(resource: Resource, indices: readonly Value[]): void {
    const parameter = this.parameterOf.get(resource);
    if (parameter === undefined) return;
    let element: Resource | undefined = resource;
    let depth = 0;
    for (; element !== undefined && depth < indices.length && hasElements(element); depth += 1)
      element = element.index(indices[depth] as Value, this.attempt);
    for (const [task, positions] of element === undefined ? [] : tasksIn(element, '')) {
      const path = indices.slice(0, depth).map((index) => `[${toTlaString(index)}]`);
      this.elements.set(task, parameter + path.join('') + positions);
    }
  }

  /** The names of the tasks that are under way after a commit. */
  underWay(): TlaTuple {
    const { bound, elements } = this;
    if (bound.size === 0 && elements.size === 0) return this.names;
    for (const [task, name] of elements) {
      const listed = this.update(task, name);
      if (listed === undefined || task.onceTaken !== undefined) elements.delete(task);
    }
    for (const [task, name] of bound) this.update(task, name);
    return this.names;
  }

  /** Adds the task to the list or removes it, as `isUnderWay` says. Returns its entry, if it has one afterwards. */
  private update(task: Interruptible, name: string): RunningTask | undefined {
    const { names, order } = this;
    const known = this.listed.get(task);
    if (task.isUnderWay === (known !== undefined)) return known;
    if (known === undefined) {
      const onTaken = (taker: CommitScope): void => this.noteTaken(task, name, taker);
      const added = { position: order.length, onTaken };
      task.onceTaken?.(onTaken);
      this.listed.set(task, added);
      order.push(added);
      this.names = names.append(name);
      return added;
    }
    // The last task fills the gap, so that no other position changes.
    const last = order.at(-1) as RunningTask;
    order[known.position] = last;
    this.names = names.with(known.position, names.valueAt(last.position)).slice(0, last.position);
    last.position = known.position;
    order.pop();
    this.listed.delete(task);
    this.interrupted.delete(task);
    return undefined;
  }

  private noteTaken(task: Interruptible, name: string, taker: CommitScope): void {
    this.interrupted.delete(task);
    // The step that takes the result may start the task again.
    if (task.isUnderWay) task.onceTaken?.((this.listed.get(task) as RunningTask).onTaken);
    else {
      this.update(task, name);
      if (taker !== this.owner?.scope) this.owner?.onTakenByOther(this.names);
    }
  }

  /** Tells a task of the stored state that a restart has cut off its work. */
  interrupt(name: string): void {
    const task = this.named(name);
    if (task === undefined) return;
    task.interrupt();
    this.interrupted.set(task, name);
    // Another process that shares the task may have resumed first, and wait for this result.
    task.wake();
    this.update(task, name);
    this.elements.set(task, name);
  }

  /** Undefined if the archetype has no such task. An incremental map creates the element. */
  named(name: string): Interruptible | undefined {
    try {
      const { parameter, indices, positions } = parseTaskName(name);
      let resource = this.parameters.get(parameter);
      for (const index of indices) {
        if (resource === undefined || !hasElements(resource)) return undefined;
        resource = resource.index(index, this.attempt);
      }
      return resource && tasksIn(resource, '').find(([, own]) => own === positions)?.[0];
    } catch {
      // The resource has no such index, or `migrate` has returned a name that is no task's.
      return undefined;
    }
  }
}

interface TaskName {
  readonly parameter: string;
  readonly indices: readonly Value[];
  /** The rest of the name, such as " 0". */
  readonly positions: string;
}

/** `pay` for `pay["a"]`. */
export function parameterOfTask(name: string): string {
  return /^[^ []*/.exec(name)?.[0] ?? '';
}

/** Throws if an index is no TLA+ value. */
export function parseTaskName(name: string): TaskName {
  const parameter = parameterOfTask(name);
  const indices: Value[] = [];
  let depth = 0;
  let start = parameter.length;
  for (const { 0: token, index } of name.matchAll(tokens)) {
    if (token === '[') depth += 1;
    else if (token === ']') depth -= 1;
    if (token !== ']' || depth > 0) continue;
    indices.push(parseTlaValue(name.slice(start + 1, index)));
    start = index + 1;
  }
  return { parameter, indices, positions: name.slice(start) };
}

/** True for a map of resources. A variable has indices too, but no inner resources. */
export function hasElements({ index, innerResources }: Resource): boolean {
  return index !== Resource.prototype.index && innerResources !== Resource.prototype.innerResources;
}

/** The tasks among a resource and its inner resources, each with `name` and its positions. */
function tasksIn(resource: Resource, name: string): (readonly [Interruptible, string])[] {
  if (resource instanceof Interruptible) return [[resource, name]];
  return [...resource.innerResources()].flatMap((inner, position) => tasksIn(inner, `${name} ${position}`));
}
