import type { Model } from './model.ts';

/** A model that differs from another in some members. The two share their states, and everything else. */
export function withChanges<Kind extends Model>(model: Kind, changes: Partial<Model>): Kind {
  return Object.assign(Object.create(model) as Kind, changes);
}
