/**
 * Finds the tasks of a durable archetype by name: `pay` is a parameter, `pay["a"]` an element of a map, and `pay 0` the
 * first part of another resource. Earlier versions named the elements of maps by position too.
 */
import type { Schema } from '../../schema/index.ts';
import { emptyTuple, parseTlaValue, toTlaString } from '../../tla/index.ts';
import type { TlaTuple, Value } from '../../tla/index.ts';
import { Resource } from '../resource.ts';
import type { Attempt } from '../resource.ts';

/** A resource whose work outlasts a section. An archetype that resumes must learn that the work was cut off. */
export abstract class Interruptible extends Resource {
  /** Kernel only: the type of the values that it takes. */
  declare readonly inputType?: Schema<unknown>;
  /** True from the commit that starts the work to the commit that takes its result. */
  abstract get isUnderWay(): boolean;
  /** Called before the first section, if the stored state says that work was under way. A read must then give a result. */
  abstract interrupt(): void;
  /** Kernel only: calls `listener` once, in the commit that takes the result. Without this, each commit asks `isUnderWay`. */
  onceTaken?(listener: () => void): void;
}

/** An index in brackets. Its text may have brackets and strings of its own. */
const tokens = /"(?:[^"\\]|\\.)*"|[[\]]/g;

interface Listed {
  /** In the tuple of names. */
  position: number;
  readonly onTaken: () => void;
}

export class Tasks {
  private readonly parameters: ReadonlyMap<string, Resource>;
  private readonly parameterOf = new Map<Resource, string>();
  private readonly attempt: Attempt;
  /** The tasks that are in no map. */
  private readonly bound = new Map<Interruptible, string>();
  /** The elements that may have changed. A map can grow or serve others too, so they are found as the spec writes them. */
  private readonly elements = new Map<Interruptible, string>();
  /** The tasks that were under way at the last commit. Updating these costs a commit only as much as it changes. */
  private names: TlaTuple = emptyTuple;
  private readonly order: Listed[] = [];
  private readonly listed = new Map<Interruptible, Listed>();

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
      if (listed !== undefined) task.onceTaken?.(listed.onTaken);
      if (listed === undefined || task.onceTaken !== undefined) elements.delete(task);
    }
    for (const [task, name] of bound) this.update(task, name);
    return this.names;
  }

  private update(task: Interruptible, name: string): Listed | undefined {
    const { names, order } = this;
    const known = this.listed.get(task);
    if (task.isUnderWay === (known !== undefined)) return known;
    if (known === undefined) {
      const added = { position: order.length, onTaken: (): void => void this.elements.set(task, name) };
      this.listed.set(task, added);
      order.push(added);
      this.names = names.append(name);
      return added;
    }
    // The last one fills the gap.
    const last = (order[known.position] = order.at(-1) as Listed);
    this.names = names.with(known.position, names.valueAt(last.position)).slice(0, last.position);
    last.position = known.position;
    order.pop();
    this.listed.delete(task);
    return undefined;
  }

  interrupt(name: string): void {
    const task = this.named(name);
    task?.interrupt();
    if (task !== undefined) this.elements.set(task, name);
  }

  /** Undefined if the archetype has no such task. An incremental map creates the element. */
  named(name: string): Interruptible | undefined {
    const [parameter = ''] = /^[^ []*/.exec(name) ?? [];
    let resource = this.parameters.get(parameter);
    let depth = 0;
    let start = parameter.length;
    try {
      for (const { 0: token, index } of name.matchAll(tokens)) {
        depth += token === '[' ? 1 : token === ']' ? -1 : 0;
        if (token !== ']' || depth > 0) continue;
        if (resource === undefined || !hasElements(resource)) return undefined;
        resource = resource.index(parseTlaValue(name.slice(start + 1, index)), this.attempt);
        start = index + 1;
      }
    } catch {
      // The resource has no such index, or `migrate` has returned a name that is no task's.
      return undefined;
    }
    return resource && tasksIn(resource, '').find(([, positions]) => positions === name.slice(start))?.[0];
  }
}

/** True for a map of resources. A variable has indices too, but no inner resources. */
export function hasElements({ index, innerResources }: Resource): boolean {
  return index !== Resource.prototype.index && innerResources !== Resource.prototype.innerResources;
}

function tasksIn(resource: Resource, name: string): (readonly [Interruptible, string])[] {
  if (resource instanceof Interruptible) return [[resource, name]];
  return [...resource.innerResources()].flatMap((inner, position) => tasksIn(inner, `${name} ${position}`));
}
