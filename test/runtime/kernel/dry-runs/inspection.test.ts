/** What `inspect` says of a blocked section, and that it leaves the section as it was. */
import { expect, it } from 'vitest';
import { newChannel, newHashMap, newLocalSharedVariable } from '../../../../runtime/index.ts';
import type { MPCalArchetype } from '../../../../runtime/index.ts';
import { archetypesOf, Stage } from '../../../compiler/emit/time/waits.ts';

const bodies = {
  deadline: 'await clock >= 5000;',
  polling: 'await clock * clock >= 5000 * 5000;',
  never: 'await clock < 0;',
  choices: 'with (k \\in 1..2) { await many[k] > 0; }',
  sending: 'other := 1; full: many[1] := 7; other := 2;',
};
const archetypes = archetypesOf(Object.values(bodies), 'unused = 0;');

function blockedIn(body: keyof typeof bodies) {
  const stage = new Stage();
  const first = newLocalSharedVariable(0);
  const many = newHashMap([
    [1, first],
    [2, newLocalSharedVariable(0)],
  ]);
  const archetype = archetypes[Object.keys(bodies).indexOf(body)] as MPCalArchetype;
  const context = stage.start(archetype, { other: newChannel(1), many });
  stage.runUntil(0);
  const waiting = (): object => {
    const { status, waitsFor, blockedWrites, deadline, polls } = context.inspect();
    return { status, waitsFor, blockedWrites, deadline, polls };
  };
  return { stage, first, waiting };
}

it.each([
  ['deadline', { waitsFor: ['clock'], deadline: 5000 }],
  ['polling', { waitsFor: ['clock'], polls: true }],
  ['never', { waitsFor: ['clock'] }],
  ['choices', { waitsFor: ['many[1]', 'many[2]'] }],
  ['sending', { waitsFor: ['other'], blockedWrites: ['other'] }],
] as const)('the parked section "%s" has %j', (body, expected) => {
  expect(blockedIn(body).waiting()).toEqual({ status: 'waiting', ...expected });
});

it.each([
  ['deadline', {}],
  ['polling', { polls: true }],
] as const)('the section "%s" has %j once the clock has woken it, until it runs', (body, expected) => {
  const { stage, waiting } = blockedIn(body);
  stage.environment.clock.advance(5000);
  expect(waiting()).toEqual({ status: 'waiting', waitsFor: ['clock'], ...expected });
  stage.environment.runDeferred();
  expect(waiting()).toMatchObject({ waitsFor: [] });
});

it('the writes of the inspected section have no effect', () => {
  const { first, waiting } = blockedIn('sending');
  waiting();
  expect(first.value).toBe(0);
});
