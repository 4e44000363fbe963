/** The steps and data that the storage of instances may lose, and those that it must keep. */
import { describe, expect, it } from 'vitest';
import { validateRun } from '../../../../checker/index.ts';
import { specOf } from '../mail.ts';
import { end, recordings } from '../recordings.ts';
import type { Recorded } from '../recordings.ts';
import { act, count, judged, raise, stay } from './guests.ts';

const resultOf = (...stays: readonly Recorded[]): string => judged(stays).result;

describe('a step that the next stay lacks', () => {
  const next = stay('1@b_s1', [count(1), end], { after: 'a_s1:0', node: 'a' });

  it('was confirmed if another node depends on it', () => {
    const witness = (life: string): Recorded => stay(`2@${life}`, [`${count(1)} | AGuest(1)@a_s1:1`]);
    expect(judged([stay('1@a_s1', [count(1)]), witness('c_s1'), next]).message).toContain('has lost a step');
    expect(judged([stay('1@a_s1', [count(1)]), witness('a_s2'), next])).toMatchObject({
      result: 'conforms',
      events: 2,
    });
  });

  it('was confirmed if another stay has resumed from it', () => {
    const reader = stay('1@c_s1', [], { after: 'a_s1:1' });
    expect(judged([stay('1@a_s1', [count(1)]), reader, next]).message).toContain('has lost a step');
  });

  it('is judged if it has stored nothing', () => {
    const first = (total: number): Recorded =>
      stay('1@a_s1', [act(`read total = ${total}`), { unchanged: 1 }, end]);
    expect([resultOf(first(0), next), resultOf(first(5), next)]).toEqual(['conforms', 'differs']);
  });

  it.each<[string, (earlier: number) => string]>([
    ['write', (earlier) => raise('total', earlier)],
    ['ticket', (earlier) => act(`read ticket = ${earlier + 1}`)],
  ])('is judged if another instance has seen its %s', (_, use) => {
    const resultAfter = (earlier: number): string =>
      resultOf(stay('1@a_s1', [use(0)]), stay('2@a_s2', [`${use(earlier)} | AGuest(1)@a_s1:1`]), next);
    expect([resultAfter(1), resultAfter(0)]).toEqual(['conforms', 'differs']);
  });
});

describe('the start of an instance', () => {
  const run = (life: string): Recorded => stay(`1@${life}`, [count(1), end]);
  const deletion = (name: string): Recorded => stay(name, [], { deleted: true, after: 'a_s1:1' });

  it('needs the deletion of its latest run, or the assumption rollback', () => {
    expect(resultOf(run('a_s1'), deletion('1@a_s2'), run('a_s3'))).toBe('conforms');
    expect(resultOf(run('a_s1'), deletion('2@a_s2'), run('a_s3'))).toBe('differs');
    expect(resultOf(run('a_s1'), deletion('1@a_s2'), run('a_s3'), run('a_s4'))).toBe('differs');
    expect(judged([run('a_s1'), run('a_s2')], { restarts: { rollback: true } }).result).toBe('conforms');
  });

  it('counts as stored if its stay has ended without a step', () => {
    expect(resultOf(stay('1@a_s1', [end]), run('a_s2'))).toBe('differs');
  });

  it('is judged without a confirmation, if nothing contradicts it', () => {
    const wrong = stay('1@a_s3', [count(2)]);
    expect([resultOf(wrong), resultOf(run('a_s1'), deletion('1@a_s2'), wrong)]).toEqual([
      'differs',
      'differs',
    ]);
  });

  it('is judged if only a deletion shows that it was stored', () => {
    expect(resultOf(stay('1@a_s1', [count(2)]), deletion('1@a_s2'), run('a_s3'))).toBe('differs');
  });
});

it('the end of a stay resets its own variables in memory, and no shared ones', () => {
  const resultsWith = (shared: readonly string[]): string[] =>
    [0, 1].map((found) => {
      const header = { shared, volatile: ['AGuest.cell'] };
      const next = stay('1@a_s2', [raise('cell[0]', found), end], { ...header, after: 'a_s1:1' });
      return resultOf(stay('1@a_s1', [raise('cell[0]', 0), end], header), next);
    });
  expect(resultsWith([])).toEqual(['conforms', 'differs']);
  expect(resultsWith(['AGuest.cell'])).toEqual(['differs', 'conforms']);
});

it('the end of a stay may lose what others have sent to a mailbox that closes with it', () => {
  const spec = specOf(
    'post',
    `---- MODULE post ----
EXTENDS Naturals, Resources
(* --mpcal post {
  archetype ASender(ref net[_]) { one: net[1] := 1; two: net[1] := 2; }
  archetype AGuest(ref net[_]) { act: while (TRUE) { either { skip } or { await net[self] > 0 } } }
  variables boxes = NewMailboxes({1});
  process (Sender = 0) == instance ASender(ref boxes[_]) mapping boxes[_] via TcpMailbox;
  process (Guest \\in {1}) == instance AGuest(ref boxes[_]) mapping boxes[_] via TcpMailbox;
} *)
====`,
  );
  const resultWith = (shared: readonly string[]): string => {
    const contexts = [
      { of: 'ASender(0)@s', lines: ['one -> two: write net[1] = 1', 'two -> Done: write net[1] = 2', end] },
      stay('1@a_s1', ['act -> act', end], { shared }),
      stay('1@a_s2', ['act -> act: receive net[1] = 2 | ASender(0)@s:2', end], { shared, after: 'a_s1:1' }),
    ];
    return validateRun(spec, recordings(contexts)).result;
  };
  expect([resultWith([]), resultWith(['AGuest.net'])]).toEqual(['conforms', 'differs']);
});

it('a stay whose earlier one ran on a node without logs gets no verdict', () => {
  expect(
    resultOf(stay('1@a_s1', [count(1), end]), stay('1@c_s1', [count(2), end], { after: 'b_s1:1' })),
  ).toBe('undecided');
});
