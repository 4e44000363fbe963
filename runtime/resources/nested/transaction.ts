import { sameValue, ValueMap } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import type { InnerArchetypes } from './inner-archetypes.ts';
import { abortRequest, commitRequest, preCommitRequest } from './protocol.ts';
import type { Answer } from './protocol.ts';
import { nextMoment } from './section.ts';
import type { Section } from './section.ts';

/** The last answer to a sequence of reads and writes, and to each of its continuations that has been sent. */
export interface Remembered {
  readonly answer: Answer;
  /** The moment of the request. A section that began later never sees the answer. */
  readonly askedAt: number;
  readonly next: ValueMap<Remembered>;
}

/** A read or a write of an attempt, with the answer that the attempt has assumed. */
export interface Access {
  readonly request: Value;
  readonly answer: Answer;
}

export type Outcome = 'as assumed' | 'different' | 'refused';

/** Sections that never commit through the resource would otherwise fill the memory with answers. */
const mostAnswers = 10_000;

/**
 * The transaction that the nested archetypes have open, and the answers to earlier ones. Those form a tree, because the
 * branches of one `either` may ask different things, and each must get its turn. Call one method at a time.
 */
export class Transaction {
  remembered = new ValueMap<Remembered>();
  /** A variable that the archetypes read has changed since the first request. */
  isOutdated = false;
  /** It was refused or asked to vote, so it takes no more reads and writes. */
  isEnding = false;
  /** The moment of the last read or write. */
  lastAskedAt = 0;
  private readonly inner: InnerArchetypes;
  /** The only section that may continue the transaction. */
  private section: Section | undefined = undefined;
  private sent: Value[] = [];
  private answers = 0;

  constructor(inner: InnerArchetypes) {
    this.inner = inner;
  }

  get isOpen(): boolean {
    return this.sent.length > 0;
  }

  isOpenFor(section: Section): boolean {
    return this.isOpen && !this.isEnding && this.section === section;
  }

  /** True if `send` would have nothing to send. */
  covers(section: Section, accesses: readonly Access[]): boolean {
    return this.sent.length === accesses.length && this.leadsTo(section, accesses);
  }

  /** Drops all answers, so the next read begins a new transaction. */
  forget(): void {
    this.remembered = new ValueMap();
    this.answers = 0;
    this.disown();
  }

  /** Lets no section continue the open transaction. */
  disown(): void {
    this.section = undefined;
  }

  /**
   * Sends those of `accesses` that the open transaction lacks, and remembers the answers. If it has others, or is another
   * section's, it starts again. Stops at the first answer that differs from the assumed one.
   */
  async send(section: Section, accesses: readonly Access[]): Promise<Outcome> {
    if (!this.leadsTo(section, accesses)) {
      await this.abort();
      if (this.section !== section && this.answers > mostAnswers) this.forget();
      this.section = section;
      this.isOutdated = false;
    }
    let next = this.remembered;
    for (const [index, { request, answer: assumed }] of accesses.entries()) {
      let known = next.get(request);
      if (known === undefined || index === this.sent.length) {
        this.sent.push(request);
        if (known === undefined) this.answers += 1;
        const askedAt = (this.lastAskedAt = nextMoment());
        const answer = await this.inner.ask(request);
        // The continuations stay. Otherwise, two branches that begin with a changing answer would erase each other.
        next.set(request, (known = { answer, askedAt, next: known?.next ?? new ValueMap() }));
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

  commit(): Promise<void> {
    return this.end(commitRequest);
  }

  async abort(): Promise<void> {
    if (this.isOpen) await this.end(abortRequest);
  }

  private leadsTo(section: Section, accesses: readonly Access[]): boolean {
    return (
      this.isOpenFor(section) && this.sent.every((request, at) => isSame(request, accesses[at]?.request))
    );
  }

  private async end(request: Value): Promise<void> {
    this.isEnding = true;
    await this.inner.ask(request);
    this.sent = [];
    this.isEnding = false;
  }
}

function isSame(a: Value | undefined, b: Value | undefined): boolean {
  return a === undefined || b === undefined ? a === b : sameValue(a, b);
}
