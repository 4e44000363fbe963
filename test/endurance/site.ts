/** A subject's surroundings: its directory, the choices of its seed, and its cleanup. */
import { createCipheriv } from 'node:crypto';
import type { Cipheriv } from 'node:crypto';
import type { Site } from './subject.ts';

export class SeededSite implements Site {
  readonly directory: string;
  readonly nodeArguments: readonly string[];
  /** Each choice so far, as in `valueBytes 100`. */
  readonly choices: string[] = [];
  /** Each choice takes one digit of this number, in the base of its options. */
  private digits: number;
  /** A key stream is seeded, and fast enough for gigabytes. */
  private readonly keyStream: Cipheriv;
  private readonly cleanup: (() => unknown)[] = [];

  constructor(seed: number, directory: string, nodeArguments: readonly string[]) {
    this.directory = directory;
    this.nodeArguments = nodeArguments;
    this.digits = seed;
    this.keyStream = createCipheriv('aes-128-ctr', String(seed).padStart(16), Buffer.alloc(16));
  }

  choose<const Option>(name: string, options: readonly Option[]): Option {
    const option = options[this.digits % options.length] as Option;
    this.digits = Math.floor(this.digits / options.length);
    this.choices.push(`${name} ${String(option)}`);
    return option;
  }

  noise(length: number): string {
    const bytes = this.keyStream.update(Buffer.alloc(Math.ceil(0.75 * length)));
    return bytes.toString('base64url').slice(0, length);
  }

  atEnd(step: () => unknown): void {
    this.cleanup.unshift(step);
  }

  async close(): Promise<void> {
    for (const step of this.cleanup) await step();
  }
}
