import { expect, it } from 'vitest';
import { prepareSyntaxCheck } from '../../../compiler/emit/morph.ts';

it('the syntax check in a thread accepts TypeScript', async () => {
  await expect(prepareSyntaxCheck()('a.ts', 'const a: number = 1;')).resolves.toBeUndefined();
});

it('the syntax check in a thread reports the line of an error', async () => {
  await expect(prepareSyntaxCheck()('a.ts', '\nconst a = ;')).rejects.toThrow(
    /a\.ts is not valid TypeScript: line 2/,
  );
});
