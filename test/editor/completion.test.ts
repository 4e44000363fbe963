import { describe, expect, it } from 'vitest';
import { module, Project, shop } from './project.ts';

function labels(files: Readonly<Record<string, string>>): readonly string[] {
  const { service, uri, position } = new Project(files);
  return service.completions(uri, position).map(({ label }) => label);
}

const inShop = (old: string, typed: string): readonly string[] =>
  labels({ 'Shop.tla': shop.replace(old, () => typed) });

describe('completion', () => {
  it('offers the names in scope on an unfinished line, the nearest first', () => {
    const found = inShop('orders := order.size;', 'orders := {Double(k) + (\\E j \\in 1..2 : j > ▮');
    expect(found.slice(0, 6)).toEqual(['j', 'order', 'orders', 'log', 'count', 'step']);
    expect(found).toEqual(expect.arrayContaining(['Limit', 'Append', 'self', 'CHOOSE']));
    for (const hidden of ['journal', 'Inv', 'counter', 'while']) expect(found).not.toContain(hidden);
  });

  it.each([
    'VARIABLES a, \\* the first\n  b▮',
    'CONSTANTS F(_, _), (* a comment *) b▮',
    'RECURSIVE F▮',
    '(* --fair algorithm A▮\nbegin skip; end algorithm *)',
  ])('offers nothing that Enter would put in place of the new name in %j', (units) => {
    expect(labels({ 'M.tla': module('M', units) })).toEqual([]);
  });

  it.each([
    '\\E j \\in 1..2, \\in 1..3 : ▮',
    '\\E j \\in 1..2 : [a |-> 1, |-> ▮',
    '\\E j \\in 1..2 : n. + ▮',
    'LET j == 1 IN CHOOSE \\in 1..2 : ▮',
    '[j \\in 1..2 |-> <<1, (▮',
  ])('offers a bound name although parts of %j are missing', (typed) => {
    expect(inShop('2 * n', typed).slice(0, 2)).toEqual(['j', 'n']);
  });

  it('offers the parameters of a definition, but no later definition', () => {
    const found = inShop('2 * n', 'LET half == 1 IN 2 * (▮');
    expect(found.slice(0, 2)).toEqual(['half', 'n']);
    expect(found).not.toContain('Inv');
  });

  it('offers macros and statements at the start of a statement', () => {
    expect(inShop('bump(count);', 'b▮')).toEqual(expect.arrayContaining(['bump', 'count', 'await']));
  });

  it('offers the parameters of a macro', () => {
    expect(inShop('counter + step', '▮')[0]).toBe('counter');
  });

  it.each([
    ['goto serve;', 'goto ▮', ['serve', 'rest', 'Done']],
    ['call Log(ref log);', 'call ▮', ['Log']],
    ['via Queue;', 'via Q▮', ['Queue']],
    ['mapping @1 via Queue;', 'mapping ▮', ['orders', 'journal', 'macro']],
    ['instance AClerk(ref orders, ref journal)', 'instance ▮', ['AClerk']],
    ['order.size;', 'order.▮', ['size']],
    ['CONSTANT Limit', 'CONSTANT Limit, a▮', []],
    ['Twice a', 'Twice ▮', []],
    ['"rest"', '"r▮"', []],
  ])('instead of %j, %j offers %j', (old, typed, expected) => {
    expect(inShop(old, typed)).toEqual(expected);
  });

  it('offers operators after a backslash, but names after `/\\`', () => {
    expect(inShop('2 * n', 'n \\sub▮')).toEqual(expect.arrayContaining(['subseteq', 'in', 'E']));
    expect(inShop('2 * n', 'n \\sub▮')).not.toContain('n');
    expect(inShop('2 * n', 'n /\\▮')).not.toContain('subseteq');
  });

  it('offers modules, and the members of an instance', () => {
    const base = { 'Base.tla': module('Base', 'Op == 1\nLOCAL Own == 2') };
    expect(labels({ 'M.tla': module('M', 'EXTENDS Naturals, ▮'), ...base })).toEqual(
      expect.arrayContaining(['Base', 'Sequences']),
    );
    expect(labels({ 'M.tla': module('M', 'I == INSTANCE Base\nA == I!▮'), ...base })).toEqual(['Op']);
  });

  it('offers constants and formulas in a configuration', () => {
    const inConfig = (text: string): readonly string[] => labels({ 'Shop.tla': shop, 'Shop.cfg': text });
    expect(inConfig('CONSTANTS ▮').slice(0, 2)).toEqual(['Limit', 'CONSTANT']);
    expect(inConfig('CONSTANT Limit = a▮')).toEqual([]);
    const formulas = inConfig('CONSTANT Limit =\nINVARIANT ▮');
    expect(formulas).toEqual(expect.arrayContaining(['Inv', 'PROPERTY']));
    for (const unfit of ['Double', 'Limit', 'Nat']) expect(formulas).not.toContain(unfit);
  });
});

it.each(['', '\n*)\n===='])(
  'Enter finds nothing to put in place of the last word of a line, before %j',
  (rest) => {
    const lines = `---- MODULE M ----
EXTENDS Naturals
CONSTANT beginner, ordered, elsewhere, variablesSeen, iffy
(* --algorithm M
variables
done = FALSE, thence = 0;
define
Defined == done
end define
process P = 1
variable
i = 0;
begin
a: while i < beginner do
if done then
i := 1
else
either
i := 2
or
skip
end either
end if
end while
end process
end algorithm`.split('\n');
    const damaged = lines.filter((line, at) => {
      const word = /[A-Za-z]\w*$/.exec(line)?.[0];
      if (word === undefined) return false;
      const offered = labels({ 'M.tla': `${lines.slice(0, at + 1).join('\n')}▮${rest}` });
      const likeWord = new RegExp([...word].join('.*'), 'i');
      return !offered.includes(word) && offered.some((label) => likeWord.test(label));
    });
    expect(damaged).toEqual([]);
  },
);
