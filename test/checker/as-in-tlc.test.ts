import { describe, expect, it } from 'vitest';
import { checkFiles, outcomeOf } from './model-files.ts';
import { tlcCases } from './tlc-cases.ts';

const tla = String.raw;

function root(
  body: string,
  config = '',
  others: Readonly<Record<string, string>> = {},
): Record<string, string> {
  return { 'Root.tla': `---- MODULE Root ----\n${body}\n====`, 'Root.cfg': config, ...others };
}

async function messagesOf(files: Record<string, string>): Promise<readonly string[]> {
  return (await checkFiles(files)).diagnostics.map(({ severity, message }) => `${severity}: ${message}`);
}

describe.each([true, false])('with optimize: %s', (optimize) => {
  it.each(Object.entries(tlcCases))('%s', async (_, { files, ...expected }) => {
    expect(outcomeOf((await checkFiles(files, { optimize })).report)).toEqual(expected);
  });
});

describe('statements of a configuration', () => {
  const Base = { 'Base.tla': '---- MODULE Base ----\nCONSTANT K\nSize == 1\nTwice == <<Size, Size>>\n====' };

  it.each([
    ['A == 1\nASSUME TRUE', 'CONSTANT A = 2', 'warning: This has no effect, because nothing uses this A.'],
    [
      'CONSTANT N\nASSUME N = 2',
      'CONSTANTS N = 1 N = 2',
      'warning: This has no effect, because N is set twice.',
    ],
    [
      'ASSUME TRUE',
      'CHECK_DEADLOCK TRUE CHECK_DEADLOCK FALSE',
      'warning: An earlier CHECK_DEADLOCK says the opposite, and has no effect.',
    ],
    [
      'INSTANCE Base WITH K <- 0\nASSUME Size = 2',
      'CONSTANT Size = 2',
      'warning: As in TLC, this does not override the Size of module Base.',
    ],
    [
      'ASSUME TRUE\nInv == FALSE',
      'INVARIANT Inv',
      'error: Inv cannot be checked, because the module has no variables.',
    ],
    [
      'CONSTANT S\nASSUME S # {}',
      'CONSTANT S = {a, [f_1 |-> "s_1"], T_1, T_2}',
      'warning: T_1 is a typed model value in TLC, but its type is not checked here.',
    ],
    [
      "CONSTANT C\nVARIABLE n\nNow == n\nInit == n = 0\nNext == n' = C",
      'CONSTANT C <- Now',
      'warning: Now is not constant, so TLC rejects it for C.',
    ],
    [
      'A == 1\nB == <<A>>\nASSUME A = A',
      'CONSTANT A <- B',
      'error: B uses A, so it would be defined by itself.',
    ],
    [
      'EXTENDS Base\nI == INSTANCE Base WITH K <- 5\nOwn == K\nASSUME I!Twice = Twice',
      'CONSTANTS K = 1 Size <- Own',
      'error: Size is also overridden in an instance that substitutes K, which Own uses.',
    ],
  ])('%j under %j is reported', async (body, config, message) => {
    expect(await messagesOf(root(body, config, Base))).toEqual([message]);
  });

  it('an override of Init holds without an INIT statement', async () => {
    const files = root(
      "VARIABLE n\nInit == n = 0\nOther == n \\in {1, 2}\nNext == n' = n",
      'CONSTANT Init <- Other',
    );
    expect(outcomeOf((await checkFiles(files)).report)).toEqual({ result: 'ok', distinct: 2 });
  });

  it('an action that no step satisfies is not possible', async () => {
    const { report } = await checkFiles(
      root("VARIABLE n\nInit == n = 0\nNext == n' = n\nMoves == n' # n", '_POSSIBLE Moves'),
    );
    expect(report?.message).toMatch(/^No step satisfies Moves/);
  });

  it('an ALIAS that cannot be evaluated does not stop the check', async () => {
    const body =
      'EXTENDS IOUtils\nVARIABLE n\nInit == n = 0\nNext == n\' = 1\nInv == n = 0\nShown == IOSerialize(n, "f", FALSE)';
    const { report } = await checkFiles(root(body, 'INVARIANT Inv ALIAS Shown'));
    expect(report?.result).toBe('invariant');
    expect(report?.trace?.states[0]?.alias).toEqual({
      error: expect.stringContaining('IOSerialize') as string,
    });
  });
});

describe.each([true, false])('sets that are too large for TLC, with optimize: %s', (optimize) => {
  it.each([
    ['[1..30 -> {0, 1, 5}]', '[1..30 -> {0, 2, 5}]', 2],
    [tla`{0, 1, 5} \X (1..100000000)`, tla`{0, 2, 5} \X (1..100000000)`, 2],
    ['[a : {0, 1, 5}, b : 1..100000000]', '[a : {0, 2, 5}, b : 1..100000000]', 2],
    ['1..100000000', '2..100000001', 2],
    ['SUBSET (1..30)', tla`SUBSET ((0..30) \ {0})`, 1],
  ])('the states %s and %s count as %i', async (first, second, distinct) => {
    const files = root(`EXTENDS Naturals\nVARIABLE s\nInit == s = ${first}\nNext == s' = ${second}`);
    expect(outcomeOf((await checkFiles(files, { optimize })).report)).toEqual({ result: 'ok', distinct });
  });
});

describe('random constants and counterexamples', () => {
  const drawn = root(tla`EXTENDS Naturals, Randomization, TLC
VARIABLE n
Keys == RandomSubset(3, 1..1000)
Init == n \in Keys
Next == n' \in Keys`);

  it('a search over a random constant is incomplete, and its threads see one value', async () => {
    const { report } = await checkFiles(drawn, { workers: 2 });
    expect(report).toMatchObject({ result: 'incomplete', distinct: 3 });
  });

  it('the seed decides a random constant, and a trace expression sees the same value', async () => {
    const shown = async (seed: number): Promise<unknown> => {
      const { report } = await checkFiles(drawn, {
        seed,
        invariants: ['n = 0'],
        traceExpressions: ['n \\in Keys', 'ToString(Keys)'],
      });
      const [isIn, keys] = report?.trace?.states[0]?.expressions ?? [];
      expect(isIn).toMatchObject({ value: true });
      return keys;
    };
    expect(await shown(1)).toEqual(await shown(1));
    expect(await shown(1)).not.toEqual(await shown(2));
  });

  it('a postcondition gets the counterexample', async () => {
    const body =
      "EXTENDS Naturals, TLC, TLCExt\nVARIABLE n\nInit == n = 0\nNext == n' = n + 1\nInv == n < 1\nEnd == PrintT(ToTrace(CounterExample))";
    const lines: string[] = [];
    const { report } = await checkFiles(root(body, 'INVARIANT Inv POSTCONDITION End'), {
      onPrint: (line) => lines.push(line),
    });
    expect([report?.result, lines]).toEqual(['invariant', ['<<[n |-> 0], [n |-> 1]>>']]);
  });
});

describe('the translation in a file', () => {
  const translated = (marker: string, extra = ''): Record<string, string> =>
    root(
      tla`(* --algorithm A { variables n = 0; { a: n := 1; } } *)
\* BEGIN TRANSLATION${marker}
VARIABLES n, pc
Init == n = 0 /\ pc = "a"
Next == n' \in {1, 2} /\ pc' = "Done"${extra}
\* END TRANSLATION
Inv == n # 2`,
      'INIT Init NEXT Next INVARIANT Inv',
    );
  const checksum = ' (chksum(pcal) = "0" /\\ chksum(tla) = "384067a2")';

  it.each([
    ['', '', 'has no checksum and may differ'],
    [checksum, ' /\\ TRUE', 'was edited by hand'],
    ['', '\nFair == WF_n(Next)', 'has fairness'],
  ])('the verdict says that the translation was skipped: %j %j', async (marker, extra, doubt) => {
    const { report } = await checkFiles(translated(marker, extra));
    expect(report?.notes).toEqual([
      expect.stringContaining(`not its translation (Root.tla:4:1), which ${doubt}.`),
    ]);
  });

  it('a translation with the right checksum gets no note', async () => {
    expect((await checkFiles(translated(checksum))).report).toMatchObject({ result: 'ok', notes: [] });
  });

  it('the option checks the translation instead', async () => {
    expect((await checkFiles(translated(''), { translation: true })).report?.result).toBe('invariant');
  });

  it('a name that only the translation defines points to the option', async () => {
    const { diagnostics } = await checkFiles(translated('', '\nMine == TRUE'), { invariants: ['Mine'] });
    expect(diagnostics[0]?.hint).toContain('--translation');
  });
});

describe('sets before a choice', () => {
  it.each([
    ['an initial value', tla`variables k \in 1..2, n \in Built(k); { a: skip }`],
    ['a with', tla`variables k \in 1..2, n = 0; { a: with (i \in Built(k)) { n := i } }`],
    [
      'a definition in a with',
      tla`variables k \in 1..2, n = 0; { a: with (S = Built(k), i \in S, j \in {0, 1}) { n := i + j } }`,
    ],
  ])('the set of %s is built once for all its elements', async (_, algorithm) => {
    const lines: string[] = [];
    const body = `EXTENDS Naturals, TLC\nBuilt(m) == Print(m, 1..20)\n(* --algorithm A { ${algorithm} } *)`;
    await checkFiles(root(body), { onPrint: (line) => lines.push(line) });
    expect(lines).toHaveLength(2);
  });
});
