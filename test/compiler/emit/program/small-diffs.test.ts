import { expect, it } from 'vitest';
import { Source, compile } from '../../../../compiler/index.ts';

/** The spec has this many of each numbered thing, so a number that shifts changes more lines than any test allows. */
const numbers = Array.from({ length: 12 }, (_, index) => index);
const each = (line: (n: number) => string): string => numbers.map(line).join('\n');

const texts = {
  Base: `---- MODULE Base ----
EXTENDS Integers
CONSTANTS ${numbers.map((n) => `C${n}`).join(', ')}
${each((n) => `ASSUME C${n} > ${n}`)}
${each((n) => `Limit${n} == C${n} + 1`)}
${each((n) => `Pair${n}(a) ==\n  [first${n} |-> a + Limit${n}, rest |-> <<${n}, "x">>]`)}
====`,
  Main: `---- MODULE Main ----
EXTENDS Base
${each((n) => `Start${n} == Limit${n} - 1`)}
Sum(a) == {${numbers.map((n) => `a + Start${n}`).join(',\n')}}
(* --mpcal Main {
  archetype A(ref out) variables x = 0; {
${each((n) => `step${n}:\n  x := x + Start${n};\n  out := Pair${n}(x);`)}
  }
} *)
====`,
};
type Texts = typeof texts;

function linesOf({ Base, Main }: Texts): readonly string[] {
  const findModule = (name: string): Source | undefined =>
    name === 'Base' ? new Source('Base.tla', Base) : undefined;
  const options = { fileName: 'Main.ts', findModule, checksSyntax: false };
  const { value, diagnostics } = compile(new Source('Main.tla', Main), options);
  expect(diagnostics.filter(({ severity }) => severity === 'error')).toEqual([]);
  return value?.typescript.split('\n') ?? [];
}

it.each<[edit: string, module: keyof Texts, old: string, replacement: string, mostLines: number]>([
  ['empty lines at the top', 'Main', 'EXTENDS', '\n\nEXTENDS', 1],
  ['empty lines in an extended module', 'Base', 'EXTENDS', '\n\nEXTENDS', 1],
  ['a definition', 'Main', 'Start0 ==', 'New == C0 * 2\nStart0 ==', 4],
  ['a definition in an extended module', 'Base', 'Limit0 ==', 'New == [new |-> <<C0, <<1>>>>]\nLimit0 ==', 4],
  ['a constant', 'Base', 'CONSTANTS', 'CONSTANTS New,', 2],
  ['an assumption', 'Base', 'ASSUME', 'ASSUME C0 + C1 > 0\nASSUME', 2],
  ['a label', 'Main', '  out := Pair0', 'new:\n  out := Pair0', 8],
  ['a statement', 'Main', 'step0:\n', 'step0:\n  x := x + 2;\n', 4],
  ['an element of a long set', 'Main', '{a + Start0', '{a + 1, a + Start0', 4],
  ['a LET', 'Main', 'Limit0 - 1', '\n  LET one == Limit1 - C1 IN Limit0 - one', 5],
  ['a LET in an extended module', 'Base', 'Pair0(a) ==', 'Pair0(b) ==\n  LET a == b + 1 IN', 6],
])('adding %s changes few lines of the compiled module', (_, module, old, replacement, mostLines) => {
  const edited = { ...texts, [module]: texts[module].replace(old, replacement) };
  expect(edited).not.toEqual(texts);
  const kept = new Set(linesOf(edited));
  const changed = linesOf(texts).filter((line) => !kept.has(line));
  expect(changed.length, changed.join('\n')).toBeLessThanOrEqual(mostLines);
});
