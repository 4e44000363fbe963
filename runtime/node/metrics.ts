/**
 * An operator wants to see where archetypes wait, how slow the disk is, and what the network drops. The scheduler, the
 * store and the hub count these things anyway, in plain numbers. This file reads those numbers at each scrape, and
 * renders them in Prometheus' text format:
 *
 *     mpcal_commits_total{label="AServer.serve"} 42
 *
 * prom-client only formats the text, and is loaded at the first scrape. Nothing is registered with it, so the host's
 * own metrics and those of other nodes in the process are not affected.
 */
import { activityOf } from '../kernel/scheduling/activity.ts';
import type { Durations, LabelActivity } from '../kernel/scheduling/activity.ts';
import { ContextConfigError, loadFailure } from '../kernel/errors.ts';
import type { DurableStore, Scheduler } from '../kernel/index.ts';
import type { Hub, NetworkCounters } from '../net/index.ts';
import { rule } from '../option-faults.ts';
import { directoryBytes, directoryOf } from '../resources/durable/directory-size.ts';
import { checkResourceOptions } from '../resources/options.ts';
import type { Census } from './instances/census.ts';

/** The parts of a process that count their work. */
export interface MetricSources {
  readonly scheduler: Scheduler;
  readonly hub?: Hub | undefined;
  readonly store?: DurableStore | undefined;
  /** Further histograms that the program keeps itself. */
  readonly histograms?: readonly Histogram[] | undefined;
}

/** The part of `Instances` that the metrics read. */
interface Counted {
  readonly name: string;
  readonly census: Census;
  readonly contexts: readonly unknown[];
}

/** Rendered in seconds, so the name should end in `_seconds`. */
interface Histogram {
  readonly name: string;
  readonly help: string;
  readonly series: readonly (readonly [labels: Readonly<Record<string, string | number>>, Durations])[];
}

/** A metric in prom-client's JSON form. */
interface Metric {
  readonly name: string;
  readonly help: string;
  readonly type: 'counter' | 'gauge' | 'histogram';
  readonly values: readonly {
    readonly metricName?: string;
    readonly labels: Readonly<Record<string, string | number>>;
    readonly value: number;
  }[];
}

/**
 * Renders the commits and waits of each label, the syncs and the network's counters in Prometheus' text format. The
 * counts are kept anyway, so a process that never calls this pays nothing for it.
 */
export async function runtimeMetrics(sources: MetricSources): Promise<string> {
  checkResourceOptions('runtimeMetrics', sources, {
    hub: true,
    store: true,
    histograms: true,
    scheduler: rule.required('a Scheduler'),
  });
  return nodeMetrics(sources, []);
}

/** Like `runtimeMetrics`, and adds the counts of a node's instances. */
export async function nodeMetrics(
  { scheduler, hub, store, histograms = [] }: MetricSources,
  instances: readonly Counted[],
): Promise<string> {
  const metrics = [
    ...(instances.length === 0 ? [] : await instanceMetrics(instances)),
    ...labelMetrics(activityOf(scheduler)),
    ...(store === undefined ? [] : await storeMetrics(store)),
    ...histograms.map(histogram),
    ...(hub === undefined ? [] : networkMetrics(hub.counters)),
  ];
  const { AggregatorRegistry } = await import('prom-client').catch((cause: unknown) => {
    throw new ContextConfigError(loadFailure('prom-client', cause), { cause });
  });
  return AggregatorRegistry.aggregate([
    metrics.map((metric) => ({ ...metric, aggregator: 'sum' })),
  ]).metrics();
}

function labelMetrics(activities: ReadonlyMap<string, LabelActivity>): Metric[] {
  // A jump table also has the labels of archetypes that run elsewhere.
  const reached = [...activities].filter(([, { commits, waits }]) => commits + waits > 0);
  const metric = (name: string, help: string, read: (activity: LabelActivity) => number): Metric => ({
    name,
    help,
    type: name.endsWith('_total') ? 'counter' : 'gauge',
    values: reached.map(([label, activity]) => ({ labels: { label }, value: read(activity) })),
  });
  return [
    metric('mpcal_commits_total', 'Sections that committed.', ({ commits }) => commits),
    metric('mpcal_waits_total', 'Sections that had to wait.', ({ waits }) => waits),
    metric(
      'mpcal_wait_seconds_total',
      'Duration of the waits that have ended.',
      ({ waitedMilliseconds }) => waitedMilliseconds / 1000,
    ),
    metric('mpcal_waiting', 'Archetypes that wait at the label now.', ({ waiting }) => waiting),
  ];
}

async function storeMetrics({ syncs, storage }: DurableStore): Promise<Metric[]> {
  const help = 'Time to write and sync a batch of durable changes.';
  const metrics = [histogram({ name: 'mpcal_sync_seconds', help, series: [[{}, syncs]] })];
  const directory = directoryOf(storage);
  if (directory === undefined) return metrics;
  // A failure is ignored, because the other metrics matter most when the disk has failed.
  const bytes = await directoryBytes(directory).catch(() => undefined);
  if (bytes !== undefined)
    metrics.push({
      name: 'mpcal_storage_bytes',
      help: 'Size of the files in the data directory.',
      type: 'gauge',
      values: [{ labels: {}, value: bytes }],
    });
  return metrics;
}

async function instanceMetrics(instances: readonly Counted[]): Promise<Metric[]> {
  const taken = await Promise.all(
    instances.map(async (one) => ({
      name: one.name,
      ...(await one.census.take()),
      inMemory: one.contexts.length,
    })),
  );
  const gauge = (name: string, help: string, values: Metric['values']): Metric => ({
    name,
    help,
    type: 'gauge',
    values,
  });
  return [
    gauge(
      'mpcal_instances',
      'Stored instances, whichever process has them.',
      taken.flatMap(({ name, counts = {} }) =>
        Object.entries<number>(counts).map(([status, value]) => ({ labels: { name, status }, value })),
      ),
    ),
    gauge(
      'mpcal_instances_age_seconds',
      'Age of those counts. It grows while the storage does not answer.',
      taken.map(({ name, ageMilliseconds }) => ({ labels: { name }, value: ageMilliseconds / 1000 })),
    ),
    gauge(
      'mpcal_instances_in_memory',
      'Instances in the memory of this process.',
      taken.map(({ name, inMemory }) => ({ labels: { name }, value: inMemory })),
    ),
  ];
}

function histogram({ name, help, series }: Histogram): Metric {
  const values = series.flatMap(([labels, { boundsMilliseconds, counts, totalMilliseconds }]) => {
    let count = 0;
    // Prometheus' buckets are cumulative, and ours are not.
    const buckets = boundsMilliseconds.map((bound, bucket) => {
      count += counts[bucket] ?? 0;
      const le = bound === Infinity ? '+Inf' : bound / 1000;
      return { metricName: `${name}_bucket`, labels: { le, ...labels }, value: count };
    });
    return [
      ...buckets,
      { metricName: `${name}_sum`, labels, value: totalMilliseconds / 1000 },
      { metricName: `${name}_count`, labels, value: count },
    ];
  });
  return { name, help, type: 'histogram', values };
}

function networkMetrics(counters: NetworkCounters): Metric[] {
  return Object.entries<number | Record<string, number>>({ ...counters }).map(([counter, count]) => ({
    name: `mpcal_network_${counter.replace(/[A-Z]/gu, (capital) => `_${capital.toLowerCase()}`)}_total`,
    help: `The hub's counter ${counter}.`,
    type: 'counter',
    values:
      typeof count === 'number'
        ? [{ labels: {}, value: count }]
        : Object.entries(count).map(([cause, value]) => ({ labels: { cause }, value })),
  }));
}
