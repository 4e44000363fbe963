import { expect, it } from 'vitest';
import { compile, Source } from '../../compiler/index.ts';

const source = new Source(
  'specs/Quiet.tla',
  '---- MODULE Quiet ----\n(* --mpcal Quiet { archetype A() { a: skip } } *)\n====',
);
const findModule = (): undefined => undefined;

it('compile names its output after the source by default', () => {
  const { value } = compile(source, { findModule });
  expect(value?.typescript).toMatch(/sourceMappingURL=Quiet\.ts\.map\n$/u);
});

it('compile refuses a fileName that is no text', () => {
  expect(() => compile(source, { findModule, fileName: 1 as never })).toThrow(/fileName.*'spec\.ts'/u);
});
