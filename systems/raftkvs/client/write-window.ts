import type { Clock } from 'mpcal-ts/runtime';
import { charactersOf, isRead, isRenewal } from '../protocol/requests.ts';
import type { Answer, Failure, Request } from '../protocol/requests.ts';

/** A write up to this length never waits. */
const smallCharacters = 32 * 1024;

/** A large write waits while those under way have this length in all. */
const windowCharacters = 2 * 1024 * 1024;

/** @param sinceMilliseconds When the time limit of the request began, if that was earlier. */
type Send = (request: Request, sinceMilliseconds?: number) => Promise<Answer | Failure>;

/**
 * Gives large writes to the cluster a few at a time, in their order. All at once, they would use up their time limits in the
 * leader's queue, and delay every small write behind them. The limit of a waiting write begins again with each answer to one
 * before it. So it waits for as long as the cluster works, and fails with the others when that has no majority.
 */
export class WriteWindow {
  private readonly clock: Clock;
  private readonly send: Send;
  private readonly waiting = new Set<() => void>();
  private charactersUnderWay = 0;
  private lastAnswerMilliseconds = -Infinity;

  constructor(clock: Clock, send: Send) {
    this.clock = clock;
    this.send = send;
  }

  submit(request: Request, sinceMilliseconds?: number): Promise<Answer | Failure> {
    const characters = isRead(request) || isRenewal(request) ? 0 : charactersOf(request);
    if (characters <= smallCharacters) return this.send(request, sinceMilliseconds);
    if (this.charactersUnderWay < windowCharacters) return this.run(request, characters, sinceMilliseconds);
    const arrival = sinceMilliseconds ?? this.clock.nowMilliseconds();
    return new Promise((resolve) =>
      this.waiting.add(() =>
        resolve(this.run(request, characters, Math.max(arrival, this.lastAnswerMilliseconds))),
      ),
    );
  }

  private async run(request: Request, characters: number, sinceMilliseconds?: number): ReturnType<Send> {
    this.charactersUnderWay += characters;
    try {
      const answer = await this.send(request, sinceMilliseconds);
      this.lastAnswerMilliseconds = this.clock.nowMilliseconds();
      return answer;
    } finally {
      this.charactersUnderWay -= characters;
      this.startWaiting();
    }
  }

  private startWaiting(): void {
    for (const start of this.waiting) {
      if (this.charactersUnderWay >= windowCharacters) return;
      this.waiting.delete(start);
      start();
    }
  }
}
