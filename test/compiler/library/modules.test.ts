import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { memorySurroundings, prepareModel } from '../../../checker/index.ts';
import type { CheckReport } from '../../../checker/index.ts';
import { listenToWarnings } from '../../../checker/model/index.ts';
import { processSurroundings } from '../../../checker/parallel/process-surroundings.ts';
import { Source } from '../../../compiler/index.ts';
import { standardModuleNames } from '../../../compiler/resolve/standard-modules.ts';
import { checked } from '../../checker/checked.ts';

const tla = String.raw;

type Files = Readonly<Record<string, string>>;

const moduleOf = (name: string, body: string): string => `---- MODULE ${name} ----\n${body}\n====\n`;
const filesOf = (bodies: Files): Files =>
  Object.fromEntries(Object.entries(bodies).map(([name, body]) => [name, moduleOf(name, body)]));

function check(body: string, config = '', files: Files = {}): Promise<CheckReport> {
  return checked(moduleOf('Spec', body), config, { modules: filesOf(files) });
}

async function expectToHold(body: string, files: Files = {}): Promise<void> {
  expect((await check(body, '', files)).message).toMatch(/^All assumptions hold/);
}

/** Collects the warnings of evaluations until the test ends, each with the text of its expression. */
function listen(): readonly string[] {
  const warnings: string[] = [];
  onTestFinished(listenToWarnings((message, at) => warnings.push(`${at?.text}: ${message}`)));
  return warnings;
}

function warningsOf(body: string): readonly string[] {
  const source = new Source('Spec.tla', moduleOf('Spec', body));
  const { diagnostics } = prepareModel({
    source,
    findModule: () => undefined,
    config: new Source('Spec.cfg', ''),
  });
  return diagnostics.map(({ code, hint }) => `${code} ${hint}`);
}

describe('the built-in modules', () => {
  it('all of them can be extended together', () => {
    const names = standardModuleNames().filter((name) => name !== 'RealTime');
    expect(warningsOf(`EXTENDS ${names.join(', ')}\nASSUME 1 + 1 = 2`)).toEqual([]);
  });

  it.each([
    ['SequencesExt', tla`Cardinality({-1}) + Max({2}) = BagCardinality(1 :> 3) /\ ToString(1) = "1"`],
    ['Functions', tla`MapThenFoldSet(+, 0, LAMBDA x : -x, LAMBDA S : CHOOSE x \in S : TRUE, {1}) = -1`],
    ['Graphs', tla`IsReflexiveUnder(<=, ToSet(<<1>>))`],
    ['GraphTheorems', tla`IsDag(EmptyGraph) /\ Len(<<>>) = 0`],
    ['QuorumTheorems', tla`Cardinality(QuorumSystem({-1})) = 1`],
    ['VectorClocks', tla`Range(Tail(<<1, 2>>)) = {1 + 1}`],
  ])('%s passes on the names of the modules that it extends', async (module, formula) => {
    await expectToHold(`EXTENDS ${module}\nASSUME ${formula}`);
  });

  it.each([
    ['Bitwise, Integers', tla`(2 ^ 40 + 5) & (2 ^ 40 + 6) = 2 ^ 40 + 4 /\ shiftR(2 ^ 40, 38) = 4`],
    ['Bitwise', 'shiftL(3, 2) = 12'],
    ['Combinatorics', 'choose(56, 28) = 7648690600760440'],
    ['FiniteSetsExt', tla`1..40 \in kSubset(40, 1..90) /\ 1..39 \notin kSubset(40, 1..90)`],
    [
      'GraphViz',
      tla`DotDiGraph([node |-> {5, 7}, edge |-> {<<7, 5>>}], LAMBDA n : n, LAMBDA e : "e") =
        "digraph MyGraph {1[label=5];2[label=7];2->1[label=\"e\"];}"`,
    ],
    ['SVG', tla`NodesOfDirectedMultiGraph({"a"}, {}, [view_width |-> 80, view_height |-> 200]).a.x = 70`],
  ])('%s satisfies %s', async (modules, formula) => {
    const spec = moduleOf('Spec', `EXTENDS ${modules}\nASSUME ${formula}`);
    expect((await checked(spec, '', { bigIntegers: true })).message).toMatch(/^All assumptions hold/);
  });

  it('an infix operator may stand in front of its operands', async () => {
    await expectToHold(
      `EXTENDS Naturals\n${tla`ASSUME <(1, 2) /\ +(1, 2) * 3 = 9 /\ \cup({1}, {2}) = 1..2`}`,
    );
  });

  it('packed code folds in the same direction as generated code', async () => {
    const report = await check(
      tla`EXTENDS SequencesExt, BagsExt, Combinatorics
VARIABLE s
Digit(x, rest) == 10 * rest + x
Init == s = <<>>
Next == Len(s) < 4 /\ s' = Snoc(Len(s) + 1, s)
Inv == LET digits == <<0, 1, 12, 123, 1234>>[Len(s) + 1] IN
  /\ {FoldSeq(Digit, 0, s), FoldFunction(Digit, 0, s), FoldSet(Digit, 0, ToSet(s))} = {digits}
  /\ FoldBag(LAMBDA rest, x : Digit(x, rest), 0, ToBag(s)) = digits
  /\ FoldLeft(LAMBDA product, x : product * x, 1, s) = factorial[Len(s)]`,
      'INIT Init NEXT Next INVARIANT Inv CHECK_DEADLOCK FALSE',
    );
    expect(report).toMatchObject({ result: 'ok', distinct: 5 });
  });

  it('AssertError holds if its expression fails, and warns that it ignores the message', async () => {
    const warnings = listen();
    const report = await check(
      tla`EXTENDS TLCExt, Sequences
Fails(e) == AssertError("any", e)
ASSUME Fails(Head(<<>>)) /\ ~Fails(Head(<<1>>))`,
    );
    expect(report.result).toBe('ok');
    expect(warnings).toEqual([expect.stringContaining('only TLC can check its message')]);
  });

  it('JavaTime counts seconds', async () => {
    const surroundings = { ...memorySurroundings(), milliseconds: () => 1_800_000_000_999 };
    const spec = moduleOf('Spec', 'EXTENDS TLC\nASSUME JavaTime = 1800000000');
    expect((await checked(spec, '', { surroundings })).result).toBe('ok');
  });

  it('JsonSerialize creates the folders of its file', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'json-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const path = join(folder, 'new', 'newer', 'out.json');
    const spec = moduleOf('Spec', `EXTENDS Json\nASSUME JsonSerialize(${JSON.stringify(path)}, <<1>>)`);
    await checked(spec, '', { surroundings: processSurroundings() });
    expect(readFileSync(path, 'utf8')).toBe('[1]');
  });
});

describe('the parameters of earlier versions', () => {
  it.each([
    ['Pointwise(+, <<1>>, <<2>>) = <<3>>', 'Write Pointwise(value, value, Operator).'],
    [
      'LET Op(a, b) == a - b IN Pointwise(Op, <<3>>, <<2>>) = <<1>>',
      'Write Pointwise(value, value, Operator).',
    ],
    ['factorial(4) = factorial[4]', 'Write factorial[value].'],
    ['MapThenSumSet(factorial, {3, 4}) = 30', 'Write factorial[value].'],
  ])('%s holds, with a warning', async (formula, hint) => {
    const body = `EXTENDS FiniteSetsExt, Combinatorics\nASSUME ${formula}`;
    await expectToHold(body);
    expect(warningsOf(body)).toEqual([`MP910 ${hint}`]);
  });

  it.each([
    ['Snoc(s, 7)', 'Write Snoc(element, sequence).'],
    [
      'FoldBag(LAMBDA x, all : Append(all, x), s, SetToBag({7}))',
      'takes the result so far, and then the element',
    ],
  ])('a step with %s works, with a warning', async (appended, remedy) => {
    const warnings = listen();
    const report = await check(
      tla`EXTENDS SequencesExt, BagsExt
VARIABLE s
Init == s = <<>>
Next == s' = IF Len(s) < 3 THEN ${appended} ELSE <<>>
Inv == ToSet(s) \subseteq {7}`,
      'INIT Init NEXT Next INVARIANT Inv',
    );
    expect(report).toMatchObject({ result: 'ok', distinct: 4 });
    expect(warnings).toEqual([expect.stringContaining(`${appended}: TLC expects`)]);
    expect(warnings[0]).toContain(remedy);
  });

  it('FoldBag reports an operator that fails in both orders', async () => {
    const { message } = await check('EXTENDS BagsExt, Naturals\nASSUME FoldBag(+, 0, SetToBag({"a"})) = 0');
    expect(message).toContain('The second argument of + should be an integer');
  });
});

describe("a project's own file with the name of a built-in module", () => {
  const Functions = 'Range(f) == "own"\nIsInjective(f) == "own"\nAntiFunction(f, g) == "own"';

  it.each([
    ['replaces the module', 'EXTENDS Functions\nASSUME Range(<<1>>) = "own"'],
    ['is extended by the built-in modules', 'EXTENDS SequencesExt\nASSUME Range(<<1>>) = "own"'],
    ['yields to an operator that TLC has in Java', 'EXTENDS Functions\nASSUME IsInjective(<<1>>)'],
    [
      'keeps such an operator if its parameters differ',
      'EXTENDS Functions\nASSUME AntiFunction(1, 2) = "own"',
    ],
    [
      'can be instantiated with parameters',
      tla`F(n) == INSTANCE Functions
ASSUME F(1)!IsInjective(<<1>>) /\ F(1)!Range(<<1>>) = "own"`,
    ],
  ])('%s', async (_, body) => {
    await expectToHold(body, { Functions });
  });

  it('leaves the other built-in modules intact', async () => {
    const body =
      'EXTENDS VectorClocks, Graphs\nASSUME IsCausalOrder(<<<<-1>>>>, Reverse) /\\ IsDag(EmptyGraph)';
    await expectToHold(body, { Functions: 'Joins == 1\nG == 2' });
  });

  it('hides the operators that it lacks', async () => {
    await expect(
      check('EXTENDS Functions\nASSUME Restrict(<<>>, {}) = <<>>', '', { Functions }),
    ).rejects.toThrow('Restrict is not defined');
  });

  it('its other definitions use the fast operator, even if it is declared RECURSIVE', async () => {
    const Bitwise = 'RECURSIVE shiftR(_, _)\nshiftR(n, k) == shiftR(n, k)\nHalved(n) == shiftR(n, 1)';
    await expectToHold('EXTENDS Bitwise\nASSUME Halved(8) = 4', { Bitwise });
  });
});

describe('a spec that reuses the name of a library operator', () => {
  it.each([
    ['as a definition', 'EXTENDS SequencesExt\nToString(a, b) == 7\nASSUME ToString(1, 2) = 7'],
    ['above an instance', 'Max(a, b) == 7\nINSTANCE SequencesExt\nASSUME Max(1, 2) = 7'],
    ['in an earlier module', 'EXTENDS Own, SequencesExt\nASSUME Max({1}) = 7 /\\ IsSorted(1)'],
    ['in a later module', 'EXTENDS SequencesExt, Own\nASSUME Max({1}) = 7 /\\ IsSorted(1)'],
    ['of Resources', 'EXTENDS Resources\nOk == 7\nASSUME Ok = 7'],
    ['of Resources, as a bound name', 'EXTENDS Resources\nASSUME \\A Failed \\in {7} : Failed = 7'],
    ['of Resources, in a later module', 'EXTENDS Resources, Own\nASSUME Ok(1) = 7'],
    ['from a module written in TLA+', 'EXTENDS Graphs\nIsConnected == TRUE\nASSUME IsConnected'],
  ])('%s keeps its own meaning', async (_, body) => {
    await expectToHold(body, { Own: 'Max(S) == 7\nIsSorted(s) == TRUE\nOk(v) == 7' });
  });

  it('the first of two extended modules wins if both define the same operator, as in TLC', async () => {
    await expectToHold('EXTENDS FiniteSetsExt, Own\nASSUME Max({1}) = 1', { Own: 'Max(S) == 7' });
    await expectToHold('EXTENDS Own, FiniteSetsExt\nASSUME Max({1}) = 7', { Own: 'Max(S) == 7' });
  });

  it('a core operator stays reserved if its module is extended directly', async () => {
    await expect(check('EXTENDS SequencesExt, TLC\nToString == 1')).rejects.toThrow('MP203');
  });

  it("a configuration overrides the spec's own definition", async () => {
    const body = 'EXTENDS Graphs\nIsConnected == FALSE\nYes == TRUE\nASSUME IsConnected';
    expect((await check(body, 'CONSTANT IsConnected <- Yes')).result).toBe('ok');
  });

  it('formulas see the labels and locals of an algorithm', async () => {
    const report = await check(
      tla`EXTENDS SequencesExt
(* --algorithm Names { process (P \in {1}) variables Min = 0; { Max: Min := 1 } } *)
Inv == (ENABLED Max(1)) <=> Min[1] = 0`,
      'SPECIFICATION Spec INVARIANT Inv',
    );
    expect(report).toMatchObject({ result: 'ok', distinct: 2 });
  });
});
