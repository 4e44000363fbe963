import type { Value } from '../tla/index.ts';
import type { ByteText } from './byte-text.ts';
import { bytesOf } from './byte-text.ts';
import { digestOf } from './digest.ts';
import { fitsIn, writeValue } from './value-text.ts';

/** Longer values are logged as digests, because validation can compute them from the spec. */
const mostCharacters = 1000;
/** Validation cannot compute inputs, so they get more room. */
const mostInputCharacters = 1 << 22;

/** Formats the accesses to one variable. Most reads repeat the previous value, so its text is cached. */
export class VariableText {
  private readonly head: Uint8Array;
  private value: Value | undefined = undefined;
  private digest: string | undefined = undefined;
  private text: Uint8Array | undefined = undefined;

  constructor(name: string) {
    this.head = bytesOf(`"${name}",[`);
  }

  /** Writes the JSON of an access after its kind: `"AClient.net",["1"],"TRUE"]`. */
  write(out: ByteText, indices: readonly Value[], value: Value, mayBeInput: boolean): void {
    out.add(this.head);
    for (let place = 0; place < indices.length; place += 1) {
      out.ascii(place === 0 ? '"' : '","');
      writeValue(out, indices[place] as Value);
    }
    out.ascii(indices.length === 0 ? '],"' : '"],"');
    if (typeof value === 'number' || typeof value === 'boolean') writeValue(out, value);
    else if (value === this.value) this.writeAgain(out, value);
    else this.writeNew(out, value, mayBeInput);
    out.ascii('"]');
  }

  private writeNew(out: ByteText, value: Value, mayBeInput: boolean): void {
    this.value = value;
    this.text = undefined;
    this.digest = fitsIn(value, mostCharacters) ? undefined : digestOf(value);
    if (this.digest === undefined || (mayBeInput && fitsIn(value, mostInputCharacters)))
      writeValue(out, value);
    else out.ascii(this.digest);
  }

  private writeAgain(out: ByteText, value: Value): void {
    if (this.digest !== undefined) {
      out.ascii(this.digest);
    } else if (this.text !== undefined) {
      out.add(this.text);
    } else {
      const start = out.length;
      writeValue(out, value);
      this.text = out.view(start).slice();
    }
  }
}
