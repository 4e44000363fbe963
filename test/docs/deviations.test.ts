/** Runs examples of the claims that docs/reference/deviations.md makes about the compiler and the checker. */
import { expect, it } from 'vitest';
import { folderWith } from '../cli/check-spec.ts';
import { runIn } from '../cli/harness.ts';

const raw = String.raw;
const pluscal = (text: string): string => `(* --algorithm M { ${text} } *)\n`;
const mpcal = (text: string): string => `(* --mpcal M { ${text} } *)\n`;
const counter = "VARIABLE x\nInit == x = 0\nNext == x < 3 /\\ x' = x + 1\n";
const idle = pluscal('variable x = 0; { a: skip }');
const ok = /^exit 0/u;

async function outcome(units: string, verb: string, flags: readonly string[], config = ''): Promise<string> {
  const folder = folderWith({
    'M.tla': `Ignored text.\n---- MODULE M ----\nEXTENDS Integers, Sequences, TLC, TLCExt\n${units}\n====\n`,
    'M.cfg': `CHECK_DEADLOCK FALSE\n${config}`,
  });
  const { code, out, error } = await runIn(folder, verb, 'M.tla', ...flags);
  return `exit ${code}\n${error}${out}`;
}

it.each<[string, string, string | RegExp]>([
  ['rejects decimal numbers', '1.5', 'MP801'],
  ['limits nesting', `${'{'.repeat(401)}1${'}'.repeat(401)}`, 'MP109'],
  ['reports all errors in order', 'first + second', /MP201[^]*first[^]*MP201[^]*second/u],
  [
    'selects fields and new values by number',
    'LET R == [a |-> 5, b |-> 6] E == [R EXCEPT !.a = 7] IN <<R!2, E!2>>',
    /^<<6, 7>>/u,
  ],
  ['lets a definition reuse a built-in name', 'LET Max == 1 IN Max', /^1\n/u],
  ['rejects CASE with only OTHER', 'CASE OTHER -> 1', /MP1\d\d/u],
  ['orders strings by code point', '{"b", "a", "B"}', '{"B", "a", "b"}'],
  ['prints functions as tuples and records', '1 :> ("a" :> 2)', '<<[a |-> 2]>>'],
  ['keeps a large filter lazy', raw`2 \in <<{n \in 1..65537 : 1 \div (n - 1) = 1}>>[1]`, /^TRUE/u],
  ['enumerates a small filter', raw`2 \in <<{n \in 1..65536 : 1 \div (n - 1) = 1}>>[1]`, 'error'],
  [
    'tests membership in a type that cannot be listed',
    raw`LET Type == [v : 0..1] \cup [v : {"none"}] IN [v |-> 1] \in <<Type>>[1]`,
    /^TRUE/u,
  ],
  ['cannot list that type', raw`{r.v : r \in [v : 0..1] \cup [v : {"none"}]}`, 'error'],
  ['evaluates unused arguments of built-in operators', 'ReplaceAll(<<>>, 1, Head(<<>>))', 'error'],
  ['does not inspect a union with the empty set', raw`{} \cup 1`, /^1\n/u],
  ['returns TRUE for TLCDefer', 'TLCDefer(1)', /^TRUE/u],
  ...['PickSuccessor(1)', 'IOSerialize(1, "f", TRUE)'].map((use): [string, string, string] => [
    `rejects ${use}`,
    use,
    'MP801',
  ]),
])('eval %s', async (_claim, expression, expected) => {
  const { out, error } = await runIn(folderWith({}), 'eval', expression);
  expect(out + error).toMatch(expected);
});

it.each<[string, string, string | RegExp, string?]>([
  ['skips proofs and unused theorems', `${counter}THEOREM T == Unknown BY Nothing\nUSE Nothing`, ok],
  ['rejects a double prime', `${counter}A == x''`, 'MP213'],
  ['rejects an assumption about a variable', `${counter}ASSUME x = 1`, 'MP213'],
  ['accepts a named box action', `${counter}Box == [Next]_x\nP == []Box`, ok, 'PROPERTY P'],
  ['skips the translation', `${idle}\\* BEGIN TRANSLATION\nInit == Unknown\n\\* END TRANSLATION`, ok],
  [
    'runs two assignments in sequence',
    pluscal('variable x = 0; { a: x := 1; x := x + 1; assert x = 2 }'),
    /^exit 0[^]*MP908/u,
  ],
  ['accepts an empty branch', pluscal('{ a: if (TRUE) { } }'), /^exit 0[^]*MP908/u],
  [
    'expands macros hygienically',
    pluscal('macro m(e) { with (y = 1) { assert e = 2 } } { a: with (y = 2) { m(y) } }'),
    ok,
  ],
  [
    "rejects an assignment to another process set's local",
    pluscal(raw`process (P \in {1}) variable v = 0; { a: skip } process (Q \in {2}) { b: v := 1 }`),
    'MP801',
  ],
  [
    'rejects a procedure that assigns a local its caller lacks',
    pluscal(
      raw`procedure F() { f: v := 1; return } process (P \in {1}) variable v = 0; { a: call F() } process (Q \in {2}) { b: call F() }`,
    ),
    'MP801',
  ],
  [
    "warns about reading another process's local",
    pluscal(raw`process (P \in {1}) variable v = 0; { a: skip } process (Q \in {2}) { b: print v }`),
    'MP904',
  ],
  [
    'lets an initial set depend on self',
    pluscal(raw`process (P \in 1..2) variable v \in {y \in 1..2 : y # self}; { a: assert v # self }`),
    ok,
  ],
  [
    'lets an initial set depend on a local, and says what pcal.trans does',
    pluscal(raw`process (P \in 1..2) variables most = self, v \in 1..most; { a: assert v <= self }`),
    /^exit 0[^]*one process's set/u,
  ],
  ['rejects self in a single ordinary process', pluscal('process (P = 7) { a: assert self = 7 }'), 'MP209'],
  [
    "chooses a procedure's local from a set",
    pluscal(raw`procedure F() variable v \in 1..2; { f: assert v = 1; return } { a: call F() }`),
    'exit 14',
  ],
  ['fails at the end of a procedure', pluscal('procedure F() { f: skip } { a: call F() }'), 'exit 75'],
  [
    'gives operators the values from before the step',
    pluscal('variable x = 0; define { X == x } { a: x := 1; assert X = 0 }'),
    /^exit 0[^]*MP906/u,
  ],
  [
    'initialises the locals of an uncalled procedure',
    pluscal('procedure F() variable v = Head(<<>>); { f: return } { a: skip }'),
    'exit 75',
  ],
  ['adds missing labels', pluscal('{ assert pc = "Lbl_1" }'), ok],
  ['keeps a label that clashes with a variable', pluscal('variable a = 0; { a: assert pc = "a" }'), ok],
  [
    'overflows at 32 bits in plain TLA+',
    "VARIABLE x\nInit == x = 2147483647\nNext == x' = (x + 1) - 1",
    'exit 75',
  ],
  ['stops endless tail recursion', 'RECURSIVE F(_)\nF(n) == F(n + 1)\nASSUME F(0)', /^exit 75[^]*recursion/u],
  [
    'rejects a function on an infinite set in a state',
    pluscal(raw`variable x = [n \in Nat |-> n]; { a: skip }`),
    'exit 75',
  ],
  [
    'generates one successor for an await',
    pluscal(raw`{ a: await \E n \in 1..9 : n > 0 }`),
    /\b3 states generated/u,
  ],
  [
    'frees a substituted variable under ENABLED',
    `---- MODULE N ----\nVARIABLE v\nCan == ENABLED (v' = 1)\n====\n${counter}INSTANCE N WITH v <- 2 * x`,
    ok,
    'INVARIANT Can',
  ],
  ['rejects an uninitialised variable', `${idle}VARIABLE h`, 'MP211'],
  [
    'rejects an initial value that reads an outside variable',
    `VARIABLE h\n${pluscal('variable x = h; { a: skip }')}S == h = 0 /\\ Init /\\ [][Next /\\ h' = h]_vars`,
    'MP801',
    'SPECIFICATION S',
  ],
  ['conjoins several box actions', `${counter}Spec == Init /\\ [][Next]_x /\\ [][x' < 2]_x`, ' 2 distinct'],
  ['compares typed model values', 'CONSTANTS a, b\nASSUME a # b', ok, 'CONSTANTS a = A_1 b = B_1'],
  ['overrides a definition with a value', 'Def == 1\nASSUME Def = 3', ok, 'CONSTANT Def = 3'],
  [
    'applies invariants outside the constraint',
    `${counter}Low == x < 2`,
    'exit 12',
    'CONSTRAINT Low INVARIANT Low',
  ],
  [
    'gives states and steps their level',
    `${counter}L == TLCGet("level") = x + 1\nSpec == Init /\\ [][L /\\ Next]_x`,
    /^exit 0[^]* 4 distinct/u,
    'INVARIANT L',
  ],
  ['rejects a random step', pluscal('variable x = 0; { a: x := RandomElement(1..9) }'), 'MP801'],
  [
    'swaps in a parallel assignment',
    mpcal(
      'archetype A() variables string = 1, error = 2; { a: string := error || error := string; assert error = 1 } process (P = 1) == instance A();',
    ),
    ok,
  ],
  [
    'gives each instance its id and its own locals',
    mpcal(
      'archetype A(id) variable v = 0; { a: v := v + id; b: assert v = self } process (P = 1) == instance A(P); process (Q = 2) == instance A(Q);',
    ),
    ok,
  ],
  [
    "keeps a procedure's references separate",
    mpcal(
      'procedure F(ref r, n) { f: r := n; return } archetype A() variables x = 0, y = 0; { a: call F(ref x, 1); b: call F(ref y, 2); c: assert <<x, y>> = <<1, 2>> } process (P = 1) == instance A();',
    ),
    ok,
  ],
  [
    'maps two parameters on one variable separately',
    mpcal(
      'mapping macro Nine { read { yield 9 } write { yield $value } } archetype A(ref p, ref q) { a: assert <<p, q>> = <<9, 0>> } variable g = 0; process (P = 1) == instance A(ref g, ref g) mapping @1 via Nine;',
    ),
    ok,
  ],
])('check %s', async (...[, units, expected, config]) => {
  expect(await outcome(units, 'check', ['--warnings'], config)).toMatch(expected);
});

it('check reports random initial values as incomplete', async () => {
  const spec = pluscal('variable x = RandomElement(1..9); { a: skip }');
  expect(await outcome(spec, 'check', ['--json'])).toContain('"incomplete"');
});

it.each([
  ['an unbounded quantifier', raw`archetype A() { a: await \E n : n = 1 }`, 'MP801'],
  [
    'an operator that reads a global',
    'define { G == g } archetype A() { a: print G } variable g = 0; process (P = 1) == instance A();',
    'MP209',
  ],
])('compile rejects %s in an archetype', async (_claim, block, code) => {
  expect(await outcome(mpcal(block), 'compile', [])).toContain(code);
});

it.each<[string, string, string | RegExp]>([
  [
    'keeps label fairness',
    'archetype A() { a:+ skip } fair process (P = 1) == instance A();',
    /^exit 0[^]*a: ?\+/u,
  ],
  [
    'renames a variable that clashes with a label',
    'archetype A() variable a = 0; { a: a := 1 } process (P = 1) == instance A();',
    /\ba:\s+a\w+ := 1/u,
  ],
  [
    'rejects a side effect in an initial value',
    'mapping macro Take { read { $variable := 1; yield 0 } write { yield $value } } archetype A(ref r) variable v = r; { a: print v } variable g = 0; process (P = 1) == instance A(ref g) mapping g via Take;',
    'MP801',
  ],
  [
    'uses activations when a call saves a changed value',
    'procedure F(n) { f: if (n > 0) { n := n - 1; call F(n) }; g: print n; return } archetype A() { a: call F(2) } process (P = 1) == instance A();',
    'activations',
  ],
])('pluscal %s', async (_claim, block, expected) => {
  expect(await outcome(mpcal(block), 'pluscal', ['--stdout'])).toMatch(expected);
});
