import { hashOf } from '../tla/index.ts';

const longestDelayMilliseconds = 8;

/** Seeded delays and choices for one context. Each seed slows different processes down, which varies the interleavings. */
export class Disruption {
  private readonly key: string;
  private draws = 0;
  private readonly delayProbability: number;

  constructor(seed: number, process: string) {
    this.key = `${seed} ${process}`;
    this.delayProbability = 0.1 + 0.6 * this.random();
  }

  /** Uniform in [0, 1). */
  random(): number {
    this.draws += 1;
    return (hashOf(`${this.key} ${this.draws}`) >>> 0) / 2 ** 32;
  }

  /** The delay before the next section; often 0. */
  nextDelayMilliseconds(): number {
    return this.random() < this.delayProbability ? this.random() * longestDelayMilliseconds : 0;
  }
}
