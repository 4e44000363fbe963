import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { newMemoryStorage, nodeEnvironment, openNode } from '../../../runtime/index.ts';
import { ManualClock } from '../../../runtime/testing/index.ts';
import { temporaryFolder } from '../net/tls/world.ts';
import { outputTo, settle, spec, testNode } from './fixtures.ts';

describe('the metrics of a node', () => {
  it('count the commits and waits of each label, also of archetypes that have ended', async () => {
    const clock = new ManualClock();
    const node = await testNode({
      environment: { ...nodeEnvironment(), clock },
      storage: newMemoryStorage(),
    });
    const lines = async (): Promise<string[]> => (await node.metrics()).split('\n');
    const params = { clock: node.clock, net: node.relaxedMailboxes(), out: outputTo([]), delay: 500 };
    const run = node.run(spec.newASleeper, { params, durable: true });
    await settle();
    expect((await lines()).filter((line) => /label=.* [^0]/.test(line))).toEqual([
      'mpcal_commits_total{label="ASleeper.set"} 1',
      'mpcal_waits_total{label="ASleeper.sleep"} 1',
      'mpcal_waiting{label="ASleeper.sleep"} 1',
    ]);
    // The clock wakes the section several times, which is one wait.
    for (let step = 0; step < 5; step += 1) {
      clock.advance(100);
      await settle();
    }
    await run;
    expect((await lines()).filter((line) => /(label=|_count|le="\+Inf).* (?!0$)/.test(line))).toEqual([
      'mpcal_commits_total{label="ASleeper.set"} 1',
      'mpcal_commits_total{label="ASleeper.sleep"} 1',
      'mpcal_waits_total{label="ASleeper.sleep"} 1',
      'mpcal_wait_seconds_total{label="ASleeper.sleep"} 0.5',
      'mpcal_sync_seconds_bucket{le="+Inf"} 2',
      'mpcal_sync_seconds_count 2',
    ]);
  });

  it('show the size of the data directory, and still come if it is gone', async () => {
    const directory = join(temporaryFolder(), 'data');
    const node = await openNode({ self: 1, directory });
    const size = async (): Promise<number> =>
      Number(/^mpcal_storage_bytes (\d+)$/m.exec(await node.metrics())?.[1]);
    const before = await size();
    await node.store?.storage.write([{ kind: 'put', key: 'a', value: new Uint8Array(100_000) }]);
    expect((await size()) - before).toBeCloseTo(100_000, -4);
    await node.close();
    rmSync(directory, { recursive: true });
    expect(await node.metrics()).not.toContain('mpcal_storage_bytes');
  });

  it('are served over HTTP until the node closes', async () => {
    const node = await testNode();
    const address = await node.serveMetrics('127.0.0.1:0');
    const text = await (await fetch(`http://${address}/metrics`)).text();
    expect(text).toContain('\nmpcal_network_dropped_connections_total{cause="garbage"} 0\n');
    expect((await fetch(`http://${address}/other`)).status).toBe(404);
    expect((await fetch(`http://${address}/metrics`, { method: 'POST' })).status).toBe(405);
    await expect(node.serveMetrics(address)).rejects.toMatchObject({ code: 'ADDRESS_IN_USE' });
    await node.close();
    await expect(fetch(`http://${address}/metrics`)).rejects.toThrow();
  });
});
