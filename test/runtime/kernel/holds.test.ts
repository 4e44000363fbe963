/** A step holds a counter while it awaits a lock, whose owner in turn needs that counter. */
import * as rt from 'mpcal-ts/runtime';
import { describe, expect, it } from 'vitest';
import { archetypeOf, BLOCKED, DONE, Shared } from './archetypes.ts';
import type { Body } from './archetypes.ts';
import { setUp, spec } from './slow-world.ts';

type World = ReturnType<typeof setUp>;

/** Returns the counter's longest pause, in milliseconds. The owner's commits write to the resource that `slowOf` makes. */
async function longestPause(slowOf: (world: World, counter: Shared) => rt.Resource): Promise<number> {
  const world = setUp();
  const counter = new Shared(0);
  const lock = new Shared(0);
  const slow = slowOf(world, counter);
  const files = world.slowFiles(60);
  world.start(spec.newACount, { n: counter, pace: rt.newElectionTimer(20, 0, world.environment) });
  world.startBody((iface) => (iface.write(lock, 1) && iface.write(slow, 1) ? 0 : BLOCKED));
  world.startBody((iface) => {
    const text = iface.readAt(files, String(iface.read(counter)));
    return text !== undefined && iface.write(lock, text) ? 0 : BLOCKED;
  });
  let pause = 0;
  let longest = 0;
  for (let left = 120_000; left > 0; left -= 100) {
    const before = counter.value;
    await world.pass(100);
    pause = counter.value === before ? pause + 100 : 0;
    longest = Math.max(longest, pause);
  }
  return longest;
}

/** A nested archetype that acknowledges one request every 10 ms, and reads the counter for a commit. */
function nestedReader({ environment, scheduler }: World, counter: Shared): rt.Resource {
  const pace = rt.newElectionTimer(10, 0, environment);
  const factory: rt.NestedFactory = (requests, answers) => {
    const serve: Body = (iface) => {
      const request = iface.read(requests);
      if (request === undefined || iface.read(pace) !== true) return BLOCKED;
      const kind = rt.fieldOf(request, 'tpe') as string;
      if (kind.includes('commit') && iface.read(counter) === undefined) return BLOCKED;
      return iface.write(answers, rt.toValue({ tpe: kind.replace('req', 'ack') })) ? 0 : BLOCKED;
    };
    return [rt.newMPCalContext(1, archetypeOf('Server', { serve }))];
  };
  return rt.newNestedArchetype(factory, { scheduler });
}

/** A variable whose commit runs another archetype, which reads the counter. */
function hostReader({ scheduler, sleep }: World, counter: Shared): rt.Resource {
  const reader = archetypeOf('Reader', {
    read: (iface) => (iface.read(counter) === undefined ? BLOCKED : DONE),
  });
  const commit = () => sleep(30).then(() => rt.newMPCalContext(1, reader, rt.withScheduler(scheduler)).run());
  return Object.assign(new Shared(0), { commit });
}

describe('a hold', () => {
  it('stays short if the owner of the awaited lock needs the held variable for a nested answer', async () => {
    expect(await longestPause(nestedReader)).toBeLessThan(500);
  });

  it('stops growing if a commit of the host needs the held variable', async () => {
    expect(await longestPause(hostReader)).toBeLessThan(10_000);
  });
});
