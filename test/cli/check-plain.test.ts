import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { runProgram } from '../../cli/program.ts';
import { folderWith, jsonOf } from './check-spec.ts';
import { runIn } from './harness.ts';

const tla = String.raw;

const jars = tla`---- MODULE Jars ----
EXTENDS Naturals, TLC
VARIABLES level, spilt
TypeOK == level \in [1..3 -> 0..6] /\ spilt \in BOOLEAN
Empty == level = [j \in 1..3 |-> 0] /\ spilt = FALSE
IsDry == ~spilt
Fill(j) == level[j] < 6 /\ level' = [level EXCEPT ![j] = @ + 1] /\ UNCHANGED spilt
Spill == IsDry /\ level[2] = 2 /\ spilt' = TRUE /\ UNCHANGED level
Pour == Spill \/ \E j \in 1..3 : Fill(j)
====`;
const files = { 'Jars.tla': jars, 'Jars.cfg': 'INIT Empty NEXT Pour' };
const violation = ['Jars.tla', '--inv', 'IsDry'];
const whole = { result: 'ok', distinct: 588, depth: 20 };

const moduleWith = (body: string, config = ''): string =>
  folderWith({
    'M.tla': `---- MODULE M ----\nEXTENDS Naturals, TLC\nVARIABLE x\n${body}\n====`,
    'M.cfg': config,
  });

describe('a specification without an algorithm', () => {
  it('gets a trace with actions, source lines and choices, and coverage by action', async () => {
    const { out } = await runIn(folderWith(files), 'check', ...violation, '--coverage');
    expect(out).toMatch(/State 2: Fill {2}Jars.tla:7:12\n {2}\| level\[j\] < 6.*\n {2}choosing j = 2\n/);
    expect(out).toMatch(/Actions:\n {2}Spill +1 taken.*\n {2}Fill .*\n {2}every action was taken/);
  });

  it('gets the guards that cause a deadlock', async () => {
    const { out } = await runIn(folderWith(files), 'check', 'Jars.tla');
    expect(out).toContain(
      'Deadlock: no action is enabled\n  Spill needs level[2] = 2  Jars.tla:8:19\n  Fill needs level[j] < 6',
    );
  });

  it('is simulated, and its minimized trace replays from JSON and ITF', async () => {
    const folder = folderWith(files);
    const options = ['--no-deadlock', '--seed', '1', '--minimize', '--itf', 'found.itf.json'];
    const { report } = await jsonOf(folder, 'simulate', ...violation, ...options);
    expect(report).toMatchObject({ violated: 'IsDry', traceLength: 4 });
    writeFileSync(join(folder, 'found.json'), JSON.stringify(report));
    for (const file of ['found.json', 'found.itf.json'])
      expect((await runIn(folder, 'check', ...violation, '--replay', file)).code).toBe(12);
  });

  it('is saved by one worker and resumed by two', async () => {
    const folder = folderWith(files);
    const args = ['check', 'Jars.tla', '--no-deadlock'];
    const code = await runProgram([...args, '--checkpoint', 'saved', '--workers', '1'], {
      out: () => undefined,
      error: () => undefined,
      color: false,
      workingDirectory: folder,
      onInterrupt: (interrupt) => {
        interrupt();
        return () => undefined;
      },
    });
    expect(code).toBe(130);
    expect((await jsonOf(folder, ...args, '--resume', 'saved', '--workers', '2')).report).toMatchObject(
      whole,
    );
  });

  it.each([
    ['', 'INIT Empty\nNEXT Pour'],
    [tla`All == LET v == <<level, spilt>> IN Empty /\ [][Pour]_v`, 'SPECIFICATION All'],
  ])('gets a configuration from --init-cfg: %s', async (more, expected) => {
    const folder = folderWith({ 'Jars.tla': jars.replace('====', `${more}\n====`) });
    await runIn(folder, 'check', 'Jars.tla', '--init-cfg');
    const config = readFileSync(join(folder, 'Jars.cfg'), 'utf8');
    expect(config).toContain(`Variables: level, spilt\n${expected}\n`);
    expect(config).toMatch(/INVARIANTS\n {4}TypeOK\n$/);
    expect((await jsonOf(folder, 'check', 'Jars.tla', '--no-deadlock')).report).toMatchObject(whole);
  });

  it('overflows as in TLC, unless --big-integers is given', async () => {
    const folder = moduleWith("Init == x = 2^31\nNext == x' = x");
    expect((await runIn(folder, 'check', 'M.tla')).out).toMatch(/Overflow.*--big-integers/s);
    expect((await runIn(folder, 'check', 'M.tla', '--big-integers')).code).toBe(0);
  });

  it('stops at TLCSet("exit", TRUE)', async () => {
    const folder = moduleWith(tla`Init == x = 0 Next == x' = x + 1 /\ TLCSet("exit", x = 3)`);
    expect((await jsonOf(folder, 'check', 'M.tla')).report).toMatchObject({
      result: 'incomplete',
      distinct: 5,
    });
  });

  it('counts the orbits of a symmetry with 120 permutations', async () => {
    const folder = moduleWith(
      tla`CONSTANT S  Same == Permutations(S)  Init == x = [s \in S |-> s]  Next == \E s, t \in S : x' = [x EXCEPT ![s] = t]`,
      'CONSTANT S = {a, b, c, d, e} SYMMETRY Same',
    );
    // The number of functions on five unlabelled points.
    expect((await jsonOf(folder, 'check', 'M.tla')).report).toMatchObject({ result: 'ok', distinct: 47 });
  });

  it.each([
    [
      'Init == x = 0\nNext == x = 1',
      /M.tla:5:9: .*Next is not an action: it has no primed variable.*x' = x \+ 1/s,
    ],
    ["Init == x = 0\nNext == [][x' = 1]_x", /M.tla:5:9: .*it is a temporal formula.*SPECIFICATION/s],
    ["Init == x' = 0\nNext == x' = 1", /M.tla:4:9: .*Init is not a state predicate/],
    ["Init == x \\in {}\nNext == x' = 1", /no initial state.*M.tla:4:9.*empty set/s],
    ["Init == TRUE\nNext == x' = 1", /does not assign a value to x.*M.tla:4:9/s],
    ['Begin == x = 0', /M.tla:3:10: .*neither Spec nor Init and Next.*--init-cfg/s],
  ])('gets a position, cause and remedy for %j', async (body, message) => {
    const { out, error } = await runIn(moduleWith(body), 'check', 'M.tla');
    expect(out + error).toMatch(message);
  });
});
