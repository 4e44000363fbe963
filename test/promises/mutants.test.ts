import { existsSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { mutatedText, root } from './mutant.ts';
import { codeMutants } from './mutants/index.ts';

describe('the mutants of the code', () => {
  it('have different names', () => {
    const names = codeMutants.map(({ name }) => name);
    expect(names.filter((name, position) => names.indexOf(name) !== position)).toEqual([]);
  });

  it.each(codeMutants)('$name applies exactly once, and its tests exist', (mutant) => {
    const remedy = `Update ${mutant.name} in test/promises/mutants/`;
    const files = [mutant.file, ...mutant.caughtBy.map(([file]) => `test/${file}`)];
    expect(
      files.filter((file) => !existsSync(root + file)),
      `Files are missing. ${remedy}`,
    ).toEqual([]);
    expect(() => mutatedText(mutant), remedy).not.toThrow();
    expect(mutatedText(mutant) === readFileSync(root + mutant.file, 'utf8')).toBe(false);
    expect(mutant.caughtBy).not.toEqual([]);
    const missing = mutant.caughtBy.filter(([file, title]) => {
      const text = readFileSync(`${root}test/${file}`, 'utf8');
      return !text.includes(`'${title}',`) && !text.includes(`"${title}",`);
    });
    expect(missing, `Tests are missing. ${remedy}`).toEqual([]);
  });
});
