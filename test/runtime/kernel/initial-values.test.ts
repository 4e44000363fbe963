import { expect, it, onTestFinished } from 'vitest';
import * as rt from '../../../runtime/index.ts';
import { Harness } from '../../../runtime/testing/index.ts';
import { archetypeOf, load, spec } from '../../compiler/emit/harness.ts';

it('the initial values of each process read the time of its own start', () => {
  const text = spec(`archetype A(ref clock) variables first = clock, second = clock; { a: await FALSE }
    variables time = 0;
    process (P = 1) == instance A(ref time);`);
  const archetype = archetypeOf(load(text), 'A');
  const { environment, clock: time } = new Harness();
  const clock = rt.newClock({ environment });
  const variablesAtStart = (self: number): unknown => {
    const context = rt.newMPCalContext(self, archetype, rt.ensureArchetypeRefParam('clock', clock));
    onTestFinished(() => context.close());
    void context.run();
    return context.inspect().variables;
  };
  const start = clock.now();
  expect(variablesAtStart(1)).toEqual({ first: start, second: start });
  time.advance(50);
  expect(variablesAtStart(2)).toEqual({ first: start + 50, second: start + 50 });
});
