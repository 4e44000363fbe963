/**
 * A durable archetype that is no instance takes its value parameters from each new program, until it has stored one. That
 * happens when a step changes the parameter, or when it resumes a state that has it. From then on the parameter stays
 * stored, even with the program's value. So a state does not show which ones are stored, but its past does.
 */
import { sameValue } from '../../runtime/tla/index.ts';
import type { Value } from '../../runtime/tla/index.ts';
import type { SlotValues } from '../model/internals.ts';
import type { Process } from './processes.ts';
import type { Release } from './release.ts';
import type { Resumed } from './step.ts';

/** The slots of the parameters that are stored, in the order of `Release.hostParameters`. */
export type StoredParameters = readonly number[];

/** A value parameter that its process may or may not have stored. */
export interface HostParameter {
  readonly process: Process;
  readonly name: string;
  readonly slot: number;
}

/** Adds the parameters that differ from the initial state `first`. */
export function storedAfterStep(
  { hostParameters }: Release,
  before: StoredParameters,
  first: SlotValues,
  values: () => SlotValues,
): StoredParameters {
  if (before.length === hostParameters.length) return before;
  const state = values();
  return hostParameters
    .map(({ slot }) => slot)
    .filter((slot) => before.includes(slot) || !sameValue(state[slot] as Value, first[slot] as Value));
}

export function storedAfterDeployment({ hostParameters }: Release, resumed: Resumed): StoredParameters {
  return hostParameters
    .filter(({ process, name }) => resumed.get(process)?.state.variables[name] !== undefined)
    .map(({ slot }) => slot);
}
