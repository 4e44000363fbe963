import type { Cluster } from './cluster.ts';
import { Load, fill } from './load.ts';
import type { Row } from './report.ts';
import { workloadNamed } from './workloads.ts';
import type { Workload } from './workloads.ts';

export interface Plan {
  readonly workloads: readonly Workload[];
  readonly clients: readonly number[];
  readonly durationMilliseconds: number;
  readonly warmUpMilliseconds: number;
  readonly keyCount: number;
  readonly valueBytes: number;
}

/** The flags that make a plan, for `parseArgs`. */
export const planFlags = {
  clients: { type: 'string', default: '1,10,100' },
  workloads: { type: 'string', default: 'put,get' },
  duration: { type: 'string', default: '6' },
  'warm-up': { type: 'string', default: '2' },
  keys: { type: 'string', default: '10000' },
} as const;

export function positive(name: string, text: string): number {
  const value = Number(text);
  if (Number.isFinite(value) && value > 0) return value;
  throw new RangeError(`--${name} expects a positive number, but got ${text}`);
}

export function planOf(values: Readonly<Record<keyof typeof planFlags, string>>, valueBytes: number): Plan {
  return {
    clients: values.clients.split(',').map((text) => positive('clients', text)),
    workloads: values.workloads.split(',').map(workloadNamed),
    durationMilliseconds: 1000 * positive('duration', values.duration),
    warmUpMilliseconds: 1000 * positive('warm-up', values['warm-up']),
    keyCount: positive('keys', values.keys),
    valueBytes,
  };
}

export function median(numbers: readonly number[]): number {
  return numbers.toSorted((a, b) => a - b)[numbers.length >> 1] ?? NaN;
}

const rounds = 3;
/** The stores take turns within a round, so that a change in the machine's speed affects both. */
const turns = 2;

/** Each load gets the round whose ratio of the first cluster's rate to the second one's is the median. */
export async function measure(clusters: readonly Cluster[], options: Plan): Promise<Row[]> {
  const { durationMilliseconds, warmUpMilliseconds, keyCount, valueBytes } = options;
  for (const { client } of clusters) await fill(client, Math.max(...options.clients), keyCount, valueBytes);
  const rows: Row[] = [];
  for (const workload of options.workloads) {
    for (const clients of options.clients) {
      const loads = clusters.map(({ name, client, pids }) => ({
        store: name,
        load: new Load(client, pids, { workload, clients, keyCount, valueBytes }),
      }));
      for (const { load } of loads) await load.run(warmUpMilliseconds);
      const results: Row[][] = [];
      while (results.length < rounds) {
        for (const { load } of loads) load.reset();
        for (let turn = 0; turn < turns; turn += 1)
          for (const { load } of loads) await load.run(durationMilliseconds / rounds / turns);
        results.push(
          loads.map(({ store, load }) => ({ store, workload: workload.name, clients, ...load.result })),
        );
      }
      const rates = results.map((round) => round.map(({ perSecond }) => perSecond.toFixed(0)).join(' : '));
      process.stderr.write(`${workload.name}, ${clients} clients, per second: ${rates.join(', ')}\n`);
      rows.push(...(results.sort((a, b) => scoreOf(a) - scoreOf(b))[rounds >> 1] ?? []));
    }
  }
  return rows;
}

function scoreOf([first, other]: readonly Row[]): number {
  return (first?.perSecond ?? 0) / (other?.perSecond ?? 1);
}
