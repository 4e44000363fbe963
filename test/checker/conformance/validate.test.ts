import { describe, expect, it } from 'vitest';
import { assertConforms, conformanceMatchers, validateRun } from '../../../checker/index.ts';
import type { ConformanceReport, ValidationOptions } from '../../../checker/index.ts';
import type { Attempt } from './log-lines.ts';
import { logsOf } from './log-lines.ts';
import { a, b, box, mailSpec, parsed, send, specOf, take } from './mail.ts';

declare module 'vitest' {
  interface Assertion {
    toConform(): void;
  }
}
expect.extend(conformanceMatchers);

function validated(
  attempts: readonly Attempt[],
  macro = 'Fifo',
  options: ValidationOptions = {},
): ConformanceReport {
  return validateRun(mailSpec(macro), parsed(logsOf(attempts)), options);
}

function firstDifference(report: ConformanceReport): string {
  const [first] = report.differences;
  return first === undefined
    ? report.result
    : `${first.file}:${first.line}: ${first.reasons[0]?.message ?? ''}`;
}

describe('validation', () => {
  it('finds the order in which concurrent messages were sent', () => {
    const sent = [send(a, 1), send(b, 1), send(b, 2), send(a, 2)];
    const taken = [take(1, 0), take(2, 1, { [b]: 2 }), take(1, 3, { [a]: 1 }), take(2, 4, { [a]: 2 })];
    expect(validated([...sent, ...taken])).toMatchObject({
      result: 'conforms',
      events: 8,
      judged: 8,
      message: 'mail has a behaviour that explains all 8 events',
    });
  });

  it('names a message that was never sent, with the position in the spec', () => {
    const report = validated([send(a, 1), take(7, 0, { [a]: 1 })]);
    expect(report.result).toBe('differs');
    expect(report.differences[0]).toMatchObject({
      file: `${box}.log`,
      line: 1,
      process: box,
      label: 'take',
      reasons: [
        {
          message: 'AReceiver.net["box"] is 1 in the spec; the log has 7',
          place: { file: 'mail.tla', line: 24 },
        },
      ],
    });
  });

  it('rejects a run that only works in an order the clocks forbid', () => {
    const early = validated([send(a, 1), take(1, 0)]);
    expect(early.result).toBe('conforms');
    const late = validated([{ ...send(a, 1), knows: { [box]: 1 } }, take(1, 0)]);
    expect(firstDifference(late)).toBe(
      `${box}.log:1: AReceiver.net["box"] cannot be read now; the log read 1`,
    );
    expect(late.differences[0]?.reasons[0]?.condition).toMatchObject({
      text: '$variable # <<>>',
      values: [{ name: '$variable', value: '<<>>' }],
    });
  });

  it('refuses clocks that form a cycle, and names its events', () => {
    const attempts = [{ ...send(a, 1), knows: { [box]: 1 } }, take(1, 0, { [a]: 1 })];
    expect(() => validated(attempts)).toThrow(
      `${box}.log:1: The clocks put this event both before and after ${a}.log:1.`,
    );
  });

  it('infers which messages were lost', () => {
    const sent = [send(a, 1), send(a, 2), send(a, 3)];
    expect(validated([...sent, take(3, 0, { [a]: 3 })], 'Lossy').result).toBe('conforms');
    expect(validated([...sent, take(3, 0, { [a]: 3 }), take(2, 3)], 'Lossy').result).toBe('differs');
  });

  it('checks the reads of an aborted attempt', () => {
    const seen = (message: number): Attempt => ({
      of: box,
      step: 'take',
      does: [`read net["box"] = ${message}`],
    });
    expect(validated([send(a, 1), seen(1), seen(1), take(1, 0)]).result).toBe('conforms');
    expect(firstDifference(validated([send(a, 1), seen(2), take(1, 0)]))).toMatch(/box"\)\.log:1: /);
  });

  it('does not judge events that depend on missing ones', () => {
    const attempts = [send(a, 1), take(1, 0), take(9, 1, { [b]: 1 }), take(9, 10)];
    expect(validated(attempts)).toMatchObject({ result: 'undecided', events: 2, unjudged: 2 });
    const report = validated(attempts, 'Fifo', { partial: true });
    expect(report).toMatchObject({ result: 'conforms', events: 2 });
    expect(report.notes).toEqual([
      `Not judged: 2 events from ${box}.log:2 on, because an earlier event of ${b} is in no log.`,
      `No log, so assumed to take no step: ${b}.`,
    ]);
  });

  it('counts the events of each label', () => {
    const { coverage } = validated([send(a, 1), send(a, 2), { of: box, step: 'take' }]);
    expect(coverage.map(({ process, label, events }) => `${process}.${label} ${events}`)).toEqual([
      'ASender.send 2',
      'AReceiver.take 0',
    ]);
  });

  it('compares indexed accesses to a local variable element by element', () => {
    const spec = specOf(
      'tally',
      `---- MODULE tally ----
EXTENDS Naturals
(* --mpcal tally {
  archetype A() variables seen = <<0, 5>>; { count: seen[1] := seen[2] + 1; }
  process (P = 1) == instance A();
} *)
====`,
    );
    const run = (value: number): ConformanceReport =>
      validateRun(
        spec,
        parsed(
          logsOf([
            { of: 'A(1)', step: 'count -> Done', does: ['read seen[2] = 5', `write seen[1] = ${value}`] },
          ]),
        ),
      );
    expect(run(6)).toConform();
    expect(firstDifference(run(7))).toContain('A.seen becomes <<6, 5>> in the spec; the log has <<7, 5>>');
  });

  it('reports a furthest point for each order that explains other events', () => {
    const report = validated([send(a, 1), send(a, 2), send(b, 1)]);
    expect(report.differences.map(({ process }) => process).sort()).toEqual([a, b]);
  });

  it('leaves out a furthest point whose stuck event another order gets past', () => {
    const { differences } = validated([send(a, 1), send(a, 2), send(a, 3), send(b, 1)]);
    expect(differences.map(({ process, line }) => `${process}:${line}`).sort()).toEqual([`${a}:3`, `${b}:1`]);
  });

  it('does not blame an event that another guess explains', () => {
    const report = validated(
      [send(a, 1), send(a, 2), send(a, 3), take(2, 0, { [a]: 2 }), take(7, 2)],
      'Lossy',
    );
    expect(report.differences.map(({ line }) => line)).toEqual([2]);
  });

  it('gives no verdict when it runs out of attempts', () => {
    const report = validated([send(a, 1), send(a, 2), take(1, 0)], 'Fifo', { maxAttempts: 1 });
    expect(report.result).toBe('undecided');
    expect(report.notes.at(-1)).toContain('--max-attempts');
  });

  it('takes constants from the recording only if the configuration omits them', () => {
    const header = {
      format: 'mpcal-trace',
      version: 1,
      context: `${a}@1f`,
      origin: 0,
      start: 0,
      constants: { Senders: '{"a"}' },
    };
    const logs = parsed([['a.log', JSON.stringify(header)]]);
    expect(validateRun({ ...mailSpec(), config: undefined }, logs).notes[0]).toBe(
      'Constants from the logs: Senders={"a"}.',
    );
    expect(validateRun(mailSpec(), logs).notes).toContain(
      `The program ran with Senders = {"a"}, but the configuration has {"a", "b"}. If the program is right, pass --const 'Senders={"a"}'.`,
    );
  });

  it('reports that empty logs checked nothing', () => {
    expect(validated([]).result).toBe('nothing-checked');
  });
});

describe('a killed process', () => {
  it('an unlogged last read may have made room in a queue', () => {
    const sent = [send(a, 1), send(a, 2), take(1, 0, { [a]: 1 }), send(a, 3), send(b, 1)];
    const report = validated(sent);
    expect(report).toMatchObject({ result: 'conforms', events: 5 });
    expect(report.notes).toEqual([`Assumed: ${box} took one more step after its log ends at ${box}.log:1.`]);
    expect(validated([...sent, send(b, 2)]).result).toBe('differs');
  });

  it('a rejection notes that the search for unlogged last steps hit its limit', () => {
    const sent = [send(a, 1), send(a, 2), take(1, 0, { [a]: 1 }), send(a, 3), send(b, 1), send(b, 2)];
    const note = expect.stringContaining('Not all such steps were tried');
    let maxAttempts = 1;
    while (validated(sent, 'Fifo', { maxAttempts }).result === 'undecided') maxAttempts += 1;
    expect(validated(sent, 'Fifo', { maxAttempts }).notes).toContainEqual(note);
    expect(validated(sent).notes).not.toContainEqual(note);
  });

  it('an unlogged send may explain a read if the logs have no clocks, but only one read', () => {
    const attempts = [send(a, 1), take(1, 0), take(2, 1)];
    expect(validated(attempts).notes).toContainEqual(expect.stringContaining(`${a} took one more step`));
    expect(validated([...attempts, take(3, 3)]).result).toBe('differs');
  });

  it('an unlogged send cannot explain a read whose clock omits it', () => {
    expect(validated([send(a, 1), take(1, 0, { [a]: 1 }), take(2, 1)]).result).toBe('differs');
  });
});

describe('a known difference', () => {
  const duplicate = [send(a, 1), take(1, 0, { [a]: 1 }), take(1, 1), send(a, 2), take(2, 2, { [a]: 2 })];
  const known = { variable: 'AReceiver.net', value: '1', reason: 'The first message is retried.' };

  it('a known difference is accepted and counted', () => {
    expect(validated(duplicate)).not.toConform();
    const report = validated(duplicate, 'Fifo', { knownDifferences: [known] });
    expect(report.message).toContain('all 5 events, 1 of them by known differences');
    expect(report.knownDifferences).toEqual([{ ...known, count: 1, first: { file: `${box}.log`, line: 2 } }]);
  });

  it('a known difference does not excuse another value', () => {
    expect(
      firstDifference(validated([...duplicate, take(2, 4)], 'Fifo', { knownDifferences: [known] })),
    ).toContain('.log:4');
  });

  it('a known difference is not used if some order works without it', () => {
    expect(
      validated([take(1, 0), send(a, 1)], 'Fifo', { knownDifferences: [known] }).knownDifferences[0]?.count,
    ).toBe(0);
  });
});

describe('the test helpers', () => {
  it('a failed assertion includes the explanation', () => {
    const report = validated([send(a, 1), take(7, 0, { [a]: 1 })]);
    expect(() => assertConforms(report)).toThrow(expect.objectContaining({ code: 'NOT_CONFORMING' }));
    expect(() => assertConforms(report)).toThrow(/the log has 7[^]*mapping macro Fifo/);
    expect(() => expect(report).toConform()).toThrow('the log has 7');
  });

  it('empty logs do not count as a rejection', () => {
    expect(() => expect(validated([])).not.toConform()).toThrow('Nothing was checked');
  });
});
