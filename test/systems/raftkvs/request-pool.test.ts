import { describe, expect, it } from 'vitest';
import { Harness } from '../../../runtime/testing/index.ts';
import { RequestPool } from '../../../systems/raftkvs/client/request-pool.ts';
import type { Lane } from '../../../systems/raftkvs/client/request-pool.ts';

/** A lane whose responses the test controls. */
class ManualLane implements Lane<string, string> {
  readonly log: string[] = [];
  abandoned = 0;
  private settle: { resolve: (answer: string) => void; reject: (error: Error) => void } | undefined;

  send(request: string): Promise<string> {
    expect(this.settle).toBeUndefined();
    this.log.push(request);
    return new Promise((resolve, reject) => {
      this.settle = { resolve, reject };
    });
  }

  abandon(): void {
    this.abandoned += 1;
  }

  async answer(answer: string): Promise<void> {
    const settle = this.settle;
    this.settle = undefined;
    settle?.resolve(answer);
    await Promise.resolve();
  }

  async fail(error: Error): Promise<void> {
    this.settle?.reject(error);
    await Promise.resolve();
  }
}

function setUp(laneCount: number, options: { timeout?: number; longestQueue?: number } = {}) {
  const { clock, environment } = new Harness();
  const lanes = Array.from({ length: laneCount }, () => new ManualLane());
  const { timeout, longestQueue } = options;
  const pool = new RequestPool<string, string>(lanes, {
    environment,
    requestTimeoutMilliseconds: timeout,
    isUrgent: (request) => request === 'urgent',
    ...(longestQueue === undefined ? {} : { longestQueue }),
  });
  return { clock, lanes, pool };
}

function lane(lanes: readonly ManualLane[], index: number): ManualLane {
  const found = lanes[index];
  if (found === undefined) throw new Error(`no lane ${index}`);
  return found;
}

describe('a pool of clients', () => {
  it('assigns concurrent requests to different clients', () => {
    const { lanes, pool } = setUp(2);
    void pool.submit('a');
    void pool.submit('b');
    expect(lanes.map((one) => one.log)).toEqual(expect.arrayContaining([['a'], ['b']]));
  });

  it('queues requests when all clients are busy, and serves them in order', async () => {
    const { lanes, pool } = setUp(1);
    const answers = ['a', 'b', 'c'].map((request) => pool.submit(request));
    for (const answer of ['A', 'B', 'C']) await lane(lanes, 0).answer(answer);
    expect(await Promise.all(answers)).toEqual(['A', 'B', 'C']);
    expect(lane(lanes, 0).log).toEqual(['a', 'b', 'c']);
  });

  it('lets an urgent request overtake a full queue', async () => {
    const { lanes, pool } = setUp(1, { longestQueue: 1 });
    const answers = ['a', 'b', 'urgent'].map((request) => pool.submit(request));
    for (const answer of ['1', '2', '3']) await lane(lanes, 0).answer(answer);
    expect(await Promise.all(answers)).toEqual(['1', '3', '2']);
  });

  it('counts the time limit of a repeat from its first sending', async () => {
    const { clock, pool } = setUp(1, { timeout: 100 });
    const answer = pool.submit('a', undefined, clock.nowMilliseconds() - 60);
    clock.advance(40);
    await expect(answer).rejects.toMatchObject({ code: 'RAFTKVS_NO_ANSWER' });
  });

  it('serves enough requests to trigger trimming of the queue', async () => {
    const { lanes, pool } = setUp(1);
    const requests = Array.from({ length: 3000 }, (_, index) => String(index));
    const answers = requests.map((request) => pool.submit(request));
    for (const request of requests) await lane(lanes, 0).answer(request);
    expect(await Promise.all(answers)).toEqual(requests);
  });

  it('abandons a request that times out, and warns that it may take effect', async () => {
    const { clock, lanes, pool } = setUp(1, { timeout: 100 });
    const answer = pool.submit('a');
    clock.advance(100);
    expect(lane(lanes, 0).abandoned).toBe(1);
    await expect(answer).rejects.toMatchObject({ code: 'RAFTKVS_NO_ANSWER' });
    await expect(answer).rejects.toThrow(/majority of the servers.*may still take effect/u);
  });

  it('reports a request that timed out in the queue, and never sends it', async () => {
    const { clock, lanes, pool } = setUp(1, { timeout: 100 });
    const answers = [pool.submit('a'), pool.submit('b')];
    clock.advance(100);
    await expect(answers[1]).rejects.toThrow(/was not sent/u);
    await expect(answers[0]).rejects.toThrow(/may still take effect/u);
    await lane(lanes, 0).answer('A');
    expect(lane(lanes, 0).log).toEqual(['a']);
  });

  it('reuses a client only after its response arrives', async () => {
    const { clock, lanes, pool } = setUp(1, { timeout: 100 });
    const first = pool.submit('a');
    clock.advance(100);
    await expect(first).rejects.toThrow();
    const second = pool.submit('b');
    expect(lane(lanes, 0).log).toEqual(['a']);
    await lane(lanes, 0).answer('A');
    await lane(lanes, 0).answer('B');
    await expect(second).resolves.toBe('B');
  });

  it('cancels the timer when a response arrives', async () => {
    const { clock, lanes, pool } = setUp(1, { timeout: 100 });
    const answer = pool.submit('a');
    await lane(lanes, 0).answer('A');
    await answer;
    expect(clock.timersPending).toBe(0);
  });

  it('rejects requests when the queue is full', async () => {
    const { pool } = setUp(1, { longestQueue: 1 });
    void pool.submit('a');
    void pool.submit('b');
    await expect(pool.submit('c')).rejects.toMatchObject({ code: 'RAFTKVS_BUSY' });
  });

  it('rejects all requests once it is closed', async () => {
    const { pool } = setUp(1);
    const answers = [pool.submit('a'), pool.submit('b')];
    pool.close();
    answers.push(pool.submit('c'));
    for (const answer of answers) await expect(answer).rejects.toMatchObject({ code: 'RAFTKVS_CLOSED' });
  });

  it('propagates the failure of a client and stops using it', async () => {
    const { lanes, pool } = setUp(1);
    const first = pool.submit('a');
    await lane(lanes, 0).fail(new Error('assertion'));
    await expect(first).rejects.toThrow('assertion');
    void pool.submit('b');
    expect(lane(lanes, 0).log).toEqual(['a']);
  });
});
