import type { Connection, FieldDef } from 'pg';

/** Columns arrive as text, whatever parsers the host has given to `pg`. */
export type Row = readonly (string | null)[];
export type Parameter = string | Buffer | null;

export interface Statement {
  readonly text: string;
  readonly values?: readonly Parameter[];
  /** A statement of the host is not kept prepared, and its answer describes its columns. */
  readonly isHosts?: boolean;
  /** The server sends its answer at once, instead of at the end of the flight. */
  readonly isPrompt?: boolean;
}

export interface Answer {
  readonly rows: Row[];
  fields: FieldDef[];
  /** Such as `UPDATE 2`. */
  tag: string;
}

export interface FlightResult {
  /** After a failure, its length is the position of the statement that has failed. */
  readonly answers: readonly Answer[];
  readonly error: Error | undefined;
}

/** Our statements that one session has prepared, by their text. */
export type Prepared = Map<string, { readonly name: string; isParsed: boolean }>;

/**
 * Statements that share one round trip. The server runs them in order, and skips the rest after an error. Without a
 * `begin`, they form one transaction. `pg` calls the methods, as it does those of pg-cursor.
 */
export class Flight {
  readonly answers: Answer[] = [];
  /** `pg` sets it. */
  callback: ((error: Error | null) => void) | undefined = undefined;
  private readonly statements: readonly Statement[];
  private readonly prepared: Prepared | undefined;
  private readonly onProgress: (answered: number) => void;
  private answer: Answer = { rows: [], fields: [], tag: '' };

  /** @param onProgress Gets the number of answers so far, after each prompt statement. */
  constructor(
    statements: readonly Statement[],
    prepared: Prepared | undefined,
    onProgress: (answered: number) => void,
  ) {
    this.onProgress = onProgress;
    this.statements = statements;
    this.prepared = prepared;
  }

  submit(connection: Connection): void {
    const parsed = new Map<string, string>();
    connection.stream.cork();
    for (const { text, values = [], isHosts = false, isPrompt = false } of this.statements) {
      const { name = '', isParsed = false } = (isHosts ? undefined : this.preparedAs(text)) ?? {};
      if (!isParsed && parsed.get(name) !== text) {
        // A flight that failed may have parsed it.
        if (name !== '') connection.close({ type: 'S', name }, true);
        connection.parse({ name, text, types: [] }, true);
        parsed.set(name, text);
      }
      connection.bind({ statement: name, values: values as Parameter[] }, true);
      if (isHosts) connection.describe({ type: 'P' }, true);
      connection.execute({}, true);
      // A COPY that waits for data would take the next message for a broken protocol. Otherwise the server ignores this.
      if (isHosts && /\bcopy\b/iu.test(text))
        (connection as Connection & { sendCopyFail(reason: string): void }).sendCopyFail(
          'statements have no data to copy. Use insert.',
        );
      if (isPrompt) connection.flush();
    }
    connection.sync();
    connection.stream.uncork();
  }

  handleRowDescription({ fields }: { fields: FieldDef[] }): void {
    this.answer.fields = fields;
  }

  handleDataRow({ fields }: { fields: Row }): void {
    this.answer.rows.push(fields);
  }

  handleCommandComplete({ text: tag }: { text: string }): void {
    const { text, isHosts, isPrompt } = this.statements[this.answers.length] as Statement;
    const prepared = isHosts === true ? undefined : this.prepared?.get(text);
    if (prepared !== undefined) prepared.isParsed = true;
    this.answer.tag = tag;
    this.answers.push(this.answer);
    this.answer = { rows: [], fields: [], tag: '' };
    if (isPrompt === true) this.onProgress(this.answers.length);
  }

  handleEmptyQuery(): void {
    this.handleCommandComplete({ text: '' });
  }

  handleCopyInResponse(): void {}

  handleCopyData(): void {}

  handleError(error: Error & { code?: string }): void {
    // The host has deallocated them.
    if (error.code === '26000') this.prepared?.clear();
    this.callback?.(error);
  }

  handleReadyForQuery(): void {
    this.callback?.(null);
  }

  private preparedAs(text: string): ReturnType<Prepared['get']> {
    const { prepared } = this;
    if (prepared?.has(text) === false)
      prepared.set(text, { name: `mpcal_${prepared.size}`, isParsed: false });
    return prepared?.get(text);
  }
}
