/**
 * Finds the tasks of a durable archetype by name: `pay` is a parameter, `pay["a"]` an element of a map, and `pay 0` the
 * first part of another resource. Earlier versions named the elements of maps by position too.
 */
import { parseTlaValue, toTlaString } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { Resource } from '../resource.ts';
import type { Attempt } from '../resource.ts';

/** A resource whose work outlasts a section. An archetype that resumes must learn that the work was cut off. */
export abstract class Interruptible extends Resource {
  /** True from the commit that starts the work to the commit that takes its result. */
  abstract get isUnderWay(): boolean;
  /** Called before the first section, if the stored state says that work was under way. A read must then give a result. */
  abstract interrupt(): void;
}

/** An index in brackets. Its text may have brackets and strings of its own. */
const tokens = /"(?:[^"\\]|\\.)*"|[[\]]/g;

export class Tasks {
  private readonly parameters: ReadonlyMap<string, Resource>;
  private readonly parameterOf = new Map<Resource, string>();
  private readonly attempt: Attempt;
  /** The tasks that are in no map. */
  private readonly bound: ReadonlyMap<Interruptible, string>;
  /** The elements that may be under way. A map can grow or serve others too, so they are found as the spec writes them. */
  private readonly elements = new Map<Interruptible, string>();

  constructor(parameters: ReadonlyMap<string, Resource>, self: Value) {
    this.parameters = parameters;
    this.attempt = { self, touch: () => undefined };
    this.bound = new Map(
      [...parameters].flatMap(([name, resource]) => (hasElements(resource) ? [] : tasksIn(resource, name))),
    );
    for (const [name, resource] of parameters)
      if (hasElements(resource)) this.parameterOf.set(resource, name);
  }

  get isEmpty(): boolean {
    return this.bound.size === 0 && this.elements.size === 0;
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
  underWay(): readonly string[] {
    const { bound, elements } = this;
    const names: string[] = [];
    for (const [task, name] of elements)
      if (task.isUnderWay) names.push(name);
      else elements.delete(task);
    for (const [task, name] of bound) if (task.isUnderWay && !elements.has(task)) names.push(name);
    return names;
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
    let [depth, start] = [0, parameter.length];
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
