import { describe, expect, it } from 'vitest';
import { validateRun } from '../../../checker/index.ts';
import { logsOf } from './log-lines.ts';
import { a, b, box, mailSpec, parsed, send, specOf, take } from './mail.ts';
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

  it.each([
    ['a process of its own node that has no log', `${b}@x:1`],
    ['a process of another node that has no log', `${b}@y:1`],
    ['a lost line of another node', `${a}@y:2`],
  ])('leaves the next life unjudged if it depends on %s', (_name, cause) => {
    const taking = 'take -> take: receive net["box"] = 1';
    const logs = recordings([
      { of: `${a}@y`, lines: sends(1) },
      { of: `${box}@x`, lines: [`${taking} | ${cause}`] },
      { of: `${box}@z`, lines: [`${taking} | ${a}@y:1`] },
    ]);
    expect(validateRun(spec, logs, { restarts: {} })).toMatchObject({ result: 'undecided', unjudged: 2 });
  });

  it('leaves the next life unjudged if it follows a gap', () => {
    const logs = recordings([
      { of: `${a}@a`, lines: [...sends(1), missing, ...sends(3)] },
      { of: `${a}@b`, lines: sends(7) },
    ]);
    expect(validateRun(spec, logs, { restarts: {} })).toMatchObject({ result: 'undecided', unjudged: 2 });
  });
});

describe('the read of an initial value, if no step of its process is judged', () => {
  const copying = specOf(
    'copying',
    `---- MODULE copying ----
    (* --mpcal copying {
      archetype W(ref x) { w: while (TRUE) { x := 1 } }
      archetype R(ref x) variables copy = x; { r: while (TRUE) { skip } }
      variables v = 0;
      process (Writer = 1) == instance W(ref v);
      process (Reader = 2) == instance R(ref v);
    } *)
    ====`,
  );

  it.each([
    ['is accepted if it is right', 1, 1, [], 'conforms'],
    ['is rejected if it is wrong', 9, 1, [], 'differs'],
    ['is not judged if it depends on a lost event', 9, 2, [], 'conforms'],
    ['is not judged if the first line of its log is missing', 9, 1, [missing, 'r -> r'], 'conforms'],
  ])('%s', (_name, value, writes, steps, result) => {
    const clock = { 'R(2)@b': 0, 'W(1)@a': writes };
    const initial = { accesses: [['read', 'R.x', [], `${value}`]], clock, end: 0 };
    const logs = recordings([
      { of: 'W(1)@a', lines: ['w -> w: write x = 1'] },
      { of: 'R(2)@b', lines: [{ locals: {}, initial }, ...steps] },
    ]);
    expect(validateRun(copying, logs, { partial: true }).result).toBe(result);
  });
});
