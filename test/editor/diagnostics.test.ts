import { describe, expect, it } from 'vitest';
import { module, Project, shop, uriOf } from './project.ts';

const config = 'CONSTANT Limit = 2\nINVARIANT Inv\n';

const relay = module(
  'M',
  `EXTENDS Resources
\\* @reads A.net: [type: {"ping"}, from: Nat]
\\* @writes A.out: Nat
(* --mpcal M {
  archetype A(ref net[_], ref out) {
    a: with (m = net[self])
      if (m.type = "ping")
        out := m.from
  }
  process (P = 1) == instance A(NewMailboxes({1}), 0) mapping @1[_] via TcpMailbox;
} *)`,
);

describe('diagnostics', () => {
  it.each([
    ['m.from', 'm.form', 'M.tla:9 MP919'],
    ['= "ping"', '= "pong"', 'M.tla:8 MP919'],
    ['m.from', 'TRUE', 'M.tla:9 MP919'],
    ['m.from', 'net[self].from', 'M.tla:9 MP920'],
  ])('warn when %s becomes %s', (right, wrong, expected) => {
    const project = new Project({ 'M.tla': relay });
    expect(project.problems()).toEqual([]);
    project.service.workspace.open(project.uri, relay.replace(right, wrong));
    expect(project.problems()).toEqual([expected]);
    expect(project.service.diagnostics().get(project.uri)).toMatchObject([{ severity: 2 }]);
  });

  it('follow the unsaved text of another module, and its file once it is closed', () => {
    const project = new Project({
      'M.tla': module('M', 'EXTENDS Base\nA == Op'),
      'Base.tla': module('Base', 'Op == 1'),
    });
    const { workspace } = project.service;
    expect(project.problems()).toEqual([]);
    workspace.open(uriOf('Base.tla'), module('Base', 'Other == x'));
    expect(project.problems()).toEqual(['M.tla:3 MP201', 'Base.tla:2 MP201']);
    workspace.close(uriOf('Base.tla'));
    expect(project.problems()).toEqual([]);
    delete project.files['Base.tla'];
    expect(project.problems()).toEqual(['M.tla:2 MP204']);
  });

  it('include an annotation that is not a type', () => {
    expect(new Project({ 'Shop.tla': shop.replace('count: Nat', 'count: 3') }).problems()).toEqual([
      'Shop.tla:6 MP215',
    ]);
  });

  it('show a constant without a value in the configuration, with a pointer to the spec', () => {
    const { service, uri } = new Project({ 'Shop.cfg': 'INVARIANT Inv', 'Shop.tla': shop });
    expect(service.diagnostics().get(uri)).toMatchObject([
      { code: 'MP210', relatedInformation: [{ location: { uri: uriOf('Shop.tla') } }] },
    ]);
  });

  it('include those of a configuration inside the spec', () => {
    expect(
      new Project({
        'Shop.tla': `${shop}---- CONFIG Shop ----\n${config}PROPERTY Nothing\n====\n`,
      }).problems(),
    ).toEqual(['Shop.tla:36 MP201']);
  });

  it('come without evaluating the spec', () => {
    const endless =
      'RECURSIVE Loop(_)\nLoop(n) == Loop(n)\n(* --algorithm A { process (P \\in Loop(0)) { l: skip } } *)';
    expect(new Project({ 'M.cfg': '', 'M.tla': module('M', endless) }).problems()).toEqual([]);
  });

  it("leave another program's configuration alone", () => {
    expect(new Project({ 'setup.cfg': '[metadata]\nname: x' }).problems()).toEqual([]);
  });

  it('report a module that cannot be read', () => {
    const project = new Project({ 'M.tla': module('M', 'EXTENDS Base') });
    Object.defineProperty(project.files, 'Base.tla', {
      get: () => {
        throw new Error('cannot read Base.tla');
      },
    });
    expect(project.service.diagnostics().get(project.uri)).toMatchObject([
      { message: 'This file was not checked: cannot read Base.tla' },
    ]);
  });
});

describe('a quick fix mends', () => {
  const everywhere = { start: { line: 0, character: 0 }, end: { line: 1000, character: 0 } };
  const fixed = (files: Readonly<Record<string, string>>): Record<string, string> => {
    const project = new Project(files);
    return project.after(project.service.quickFixes(project.uri, everywhere)[0]?.edit ?? {});
  };

  it.each([
    ['a name', '< Limit', '< Limti'],
    ['a module', 'Sequences', 'Sequenses'],
    ['a missing module', 'Integers, Sequences', 'Integers'],
    ['a label', 'goto serve', 'goto serv'],
    ['a macro', '  bump(count)', '  bumps(count)'],
    ['a procedure', 'call Log', 'call Lag'],
    ['an archetype', 'instance AClerk', 'instance AClerc'],
    ['a mapping macro', 'via Queue', 'via Queu'],
    ['an annotation', 'AClerk.count', 'AClerk.cuont'],
    ['a keyword', 'await Len', 'awiat Len'],
    ['an operator', '\\in DOMAIN', '\\inn DOMAIN'],
    ['an assignment', 'orders := order', 'orders = order'],
    ['a semicolon', 'bump(count);', 'bump(count)'],
  ])('%s', (_, right, wrong) => {
    expect(fixed({ 'Shop.tla': shop.replace(right, wrong) })['Shop.tla']).toBe(shop);
  });

  it.each([
    ['a field', 'm.from', 'm.form'],
    ['a tag', '= "ping"', '= "pong"'],
  ])('%s', (_, right, wrong) => {
    expect(fixed({ 'M.tla': relay.replace(right, wrong) })['M.tla']).toBe(relay);
  });

  it.each([
    ['A == 1 != 2', 'A == 1 # 2'],
    ['A == TRUE && TRUE', 'A == TRUE /\\ TRUE'],
    ['A == true', 'A == TRUE'],
    ['A == 1 + 1', 'EXTENDS Naturals\nA == 1 + 1'],
    ['(* --mpcal A { archetype B() { skip } } *)', '(* --mpcal A { archetype B() { step: skip } } *)'],
  ])('%s', (wrong, right) => {
    expect(fixed({ 'M.tla': module('M', wrong) })['M.tla']).toBe(module('M', right));
  });

  it.each([
    ['Limit', 'Limti'],
    ['CONSTANT', 'CONSTNT'],
    ['INVARIANT', 'INVARIENT'],
    ['Inv\n', 'inv\n'],
  ])('%j in a configuration', (right, wrong) => {
    const project = new Project({ 'Shop.cfg': config.replace(right, wrong), 'Shop.tla': shop });
    const [fix] = project.service.quickFixes(project.uri, everywhere);
    expect(project.after(fix?.edit ?? {})['Shop.cfg']).toBe(config);
  });
});
