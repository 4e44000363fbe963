import { describe, expect, it } from 'vitest';
import { Control, newControlMemory } from '../../../checker/parallel/control.ts';

function pair(): readonly [Control, Control] {
  const memory = newControlMemory(2);
  const controls = [new Control(memory, 0), new Control(memory, 1)] as const;
  for (const control of controls) control.join();
  return controls;
}

describe('worker synchronisation', () => {
  it('a worker still receives promised states after a stop', () => {
    const [giver, receiver] = pair();
    const awaited = receiver.waitingForWork(0);
    expect(giver.promise()).toBe(1);
    giver.stop();
    expect(receiver.waitFor(awaited, 0)).toBeUndefined();
    giver.fulfil(1);
    expect(receiver.waitFor(awaited, 0)).toBe('take');
  });

  it('a stop wakes a worker that was promised nothing', () => {
    const [other, waiting] = pair();
    const awaited = waiting.waitingForWork(0);
    other.stop();
    expect(waiting.waitFor(awaited, 0)).toBe('end');
  });
});

describe('a level that is too small to share', () => {
  it('an idle worker sleeps through it, and can be given states later', () => {
    const [busy, idle] = pair();
    const awaited = idle.waitingForWork(0);
    expect(busy.descendAlone(Infinity)).toBe(true);
    expect(busy.level).toBe(2);
    expect(idle.waitFor(awaited, 0)).toBeUndefined();
    busy.fulfil(busy.promise());
    expect(idle.waitFor(awaited, 0)).toBe('take');
  });

  it('a worker cannot start it alone while another has states', () => {
    const [first, second] = pair();
    expect(first.descendAlone(Infinity)).toBe(false);
    second.waitingForWork(1);
    expect(first.descendAlone(Infinity)).toBe(false);
    expect(first.level).toBe(1);
  });

  it('a worker cannot reach the depth limit alone', () => {
    const [busy, idle] = pair();
    idle.waitingForWork(0);
    expect([busy.descendAlone(3), busy.descendAlone(3)]).toEqual([true, false]);
  });
});
