import { describe, expect, it } from 'vitest';
import { asFunction, fieldOf, makeSet, toValue } from '../../../runtime/index.ts';
import { emptySnapshot } from '../../../systems/raftkvs/protocol/members.ts';
import type { ServerVariables } from '../../../systems/raftkvs/protocol/server-variables.ts';
import { Health } from '../../../systems/raftkvs/server/health.ts';
import { ServerLog } from '../../../systems/raftkvs/server/log.ts';
import { memoryBudget } from '../../../systems/raftkvs/server/memory.ts';
import { bytesOfLeases, bytesOfPair } from '../../../systems/raftkvs/server/quota.ts';
import type { ServerStorage } from '../../../systems/raftkvs/server/storage.ts';
import { WaitReport } from '../../../systems/raftkvs/server/wait-report.ts';
import { recordingLogger } from './secure-cluster.ts';
import { logEndingAt, stubConfig } from './server-stubs.ts';

const messageOf = (fields: Record<string, string | number>) => asFunction(toValue(fields));

function healthOf({
  id = 1,
  leader = 2,
  sender = 2,
  lag = 1_024,
  voters = [1, 2, 3],
  isLearner = false,
  isLeaving = false,
  getsSnapshot = false,
  store = {},
}) {
  const servers = fieldOf(fieldOf(emptySnapshot(3), 'members'), 'servers');
  const variables = {
    state: { value: 'follower' },
    leader: { value: leader },
    log: { value: logEndingAt(7) },
    members: { value: toValue({ servers, voters: makeSet(voters) }) },
  };
  const storage = { store: { writingMilliseconds: 4_999, ...store }, isLearner: { value: isLearner } };
  const health = new Health(id, variables as ServerVariables, storage as unknown as ServerStorage, {
    descriptionOf: () => undefined,
    canReach: () => true,
    isMute: () => false,
  });
  health.observe(messageOf({ msource: sender, mcommitIndex: 7 + lag }));
  if (getsSnapshot) health.observe(messageOf({ msource: sender, mtype: 'isq' }));
  return health.check(isLeaving);
}

describe('a follower', () => {
  it('is ready only if it votes, has caught up and is not stopping', () => {
    expect(healthOf({})).toEqual({ isHealthy: true, isReady: true, cause: null });
    for (const situation of [
      { isLearner: true },
      { voters: [2, 3] },
      { lag: 1_025 },
      { lag: 0, getsSnapshot: true },
      { sender: 3 },
      { isLeaving: true },
    ])
      expect(healthOf(situation), JSON.stringify(situation)).toMatchObject({
        isHealthy: true,
        isReady: false,
      });
  });

  it.each([
    ['the disk has failed', { store: { failure: new Error('full') } }],
    ['the disk hangs', { store: { writingMilliseconds: 5_000 } }],
    ['the server is not a member', { id: 4 }],
    ['the server knows no leader', { leader: 0 }],
  ])('is not healthy if %s', (cause, situation) => {
    expect(healthOf(situation)).toEqual({
      isHealthy: false,
      isReady: false,
      cause: expect.stringContaining(cause),
    });
  });
});

describe('the log of a server that cannot serve', () => {
  it('suggests --trust-data, unless it has reported a server of another cluster', () => {
    const textAfter = (mcluster: string): string => {
      const { logger, text } = recordingLogger();
      const storage = {
        isLearner: { value: true },
        cluster: { value: 'ours' },
        incarnation: 'abc',
        recovered: logEndingAt(7),
      };
      const log = new ServerLog(logger, storage as unknown as ServerStorage);
      for (let second = 0; second < 3; second += 1) {
        log.message(messageOf({ msource: 2, mcluster }));
        log.standing();
      }
      return text();
    };
    for (const cluster of ['ours', '']) expect(textAfter(cluster)).toContain('--trust-data abc');
    expect(textAfter('theirs').match(/ignores server 2|--trust-data/gu)).toEqual(['ignores server 2']);
  });

  it('names the silent servers once, and says whether a majority is enough', () => {
    const textAfter = (mlearner: string): string => {
      const { logger, text } = recordingLogger();
      const report = new WaitReport(logger, stubConfig(3), { isMute: () => false });
      report.message(messageOf({ msource: 2, mterm: 1, mlearner }));
      for (let second = 0; second < 9; second += 1)
        report.wait(new Map<number, string>().set(2, 'b').set(3, 'c'), false, undefined);
      return text();
    };
    expect(textAfter('')).toBe(
      'has no leader, and hears nothing from server 3 at c. Start a majority of the voters',
    );
    expect(textAfter('abc')).toContain('only when all servers have answered');
  });
});

describe('the memory of a server', () => {
  it('is divided into the shares that the manual gives', () => {
    const sharesOf = (mebibytes: number) =>
      Object.values(memoryBudget(mebibytes * 2 ** 20)).map((bytes: number) => bytes / 2 ** 20);
    expect(sharesOf(320)).toEqual([64, 10, 10, 20, 20]);
    expect(sharesOf(10_000)).toEqual([2_000, 32, 128, 256, 160]);
  });

  it('counts overheads, and two bytes for each character of a text that is not ASCII', () => {
    expect([bytesOfPair('ab', 'c'), bytesOfPair('a€', 'c'), bytesOfLeases(1, 2)]).toEqual([253, 255, 800]);
    expect(bytesOfPair('k'.repeat(1_128), '')).toBe(250 + 128 + 2_000);
  });
});
