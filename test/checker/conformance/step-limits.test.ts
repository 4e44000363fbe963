/** The edges of step logs: values that nearly match, the order of files, and limits. */
import { expect, it } from 'vitest';
import { matchesJson } from '../../../checker/conformance/index.ts';
import { validateRun } from '../../../checker/index.ts';
import type { ConformanceReport, TraceSpec, ValidationOptions } from '../../../checker/index.ts';
import { parseTlaValue } from '../../../runtime/index.ts';
import { hashOf } from '../../../runtime/tla/index.ts';
import { mailSpec, parsed } from './mail.ts';
import { jsonLines, plainSpec, reviewSpec } from './review.ts';

type Files = Readonly<Record<string, readonly object[]>>;

function judged(
  files: Files,
  options: ValidationOptions = {},
  spec: TraceSpec = reviewSpec(),
): ConformanceReport {
  const logs = parsed(Object.entries(files).map(([name, lines]) => [name, jsonLines(lines)] as const));
  return validateRun(spec, logs, { strict: true, ...options });
}

const approve = { action: 'Approve' };
const build = { action: 'Build' };
const merge = { action: 'Merge' };

it.each<[string, unknown, unknown[]]>([
  ['1', 1, ['1', true, null, [1], {}]],
  ['defaultInitValue', null, [0]],
  ['ann', 'ann', ['ben', { '#tla': '"ann"' }]],
  ['<<1, 2>>', [1, 2], [[1], [2, 1], [1, 2, 3], new Set([1, 2]), { '#tla': '{1, 2}' }]],
  ['{1, 2}', [2, 1], [[1], [1, 3], [1, 2, 3]]],
  ['[a |-> 1]', { a: 1 }, [{}, { a: 2 }, { b: 1 }, { a: 1, b: 1 }, [1]]],
  ['[a |-> 1]', new Map([['a', 1]]), [new Map([['a', 2]]), new Map(Object.entries({ a: 1, b: 1 }))]],
])('the value %s matches nothing that only resembles it', (text, right, wrong) => {
  const matches = (json: unknown): boolean =>
    matchesJson(parseTlaValue(text), json, { file: 'test', line: 1 });
  expect([right, ...wrong].filter(matches)).toEqual([right]);
});

it.each(['opinion.eve', 'build.state'])('a line with the missing element %s is rejected', (key) => {
  expect(judged({ 'a.log': [{ ...build, vars: { [key]: 'passed' } }] }).result).toBe('differs');
});

it('a line is a step of the process that it names', () => {
  const resultOf = (...names: string[]): string =>
    judged(
      {
        'a.log': [...names.map((process) => ({ process, label: 'send' })), { vars: { 'boxes.box': [1, 2] } }],
      },
      {},
      mailSpec(),
    ).result;
  expect([resultOf('a', 'a'), resultOf('a', 'b')]).toEqual(['conforms', 'differs']);
});

it('equal sequence numbers leave the order open, and they order rotated files', () => {
  const early = [approve, approve, build].map((line) => ({ ...line, seq: 1 }));
  expect(judged({ 'a.log': [{ ...merge, seq: 1 }], 'b.log': early }).result).toBe('conforms');
  expect(judged({ 'a.log.1': [{ ...merge, seq: 2 }], 'a.log': early }).result).toBe('conforms');
  expect(judged({ 'a.log.0': [merge], 'a.log': early }).result).toBe('differs');
});

it('any step may be unlogged on request, but it must keep the invariants', () => {
  expect(judged({ 'a.log': [merge] }, { unlogged: ['*'] }).result).toBe('conforms');
  const late = { 'a.log': [{ ...build, vars: { 'opinion.ann': 'yes' } }] };
  expect(judged(late, { unlogged: ['*'] }, reviewSpec('INVARIANT BuiltFirst')).message).toContain('violates');
});

it('a search that runs out of attempts gives no verdict', () => {
  expect(judged({ 'a.log': [approve, approve, build, merge] }, { maxAttempts: 1 }).result).toBe('undecided');
});

it('a search takes no more attempts than its limit', () => {
  const spec = plainSpec("VARIABLE n Init == n = 0 Next == n' = n + 1");
  const files = { 'a.log': Array<object>(3).fill({ action: 'Next' }) };
  expect([2, 3].map((maxAttempts) => judged(files, { maxAttempts }, spec).result)).toEqual([
    'undecided',
    'conforms',
  ]);
});

it('a state is not taken for another one with the same hash', () => {
  const seen = new Map<number, string>();
  let word = 'w';
  for (let count = 1; !seen.has(hashOf(word)); count += 1) {
    seen.set(hashOf(word), word);
    word = `w${Math.imul(count, 0x9e3779b1).toString(36)}`;
  }
  const words = [word, seen.get(hashOf(word))];
  const spec = plainSpec(`VARIABLE x Init == x \\in {"${words.join('", "')}"} Next == UNCHANGED x`);
  expect(words.map((x) => judged({ 'a.log': [{ vars: { x } }] }, {}, spec).result)).toEqual([
    'conforms',
    'conforms',
  ]);
});

it.each(['INVARIANT', 'PROPERTY'])(
  'a formula under %s that does not compile fails a strict validation',
  (keyword) => {
    const validate = (strict: boolean) =>
      judged({ 'a.log': [build] }, { strict }, reviewSpec(`${keyword} Missing`));
    expect(() => validate(true)).toThrow('cannot be checked');
    expect(validate(false)).toMatchObject({
      result: 'conforms',
      warnings: [expect.stringContaining('cannot be checked')],
    });
  },
);

it('ids come from the keys of a whole variable too', () => {
  const files = { 'a.log': [{ ...approve, vars: { opinion: { 7: 'yes', 8: 'none' } } }] };
  expect(judged(files, { ids: ['Reviewers'] })).toMatchObject({
    result: 'conforms',
    notes: ['Ids from the logs: Reviewers = {7, 8}.'],
  });
});

it.each<[string, ValidationOptions, Files?]>([
  ['has no label or action Deploy', { unlogged: ['Deploy'] }],
  ['apply only to recorded logs', { inputs: ['build'] }],
  ['must be at least 0', { maxUnlogged: -1 }],
  ['is a copy of a.log', {}, { 'a.log.gz': [approve] }],
])('a validation is refused with "%s"', (message, options, others = {}) => {
  expect(() => judged({ 'a.log': [approve], ...others }, options)).toThrow(message);
});
