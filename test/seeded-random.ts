export { seededRandom } from '../runtime/testing/seeded-random.ts';

/** A source of randomness, uniform in [0, 1). */
export type Random = () => number;
