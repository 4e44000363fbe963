/**
 * A sliding window on a stream, so that a long log need not fit into memory. Lines are parsed and bound when the search
 * first asks for them, and dropped when it can no longer go back to them.
 */
import type { Decimal } from '../logs/decimals.ts';
import type { LoggedStep } from '../logs/log.ts';
import { LogProblem } from '../logs/log.ts';
import type { Stream } from './streams.ts';
import { stepsIn } from './streams.ts';

export class StreamWindow<T extends { readonly logged: LoggedStep }> {
  readonly stream: Stream;
  private readonly bind: (step: LoggedStep) => T;
  private readonly steps: Iterator<LoggedStep>;
  private readonly lines: T[] = [];
  /** `sequenceFrom` for the first lines. */
  private readonly sequences: Decimal[] = [];
  /** The position in the stream of `lines[0]` and `sequences[0]`. No earlier position may be asked for. */
  private start = 0;

  constructor(stream: Stream, bind: (step: LoggedStep) => T) {
    this.stream = stream;
    this.bind = bind;
    this.steps = stepsIn(stream.logs);
  }

  /** The line at a position, or undefined at the end of the stream. Throws LogProblem. */
  at(position: number): T | undefined {
    if (position >= this.stream.length) return undefined;
    while (position >= this.start + this.lines.length) {
      const next = this.steps.next();
      if (next.done === true)
        throw new LogProblem(
          this.stream.logs[0]?.file ?? '',
          'The log changed while it was read. Validate a copy.',
        );
      this.lines.push(this.bind(next.value));
    }
    return this.lines[position - this.start];
  }

  /** The first sequence number from a line on, or Infinity if there is none. */
  sequenceFrom(position: number): Decimal {
    if (position >= this.stream.sequenced) return Infinity;
    const { sequences, start } = this;
    for (let ahead = start + sequences.length; position >= start + sequences.length; ahead += 1) {
      const line = this.at(ahead);
      const sequence = line === undefined ? Infinity : line.logged.sequence;
      while (sequence !== undefined && start + sequences.length <= ahead) sequences.push(sequence);
    }
    return sequences[position - start] as Decimal;
  }

  forgetBefore(position: number): void {
    this.lines.splice(0, position - this.start);
    this.sequences.splice(0, position - this.start);
    this.start = position;
  }
}
