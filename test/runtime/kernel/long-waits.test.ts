/** A step that waits long for a fair branch delays its other branches, so the node says so. */
import { expect, it } from 'vitest';
import { BLOCKED, DONE } from './archetypes.ts';
import { setUp } from './slow-world.ts';

/** Starts a loop in which one branch beats, and the other awaits a text that its file never has. */
function startLoop(readMilliseconds: number, isFair: boolean): ReturnType<typeof setUp> {
  const world = setUp();
  const files = world.slowFiles(readMilliseconds);
  const heartbeat = world.slowVariable(50);
  world.startBody((iface) => {
    if (iface.choose(0, 2, isFair) === 0) return iface.readAt(files, 'flag') === 'set' ? DONE : BLOCKED;
    return iface.write(heartbeat, 0) ? 0 : BLOCKED;
  });
  return world;
}

it('warns once if a false fair branch delays the other by seconds', async () => {
  const { pass, warnings } = startLoop(3_000, true);
  await pass(60_000);
  expect(warnings).toMatchObject([{ code: 'SLOW_BRANCH' }]);
  expect(warnings[0]?.message).toMatch(/has waited 1600 ms .* a process of their own, or remove @fair/u);
});

it.each([
  ['waits below a second', 400, true],
  ['a plain branch, whose waits stay short', 3_000, false],
])('does not warn of %s', async (_, readMilliseconds, isFair) => {
  const { pass, warnings } = startLoop(readMilliseconds, isFair);
  await pass(60_000);
  expect(warnings).toEqual([]);
});

it('does not blame a short wait for the time that a busy event loop has taken', async () => {
  const { time, pass, warnings } = startLoop(80, true);
  await pass(60);
  time.advance(5_000);
  await pass(100);
  expect(warnings).toEqual([]);
});

it('warns too if the wait ends with the awaited branch', async () => {
  const { pass, slowFiles, slowVariable, startBody, warnings } = setUp();
  const files = slowFiles(1_500);
  const heartbeat = slowVariable(50);
  const run = startBody((iface) => {
    if (iface.choose(0, 2, true) === 0) return iface.readAt(files, 'flag') === undefined ? BLOCKED : DONE;
    return iface.write(heartbeat, 0) ? 0 : BLOCKED;
  });
  await pass(60_000);
  expect(run.outcome).toBe('done');
  expect(warnings).toMatchObject([{ code: 'SLOW_BRANCH' }]);
});
