import { seededRandom } from '../../../runtime/testing/seeded-random.ts';

/** One operation of a client, on keys numbered from 0. */
export interface Step {
  readonly kind: 'put' | 'get' | 'readModifyWrite' | 'list';
  readonly key: number;
  /** The number of keys that a list reads, from `key` on. Otherwise 1. */
  readonly count: number;
}

/** Generates the steps of all clients in a run. */
export interface Workload {
  readonly name: string;
  readonly description: string;
  /** A fresh run over `keyCount` keys that exist. `steps(client)` gives that client's steps; the same run gives the same steps for the same seed. */
  start(keyCount: number): (client: number) => () => Step;
}

const zipfianConstant = 0.99;

/**
 * Ranks from 0 to `count` - 1, the first the most frequent: rank r with a probability in proportion to 1 / (r + 1) ^ 0.99
 * (Gray et al., Quickly Generating Billion-Record Synthetic Databases, SIGMOD 1994, section 3.2; the constant is YCSB's).
 */
export function zipfianRanks(count: number, random: () => number): () => number {
  let zeta = 0;
  for (let rank = 1; rank <= count; rank += 1) zeta += 1 / rank ** zipfianConstant;
  const ofTwo = 1 + 0.5 ** zipfianConstant;
  const alpha = 1 / (1 - zipfianConstant);
  const eta = (1 - (2 / count) ** (1 - zipfianConstant)) / (1 - ofTwo / zeta);
  return () => {
    const uniform = random();
    const scaled = uniform * zeta;
    if (scaled < 1 || count === 1) return 0;
    if (scaled < ofTwo || count === 2) return 1;
    return Math.min(count - 1, Math.floor(count * (eta * uniform - eta + 1) ** alpha));
  };
}

/** Spreads neighbouring ranks over all keys: the popular keys are not the first ones. */
function scattered(rank: number, keyCount: number): number {
  let mixed = Math.imul(rank + 1, 0x9e3779b1);
  mixed = Math.imul(mixed ^ (mixed >>> 15), 0x85ebca77);
  return ((mixed ^ (mixed >>> 13)) >>> 0) % keyCount;
}

function uniform(name: string, kind: 'put' | 'get'): Workload {
  return {
    name,
    description: `${kind}s of keys that are equally likely`,
    start: (keyCount) => (client) => {
      const random = seededRandom(client + 1);
      return () => ({ kind, key: Math.floor(random() * keyCount), count: 1 });
    },
  };
}

function mixed(name: string, description: string, share: number, other: 'put' | 'readModifyWrite'): Workload {
  return {
    name,
    description,
    start: (keyCount) => (client) => {
      const random = seededRandom(client + 1);
      const rank = zipfianRanks(keyCount, random);
      return () => ({ kind: random() < share ? 'get' : other, key: scattered(rank(), keyCount), count: 1 });
    },
  };
}

/** Numbers of keys that clients add while others read. */
class GrowingKeys {
  /** All keys below it have been put. */
  private done: number;
  private begun: number;
  private readonly underWay = new Set<number>();

  constructor(keyCount: number) {
    this.done = keyCount;
    this.begun = keyCount;
  }

  get count(): number {
    while (this.done < this.begun && !this.underWay.has(this.done)) this.done += 1;
    return this.done;
  }

  /** A new key, which may be read when `finish` has been called. */
  add(): number {
    this.underWay.add(this.begun);
    this.begun += 1;
    return this.begun - 1;
  }

  finish(key: number): void {
    this.underWay.delete(key);
  }
}

/** 95 % reads and 5 % puts of new keys. `read` picks among the existing keys, given a Zipfian rank and a random source. */
function growing(
  name: string,
  description: string,
  read: (count: number, rank: number, random: () => number) => Step,
): Workload {
  return {
    name,
    description,
    start: (keyCount) => {
      const keys = new GrowingKeys(keyCount);
      return (client) => {
        const random = seededRandom(client + 1);
        const rank = zipfianRanks(keyCount, random);
        let own: number | undefined;
        return () => {
          // A client that asks for its next step has finished the last one.
          if (own !== undefined) keys.finish(own);
          own = undefined;
          if (random() >= 0.05) return read(keys.count, rank(), random);
          own = keys.add();
          return { kind: 'put', key: own, count: 1 };
        };
      };
    },
  };
}

/** The limit that YCSB uses. */
const longestList = 100;

/** Plain puts and gets, and the workloads of YCSB (Cooper et al., Benchmarking Cloud Serving Systems with YCSB, SoCC 2010, section 4). */
export const workloads: readonly Workload[] = [
  uniform('put', 'put'),
  uniform('get', 'get'),
  mixed('A', 'YCSB A: 50 % gets, 50 % puts, keys of Zipfian popularity', 0.5, 'put'),
  mixed('B', 'YCSB B: 95 % gets, 5 % puts, keys of Zipfian popularity', 0.95, 'put'),
  mixed('C', 'YCSB C: gets only, keys of Zipfian popularity', 1, 'put'),
  growing('D', 'YCSB D: 95 % gets of the latest keys, 5 % puts of new ones', (count, rank) => ({
    kind: 'get',
    key: Math.max(0, count - 1 - rank),
    count: 1,
  })),
  growing('E', 'YCSB E: 95 % lists of 1 to 100 keys, 5 % puts of new ones', (count, rank, random) => {
    const key = scattered(rank, count);
    return { kind: 'list', key, count: Math.min(count - key, 1 + Math.floor(random() * longestList)) };
  }),
  mixed('F', 'YCSB F: 50 % gets, 50 % gets followed by a put of the same key', 0.5, 'readModifyWrite'),
];

export function workloadNamed(name: string): Workload {
  const found = workloads.find((workload) => workload.name === name);
  if (found !== undefined) return found;
  const names = workloads.map((workload) => workload.name).join(', ');
  throw new RangeError(`there is no workload ${name}: it is one of ${names}`);
}
