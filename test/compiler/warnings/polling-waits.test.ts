import { expect, it } from 'vitest';
import { check, Source } from '../../../compiler/index.ts';
import { testNode, settle } from '../../runtime/node/fixtures.ts';
import type { Factory } from '../../runtime/node/fixtures.ts';
import { newClock, newMemoryStorage, nodeEnvironment } from '../../../runtime/index.ts';
import { ManualClock } from '../../../runtime/testing/index.ts';
import { load, spec } from '../emit/harness.ts';

const specWith = (body: string): string =>
  spec(
    `${body.includes('Pause') ? 'procedure Pause(ref time) { pause: await time * time > 99; return; }' : ''}
     archetype A(ref clock, ref other, ref api) variables x = 99; { wait: ${body} }
     process (P = 1) == instance A(NewClock(1), NewClock(1), NewEndpoint({1}, 1))
       mapping @1 via Clock mapping @2 via Clock mapping @3 via Endpoint;`,
    { extends: 'Integers, TLC, Resources' },
  );

it.each([
  ['await clock * x > 999;', 'no deadline follows'],
  ['await clock = x;', 'no deadline follows'],
  ['call Pause(ref clock);', 'no deadline follows'],
  ['if (clock * x > 0) { x := api.request; }', 'no deadline follows'],
  ['await clock % 2000 = 0;', 'one millisecond'],
  ['await clock + other > x;', 'two clocks'],
  ['await clock > RandomElement({x});', 'effects'],
  ['await clock >= x;', undefined],
  ['await (clock \\div 3600000) % 24 \\in {9, 17};', undefined],
  ['with (c = api) { if (clock * x > 0) { api := [id |-> c.id, reply |-> 1]; } }', undefined],
])('the compiler and the node agree on whether a wait polls: %s', async (body, cause) => {
  const text = specWith(body);
  const { diagnostics } = check(new Source('Spec.tla', text), { findModule: () => undefined });
  const found = diagnostics.filter(({ code }) => code === 'MP921').map(({ message }) => message);
  expect(found).toEqual(cause === undefined ? [] : [expect.stringContaining(cause)]);

  const clock = new ManualClock();
  clock.advance(1);
  const node = await testNode({ storage: newMemoryStorage(), environment: { ...nodeEnvironment(), clock } });
  const params = (): object =>
    body.includes('other') ? {} : { other: newClock({ environment: node.environment }) };
  const all = await node.instances('a', load(text)['newA'] as Factory, { params });
  await Promise.all([all.start(1), all.start(2)]);
  await settle();
  const warnings = node.warnings.map(({ message }) => message).filter((one) => one.includes('polls'));
  expect(warnings).toEqual(cause === undefined ? [] : [expect.stringMatching(/^\S+ \(Spec.tla:\d\) polls/u)]);
  expect(await all.counts()).toMatchObject(cause === undefined ? { waiting: 2 } : { running: 2 });
});
