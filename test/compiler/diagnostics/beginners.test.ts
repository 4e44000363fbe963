import { expect, it } from 'vitest';
import { checkModel, prepareModel } from '../../../checker/index.ts';
import { Source } from '../../../compiler/index.ts';

const tla = String.raw;
const moduleOf = (text: string): string =>
  `---- MODULE Spec ----\nEXTENDS Naturals, Sequences, FiniteSets, Resources\n${text}\n====\n`;
const plain = (text: string): string =>
  tla`VARIABLES x, q
Init == x = 0 /\ q = <<1, 2>>
${text}`;
const value = (expression: string): string => plain(tla`Next == x' = ${expression} /\ q' = q`);
const algorithm = (variables: string, body = 'skip;'): string =>
  `(* --algorithm A { variables ${variables}; process (P = 1) { a: ${body} } } *)`;
const mapped = (initial: string, macro: string, body = 'got := r;'): string =>
  `(* --mpcal A { archetype B(ref r) variables got; { a: ${body} } variables v = ${initial};
  process (P = 1) == instance B(ref v) mapping v via ${macro}; } *)`;
const shop = (formula: string, body = 'skip'): string =>
  tla`(* --mpcal A {
  archetype AShop() variables stock = 1; { serve: stock := 0 }
  archetype ABuyer() variables got = FALSE, paid = 0; { ask: ${body}; wait: got := TRUE; paid := 1 }
  process (Shop = "shop") == instance AShop();
  process (Buyer \in {"ann", "ben"}) == instance ABuyer();
} *)
Late == {"wait", "Dnoe"}
Live == [](${formula})`;
const unmapped = (argument: string, index: string): string =>
  `(* --mpcal A { archetype B(ref r${index}) { a: r${index && '[1]'} := FALSE }
  variables v = NewBoundedMailboxes({1}, 1); process (P = 1) == instance B(${argument}); } *)`;

/** The first thing that `check` tells the user: an error, a warning, or else its report. */
async function adviceOn(text: string): Promise<string> {
  const source = new Source('Spec.tla', moduleOf(text));
  const { value: model, diagnostics } = prepareModel({
    source,
    findModule: () => undefined,
    config: undefined,
    properties: text.includes('Live ==') ? ['Live'] : [],
  });
  const first = diagnostics.find(({ code }) => code !== 'MP901');
  if (first !== undefined || model === undefined) return `${first?.message} ${first?.hint}`;
  const { report } = await checkModel(model);
  return [report.message, ...report.notes].join('\n');
}

it.each([
  ['index 0', value('q[0]'), 'Sequences start at 1'],
  ['0 for nobody', value('("ann" = 0)'), 'use a model value such as Nil'],
  ['a record with a colon', value('[a: 1]'), '[a |-> 1]'],
  ['an object literal', value('{a: 1}'), '[name |-> value'],
  ['an object literal with two fields', value('{a: x, b: "c"}'), '[name |-> value'],
  ['an object literal of a name', value('{a: x}'), '[name |-> value'],
  ['a record with =', value('[a = 1, b = 2]'), '[name |-> value'],
  ['a record with ->', value('[a -> 1]'), '[a |-> value]'],
  ['a range in brackets', value('[0..2]'), 'as 0..2'],
  ['an array of one', value('[1]'), '<<1, 2, 3>>'],
  ['an empty array', algorithm('q = []'), '<<>>'],
  ['a spread', value('<<...q, 1>>'), 'Append(q, 1)'],
  ['a template string', value('`a`'), 'double quotes'],
  ['.length', value('q.length'), 'Len(s)'],
  ['.size', value('{1}.size'), 'Cardinality(S)'],
  ['Len of a set', value('Len({1})'), 'Cardinality(S)'],
  ['Cardinality of a sequence', value('Cardinality(q)'), 'Len(s)'],
  ['an index into a set', value('{1}[1]'), 'A set has no order'],
  ['membership in a sequence', value(tla`(1 \in q)`), 'DOMAIN s'],
  ['+ on strings', value('"a" + "b"'), tla`\o`],
  ['+ on a set', value('{} + 1'), tla`S \cup {x}`],
  ['an arrow function', value('SelectSeq(q, e => e > 1)'), 'LAMBDA e :'],
  ['Math.max', value('Math.max(1, 2)'), 'Max(a, b) =='],
  ['a primed element', plain(tla`Next == q[1]' = 1 /\ x' = x`), "q' = [q EXCEPT ![i] = e]"],
  ['a later definition', plain('Next == Rise\nRise == TRUE'), 'Rise is not defined until line 6'],
  ['a later constant', `${value('N')}\nCONSTANT N`, 'Move N above'],
  ['a later definition of a LET', value('LET a == b  b == 1 IN a'), 'Move b above'],
  ['an operator below the algorithm', `${algorithm('x = Max')}\nMax == 3`, 'Move Max above'],
  ['a variable above the algorithm', `Low == x < 1\n${algorithm('x = 0')}`, '`define` section'],
  ['recursion', plain('Sum(n) == Sum(n - 1)'), 'RECURSIVE Sum(_)'],
  ['const', plain('const Limit = 3'), '`Limit == 3`'],
  ['function', plain('function double(n) { return 2 * n }'), '`Double(n) == 2 * n`'],
  ['import', plain('import Integers'), 'EXTENDS'],
  ['empty parentheses', plain('Limit() == 3'), 'Remove the `()`'],
  ['a type annotation', algorithm('x: Nat = 0'), 'Remove the type'],
  ['a number as a condition', algorithm('x = 1', 'if (x) { x := 0 }'), 'x # 0'],
  ['console.log', algorithm('x = 1', 'console.log(x);'), '`print x`'],
  ['switch', algorithm('x = 1', 'switch (x) { case 1: skip; };'), 'CASE'],
  ['throw', algorithm('x = 1', 'throw "bad";'), '`assert condition`'],
  ['begin as a label', algorithm('x = 1', 'skip; begin: x := 2;'), '`begin` is a reserved word'],
  ['CHOOSE as a label', algorithm('x = 1', 'skip; CHOOSE: x := 2;'), '`CHOOSE` is a reserved word'],
  ['end as a label', algorithm('x = 1', 'goto end; end: x := 2;'), '`end` is a reserved word'],
  ['end as a variable', algorithm('end = 0'), '`end` is a reserved word'],
  ['call as a variable', algorithm('x = 0, call'), '`call` is a reserved word'],
  ['DOMAIN as a variable', 'VARIABLES x, DOMAIN', '`DOMAIN` is a reserved word'],
  ['CASE as an operator', 'CASE == 1', '`CASE` is a reserved word'],
  ['IN as a field', value('[IN |-> 1]'), '`IN` is a reserved word'],
  ['a prime in PlusCal', algorithm('x = 0', "x' := 1;"), '`x := e`'],
  [':= in an action', plain('Next == x := 1'), "`x' = e`"],
  [':= in a declaration', algorithm('x := 0'), 'Write `=` before the value'],
  ['EXCEPT without !', value('[q EXCEPT [1] = 3]'), '[f EXCEPT ![i] = value]'],
  ['EXCEPT without brackets', value('q EXCEPT ![1] = 3'), '[f EXCEPT ![i] = value]'],
  ['a function with ->', value(tla`[i \in 1..2 -> 0]`), tla`[i \in S |-> value]`],
  ['a function with a colon', value(tla`[i \in 1..2 : 0]`), tla`[i \in S |-> value]`],
  ['a list after UNCHANGED', plain('Next == UNCHANGED x, q'), 'UNCHANGED <<x, y>>'],
  ['Append as a statement', algorithm('q = <<>>', 'Append(q, 1);'), 'x := Append(...)'],
  ['a filter with |', value(tla`{i \in 1..3 | i > 1}`), tla`{x \in S : condition}`],
  ['a map with |', value(tla`{i + 1 | i \in 1..3}`), tla`{e : x \in S}`],
  ['CHOOSE without a condition', value(tla`CHOOSE i \in 1..3`), tla`CHOOSE x \in S : P`],
  ['a last comma', value('{1, 2,}'), 'Remove the last `,`'],
  ['always', plain('Safe == always x < 3'), '[]P'],
  ['a slice', value('q[1..2]'), 'SubSeq(s, from, to)'],
  ['a negative index', value('q[0 - 1]'), 's[Len(s)]'],
  ['an element for a set', value(tla`{0} \cup 1`), 'in braces'],
  ['an element for a sequence', value(tla`q \o 1`), 'Append(s, x)'],
  ['the head of nothing', value('Head(<<>>)'), 'not <<>>'],
  [
    'a forgotten ref',
    '(* --mpcal A { archetype B(ref r[_]) { a: r[1] := 1 } variables v = <<0>>; process (P = 1) == instance B(v); } *)',
    'Write ref v[_]',
  ],
  ['no fairness', plain(tla`Next == x' = 1 /\ q' = q  Live == <>(x = 1)`), 'WF_vars(Next)'],
  ...['<<>>', '0', '[id \\in {2} |-> <<>>]'].map((initial) => [
    `mailboxes that start as ${initial}`,
    mapped(initial, 'TcpMailbox', 'got := r[1];').replace(/ref r|ref v|mapping v/g, '$&[_]'),
    'no TcpMailbox for 1.\n  Initialise v with NewMailboxes(ids)',
  ]),
  ...['got := r[1];', 'r[1] := 0;'].map((access) => [
    `an id without a mailbox in ${access}`,
    mapped('NewMailboxes({2})', 'TcpMailbox', access).replace(/ref r|ref v|mapping v/g, '$&[_]'),
    'no TcpMailbox for 1, but only for {2}.\n  Correct the id',
  ]),
  ['no ; before the body', '(* --algorithm A { variables x = 0 { a: x := 1 } } *)', 'requires a `;`'],
  ['no ; between variables', algorithm('x = 0 y = 1'), 'requires a `;`'],
  [
    'a set without a value',
    plain(tla`CONSTANTS Nodes, N  Next == x' \in Nodes /\ q' \in N..2`),
    "--const 'Nodes={a, b}' --const N=3",
  ],
  ['a misspelt label', shop('pc["ann"] = "wiat" => got["ann"]'), 'Did you mean "wait"?'],
  ['a misspelt label on the left', shop('"done" # pc["ann"]'), 'Did you mean "Done"?'],
  ['a misspelt label in a set', shop(tla`pc["ann"] \notin {"ask", "x"}`), 'one of serve, ask, wait, Done.'],
  ['a misspelt label in a named set', shop(tla`pc["ann"] \in Late`), 'no label Dnoe'],
  ['a misspelt next label', shop(`TRUE)\nStep == (pc'["ann"] # "wiat"`), 'no label wiat'],
  ['a misspelt label in a statement', algorithm('x = 0', 'await pc[1] = "b"'), 'no label b'],
  ['a label of another process', shop('pc["shop"] # "wait"'), 'Process Shop has no label wait'],
  ['a label without quotes', shop('pc["ann"] = wait => TRUE'), 'Write "wait" in quotes'],
  ['labels without quotes in a set', shop(tla`pc["ann"] \in {ask, wait}`), 'Write "ask" in quotes'],
  ['a label without quotes in a statement', algorithm('x = 0', 'await pc[1] = a'), 'Write "a" in quotes'],
  ['a process as an index', shop('pc[Shop] # "serve"'), 'Write "shop" for its id'],
  ['an archetype as an index', shop('pc[AShop] # "serve"'), 'Write "shop" for its id'],
  ['a process set as an index', shop('got[Buyer]'), 'an element of {"ann", "ben"}'],
  ['a process as an object', shop('Shop.stock >= 0'), 'by their names alone'],
  ['a process set as an array', shop('Buyer["ann"].got'), 'as x[id]'],
  ['a process in a comparison', shop('TRUE)\nOther == (stock # Shop'), 'Write "shop" for its id'],
  ['a process in an archetype', shop('TRUE', 'await self # Shop'), 'Write "shop" for its id'],
  ...['~got', 'got = FALSE', 'paid < 2', '0 = paid', 'pc # "Done"'].map((formula) => [
    `no index in ${formula}`,
    shop(formula),
    'Select an element',
  ]),
  ['an index too many', shop('stock["shop"] > 0'), 'Remove the index'],
  ['a misspelt field', value('[from |-> 1].form'), 'Check the spelling'],
  ['UNCHANGED of a set', plain('Next == UNCHANGED {x, q}'), 'Write <<x, q>>.'],
  ['a named set as a subscript', plain('v == {x, q}\nNext == [FALSE]_v'), 'Write <<x, q>>.'],
  ['unmapped mailboxes', unmapped('ref v[_]', '[_]'), 'Add mapping @1[_] via TcpMailbox or RelaxedMailbox.'],
  ['an unmapped timer', unmapped('NewTimer', ''), 'Add mapping @1 via Timer'],
  ['a property below the end', `${value('x')}\n====\nLive == <>(x = 0)`, 'above the line `====`'],
  ['a definition below the end', `${value('Two(1)')}\n====\nTwo(n) == 2`, 'in line 7 of Spec.tla'],
  ['<> without parentheses', value('<>x = 1'), '<>(x = y)'],
  ['no instance', '(* --mpcal A { archetype B() { a: skip } } *)', 'Archetype B was not checked'],
  ['a mailbox that is a sequence', mapped('<<>>', 'TcpMailbox'), 'Initialise v with NewMailboxes'],
  ['an output that is a number', mapped('0', 'OutputChannel', 'r := 1;'), 'Initialise v with <<>>'],
  ['a symbol that is defined below', 'A == 1 ++ 2\na ++ b == a', 'Move ++ above'],
  ['a timer that is a Boolean', mapped('FALSE', 'Timer'), 'Initialise v with NewTimer'],
  ['a channel that is a sequence', mapped('<<>>', 'Channel', 'r := 1;'), 'Initialise v with NewChannel'],
  ...['Wire_UnSent', 'Wire_Unsend', 'wire_Unsent', 'WireUnsent'].map((name) => [
    name,
    `${name}(old, new) == old\n(* --mpcal A { mapping macro Wire { read { yield $variable } write { yield $value } } } *)`,
    'Did you mean Wire_Unsent?',
  ]),
])('a beginner gets advice on %s', async (_, text, advice) => {
  expect(await adviceOn(text)).toContain(advice);
});

it.each([
  ['a field named like a keyword', algorithm('x = [begin : {1}, end : {2}]')],
  ['no ; before a process', '(* --algorithm A { variables x = 0 process (P = 1) { a: x := 1 } } *)'],
  ['labels that exist', shop(tla`pc["shop"] \in {"serve", "Done"} /\ pc["ann"] # "serve"`)],
  ['a name bound like a process', shop(tla`\A Shop \in {"shop"} : pc[Shop] # "Error"`)],
])('%s needs no advice', async (_, text) => {
  expect(await adviceOn(text)).toMatch(/^Nothing wrong was found/);
});
