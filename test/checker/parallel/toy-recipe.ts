import { bundled } from '../../loading/bundled-threads.ts';

/** Lets a thread build `namedToyModel(argument)`. */
export const toyRecipe = (...argument: readonly [string, ...number[]]) => ({
  kind: 'export' as const,
  module: bundled('toy-models').href,
  name: 'namedToyModel',
  argument,
});
