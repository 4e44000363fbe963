import { describe, expect, it } from 'vitest';
import { compileSpec, validateLogs } from '../../../checker/conformance/index.ts';
import type { LoggedSpec } from '../../../checker/conformance/index.ts';
import { parseConfig } from '../../../checker/config/index.ts';
import {
  LogProblem,
  conformanceText,
  diagramOfLogs,
  diagramPage,
  validateRun,
} from '../../../checker/index.ts';
import type { ConformanceReport, Log } from '../../../checker/index.ts';
import { logsOf } from './log-lines.ts';
import { a, mailSpec, parsed, send, take } from './mail.ts';

const texts = mailSpec();
const spec = compileSpec({ ...texts, config: parseConfig(texts.config).value }).value as LoggedSpec;

const deepJson = '['.repeat(20_000) + ']'.repeat(20_000);
const deepTla = '<<'.repeat(20_000) + '>>'.repeat(20_000);
const wrongValues = [
  undefined,
  null,
  true,
  0,
  -1,
  1.5,
  1e300,
  [],
  {},
  'DEEP',
  { '#tla': 'Nat' },
  '',
  '7',
  '"x"',
  '#1',
  '{1, "a"}',
  'Nat',
  '[Nat -> Nat]',
  '<<>>',
  '__proto__',
  deepTla,
];

/** Every copy of a JSON value in which one part is wrong. */
function* damaged(json: unknown): Generator<unknown> {
  yield* wrongValues;
  if (typeof json !== 'object' || json === null) return;
  for (const [key, part] of Object.entries(json))
    for (const wrong of damaged(part))
      yield Array.isArray(json) ? json.with(Number(key), wrong) : { ...json, [key]: wrong };
}

const pgoLines = [...logsOf([send(a, 1), take(1, 0, { [a]: 1 })]).values()].map((line): unknown =>
  JSON.parse(line),
);
const recordedLines = [
  {
    format: 'mpcal-trace',
    version: 1,
    context: `${a}@1f`,
    origin: 0,
    start: 0,
    constants: { Senders: '{"a"}' },
  },
  {
    label: 'ASender.send',
    choices: [0],
    accesses: [['write', 'ASender.net', ['"box"'], '1']],
    next: 'ASender.send',
    clock: { [`${a}@1f`]: 1 },
    end: 1,
  },
  { stopped: 'failure', message: 'disk full' },
];
const stepLines = [{ process: 'a', label: 'send', vars: { 'boxes["box"]': [1] }, seq: 1 }];

describe('damaged logs', () => {
  it.each<[string, readonly unknown[], (logs: readonly Log[]) => ConformanceReport]>([
    ['a PGo log', pgoLines, (logs) => validateLogs(spec, logs)],
    ['a recording', recordedLines, (logs) => validateLogs(spec, logs)],
    ['a step log', stepLines, (logs) => validateRun(texts, logs)],
  ])(
    'any wrong field in %s gives a verdict or an error that names the line',
    (_name, lines, validate) => {
      const textOf = (json: readonly unknown[]): string =>
        json
          .map((line) => JSON.stringify(line))
          .join('\n')
          .replace('"DEEP"', deepJson);
      expect(validate(parsed([['run.log', textOf(lines)]])).result).toBe('conforms');
      const failures: string[] = [];
      for (const [index, line] of lines.entries())
        for (const wrong of damaged(line))
          try {
            const logs = parsed([['run.log', textOf(lines.with(index, wrong))]]);
            const report = validate(logs);
            if (report.result === 'differs') expect(conformanceText(report)).toMatch(/run\.log:\d[^]* - /);
            diagramPage(diagramOfLogs('run', logs, report));
          } catch (error) {
            if (!(error instanceof LogProblem && error.message.startsWith('run.log:')))
              failures.push(`${String(error).slice(0, 200)} for ${JSON.stringify(wrong).slice(0, 200)}`);
          }
      expect(failures).toEqual([]);
    },
    60_000,
  );

  it('an event that lost its clock is an error, and is not moved to the start', () => {
    const [text = ''] = logsOf([send(a, 1), send(a, 2)]).values();
    const logs = parsed([['a.log', text.replace(/"clock":[^:]*,2\]\]/, '"clock":null')]]);
    expect(() => validateLogs(spec, logs)).toThrow('a.log:2: The clock has no entry for ASender("a")');
  });

  it('an isAbort that is not a boolean is an error', () => {
    const [text = ''] = logsOf([send(a, 1)]).values();
    expect(() => parsed([['a.log', text.replace('false', '"true"')]])).toThrow('"isAbort" must be');
  });
});

it.each([{ maxAttempts: 0 }, { maxAttempts: NaN }, { maxUnlogged: -1 }])(
  'the limit %o is an error',
  (options) => {
    const logs = parsed([['run.log', JSON.stringify(stepLines[0])]]);
    expect(() => validateRun(texts, logs, options)).toThrow(/^max\w+: The limit must be at least/);
  },
);
