import { describe, expect, it } from 'vitest';
import type { CheckReport } from '../../../checker/index.ts';
import { checked } from '../checked.ts';
import { pluscal } from './specs.ts';

const countdown =
  'variables x = 3, y = 0; process p \\in {1, 2} begin l: while x > 0 do x := x - 1; end while; end process;';
const ready = 'pc = [self \\in ProcSet |-> "l"]';

/** Checks the countdown from the initial states that `Mine` describes. */
function from(mine: string, config = 'SPECIFICATION Spec0', more = ''): Promise<CheckReport> {
  const after = `${more}\nMine == ${mine}\nSpec0 == Mine /\\ [][Next]_vars`;
  return checked(pluscal(countdown, after), config);
}

describe('a user-defined initial predicate', () => {
  it("the predicate replaces the algorithm's initial states", async () => {
    const report = await from(
      `x = 1 /\\ y = 7 /\\ ${ready}`,
      'SPECIFICATION Spec0\nINVARIANT Seven',
      'Seven == y = 7',
    );
    // x is 1 or 0, and in the end each process is at l or Done.
    expect(report).toMatchObject({ result: 'ok', initial: 1, distinct: 5 });
  });

  it('\\in, \\E, \\/ and definitions are enumerated without duplicates', async () => {
    const more = `In(S) == x \\in S\nReady == ${ready}`;
    const mine = `Ready /\\ (In({1, 2}) \\/ x = 2) /\\ \\E i \\in {5, 6} : y = i + x`;
    const { initial, result } = await from(
      mine,
      'INIT Mine NEXT Next\nINVARIANT Fits',
      `${more}\nFits == y > 5`,
    );
    expect([initial, result]).toEqual([4, 'ok']);
  });

  it('a second assignment to a variable is a condition', async () => {
    const { initial } = await from(
      `x \\in 0..9 /\\ y \\in 0..9 /\\ x = 2 * y /\\ y \\in {2, 3, 7} /\\ ${ready}`,
    );
    expect(initial).toBe(2);
  });

  it('initial values may depend on each other through LET, IF, CASE, => and recursion', async () => {
    const more = 'RECURSIVE Sum(_)\nSum(n) == IF n = 0 THEN 0 ELSE n + Sum(n - 1)\nTwice == 2 * x';
    const mine = `/\\ x \\in {1, 2, 3}
        /\\ LET d == Twice IN IF d = 2 THEN y = d ELSE CASE d = 4 -> y = Sum(d) [] OTHER -> y \\in {d, d + 1}
        /\\ x = 3 => y = 7
        /\\ ${ready}`;
    const report = await from(
      mine,
      'INIT Mine NEXT Next\nINVARIANT Known',
      `${more}\nKnown == y \\in {2, 10, 7}`,
    );
    expect([report.initial, report.result]).toEqual([3, 'ok']);
  });

  it("Init as a disjunct adds the algorithm's initial states", async () => {
    const more = `Far == x = 9 /\\ y = 1 /\\ ${ready}`;
    const config = 'INIT Mine NEXT Next\nINVARIANT Known';
    const known = `${more}\nKnown == <<x, y>> \\in ((0..3) \\X {0}) \\cup ((0..9) \\X {1})`;
    const report = await from('Init \\/ Far', config, known);
    expect([report.initial, report.result]).toEqual([2, 'ok']);
    const formula = await from('Init \\/ Far', 'SPECIFICATION Spec0\nINVARIANT Known', known);
    expect([formula.initial, formula.distinct]).toEqual([2, report.distinct]);
    const begun = await from('Begin', config, `${known}\nBegin == Far \\/ Init`);
    expect([begun.initial, begun.distinct]).toEqual([2, report.distinct]);
  });

  it('overlapping disjuncts count once, and conjuncts filter Init', async () => {
    const mine = `(Init \\/ (x = 3 /\\ y \\in {0, 1} /\\ ${ready})) /\\ x = 3 /\\ y < 5`;
    expect((await from(mine)).initial).toBe(2);
    expect((await from(`x = 2 /\\ (Init \\/ (y = 0 /\\ ${ready}))`)).initial).toBe(1);
    expect((await from(`y \\in 0..2 /\\ IF y = 0 THEN Init ELSE x = y /\\ ${ready}`)).initial).toBe(3);
  });

  it("Init contributes all of the algorithm's initial states", async () => {
    const after = 'Mine == (Init /\\ x > 1) \\/ (x = 7 /\\ pc = "l")\nLow == x < 7';
    const spec = pluscal('variable x \\in {1, 2, 3}; begin l: x := 0;', after);
    for (const workers of [1, 2]) {
      const report = await checked(spec, 'INIT Mine NEXT Next', { workers });
      expect(report).toMatchObject({ result: 'ok', initial: 3, distinct: 4 });
    }
    const { trace } = await checked(spec, 'INIT Mine NEXT Next\nINVARIANT Low');
    expect(trace?.states.map(({ values }) => values.get('x'))).toEqual([7]);
  });

  it('reading a variable before Init assigns it is an error', async () => {
    const { result, message } = await from('(x > 1 /\\ Init) \\/ FALSE');
    expect(result).toBe('error');
    expect(message).toContain('x is read before it has a value');
  });

  it('a counterexample starts in a user-defined initial state', async () => {
    const config = 'SPECIFICATION Spec0\nINVARIANT Low';
    const { result, trace } = await from(`x = 2 /\\ y = 5 /\\ ${ready}`, config, 'Low == x # 0 \\/ y = 0');
    expect(result).toBe('invariant');
    expect(trace?.states.map(({ values }) => values.get('x'))).toEqual([2, 1, 0]);
  });

  it('a parallel search has the same initial states', async () => {
    const after = `Mine == x \\in 1..5 /\\ y = x /\\ ${ready}\nSpec0 == Mine /\\ [][Next]_vars`;
    const spec = pluscal(countdown, after);
    const alone = await checked(spec, 'SPECIFICATION Spec0');
    const { workers, ...several } = await checked(spec, 'SPECIFICATION Spec0', { workers: 2 });
    expect(workers).toBe(2);
    expect([several.initial, several.distinct]).toEqual([5, alone.distinct]);
  });

  it('processes may start at other labels or inside calls', async () => {
    const algorithm = `procedure Add(n) begin add: x := x + n; back: return; end procedure;
begin l: call Add(2);`;
    const after = `Mine == x = 0 /\\ n = 5 /\\ pc = "add" /\\ stack = <<[procedure |-> "Add", pc |-> "Done", n |-> defaultInitValue]>>
Spec0 == Mine /\\ [][Next]_vars
Five == pc = "Done" => x = 5`;
    const spec = pluscal(`variable x = 0; ${algorithm} `, after);
    const report = await checked(
      spec,
      'SPECIFICATION Spec0\nINVARIANT Five\nCONSTANT defaultInitValue = defaultInitValue',
    );
    expect(report).toMatchObject({ result: 'ok', distinct: 3 });
  });

  it('every variable must be assigned', async () => {
    await expect(from(`x = 1 /\\ ${ready}`)).rejects.toThrow(
      /MP211: The initial predicate .* gives no value to y/,
    );
    await expect(from('x = 1')).rejects.toThrow(/no value to y, pc/);
  });

  it('every variable must be assigned in each disjunct', async () => {
    const { result, message } = await from(`(x = 1 \\/ y = 1) /\\ ${ready}`);
    expect(result).toBe('error');
    expect(message).toMatch(
      /^The evaluation failed in the initial states: The initial predicate does not assign a value to y.\n.*\n {2}at Mine /,
    );
  });

  it('variables are assigned from left to right', async () => {
    const { result, message } = await from(`x = y + 1 /\\ y = 1 /\\ ${ready}`);
    expect(result).toBe('error');
    expect(message).toContain('y is read before it has a value');
  });

  it('an unsatisfiable initial predicate is reported', async () => {
    const { result, message } = await from(`x = 1 /\\ y = 2 /\\ x = y /\\ ${ready}`);
    expect(result).toBe('incomplete');
    expect(message).toContain('initial');
  });
});
