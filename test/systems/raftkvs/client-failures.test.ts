/** A write takes effect at most once, and its error says whether it may have. */
import { describe, expect, it } from 'vitest';
import { toValue } from '../../../runtime/index.ts';
import type { Resource } from '../../../runtime/index.ts';
import { codeOf, Harness } from '../../../runtime/testing/index.ts';
import { requireAnswer } from '../../../systems/raftkvs/client/failures.ts';
import { ClientLane } from '../../../systems/raftkvs/client/lane.ts';
import { Packer } from '../../../systems/raftkvs/client/packer.ts';
import { Standing } from '../../../systems/raftkvs/client/standing.ts';
import { RaftkvsError } from '../../../systems/raftkvs/index.ts';
import { plainPut } from '../../../systems/raftkvs/protocol/operations.ts';
import { onceOfOperation } from '../../../systems/raftkvs/protocol/requests.ts';
import type { Answer, Failure, Request } from '../../../systems/raftkvs/protocol/requests.ts';
import { configuredStart } from '../../../systems/raftkvs/protocol/sessions.ts';

const put: Request = { type: 'put', key: 'a', value: '1' };
const denial = new RaftkvsError('RAFTKVS_UNAUTHENTICATED', 'who?');

it.each<[Failure['failure'], string, string]>([
  ['full', 'FULL', 'NO_ANSWER'],
  ['outdated', 'NOT_UPGRADED', 'NO_ANSWER'],
  ['abandoned', 'UNAUTHENTICATED', 'NO_ANSWER'],
  ['reused', 'KEY_REUSED', 'KEY_REUSED'],
])('the failure %s is %s, and for a write in doubt %s', (failure, sure, doubtful) => {
  const codeFor = (request: Request, isInDoubt: boolean) =>
    codeOf(() => requireAnswer(request, { failure, isInDoubt, ...(failure === 'abandoned' && { denial }) }));
  expect([codeFor(put, false), codeFor({ type: 'get', key: 'a' }, true), codeFor(put, true)]).toEqual(
    [sure, sure, doubtful].map((code) => `RAFTKVS_${code}`),
  );
});

it.each([false, true])(
  'a write whose session has ended is repeated unless it is in doubt: %s',
  async (isInDoubt) => {
    const harness = new Harness();
    const resources = {
      config: { clientRequestTimeout: 1_000 },
      net: {},
      backlog: { bytes: 0 },
      servers: { standing: new Standing() },
      environment: harness.environment,
    };
    const lane = new ClientLane({ node: 1, start: configuredStart(harness.environment) }, resources as never);
    const answer = lane.send(put);
    const ended = { failure: 'ended', isInDoubt };
    for (const reply of isInDoubt ? [ended] : [ended, { ok: true, value: '' }]) {
      const attempt = harness.attempt();
      expect((lane.params.reqCh as Resource).read(attempt)).toBeDefined();
      (lane.params.respCh as Resource).write(attempt, toValue(reply));
      await attempt.commit();
    }
    expect((lane.params.reqCh as Resource).read(harness.attempt())).toBeUndefined();
    expect(await answer).toMatchObject(isInDoubt ? ended : { ok: true });
  },
);

describe('packed calls', () => {
  const full: Failure = { failure: 'full', isInDoubt: false };

  /** Each request takes 100 ms. Returns what was sent, with the start of its time limit. */
  async function sentFor(requests: readonly Request[], answer: Answer | Failure = full): Promise<unknown[]> {
    const harness = new Harness();
    const sent: unknown[] = [];
    const send = (request: Request, sinceMilliseconds?: number): Promise<Answer | Failure> => {
      sent.push({ ...request, sinceMilliseconds });
      harness.clock.advance(100);
      return Promise.resolve(answer);
    };
    const packer = new Packer({ environment: harness.environment, send, hasRevisions: () => true });
    const answers = Promise.all(requests.map((request) => packer.submit(request)));
    harness.runDeferred();
    return await answers.then(() => sent);
  }

  it('keep their time limit when they are sent again', async () => {
    expect(await sentFor([put, put])).toMatchObject(
      ['batch', 'put', 'put'].map((type) => ({ type, sinceMilliseconds: 0 })),
    );
  });

  it('are sent again from the first that has no result', async () => {
    const done = { kind: 'done', revision: 2 } as const;
    const puts = [...'abc'].map((key) => ({ ...put, key }));
    const sent = await sentFor(puts, { ok: true, value: '', found: [], results: [done, done] });
    expect(sent).toMatchObject([{ type: 'batch' }, { key: 'c', sinceMilliseconds: 0 }]);
  });

  it('keep the idempotency keys of their operations', async () => {
    const operation = plainPut('a', '1');
    const keyed = ['one', 'two'].map((key): Request => ({
      type: 'batch',
      key: '',
      ops: [operation],
      once: onceOfOperation(key, operation),
    }));
    expect(await sentFor(keyed)).toEqual(keyed);
  });
});
