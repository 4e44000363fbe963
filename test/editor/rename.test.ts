import { describe, expect, it } from 'vitest';
import { at, module, Project, shop } from './project.ts';

const config = 'CONSTANT Limit = Limit\nINVARIANT Inv\n';
const inShop = (marked: string, text = shop): Project =>
  new Project({ 'Shop.tla': at(text, marked), 'Shop.cfg': config });
const alone = (units: string): Project => new Project({ 'M.tla': module('M', units) });

describe('rename', () => {
  it('changes a constant in its configuration, but no model value', () => {
    expect(inShop('< ▮Limit').renamed('Most')).toEqual({
      'Shop.tla': shop.replaceAll('Limit', 'Most'),
      'Shop.cfg': 'CONSTANT Most = Limit\nINVARIANT Inv\n',
    });
  });

  it.each([
    ['an archetype and its annotations', 'archetype ▮AClerk', /AClerk/g],
    ['a label and the strings compared with pc', '▮rest:', /rest/g],
    ['a mapping macro and its operators', 'via ▮Queue', /Queue/g],
    ['a local and its use in a macro', ', ▮step', /step/g],
  ])('changes %s', (_, marked, old) => {
    expect(inShop(marked).renamed('Fresh')['Shop.tla']).toBe(shop.replace(old, 'Fresh'));
  });

  it('changes the names on lines with syntax errors', () => {
    const broken = shop.replace('Limit) {', 'Limit +').replace('Double(Limit)', 'Double(Limit');
    expect(inShop('CONSTANT ▮Limit', broken).renamed('Most')['Shop.tla']).toBe(
      broken.replaceAll('Limit', 'Most'),
    );
  });

  it('keeps lists aligned', () => {
    const units = (name: string): string => {
      const margin = ' '.repeat(name.length);
      return `${name}(x) == /\\ \\/ x\n${margin}          \\/ ~x\n${margin}       /\\ x`;
    };
    for (const name of ['A', 'Longer'])
      expect(alone(at(units('Old'), '▮Old')).renamed(name)['M.tla']).toBe(module('M', units(name)));
  });

  it('changes both sides of an implicit substitution, and one side of an explicit one', () => {
    const base = module('Base', 'CONSTANT ▮K\nOp == K');
    const implicit = module('A', 'CONSTANT K\nINSTANCE Base');
    const explicit = module('B', 'CONSTANT K\nINSTANCE Base WITH K <- K');
    expect(new Project({ 'Base.tla': base, 'A.tla': implicit, 'B.tla': explicit }).renamed('N')).toEqual({
      'Base.tla': module('Base', 'CONSTANT N\nOp == N'),
      'A.tla': module('A', 'CONSTANT N\nINSTANCE Base'),
      'B.tla': module('B', 'CONSTANT K\nINSTANCE Base WITH N <- K'),
    });
  });

  it('moves the file and the configuration of a module', () => {
    const project = new Project({
      'A.tla': module('▮A', ''),
      'A.cfg': '',
      'B.tla': module('B', 'EXTENDS A'),
    });
    expect(project.renamed('C')).toEqual({
      'C.tla': module('C', ''),
      'C.cfg': '',
      'B.tla': module('B', 'EXTENDS C'),
    });
    expect(() => project.renamed('B')).toThrow('The file B.tla exists.');
    expect(() => project.service.rename(project.uri, project.position, 'C')).toThrow('does not rename files');
  });

  it('changes the header of a configuration inside the spec', () => {
    const text = `${module('A', 'Inv == TRUE')}---- CONFIG A ----\nINVARIANT Inv\n====\n`;
    expect(new Project({ 'A.tla': at(text, '▮A ') }).renamed('B')).toEqual({
      'B.tla': text.replaceAll(' A ', ' B '),
    });
  });

  it.each([
    ['< ▮Limit', 'Double', 'Double is already defined'],
    ['< ▮Limit', 'while', 'It would cause an error at Shop.tla:'],
    ['< ▮Limit', 'a b', 'Use letters, digits and underscores.'],
    ['with (▮order', 'orders', 'Shop.tla:19'],
    ['▮Inv ==', 'INVARIANT', 'Shop.cfg:2'],
    ['▮Queue_Commit', 'Other', 'Shop.tla:10 relies on the name Queue_Commit without writing it.'],
    ['▮Append', 'Push', 'Append is built in'],
    ['▮with (', 'x', 'There is no declared name here.'],
  ])('at %j refuses %s', (marked, name, message) => {
    expect(() => inShop(marked).renamed(name)).toThrow(message);
  });

  it('refuses a name that would capture another without an error', () => {
    expect(() => inShop('variables ▮count').renamed('Limit')).toThrow(
      'It would change the meaning of Limit at Shop.tla:17.',
    );
  });

  it('refuses to take away the formula that a configuration uses by default', () => {
    const spec = module(
      'M',
      "VARIABLE x\nInit == x = 0\nNext == x' = x\n▮Spec == Init /\\ [][Next]_x /\\ WF_x(Next)",
    );
    expect(() => new Project({ 'M.tla': spec, 'M.cfg': '' }).renamed('Fair')).toThrow(
      'relies on the name Spec',
    );
  });

  it.each(['Send', 'count'])('changes %s where a formula reads it from the stack', (name) => {
    const units = `EXTENDS Sequences
(* --algorithm A { procedure Send(count) { a: return } { b: call Send(1) } } *)
Inv == stack # <<>> => Head(stack).procedure = "Send" /\\ stack[1].count = 1`;
    expect(alone(at(units, `▮${name}`)).renamed('Fresh')['M.tla']).toBe(
      module('M', units.replaceAll(name, 'Fresh')),
    );
  });

  describe('of a label', () => {
    const spec = (value: string, formula: string, label = '▮cs'): string =>
      `(* --algorithm A { variables x; { ${label}: x := ${value}; } } *)\n${formula}`;

    it('leaves a string alone that never meets pc', () => {
      expect(alone(spec('"cs"', 'A == pc = "cs" /\\ x = "cs"')).renamed('in')['M.tla']).toContain(
        spec('"cs"', 'A == pc = "in" /\\ x = "cs"', 'in'),
      );
    });

    it('follows a string through an operator', () => {
      expect(alone(spec('1', 'At(l) == pc = l\nA == At("cs")')).renamed('in')['M.tla']).toContain('At("in")');
    });

    it('is refused if a string may be the label or data', () => {
      expect(() => alone(spec('"cs"', 'At(l) == pc = l\nA == At("cs")')).renamed('in')).toThrow(
        'may or may not be this label',
      );
    });
  });
});
