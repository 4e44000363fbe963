import { abbreviate } from '../tla/errors.ts';
import { ValueMap } from '../tla/index.ts';
import type { Value } from '../tla/index.ts';
import type { DropCause } from './counters.ts';
import { NetworkError } from './errors.ts';
import type { NetworkErrorCode } from './errors.ts';
import type { Connection, NetEnvironment, NetTimer } from './transport.ts';

/** Processes start in any order, and open their mailboxes after they listen. A shorter wait is no sign of a mistake. */
const patienceMilliseconds = 5_000;
/** Peers choose the ids, so they could otherwise fill the log. */
const mostMissingIds = 8;
const mostShownIds = 8;

const throttleMilliseconds = 60_000;
const mostThrottledWarnings = 20;

/** Passes on warnings that peers can cause: each text once a minute, and only so many texts. */
export class Throttle {
  private readonly environment: NetEnvironment;
  private readonly recent = new Set<string>();
  private sinceMilliseconds = -Infinity;

  constructor(environment: NetEnvironment) {
    this.environment = environment;
  }

  warn(code: NetworkErrorCode, message: string, options?: ErrorOptions): void {
    const now = this.environment.clock.nowMilliseconds();
    if (now - this.sinceMilliseconds >= throttleMilliseconds) {
      this.recent.clear();
      this.sinceMilliseconds = now;
    }
    if (this.recent.has(message) || this.recent.size >= mostThrottledWarnings) return;
    this.recent.add(message);
    this.environment.warn?.(new NetworkError(code, message, options));
  }
}

/** They use relaxed mailboxes too, and have no option for the buffers. */
const harmlessLosses = 'Replicated variables and CRDTs need no remedy, because they send again.';

/** Explains, once each, the mistakes that leave a sender waiting without an error. */
export class Warnings {
  private readonly refusals: Throttle;
  private readonly overflows: Throttle;
  private readonly environment: NetEnvironment;
  private readonly mailboxes: () => Iterable<Value>;
  /** The addresses whose present outage has been reported. Several links may lead to one address. */
  private readonly unreachable = new Set<string>();
  /** The ids that senders want and this hub lacks. Each timer is pending, or has reported its id. */
  private readonly missing = new ValueMap<NetTimer>();
  private missingCount = 0;

  /** @param mailboxes Lists the ids that this hub has. */
  constructor(environment: NetEnvironment, mailboxes: () => Iterable<Value>) {
    this.environment = environment;
    this.mailboxes = mailboxes;
    this.refusals = new Throttle(environment);
    this.overflows = new Throttle(environment);
  }

  /** The process at `address` may not receive the messages for mailbox `id`. */
  wrongReceiver(address: string | undefined, name: string | undefined, id: Value): void {
    const problem = `the certificate at ${address} is for ${JSON.stringify(name)}, which may not act as ${abbreviate(id)}`;
    this.refused(`${problem}, so it gets no messages. Correct the address or the certificate`);
  }

  refused(message: string): void {
    this.refusals.warn('PEER_REFUSED', message);
  }

  /** A relaxed mailbox has dropped its first message. */
  mailboxFull(id: Value): void {
    this.overflows.warn(
      'BUFFER_FULL',
      `mailbox ${abbreviate(id)} is full, and drops messages. ` +
        `If its reader needs more of them at once, raise receiveChanSize or receiveChanBytes. ${harmlessLosses}`,
    );
  }

  /** The send buffer of a relaxed link has dropped its first message. */
  sendBufferFull(address: string | undefined): void {
    this.overflows.warn(
      'BUFFER_FULL',
      `the send buffer for ${address ?? 'a client without an address'} is full, and drops its oldest messages. ` +
        `If a whole burst must arrive, raise sendChanSize or sendChanBytes of its mailboxes. ${harmlessLosses}`,
    );
  }

  /** An attempt to connect has failed. */
  dialFailed(
    address: string,
    outageMilliseconds: number,
    cause: DropCause,
    { failure, refusal }: Pick<Connection, 'failure' | 'refusal'>,
  ): void {
    if (outageMilliseconds < patienceMilliseconds || this.unreachable.has(address)) return;
    this.unreachable.add(address);
    const seconds = Math.round(outageMilliseconds / 1_000);
    const message = `${address} has been unreachable for ${seconds} s: ${refusal ?? adviceFor(cause, failure)}`;
    this.environment.warn?.(new NetworkError('PEER_UNREACHABLE', message));
  }

  connected(address: string): void {
    this.unreachable.delete(address);
  }

  /** A sender has a message for a mailbox that does not exist. */
  mailboxWanted(id: Value): void {
    if (this.missingCount >= mostMissingIds || this.missing.get(id) !== undefined) return;
    this.missingCount += 1;
    this.missing.set(
      id,
      this.environment.clock.setTimer(patienceMilliseconds, () => this.reportMissing(id)),
    );
  }

  mailboxOpened(id: Value): void {
    const timer = this.missing.get(id);
    if (timer === undefined) return;
    timer.cancel();
    this.missing.delete(id);
    this.missingCount -= 1;
  }

  close(): void {
    for (const timer of this.missing.values()) timer.cancel();
    this.missingCount = Infinity;
  }

  private reportMissing(id: Value): void {
    const ids = Array.from(this.mailboxes(), abbreviate);
    if (ids.length > mostShownIds)
      ids.splice(mostShownIds, Infinity, `and ${ids.length - mostShownIds} more`);
    const own = ids.length === 0 ? 'has no mailboxes' : `has only ${ids.join(', ')}`;
    const remedy =
      'Use the same id and the same `name` on both sides, or correct the address that the sender uses.';
    this.environment.warn?.(
      new NetworkError(
        'MAILBOX_MISSING',
        `a message was sent to mailbox ${abbreviate(id)}, but this process ${own}. ${remedy}`,
      ),
    );
  }
}

function adviceFor(cause: DropCause, failure: string | undefined): string {
  if (cause === 'refused')
    return 'it may not receive these messages. Correct the address or the certificate.';
  if (failure === 'ECONNREFUSED') return 'nothing listens there. Start that process, or correct its address.';
  if (failure === 'ENOTFOUND' || failure === 'EAI_AGAIN')
    return 'the host name does not resolve. Correct the address.';
  if (cause === 'garbage' || cause === 'version' || cause === 'malformed')
    return 'the program there speaks another protocol. Correct the address.';
  const problem =
    cause === 'handshakeTimeout' ? 'it does not answer' : `the connection fails (${failure ?? cause})`;
  return `${problem}. Check that the process runs, that the address is right, and that no firewall is in the way.`;
}
