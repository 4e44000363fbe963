import { createHook } from 'node:async_hooks';
import crypto, { pbkdf2, randomUUID } from 'node:crypto';
import type { AsyncHook } from 'node:async_hooks';
import { EventEmitter, once } from 'node:events';
import { connect, createServer } from 'node:net';
import type { AddressInfo } from 'node:net';
import { uptime } from 'node:os';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { runInNewContext } from 'node:vm';
import * as zlib from 'node:zlib';
import { simulate } from 'mpcal-ts/testing';
import type { World } from 'mpcal-ts/testing';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { afterOneStep, failureOf, quiet } from './hosts.ts';

const forever = { milliseconds: Infinity };
const run = (scenario: (world: World) => unknown): Promise<void> => simulate(quiet, afterOneStep(scenario));
const idle = (): undefined => undefined;

type Wait = () => PromiseLike<unknown>;
const text = 'abc'.repeat(20_000);

/** Each job resolves to a value that does not depend on where it runs. */
const jobs: Record<string, Wait> = {
  gzip: () => promisify(zlib.gzip)(text).then(promisify(zlib.gunzip)).then(String),
  'a broken archive': () => promisify(zlib.gunzip)(text).catch(String),
  'zlib streams': () =>
    buffer(Readable.from([text, text]).pipe(zlib.createDeflate()).pipe(zlib.createInflate())).then(String),
  CompressionStream: () => buffer(new Blob(['a', 'b']).stream().pipeThrough(new CompressionStream('gzip'))),
  brotli: () => promisify(zlib.brotliCompress)('abc'),
  pbkdf2: () => promisify(pbkdf2)('a', 'b', 100, 8, 'sha256'),
  scrypt: () => new Promise((done) => crypto.scrypt('a', 'b', 8, { N: 16 }, (_, key) => done(key))),
  'crypto.subtle': () => crypto.subtle.digest('SHA-256', Buffer.from(text)).then((sum) => Buffer.from(sum)),
  'a generated key': () =>
    promisify(crypto.generateKeyPair)('ed25519').then(({ publicKey }) => publicKey.type),
};

/** The scenario calls each entry once, and a host then waits with its result again and again. */
const waits: Record<string, (world: World) => Wait> = {
  'world.sleep': (world) => () => world.sleep(1),
  'world.until': (world) => () => world.until(() => world.random() < 0.7),
  "a promise of the scenario's": (world) => {
    const next = (): Promise<void> => world.sleep(1).then(() => void (tick = next()));
    let tick = next();
    return () => tick;
  },
  'its own promise, which the scenario rejects': (world) => {
    const waiters: (() => void)[] = [];
    void world.until(() => (waiters.splice(0).forEach((reject) => reject()), false));
    return () => new Promise((_, reject) => waiters.push(reject)).catch(idle);
  },
  'a race': (world) => () => Promise.race([world.sleep(1), world.sleep(5)]),
  'a call to another node': (world) => {
    const database = world.start('database', idle);
    return () => database.call(() => world.sleep(1));
  },
  gzip: () => () => promisify(zlib.gzip)('a'),
  'crypto.subtle': () => () => crypto.subtle.digest('SHA-256', Buffer.from('a')),
};

describe('a host runs no code while it is paused or dead', () => {
  it.each(Object.entries(waits))('if it waits for %s', (_, newWait) =>
    run(async (world) => {
      const wait = newWait(world);
      let rounds = 0;
      const host = world.start('host', async () => {
        for (;;) {
          await wait();
          rounds += 1;
        }
      });
      const roundsDuring = async (stop: () => unknown): Promise<number> => {
        const start = rounds;
        await world.until(() => rounds > start);
        await stop();
        const before = rounds;
        await world.sleep(90);
        return rounds - before;
      };
      expect(await roundsDuring(() => host.fault('pause', { milliseconds: 100 }))).toBe(0);
      expect(await roundsDuring(() => host.crash(forever))).toBe(0);
    }),
  );

  it('not even a finally block, or the callback of a job', () =>
    run(async (world) => {
      const ran: string[] = [];
      const host = world.start('host', idle);
      await host.call(() => {
        void world.sleep(1).finally(() => ran.push('finally'));
        pbkdf2('a', 'b', 1, 8, 'sha256', () => ran.push('pbkdf2'));
        zlib
          .createGzip()
          .end('a')
          .on('data', () => ran.push('gzip'));
      });
      await host.crash(forever);
      await world.sleep(50);
      expect(ran).toEqual([]);
    }));

  it('not even a listener, which hears of an event after the pause', () =>
    run(async (world) => {
      const bus = new EventEmitter();
      const heard = [] as string[];
      const host = world.start('host', () => bus.on('news', (news: string) => heard.push(news)));
      await host.result();
      host.fault('pause', { milliseconds: 10 });
      bus.emit('news', 'during the pause');
      expect(heard).toEqual([]);
      await world.sleep(20);
      await host.crash(forever);
      bus.emit('news', 'after the crash');
      expect(heard).toEqual(['during the pause']);
    }));

  it('but a node that it has called or started carries on', () =>
    run(async (world) => {
      const database = world.start('database', () => [] as string[]);
      const host = world.start('host', idle);
      const child = await host.call(() => {
        void database.call((rows) => world.sleep(10).then(() => rows.push('a')));
        return world.start('child', () => world.sleep(10).then(() => 'up'));
      });
      await host.crash(forever);
      await world.sleep(50);
      expect([await database.result(), await child.result()]).toEqual([['a'], 'up']);
    }));

  it('and the report of a stuck run names a stand-in that stopped with it', async () => {
    const scenario = afterOneStep(async (world) => {
      const host = world.start('host', idle);
      const [unlocked] = await host.call(() => [world.sleep(10).then(idle)]);
      await Promise.all([host.crash(forever), unlocked]);
    });
    const { message } = await failureOf({ ...quiet, progressMilliseconds: 100 }, scenario);
    expect(message).toContain('host has crashed in world.sleep');
  });

  it('except for real work that it has started for others, such as that of a test runner', async () => {
    let reply = idle as () => void;
    const replied = new Promise<void>((resolve) => (reply = resolve));
    const pending: Promise<string>[] = [];
    await run((world) => world.start('host', () => pending.push(replied.then(() => 'done'))).result());
    setImmediate(reply);
    expect(await Promise.all(pending)).toContain('done');
  });
});

describe('a rejection belongs to the creator of the promise', () => {
  const rejectedByScenario = (isDead: boolean) =>
    afterOneStep(async (world) => {
      const host = world.start('host', () => {
        let reject: (error: Error) => void = idle;
        void new Promise((_, fail) => (reject = fail));
        return reject;
      });
      const reject = await host.result();
      if (isDead) await host.crash(forever);
      reject(new Error('connection lost'));
      await world.sleep(1);
    });

  it('so nobody hears of it if that host is dead', () => simulate(quiet, rejectedByScenario(true)));

  it('so it fails that host if it is alive', async () => {
    expect(await failureOf(quiet, rejectedByScenario(false))).toMatchObject({ code: 'NODE_FAILED' });
  });
});

it('a runtime whose async hooks see no promises is refused', async () => {
  const enable = vi.spyOn(Object.getPrototypeOf(createHook({})) as AsyncHook, 'enable').mockReturnThis();
  await expect(run(idle).finally(() => enable.mockRestore())).rejects.toMatchObject({
    code: 'SIMULATION_UNSUPPORTED',
  });
  await run(idle);
});

describe('the thread pool', () => {
  it('gives the real results, in an order that depends only on the seed', async () => {
    const expected = await Promise.all(Object.values(jobs).map(async (job) => job()));
    const orders = new Map<number, Set<string>>();
    await run(async (world) => {
      const order: string[] = [];
      const all = (): Promise<unknown[]> =>
        Promise.all(
          Object.entries(jobs).map(([name, job]) => job().then((result) => (order.push(name), result))),
        );
      expect(await world.start('host', all).result()).toEqual(expected);
      orders.set(world.seed, (orders.get(world.seed) ?? new Set<string>()).add(order.join()));
    });
    expect([...orders.values()].map(({ size }) => size)).toEqual([1, 1]);
    expect(orders.get(0)).not.toEqual(orders.get(1));
  });

  it('is not needed for synchronous calls', () =>
    run(() => {
      expect(crypto.pbkdf2Sync('a', 'b', 1, 8, 'sha256')).toHaveLength(8);
      expect(() => zlib.gunzipSync('abc')).toThrow('incorrect header check');
    }));
});

describe('something that was opened before the run fails it with REAL_WORLD', () => {
  const failureIn = (host: () => unknown) =>
    failureOf(
      quiet,
      afterOneStep((world) => world.start('host', host).result()),
    );

  it('a socket', async () => {
    const server = createServer((socket) => socket.on('error', idle).pipe(socket)).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const socket = connect((server.address() as AddressInfo).port, '127.0.0.1');
    onTestFinished(() => void (socket.destroy(), server.close()));
    await once(socket, 'connect');
    const { code, message } = await failureIn(() => (socket.write('query'), once(socket, 'data')));
    expect(code).toBe('REAL_WORLD');
    expect(message).toMatch(/host wrote to a real socket.*\n.*sandbox\.test\.ts/u);
  });

  it('a zlib stream', async () => {
    const stream = zlib.createGzip();
    expect(await failureIn(() => buffer(stream.end('a')))).toMatchObject({ code: 'REAL_WORLD' });
  });
});

describe('a clock follows virtual time', () => {
  const format = new Intl.DateTimeFormat('en', {
    dateStyle: 'medium',
    timeStyle: 'medium',
    hourCycle: 'h23',
  });
  const timesOfDay: Record<string, () => number> = {
    'Date.now': () => Date.now(),
    'new Date': () => new Date().getTime(),
    'a subclass of Date': () => new (class extends Date {})().getTime(),
    'Date()': () => Date.parse(Date()),
    format: () => Date.parse(format.format()),
    formatToParts: () => Date.parse(format.formatToParts().reduce((all, { value }) => all + value, '')),
  };
  const monotonic: Record<string, () => number> = {
    'performance.now': () => performance.now(),
    'process.uptime': () => 1000 * process.uptime(),
    'process.hrtime': () => process.hrtime([-1, 5]).reduce((seconds, rest) => 1000 * seconds + rest / 1e6),
    'process.hrtime.bigint': () => Number(process.hrtime.bigint()) / 1e6,
    'os.uptime': () => 1000 * uptime(),
  };

  it('and only the time of day jumps', () =>
    run(async (world) => {
      const host = world.start('host', idle);
      const clocks = Object.entries({ ...timesOfDay, ...monotonic });
      const before = await host.call(() => clocks.map(([, read]) => read()));
      host.fault('clockJump', { ...forever, size: 60_000 });
      await world.sleep(2_000);
      const elapsed = await host.call(() =>
        clocks.map(([name, read], index) => [name, Math.round(read() - (before[index] ?? 0))]),
      );
      expect(elapsed).toEqual(clocks.map(([name]) => [name, name in timesOfDay ? 62_000 : 2_000]));
    }));

  it('and the uptime starts again after a crash', () =>
    run(async (world) => {
      const host = world.start('host', () => [
        performance.now(),
        Math.floor(performance.timeOrigin) - Date.now(),
      ]);
      await host.crash({ milliseconds: 500 });
      expect(await host.result()).toEqual([0, 0]);
    }));

  it('and a busy wait ends', () =>
    run(() => {
      const end = Date.now() + 20;
      while (Date.now() < end);
    }));

  it('and dates stay ordinary', () =>
    run(() => {
      expect(new Date(5).getTime()).toBe(5);
      expect(new Date()).toBeInstanceOf(Date);
      expect(new Date().constructor).toBe(Date);
      expect(new Date().getUTCFullYear()).toBe(2030);
    }));

  it('only inside the simulation', async () => {
    const years = new Set<number>();
    await simulate({ ...quiet, onRun: () => years.add(new Date().getFullYear()) }, afterOneStep(idle));
    expect([...years]).toEqual([runInNewContext('new Date().getFullYear()')]);
  });
});

describe('random numbers', () => {
  const sources: Record<string, () => unknown> = {
    'Math.random': () => Math.random(),
    randomUUID: () => randomUUID(),
    'webcrypto.randomUUID': () => globalThis.crypto.randomUUID(),
    getRandomValues: () => crypto.getRandomValues(new Uint32Array(2)),
    randomBytes: () => crypto.randomBytes(8).join(),
    'randomBytes with a callback': async () => (await promisify(crypto.randomBytes)(8)).join(),
    randomFill: () => new Promise((done) => crypto.randomFill(new Uint8Array(8), (_, bytes) => done(bytes))),
    randomInt: () => crypto.randomInt(2 ** 40),
  };

  it('repeat for a seed, and differ between seeds, nodes and lives', async () => {
    const draws: string[][] = [];
    const host = (): Promise<string[]> =>
      Promise.all(Object.entries(sources).map(async ([name, draw]) => `${name} ${String(await draw())}`));
    await run(async (world) => {
      const a = world.start('a', host);
      const b = world.start('b', host);
      const first = [...(await a.result()), ...(await b.result())];
      await a.crash();
      draws.push([...first, ...(await a.result())]);
    });
    const [zero = [], zeroAgain, one = []] = draws;
    expect(zeroAgain).toEqual(zero);
    expect(new Set([...zero, ...one]).size).toBe(6 * Object.keys(sources).length);
  });

  it('keep to their arguments', () =>
    run(() => {
      expect(randomUUID()).toMatch(/^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/u);
      expect(new Set(Array.from({ length: 50 }, () => crypto.randomInt(-1, 2)))).toEqual(new Set([-1, 0, 1]));
      expect([...crypto.randomFillSync(new Uint32Array(4), 1, 2)].map(Boolean)).toEqual([
        false,
        true,
        true,
        false,
      ]);
      expect(() => crypto.randomInt(0)).toThrow('out of range');
    }));
});
