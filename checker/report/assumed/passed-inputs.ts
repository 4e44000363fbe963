/** The inputs inside a value, each with its places there. */
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import type { Part } from './input-parts.ts';
import type { Placed } from './paths.ts';

/** A part of what a read of an endpoint, an input channel or a task gives. */
export interface Input extends Part {
  readonly source: ProgramParameter;
}

/** A value has this input at this path. */
export interface Passed extends Placed {
  readonly input: Input;
}

/** `tree := [left |-> tree, right |-> tree]` would give an input ever more paths. A set keeps this many for each. */
const mostPaths = 16;

export class PassedSet {
  private readonly members: Passed[] = [];
  /** The JSON of the paths of each input. */
  private readonly paths = new Map<Input, Set<string>>();

  constructor(members: readonly Passed[] = []) {
    for (const one of members) this.add(one);
  }

  /** Returns true if it is new. */
  add(passed: Passed): boolean {
    const paths = this.paths.get(passed.input) ?? new Set<string>();
    if (paths.size === mostPaths) return false;
    const key = JSON.stringify(passed.path);
    if (paths.has(key)) return false;
    this.paths.set(passed.input, paths.add(key));
    this.members.push(passed);
    return true;
  }

  toArray(): readonly Passed[] {
    return [...this.members];
  }
}
