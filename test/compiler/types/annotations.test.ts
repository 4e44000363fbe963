import { describe, expect, it } from 'vitest';
import { Source, compile } from '../../../compiler/index.ts';
import { spanText } from '../../../compiler/source/index.ts';
import { spec } from '../emit/harness.ts';

const block = `procedure P(ref r) variables own = 1; { p: r := own; return }
archetype A(ref net[_], ref grid[_][_], ref out, seats) { a: out := net[seats] + grid[1][2] + N + F(1); call P(ref out) }`;

const withComment = (comment: string): string => spec(block, { before: `CONSTANTS N, F(_)\n${comment}` });

function compiled(text: string, modules: Readonly<Record<string, string>> = {}): ReturnType<typeof compile> {
  const findModule = (name: string): Source | undefined =>
    modules[name] === undefined ? undefined : new Source(`${name}.tla`, modules[name]);
  return compile(new Source('Spec.tla', text), { fileName: 'Spec.ts', findModule, checksSyntax: false });
}

/** The type of `seats` in the bindings of a spec without diagnostics. */
function seatsIn(text: string, modules?: Readonly<Record<string, string>>): string | undefined {
  const { value, diagnostics } = compiled(text, modules);
  expect(diagnostics.map(({ message }) => message)).toEqual([]);
  return /readonly seats: (.*);/.exec(value?.typescript ?? '')?.[1];
}

describe('an annotation', () => {
  it.each([
    ['a line comment', '\\* @values A.seats: Nat', 'number'],
    ['a block comment', '(* @values A.seats: Nat *)', 'number'],
    ['a box of stars', '(*********\n * Seats.\n * @values A.seats: Nat *\n *********)', 'number'],
    ['the second comment of a line', '(* a *) (* @values A.seats: Nat *)', 'number'],
    ['a comment with a remark', '\\* @values A.seats: Nat \\* at least (1', 'number'],
    ['a comment that prose follows', '\\* @values A.seats: Nat\n\\*   The number of seats.', 'number'],
    ['two lines that a union joins', '\\* @values A.seats: Nat\n\\*   \\cup STRING', 'number | string'],
    ['two lines that a bracket joins', '(* @values A.seats: {1,\n   2} *)', '1 | 2'],
  ])('is read from %s', (_, comment, type) => {
    expect(seatsIn(withComment(comment))).toBe(type);
  });

  it('is ignored in a module that is only instantiated', () => {
    const Other = '---- MODULE Other ----\nWords == STRING\n\\* @values A.seats: Words\n====';
    expect(seatsIn(withComment('I == INSTANCE Other\n\\* @values A.seats: Nat'), { Other })).toBe('number');
  });

  it("is read inside the algorithm, and before and after it in the algorithm's comment", () => {
    const text = withComment('');
    const annotation = '@values A.seats: Nat\n';
    expect(seatsIn(text.replace('archetype A', `\\* ${annotation}archetype A`))).toBe('number');
    expect(seatsIn(text.replace('(* --mpcal', `(* ${annotation}--mpcal`))).toBe('number');
    expect(seatsIn(text.replace('} *)', `}\n\\* ${annotation}*)`))).toBe('number');
  });

  it('may stand in a module that extends the spec', () => {
    const typed = '---- MODULE Typed ----\nEXTENDS Spec\nSeats == 1..9\n\\* @values A.seats: Seats\n====';
    expect(seatsIn(typed, { Spec: withComment('') })).toBe('Seats');
  });

  it("may stand in a module that the spec extends, and use its LOCAL names and the spec's", () => {
    const Types = '---- MODULE Types ----\nLOCAL Own == {1}\n\\* @values A.seats: Own \\cup Later\n====';
    const text = withComment('Later == {2}').replace('EXTENDS', 'EXTENDS Types,');
    expect(seatsIn(text, { Types })).toBe('Own | Later');
    expect(compiled(Types).diagnostics).toEqual([]);
  });

  it.each([
    '\\* We write @values A.seats: Nat to annotate it.',
    '\\* @values are kept in order: first come, first served',
    '\\* @values: see below',
    '\\* @reads net: the mailbox of each node',
    '\\* @param A.seats: Nat',
    '\\* @type: Set(Str);',
    '(* @typeAlias: entry = { a: Int };\n   @type: (Int) => $entry; *)',
    '\\* \\* @values A.seats: Nat',
  ])('is not seen in %s', (comment) => {
    expect(seatsIn(withComment(comment))).toBe('Data$');
  });

  it.each([
    ['@value A.seats: Nat', 'MP912', 'value', 'Did you mean @values?'],
    ['@index A.net: Nat', 'MP912', 'index', 'Did you mean @indices?'],
    ['@values A.seats Nat', 'MP912', 'seats', 'Write @values A.seats: Set.'],
    ['@values seats: Nat', 'MP912', 'seats', 'Did you mean A.seats?'],
    ['@writes A.out: sends the sum', 'MP912', 'out', 'or remove the @'],
    ['@values: Nat', 'MP912', '@values: Nat', 'Write @values Archetype.name: Set.'],
    ['Free. @values A.seats: Nat', 'MP912', 'Free. @values A.seats: Nat', 'Start a line'],
    ['@values B.seats: Nat', 'MP214', 'B', 'Name one of these: A, P.'],
    ['@values P.self: Nat', 'MP214', 'self', 'Name one of these: r, own.'],
    ['@reads P.own: Nat', 'MP214', 'reads', 'Write @values instead.'],
    ['@values own: Nat', 'MP912', 'own', 'Did you mean P.own?'],
    ['@values A.seat: Nat', 'MP214', 'seat', 'Did you mean seats?'],
    ['@values F: Nat', 'MP214', 'F', 'Remove the annotation.'],
    ['@reads A.seats: Nat', 'MP214', 'reads', 'Write @values instead.'],
    ['@indices A.out: Nat', 'MP214', 'indices', 'Write @values instead.'],
    ['@values A.out: Nat\n\\* @reads A.out: Int', 'MP214', '@reads A.out: Int', 'Remove one annotation.'],
    ['@values A.seats: [a: Nat,, b: Nat]', 'MP103', ',', ''],
    ['@values A.seats: String', 'MP201', 'String', ''],
    ['@values A.seats: 3', 'MP215', '3', 'Write {3}'],
    ['@values A.seats: Tag\nTag == "a"', 'MP215', 'Tag', 'Write {Tag}'],
    ['@values A.seats: [a |-> Nat]', 'MP215', '[a |-> Nat]', 'with colons'],
    ['@values A.seats: <<Nat>>', 'MP215', '<<Nat>>', 'Write Seq(S)'],
    ['@values A.seats: N\n\\* @values N: Nat', 'MP215', 'N', 'Write {N}'],
    ['@values A.seats: {[a |-> n] : n \\in Nat}', 'MP215', 'Nat', 'inside a set of records'],
    ['@values A.seats: {v}\nVARIABLE v', 'MP215', '{v}', 'only on constants'],
    ['@values A.seats: T\nRECURSIVE T\nT == Seq(T)', 'MP215', 'T', 'Use Any'],
    ['@indices A.grid: Nat', 'MP215', 'Nat', 'Nat \\X Nat'],
  ])('%j gets %s', (annotation, code, place, hint) => {
    const { value, diagnostics } = compiled(withComment(`\\* ${annotation}`));
    expect(diagnostics.map((one) => [one.code, spanText(one.span), one.hint])).toEqual([
      [code, place, expect.stringContaining(hint)],
    ]);
    expect(value !== undefined).toBe(code === 'MP912');
  });
});

describe('an annotation without effect', () => {
  const messagesOn = (annotation: string, algorithm: string): readonly string[] =>
    compiled(
      `---- MODULE Spec ----\nEXTENDS Naturals\n\\* ${annotation}\n(* ${algorithm} *)\n====`,
    ).diagnostics.map(({ message }) => message);
  const modular = `--mpcal Spec {
    procedure Put(ref to) { put: to := 1; return }
    archetype A(ref source, ref out) { a: await source > 0; call Put(ref out) }
    process (W = 1) variables n = 0; { w: n := n + 1 } }`;
  const plain = '--algorithm Spec { process (W = 1) variables n = 0; { w: n := n + 1 } }';

  it.each([
    ['@values W.n: Nat', plain, 'W is a process'],
    ['@values W.n: Nat', modular, 'W is a process'],
    ['@values Spec.n: Nat', plain, 'there is no archetype or procedure Spec'],
    ['@reads A.out: Nat', modular, 'A.out is never read'],
    ['@writes A.source: Nat', modular, 'A.source is never written'],
    ['@fair', plain, 'makes nothing fair'],
  ])('%s is reported', (annotation, algorithm, message) => {
    expect(messagesOn(annotation, algorithm)).toContainEqual(expect.stringContaining(message));
  });

  it('is not one that a procedure uses', () => {
    expect(messagesOn('@writes A.out: Nat', modular).join()).not.toContain('no effect');
  });
});
