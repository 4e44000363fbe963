import { describe, expect, it } from 'vitest';
import type { DocumentSymbol, MarkupContent } from 'vscode-languageserver';
import { at, module, Project, shop } from './project.ts';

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
    expect(hover(inShop('▮Append'))).toBe('```tlaplus\nAppend(_, _)\n```\n\nOperator of module Sequences');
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
