import { Buffer } from 'node:buffer';

const [space, quote, zero, backslash, tilde] = [0x20, 0x22, 0x30, 0x5c, 0x7e];

export function bytesOf(text: string): Uint8Array {
  return new TextEncoder().encode(text);
}

/** A growing UTF-8 buffer. Building lines here avoids the garbage and the second pass of string concatenation. */
export class ByteText {
  private memory = new ArrayBuffer(1024);
  bytes = Buffer.from(this.memory);
  length = 0;

  /** The contents from `start` on, valid until the next change. */
  view(start: number): Uint8Array {
    return new Uint8Array(this.memory, start, Math.max(0, this.length - start));
  }

  add(bytes: Uint8Array): void {
    this.reserve(bytes.length).set(bytes, this.length);
    this.length += bytes.length;
  }

  text(text: string): void {
    this.length += this.reserve(Buffer.byteLength(text)).write(text, this.length);
  }

  /** Faster than `text` for a few characters. */
  ascii(text: string): void {
    const bytes = this.reserve(text.length);
    const start = this.length;
    for (let place = 0; place < text.length; place += 1) bytes[start + place] = text.charCodeAt(place);
    this.length += text.length;
  }

  integer(value: number): void {
    if (value < 0 || value >= 1e9) {
      this.ascii(String(value));
      return;
    }
    let digits = 1;
    for (let limit = 10; value >= limit; limit *= 10) digits += 1;
    const bytes = this.reserve(digits);
    for (let rest = value | 0, place = digits - 1; place >= 0; place -= 1, rest = (rest / 10) | 0)
      bytes[this.length + place] = zero + (rest % 10);
    this.length += digits;
  }

  /** Writes `\"text\"`. Writes nothing and returns false unless the text is ASCII that needs no escapes. */
  quotedIfPlain(text: string): boolean {
    const bytes = this.reserve(text.length + 4);
    const start = this.length + 2;
    for (let place = 0; place < text.length; place += 1) {
      const code = text.charCodeAt(place);
      if (code < space || code > tilde || code === quote || code === backslash) return false;
      bytes[start + place] = code;
    }
    this.ascii('\\"');
    this.length += text.length;
    this.ascii('\\"');
    return true;
  }

  private reserve(count: number): Buffer {
    if (this.length + count > this.bytes.length) {
      const contents = this.view(0);
      this.memory = new ArrayBuffer(2 * (this.length + count));
      this.bytes = Buffer.from(this.memory);
      this.bytes.set(contents);
    }
    return this.bytes;
  }
}
