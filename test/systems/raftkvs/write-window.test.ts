import { describe, expect, it } from 'vitest';
import { Harness } from '../../../runtime/testing/index.ts';
import { RequestPool } from '../../../systems/raftkvs/client/request-pool.ts';
import { WriteWindow } from '../../../systems/raftkvs/client/write-window.ts';
import type { Answer, Failure, Request } from '../../../systems/raftkvs/protocol/requests.ts';
import { codeOf } from '../../../systems/shared/text.ts';
import { settle } from '../../waiting.ts';

const large = 'x'.repeat(1_400_000);

/** A window before a cluster that answers when the test says so. Requests have seven seconds. */
function setUp() {
  const { clock, environment } = new Harness();
  const received: { readonly key: string; answer(): void }[] = [];
  const lane = {
    send: ({ key }: Request) =>
      new Promise<Answer>((resolve) =>
        received.push({ key, answer: () => resolve({ ok: true, value: '', found: [], results: [] }) }),
      ),
    abandon: () => undefined,
  };
  const options = { environment, requestTimeoutMilliseconds: 7_000, isPatient: true };
  const pool = new RequestPool<Request, Answer | Failure>([], options, () => ({ ...lane }));
  const writes = new WriteWindow(clock, (request, since) => pool.submit(request, undefined, since));
  const outcomes: unknown[] = [];
  const put = (key: string, value: string): void =>
    void writes.submit({ type: 'put', key, value }).then(
      () => outcomes.push('ok'),
      (error: unknown) => outcomes.push(codeOf(error)),
    );
  const advance = async (milliseconds: number): Promise<void> => {
    clock.advance(milliseconds);
    await settle();
  };
  return { received, outcomes, put, advance };
}

describe('the window of large writes', () => {
  it('lets them wait beyond their time limit while the cluster answers, and lets small ones pass', async () => {
    const { received, outcomes, put, advance } = setUp();
    for (let count = 0; count < 10; count += 1) put(`large ${count}`, large);
    put('small', 'x');
    expect(received.map(({ key }) => key)).toEqual(['large 0', 'large 1', 'small']);
    for (let round = 0; round < 5; round += 1) {
      await advance(6_000);
      for (const request of received.splice(0)) request.answer();
      await settle();
    }
    expect(outcomes).toEqual(Array(11).fill('ok'));
  });

  it('gives a request under way more time after the answer to an earlier one, but not to a later one', async () => {
    const { received, outcomes, put, advance } = setUp();
    for (const key of ['lost', 'first', 'second']) put(key, 'x');
    for (const request of received.slice(1)) {
      await advance(6_000);
      request.answer();
      await settle();
    }
    expect(outcomes).toEqual(['ok', 'RAFTKVS_NO_ANSWER', 'ok']);
  });

  it('fails all of them after one time limit if the cluster answers none', async () => {
    const { outcomes, put, advance } = setUp();
    for (let count = 0; count < 10; count += 1) put(`large ${count}`, large);
    await advance(7_000);
    for (let round = 0; round < 5; round += 1) await advance(1);
    expect(outcomes).toEqual(Array(10).fill('RAFTKVS_NO_ANSWER'));
  });
});
