import { tableHead, tableRow } from '../page.ts';
import type { LoadResult } from './load.ts';

/** One line of the result: one store, one workload, one number of clients. */
export interface Row extends LoadResult {
  readonly store: string;
  readonly workload: string;
  readonly clients: number;
}

/** Our rate over etcd's in the same row, and the ratio of the median latencies. */
export interface Ratio {
  readonly workload: string;
  readonly clients: number;
  readonly rate: number;
  readonly p50: number;
}

/** Each row of our store, with the other store's row for the same load. */
function pairsOf(rows: readonly Row[], ours: string, theirs: string): readonly (readonly [Row, Row])[] {
  return rows
    .filter((row) => row.store === ours)
    .flatMap((mine) => {
      const other = rows.find(
        (row) => row.store === theirs && row.workload === mine.workload && row.clients === mine.clients,
      );
      return other === undefined ? [] : [[mine, other] as const];
    });
}

export function ratiosOf(rows: readonly Row[], ours: string, theirs: string): readonly Ratio[] {
  return pairsOf(rows, ours, theirs).map(([mine, other]) => ({
    workload: mine.workload,
    clients: mine.clients,
    rate: mine.perSecond / other.perSecond,
    p50: mine.p50Milliseconds / other.p50Milliseconds,
  }));
}

export function rowTable(rows: readonly Row[]): string {
  return table(
    ['store', 'load', 'clients', 'ops/s', 'p50 ms', 'p99 ms', 'max ms', 'CPU us/op', 'of servers'],
    rows.map((row) => [
      row.store,
      row.workload,
      String(row.clients),
      row.perSecond.toFixed(0),
      row.p50Milliseconds.toFixed(2),
      row.p99Milliseconds.toFixed(2),
      row.maxMilliseconds.toFixed(2),
      row.cpuMicroseconds.toFixed(0),
      row.serverMicroseconds.toFixed(0),
    ]),
  );
}

export function ratioTable(ratios: readonly Ratio[]): string {
  return table(
    ['load', 'clients', 'ops/s, ours / etcd', 'p50, ours / etcd'],
    ratios.map((ratio) => [
      ratio.workload,
      String(ratio.clients),
      ratio.rate.toFixed(2),
      ratio.p50.toFixed(2),
    ]),
  );
}

/** The table for the manual. `rows` has each load first for raftkvs, then for etcd. */
export function comparisonLines(rows: readonly Row[], etcdVersion: string): readonly string[] {
  const heads = [
    'load',
    'clients',
    'raftkvs, per second',
    'etcd',
    'ratio',
    'median latency, ratio',
    "servers' CPU, µs",
    'etcd',
  ];
  const lines = pairsOf(rows, 'raftkvs', 'etcd').map(([ours, etcd]) => {
    const rates = [ours, etcd].map(({ perSecond }) => Math.round(perSecond).toLocaleString('en'));
    const ratios = (['perSecond', 'p50Milliseconds'] as const).map((name) =>
      (ours[name] / etcd[name]).toFixed(2),
    );
    const cpu = [ours, etcd].map(({ serverMicroseconds }) =>
      Math.round(serverMicroseconds).toLocaleString('en'),
    );
    return tableRow([ours.workload, String(ours.clients), ...rates, ...ratios, ...cpu]);
  });
  return [...tableHead(heads), ...lines, '', peerLine(etcdVersion)];
}

export function peerLine(etcdVersion: string): string {
  return `The peer is ${etcdVersion.replace(' Version:', '')}.`;
}

/** The table for the manual that compares TLS with plain TCP. */
export function tlsLines(rows: readonly Row[]): readonly string[] {
  const lines = pairsOf(rows, 'TLS', 'raftkvs').map(([tls, plain]) => {
    const ratios = (['perSecond', 'cpuMicroseconds'] as const).map((name) =>
      (tls[name] / plain[name]).toFixed(2),
    );
    return tableRow([tls.workload, String(tls.clients), ...ratios]);
  });
  return [...tableHead(['load', 'clients', 'throughput, TLS to plain', 'CPU, TLS to plain']), ...lines];
}

/** Lays out columns of text, with numbers aligned right. */
export function table(heads: readonly string[], rows: readonly (readonly string[])[]): string {
  const widths = heads.map((head, column) =>
    Math.max(head.length, ...rows.map((row) => row[column]?.length ?? 0)),
  );
  const line = (cells: readonly string[]): string =>
    cells
      .map((cell, column) => {
        const width = widths[column] ?? 0;
        return /^[\d.-]+%?$/u.test(cell) || heads.includes(cell) ? cell.padStart(width) : cell.padEnd(width);
      })
      .join('  ');
  return [line(heads), ...rows.map(line)].join('\n');
}
