import { sameValue, ValueMap } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import type { InnerArchetypes } from './inner-archetypes.ts';
import { abortRequest, commitRequest, preCommitRequest } from './protocol.ts';
import type { Answer } from './protocol.ts';

/** The last answer to a sequence of reads and writes, and to each of its continuations that has been sent. */
export interface Remembered {
  readonly answer: Answer;
  readonly next: ValueMap<Remembered>;
}

/** A read or a write of an attempt, with the answer that the attempt has assumed. */
export interface Access {
  readonly request: Value;
  readonly answer: Answer;
}

/**
 * The transaction that the nested archetypes have open, and the answers to earlier ones. Those form a tree, because the
 * branches of one `either` may ask different things, and each must get its turn. Call one method at a time.
 */
export class Transaction {
  remembered: Remembered = { answer: true, next: new ValueMap() };
  private readonly inner: InnerArchetypes;
  private sent: Value[] = [];
  /** It was refused or asked to vote, so it takes no more reads and writes. */
  private isEnding = false;

  constructor(inner: InnerArchetypes) {
    this.inner = inner;
  }

  get isOpen(): boolean {
    return this.sent.length > 0;
  }

  /** Call this only while no transaction is open. */
  forget(): void {
    this.remembered = { answer: true, next: new ValueMap() };
    this.inner.changes.reset();
  }

  /**
   * Sends those of `accesses` that the open transaction lacks, and remembers the answers. If it has others, it starts
   * again. Stops at the first answer that differs from the assumed one.
   */
  async send(accesses: readonly Access[]): Promise<'as assumed' | 'different' | 'refused'> {
    const isContinued = this.sent.every((request, index) => isSame(request, accesses[index]?.request));
    if (this.isEnding || !isContinued) await this.abort();
    let { next } = this.remembered;
    for (const [index, { request, answer: assumed }] of accesses.entries()) {
      let known = next.get(request);
      if (known === undefined || index === this.sent.length) {
        this.sent.push(request);
        const answer = await this.inner.ask(request);
        if (known === undefined || !isSame(answer, known.answer))
          next.set(request, (known = { answer, next: new ValueMap() }));
      }
      this.isEnding = known.answer === undefined;
      if (this.isEnding) return 'refused';
      if (!isSame(known.answer, assumed)) return 'different';
      ({ next } = known);
    }
    return 'as assumed';
  }

  async vote(): Promise<boolean> {
    this.isEnding = true;
    return (await this.inner.ask(preCommitRequest)) !== undefined;
  }

  async commit(): Promise<void> {
    await this.end(commitRequest);
    this.forget();
  }

  async abort(): Promise<void> {
    if (this.isOpen) await this.end(abortRequest);
  }

  private async end(request: Value): Promise<void> {
    await this.inner.ask(request);
    this.sent = [];
    this.isEnding = false;
  }
}

function isSame(a: Value | undefined, b: Value | undefined): boolean {
  return a === undefined || b === undefined ? a === b : sameValue(a, b);
}
