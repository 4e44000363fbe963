import type { Value } from '../tla/index.ts';
import { digestOf } from './digest.ts';
import { escapedText, fitsIn } from './value-text.ts';

/** Longer values are logged as digests, because validation can compute them from the spec. */
const mostCharacters = 1000;
/** Validation cannot compute inputs, so they get more room. */
const mostInputCharacters = 1 << 22;

/** Formats the accesses to one variable. Most reads repeat the previous access, so its text is cached. */
export class VariableText {
  private readonly name: string;
  private index: Value | undefined = undefined;
  private value: Value | undefined = undefined;
  private text = '';

  constructor(name: string) {
    this.name = name;
  }

  /** The JSON of an access after its kind: `"AClient.net",["1"],"TRUE"]`. */
  of(indices: readonly Value[], value: Value, mayBeInput: boolean): string {
    if (value === this.value && indices.length <= 1 && indices[0] === this.index) return this.text;
    let head = `"${this.name}",[`;
    for (let place = 0; place < indices.length; place += 1)
      head += `${place === 0 ? '"' : ',"'}${escapedText(indices[place] as Value)}"`;
    const isShort = fitsIn(value, mostCharacters);
    this.index = indices[0];
    this.value = indices.length <= 1 ? value : undefined;
    this.text = `${head}],"${isShort ? escapedText(value) : digestOf(value)}"]`;
    if (isShort || !mayBeInput || !fitsIn(value, mostInputCharacters)) return this.text;
    return `${head}],"${escapedText(value)}"]`;
  }
}
