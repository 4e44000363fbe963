import { Socket } from 'node:net';
import { expect, it, vi } from 'vitest';
import { Lobby } from '../../../../runtime/net/tls/lobby.ts';

it("a pause of the process does not use up a visitor's time for its handshake", () => {
  let now = 0;
  let sweep = (): void => undefined;
  const clock = {
    nowMilliseconds: () => now,
    setTimer: (_delay: number, action: () => void) => {
      sweep = action;
      return { cancel: () => undefined };
    },
  };
  const onDropped = vi.fn();
  new Lobby(clock, { timeoutMilliseconds: 5_000, onDropped }).enter(new Socket());
  const runFor = (milliseconds: number, stepMilliseconds: number): void => {
    for (const end = now + milliseconds; now < end; sweep()) now += stepMilliseconds;
  };
  runFor(60_000, 60_000);
  runFor(4_900, 50);
  expect(onDropped).not.toHaveBeenCalled();
  runFor(50, 50);
  expect(onDropped).toHaveBeenCalledExactlyOnceWith('handshakeTimeout');
});
