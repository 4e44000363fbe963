import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { conformanceText, validateRun } from '../../../../checker/index.ts';
import { loadValidation } from '../../../../checker/internals.ts';
import { recorded } from '../../../conformance/recording.ts';
import { eventually, sharesIn } from '../../../runtime/postgres/accounts.ts';
import { testDatabase } from '../../../runtime/postgres/database.ts';
import { startRelay } from '../../../runtime/postgres/relay.ts';
import { compiled, spec } from './depots.ts';
import { openDepot } from './parcels-host.ts';

it('a recording conforms across a hand-over, and across the replacement of a cut-off owner', async () => {
  const database = testDatabase();
  const relay = await startRelay(database.url);
  onTestFinished(() => relay.close());
  const ids = Array.from({ length: 20 }, (_, number) => `p${number}`);
  const open = async (url: string) => {
    const place = { storage: await database.open({ silenceMilliseconds: 1500 }, url) };
    return openDepot(compiled, { place, random: () => 0.5, hasLedger: false, patienceMilliseconds: 600_000 });
  };
  const logs = await recorded(async () => {
    const old = await open(relay.url);
    const askAll = ({ parcels }: typeof old, request: 'nudge' | 'collect'): Promise<unknown> =>
      Promise.allSettled(ids.map((id) => parcels.call(id, 'api', request)));
    await Promise.all(ids.map((id) => old.parcels.start(id, { cents: 5, isInsured: false })));
    const next = await open(database.url);
    await eventually(() => sharesIn(database)).toEqual([32, 32]);
    await askAll(next, 'nudge');
    relay.hold();
    const inVain = askAll(old, 'nudge');
    await eventually(() => sharesIn(database)).toEqual([64]);
    await askAll(next, 'nudge');
    relay.mend();
    await inVain;
    for (const id of ids)
      while ((await next.parcels.get(id))?.status !== 'finished')
        await next.parcels.call(id, 'api', 'collect').catch(() => sleep(20));
    await next.parcels.delete('p0');
    await next.parcels.start('p0', { cents: 6, isInsured: false });
    await Promise.all([old, next].map(({ node }) => node.close()));
  });
  const report = validateRun(loadValidation({ spec, constants: ['Patience = 600000'] }).texts, logs, {
    strict: true,
  });
  expect(report.result, conformanceText(report)).toBe('conforms');
  const boots = ids.map((id) => {
    const starts = logs.flatMap((log) => log.starts).filter(({ context }) => context.self === id);
    return new Set(starts.map(({ context }) => context.boot)).size;
  });
  expect(boots).toContain(2);
});
