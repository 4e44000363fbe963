/** The etcd API between a scripted store and streams in memory. */
import { describe, expect, it, vi } from 'vitest';
import { clusterService } from '../../../systems/raftkvs/etcd/cluster.ts';
import { Dispatcher } from '../../../systems/raftkvs/etcd/dispatcher.ts';
import { firstWindowBytes } from '../../../systems/raftkvs/etcd/exchange.ts';
import type { Connection } from '../../../systems/raftkvs/etcd/exchange.ts';
import { prefixBytes, withPrefix } from '../../../systems/raftkvs/etcd/frames.ts';
import { kvService } from '../../../systems/raftkvs/etcd/kv.ts';
import { leaseService } from '../../../systems/raftkvs/etcd/leases.ts';
import { methods, pathOf } from '../../../systems/raftkvs/etcd/messages.ts';
import type { MethodName } from '../../../systems/raftkvs/etcd/messages.ts';
import type { Backend } from '../../../systems/raftkvs/etcd/service.ts';
import { WatchRoom } from '../../../systems/raftkvs/etcd/watch-room.ts';
import { watchService } from '../../../systems/raftkvs/etcd/watch.ts';
import { mostRunningCalls } from '../../../systems/raftkvs/gateway/waiting-line.ts';
import { isReadOnly } from '../../../systems/raftkvs/protocol/operations.ts';
import type { Operation } from '../../../systems/raftkvs/protocol/operations.ts';
import type { Socket } from '../../../systems/raftkvs/server/security.ts';
import { eventually, settle, stopTheClock } from '../../waiting.ts';
import { silentLogger } from './cluster.ts';
import { fillRoom, newLine, otherClaim } from './full-line.ts';

function portOf(
  answer: (operation: Operation) => unknown = () => new Promise(() => undefined),
  limitBytes = 10_000,
) {
  const view = { leader: 1 as number | null };
  const codes: string[] = [];
  const backend = {
    server: {
      glance: () => view,
      keepTombstones: () => undefined,
      security: { authorize: () => undefined },
      recordEtcdCall: (_: string, code: string) => codes.push(code),
    },
    gateway: { withdraw: () => undefined },
    execute: (operation: Operation) => Promise.resolve(answer(operation)),
    header: (revision: number) => ({ revision }),
  } as unknown as Backend;
  const service = {
    ...kvService(backend),
    ...leaseService(backend),
    ...watchService(backend),
    ...clusterService(backend),
  };
  const line = newLine(limitBytes);
  const dispatcher = new Dispatcher(service, backend, line, {
    logger: silentLogger(),
    timeoutMilliseconds: 7_000,
  });
  const usual = newConnection();
  /** The exchange takes all that is written unless it is stalled, but stays open. */
  const open = (
    name: MethodName,
    requests: readonly object[],
    headers = {},
    connection: Connection = usual,
  ) => {
    const written: Buffer[] = [];
    const stream = { destroyed: false, allowedBytes: 0, isStalled: false };
    const unsent: (() => void)[] = [];
    const grpc = {
      ':method': 'POST',
      ':scheme': 'http',
      ':path': pathOf(name),
      'content-type': 'application/grpc',
    };
    const receiver = dispatcher.accept({
      connection,
      headers: new Map(Object.entries({ ...grpc, ...headers })),
      headerBytes: Object.values<string>(headers).join('').length,
      isClosed: false,
      sentBytes: 0,
      respond: () => undefined,
      end: () => undefined,
      allow: (bytes) => (stream.allowedBytes = bytes),
      write: (parts, onSent) => {
        written.push(...parts);
        if (onSent === undefined) return;
        if (stream.isStalled) unsent.push(onSent);
        else queueMicrotask(onSent);
      },
      reset: () => (stream.destroyed = true),
    });
    for (const request of requests)
      receiver.onData(withPrefix(methods[name].request.encode(request, prefixBytes)));
    const responses = () =>
      written.map((frame) => methods[name].response.decode(frame.subarray(prefixBytes)));
    return { stream, receiver, written, unsent, responses };
  };
  const call = async (...parts: Parameters<typeof open>) => {
    const opened = open(...parts);
    await settle();
    return opened;
  };
  return { view, codes, backend, service, line, dispatcher, call, open, connection: usual };
}

function newConnection() {
  const connection = {
    socket: {} as Socket,
    close: () => undefined,
    isThrottled: false,
    throttle: (isOn: boolean): void => void (connection.isThrottled = isOn),
  };
  return connection;
}

function page(revision: number, more: boolean, value = ''): object {
  const pairs = [{ key: 'a', value, created: 1, modified: 1, version: 1, lease: '' }];
  return { kind: 'pairs', revision, count: 2, more, pairs };
}

describe('a call of the etcd API', () => {
  it('needs the role write exactly if it changes the store', () => {
    const writes = Object.entries(portOf().service).filter(([, { role }]) => role === 'write');
    expect(
      writes
        .map(([name]) => name)
        .sort()
        .join(),
    ).toBe('Compact,DeleteRange,LeaseGrant,LeaseKeepAlive,LeaseRevoke,Put');
  });

  it('holds its memory until its stream closes', async () => {
    const { call, codes, line } = portOf(() => page(1, false, 'x'.repeat(200_000)));
    const first = await call('Range', [{ key: 'a' }]);
    const second = await call('Range', [{ key: 'a' }]);
    expect(codes).toEqual(['OK']);
    first.receiver.onClose();
    await settle();
    expect(codes).toEqual(['OK', 'OK']);
    second.receiver.onClose();
    expect(line.isIdle).toBe(true);
  });

  it('holds no old state of the store while it waits with a serializable range', async () => {
    const { call, line, view, backend } = portOf();
    view.leader = null;
    let present = 1;
    const reads = {
      missingOperators: [],
      latest: () => Promise.resolve(present),
      execute: (_: Operation, state: number) => Promise.resolve(page(state, false, 'x'.repeat(200_000))),
    };
    Object.assign(backend.server, { localReads: () => reads });
    const free = fillRoom(line);
    const { written } = await call('Range', [{ key: 'a', serializable: true }]);
    present = 2;
    free();
    await settle();
    const response = methods.Range.response.decode(Buffer.concat(written).subarray(prefixBytes));
    expect(response.header?.revision).toBe(2);
  });

  it('leaves the line when it is cancelled', async () => {
    const { call, line } = portOf(() => page(1, false, 'x'.repeat(200_000)));
    const free = fillRoom(line);
    (await call('Range', [{ key: 'a' }])).receiver.onClose();
    await settle();
    free();
    expect(line.isIdle).toBe(true);
  });

  it('is broken off if it is refused while unread refusals hold many large headers', () => {
    const { open, line, connection } = portOf();
    line.accountOf(connection.socket).requests.add(1e6);
    const refuse = (): ReturnType<typeof open> => open('Range', [], { long: 'x'.repeat(16_384) });
    const calls = Array.from({ length: 513 }, refuse);
    expect(calls.findIndex(({ stream }) => stream.destroyed)).toBe(512);
    for (const { receiver } of calls) receiver.onClose();
    expect(refuse().stream.destroyed).toBe(false);
  });

  it('waits for a place, in turn with other connections, and only until its deadline', async () => {
    const advance = stopTheClock();
    const keys: unknown[] = [];
    const { line, open, codes } = portOf(
      (operation) => page(keys.push('key' in operation && operation.key), false),
      1_000_000,
    );
    for (let count = 1; count < mostRunningCalls; count += 1) otherClaim(line).tryTake('write');
    for (const key of 'abc') open('Put', [{ key }]);
    open('Put', [{ key: 'late' }], { 'grpc-timeout': '1H' });
    open('Put', [{ key: 'cancelled' }]).receiver.onClose();
    open('Put', [{ key: 'other' }], {}, newConnection());
    advance(3_600_001);
    await expect.poll(() => codes.length).toBe(6);
    expect(keys).toEqual(['a', 'b', 'other', 'c']);
  });

  it('waits with a large response while its connection has many unread ones', async () => {
    const { open, codes } = portOf(() => page(1, false, 'x'.repeat(1_000_000)), 20_000_000);
    const calls = new Set(Array.from({ length: 30 }, () => open('Range', [{ key: 'a' }])));
    while (codes.length < 30) {
      await settle();
      for (const call of calls) if (call.written.length > 0 && calls.delete(call)) call.receiver.onClose();
    }
    expect(new Set(codes)).toEqual(new Set(['OK']));
  });

  it('invites a few large requests at a time, each as a whole', async () => {
    const { open, codes } = portOf(() => ({ kind: 'done', revision: 1 }), 40_000_000);
    const calls = new Set(Array.from({ length: 20 }, () => open('Put', [])));
    const request = withPrefix(
      methods.Put.request.encode({ key: 'a', value: 'x'.repeat(1_048_576) }, prefixBytes),
    );
    for (const { receiver } of calls) receiver.onData(request.subarray(0, firstWindowBytes));
    const rounds: number[] = [];
    while (calls.size > 0 && rounds.length < 20) {
      const invited = [...calls].filter(
        ({ stream }) => stream.allowedBytes === request.length - firstWindowBytes,
      );
      rounds.push(invited.length);
      for (const { receiver } of invited) receiver.onData(request.subarray(firstWindowBytes));
      await settle();
      for (const call of invited) if (calls.delete(call)) call.receiver.onClose();
      await settle();
    }
    expect(rounds).toEqual([10, 10]);
    expect(new Set(codes)).toEqual(new Set(['OK']));
  });

  it('holds back a client whose small requests pile up, except during an upload that has room', () => {
    const { open, connection } = portOf(undefined, 30_000_000);
    const calls = Array.from({ length: 100 }, () => open('Put', [{ key: 'a', value: 'x'.repeat(50_000) }]));
    expect(connection.isThrottled).toBe(true);
    const request = withPrefix(
      methods.Put.request.encode({ key: 'a', value: 'x'.repeat(100_000) }, prefixBytes),
    );
    const { receiver } = open('Put', []);
    receiver.onData(request.subarray(0, firstWindowBytes));
    expect(connection.isThrottled).toBe(false);
    receiver.onData(request.subarray(firstWindowBytes));
    expect(connection.isThrottled).toBe(true);
    for (const call of calls) call.receiver.onClose();
    expect(connection.isThrottled).toBe(false);
  });

  it('takes the requests that wait for a place until memory is short, so that renewals get through', () => {
    const { open, connection } = portOf(undefined, 32_000_000);
    const send = (length: number): ReturnType<typeof open>[] =>
      Array.from({ length }, () => open('Range', [{ key: 'x'.repeat(10_000) }]));
    send(700);
    expect(connection.isThrottled).toBe(false);
    const last = send(200);
    expect(connection.isThrottled).toBe(true);
    for (const { receiver } of last) receiver.onClose();
    expect(connection.isThrottled).toBe(false);
  });

  it('is never reported as refused after its write has taken effect', async () => {
    const { call, codes, line } = portOf(() => page(1, false, 'x'.repeat(200_000)), 300_000);
    fillRoom(line);
    for (let count = 0; count < 2; count += 1) await call('Put', [{ key: 'a', prevKv: true }]);
    expect(codes).toEqual(['OK', 'UNAVAILABLE']);
  });

  it('is reset if its client takes over a minute to send the request, or to take the end', async () => {
    const advance = stopTheClock();
    const { call, dispatcher } = portOf();
    const calls = [
      await call('Put', []),
      await call('Put', [{ key: '' }]),
      await call('Put', [{ key: 'a' }]),
      await call('LeaseKeepAlive', []),
    ];
    const resetAfter = (milliseconds: number): boolean[] => {
      advance(milliseconds);
      dispatcher.review();
      return calls.map(({ stream }) => stream.destroyed);
    };
    expect(resetAfter(59_999)).not.toContain(true);
    expect(resetAfter(2)).toEqual([true, true, false, false]);
  });

  it('is not reset while its client keeps reading, however slowly', async () => {
    const advance = stopTheClock();
    const { open, dispatcher } = portOf(() => page(1, false, 'x'.repeat(1_000_000)));
    const { stream, unsent } = open('Range', [{ key: 'a' }]);
    stream.isStalled = true;
    await settle();
    for (let slices = 0; slices < 4; slices += 1) {
      advance(59_000);
      dispatcher.review();
      unsent.pop()?.();
    }
    expect(stream.destroyed).toBe(false);
    advance(61_000);
    dispatcher.review();
    expect(stream.destroyed).toBe(true);
  });

  it('may open a stream that requires a leader while its server starts', async () => {
    const advance = stopTheClock();
    const { call, dispatcher, view, codes } = portOf();
    view.leader = null;
    for (const [milliseconds, ended] of [
      [14_999, 0],
      [2, 2],
    ] as const) {
      advance(milliseconds);
      dispatcher.review();
      await call('Watch', [], { hasleader: 'true' });
      expect(codes).toHaveLength(ended);
    }
  });

  it('outlasts an election of three seconds, and a longer one unless it requires a leader', async () => {
    const advance = stopTheClock();
    const { call, dispatcher, view, codes } = portOf();
    for (const headers of [{ hasleader: 'true' }, {}]) await call('LeaseKeepAlive', [], headers);
    const ended = [9_000, 2_999, 2].map((milliseconds) => {
      advance(milliseconds);
      dispatcher.review();
      view.leader = null;
      return codes.join();
    });
    expect(ended).toEqual(['', '', 'UNAVAILABLE']);
  });
});

describe.each([
  ['DeleteRange', { key: 'a', rangeEnd: 'z', prevKv: true }],
  ['Txn', { success: [{ requestPut: { key: 'b' } }, { requestRange: { key: 'a', rangeEnd: 'z' } }] }],
  ['Txn', { success: [...'abcdefghi'].map((key) => ({ requestPut: { key, prevKv: true } })) }],
] as const)('a %s that writes and may return many pairs (case %#)', (name, request) => {
  function resultOf(operation: Operation, value: string): object {
    if (operation.op !== 'txn')
      return page(1, false, 'key' in operation && operation.key === 'a' ? value : '');
    return {
      kind: 'txn',
      revision: 1,
      ok: true,
      results: operation.success.map((inner) => resultOf(inner, value)),
    };
  }

  /** The value of `a` has one length for reads, and another for writes. The room is full. */
  function fullPort(readLength: number, writeLength: number) {
    const write = vi.fn((operation: Operation) => resultOf(operation, 'x'.repeat(writeLength)));
    const port = portOf(
      (operation) => (isReadOnly(operation) ? resultOf(operation, 'x'.repeat(readLength)) : write(operation)),
      8_000_000,
    );
    return { ...port, write, free: fillRoom(port.line) };
  }

  it('needs no room for a small result', async () => {
    const { call, codes } = fullPort(100, 100);
    await call(name, [request]);
    expect(codes).toEqual(['OK']);
  });

  it('waits for just enough room for a large result before it takes effect', async () => {
    const { call, codes, write, free } = fullPort(200_000, 200_000);
    for (let count = 0; count < 4; count += 1) await call(name, [request]);
    expect(write).not.toHaveBeenCalled();
    free();
    await settle();
    expect(write).toHaveBeenCalledTimes(4);
    expect(codes).toEqual(['OK', 'OK', 'OK', 'OK']);
  });

  it('moves grown results to the spool while its client is slow', async () => {
    const { open, codes, line, free } = fullPort(100, 1_000_000);
    free();
    const calls: ReturnType<typeof open>[] = [];
    for (let count = 0; count < 16; count += 1) {
      const opened = open(name, [request]);
      opened.stream.isStalled = true;
      calls.push(opened);
      await eventually(() => codes.length > count && line.room.usedBytes < 3_000_000);
    }
    expect(codes).toEqual(calls.map(() => 'OK'));
    for (const { receiver } of calls) receiver.onClose();
    await eventually(() => line.isIdle);
  });

  it('stays within the memory of the server if its result has grown', async () => {
    const { call, codes, free } = fullPort(200_000, 9_000_000);
    free();
    for (let count = 0; count < 2; count += 1) await call(name, [request]);
    expect(codes).toEqual(['OK', 'UNAVAILABLE']);
  });
});

describe('a write behind the request for a watch', () => {
  it.each([
    ['Put', { key: 'a' }],
    ['DeleteRange', { key: 'a' }],
    ['Txn', { success: [{ requestPut: { key: 'a' } }] }],
    ['LeaseRevoke', {}],
  ] as const)(
    'waits until the watches of its connection have read their start: %s',
    async (name, request) => {
      const execute = vi.fn(() => new Promise(() => undefined));
      const { open, call, backend } = portOf(execute);
      const failRead: ((error: Error) => void)[] = [];
      Object.assign(backend.gateway, { run: () => new Promise((_, reject) => failRead.push(reject)) });
      open(
        'Watch',
        [5, 0, 0].map((startRevision) => ({ createRequest: { key: 'a', startRevision } })),
      );
      open(name, [request]);
      await call(name, [request], {}, newConnection());
      for (const fail of failRead.slice(1)) {
        expect(execute).toHaveBeenCalledTimes(1);
        fail(new Error('no answer'));
        await settle();
      }
      expect(execute).toHaveBeenCalledTimes(2);
    },
  );
});

describe('a range of several pages', () => {
  async function read(results: object[], revision = 0) {
    const asked: Operation[] = [];
    const { call, codes } = portOf((operation) => results[asked.push(operation) - 1]);
    await call('Range', [{ key: 'a', rangeEnd: 'z', revision }]);
    return { asked, code: codes[0] };
  }

  it('keeps the revision that the caller names, or else that of its first page', async () => {
    const revisionsAt = async (revision: number) =>
      (await read([page(7, true), page(8, true), page(9, false)], revision)).asked.map(
        (operation) => 'revision' in operation && operation.revision,
      );
    expect(await revisionsAt(0)).toEqual([0, 7, 7]);
    expect(await revisionsAt(3)).toEqual([3, 3, 3]);
  });

  it.each([0, 4])(
    'starts again if a new leader lacks its revision, with sort target %i',
    async (sortTarget) => {
      const counted = sortTarget === 0 ? [] : [{ ...page(7, false), count: 10_000 }];
      const results = [
        ...counted,
        page(7, true, 'old'),
        { kind: 'error', error: 'compacted' },
        page(9, false, 'new'),
      ];
      const { call } = portOf(() => results.shift());
      const { written } = await call('Range', [
        { key: 'a', rangeEnd: 'z', sortTarget, sortOrder: 1, limit: sortTarget === 0 ? 0 : 1 },
      ]);
      const response = methods.Range.response.decode(Buffer.concat(written).subarray(prefixBytes));
      expect(response).toMatchObject({ kvs: [{ value: 'new' }], more: false });
    },
  );

  it('is unavailable if a revision that the caller has not named is compacted three times', async () => {
    const results = [page(7, true), { kind: 'error', error: 'compacted' }];
    expect([await read([...results, ...results, ...results]), await read(results, 3)]).toMatchObject([
      { code: 'UNAVAILABLE' },
      { code: 'OUT_OF_RANGE' },
    ]);
  });

  it.each([0, 4])(
    'may exceed the memory for all calls, in short parts, with sort target %i',
    async (sortTarget) => {
      const counted = sortTarget === 0 ? [] : [{ ...page(7, false), count: 10_000 }];
      const results = [...counted, ...[true, true, false].map((more) => page(7, more, 'x'.repeat(300_000)))];
      const { call, line } = portOf(() => results.shift());
      const { written, receiver } = await call('Range', [
        { key: 'a', rangeEnd: 'z', sortTarget, sortOrder: 1 },
      ]);
      expect(methods.Range.response.decode(Buffer.concat(written).subarray(prefixBytes)).kvs).toHaveLength(3);
      expect(Math.max(...written.map(({ length }) => length))).toBeLessThan(600_000);
      receiver.onClose();
      expect(line.isIdle).toBe(true);
    },
  );

  it('asks for fewer keys if a page is too large', async () => {
    expect(await read([{ kind: 'error', error: 'too large' }, page(7, false)])).toMatchObject({
      code: 'OK',
      asked: [{ limit: 1_024 }, { limit: 64 }],
    });
  });
});

it('an overdue lease has the time 0, because a negative one means that it is gone', async () => {
  const { call } = portOf(() => ({ kind: 'lease', revision: 1, ttl: 5, at: 0, keys: [] }));
  const { responses } = await call('LeaseTimeToLive', [{ id: '00000000000000ab' }]);
  expect(responses()).toMatchObject([{ ttl: 0, grantedTtl: 5 }]);
});

it('the keys of all watches have a limit, and a cancelled watch makes room', () => {
  const room = new WatchRoom({ watches: 9, keyCharacters: 10, unreadBytes: 0, stuckMilliseconds: 1 });
  expect([6, 5, 4].map((characters) => room.enter(characters))).toEqual([true, false, true]);
  room.leave(6);
  expect(room.enter(6)).toBe(true);
});
