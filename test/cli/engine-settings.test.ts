import fc from 'fast-check';
import { expect, it } from 'vitest';
import { flatMap } from '../../cli/engine-settings.ts';

it('the faster flatMap agrees with the built-in one, also on holes', () => {
  const inner = fc.sparseArray(fc.constantFrom(undefined, 1, [2]), { maxLength: 4 });
  const outer = fc.sparseArray(fc.oneof(inner, fc.constantFrom(undefined, 'text')), { maxLength: 6 });
  function map(this: unknown, value: unknown, index: number): unknown {
    return index === 1 ? [this, index, value] : value;
  }
  fc.assert(
    fc.property(outer, fc.constantFrom(undefined, 'receiver'), (array, receiver) => {
      expect(flatMap.call(array, map, receiver)).toStrictEqual(array.flatMap(map, receiver));
    }),
    { seed: 1 },
  );
});
