import { describe, expect, it } from 'vitest';
import { conformanceText } from '../../checker/index.ts';
import * as raftkvs from '../../generated/raftkvs/raftkvs.ts';
import { specText, wholeSpec } from '../specs/compiled-spec.ts';
import { FaultyMailboxes } from './faulty-mailboxes.ts';
import { recordSimulation } from './raftkvs-simulation.ts';
import { recordDqueue, recordLocksvc } from './tcp-systems.ts';

describe('a recorded run', { timeout: 120_000 }, () => {
  it('a run of locksvc over TCP conforms', async () => {
    expect(conformanceText((await recordLocksvc(10))(specText('locksvc/locksvc.tla')))).toContain(
      'explains all',
    );
  });

  it('a run of dqueue with lossy mailboxes is blamed on the mapping macro', async () => {
    const recording = await recordDqueue(40, { net: (inner) => new FaultyMailboxes(inner, 'lose') });
    const { result, differences } = recording(specText('dqueue/dqueue.tla'));
    expect([result, differences[0]?.reasons[0]?.macro?.name]).toEqual(['differs', 'BoundedFIFOLinks']);
  });

  it('a run of simulated raftkvs servers with crashes conforms', async () => {
    const recording = await recordSimulation(raftkvs, 'turmoil', 1, 1000);
    const text = conformanceText(recording(wholeSpec('raftkvs')));
    expect(text).toMatch(/restarts[^]*explains all/);
    expect(text).not.toContain('stale');
  });
});
