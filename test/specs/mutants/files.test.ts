import { expect, it } from 'vitest';
import { mutantFiles, systems } from './files.ts';

it.each(Object.entries(systems))('the edits of each mutant of %s still apply', (system, mutants) => {
  expect(mutantFiles(system, mutants)).toHaveLength(2 * mutants.length);
});
