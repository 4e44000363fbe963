import type { ProbeVariant } from '../../checker/probe/index.ts';

const places = ['alone', 'in a hash map', 'in an incremental map'] as const;

const programs: Record<ProbeVariant['stores'], string> = {
  archetype: 'a durable archetype',
  history: 'an archetype with a persistent variable',
  nothing: 'an archetype that stores nothing',
};

/** One test of a resource against its model. */
export interface Variant extends Omit<ProbeVariant, 'isInMap'> {
  readonly place: (typeof places)[number];
  readonly name: string;
}

export const variants: readonly Variant[] = places.flatMap((place) =>
  (['archetype', 'history', 'nothing'] as const).flatMap((stores) =>
    (stores === 'nothing' ? [false] : [false, true]).map((rollsBack) => ({
      place,
      stores,
      rollsBack,
      name: `${place}, in ${rollsBack ? 'a rollback' : 'a crash'} of ${programs[stores]}`,
    })),
  ),
);
