import { describe, expect, it } from 'vitest';
import { walk } from '../../../compiler/syntax/index.ts';
import type { Infix, Name } from '../../../compiler/syntax/index.ts';
import { expression } from './helpers.ts';

/** The names and infix operators in the order of their visits. The operands of `skipped` are left out. */
function visited(text: string, skipped?: string): string {
  const found: string[] = [];
  walk(expression(text), (node) => {
    if (node.kind === 'name') found.push((node as Name).text);
    if (node.kind !== 'infix') return undefined;
    const { operator } = node as Infix;
    found.push(operator);
    return operator === skipped ? 'skip' : undefined;
  });
  return found.join(' ');
}

describe('a walk visits parents first, and then their children from left to right', () => {
  it.each([
    ['a + b', '+ a b'],
    ['a * b - c + d = e', '= + - * a b c d e'],
    ['a + b * c + d', '+ + a * b c d'],
    ['F(a, b)[c, d].e', 'F a b c d e'],
    ['I(a)!F(b)', 'I a F b'],
    ['IF a THEN <<b>> ELSE [c |-> d]', 'a b c d'],
  ])('%s', (text, expected) => {
    expect(visited(text)).toBe(expected);
  });

  it.each([
    ['=', '='],
    ['+', '= + e'],
    ['-', '= + - d e'],
    ['*', '= + - * c d e'],
  ])('but not the operands of a skipped %s', (operator, expected) => {
    expect(visited('a * b - c + d = e', operator)).toBe(expected);
  });
});
