import { describe, expect, it } from 'vitest';
import { pluscalOf } from '../../../compiler/pluscal/index.ts';
import { Source } from '../../../compiler/source/index.ts';
import { resourceConfig, resourceSpecs } from '../library/resource-specs.ts';
import { formOf, found, foundInBoth } from './forms.ts';

const tla = String.raw;

const moduleOf = (name: string, body: string): string => `---- MODULE ${name} ----\n${body}\n====\n`;
const algorithm = (body = 'print now'): string => `(* --mpcal A {
  archetype A(ref now) { l: ${body} }
  process (P = 1) == instance A(NewClock(1)) mapping @1 via Clock;
} *)`;

/** The text as TLC sees it: the markers are mere comments. */
const asTlcReads = (text: string): string => text.replace(/^.* RESOURCES TRANSLATION.*$/gm, '');

describe('the PlusCal form of a spec that extends Resources', () => {
  it.each(Object.entries(resourceSpecs))('has the same states for %s', async (_, { text, distinct }) => {
    const plain = asTlcReads(formOf(text).standalone);
    expect(plain).not.toContain('Resources');
    for (const each of [text, plain])
      expect(await found(each, resourceConfig)).toMatchObject({ result: 'ok', distinct });
  });

  it.each([
    ['EXTENDS Resources', 'EXTENDS TLC, Integers, Sequences\n'],
    ['EXTENDS Resources, FiniteSets \\* why', 'EXTENDS FiniteSets, TLC, Integers, Sequences \\* why\n'],
    ['EXTENDS TLC,\n  Resources', 'EXTENDS TLC, Integers, Sequences\n'],
  ])('replaces the module in `%s`, and is then current', (clause, expected) => {
    const { spec } = formOf(moduleOf('Test', `${clause}\n${algorithm()}`));
    expect(spec).toContain(`${expected}\\* BEGIN RESOURCES TRANSLATION`);
    expect(formOf(spec).spec).toBe(spec);
    expect(formOf(spec.replace('NewTimer ==', 'Outdated ==')).spec).toBe(spec);
  });

  it('leaves out a definition whose name the spec uses', async () => {
    const { standalone } = formOf(
      moduleOf('Test', `EXTENDS Resources\nOk == 1\n${algorithm('assert now <= Ok')}`),
    );
    expect(standalone).not.toContain('Ok(value)');
    expect((await found(asTlcReads(standalone), undefined)).result).toBe('ok');
  });

  it('leaves the copy to a module that the spec extends, and says so', () => {
    const types = new Source('Types.tla', moduleOf('Types', 'EXTENDS Resources'));
    const findModule = (name: string): Source | undefined => (name === 'Types' ? types : undefined);
    const root = new Source('Test.tla', moduleOf('Test', `EXTENDS Types, Resources\n${algorithm()}`));
    const { value, diagnostics } = pluscalOf(root, { findModule });
    expect(value?.spec).not.toContain('NewTimer');
    expect(diagnostics.map(({ hint }) => hint)).toEqual([expect.stringContaining('pluscal on Types.tla')]);
    expect(pluscalOf(types, { findModule }).value?.spec).toContain('NewTimer');
  });

  it("applies the commit operator of a user's macro at the end of each step", async () => {
    const block = tla`--mpcal A {
      define { Counted_Commit(cell) == [cell EXCEPT !.reads = 0] }
      mapping macro Counted { read { $variable.reads := @ + 1; yield $variable.reads } write { skip } }
      archetype A(ref cell) {
        a: if (cell = 1) { assert cell = 2; b: assert cell = 1 };
        c: while (cell = 1) { either { goto Done } or { assert cell = 2 } }
      }
      process (P = 1) == instance A([reads |-> 0]) mapping @1 via Counted;
    }`;
    expect(await foundInBoth(block)).toMatchObject({ result: 'ok', distinct: 4 });
  });
});

describe('the PlusCal form of a spec with @fair', () => {
  const body = '\n\\* @fair\neither { print now } or { skip }';
  const source = new Source('Test.tla', moduleOf('Test', `EXTENDS Resources\n${algorithm(body)}`));

  it('is refused, unless the user gives up that fairness', () => {
    const { value, diagnostics } = pluscalOf(source, { findModule: () => undefined });
    expect([value, diagnostics.map(({ hint }) => hint)]).toEqual([
      undefined,
      [expect.stringContaining('--drop-fair')],
    ]);
    expect(pluscalOf(source, { findModule: () => undefined, dropsFair: true }).value?.algorithm).toContain(
      'either',
    );
  });
});
