import { describe, expect, it } from 'vitest';
import type { Diagnostic } from '../../../compiler/diagnostics/index.ts';
import { Source } from '../../../compiler/source/index.ts';
import { ExpressionParser, expressionDepthLimit } from '../../../compiler/syntax/expression-parser.ts';
import { parseExpression, parseModule } from '../../../compiler/syntax/index.ts';
import { readTokens } from '../../../compiler/syntax/lexer.ts';
import { statementDepthLimit } from '../../../compiler/syntax/statement-grammar.ts';
import { itInBulk, sized } from '../../bulk.ts';
import { below, mutated, mutatedBy, oneOf, symbols, wordsOf } from '../../fuzz/mutate.ts';
import { seededRandom } from '../../seeded-random.ts';
import { algorithmProblems, brief, oracleSpecs, oracleText, problems } from './helpers.ts';

const nested = (depth: number, open: string, inner: string, close: string): string =>
  open.repeat(depth) + inner + close.repeat(depth);

describe('deep nesting', () => {
  it.each([
    ['parentheses', nested(2000, '(', '1', ')')],
    ['sets', nested(2000, '{', '1', '}')],
    ['tuples', nested(2000, '<<', '1', '>>')],
    ['applications', nested(2000, 'f[', '1', ']')],
    ['operators', nested(2000, 'F(', '1', ')')],
    ['records', nested(2000, '[a |-> ', '1', ']')],
    ['prefix operators', '~'.repeat(2000) + 'a'],
    ['conditionals', 'IF a THEN b ELSE '.repeat(2000) + 'c'],
    ['definitions', 'LET x == 1 IN '.repeat(2000) + 'x'],
    ['quantifiers', '\\A x \\in S : '.repeat(2000) + 'x'],
    ['junction lists', '/\\ \\/ '.repeat(1000) + 'a'],
    ['items of a junction list', '/\\ a\n'.repeat(2000)],
    ['infix chains', 'a + '.repeat(9000) + 'a'],
    ['suffix chains', `a${'[1].b'.repeat(1500)}`],
    ['comments', `${nested(20_000, '(*', ' ', '*)')} 1`],
  ])('deep nesting of %s parses', (_, text) => {
    expect(problems(text)).toEqual([]);
  });

  it('expressions nested beyond the limit are reported', () => {
    const depth = expressionDepthLimit + 1;
    expect(problems(nested(depth, '(', '1', ')'))).toEqual([
      `1:${depth} MP109 Expressions are nested more than ${expressionDepthLimit} deep.`,
    ]);
  });

  it.each([
    ['infix', 'a + '.repeat(20_000) + 'a'],
    ['suffix', `a${'[1]'.repeat(20_000)}`],
    ['prefix', '~'.repeat(20_000) + 'a'],
  ])('%s chains beyond the limit are reported', (_, text) => {
    expect(problems(text)).toEqual([expect.stringContaining('MP109')]);
  });

  it('deeply nested unclosed brackets are reported', () => {
    expect(problems('('.repeat(3000))).toEqual([
      '1:3000 MP103 Expected an expression, but the text ends here.',
    ]);
  });

  it.each([
    ['if', 'if (a) { ', ' }'],
    ['while', 'while (a) { ', ' }'],
    ['either', 'either { ', ' } or skip'],
    ['with', 'with (x = 1) { ', ' }'],
    ['blocks', '{ ', ' }'],
  ])('statements nested up to the limit parse: %s', (_, open, close) => {
    expect(
      algorithmProblems(`--algorithm A { { ${nested(statementDepthLimit - 1, open, 'skip', close)} } }`),
    ).toEqual([]);
  });

  it('statements nested beyond the limit are reported once', () => {
    expect(algorithmProblems(`--algorithm A { { ${nested(5000, '{ ', 'skip', ' }')} } }`)).toEqual([
      `3:219 MP109 Statements are nested more than ${statementDepthLimit} deep.`,
    ]);
  });

  it('else-if chains have no limit', () => {
    const chain = 'if (a) skip; else '.repeat(1000);
    expect(algorithmProblems(`--algorithm A { { ${chain} skip } }`)).toEqual([]);
  });
});

/** The number of tokens consumed and operators reduced. */
function steps(text: string): number {
  const source = new Source('test', text);
  const diagnostics: Diagnostic[] = [];
  const parser = new ExpressionParser(
    readTokens(source, { text, start: 0, end: text.length }, 'module'),
    diagnostics,
  );
  parser.read(parser.expression());
  expect(diagnostics).toEqual([]);
  return parser.steps;
}

describe('the work of parsing', () => {
  it.each([
    ['brackets', (n: number): string => nested(n, '(', '1', ')')],
    ['mixed brackets', (n: number): string => nested(n, '[x \\in {(', '1', ')} |-> f[1]]')],
    ['operators', (n: number): string => 'a + '.repeat(n) + 'a'],
    ['junction lists', (n: number): string => '/\\ \\/ a\n   \\/ b\n'.repeat(n)],
    ['definitions', (n: number): string => `LET ${'F(x) == x '.repeat(n)} IN 1`],
    ['cases', (n: number): string => `CASE ${'a -> b [] '.repeat(n)} OTHER -> 1`],
  ])('parsing work grows linearly: %s', (_, text) => {
    const small = steps(text(250));
    const large = steps(text(1000));
    expect(large).toBeGreaterThan(3.5 * small);
    expect(large).toBeLessThanOrEqual(4 * small);
  });
});

describe('damaged specifications', () => {
  const texts = oracleSpecs().map((path) => wordsOf(oracleText(path)));

  it('a damaged spec gives a tree, and diagnostics within the text', () => {
    for (let seed = 1; seed <= sized(60, 250); seed++) {
      const random = seededRandom(seed);
      const damaged = mutated(oneOf(texts, random), oneOf(texts, random), random);
      const { value, diagnostics } = parseModule(new Source('damaged.tla', damaged));
      expect(value.kind).toBe('module');
      for (const { span, related } of diagnostics) {
        for (const place of [span, ...related.map((one) => one.span)]) {
          expect(place.start).toBeGreaterThanOrEqual(0);
          expect(place.end).toBeGreaterThanOrEqual(place.start);
          expect(place.end).toBeLessThanOrEqual(damaged.length);
        }
      }
    }
  });

  itInBulk('one edit rarely causes many diagnostics', () => {
    const changes = ['delete', 'double', 'insert', 'misspell', 'bracket', 'indent'] as const;
    const counts = Array.from({ length: 250 }, (_, seed) => {
      const random = seededRandom(seed);
      const text = oneOf(texts, random);
      const damaged = mutatedBy(oneOf(changes, random), text, text, random);
      return parseModule(new Source('damaged.tla', damaged)).diagnostics.length;
    });
    const many = counts.filter((count) => count > 4).length;
    expect(counts.filter((count) => count > 0).length).toBeGreaterThan(100);
    expect(many / counts.length).toBeLessThan(0.1);
  });

  it('random symbols give diagnostics, never an exception', () => {
    for (let seed = 1; seed <= sized(50, 150); seed++) {
      const random = seededRandom(seed);
      const parts = Array.from({ length: below(60, random) }, () =>
        oneOf([...symbols, 'x', '1', ' ', '\n'], random),
      );
      const text = parts.join(' ');
      parseExpression(new Source('soup', text));
      parseModule(new Source('soup', `---- MODULE M ----\n${text}\n====`));
      for (const head of ['--mpcal A {', '--algorithm A {', '--algorithm A begin'])
        parseModule(new Source('soup', `---- MODULE M ----\n(* ${head}\n${text}\n*)\n====`));
    }
  });
});

describe('the parser', () => {
  it('the parser keeps no state from a failed parse', () => {
    const good = oracleText('mpcal/LockService.tla');
    const before = JSON.stringify(parseModule(new Source('a', good)).diagnostics.map(brief));
    parseModule(new Source('b', '---- MODULE M ----\n(* --algorithm A { { if (a[ { *)\n===='));
    expect(JSON.stringify(parseModule(new Source('a', good)).diagnostics.map(brief))).toBe(before);
  });
});
