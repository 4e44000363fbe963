import { describe, expect, it } from 'vitest';
import { formatSpec, Source } from '../../compiler/index.ts';
import { module, Project, shop } from './project.ts';

function formatted(path: string, text: string): string | undefined {
  const project = new Project({ [path]: text });
  return project.after({ changes: { [project.uri]: project.service.format(project.uri) } })[path];
}

describe('formatting', () => {
  const tidy = formatSpec(new Source('Shop.tla', shop)).value ?? '';

  it('gives the text of mpcal-ts format, and then no edits', () => {
    expect(formatted('Shop.tla', shop)).toBe(tidy);
    expect(formatted('Shop.tla', shop.replaceAll('\n', '\r\n'))).toBe(tidy.replaceAll('\n', '\r\n'));
    const { service, uri } = new Project({ 'Shop.tla': tidy });
    expect(service.format(uri)).toEqual([]);
  });

  it('ignores a syntax error outside the algorithm', () => {
    expect(formatted('Shop.tla', shop.replace('2 * n', '2 *'))).toBe(tidy.replace('2 * n', '2 *'));
  });

  it('keeps a line with a syntax error, and formats the rest', () => {
    const line = '      bump(count  +);';
    expect(formatted('Shop.tla', shop.replace('      bump(count);', line))).toBe(
      tidy.replace(/^ *bump\(count\);/m, line),
    );
  });

  it('keeps a section that has lost a brace', () => {
    const broken = shop.replace('Limit) {', 'Lim');
    const section = /^ {2}archetype[^]*?^ {2}\}/m.exec(broken)?.[0] ?? 'none';
    const text = formatted('Shop.tla', broken);
    expect(text).toContain(section);
    expect(text).toContain(/macro bump[^}]*\}/.exec(tidy)?.[0]);
  });

  it('says why it cannot format', () => {
    expect(() => formatted('M.tla', module('M', '(* --algorithm A { {\n x := } } *)'))).toThrow(
      'syntax error at M.tla:3',
    );
  });

  it('tidies the white space of a configuration, even with an error', () => {
    expect(
      formatted('M.cfg', '  CONSTANTS  N=1 \\* one  \n S<-T\n  U={a ,b,\n     "x  y"}\n INVARIANT  = I \n'),
    ).toBe('CONSTANTS N = 1 \\* one\n    S <- T\n    U = {a, b,\n     "x  y"}\nINVARIANT = I\n');
  });
});
