import { describe, expect, it } from 'vitest';
import { walkBoth } from '../rows/same-walk.ts';
import { modelOf } from '../specs.ts';
import { cornerSpecs } from './corner-specs.ts';

describe('packed code matches the generated code', () => {
  it.each(Object.entries(cornerSpecs))('on %s', (_, texts) => {
    const plain = modelOf({ ...texts, tuning: { packs: false, remembers: false } });
    expect(walkBoth(modelOf(texts), plain, texts.modules === undefined ? 60 : 9).states).toBeGreaterThan(8);
  });
});
