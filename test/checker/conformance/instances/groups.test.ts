/** Splitting a run into groups must not change its verdict. */
import { describe, expect, it } from 'vitest';
import { end } from '../recordings.ts';
import type { Recorded } from '../recordings.ts';
import { act, count, judged, raise, stay } from './guests.ts';

function crowd(linesOf: (id: number) => Recorded['lines'], header: object = {}, length = 9): Recorded[] {
  return Array.from({ length }, (_, at) => stay(`${at + 1}@a_s${at + 1}`, [...linesOf(at + 1), end], header));
}

function verdict(stays: readonly Recorded[]): [result: string, groups: number] {
  const { result, notes } = judged(stays);
  return [result, Number(/form (\d+) groups/.exec(notes.join())?.[1] ?? 1)];
}

describe('nine instances', () => {
  it.each<[string, (earlier: number) => string]>([
    ['a variable that reads change', (earlier) => act(`read ticket = ${earlier + 1}`)],
    ['an element', (earlier) => raise('cell[0]', earlier)],
  ])('are judged together if they share %s', (_, use) => {
    expect(verdict(crowd(() => [use(0)]))).toEqual(['differs', 1]);
    expect(verdict(crowd((id) => [use(id - 1)]))).toEqual(['conforms', 1]);
  });

  it('are judged together if one changes what the others read', () => {
    const stays = crowd((id) => [
      id === 1 ? raise('total', 0) : `${act('read total = 0')} | AGuest(1)@a_s1:1`,
    ]);
    expect(verdict(stays)).toEqual(['differs', 1]);
  });

  it('are linked by the element of another, but not by their own, by outputs or by mere reads', () => {
    const cellOf = (id: number): string[] => (id === 1 ? [] : [raise(`cell[${id === 2 ? 1 : id}]`, 0)]);
    expect(verdict(crowd((id) => [...cellOf(id), count(1), act('read total = 0')]))).toEqual(['conforms', 8]);
  });

  it('are not split if the program knows all ids, and neither are eight', () => {
    const constants = { Ids: '{1, 2, 3, 4, 5, 6, 7, 8, 9}' };
    expect(verdict(crowd(() => [count(1)], { constants }))).toEqual(['conforms', 1]);
    expect(verdict(crowd(() => [count(1)], {}, 8))).toEqual(['conforms', 1]);
  });

  it.each([
    ['the invariant FewCounts', [1, 2, 3, 4].map(count)],
    ['the property OneUse', [raise('cell[3]', 0), raise('cell[3]', 1)]],
  ])('are rejected if a later group violates %s', (formula, lines) => {
    const { result, message } = judged(crowd((id) => (id === 3 ? lines : [count(1)])));
    expect([result, message]).toEqual(['differs', expect.stringContaining(`violates ${formula}`)]);
  });

  it('are rejected for a formula from which only an earlier group was excused', () => {
    const resumes =
      '[version |-> 1, archetype |-> "AGuest", self |-> 1, label |-> "act", variables |-> [n |-> 0], calls |-> <<>>, tasks |-> <<>>]';
    const twice = (id: number): string[] => [0, 1].map((from) => raise(`cell[${id}]`, from));
    const stored = stay('1@a_s1', [{ resumes }, ...twice(1), end], { fresh: false, resumed: true });
    const withLast = (lines: string[]) =>
      judged([stored, ...crowd((id) => (id === 9 ? lines : [count(1)])).slice(1)]);
    expect(withLast([count(1)]).notes.join()).toContain('Not judged: OneUse');
    expect(withLast(twice(9)).result).toBe('differs');
  });

  it('get no verdict if one depends on a process without a log, unless another group fails', () => {
    const doubtful = `${count(1)} | AGuest(10)@b_s1:1`;
    expect(judged(crowd((id) => [id === 2 ? doubtful : count(1)])).result).toBe('undecided');
    expect(judged(crowd((id) => [id === 2 ? doubtful : count(id)])).result).toBe('differs');
  });

  it('all begin with a stored value that only the first has logged', () => {
    const header = { stored: ['AGuest.total'], recovered: ['AGuest.total'] };
    const found = { found: ['AGuest.total', [], '7'] };
    expect(verdict(crowd((id) => [...(id === 1 ? [found] : []), act('read total = 7')], header))).toEqual([
      'conforms',
      9,
    ]);
  });
});
