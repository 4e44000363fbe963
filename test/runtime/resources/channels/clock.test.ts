import { expect, it } from 'vitest';
import { newClock } from '../../../../runtime/index.ts';
import { Harness, resourceSuite } from '../../../../runtime/testing/index.ts';

resourceSuite(
  it,
  'a clock',
  { reads: 'value', writes: 'none', indexable: false, afterClose: 'error', timersWhileParked: 1 },
  () => {
    const harness = new Harness();
    // The suite waits for an hour, and expects that nothing changes.
    const resource = newClock({ environment: harness.environment, tickMilliseconds: 7_200_000 });
    return { resource, harness, samples: [1, 2] };
  },
);

it('a clock stands still within a section, follows a jump forward, and keeps going after a jump back', () => {
  const harness = new Harness();
  let offset = 5000;
  const time = Object.assign(harness.clock, {
    unixMilliseconds: () => harness.clock.nowMilliseconds() + offset,
  });
  const clock = newClock({ environment: harness.environment });
  const readings = [0, 1000, -3000].flatMap((jump) => {
    offset += jump;
    const attempt = harness.attempt();
    const first = clock.read(attempt);
    time.advance(10);
    const second = clock.read(attempt);
    attempt.commitNow();
    return [first, second];
  });
  expect(readings).toEqual([5000, 5000, 6010, 6010, 6020, 6020]);
});
