import { describe, expect, it } from 'vitest';
import { folderWith } from './check-spec.ts';
import { runIn } from './harness.ts';

const spec = `---- MODULE Printing ----
EXTENDS Naturals, Sequences, TLC
(*--algorithm Printing
variable x = 0;
begin
l: while x < 2 do
     print <<"at", x>>;
     x := x + 1;
   end while;
end algorithm; *)
Small == PrintT("x is " \\o ToString(x)) /\\ x < 3
====
`;
const printed = ['<<"at", 0>>', '<<"at", 1>>'];

describe('the printed output of a spec', () => {
  it('precedes the report, in search order, with one thread', async () => {
    const folder = folderWith({ 'Printing.tla': spec });
    const { out, code } = await runIn(folder, 'check', 'Printing.tla', '--inv', 'Small', '--workers', '2');
    const lines = out.split('\n');
    expect(lines.filter((line) => line.startsWith('<<'))).toEqual(printed);
    expect(lines.filter((line) => line.startsWith('"x is '))).toEqual([
      '"x is 0"',
      '"x is 1"',
      '"x is 2"',
      '"x is 2"',
    ]);
    expect(lines.indexOf('Nothing wrong was found')).toBe(9);
    expect(out).toContain('One thread searched: the printed output of several threads');
    expect(code).toBe(0);
  });

  it('stays out of the JSON output', async () => {
    const folder = folderWith({ 'Printing.tla': spec });
    const { out, error } = await runIn(folder, 'check', 'Printing.tla', '--json');
    expect(JSON.parse(out)).toMatchObject({ result: 'ok', distinct: 4 });
    expect(error.split('\n').filter((line) => line !== '')).toEqual(printed);
  });

  it('also appears with several threads if only statements print', async () => {
    const folder = folderWith({ 'Printing.tla': spec });
    const { out } = await runIn(folder, 'check', 'Printing.tla', '--workers', '2');
    expect(out.split('\n').filter((line) => line.startsWith('<<'))).toEqual(printed);
    expect(out).toContain('2 workers');
  });

  it('also appears in simulations', async () => {
    const folder = folderWith({ 'Printing.tla': spec });
    const { out } = await runIn(
      folder,
      'simulate',
      'Printing.tla',
      '--num',
      '1',
      '--inv',
      'Small',
      '--workers',
      '2',
    );
    expect(out.split('\n').filter((line) => line.startsWith('<<'))).toEqual(printed);
    expect(out).not.toContain('2 workers');
  });
});

describe('a failure', () => {
  it.each([
    ['assert x = 1', 'An assertion failed in l of Failing (Failing.tla:4:1): x = 1 [values: 0]'],
    ['x := Head(x)', 'The evaluation failed in l of Failing (Failing.tla:4:1):'],
  ])('of %s states its cause once, in the verdict', async (statement, verdict) => {
    const text = `---- MODULE Failing ----
EXTENDS Naturals, Sequences
(*--algorithm Failing { variable x = 0; {
l: ${statement}; } } *)
====
`;
    const { out } = await runIn(folderWith({ 'Failing.tla': text }), 'check', 'Failing.tla');
    const [trace = '', last = ''] = out.split(/^1 state generated.*$/m);
    expect(trace).toContain('Failure of Failing at l');
    expect(last.trim().split('\n')[0]).toBe(verdict);
    expect(trace).not.toContain('  at ');
  });
});

it('a deadlock report shows a process waiting for a condition to become FALSE', async () => {
  const text = `---- MODULE Lock ----
(*--algorithm Lock { variable held = [i \\in {1} |-> TRUE]; { l: await ~held[1]; } } *)
====
`;
  const { out } = await runIn(folderWith({ 'Lock.tla': text }), 'check', 'Lock.tla');
  expect(out).toContain('Lock waits at l for\n    held[1] to be FALSE  Lock.tla:2:');
});
