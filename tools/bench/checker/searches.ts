import { readFileSync } from 'node:fs';
import { basename } from 'node:path';

/** Paths are relative to the root. */
export interface Search {
  readonly spec: string;
  readonly config: string;
  readonly depth?: number;
  /** TLC's recorded result. */
  readonly tlc?: { readonly distinct: number };
}

export function titleOf({ spec, config, depth }: Search): string {
  const system = config.startsWith('specs/') ? `${basename(spec, '.tla')} ` : '';
  return `${system}${basename(config, '.cfg')}${depth === undefined ? '' : `, depth ${depth}`}`;
}

interface OracleEntry {
  readonly spec: string;
  readonly cfg: string;
  readonly distinct: number;
  readonly large?: boolean;
}

/** The oracle marks its large plain specs. An algorithm is large if its model is called big or has 100,000 states. */
function largeIn(folder: string): readonly Search[] {
  const entries = JSON.parse(readFileSync(`${folder}/expected.json`, 'utf8')) as readonly OracleEntry[];
  return entries
    .filter(({ large, cfg, distinct }) => large === true || /^pluscal.*_big/u.test(cfg) || distinct > 100_000)
    .map((entry) => ({ spec: `${folder}/${entry.spec}`, config: `${folder}/${entry.cfg}`, tlc: entry }));
}

const raftkvs = 'specs/raftkvs/raftkvs.tla';

export const searches: readonly Search[] = [
  ...largeIn('test/oracle/tla'),
  ...largeIn('test/oracle'),
  { spec: raftkvs, config: 'specs/raftkvs/models/MC_small.cfg' },
];

/** Models in which a cache of expressions does not pay. Only a comparison with an earlier commit runs them. */
export const hardSearches: readonly Search[] = ['Beacons', 'Couriers'].map((name) => ({
  spec: `tools/bench/checker/${name}.tla`,
  config: `tools/bench/checker/${name}.cfg`,
}));

/** About five seconds or more with one worker: models of the oracle with larger constants, and raftkvs. */
export const longSearches: readonly Search[] = [
  ...[
    'pluscal/BoundedQueueP',
    'pluscal/PhilosophersC',
    'pluscal/RingTerminationP',
    'tla/large/HeraldSoup',
    'tla/large/MossGrid',
    'tla/large/ThreeWheels',
  ].map((name) => ({
    spec: `test/oracle/${name}.tla`,
    config: `tools/bench/checker/${basename(name)}_large.cfg`,
  })),
  ...[24, 29].map((depth) => ({ spec: raftkvs, config: 'specs/raftkvs/models/MC.cfg', depth })),
];

/** A hundred million states. */
export const hugeSearches: readonly Search[] = [
  { spec: 'tools/bench/checker/Counters.tla', config: 'tools/bench/checker/Counters.cfg' },
];
