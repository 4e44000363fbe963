/**
 * One call of a host's function. The statements of two calls must never interleave, or one could overwrite what the other
 * has read. To send many calls in one round trip all the same, we guess from a statement's habit what the function will
 * do next. A wrong guess is always noticed before the commit, and costs a rollback.
 */
import type { Transaction } from '../api.ts';
import type { Answer, Statement } from '../connection/flight.ts';
import { ignore } from '../connection/session.ts';
import type { HostResult, Session } from '../connection/session.ts';
import type { HostWork } from './statements.ts';

/** Records how the host's functions have used a statement's result. */
interface Habit {
  /** A call with this statement has ended. */
  isKnown: boolean;
  /** A further statement came after it. */
  isFollowed: boolean;
  /** The function has read it, or has then waited for something else. */
  isNeeded: boolean;
}

const mostHabits = 2000;
const longestKey = 1000;
/** A function that asks in an endless loop must come to wait for the server. */
const mostEarlyAnswers = 100;

export class Habits {
  private readonly byText = new Map<string, Habit>();

  of(text: string): Habit {
    // Statements that differ only in their literals share a habit.
    const key = text.slice(0, longestKey).replace(/'[^']*'|\d+/gu, '');
    let habit = this.byText.get(key);
    if (habit !== undefined) return habit;
    if (this.byText.size === mostHabits) this.byText.clear();
    this.byText.set(key, (habit = { isKnown: false, isFollowed: false, isNeeded: false }));
    return habit;
  }
}

export interface CallHome {
  readonly session: Session;
  readonly habits: Habits;
  /** Adds a statement to the next flight. False if a later call has begun. */
  ask(call: HostCall, statement: Statement, take: (answer: Answer) => void): boolean;
  /** The call has asked, returned or failed. */
  wake(call: HostCall): void;
}

interface Query {
  readonly habit: Habit;
  readonly reject: (error: unknown) => void;
}

export class HostCall {
  /** The position of its change in the transaction. */
  readonly position: number;
  failure: { readonly error: unknown; readonly isWrongGuess: boolean } | undefined = undefined;
  private readonly home: CallHome;
  private readonly mayGuess: boolean;
  private readonly habits: Habit[] = [];
  private readonly awaited = new Set<Query>();
  /** The habits of the statements that were answered since the last one was made. */
  private answered: Habit[] = [];
  /** The number of statements that the function takes for done, although they have not run yet. */
  private earlyAnswers = 0;
  private hasReturned = false;
  private isOpen = true;

  constructor(home: CallHome, position: number, mayGuess: boolean) {
    this.home = home;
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
    this.home.wake(this);
  }

  /**
   * Finds out what the function waits for, and learns from that. Its microtasks must have run.
   * @returns `last` if it waits for answers, but will probably make no further statement.
   */
  review(): 'nothing' | 'last' | 'answers' | 'other' {
    if (this.awaited.size > 0) {
      const isLast = [...this.awaited].every(({ habit }) => habit.isKnown && !habit.isFollowed);
      return this.mayGuess && isLast ? 'last' : 'answers';
    }
    if (this.hasReturned) {
      this.isOpen = false;
      for (const habit of this.habits) habit.isKnown = true;
      return 'nothing';
    }
    // It may rely on a lock that its statements have taken.
    for (const habit of this.habits) habit.isNeeded = true;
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
    const parameters = this.home.session.database.parametersOf(values);
    return {
      text,
      values: parameters.map((each) => (Buffer.isBuffer(each) ? Buffer.from(each) : each)),
      isHosts: true,
      isPrompt: true,
    };
  }

  private ask(statement: Statement, resolve: (result: HostResult) => void, reject: Query['reject']): void {
    const { home } = this;
    const habit = home.habits.of(statement.text);
    const query = { habit, reject };
    const isEarly =
      this.mayGuess &&
      habit.isKnown &&
      habit.isFollowed &&
      !habit.isNeeded &&
      this.awaited.size === 0 &&
      this.earlyAnswers < mostEarlyAnswers;
    let result: HostResult | undefined;
    const read = (): HostResult => {
      habit.isNeeded = true;
      if (result === undefined) throw this.guessedWrong();
      return result;
    };
    const answer = (): void => {
      this.answered.push(habit);
      resolve(habit.isNeeded ? read() : watched(read));
    };
    const take = (given: Answer): void => {
      result = home.session.resultOf(given);
      if (this.awaited.delete(query)) answer();
      else this.earlyAnswers -= 1;
    };
    const isInOrder = home.ask(this, statement, take);
    for (const earlier of isInOrder ? this.answered : this.habits) earlier.isFollowed = true;
    if (!isInOrder) throw this.guessedWrong();
    this.answered = [];
    this.habits.push(habit);
    if (isEarly) {
      this.earlyAnswers += 1;
      answer();
    } else this.awaited.add(query);
    home.wake(this);
  }

  private guessedWrong(): Error {
    const error = rolledBack();
    this.fail(error, true);
    return error;
  }

  private fail(error: unknown, isWrongGuess = false): void {
    this.failure ??= { error, isWrongGuess };
    this.home.wake(this);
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
