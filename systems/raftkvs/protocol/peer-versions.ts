import { makeRecordFromObject, makeSet, sameValue } from 'mpcal-ts/runtime';
import type { Clock, Mailboxes, Timer, Value } from 'mpcal-ts/runtime';
import { Gauge } from '../../shared/gauge.ts';

/** Announced by servers that have snapshots, membership and sessions. Servers of the first version announce nothing. */
export const versionFeature = 'raftkvs/2';

const askIntervalMilliseconds = 100;
/** A first-version server is recognised within this time, because it announces no features. */
const recognitionMilliseconds = 400;
/** A server that was just upgraded is dialled again within this time. */
const redialMilliseconds = 2_000;

/** The spec's `versions`: the founders known to run the first version, and those known to be upgraded. */
export class PeerVersions extends Gauge {
  private old: readonly number[] = [];
  private readonly net: Mailboxes;
  private readonly founders: readonly number[];
  private readonly clock: Clock;
  private readonly unsubscribe: () => void;
  private readonly startMilliseconds: number;
  private areAllNew = false;
  private timer: Timer | undefined = undefined;

  constructor(net: Mailboxes, numServers: number, clock: Clock) {
    super();
    this.net = net;
    this.founders = Array.from({ length: numServers }, (_, index) => index + 1);
    this.clock = clock;
    this.startMilliseconds = clock.nowMilliseconds();
    this.unsubscribe = net.onFeaturesChange(() => this.update());
    this.ask();
  }

  /** True if a server runs the first version, or if some versions are still unknown. */
  get mayHaveOld(): boolean {
    if (this.areAllNew) return false;
    return (
      this.old.length > 0 || this.clock.nowMilliseconds() < this.startMilliseconds + recognitionMilliseconds
    );
  }

  /** Returns a server that still runs the first version after a few seconds, if any. */
  async findOld(): Promise<number | undefined> {
    const end = this.clock.nowMilliseconds() + redialMilliseconds;
    while (this.mayHaveOld && this.clock.nowMilliseconds() < end) {
      await new Promise<void>((resolve) => void this.clock.setTimer(10, resolve));
    }
    return this.old[0];
  }

  override close(): Promise<void> {
    this.unsubscribe();
    this.timer?.cancel();
    return Promise.resolve();
  }

  private isNew(id: number): boolean | undefined {
    return this.net.featuresOf(id)?.includes(versionFeature);
  }

  /** Keeps a connection to every server that may still be upgraded. */
  private ask(): void {
    this.timer = undefined;
    for (const id of this.founders) this.net.connect(id);
    this.update();
  }

  private update(): void {
    this.old = this.founders.filter((id) => this.isNew(id) === false);
    const upgraded = this.founders.filter((id) => this.isNew(id) === true);
    const versions: Value = makeRecordFromObject({
      old: makeSet([...this.old]),
      new: makeSet([...upgraded]),
    });
    if (this.reading === undefined || !sameValue(versions, this.reading)) this.show(versions);
    this.areAllNew = upgraded.length === this.founders.length;
    if (this.areAllNew) return;
    this.timer ??= this.clock.setTimer(askIntervalMilliseconds, () => this.ask());
  }
}
