import { describe, expect, it } from 'vitest';
import type { DocumentSymbol, Location, MarkupContent } from 'vscode-languageserver';
import { modelsFor } from '../../tools/editor/configurations.ts';
import type { Document } from '../../tools/editor/workspace.ts';
import { at, module, pathOf, Project, shop } from './project.ts';

const config = 'CONSTANT Limit = 2\nINVARIANT Inv\n';
const inShop = (marked: string, text = shop): Project =>
  new Project({ 'Shop.tla': at(text, marked), 'Shop.cfg': config });
const definition = (project: Project): readonly string[] =>
  project.lines(project.service.definition(project.uri, project.position));
const references = (project: Project): readonly string[] =>
  project.lines(project.service.references(project.uri, project.position));
const hover = ({ service, uri, position }: Project): string =>
  (service.hover(uri, position)?.contents as MarkupContent).value;

describe.each([
  ['a valid spec', shop],
  [
    'a spec with syntax errors',
    shop
      .replace('(count < Limit) {', '(count < Limit')
      .replace('2 * n', '2 * n *')
      .replace('Double(Limit)', 'Double(Limit'),
  ],
])('in %s, definition finds', (_, text) => {
  it.each([
    ['a constant', 'count < ▮Limit', 'CONSTANT ▸Limit'],
    ['an operator', '< Dou▮ble(Limit', '▸Double(n)'],
    ['a parameter', '2 * n▮', 'Double(▸n)'],
    ['a bound name', 'orders[▮i]', '\\A ▸i'],
    ['a name of with', '▮order.size', 'with (▸order'],
    ['a macro', '▮bump(count)', 'macro ▸bump'],
    ["a macro's parameter", ':= ▮counter', 'bump(▸counter)'],
    ['the local that a macro uses', '+ ▮step', ', ▸step = 1'],
    ['a procedure', 'call ▮Log', 'procedure ▸Log'],
    ['a label', 'goto ▮serve', '▸serve:'],
    ['a label in a string', '"▮rest"', '▸rest:'],
    ['an archetype', 'instance ▮AClerk', 'archetype ▸AClerk'],
    ['a mapping macro', 'via ▮Queue', 'macro ▸Queue'],
    ['the variable at a position', 'mapping ▮@1', 'variables ▸orders'],
    ['the subject of an annotation', 'AClerk.▮count', 'variables ▸count'],
  ])('%s', (_, marked, expected) => {
    expect(definition(inShop(marked, text))).toEqual([expect.stringContaining(expected)]);
  });
});

describe('definition', () => {
  const base = module('Base', 'CONSTANT K\nOp == K');
  it.each([
    ['EXTENDS ▮Base', '---- MODULE ▸Base ----'],
    ['I == INSTANCE Base WITH ▮K <- 1', 'CONSTANT ▸K'],
    ['I == INSTANCE Base WITH K <- 1\nA == I!▮Op', '▸Op == K'],
    ['EXTENDS Base\nTHEOREM ▮Op = K', '▸Op == K'],
  ])('leads from %j to another module', (units, expected) => {
    expect(definition(new Project({ 'M.tla': module('M', units), 'Base.tla': base }))).toEqual([expected]);
  });

  it.each(['Shop.cfg', 'Shop_small.cfg', 'models/MC.cfg'])('leads from %s to its spec', (path) => {
    const project = new Project({
      'Other.tla': module('Other', 'Inv == TRUE'),
      'Shop.tla': shop,
      [path]: at(config, '▮Inv'),
    });
    expect(definition(project)).toEqual([expect.stringContaining('▸Inv == pc')]);
  });

  it('finds nothing for a standard operator', () => {
    expect(definition(inShop('▮Append'))).toEqual([]);
  });
});

describe('references', () => {
  it('include configurations', () => {
    expect(references(inShop('CONSTANT ▮Limit'))).toEqual([
      'CONSTANT ▸Limit = 2',
      'CONSTANT ▸Limit \\* The most orders.',
      'serve: while (count < ▸Limit) {',
      expect.stringContaining('Double(▸Limit)'),
    ]);
  });

  it('keep a parameter and a global of one name apart', () => {
    expect(references(inShop('AClerk(ref ▮orders, ref log'))).toEqual([
      'archetype AClerk(ref ▸orders, ref log)',
      '▸orders := order.size;',
    ]);
  });

  it('include closed modules that use the module indirectly', () => {
    const project = new Project({
      'A.tla': module('A', '▮Op == 1'),
      'B.tla': module('B', 'EXTENDS A'),
      'C.tla': module('C', 'I == INSTANCE B\nUse == I!Op'),
      'D.tla': module('D', 'Op == 2'),
    });
    expect(references(project)).toEqual(['▸Op == 1', 'Use == I!▸Op']);
  });
});

describe('hover', () => {
  it('shows a definition with its comment', () => {
    expect(hover(inShop('▮Double(count)'))).toBe(
      '```tlaplus\nDouble(n) == 2 * n\n```\n\nOperator of module Shop\n\nTwice a number.',
    );
    expect(hover(inShop('< ▮Limit'))).toContain('The most orders.');
  });

  it('says what a position in a mapping stands for', () => {
    expect(hover(inShop('@▮1'))).toMatch(
      /^Argument 1 of AClerk: ref orders, for the parameter ref orders\.[^]*orders = <<>>/,
    );
  });

  it('names the module of a standard operator', () => {
    expect(hover(inShop('▮Append'))).toBe(
      '```tlaplus\nAppend(s, e)\n```\n\nOperator of module Sequences\n\nThe sequence s with e added at its end.',
    );
  });

  it('shows the parameters of a built-in procedure', () => {
    const text =
      'EXTENDS Resources\n(* --mpcal M { archetype A(ref w, ref c) { a: call ▮Retry(ref w, ref c, 1, 1, 1, ref w) } } *)';
    expect(hover(new Project({ 'M.tla': module('M', text) }))).toMatch(
      /procedure Retry\(ref work, ref clock, input, attempts, pause, ref result\)[^]*of module Resources/,
    );
  });

  it('keeps the text of a spec from becoming markup', () => {
    const text = hover(new Project({ 'M.tla': module('M', '\\* ![a](b) <img>\n▮A == "```"') }));
    expect(text).toBe('````tlaplus\nA == "```"\n````\n\nOperator of module M\n\n!\\[a\\](b) \\<img\\>');
  });
});

describe('the outline', () => {
  const flat = (symbols: readonly DocumentSymbol[]): string =>
    symbols
      .map(({ name, children = [] }) => (children.length > 0 ? `${name}(${flat(children)})` : name))
      .join(' ');
  const outline = ({ service, uri }: Project): string => flat(service.outline(uri));
  const expected =
    'Shop(Limit Double Shop(bump(counter) Log(out note) Queue AClerk(orders log count step serve rest) orders journal Clerk) Queue_Commit Inv)';

  it.each(['', 'Limit) {', 'g)\n  variables count', ' serve;'])(
    'has every declaration after the loss of %j',
    (lost) => {
      const text = lost.startsWith('g)')
        ? shop.replace(lost, 'g\n  variables count')
        : shop.replace(lost, '');
      expect(outline(new Project({ 'Shop.tla': text }))).toBe(expected);
    },
  );

  it('lists the statements of a configuration', () => {
    expect(outline(new Project({ 'Shop.cfg': config }))).toBe('CONSTANT(Limit) INVARIANT(Inv)');
  });
});

describe('built-in names', () => {
  const project = (units: string): Project => new Project({ 'M.tla': module('M', units) });

  it.each([
    ['EXTENDS Sequences\nA == L▮en(<<>>)', 'The length of a sequence'],
    ['A == SUB▮SET {}', 'all subsets'],
    ['A == {} \\uni▮on {}', 'in S or in T'],
    ['A == ▮∀ x \\in {} : x', 'every element'],
    ['A == 1 ▮# 2', 'not equal'],
    ['A == TRUE <=▮> TRUE', undefined],
    ['A == \\▮E x \\in {} : x', 'some element'],
    ['VARIABLE x\nA == x ~▮> x', 'Leads to'],
    ['(* --algorithm A { { a: aw▮ait TRUE } } *)', 'only if the condition'],
    ['\\* wi▮th care', undefined],
    ['A == "SUB▮SET"', undefined],
  ])('the hover in %j says %j', (units, expected) => {
    const shown = project(units);
    if (expected === undefined) expect(shown.service.hover(shown.uri, shown.position)).toBeUndefined();
    else expect(hover(shown)).toContain(expected);
  });

  it.each([
    ['EXTENDS Resources\nA == New▮Timer', /^NewTimer ==/],
    ['EXTENDS Reso▮urces', /^---- MODULE Resources/],
    [
      'EXTENDS Resources\n(* --mpcal M { archetype B(ref t) { a: await t } variables v = NewTimer; process (P = 1) == instance B(ref v) mapping v via Ti▮mer; } *)',
      /mapping macro Timer/,
    ],
  ])('definition in %j opens a copy of the module, without diagnostics', (units, line) => {
    const shown = project(units);
    const [{ uri, range }] = shown.service.definition(shown.uri, shown.position) as [Location];
    const text = shown.files[pathOf(uri)] ?? '';
    expect(text.split('\n')[range.start.line]).toMatch(line);
    shown.service.workspace.open(uri, text);
    expect(shown.problems()).toEqual([]);
  });
});

it('a spec without a configuration has the models of the modules that extend it', () => {
  const { service, uri } = new Project({
    'Paxos.tla': module('Paxos', 'CONSTANT N'),
    'MCPaxos.tla': module('MCPaxos', 'EXTENDS Paxos'),
    'MCPaxos.cfg': 'CONSTANT N = 1',
    'Other.tla': module('Other', ''),
    'Other.cfg': '',
    'setup.cfg': '[metadata]\nname = paxos\n',
  });
  const models = modelsFor(service.workspace.document(uri) as Document, service.workspace);
  expect(models.map(({ spec, config }) => `${spec.name} ${config.name}`)).toEqual([
    'MCPaxos.tla MCPaxos.cfg',
  ]);
});

it.each([
  ['setup.cfg', '[metadata]\nname = paxos\n'],
  ['M.cfg', 'CONSTANTS r1 = r1 Nodes = {r1}'],
])('%s with %j gets no diagnostics', (name, text) => {
  expect(
    new Project({ [name]: text, 'M.tla': module('M', 'CONSTANT Nodes\nASSUME Nodes # {}') }).problems(),
  ).toEqual([]);
});

it('renaming warns of a translation that keeps the old name', () => {
  const { service, uri, position } = new Project({
    'Base.tla': module('Base', 'CONSTANT Li▮mit'),
    'M.tla': module(
      'M',
      'EXTENDS Base\n(* --algorithm A { variable x = Limit; { a: x := x } } *)\n\\* BEGIN TRANSLATION\nInit == x = Limit\n\\* END TRANSLATION',
    ),
  });
  const warnings: string[] = [];
  service.rename(uri, position, 'Most', false, (message) => warnings.push(message));
  expect(warnings).toEqual([expect.stringContaining('The translation in M.tla still has the name Limit.')]);
});
