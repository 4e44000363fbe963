import { describe, expect, it } from 'vitest';
import { validateRun } from '../../../checker/index.ts';
import { logsOf } from './log-lines.ts';
import { a, b, box, mailSpec, parsed, send, take } from './mail.ts';
import { end, missing, recordings } from './recordings.ts';

const spec = mailSpec();

describe('logs with unjudged events', () => {
  const sent = [send(a, 1), send(a, 2), send(a, 3)];

  it('a sender is not blamed for a full queue that unjudged events emptied', () => {
    const report = validateRun(
      spec,
      parsed(logsOf([...sent, take(1, 0, { [b]: 1 }), take(1, 1, { [a]: 1 })])),
    );
    expect(report).toMatchObject({ result: 'undecided', unjudged: 2 });
    expect(report.notes.at(-1)).toContain('might explain the stuck event');
  });

  it('a sender is not blamed for a full queue if the log of its receiver is missing', () => {
    const logs = parsed(logsOf([...sent, { ...send(b, 1), knows: { [box]: 2 } }]));
    expect(validateRun(spec, logs)).toMatchObject({ result: 'undecided', unjudged: 1 });
  });

  it('a wrong read is rejected although later events of its process are unjudged', () => {
    const report = validateRun(
      spec,
      parsed(logsOf([...sent, take(7, 0, { [a]: 1 }), take(1, 7, { [b]: 1 })])),
    );
    expect(report.result).toBe('differs');
    expect(report.differences[0]).toMatchObject({ process: box, line: 1 });
  });
});

describe('the end of a recording', () => {
  const sends = (...numbers: number[]): string[] =>
    numbers.map((n) => `send -> send: write net["box"] = ${n}`);

  it('may hide one more step only after a crash', () => {
    const resultWith = (...last: object[]): string => {
      const logs = recordings([
        { of: `${a}@a`, lines: [...sends(1, 2, 3), end] },
        { of: `${b}@b`, lines: [...sends(1), end] },
        { of: `${box}@c`, lines: [`take -> take: receive net["box"] = 1 | ${a}@a:1`, ...last] },
      ]);
      return validateRun(spec, logs).result;
    };
    expect([resultWith(), resultWith(end)]).toEqual(['conforms', 'differs']);
  });

  it('leaves the next life unjudged if it follows a gap', () => {
    const logs = recordings([
      { of: `${a}@a`, lines: [...sends(1), missing, ...sends(3)] },
      { of: `${a}@b`, lines: sends(7) },
    ]);
    expect(validateRun(spec, logs, { restarts: {} })).toMatchObject({ result: 'undecided', unjudged: 2 });
  });
});
