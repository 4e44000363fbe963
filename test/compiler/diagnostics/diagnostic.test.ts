import { describe, expect, it } from 'vitest';
import {
  closest,
  diagnosticTitles,
  errorAt,
  hasErrors,
  inSourceOrder,
  warningAt,
} from '../../../compiler/diagnostics/index.ts';
import type { Diagnostic } from '../../../compiler/diagnostics/index.ts';
import { Source } from '../../../compiler/source/index.ts';
import type { Span } from '../../../compiler/source/index.ts';

const source = new Source('b.tla', 'a == b + c');
const at = (start: number, of = source): Span => ({ source: of, start, end: start + 1 });
const messages = (diagnostics: readonly Diagnostic[]): readonly string[] =>
  diagnostics.map((diagnostic) => diagnostic.message);

describe('diagnostics in source order', () => {
  it('diagnostics are sorted by start offset', () => {
    const sorted = inSourceOrder([errorAt('MP201', at(5), 'second'), errorAt('MP103', at(0), 'first')]);
    expect(messages(sorted)).toEqual(['first', 'second']);
  });

  it('diagnostics at the same offset keep their order', () => {
    const sorted = inSourceOrder([errorAt('MP201', at(5), 'first'), errorAt('MP103', at(5), 'second')]);
    expect(messages(sorted)).toEqual(['first', 'second']);
  });

  it('diagnostics are sorted by file name first', () => {
    const other = new Source('a.tla', 'x == y');
    const sorted = inSourceOrder([
      errorAt('MP201', at(0), 'second'),
      errorAt('MP201', at(3, other), 'first'),
    ]);
    expect(messages(sorted)).toEqual(['first', 'second']);
  });

  it('exact duplicates are removed', () => {
    const twice = errorAt('MP201', at(5), 'unknown');
    expect(inSourceOrder([twice, errorAt('MP201', at(5), 'unknown')])).toEqual([twice]);
  });

  it('diagnostics that differ in code or message are kept', () => {
    const sorted = inSourceOrder([
      errorAt('MP201', at(5), 'unknown'),
      errorAt('MP209', at(5), 'unknown'),
      errorAt('MP201', at(5), 'other'),
    ]);
    expect(sorted).toHaveLength(3);
  });
});

describe('errors', () => {
  it('errors are distinguished from warnings', () => {
    expect(hasErrors([warningAt('MP901', at(0), 'unused')])).toBe(false);
    expect(hasErrors([warningAt('MP901', at(0), 'unused'), errorAt('MP201', at(0), 'unknown')])).toBe(true);
    expect(hasErrors([])).toBe(false);
  });
});

describe('the table of codes', () => {
  it('every code has a title', () => {
    for (const [code, title] of Object.entries(diagnosticTitles)) {
      expect(code).toMatch(/^MP[1-9]\d\d$/);
      expect(title).not.toBe('');
    }
  });
});

describe('spelling suggestions', () => {
  it.each([
    ['Cardinalty', 'a letter left out', 'Cardinality'],
    ['Cardinallity', 'a letter too many', 'Cardinality'],
    ['Cardimality', 'a wrong letter', 'Cardinality'],
    ['Cadrinality', 'two letters swapped', 'Cardinality'],
    ['Lem', 'one letter of three', 'Len'],
  ])('%s (%s) gets a suggestion', (word, _, meant) => {
    expect(closest(word, ['Append', 'Len', 'Cardinality'])).toBe(meant);
  });

  it('nothing is suggested if more than a third of the letters differ', () => {
    expect(closest('Ln', ['Len'])).toBeUndefined();
    expect(closest('Lxy', ['Len'])).toBeUndefined();
  });

  it('nothing is suggested if more than two letters differ', () => {
    expect(closest('Cardinalityxyz', ['Cardinality'])).toBeUndefined();
  });

  it('a word is never suggested for itself', () => {
    expect(closest('Append', ['Append'])).toBeUndefined();
  });

  it('the first candidate with the fewest edits wins', () => {
    expect(closest('counter', ['cuonters', 'counters', 'counted'])).toBe('counters');
  });

  it('nothing is suggested without candidates', () => {
    expect(closest('counter', [])).toBeUndefined();
  });
});
