import { expect, it } from 'vitest';
import { model } from '../../../generated/raftkvs/raftkvs.ts';
import * as rt from '../../../runtime/index.ts';
import { Harness } from '../../../runtime/testing/index.ts';
import * as first from '../../../systems/raftkvs/index.ts';
import * as raftkvs from '../../../systems/raftkvs/archetypes.ts';

it('timers and interval channels take two arguments', () => {
  const read = (resource: rt.Resource): rt.Value | undefined => resource.read(new Harness().attempt());
  const after = (milliseconds: number): readonly rt.Resource[] => [
    rt.newElectionTimer(milliseconds, 0),
    rt.newTimerResource(milliseconds, 0),
    rt.newCustomInChan(rt.newInputChannel(), milliseconds),
  ];
  expect(after(0).map(read)).toEqual([true, true, true]);
  expect(after(60_000).map(read)).toEqual([false, false, undefined]);
});

it('a log with two arguments obeys the commands of PersistentLogConstantDefs', async () => {
  const { constants } = rt.newMPCalContextWithoutArchetype(
    raftkvs.mpcalModule,
    raftkvs.PersistentLogConstantDefs,
  );
  const constant = (name: string): rt.Value =>
    constants[raftkvs.mpcalModule.constantNames.indexOf(name)] as rt.Value;
  const log = await rt.newPersistentLog('log', { storage: rt.newMemoryStorage() });
  const attempt = new Harness().attempt();
  log.write(attempt, rt.makeRecordFromObject({ cmd: constant('LogConcat'), entries: rt.makeTuple(7, 8) }));
  log.write(attempt, rt.makeRecordFromObject({ cmd: constant('LogPop'), cnt: 1 }));
  expect(String(log.read(attempt))).toBe('<<7>>');
});

it('a log that is given a bare database asks for a store', async () => {
  await expect(rt.newPersistentLog('log', rt.newMemoryStorage() as never)).rejects.toThrow(
    'pass new DurableStore',
  );
});

it('operators run without an archetype, and need only the constants that they read', () => {
  const iface = rt.newMPCalContextWithoutArchetype(
    raftkvs.mpcalModule,
    rt.defineConstantValue('NumServers', 3),
  );
  expect([...rt.asSet(raftkvs.serverSet(iface))]).toEqual([1, 2, 3]);
  expect([false, true].map((vote) => raftkvs.isQuorum(iface, rt.makeTuple(true, vote, false)))).toEqual([
    false,
    true,
  ]);
  expect(() => raftkvs.clientSet(iface)).toThrow('no value for constant NumClients');
});

it('a program needs neither Rank and KeyAt, nor levels in its versions', () => {
  const given = { ExploreFail: false, MaxApply: 1 };
  const resources = raftkvs.AServerExpireLeases.requiredRefParams.map(
    (name) => [name.split('.')[1] as string, rt.newImmutableResource(0)] as const,
  );
  const params = { srvId: 1, ...Object.fromEntries(resources) } as never;
  const { constantOperators } = raftkvs.newAServerExpireLeases({ self: 1, constants: given, params });
  const rank = constantOperators[raftkvs.mpcalModule.constantOperatorNames.indexOf('Rank')];
  expect(rank?.(rt.makeSet(['a', 'c']), 'b')).toBe(1);
  for (const { module } of [raftkvs.AServer, raftkvs.AServerAdvanceCommitIndex, raftkvs.AServerJoin])
    expect(module).toBe(raftkvs.mpcalModule);
  const versions = { old: new Set<number>(), new: new Set([1, 2]), current: new Set([1]) };
  expect([1, 2].map((id) => model().operators.AnnouncedLevel(rt.toValue(versions), id, 2))).toEqual([4, 2]);
});

it('AServerBecomeLeader keeps its released parameters and constants', () => {
  const names = raftkvs.AServerBecomeLeader.requiredRefParams.map((name) => name.split('.')[1] as string);
  const params = { srvId: 1, ...Object.fromEntries(names.map((name) => [name, rt.newDummy(0)])) } as never;
  const constants = {
    NumServers: 1,
    AddedServers: new Set<number>(),
    ExploreFail: false,
    Debug: false,
    LeaderTimeoutReset: true,
  };
  expect(names.at(-1)).toBe('learnerVotes');
  expect(() => raftkvs.newAServerBecomeLeader({ self: 5, constants, params })).not.toThrow();
});

it('AServerReconfigure keeps its released parameters', () => {
  expect(raftkvs.AServerReconfigure.requiredRefParams.at(-1)).toBe('AServerReconfigure.isHandingOver');
  const { hadCluster } = raftkvs.AServerReconfigure.newFrame() as unknown as Record<string, rt.Resource>;
  expect(hadCluster?.readAt(new Harness().attempt(), 1)).toBe(false);
});

it('the deprecated names keep the meaning of the first version', () => {
  const iface = rt.newMPCalContextWithoutArchetype(
    first.mpcalModule,
    rt.defineConstantValue('NumServers', 3),
  );
  expect([[1], [1, 3]].map((ids) => first.isQuorum(iface, rt.makeSet(ids)))).toEqual([false, true]);
  expect(first.AServer.module).toBe(first.mpcalModule);
  expect(first.AServer).not.toBe(raftkvs.AServer);
});
