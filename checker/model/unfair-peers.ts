/**
 * Beside fair processes, an unfair one stands for a peer that may die at any label. So the model lets a failure detector
 * suspect it for ever. This finds such peers and detectors, for the searches that ask what happens if the peer stays alive.
 */
import type { Value } from '../../runtime/tla/index.ts';
import { exceptPath, sameValue } from '../../runtime/tla/index.ts';
import type { ExecutableModel } from './executable-model.ts';
import { elementsOf } from './machine/callers.ts';
import { MappedReference } from './machine/reference.ts';
import { referencesOf } from './machine/references.ts';
import type { SlotValues } from './model.ts';

/** A mapped parameter of a process. */
export interface Mapped {
  readonly process: number;
  readonly slot: number;
  readonly arity: number;
}

export class UnfairPeers {
  /** Those of the fair processes. None if no process is unfair. */
  readonly detectors: readonly Mapped[];
  private readonly unfair: { readonly process: number; readonly id: Value }[] = [];

  constructor({ parts: { layout, population, program } }: ExecutableModel) {
    const detectors: Mapped[] = [];
    for (const [process, place] of population.places.entries()) {
      const { fairness, body } = layout.declarations[place.declaration] ?? {};
      if (fairness === 'unfair') {
        this.unfair.push({ process, id: place.self ?? false });
        continue;
      }
      for (const [at, reference] of referencesOf(place, layout, program).references.entries())
        if (reference instanceof MappedReference && reference.builtIn === 'FailureDetector')
          detectors.push({ process, slot: reference.slot, arity: body?.params[at]?.arity ?? 0 });
    }
    this.detectors = this.unfair.length > 0 ? detectors : [];
  }

  /** The unfair processes about which some detector can be asked, given the values of a state. */
  watchedIn(values: SlotValues): readonly number[] {
    const asked = this.detectors.flatMap((detector) => this.indicesOfUnfair(values, detector));
    return this.unfair
      .filter(({ id }) => asked.some((indices) => isAbout(indices, id)))
      .map(({ process }) => process);
  }

  /** The values of a state in which these detectors suspect an unfair process only once it has finished. */
  withRightDetectors(values: SlotValues, detectors: readonly Mapped[] = this.detectors): SlotValues {
    const changed = values.slice();
    for (const detector of detectors)
      for (const indices of this.indicesOfUnfair(values, detector))
        changed[detector.slot] = exceptPath(changed[detector.slot] as Value, indices, () => 'accurate');
    return changed;
  }

  private indicesOfUnfair(values: SlotValues, { slot, arity }: Mapped): readonly (readonly Value[])[] {
    return elementsOf(values[slot] as Value, arity)
      .map(([indices]) => indices)
      .filter((indices) => this.unfair.some(({ id }) => isAbout(indices, id)));
  }
}

function isAbout(indices: readonly Value[], id: Value): boolean {
  return sameValue(id, indices.at(-1) ?? false);
}
