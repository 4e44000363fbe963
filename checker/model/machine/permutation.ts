import type { Value } from '../../../runtime/tla/index.ts';
import { isModelValue } from '../../../runtime/tla/index.ts';
import { withParts } from './parts-of-values.ts';

/** Permutes the model values inside values. The image of an object is cached for as long as the object lives. */
export class Permutation {
  /** Fixed points are omitted. */
  private readonly images: ReadonlyMap<Value, Value>;
  private readonly made = new WeakMap<object, Value>();

  constructor(images: ReadonlyMap<Value, Value>) {
    this.images = images;
  }

  of(value: Value): Value {
    if (typeof value !== 'object') return value;
    if (isModelValue(value)) return this.images.get(value) ?? value;
    const known = this.made.get(value);
    if (known !== undefined) return known;
    const made = withParts(value, (part) => this.of(part));
    this.made.set(value, made);
    return made;
  }
}
