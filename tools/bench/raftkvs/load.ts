import { build } from 'hdr-histogram-js';
import { cpuSeconds } from './processes.ts';
import type { Step, Workload } from './workloads.ts';

/** A store under load: one connection to it per process, used by many closed-loop clients. */
export interface StoreClient {
  /** `client` counts from 0; at most one request per client is under way. */
  put(client: number, key: string, value: string): Promise<void>;
  /** Undefined when the key is not there. */
  get(client: number, key: string): Promise<string | undefined>;
  /** The first `limit` keys from `from` on, with their values. */
  list(client: number, from: string, limit: number): Promise<readonly (readonly [string, string])[]>;
  close(): Promise<void>;
}

/** Gives each of `count` clients a connection of its own. */
export async function separately(count: number, open: () => Promise<StoreClient>): Promise<StoreClient> {
  const all = await Promise.all(Array.from({ length: count }, open));
  const of = (client: number): StoreClient => all[client] as StoreClient;
  return {
    put: (client, ...rest) => of(client).put(client, ...rest),
    get: (client, key) => of(client).get(client, key),
    list: (client, ...rest) => of(client).list(client, ...rest),
    close: async () => void (await Promise.all(all.map((one) => one.close()))),
  };
}

export interface LoadOptions {
  readonly workload: Workload;
  readonly clients: number;
  readonly keyCount: number;
  readonly valueBytes: number;
}

export interface LoadResult {
  readonly operations: number;
  readonly seconds: number;
  readonly perSecond: number;
  readonly p50Milliseconds: number;
  readonly p99Milliseconds: number;
  readonly maxMilliseconds: number;
  /** CPU time per operation, of the servers and the client. */
  readonly cpuMicroseconds: number;
  /** The servers' share of that. */
  readonly serverMicroseconds: number;
}

/** Clients in a closed loop: each sends its next request as soon as it has the last answer. Runs add up to one result. */
export class Load {
  private readonly store: StoreClient;
  private readonly pids: readonly number[];
  private readonly valueBytes: number;
  private readonly clients: readonly (() => Step)[];
  private readonly microseconds = build({ bitBucketSize: 64, numberOfSignificantValueDigits: 3 });
  private seconds = 0;
  private serverSeconds = 0;
  private ownSeconds = 0;

  constructor(store: StoreClient, serverPids: readonly number[], options: LoadOptions) {
    const steps = options.workload.start(options.keyCount);
    this.store = store;
    this.pids = serverPids;
    this.valueBytes = options.valueBytes;
    this.clients = Array.from({ length: options.clients }, (_, client) => steps(client));
  }

  /** Throws on any wrong answer. */
  async run(milliseconds: number): Promise<void> {
    this.serverSeconds -= cpuSeconds(this.pids);
    this.ownSeconds -= cpuSeconds([process.pid]);
    const begin = performance.now();
    const loop = async (nextStep: () => Step, client: number): Promise<void> => {
      for (let sent = performance.now(); sent < begin + milliseconds;) {
        await runStep(this.store, client, nextStep(), this.valueBytes);
        const answered = performance.now();
        this.microseconds.recordValue(Math.max(1, Math.round((answered - sent) * 1000)));
        sent = answered;
      }
    };
    await Promise.all(this.clients.map(loop));
    this.seconds += (performance.now() - begin) / 1000;
    this.serverSeconds += cpuSeconds(this.pids);
    this.ownSeconds += cpuSeconds([process.pid]);
  }

  /** Starts a new result. */
  reset(): void {
    this.microseconds.reset();
    this.seconds = this.serverSeconds = this.ownSeconds = 0;
  }

  get result(): LoadResult {
    const { microseconds, seconds } = this;
    const operations = microseconds.totalCount;
    return {
      operations,
      seconds,
      perSecond: operations / seconds,
      p50Milliseconds: microseconds.getValueAtPercentile(50) / 1000,
      p99Milliseconds: microseconds.getValueAtPercentile(99) / 1000,
      maxMilliseconds: microseconds.maxValue / 1000,
      cpuMicroseconds: ((this.serverSeconds + this.ownSeconds) * 1e6) / operations,
      serverMicroseconds: (this.serverSeconds * 1e6) / operations,
    };
  }
}

/** Stores every key once, so that gets find something. */
export async function fill(
  store: StoreClient,
  clients: number,
  keyCount: number,
  valueBytes: number,
): Promise<void> {
  let next = 0;
  const worker = async (client: number): Promise<void> => {
    while (next < keyCount) {
      const key = next;
      next += 1;
      await store.put(client, keyName(key), newValue(key, valueBytes));
    }
  };
  await Promise.all(Array.from({ length: clients }, (_, client) => worker(client)));
}

/** Performs a step, and throws if a read returns a wrong value. */
export async function runStep(
  store: StoreClient,
  client: number,
  { kind, key, count }: Step,
  valueBytes: number,
): Promise<void> {
  const name = keyName(key);
  if (kind === 'list') {
    const pairs = await store.list(client, name, count);
    const isRight = pairs.every(
      ([found, value], index) => found === keyName(key + index) && isValueOf(key + index, valueBytes, value),
    );
    if (!isRight || pairs.length !== count) throw new Error(`wrong answer for ${count} keys from ${name} on`);
    return;
  }
  if (kind !== 'put') {
    const value = await store.get(client, name);
    if (!isValueOf(key, valueBytes, value)) throw new Error(`wrong answer for ${name}: ${value}`);
  }
  if (kind !== 'get') await store.put(client, name, newValue(key, valueBytes));
}

function keyName(key: number): string {
  return `key-${String(key).padStart(8, '0')}`;
}

let writes = 0;

/** A value names its key, so that every get can be checked. It is new, because snapshots skip an unchanged one. */
function newValue(key: number, bytes: number): string {
  return `${key}-${writes++}`.padEnd(bytes, 'abcdefghijklmnopqrstuvwxyz');
}

function isValueOf(key: number, bytes: number, value = ''): boolean {
  return value.length >= bytes && value.startsWith(`${key}-`);
}
