/** No built-in resource does anything in a crash that `check --restarts` does not explore. */
import { describe, it } from 'vitest';
import { crashSuite } from '../../simulation/resource-suite.ts';
import { builtInModels } from './resource-models.ts';

describe.each(Object.entries(builtInModels))('%s', (_, model) => {
  crashSuite(it, 'it', model);
});
