import { simulate } from 'mpcal-ts/testing';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { KnownServers } from '../../../systems/raftkvs/client/known-servers.ts';
import { Contacts } from '../../../systems/raftkvs/server/contacts.ts';
import { failureOf } from '../../simulation/hosts.ts';
import { growingCluster, rollingRestart, steadyCluster } from './simulated-cluster.ts';

const firstSeed = Number(process.env['SEED'] ?? 1);
const seeds = Array.from({ length: Number(process.env['COUNT'] ?? 1) }, (_, index) => firstSeed + index);

describe(
  'the real servers and clients of raftkvs answer linearizably under faults',
  { timeout: 60_000 + 10_000 * seeds.length },
  () => {
    it.each([
      ['in a cluster of three, which the spec explains', steadyCluster],
      ['in a rolling restart, without waiting for an election', rollingRestart],
      ['in a cluster that grows and loses a disk', growingCluster],
    ])('%s', (_, [options, scenario]) => simulate({ ...options, seeds }, scenario));
  },
);

describe('the simulation finds', () => {
  const [options, scenario] = growingCluster;

  it('a founder with an empty disk that starts a second cluster', async () => {
    // Each server knows only the founder, whatever the constructor assigns.
    const circumstances = { isAlone: true, hadDirectory: false, hasLostMembers: false };
    for (const [field, value] of Object.entries({ ids: [1], remembered: [], circumstances })) {
      Object.defineProperty(Contacts.prototype, field, { get: () => value, set() {}, configurable: true });
      onTestFinished(() => void Reflect.deleteProperty(Contacts.prototype, field));
    }
    const failure = await failureOf(options, scenario);
    expect(failure.message).toMatch(/form the clusters|not linearizable|belongs to cluster/u);
  });

  it('a client that does not follow the members', async () => {
    const prototype = KnownServers.prototype as unknown as {
      follow(witnesses: [], best: Map<never, never>): void;
    };
    const { follow } = prototype;
    const spy = vi.spyOn(prototype, 'follow').mockImplementation(function (this: unknown) {
      follow.call(this, [], new Map<never, never>());
    });
    onTestFinished(() => spy.mockRestore());
    const failure = await failureOf({ ...options, progressMilliseconds: 30_000 }, scenario);
    expect(failure).toMatchObject({
      code: 'NO_PROGRESS',
      message: expect.stringMatching(/veteran is waiting for .*servers/u),
    });
  });
});
