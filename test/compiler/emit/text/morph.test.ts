import { expect, it } from 'vitest';
import { assertSyntax } from '../../../../compiler/emit/text/morph.ts';

it('the syntax check accepts TypeScript', () => {
  expect(() => assertSyntax('a.ts', 'const a: number = 1;')).not.toThrow();
});

it('the syntax check reports the line of an error', () => {
  expect(() => assertSyntax('a.ts', '\nconst a = ;')).toThrow(/a\.ts is not valid TypeScript: line 2/);
});
