import {
  asFunction,
  fieldOf,
  makeFunctionFromEntries,
  makeRecordFromObject,
  makeSet,
  sameValue,
} from 'mpcal-ts/runtime';
import type { Clock, Mailboxes, Timer, Value } from 'mpcal-ts/runtime';
import { Gauge } from '../../shared/gauge.ts';
import { NodeIds } from '../config/node-ids.ts';

/** Announced by servers that have snapshots, membership and sessions. Servers of the first version announce nothing. */
export const versionFeature = 'raftkvs/2';

/** Announced by servers that know idempotency keys and TimeoutNow. */
export const currentFeature = 'raftkvs/4';

/** Announced by servers that know revisions, batches, leases and watches. */
export const revisionsFeature = 'raftkvs/5';

/** Announced by servers that skip revisions after a recovery. */
export const recoveryFeature = 'raftkvs/6';

/** A server of level N announces `raftkvs/N`, besides the features of earlier levels. See RaftLevels.tla. */
function levelOf(features: readonly string[]): number {
  return Math.max(1, ...features.map((feature) => Number(/^raftkvs\/(\d{1,6})$/u.exec(feature)?.[1] ?? 1)));
}

/** The holder of the session that has the cluster's level. */
const clusterClient = 2_147_483_647;

/** The sessions of a state machine that has only this level. Any entry with another level replaces it. */
export function sessionsWithLevel(level: number): Value {
  const session = makeRecordFromObject({ session: 0, idx: level, ok: false, nonce: 0 });
  return makeFunctionFromEntries([[clusterClient, session]]);
}

/** `LevelOf` of the specification. */
export function loggedLevel(stateMachine: Value): number {
  const firstLevel = 2;
  const session = asFunction(fieldOf(stateMachine, 'sessions')).get(clusterClient);
  return session === undefined ? firstLevel : (fieldOf(session, 'idx') as number);
}

/** The level of a state machine once it has applied these entries. */
export function levelAfter(stateMachine: Value, entries: readonly Value[]): number {
  const last = entries.findLast((entry) => fieldOf(entry, 'client') === clusterClient);
  return last === undefined ? loggedLevel(stateMachine) : (fieldOf(fieldOf(last, 'cmd'), 'idx') as number);
}

type Peers = Pick<Mailboxes, 'connect' | 'featuresOf' | 'onFeaturesChange'>;

const askIntervalMilliseconds = 100;

/**
 * The spec's `versions`: the founders known to run the first version, those known to be upgraded, and the level of
 * each server that has announced one.
 */
export class PeerVersions extends Gauge {
  private readonly net: Peers;
  private readonly founders: readonly number[];
  /** Every id that a server can have. */
  private readonly ids: readonly number[];
  private readonly clock: Clock;
  private readonly unsubscribe: () => void;
  private timer: Timer | undefined = undefined;

  constructor(net: Peers, numServers: number, clock: Clock) {
    super();
    this.net = net;
    this.ids = Array.from({ length: new NodeIds(numServers).lastServer }, (_, index) => index + 1);
    this.founders = this.ids.slice(0, numServers);
    this.clock = clock;
    this.unsubscribe = net.onFeaturesChange(() => this.update());
    this.ask();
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
    const old = this.founders.filter((id) => this.isNew(id) === false);
    const upgraded = this.founders.filter((id) => this.isNew(id) === true);
    const versions: Value = makeRecordFromObject({
      old: makeSet(old),
      new: makeSet([...upgraded]),
      levels: makeFunctionFromEntries(
        this.ids.flatMap((id) => {
          const features = this.net.featuresOf(id);
          return features === undefined ? [] : [[id, levelOf(features)] as const];
        }),
      ),
    });
    if (this.reading === undefined || !sameValue(versions, this.reading)) this.show(versions);
    if (upgraded.length === this.founders.length) return;
    this.timer ??= this.clock.setTimer(askIntervalMilliseconds, () => this.ask());
  }
}
