import { expect, it } from 'vitest';
import { ArchetypeError } from '../../../runtime/kernel/errors.ts';
import { makeRecordFromObject, toTlaString } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { textOf } from '../../../runtime/tla/value.ts';

const deep = Array.from({ length: 100_000 }).reduce<Value>((earlier) => makeRecordFromObject({ earlier }), 0);

it('a value that is too deep to print gets a description', () => {
  expect(textOf(deep)).toBe('a value that is nested too deeply to print');
});

it('the failure of a step that overflows the stack names the remedy', () => {
  expect(() => {
    try {
      toTlaString(deep);
    } catch (error) {
      throw new ArchetypeError('ALedger.report', 1, error);
    }
  }).toThrow(/^ALedger.report of process 1 failed: .*call stack.*Use a fold such as FoldLeft/);
});
