import { describe, expect, it } from 'vitest';
import { conformanceText } from '../../checker/index.ts';
import { simulate } from '../../simulation/index.ts';
import { isDone, jobQueue, openBroker, runWorker } from '../simulation/hosts.ts';
import { specText, wholeSpec } from '../specs/compiled-spec.ts';
import { mishandles } from './bindings/broken-parts.ts';
import { trialOf } from './bindings/trial.ts';
import { recordSimulation } from './raftkvs-simulation.ts';
import { recordScenario } from './scenario-runs.ts';

describe('a recorded run', { timeout: 120_000 }, () => {
  it('a run of locksvc conforms', async () => {
    expect(conformanceText((await recordScenario('locksvc', 1))(specText('locksvc/locksvc.tla')))).toContain(
      'explains all',
    );
  });

  it('a run of dqueue with lossy mailboxes is blamed on the mapping macro', async () => {
    const { caughtBy, reports } = await trialOf('dqueue', {
      on: 'consumer',
      params: { net: mishandles('drop') },
    });
    expect(caughtBy).toEqual(['validation', 'progress']);
    expect(reports()[0]?.differences[0]?.reasons[0]?.macro?.name).toBe('BoundedFIFOLinks');
  });

  it('a crash may lose an unsynced step, although a peer restarts before the node does', () =>
    simulate({ ...jobQueue, seeds: 16, faults: [] }, async (world) => {
      const broker = world.start('broker', () => openBroker());
      await broker.call(({ submit }) => submit('a'));
      // The job goes to a worker that never reads its mailbox, and then the lease ends.
      const absent = world.start('w1', () => runWorker('w1'));
      await absent.crash({ at: 'receive', milliseconds: 500 });
      await world.sleep(100);
      broker.fault('slowDisk', { size: 1e6, milliseconds: 300 });
      await world.sleep(300);
      await broker.crash({ milliseconds: 1000 });
      await world.sleep(150);
      await absent.crash({ milliseconds: Infinity });
      world.start('w2', () => runWorker('w2'));
      await world.until(isDone(broker, 'a'));
    }));

  it('a run of simulated raftkvs servers with crashes conforms', async () => {
    const recording = await recordSimulation('two servers that crash');
    const text = conformanceText(recording(wholeSpec('raftkvs')));
    expect(text).toMatch(/restarts[^]*explains all/);
    expect(text).not.toContain('stale');
  });
});
