/** Validation judges the reads of initial values like those of a step. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { conformanceText, validateRun, validateTrace } from '../../../checker/index.ts';
import type { ConformanceReport, ValidationOptions } from '../../../checker/index.ts';
import * as rt from '../../../runtime/index.ts';
import { archetypeOf, load, spec } from '../../compiler/emit/harness.ts';
import { specOf } from './mail.ts';
import { end, recordings } from './recordings.ts';
import type { Recorded } from './recordings.ts';

const tla = String.raw;

describe('a recorded run whose initial value reads', () => {
  /** Runs process 1 to its end, and then process 2. Each starts with a read of `r`, and then takes the step `step`. */
  async function reportOn(
    macro: string,
    initial: string,
    r: rt.Resource,
    step = '',
  ): Promise<ConformanceReport> {
    const text = spec(
      tla`archetype A(ref r, ref out) variables t = r; { a: out := t; ${step} }
        variables v = ${initial}, shown = 0;
        process (P \in 1..2) == instance A(ref v, ref shown) mapping v via ${macro};`,
      { extends: 'Resources' },
    );
    const folder = mkdtempSync(join(tmpdir(), 'mpcal-ts-initial-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const logs = join(folder, 'logs');
    const archetype = archetypeOf(load(text), 'A');
    const settings = [
      rt.withTracing({ directory: logs }),
      rt.ensureArchetypeRefParam('r', r),
      rt.ensureArchetypeRefParam('out', rt.newLocalSharedVariable(0)),
    ];
    const contexts = [1, 2].map((self) => rt.newMPCalContext(self, archetype, ...settings));
    for (const context of contexts) await context.run();
    for (const context of contexts) await context.close();
    writeFileSync(join(folder, 'Spec.tla'), text);
    return validateTrace({ spec: join(folder, 'Spec.tla'), logs, strict: true });
  }

  it('a clock conforms, with a note if the processes start one after the other', async () => {
    const report = await reportOn('Clock', 'NewClock(2)', rt.newClock(), 'b: await r > t;');
    expect(report.result).toBe('conforms');
    expect(report.notes).toContainEqual(
      expect.stringContaining('an initial value may read A.r after others'),
    );
  });

  it('an unchanged shared variable conforms without that note', async () => {
    const report = await reportOn('SharedVariable', '3', rt.newLocalSharedVariable(3));
    expect(report.result).toBe('conforms');
    expect(report.notes.join()).not.toContain('initial value');
  });

  it('a shared variable that another process has changed fails a strict validation', async () => {
    const report = await reportOn('SharedVariable', '3', rt.newLocalSharedVariable(3), 'r := t + 1;');
    expect(report.result).toBe('differs');
    expect(conformanceText(report)).toContain('A.r is 3 when the spec starts the process; the log has 4');
  });

  it('a value that the variable never had is rejected at the start', async () => {
    const report = await reportOn('SharedVariable', '3', rt.newLocalSharedVariable(9));
    expect(report.differences[0]).toMatchObject({
      label: '(start)',
      reasons: [{ message: 'A.r is 3 in the spec; the log has 9' }],
    });
  });
});

function judged(
  [macro, initial]: readonly [string, string],
  lives: readonly Recorded[],
  config = '',
  options: ValidationOptions = {},
): ConformanceReport {
  const text = tla`---- MODULE starts ----
EXTENDS Integers, Resources
Sensor_Validate(value, access) == IF access.value >= 0 THEN {access.value} ELSE {}
(* --mpcal starts {
  mapping macro Sensor { read { yield $variable; } write { yield $value; } }
  archetype A(ref r, ref out) variables t = r; { a: out := t; b: out := r }
  variables v = ${initial}, shown = <<>>;
  process (P \in {1}) == instance A(ref v, ref shown) mapping v via ${macro} mapping shown via OutputChannel;
} *)
IsCopy == t[1] = v
IsSmall == t[1] < 100
Stays == [][t' = t]_t
====`;
  return validateRun(specOf('starts', text, config), recordings(lives), { strict: true, ...options });
}

/** A life whose initial value reads `value`. */
function life(name: string, value: string, lines: Recorded['lines'], header: object = {}): Recorded {
  const of = `A(1)@${name}`;
  const locals = 'durable' in header ? { 'A.t': value } : {};
  const initial = { accesses: [['read', 'A.r', [], value]], clock: { [of]: 0 }, end: 0 };
  return { of, header: { node: 'n', ...header }, lines: [{ locals, initial }, ...lines] };
}

const show = (value: string): string => `a -> b: write out = ${value}`;
const clock = ['Clock', 'NewClock(2)'] as const;
const durable = { durable: true, fresh: true };

describe.each([
  ['an ordinary archetype', 'a', {}],
  ['a durable archetype', 'a', durable],
  ['an instance', 'a_s1', { ...durable, instance: true }],
])('the initial value of %s', (_, name, header) => {
  it.each([
    ['Clock', 'NewClock(2)', '1893456000361', '-1'],
    ['Timer', 'NewTimer', 'TRUE', '"soon"'],
    ['FailureDetector', 'FALSE', 'TRUE', '"maybe"'],
    ['IntervalChannel', 'NewIntervalChannel(1, "tick")', '"tick"', '"signal"'],
    ['MailboxLength', 'NewMailboxes({1})[1]', '0', '1'],
    ['Crdt', 'NewGrowOnlyCounter', '0', '1'],
    ['Sensor', '0', '57', '-57'],
  ])('may read only what %s allows', (macro, initial, right, wrong) => {
    const resultOf = (read: string, shown: string): string =>
      judged([macro, initial], [life(name, read, [show(shown), end], header)]).result;
    expect(resultOf(right, right)).toBe('conforms');
    expect(resultOf(wrong, wrong)).toBe('differs');
    expect(resultOf(right, wrong)).toBe('differs');
  });

  it('bounds the later readings of a clock, but does not hold the clock', () => {
    const resultOf = (time: number): string =>
      judged(clock, [
        life(name, '500', [show('500'), `b -> Done: read r = ${time}; write out = ${time}`], header),
      ]).result;
    expect([501, 499].map(resultOf)).toEqual(['conforms', 'differs']);
  });

  it('sees stored data, and the invariants judge the value that it has read', () => {
    const stored = { ...header, resumed: true, stored: ['A.r'], recovered: ['A.r'] };
    const reportOn = (value: string): ConformanceReport => {
      const lines = [{ found: ['A.r', [], value] }, show(value), end];
      const config = 'INVARIANTS IsCopy IsSmall PROPERTY Stays';
      return judged(['Persistent', '0'], [life(name, value, lines, stored)], config);
    };
    expect(reportOn('7').result).toBe('conforms');
    expect(reportOn('700').message).toContain('violates the invariant IsSmall');
  });
});

describe('after a restart', () => {
  it('an ordinary archetype reads its initial values again', () => {
    const reportOn = (time: string): ConformanceReport =>
      judged(clock, [life('a', '500', [show('500')]), life('b', time, [show(time)])]);
    expect(reportOn('900').result).toBe('conforms');
    expect(reportOn('900').notes.join()).not.toContain('initial value');
    expect(reportOn('400').result).toBe('differs');
  });

  it('a durable archetype may start again only if the crash can have lost its steps', () => {
    const resultAfter = (...lines: Recorded['lines']): string =>
      judged(clock, [life('a', '500', lines, durable), life('b', '900', [show('900')], durable)]).result;
    expect(resultAfter(`${show('500')} | held`)).toBe('conforms');
    expect(resultAfter(`${show('500')} | held`, { released: 1 })).toBe('differs');
  });
});

describe('a durable archetype that has taken no step, and reads its initial values again', () => {
  const again = life('c', '900', [show('900')], durable);
  const crashed = life('a', '500', [], durable);
  const resumed: Recorded = {
    of: 'A(1)@b',
    header: { node: 'n', durable: true, resumed: true },
    lines: [{ locals: { 'A.t': '500' } }],
  };

  it('gets a note after a crash', () => {
    const { result, notes } = judged(clock, [crashed, again]);
    expect(result).toBe('conforms');
    expect(notes).toContainEqual(expect.stringContaining('A lost directory would give the same logs'));
    expect(judged(clock, [crashed, resumed]).notes.join()).not.toContain('lost directory');
  });

  it.each([
    ['reads the same values', life('a', '900', [end], durable)],
    ['follows a release that stored none', { ...crashed, lines: [{ locals: { 'A.t': '0' } }, end] }],
  ])('has lost nothing if it %s', (_, before) => {
    const { result, notes } = judged(clock, [before, again]);
    expect(result).toBe('conforms');
    expect(notes.join()).not.toContain('lost directory');
  });

  it.each([
    ['an orderly end', [life('a', '500', [end], durable), again]],
    ['a life that has found them', [crashed, resumed, again]],
  ])('has lost them after %s', (_, lives) => {
    const loss = 'has lost its initial values';
    const strict = judged(clock, lives);
    expect(strict.result).toBe('differs');
    expect(conformanceText(strict)).toContain(loss);
    expect(judged(clock, lives, '', { strict: false })).toMatchObject({
      result: 'conforms',
      warnings: [expect.stringContaining(loss)],
    });
  });
});

it('a durable archetype that starts again although its steps were stored is rejected at its next step', () => {
  const first = life('a', '500', [`${show('500')} | held`, { released: 1 }], durable);
  expect(judged(clock, [first, life('b', '900', [show('900')], durable)]).differences).toMatchObject([
    { file: 'A(1)@b.log', label: 'a' },
  ]);
});

it('a variable that does not start with the value that it has read is named', () => {
  const initial = { accesses: [['read', 'A.r', [], '500']], clock: { 'A(1)@a': 0 }, end: 0 };
  const lines = [{ locals: { 'A.t': '7' }, initial }, show('7')];
  expect(judged(clock, [{ of: 'A(1)@a', header: durable, lines }]).differences[0]?.reasons).toMatchObject([
    { message: 'A.t is 500 in the spec; the log has 7' },
  ]);
});

it('the read of an initial value may be an input or a known difference', () => {
  const resultWith = (options: ValidationOptions): string =>
    judged(['SharedVariable', '0'], [life('a', '5', [show('5')])], '', options).result;
  expect(resultWith({})).toBe('differs');
  expect(resultWith({ inputs: ['v'] })).toBe('conforms');
  expect(resultWith({ knownDifferences: [{ variable: 'v', reason: 'Set by hand.' }] })).toBe('conforms');
});

it('a note says that the initial values of an instance are assumed if its log lacks their reads', () => {
  const lines = [{ locals: { 'A.t': '7' } }, show('7'), end];
  const { result, notes } = judged(clock, [
    { of: 'A(1)@a_s1', header: { ...durable, instance: true }, lines },
  ]);
  expect(result).toBe('conforms');
  expect(notes).toContainEqual(expect.stringContaining('Assumed: the initial values of A.'));
});
