/**
 * A session answers one request at a time. If each of ten names took a round trip of its own, the last would wait for
 * ten. So the requests that arrive during one flight share the next.
 */
import type { FlightResult, Row, Statement } from './flight.ts';
import type { Session } from './session.ts';

interface Request {
  readonly compose: () => readonly Statement[];
  readonly resolve: (result: FlightResult) => void;
}

/** A flight has one time limit, however many requests it carries. */
const mostRequests = 64;

export class FlightMerger {
  readonly session: Session;
  /** The requests of the turn that has not begun yet, if there is one. */
  private waiting: Request[] | undefined = undefined;

  constructor(session: Session) {
    this.session = session;
  }

  /**
   * As `Session.fly`, in a turn. The statements take effect together or not at all, and must not end their transaction.
   * @param compose Gives the statements when the turn begins. It must not throw.
   */
  fly(compose: () => readonly Statement[]): Promise<FlightResult> {
    return new Promise((resolve) => {
      if (this.waiting === undefined || this.waiting.length === mostRequests) {
        const requests: Request[] = [];
        this.waiting = requests;
        void this.session.turn(() => this.send(requests));
      }
      this.waiting.push({ compose, resolve });
    });
  }

  /** As `Session.rows`, in a turn. */
  async rows(text: string, values: readonly unknown[]): Promise<Row[]> {
    const statement = { text, values: this.session.database.parametersOf(values) };
    const { answers, error } = await this.fly(() => [statement]);
    if (error !== undefined) throw error;
    return answers[0]?.rows ?? [];
  }

  /** Runs statements within the turn that has begun. */
  protected flyNow(statements: readonly Statement[]): Promise<FlightResult> {
    return this.session.fly(statements);
  }

  private async send(requests: readonly Request[]): Promise<void> {
    if (this.waiting === requests) this.waiting = undefined;
    const parts = requests.map(({ compose, resolve }) => ({ statements: compose(), resolve }));
    const { answers, error } = await this.flyNow(parts.flatMap(({ statements }) => statements));
    if (error !== undefined && parts.length > 1) {
      // Nothing has taken effect, unless the session is lost. One request's error must not become another's.
      for (const { statements, resolve } of parts) resolve(await this.flyNow(statements));
      return;
    }
    let start = 0;
    for (const { statements, resolve } of parts) {
      resolve({ answers: answers.slice(start, start + statements.length), error });
      start += statements.length;
    }
  }
}
