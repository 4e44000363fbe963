import { describe, expect, it } from 'vitest';
import { renderTrace, reportToJson } from '../../../checker/index.ts';
import { checked } from '../checked.ts';
import { checkFiles } from '../model-files.ts';
import { pluscal } from './specs.ts';

const countdown =
  'variable x = 3; process p \\in {1, 2} begin l: while x > 0 do x := x - 1; end while; end process;';
const actions = `
Down == x > 0 /\\ x' = x - 1 /\\ UNCHANGED pc
Up == x < 3 /\\ x' = x + 1 /\\ UNCHANGED pc
Zero == <>(x = 0)
AtLeastOne == x > 0`;

describe('fairness of user-defined actions', () => {
  it('a fair action eventually happens', async () => {
    const spec = pluscal(countdown, `${actions}\nMine == Init /\\ [][Next \\/ Down]_vars /\\ WF_vars(Down)`);
    expect((await checked(spec, 'SPECIFICATION Mine\nPROPERTY Zero')).result).toBe('ok');
  });

  it('without fairness an action may never happen', async () => {
    const spec = pluscal(countdown, `${actions}\nMine == Init /\\ [][Next \\/ Down]_vars`);
    const { result, trace } = await checked(spec, 'SPECIFICATION Mine\nPROPERTY Zero');
    expect([result, trace?.end?.kind]).toEqual(['property', 'stuttering']);
  });

  it('any step that satisfies the action counts, whichever process takes it', async () => {
    const spec = pluscal(countdown, `${actions}\nMine == Init /\\ [][Next]_vars /\\ WF_vars(Down)`);
    expect((await checked(spec, 'SPECIFICATION Mine\nPROPERTY Zero')).result).toBe('ok');
  });

  it('weak fairness does not force an action that is repeatedly disabled', async () => {
    const both = (fairness: string): string =>
      pluscal(
        'variable x = 3; process p = 1 begin l: await FALSE; end process;',
        `${actions}
Hop == Up \\/ (x > 2 /\\ Down)
Leave == x = 2 /\\ x' = 0 /\\ UNCHANGED pc
Mine == Init /\\ [][Hop \\/ Leave]_vars /\\ ${fairness}_vars(Leave) /\\ WF_vars(Hop)`,
      );
    expect((await checked(both('WF'), 'SPECIFICATION Mine\nPROPERTY Zero')).result).toBe('property');
    expect((await checked(both('SF'), 'SPECIFICATION Mine\nPROPERTY Zero')).result).toBe('ok');
  });
});

describe('fairness when the specification excludes algorithm steps', () => {
  const withNext = (next: string, fairness: string): string =>
    pluscal(countdown, `${actions}\nMine == Init /\\ [][${next}]_vars /\\ ${fairness}`);

  it.each([
    { what: 'excluded by successor', spec: withNext("Next /\\ x' > 1", 'WF_vars(Next)') },
    { what: 'excluded by process', spec: withNext("p(1) /\\ x' > 1", 'WF_vars(p(2))') },
    { what: 'which Spec is fair to', spec: withNext("p(2) /\\ x' > 1", '(\\A i \\in 1..2 : WF_vars(p(i)))') },
  ])('no behaviour is fair if fairness requires excluded steps ($what)', async ({ spec }) => {
    const { result, notes } = await checked(spec, 'SPECIFICATION Mine\nPROPERTY Zero\nCHECK_DEADLOCK FALSE');
    expect(result).toBe('incomplete');
    expect(notes.join()).toContain('no behaviour satisfies the fairness');
  });

  it('fairness holds if the excluded steps are eventually disabled', async () => {
    const spec = withNext('p(1)', 'WF_vars(p(1)) /\\ WF_vars(p(2))');
    const config = 'SPECIFICATION Mine\nPROPERTY Zero\nCHECK_DEADLOCK FALSE';
    expect((await checked(spec, config)).result).toBe('incomplete');
    const ended = spec
      .replace('end while; end process', 'end while; end process')
      .replace('WF_vars(p(2))', 'TRUE');
    expect((await checked(ended, config)).result).toBe('ok');
  });
});

describe('a user-defined step', () => {
  it('a primed Init restarts the algorithm', async () => {
    const again = pluscal(
      'variable x \\in {1, 2}; begin l: x := 0;',
      "Again == x = 0 /\\ Init'\nMine == Init /\\ x = 1 /\\ [][Next \\/ Again]_vars\nLow == x < 2",
    );
    const { result, trace } = await checked(again, 'SPECIFICATION Mine\nINVARIANT Low');
    expect(result).toBe('invariant');
    expect(trace?.states.map(({ values, step }) => [step?.label, values.get('x')])).toEqual([
      [undefined, 1],
      ['l', 0],
      ['Again', 2],
    ]);
  });

  it('a primed Init leads only to matching initial states', async () => {
    const again = pluscal(
      'variable x \\in {1, 2}; begin l: x := 0;',
      "Again == x = 0 /\\ x' = 2 /\\ Init'\nNever == x' = 3 /\\ Init'\nMine == Init /\\ x = 1 /\\ [][Next \\/ Again]_vars\nFits == x = 0 => ENABLED Again /\\ ~ENABLED Never",
    );
    const report = await checked(again, 'SPECIFICATION Mine\nINVARIANT Fits');
    expect(report).toMatchObject({ result: 'ok', distinct: 3 });
  });

  const spec = pluscal(countdown, `${actions}\nMine == Init /\\ [][Next \\/ Down]_vars`);

  it('a trace shows a user-defined step by name', async () => {
    const { trace, coverage } = await checked(
      spec
        .replace('AtLeastOne == x > 0', 'AtLeastOne == x > 0 \\/ pc[1] = "Done"')
        .replace('Next \\/ Down', 'Down'),
      'SPECIFICATION Mine\nINVARIANT AtLeastOne',
    );
    expect(trace && renderTrace(trace)).toMatch(
      /State 2: Down {2}Spec\.tla:\d+:\d+\n {2}\| x > 0 .*\n {2}x: 3 -> 2/,
    );
    expect(coverage.map(({ process, label, taken }) => [process, label, taken])).toContainEqual([
      'Down',
      'Down',
      3,
    ]);
  });

  it('an action made of labels has no coverage row of its own', async () => {
    const alone = pluscal(countdown, "Mine == Init /\\ [][(l(1) /\\ x' > 0) \\/ p(2)]_vars");
    const report = await checked(alone, 'SPECIFICATION Mine\nCHECK_DEADLOCK FALSE');
    expect(reportToJson(report).coverage.map(({ label }) => label)).toEqual(['l', 'l']);
  });

  it('an evaluation error names the action', async () => {
    const failing = pluscal(
      countdown,
      'Bad == x = "a" /\\ x\' = 1 /\\ UNCHANGED pc\nMine == Init /\\ [][Next \\/ Bad]_vars',
    );
    const { result, message } = await checked(failing, 'SPECIFICATION Mine');
    expect(result).toBe('error');
    expect(message).toMatch(/^The evaluation failed in Bad \(Spec\.tla:\d+:\d+\): /);
  });
});

describe('a terminated algorithm under a user-defined Next', () => {
  const ended = pluscal(
    'variable x = 0; begin l: x := 1;',
    'Leave == pc = "l" /\\ x\' = 1 /\\ pc\' = "Done"\nMore == Next \\/ (x = 7 /\\ UNCHANGED vars)\nEnds == <>(x = 1)',
  );

  it('termination is a deadlock if Next has no step', async () => {
    const { result, depth } = await checked(ended, 'INIT Init\nNEXT Leave');
    expect([result, depth]).toEqual(['deadlock', 2]);
  });

  it("termination stutters if Next includes the algorithm's Next", async () => {
    expect((await checked(ended, 'INIT Init\nNEXT More')).result).toBe('ok');
  });
});

describe('an alias of a variable', () => {
  const inner = "---- MODULE Up ----\nEXTENDS Naturals\nVARIABLE v\nUp == v < 2 /\\ v' = v + 1\n====";
  const units = `L(a) == INSTANCE Up WITH v <- a
Same == x
Set == Same' = 2 /\\ UNCHANGED pc
Fair == Init /\\ [][L(x)!Up /\\ UNCHANGED pc]_vars /\\ WF_x(L(x)!Up)
Can == ENABLED L(x)!Up <=> x < 2
Two == <>(x = 2)`;
  const spec = pluscal('variable x = 0; begin l: await FALSE;', units, inner);

  it('priming an instance parameter primes the variable', async () => {
    const config = 'SPECIFICATION Fair\nINVARIANT Can\nPROPERTY Two\nCHECK_DEADLOCK FALSE';
    expect(await checked(spec, config)).toMatchObject({ result: 'ok', distinct: 3 });
  });

  it('priming a definition primes the variable', async () => {
    const report = await checked(spec, 'INIT Init\nNEXT Set');
    expect(report).toMatchObject({ result: 'ok', distinct: 2 });
  });
});

describe.each([true, false])(
  'a next-state relation that restricts the algorithm, with optimize: %s',
  (optimize) => {
    const pair = 'variable x = 0; process p \\in {1, 2} begin a: x := x + 1; b: x := x + 1; end process;';
    const alone = 'variable x = 0; begin a: x := 1; b: x := 2;';
    const outcome = async (algorithm: string, definitions: string, config: string): Promise<string> => {
      const files = {
        'Root.tla': pluscal(algorithm, definitions).replace('Spec', 'Root'),
        'Root.cfg': config,
      };
      const { report } = await checkFiles(files, { optimize });
      return report?.result === 'ok' ? `ok ${report.distinct}` : String(report?.result);
    };

    // These are TLC's results.
    it.each([
      ['p(1) \\/ p(2)', 'deadlock', pair],
      ['p(1) \\/ p(2) \\/ Terminating', 'ok 9', pair],
      ['IF 1 = 2 THEN Next ELSE \\E i \\in 1..2 : p(i)', 'deadlock', pair],
      ['IF 1 = 1 THEN Next ELSE \\E i \\in 1..2 : p(i)', 'ok 9', pair],
      ["Next /\\ x' > x", 'deadlock', pair],
      ["Next /\\ x' >= x", 'ok 9', pair],
      ["Next /\\ 1 \\div (x' - x) = 1", 'error', pair],
      ['pc # "Done" /\\ Next', 'deadlock', alone],
      ['pc # "c" /\\ Next', 'ok 3', alone],
      ['(pc[2] # "b" /\\ p(1)) \\/ (pc[1] # "b" /\\ p(2)) \\/ Terminating', 'ok 8', pair],
      ['\\E i \\in 1..2 : pc[3 - i] # "b" /\\ (p(i) \\/ Terminating)', 'ok 8', pair],
      ['\\E i \\in 1..2 : pc[i] # "b" /\\ \\E j \\in 1..2 : p(j)', 'deadlock', pair],
      ['pc # "b" /\\ Next', 'error', pair],
    ])('%s gives %s', async (next, expected, algorithm) => {
      expect(await outcome(algorithm, `Mine == ${next}`, 'INIT Init NEXT Mine')).toBe(expected);
    });

    it.each([
      ['pc[2] # "a" /\\ p(1)', '<>(pc[1] # "a")', 'property'],
      ['pc[2] # "b" /\\ p(1)', '<>(x > 0)', 'ok 9'],
      ['pc[2] # "b" /\\ p(1)', '<>(pc[1] # "a")', 'property'],
      ['pc[1] # "b" /\\ p(1)', '<>(pc[1] # "a")', 'ok 9'],
    ])('under WF_vars(%s), %s gives %s', async (action, property, expected) => {
      const definitions = `Mine == Spec /\\ WF_vars(${action})\nLive == ${property}`;
      expect(await outcome(pair, definitions, 'SPECIFICATION Mine PROPERTY Live')).toBe(expected);
    });
  },
);
