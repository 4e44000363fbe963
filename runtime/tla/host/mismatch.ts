import { abbreviate } from '../errors.ts';
import type { Value } from '../value.ts';
import { TlaValueError, stepTo } from './refusal.ts';

/**
 * A wrong part of some input. Conversions return it instead of throwing, and each level adds its step on the way out.
 * Good input therefore pays nothing for paths, and a union can try an alternative without wording an error.
 */
export class Mismatch {
  /** Leads from the input to the wrong part. */
  readonly steps: Value[] = [];
  /** Words the `problem` of a TlaValueError. */
  problem: () => string;
  /** For a record with the wrong fields, the number that are missing or unknown. A union reports the nearest miss. */
  distance = 0;
  /** Continues the path inside a part that was a TLA+ value already. */
  innerPath = '';

  constructor(problem: () => string) {
    this.problem = problem;
  }

  under(step: Value): this {
    this.steps.unshift(step);
    return this;
  }

  /** Blames the key of a function instead of the value at that key. */
  inKey(): Mismatch {
    return new Mismatch(
      () => `has a key that${this.path === '' ? '' : `, at ${this.path},`} ${this.problem()}`,
    );
  }

  get path(): string {
    return this.steps.map(stepTo).join('') + this.innerPath;
  }

  /** The steps as JavaScript property keys. */
  get keys(): (string | number)[] {
    return this.steps.map((step) =>
      typeof step === 'string' || typeof step === 'number' ? step : abbreviate(step),
    );
  }

  toError(place: string): TlaValueError {
    return new TlaValueError(place, this.path, this.problem());
  }
}
