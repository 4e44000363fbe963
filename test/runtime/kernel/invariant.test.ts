import { expect, it } from 'vitest';
import { invariant } from '../../../runtime/kernel/invariant.ts';

it('a broken invariant blames mpcal-ts, and says what was expected', () => {
  expect(() => invariant(true, 'nothing is locked')).not.toThrow();
  expect(() => invariant(false, 'nothing is locked')).toThrow(
    'internal error in mpcal-ts, please report it: the kernel expects that nothing is locked',
  );
});
