import { expect, it } from 'vitest';
import { reportToJson } from '../../../checker/index.ts';
import { reportText } from '../../../cli/checking/report-text.ts';
import { reportOf } from './assumed/specs.ts';
import type { Case } from './assumed/specs.ts';

const tla = String.raw;

const lateStart: Case = {
  algorithm: tla`archetype A(ref v) variables seen = v; { a: v := 1; } variables shared = 0;
    process (P \in 1..2) == instance A(ref shared);`,
  config: 'INVARIANT Small',
  units: 'Small == shared < 2',
};

async function lastLineOf(given: Case): Promise<string | undefined> {
  const text = reportText(await reportOf(given), { color: false, coverage: false, statistics: false });
  return text.split('\n').findLast((line) => /^\S/.test(line));
}

it('gives each note as data, also in JSON', async () => {
  const { result, notes, noteDetails } = reportToJson(await reportOf(lateStart));
  expect(result).toBe('ok');
  expect(noteDetails).toEqual([{ kind: 'late-start', text: notes[0], doubtsVerdict: true }]);
});

it('fails for a doubt, and names the way to accept it', async () => {
  const { result, message } = await reportOf({ ...lateStart, options: { requireCoverage: true } });
  expect(result).toBe('incomplete');
  expect(message).toMatch(/^Coverage is required, but a process may start later.*\n.*--accept late-start/);
});

it('accepts only the kinds that it is given, and keeps their notes', async () => {
  const accepted = await reportOf({
    ...lateStart,
    options: { requireCoverage: true, accept: ['late-start'] },
  });
  const other = await reportOf({ ...lateStart, options: { requireCoverage: true, accept: ['majority'] } });
  expect(accepted).toMatchObject({ result: 'ok', noteDetails: [{ kind: 'late-start' }] });
  expect(other.result).toBe('incomplete');
});

it('refuses to accept an unknown kind', async () => {
  await expect(reportOf({ ...lateStart, options: { accept: ['late' as never] } })).rejects.toThrow(
    /late-start/,
  );
});

it('passes with a note that only describes the model', async () => {
  const { result, noteDetails } = await reportOf({
    algorithm:
      'archetype A() variables n = 0; { a: either { n := 1 } or { n := 9 }; } fair process (P = 1) == instance A();',
    units: 'Small == n < 5',
    config: 'CONSTRAINT Small PROPERTY Termination',
    options: { requireCoverage: true },
  });
  expect(result).toBe('ok');
  expect(noteDetails).toMatchObject([{ kind: 'scope', doubtsVerdict: false }]);
});

it('names a doubt in the last line, also if coverage is not required', async () => {
  expect(await lastLineOf(lateStart)).toBe(
    'Nothing wrong was found, but a process may start later than in the model',
  );
});

it('does not end with "Nothing wrong" if no behaviour is fair', async () => {
  const endless: Case = {
    algorithm:
      'archetype A() variables n = 0; { a: while (TRUE) { n := n + 1 } } fair process (P = 1) == instance A();',
    units: 'Small == n < 2',
    config: 'CONSTRAINT Small PROPERTY Termination',
  };
  expect(await lastLineOf(endless)).toBe('Liveness was not checked, because no behaviour is fair');
});

it.each(['now - at > 2', 'now - at > 2 * 1', 'now - at >= 3'])(
  'doubts a clock that ends just before %s',
  async (isExpired) => {
    const { noteDetails } = await reportOf({
      algorithm: tla`archetype A(ref clock) variables at = 0, isGone = FALSE; { put: at := clock; get: with (now = clock) { isGone := ${isExpired} } }
      process (P = 1) == instance A(NewClock(2)) mapping @1 via Clock;`,
      options: { invariants: ['~isGone'] },
    });
    expect(noteDetails).toMatchObject([{ kind: 'short-clock' }]);
  },
);
