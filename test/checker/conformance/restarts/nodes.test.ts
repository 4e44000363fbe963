import { describe, expect, it } from 'vitest';
import { conformanceText, validateRun } from '../../../../checker/index.ts';
import { specOf } from '../mail.ts';
import type { Recorded } from '../recordings.ts';
import { end, recordings } from '../recordings.ts';

const spec = specOf(
  'tills',
  `---- MODULE tills ----
EXTENDS Naturals, Resources
(* --mpcal tills {
  procedure Mark(ref flag) { mark: flag := TRUE; return; }
  archetype ATill(ref sales, ref cache, ref screen) variables isMarked = FALSE; {
    sell: while (TRUE) {
      either { sales := sales + 1 } or { cache := cache + 1 } or { screen := isMarked } or { call Mark(ref isMarked) }
    }
  }
  variables total = 0, count = 0, shown = <<>>;
  process (Till \\in 1..3) == instance ATill(ref total, ref count, ref shown)
    mapping total via Persistent mapping shown via OutputChannel;
} *)
====`,
  '',
);

const sell = (before: number): string =>
  `sell -> sell: read sales = ${before}; write sales = ${before + 1} | held`;
const cache = (before: number): string => `sell -> sell: read cache = ${before}; write cache = ${before + 1}`;
const show = (isMarked: string): string => `sell -> sell: write screen = ${isMarked}`;
const resources = { stored: ['ATill.sales'], volatile: ['ATill.cache'] };
/** @param id `1@a` is the first till in life a. */
const till = (id: string, lines: Recorded['lines'], header: object = {}): Recorded => ({
  of: `ATill(${id.replace('@', ')@')}`,
  header: { node: 'shop', durable: true, ...resources, ...header },
  lines,
});
const after = (line: string, id: string, count = 1): string =>
  `${line} | ATill(${id.replace('@', ')@')}:${count}`;

function verdict(...contexts: readonly Recorded[]): string {
  const report = validateRun(spec, recordings(contexts), { strict: true });
  return report.result === 'conforms' ? report.result : `${report.result}: ${conformanceText(report)}`;
}

describe('the restart of a node with several archetypes', () => {
  const finished = till('1@a', [sell(0), end]);
  const cutOff = till('2@a', [after(sell(1), '1@a')]);

  it('may lose a write to a variable that a finished archetype has used', () => {
    expect(verdict(finished, cutOff, till('2@b', [sell(1)]))).toBe('conforms');
    expect(verdict(finished, cutOff, till('2@b', [sell(2)]))).toBe('conforms');
  });

  it('must keep the write of the finished archetype', () => {
    expect(verdict(finished, cutOff, till('2@b', [sell(0)]))).toMatch(
      /^differs.*@b.log:2: tills has no behaviour/s,
    );
  });

  it('is noticed although no archetype runs in both lives', () => {
    const late = (before: number): Recorded => till('3@b', [sell(before)], { resumed: true, fresh: true });
    expect(verdict(finished, cutOff, late(1))).toBe('conforms');
    expect(verdict(finished, cutOff, late(0))).toMatch(/^differs/);
  });

  it('is not inferred for a node of another name', () => {
    expect(verdict(finished, cutOff, till('3@b', [sell(1)], { node: 'other' }))).toMatch(/^differs/);
  });

  it('may lose a write to a variable that an archetype of a later life uses', () => {
    const lives = [till('1@a', [sell(0)]), till('1@b', [sell(0), end]), till('3@c', [sell(1)])];
    expect(verdict(...lives)).toBe('conforms');
  });

  it('resets the memory that a finished archetype has used', () => {
    const first = [till('1@a', [cache(0), end]), till('2@a', [])];
    expect(verdict(...first, till('2@b', [cache(0)]))).toBe('conforms');
    expect(verdict(...first, till('2@b', [cache(1)]))).toMatch(/^differs/);
  });

  it('may keep shared memory if the host only runs an archetype again', () => {
    const seeing = (count: number): string =>
      verdict(till('1@a', [cache(0), end]), till('1@a_2', [end]), till('2@a_2', [cache(count)]));
    expect([0, 1, 2].map(seeing)).toEqual(['conforms', 'conforms', expect.stringMatching(/^differs/)]);
  });

  it('may keep the memory of one archetype if the host only runs it again', () => {
    const seeing = (count: number): string =>
      verdict(till('1@a', [cache(0), end]), till('1@a_2', [cache(count)]));
    expect([0, 1, 2].map(seeing)).toEqual(['conforms', 'conforms', expect.stringMatching(/^differs/)]);
  });

  it('may lose a write that only another life of the same scheduler has read', () => {
    const again = [till('1@a', [end]), till('2@a', [sell(0)]), till('1@a_2', [after(sell(1), '2@a')])];
    expect(verdict(...again, till('2@b', [sell(0)]))).toBe('conforms');
  });

  it('may lose a write that precedes the output of an archetype without storage', () => {
    const clerk = till('2@a', [show('FALSE')], { durable: false, stored: [] });
    expect(verdict(till('1@a', [sell(0)]), clerk, till('1@b', [sell(0)]))).toBe('conforms');
  });

  it('keeps a local that a procedure has changed by reference', () => {
    const mark = {
      label: 'Mark.mark',
      next: 'ATill.sell',
      choices: [],
      clock: { 'ATill(1)@a': 2 },
      end: 2,
      accesses: [['write', 'ATill.isMarked', [], 'TRUE']],
    };
    const call = {
      ...mark,
      label: 'ATill.sell',
      next: 'Mark.mark',
      accesses: [],
      clock: { 'ATill(1)@a': 1 },
    };
    const marked = till('1@a', [call, mark, end]);
    expect(verdict(marked, till('1@b', [show('TRUE')]))).toBe('conforms');
    expect(verdict(marked, till('1@b', [show('FALSE')]))).toMatch(/^differs/);
  });
});

describe('the sales that a crash may leave on the disk', () => {
  /** The totals from 0 to 3 with which the node may start again. */
  const totalsAfter = (...contexts: readonly Recorded[]): number[] =>
    [0, 1, 2, 3].filter(
      (total) => verdict(...contexts, till('1@z', [sell(total)]), till('2@z', [])) === 'conforms',
    );
  const three = [sell(0), sell(1), sell(2)];
  const clerk = { durable: false, stored: [] };

  it.each<[string, Recorded[], number[]]>([
    ['any number of unseen ones', [till('1@a', three)], [0, 1, 2, 3]],
    ['all up to a release', [till('1@a', [...three, { released: 2 }])], [2, 3]],
    ['all before an output that has left', [till('1@a', [sell(0), show('FALSE'), sell(1)])], [1, 2]],
    [
      'all that another node has seen',
      [till('1@a', three), till('3@o', [after(cache(0), '1@a', 2)], { node: 'other' })],
      [2, 3],
    ],
    [
      'all that an output of another archetype depends on',
      [till('1@a', three), till('3@a', [after(show('FALSE'), '1@a', 2)], clerk)],
      [2, 3],
    ],
    [
      'all before a stored step that was seen, since the disk keeps the order',
      [till('1@a', [sell(0)]), till('2@a', [show('FALSE')])],
      [1],
    ],
    ['all that an earlier restart has found', [till('1@a', [sell(0)]), till('1@b', [sell(1)])], [1, 2]],
  ])('are %s', (_, contexts, totals) => {
    expect(totalsAfter(...contexts)).toEqual(totals);
  });
});

it('a restart does not reset a variable that another node uses too', () => {
  const other = till('3@o', [after(cache(1), '1@a')], { node: 'other' });
  const resultWith = (count: number): string =>
    verdict(till('1@a', [cache(0)]), other, till('1@b', [after(cache(count), '3@o')]));
  expect([2, 0].map(resultWith)).toEqual(['conforms', expect.stringMatching(/^differs/)]);
});
