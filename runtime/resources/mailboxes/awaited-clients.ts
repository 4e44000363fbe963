import type { Environment } from '../../kernel/environment.ts';
import { ValueMap } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';

const patienceMilliseconds = 5_000;
/** Peers can make up any number of ids. */
const mostAwaited = 1_000;

/** The clients without an address to which a set has begun to send. Each may be reconnecting, so it gets some time. */
export class AwaitedClients {
  private readonly clock: Pick<Environment['clock'], 'setTimer'>;
  private readonly onTimeout: (id: Value) => void;
  private readonly timers = new ValueMap<{ cancel(): void }>();
  private count = 0;

  constructor(clock: Pick<Environment['clock'], 'setTimer'>, onTimeout: (id: Value) => void) {
    this.clock = clock;
    this.onTimeout = onTimeout;
  }

  add(id: Value): void {
    if (this.count >= mostAwaited || this.timers.get(id) !== undefined) return;
    this.count += 1;
    const timer = this.clock.setTimer(patienceMilliseconds, () => {
      this.count -= 1;
      this.timers.delete(id);
      this.onTimeout(id);
    });
    this.timers.set(id, timer);
  }

  close(): void {
    for (const timer of this.timers.values()) timer.cancel();
  }
}
