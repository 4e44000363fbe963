/** Simulated runs of parcels.tla, which only validation judges. */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { simulate } from 'mpcal-ts/testing';
import type { SimulationOptions, SimulationSummary, World } from 'mpcal-ts/testing';
import { LogReader, validateRun } from '../../../../checker/index.ts';
import type { ConformanceReport, Log, ValidationOptions } from '../../../../checker/index.ts';
import { loadValidation } from '../../../../checker/internals.ts';
import { loadCompiled } from '../../../specs/compiled-spec.ts';
import type { Compiled, Depot, DepotOptions } from './parcels-host.ts';
import { openDepot } from './parcels-host.ts';

export const spec = fileURLToPath(new URL('parcels.tla', import.meta.url));
export const compiled = (await loadCompiled('parcels', readFileSync(spec, 'utf8'))) as Compiled;
const { texts } = loadValidation({ spec });

export type Logs = Readonly<Record<string, string>>;

export function verdictOn(
  logs: Logs,
  options: ValidationOptions = {},
  others: readonly Log[] = [],
): ConformanceReport {
  const reader = new LogReader();
  const read = Object.entries(logs).map(([file, text]) => reader.read(file, text));
  return validateRun(texts, [...read, ...others], { strict: true, ...options });
}

export function startDepot(world: World, options: () => Partial<DepotOptions> = () => ({})) {
  return world.start('depot', (): Promise<Depot> =>
    openDepot(compiled, { place: { directory: 'data' }, random: () => world.random(), ...options() }),
  );
}

/** The logs of a scenario without random faults. */
export async function logsOf(scenario: (world: World) => Promise<void>): Promise<Logs> {
  let logs: Logs = {};
  await simulate({ spec: false, seeds: 1, faults: [], onRun: (run) => (logs = run.logs) }, scenario);
  return logs;
}

/**
 * Customers do whatever they can to their parcels. Every third seed has enough parcels to be judged in groups, and every
 * fifth raises the version with each start.
 */
export function simulateDepot(
  options: Partial<SimulationOptions>,
  host: (start: number) => Partial<DepotOptions> = () => ({}),
): Promise<SimulationSummary> {
  return simulate({ spec, faultMilliseconds: 1500, ...options }, async (world) => {
    let starts = 0;
    const depot = startDepot(world, () => {
      starts += 1;
      return { ...(world.seed % 5 === 4 && { version: starts, migrate: (state) => state }), ...host(starts) };
    });
    const customer = async (id: string): Promise<void> => {
      const start = ({ parcels }: Depot): Promise<unknown> =>
        parcels.start(id, { cents: 1 + Math.floor(900 * world.random()), isInsured: world.random() < 0.3 });
      const actions: ((depot: Depot) => Promise<unknown>)[] = [
        ({ parcels }) => parcels.call(id, 'api', 'ask'),
        ({ parcels }) => parcels.call(id, 'api', 'nudge'),
        ({ parcels }) => parcels.call(id, 'api', world.random() < 0.5 ? 'nudge' : 'collect'),
        ({ parcels }) => parcels.stop(id).then(() => parcels.retry(id)),
        (one) => one.parcels.delete(id).then(() => start(one)),
        (one) => one.audit(),
      ];
      await world.sleep(50 * world.random());
      await depot.retry(start);
      for (let count = 0; count < 4; count += 1) {
        await world.sleep(world.random() < 0.4 ? 1500 * world.random() : 10 * world.random());
        const action = actions[Math.floor(world.random() * actions.length)] as (typeof actions)[number];
        await depot.call(action).catch(() => undefined);
      }
      await depot.retry(async (one) => {
        await start(one);
        await one.parcels.retry(id);
        await one.parcels.wait(id);
      });
    };
    const length = world.seed % 3 === 2 ? 10 : 3;
    await Promise.all(Array.from({ length }, (_, number) => customer(`parcel-${number}`)));
  });
}
