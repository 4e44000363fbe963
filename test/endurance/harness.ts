/** Turns a subject's data over again and again, takes readings in between, and applies the rule to each series. */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { listenForProbes } from './probes.ts';
import type { Probes } from './probes.ts';
import { ProcessGauge } from './process-gauge.ts';
import { levelsOff } from './rule.ts';
import type { Measure } from './rule.ts';
import { SeededSite } from './site.ts';
import { bytesIn, entriesIn, readDatabase } from './storage-gauges.ts';
import type { DesignedGrowth, Subject, Workload } from './subject.ts';

export interface Series {
  readonly measure: Measure;
  /** The process, directory or table. */
  readonly place: string;
  /** One reading after each turnover. */
  readonly readings: number[];
}

export interface Outcome {
  readonly choices: readonly string[];
  readonly turnovers: number;
  readonly series: readonly Series[];
  /** The series that did not level off. */
  readonly growing: readonly Series[];
  readonly growsByDesign: readonly DesignedGrowth[];
}

type Reading = readonly [measure: Measure, place: string, amount: number];

/**
 * A table that doubles once, or a long tooth, looks like a leak for a while. So a run in which something grows goes on
 * to these multiples of its length. Only a series that grows at each of them fails.
 */
const lengths = [1, 2, 4];

/** Runs a subject from its start to its cleanup, and calls `onTurnover` after each turnover. */
export async function endure(
  subject: Subject,
  seed: number,
  turnovers: number,
  onTurnover?: () => void,
): Promise<Outcome> {
  const folder = mkdtempSync(join(tmpdir(), 'mpcal-ts-endurance-'));
  const probes = await listenForProbes(folder);
  const gauge = new ProcessGauge();
  const site = new SeededSite(seed, join(folder, 'data'), probes.nodeArguments);
  mkdirSync(site.directory);
  try {
    const workload = await subject(site);
    const read = (): Promise<Reading[]> => {
      onTurnover?.();
      return readAll(gauge, probes, site.directory, workload);
    };
    return { choices: site.choices, ...(await watch(workload, read, turnovers)) };
  } finally {
    await site.close().finally(() => {
      gauge.close();
      probes.close();
      rmSync(folder, { recursive: true, force: true });
    });
  }
}

/** Runs a workload until each series has levelled off, or the longest run has ended. */
export async function watch(
  workload: Workload,
  read: () => Promise<readonly Reading[]>,
  leastTurnovers: number,
): Promise<Omit<Outcome, 'choices'>> {
  const { growsByDesign = [] } = workload;
  const all = new Map<string, Series>();
  let growing: Series[] | undefined;
  let turnovers = 0;
  for (const length of lengths) {
    for (; turnovers < length * leastTurnovers; turnovers += 1) {
      await workload.turnOver();
      for (const [measure, place, amount] of await read()) {
        const key = `${measure} of ${place}`;
        // A table or process that appears late held nothing before.
        const series = all.get(key) ?? { measure, place, readings: new Array<number>(turnovers).fill(0) };
        series.readings.push(amount);
        all.set(key, series);
      }
    }
    growing = (growing ?? [...all.values()]).filter((series) => grows(series, growsByDesign));
    if (growing.length === 0) break;
  }
  return { turnovers, series: [...all.values()], growing: growing ?? [], growsByDesign };
}

function grows({ measure, place, readings }: Series, designed: readonly DesignedGrowth[]): boolean {
  const perTurnover =
    designed.find((growth) => growth.measure === measure && place.startsWith(growth.place))?.perTurnover ?? 0;
  const unexplained = readings.map((amount, turnover) => amount - turnover * perTurnover);
  return !levelsOff(measure, unexplained);
}

async function readAll(
  gauge: ProcessGauge,
  probes: Probes,
  directory: string,
  { database, dataDirectory }: Workload,
): Promise<Reading[]> {
  const readings: Reading[] = [['disk', 'the directory', bytesIn(directory)]];
  const processes = await probes.read();
  processes.set('the host', await gauge.read());
  for (const [name, { heap, handles, timers }] of processes)
    readings.push(['heap', name, heap], ['handles', name, handles], ['timers', name, timers]);
  if (dataDirectory !== undefined) readings.push(['rows', 'the directory', await entriesIn(dataDirectory)]);
  if (database !== undefined) {
    const { disk, rows } = await readDatabase(database);
    readings.push(['disk', 'the database', disk]);
    for (const [table, count] of rows) readings.push(['rows', table, count]);
  }
  return readings;
}
