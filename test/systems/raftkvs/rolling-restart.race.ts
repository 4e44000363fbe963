import { expect, it, onTestFinished } from 'vitest';
import { connect } from '../../../systems/raftkvs/index.ts';
import { LocalCluster } from '../../../systems/raftkvs/local-cluster.ts';
import { programArguments } from './run-program.ts';

/** A busy machine delays a request by a second or two, which must not look like a wait for a timer. */
const electionMilliseconds = 5_000;
const users = 32;

it.each([3, 5])(
  'in rolling restarts of %d servers, no request fails or waits for an election',
  async (numServers) => {
    const timeout = `${electionMilliseconds}ms`;
    const cluster = await LocalCluster.start({
      numServers,
      numClients: 1,
      serverProgram: programArguments('server'),
      // A request that waits for any of these timers waits too long.
      settings: {
        leaderElection: { timeout, timeoutOffset: timeout },
        fd: { pullInterval: timeout },
        clientRequestTimeout: timeout,
      },
    });
    onTestFinished(() => cluster.stop());
    const ids = [...cluster.config.servers.keys()];
    const ready = (id: number): Promise<true> =>
      cluster.waitFor(
        `the readiness of server ${id}`,
        60_000,
        async () => (await cluster.isReady(id)) || undefined,
      );
    for (const id of ids) await ready(id);
    const store = await connect(cluster.config, { clientIds: [], requestTimeoutMilliseconds: 30_000 });
    onTestFinished(() => store.close());
    await Promise.all(Array.from({ length: users }, (_, user) => store.put(`counter${user}`, '0')));

    let isRunning = true;
    let requests = 0;
    let longestMilliseconds = 0;
    const timed = async <T>(request: Promise<T>): Promise<T> => {
      const start = performance.now();
      const answer = await request;
      requests += 1;
      longestMilliseconds = Math.max(longestMilliseconds, performance.now() - start);
      return answer;
    };
    // A write that is lost or applied twice breaks its user's count. Some users pause, and so miss the redirects.
    const count = async (user: number): Promise<void> => {
      for (let value = 0; isRunning; value += 1) {
        expect(await timed(store.compareAndSet(`counter${user}`, `${value}`, `${value + 1}`))).toBe(true);
        expect(await timed(store.get(`counter${user}`))).toBe(`${value + 1}`);
        if (user % 4 === 0) await new Promise((resolve) => setTimeout(resolve, 10 * user));
      }
    };
    const restart = async (id: number): Promise<void> => {
      const before = await cluster.leader();
      const start = performance.now();
      expect(await cluster.stopServer(id)).toBe(0);
      expect(performance.now() - start).toBeLessThan(electionMilliseconds);
      cluster.startServer(id);
      await ready(id);
      expect((await cluster.leader()).term).toBe(before.term + (before.id === id ? 1 : 0));
    };
    const restartAll = async (): Promise<void> => {
      for (const id of ids) await restart(id);
      // The worst order: each successor has just been restarted itself.
      for (let round = 0; round < 3; round += 1) await restart((await cluster.leader()).id);
    };
    const load = Array.from({ length: users }, (_, user) => count(user));
    await Promise.all([...load, restartAll().finally(() => (isRunning = false))]);

    process.stdout.write(
      `${numServers} servers: ${requests} requests, the longest ${longestMilliseconds.toFixed(0)} ms\n`,
    );
    expect(longestMilliseconds).toBeLessThan(electionMilliseconds);
  },
);
