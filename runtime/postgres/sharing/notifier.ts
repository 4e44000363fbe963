import type { FlightMerger } from '../connection/flight-merger.ts';
import type { Statement } from '../connection/flight.ts';

/** The address of all members. */
export const everyone = 0;

/** The payload of a notification is shorter than 8,000 bytes. */
const pieceLength = 7900;

export interface Recipient {
  receive(from: number, words: readonly string[]): void;
  /** These lines were not sent, because the member's session had ended. */
  undelivered(member: number, lines: readonly string[]): void;
  /** The server has refused some lines, so later ones would not arrive in order. */
  refused(error: Error): void;
}

/**
 * Carries lines of ASCII words between the members, as notifications. A line of any length arrives whole and in order
 * while both sessions last. Each member listens on a channel of its own.
 */
export class Notifier {
  private readonly messages: FlightMerger;
  private readonly self: number;
  private readonly lockClass: number;
  private readonly channel: string;
  private readonly recipient: Recipient;
  private outgoing = new Map<number, string[]>();
  /** The start of a line whose other pieces are still to come, by sender. */
  private readonly begun = new Map<number, string>();
  private sending: Promise<unknown> = Promise.resolve();
  private isClosed = false;

  constructor(messages: FlightMerger, self: number, lockClass: number, secret: string, recipient: Recipient) {
    this.messages = messages;
    this.self = self;
    this.lockClass = lockClass;
    // Any role may use any channel, but only those that can read our tables learn the secret.
    this.channel = `mpcal_${secret}_${lockClass >>> 0}_`;
    this.recipient = recipient;
  }

  listen(): Promise<void> {
    return this.messages.session.listen(this.channels, (payload) => this.take(payload));
  }

  /** Receives nothing further, and drops the lines that are not under way yet. */
  close(): Promise<void> {
    this.isClosed = true;
    return this.messages.session.unlisten(this.channels);
  }

  send(member: number, line: string): void {
    if (this.outgoing.size === 0) this.sending = new Promise(setImmediate).then(() => this.flush());
    const lines = this.outgoing.get(member);
    if (lines === undefined) this.outgoing.set(member, [line]);
    else lines.push(line);
  }

  /** The channel and the payload with which another session of this member sends a short line to everyone. */
  broadcastOf(line: string): [channel: string, payload: string] {
    return [`${this.channel}${everyone}`, `${this.self} 0:${line}\n`];
  }

  /** Resolves once the lines so far are sent, or the session is lost. */
  async sent(): Promise<void> {
    await this.sending;
  }

  private get channels(): string[] {
    return [`${this.channel}${everyone}`, `${this.channel}${this.self}`];
  }

  private async flush(): Promise<void> {
    let sent = this.outgoing;
    const { answers, error } = await this.messages.fly(() => {
      sent = this.outgoing;
      this.outgoing = new Map();
      return this.isClosed ? [] : [this.statementOf(sent)];
    });
    if (error !== undefined) return this.recipient.refused(error);
    for (const gone of new Set(answers[0]?.rows.map(([member]) => member)))
      if (gone) this.recipient.undelivered(Number(gone), sent.get(Number(gone)) ?? []);
  }

  /** Its rows name the members that have gone. */
  private statementOf(outgoing: ReadonlyMap<number, readonly string[]>): Statement {
    const members: number[] = [];
    const payloads: string[] = [];
    for (const [member, lines] of outgoing) {
      const text = `${lines.join('\n')}\n`;
      for (let start = 0; start < text.length; start += pieceLength) {
        members.push(member);
        // PostgreSQL would drop a piece that equals an earlier one.
        payloads.push(`${this.self} ${start}:${text.slice(start, start + pieceLength)}`);
      }
    }
    // A member holds the lock with its number, so getting that lock shows that it has gone.
    return {
      text: `select case when member <> ${everyone} and pg_try_advisory_xact_lock_shared($1, member) then member::text
        else pg_notify($2 || member, payload)::text end
        from unnest($3::integer[], $4::text[]) as pieces (member, payload)`,
      values: this.messages.session.database.parametersOf([this.lockClass, this.channel, members, payloads]),
    };
  }

  private take(payload: string): void {
    const from = parseInt(payload, 10);
    if (from === this.self) return;
    const lines = payload.slice(payload.indexOf(':') + 1).split('\n');
    lines[0] = (this.begun.get(from) ?? '') + lines[0];
    const rest = lines.pop();
    if (rest) this.begun.set(from, rest);
    else this.begun.delete(from);
    for (const line of lines) this.recipient.receive(from, line.split(' '));
  }
}
