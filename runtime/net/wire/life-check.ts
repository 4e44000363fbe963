import { setLongTimer } from '../../timers.ts';
import { frameKinds } from './protocol.ts';
import type { NetEnvironment, NetTimer } from '../transport.ts';
import type { Wire } from './wire.ts';

/** Long enough not to mistake a busy peer for a dead one. */
const shortestPatienceMilliseconds = 3_000;

/**
 * Periodically probes the receiver of an active relaxed link. Otherwise the OS would keep accepting messages for a
 * vanished machine for many minutes. The probe is an empty list of channels. Older versions ignore it, so silence
 * counts only if the peer has replied before.
 */
export class LifeCheck {
  private readonly environment: NetEnvironment;
  private readonly patienceMilliseconds: number;
  private readonly onSilence: () => void;
  private timer: NetTimer | undefined = undefined;
  private hasAsked = false;
  private answers = false;

  constructor(environment: NetEnvironment, timeoutMilliseconds: number, onSilence: () => void) {
    this.environment = environment;
    this.patienceMilliseconds = Math.max(shortestPatienceMilliseconds, timeoutMilliseconds);
    this.onSilence = onSilence;
  }

  /** Something was written to the connection. */
  noteSent(wire: Wire): void {
    if (this.timer !== undefined) return;
    this.timer = setLongTimer(this.environment.clock, this.patienceMilliseconds / 2, () => this.ask(wire));
  }

  /** The peer has answered. */
  noteHeard(): void {
    this.answers = true;
    this.hasAsked = false;
  }

  /** The connection has ended. */
  stop(): void {
    this.timer?.cancel();
    this.timer = undefined;
    this.hasAsked = false;
  }

  private ask(wire: Wire): void {
    this.timer = undefined;
    // The link's watchdog handles a connection that is full.
    if (!wire.hasRoom) return;
    this.hasAsked = true;
    wire.frame.begin(frameKinds.open);
    wire.sendFrame();
    this.timer = setLongTimer(this.environment.clock, this.patienceMilliseconds, () => {
      this.timer = undefined;
      if (!this.hasAsked || !this.answers) return;
      // The next process at this address may run an older version.
      this.answers = false;
      this.onSilence();
    });
  }
}
