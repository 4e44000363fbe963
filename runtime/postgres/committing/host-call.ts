/**
 * One call of a host's function. The statements of two calls must never interleave, or one could overwrite what the
 * other has read. But running the calls one after the other would take a round trip for each statement.
 *
 * So we keep a *profile* of each SQL text, and guess from it what the function will do next, as a branch predictor
 * does:
 *
 * - If no statement has ever followed this one, the next call may begin before it is answered.
 * - If others have followed it and no function has read its result, it gets an *early answer* before it has run.
 *
 * A wrong guess is always noticed before the commit. It costs a rollback, and that change then runs without guesses.
 */
import type { Transaction } from '../api.ts';
import type { Answer, Statement } from '../connection/flight.ts';
import { ignore } from '../connection/session.ts';
import type { HostResult, Session } from '../connection/session.ts';
import type { HostWork } from './statements.ts';

/** Records what the host's functions have done after one SQL text. */
interface StatementProfile {
  /** True once a call with this statement has ended. Until then, nothing is guessed. */
  isKnown: boolean;
  /** True if a further statement has ever come after it. */
  isFollowed: boolean;
  /** True if a function has ever read its result, or has then waited for something other than SQL. */
  isNeeded: boolean;
}

const mostProfiles = 2000;
const longestKey = 1000;
/** A function that asks in an endless loop must come to wait for the server. */
const mostEarlyAnswers = 100;

export class StatementProfiles {
  private readonly byText = new Map<string, StatementProfile>();

  of(text: string): StatementProfile {
    // Statements that differ only in their literals share a profile.
    const key = text.slice(0, longestKey).replace(/'[^']*'|\d+/gu, '');
    let profile = this.byText.get(key);
    if (profile !== undefined) return profile;
    if (this.byText.size === mostProfiles) this.byText.clear();
    this.byText.set(key, (profile = { isKnown: false, isFollowed: false, isNeeded: false }));
    return profile;
  }
}

export interface CallServices {
  readonly session: Session;
  readonly profiles: StatementProfiles;
  /** Adds a statement to the next flight. False if a later call has begun. */
  ask(call: HostCall, statement: Statement, take: (answer: Answer) => void): boolean;
  /** The call has asked, returned or failed. */
  wake(call: HostCall): void;
}

interface Query {
  readonly profile: StatementProfile;
  readonly reject: (error: unknown) => void;
}

export class HostCall {
  /** The position of its change in the transaction. */
  readonly position: number;
  failure: { readonly error: unknown; readonly isWrongGuess: boolean } | undefined = undefined;
  private readonly services: CallServices;
  private readonly mayGuess: boolean;
  private readonly profiles: StatementProfile[] = [];
  private readonly awaited = new Set<Query>();
  /** The profiles of the statements that were answered since the last one was made. */
  private answered: StatementProfile[] = [];
  /** The number of statements that the function takes for done, although they have not run yet. */
  private earlyAnswers = 0;
  private hasReturned = false;
  private isOpen = true;

  constructor(services: CallServices, position: number, mayGuess: boolean) {
    this.services = services;
    this.position = position;
    this.mayGuess = mayGuess;
  }

  async start(work: HostWork): Promise<void> {
    const query = (text: string, values?: readonly unknown[]): Promise<unknown> => {
      const answered = new Promise((resolve, reject) => {
        if (!this.isOpen) throw new Error('the transaction has ended. Await each query inside the function.');
        try {
          this.ask(this.statementOf(text, values ?? []), resolve, reject);
        } catch (error) {
          this.fail(error);
          throw error;
        }
      });
      answered.catch(ignore);
      return answered;
    };
    try {
      await work({ query } as Transaction);
    } catch (error) {
      this.fail(error);
    }
    this.hasReturned = true;
    this.services.wake(this);
  }

  /**
   * Finds out what the function waits for, and learns from that. Its microtasks must have run.
   * @returns `last` if it waits for answers, but will probably make no further statement.
   */
  review(): 'nothing' | 'last' | 'answers' | 'other' {
    if (this.awaited.size > 0) {
      const isLast = [...this.awaited].every(({ profile }) => profile.isKnown && !profile.isFollowed);
      return this.mayGuess && isLast ? 'last' : 'answers';
    }
    if (this.hasReturned) {
      this.isOpen = false;
      for (const profile of this.profiles) profile.isKnown = true;
      return 'nothing';
    }
    // It may rely on a lock that its statements have taken.
    for (const profile of this.profiles) profile.isNeeded = true;
    if (this.earlyAnswers > 0) this.guessedWrong();
    return 'other';
  }

  /** The transaction is rolled back. */
  abandon(error: unknown): void {
    this.isOpen = false;
    for (const { reject } of this.awaited) reject(error);
  }

  private statementOf(text: unknown, values: unknown): Statement {
    if (typeof text !== 'string' || !Array.isArray(values))
      throw new TypeError('a query takes its text, and then an array of values');
    if (endsTransaction(text)) throw new Error('statements must not end the transaction of their section');
    // The function may go on, and reuse a buffer, before the statement is sent.
    const parameters = this.services.session.database.parametersOf(values);
    return {
      text,
      values: parameters.map((each) => (Buffer.isBuffer(each) ? Buffer.from(each) : each)),
      isHosts: true,
      isPrompt: true,
    };
  }

  private ask(statement: Statement, resolve: (result: HostResult) => void, reject: Query['reject']): void {
    const { services } = this;
    const profile = services.profiles.of(statement.text);
    const query = { profile, reject };
    const isEarly =
      this.mayGuess &&
      profile.isKnown &&
      profile.isFollowed &&
      !profile.isNeeded &&
      this.awaited.size === 0 &&
      this.earlyAnswers < mostEarlyAnswers;
    let result: HostResult | undefined;
    const read = (): HostResult => {
      profile.isNeeded = true;
      if (result === undefined) throw this.guessedWrong();
      return result;
    };
    const answer = (): void => {
      this.answered.push(profile);
      resolve(profile.isNeeded ? read() : watched(read));
    };
    const take = (given: Answer): void => {
      result = services.session.resultOf(given);
      if (this.awaited.delete(query)) answer();
      else this.earlyAnswers -= 1;
    };
    const isInOrder = services.ask(this, statement, take);
    for (const earlier of isInOrder ? this.answered : this.profiles) earlier.isFollowed = true;
    if (!isInOrder) throw this.guessedWrong();
    this.answered = [];
    this.profiles.push(profile);
    if (isEarly) {
      this.earlyAnswers += 1;
      answer();
    } else this.awaited.add(query);
    services.wake(this);
  }

  private guessedWrong(): Error {
    const error = rolledBack();
    this.fail(error, true);
    return error;
  }

  private fail(error: unknown, isWrongGuess = false): void {
    this.failure ??= { error, isWrongGuess };
    this.services.wake(this);
  }
}

export function rolledBack(): Error {
  return new Error('the transaction is rolled back, and this function will run again');
}

// prettier-ignore
function watched(read: () => HostResult): HostResult {
  return {
    get rows() { return read().rows; },
    get rowCount() { return read().rowCount; },
    get command() { return read().command; },
    get fields() { return read().fields; },
  };
}

function endsTransaction(text: string): boolean {
  return /^(?:commit|end|abort|rollback|prepare\s+transaction)\b/iu.test(fromFirstWord(text));
}

/** Skips the comments before the first word. Those with a slash and a star nest. */
export function fromFirstWord(text: string): string {
  let position = 0;
  let depth = 0;
  while (position < text.length) {
    const next = depth > 0 ? /\/\*|\*\/|[^]/y : /\/\*|--[^\n\r]*|[\s;]/y;
    next.lastIndex = position;
    const token = next.exec(text)?.[0];
    if (token === undefined) break;
    depth += token === '/*' ? 1 : token === '*/' ? -1 : 0;
    position += token.length;
  }
  return text.slice(position);
}
