import { activityOf } from '../kernel/activity.ts';
import type { Durations, LabelActivity } from '../kernel/activity.ts';
import type { DurableStore, Scheduler } from '../kernel/index.ts';
import type { Hub, NetworkCounters } from '../net/index.ts';

/** The parts of a process that count their work. */
export interface MetricSources {
  readonly scheduler: Scheduler;
  readonly hub?: Hub | undefined;
  readonly store?: DurableStore | undefined;
  /** The program's own. */
  readonly histograms?: readonly Histogram[] | undefined;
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
export async function runtimeMetrics({
  scheduler,
  hub,
  store,
  histograms = [],
}: MetricSources): Promise<string> {
  const help = 'Time to write and sync a batch of durable changes.';
  const metrics = [
    ...labelMetrics(activityOf(scheduler)),
    ...(store === undefined
      ? []
      : [histogram({ name: 'mpcal_sync_seconds', help, series: [[{}, store.syncs]] })]),
    ...histograms.map(histogram),
    ...(hub === undefined ? [] : networkMetrics(hub.counters)),
  ];
  const { AggregatorRegistry } = await import('prom-client');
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

function histogram({ name, help, series }: Histogram): Metric {
  const values = series.flatMap(([labels, { boundsMilliseconds, counts, totalMilliseconds }]) => {
    let count = 0;
    const buckets = boundsMilliseconds.map((bound, bucket) => ({
      metricName: `${name}_bucket`,
      labels: { le: bound === Infinity ? '+Inf' : bound / 1000, ...labels },
      value: (count += counts[bucket] ?? 0),
    }));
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
