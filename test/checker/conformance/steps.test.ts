import { describe, expect, it } from 'vitest';
import { conformanceText, validateRun } from '../../../checker/index.ts';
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
