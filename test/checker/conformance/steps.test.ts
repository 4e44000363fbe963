import { describe, expect, it } from 'vitest';
import { conformanceText, diagramOfLogs, validateRun } from '../../../checker/index.ts';
import type { ConformanceReport, TraceSpec, ValidationOptions } from '../../../checker/index.ts';
import { mailSpec, parsed, specOf } from './mail.ts';

function validated(
  files: readonly (readonly object[])[],
  options: ValidationOptions = {},
  spec: TraceSpec = mailSpec(),
): ConformanceReport {
  return validateRun(
    spec,
    parsed(files.map((lines, file) => [`${file}.log`, lines.map((line) => JSON.stringify(line)).join('\n')])),
    options,
  );
}

const take = (sum: number): object => ({ process: 'box', label: 'take', vars: { sum } });
const send = (process: string, sent: number): object => ({ process, label: 'send', vars: { sent } });

describe('validation of step logs', () => {
  it('infers the steps of processes without a log, within the bound', () => {
    const lines = [take(1), take(3), take(4)];
    expect(conformanceText(validated([lines]))).toMatch(/Inferred 3 unlogged steps[^]*explains all 3 events/);
    expect(conformanceText(validated([lines], { maxUnlogged: 0 }))).toMatch(
      /--max-unlogged[^]*0.log:1[^]*blocked by \$variable # <<>>/,
    );
  });

  it('names a wrong value', () => {
    const [first] = validated([[take(1), take(9)]]).differences;
    expect(first).toMatchObject({ file: '0.log', line: 2, process: 'Receiver("box")' });
    expect(first?.reasons.map(({ message }) => message)).toContain(
      'sum becomes 3 in the spec; the log has 9',
    );
  });

  it('interleaves files, unless sequence numbers order them', () => {
    expect(validated([[take(1)], [send('a', 1), send('ASender("b")', 1)]]).result).toBe('conforms');
    expect(validated([[{ ...take(1), seq: 1 }], [{ ...send('a', 1), seq: 2 }, send('b', 1)]]).result).toBe(
      'differs',
    );
  });

  it('respects a sequence number that follows a line without one', () => {
    const taken = [take(1), { ...take(3), seq: 1 }];
    expect(validated([taken, [send('a', 1), { ...send('a', 2), seq: 2 }, send('b', 1)]]).result).toBe(
      'differs',
    );
    const sent = [send('a', 1), { ...send('a', 2), seq: 1 }, send('b', 1)];
    expect(validated([sent, [{ ...take(1), seq: 2 }]]).result).toBe('conforms');
    expect(validated([[take(1), { ...send('b', 1), seq: 1 }], [{ ...send('a', 1), seq: 2 }]]).result).toBe(
      'differs',
    );
  });

  it('reports sequence numbers that go backwards across a line without one', () => {
    expect(() => validated([[{ ...send('a', 1), seq: 5 }, send('a', 2), { ...take(1), seq: 4 }]])).toThrow(
      '0.log:3: "seq" goes backwards',
    );
  });

  it('draws the lines of a file in order if only some have sequence numbers', () => {
    const logs = parsed([
      ['a.log', '{"label":"x","seq":10}\n{"label":"y"}\n{"label":"z","seq":30}'],
      ['b.log', '{"label":"w","seq":5}'],
    ]);
    expect(diagramOfLogs('run', logs).boxes.map(({ label }) => label)).toEqual(['w', 'x', 'y', 'z']);
  });

  it('gives no verdict if a line that was cut off might explain the stuck event', () => {
    const textOf = (...lines: object[]): string => lines.map((line) => JSON.stringify(line)).join('\n');
    const resultAfter = (first: object): string =>
      validateRun(
        mailSpec(),
        parsed([
          ['sent.log', textOf(first, send('b', 1), send('a', 2)).slice(0, -9)],
          ['taken.log', textOf(take(1), take(2), take(4))],
        ]),
      ).result;
    expect(resultAfter(send('a', 1))).toBe('undecided');
    expect(resultAfter(send('a', 9))).toBe('differs');
  });

  it("ignores a logger's keys that only resemble ours", () => {
    expect(
      validated([[{ action: 'send', level: 'info', req: { id: 1 }, state: 'up', labels: {} }]]).result,
    ).toBe('conforms');
  });

  it('applies a known difference to a line with a qualified label', () => {
    const knownDifferences = [{ variable: 'sum', label: 'take', reason: 'It overflows.' }];
    expect(validated([[{ ...take(-1), label: 'AReceiver.take' }]], { knownDifferences }).result).toBe(
      'conforms',
    );
  });

  it('rejects a missing line, unless its label may be unlogged', () => {
    expect(validated([[send('a', 2)]]).result).toBe('differs');
    expect(validated([[send('a', 2)]], { unlogged: ['send'] }).result).toBe('conforms');
  });

  it('still infers steps if one line omits its label', () => {
    expect(validated([[take(1), { vars: { sum: 3 } }]]).result).toBe('conforms');
  });

  it('counts known differences', () => {
    const report = validated([[take(1), take(-1)]], {
      knownDifferences: [{ variable: 'sum', reason: 'It overflows.' }],
    });
    expect(report).toMatchObject({ result: 'conforms', knownDifferences: [{ count: 1 }] });
  });

  it('matches actions and JSON values of a plain TLA+ spec', () => {
    const text = `---- MODULE plain ----
CONSTANT Nodes
VARIABLES up, role
Init == up = {} /\\ role = [n \\in Nodes |-> [name |-> "idle"]]
Start(n) == n \\notin up /\\ up' = up \\cup {n} /\\ role' = [role EXCEPT ![n].name = "busy"]
Reset == up = Nodes /\\ up' = {} /\\ UNCHANGED role
Next == Reset \\/ \\E n \\in Nodes : Start(n)
====`;
    const spec = specOf('plain', text, 'INIT Init NEXT Next CONSTANT Nodes = {m, n}');
    const lines = [
      { action: 'Start', vars: { role: { m: { name: 'idle' }, n: { name: 'busy' } } } },
      { action: 'Start', vars: { up: ['n', 'm'], 'role[m].name': 'busy' } },
      { action: 'Reset', vars: { up: { '#tla': '{}' } } },
    ];
    expect(validated([lines], {}, spec).result).toBe('conforms');
    expect(conformanceText(validated([[...lines, { action: 'Reset' }]], {}, spec))).toMatch(
      /0.log:4[^]*Reset is not enabled where up = {}/,
    );
  });

  it.each([
    [{ label: 'tkae' }, 'Did you mean take?'],
    [{ label: 'take', var: {} }, 'Did you mean "vars"?'],
    [{ vars: { summ: 1 } }, 'Did you mean sum?'],
    [{ process: 7, label: 'take' }, 'Use one of Sender("a")'],
  ])('suggests a fix for %j', (line, hint) => {
    expect(() => validated([[line]])).toThrow(hint);
  });
});
