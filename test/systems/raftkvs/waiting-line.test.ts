import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { Claim } from '../../../systems/raftkvs/gateway/claim.ts';
import { mostRunningCalls } from '../../../systems/raftkvs/gateway/waiting-line.ts';
import type { WaitingLine } from '../../../systems/raftkvs/gateway/waiting-line.ts';
import type { Socket } from '../../../systems/raftkvs/server/security.ts';
import { seededRandom } from '../../seeded-random.ts';
import { settle } from '../../waiting.ts';
import { fillRoom, newLine } from './full-line.ts';

const megabyte = 1_000_000;
const limitBytes = 20 * megabyte;

function newSocket() {
  return { bytesRead: 0, bytesWritten: 0, writableLength: 0 };
}

function callIn(line: WaitingLine, socket = newSocket(), budget: 'requests' | 'streams' = 'requests') {
  const caller = { awaitsClient: true, isBehind: false, reset: vi.fn((): void => claim.close()) };
  const claim = new Claim(line, socket as Socket, caller, budget);
  return { claim, caller, socket };
}

describe('the waiting line', () => {
  it.each([1, 2, 3])(
    'finishes all calls that grow in steps, and only one exceeds the limit (seed %i)',
    async (seed) => {
      const random = seededRandom(seed);
      const line = newLine(limitBytes);
      const sockets = Array.from({ length: 5 }, newSocket);
      const claims = Array.from({ length: 60 }, (_, n) => callIn(line, sockets[n % sockets.length]).claim);
      let finished = 0;
      let mostBytes = 0;
      const grow = async (claim: Claim): Promise<void> => {
        for (let steps = 30 * random(); steps > 0; steps -= 1) {
          const bytes = Math.ceil(2 * megabyte * random());
          await claim.read(() => Promise.resolve(bytes), Number);
          const [, ...others] = claims.map(({ roomBytes }) => roomBytes).sort((a, b) => b - a);
          mostBytes = Math.max(
            mostBytes,
            others.reduce((sum, each) => sum + each),
          );
        }
        claim.close();
        finished += 1;
      };
      for (const claim of claims) void grow(claim);
      await settle();
      expect(finished).toBe(claims.length);
      expect(mostBytes).toBeLessThanOrEqual(limitBytes);
      expect(line.isIdle).toBe(true);
    },
  );

  it('lets the call with the pass overtake the waiting calls of its own connection', () => {
    const line = newLine(limitBytes);
    const { claim, socket } = callIn(line);
    claim.tryTake(limitBytes);
    const other = vi.fn();
    const own = vi.fn();
    callIn(line, socket).claim.waitFor(limitBytes, other);
    claim.waitFor(limitBytes, own);
    expect([other.mock.calls.length, own.mock.calls.length]).toEqual([0, 1]);
  });

  it('gives the pass to the connections in turns, and not to a newcomer', async () => {
    const line = newLine(limitBytes);
    const first = callIn(line).claim;
    first.tryTake(limitBytes);
    const order: string[] = [];
    const wait = (name: string, socket = newSocket()): void => {
      const { claim } = callIn(line, socket);
      claim.waitFor(limitBytes, () => {
        order.push(name);
        claim.close();
      });
    };
    const heavy = newSocket();
    for (const name of ['a', 'b', 'c']) wait(name, heavy);
    wait('other');
    first.close();
    wait('newcomer');
    await settle();
    expect(order).toEqual(['a', 'other', 'newcomer', 'b', 'c']);
  });

  it('keeps room for others, however much one connection asks for', () => {
    const line = newLine(limitBytes);
    const heavy = newSocket();
    while (callIn(line, heavy).claim.tryTake(megabyte));
    expect(callIn(line).claim.tryTake(6 * megabyte)).toBe(true);
  });

  it('runs small calls while large ones hold all the room, and more wait than the server has places', async () => {
    const line = newLine(limitBytes);
    fillRoom(line);
    for (let count = 0; count < mostRunningCalls; count += 1) {
      const { claim } = callIn(line);
      claim.tryTake('read');
      claim.waitFor(megabyte, () => undefined);
    }
    await settle();
    const { claim } = callIn(line);
    expect([claim.tryTake('read'), claim.tryKeep(100_000)]).toEqual([true, true]);
  });

  it('gives no room to a response that must follow another, until that has left', async () => {
    const line = newLine(limitBytes);
    const first = callIn(line);
    const second = callIn(line, first.socket);
    second.caller.isBehind = true;
    const proceed = vi.fn();
    second.claim.waitFor(limitBytes, proceed);
    await settle();
    expect(first.claim.tryTake(limitBytes)).toBe(true);
    second.caller.isBehind = false;
    first.claim.close();
    await settle();
    expect(proceed).toHaveBeenCalledOnce();
  });

  it('refuses floods, but not the requests of a light connection, nor the messages of any stream', () => {
    const line = newLine(limitBytes);
    const floods = Array.from({ length: 20 }, () => callIn(line));
    for (const { claim } of floods) while (claim.tryReceive(10_000));
    expect(line.requests.usedBytes).toBeLessThan(2 * limitBytes + megabyte);
    expect(() => callIn(line).claim.receive(100_000)).toThrow('too many requests');
    expect(callIn(line).claim.tryReceive(30_000)).toBe(true);
    expect(callIn(line, floods[0]?.socket, 'streams').claim.tryReceive(megabyte)).toBe(true);
  });

  it('resets only a client that has stalled for ten seconds while another connection waits', () => {
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
    onTestFinished(() => void vi.useRealTimers());
    const line = newLine(limitBytes);
    const stalled = callIn(line);
    const slow = callIn(line);
    const running = callIn(line);
    running.caller.awaitsClient = false;
    for (const { claim } of [stalled, slow, running])
      claim.tryTake(claim === stalled.claim ? limitBytes : megabyte);
    const resetsAfter = (seconds: number): number[] => {
      for (let second = 0; second < seconds; second += 1) {
        stalled.socket.bytesRead += 100;
        slow.socket.bytesWritten += 10_000;
        vi.advanceTimersByTime(1_000);
      }
      return [stalled, slow, running].map(({ caller }) => caller.reset.mock.calls.length);
    };
    callIn(line, stalled.socket).claim.waitFor(limitBytes, () => undefined);
    expect(resetsAfter(30)).toEqual([0, 0, 0]);
    callIn(line).claim.waitFor(limitBytes, () => undefined);
    expect(resetsAfter(9)).toEqual([0, 0, 0]);
    expect(resetsAfter(1)).toEqual([1, 0, 0]);
  });
});
