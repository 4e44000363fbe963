import { describe, expect, it } from 'vitest';
import { ContextConfigError, defineConstantValue } from '../../../../runtime/kernel/index.ts';
import type { MPCalContext, MPCalContextConfig } from '../../../../runtime/kernel/index.ts';
import { LocalSharedVariable } from '../../../../runtime/resources/variables/local-shared-variable.ts';
import { load, spec, typescriptOf } from '../harness.ts';
import { typeErrorsOf } from '../type-check.ts';

type Factory = (bindings: object, ...configs: MPCalContextConfig[]) => MPCalContext;

const adder = spec('archetype A(ref out, step) { add: out := F(N) + step; }', {
  before: 'CONSTANTS N, F(_), Unused',
});

describe('a typed factory', () => {
  const newA = load(adder)['newA'] as Factory;
  const F = (x: number): number => 10 * x;

  it('binds constants, operators, resources and values, and accepts further configurations', async () => {
    const out = new LocalSharedVariable(0);
    await newA({ self: 1, constants: { N: 4, F }, params: { out, step: 2 } }).run();
    expect(out.value).toBe(42);
    await newA({ self: 1, constants: { F }, params: { out, step: 2 } }, defineConstantValue('N', 5)).run();
    expect(out.value).toBe(52);
  });

  it('turns each wrong or missing binding into a type error', () => {
    const right = 'newA({ self: 1, constants: { N: 4, F: (x) => x }, params: { out, step: 2 } });';
    const mistakes = [
      ['self: 1, ', ''],
      ['constants: { N: 4, F: (x) => x }, ', ''],
      ['N: 4, ', ''],
      ['N: 4', 'N: 4, M: 5'],
      ['N: 4', 'N: null'],
      ['(x) => x', '7'],
      ['(x) => x', '(x: Value, _y: Value) => x'],
      ['out, ', ''],
      ['out, ', 'out: 3, '],
      ['step: 2', 'step: out'],
      ['step: 2', 'step: 2, extra: 3'],
    ] as const;
    const program = [
      typescriptOf(adder),
      'declare const out: Resource;',
      right,
      right.replace('N: 4', 'N: 4, Unused: [0]'),
      // Released programs read their bindings back as values.
      'export const readBack = (given: ABindings): Value[] => [given.self, given.constants.N, given.constants.F(1)];',
      'export const passOn = (given: ABindings) => newA(given);',
      ...mistakes.map(([from, to]) => `// @ts-expect-error\n${right.replace(from, to)}`),
    ];
    expect(typeErrorsOf(program.join('\n'))).toEqual([]);
  });

  it('reports mistakes at run time in a program that was not type-checked', () => {
    const out = new LocalSharedVariable(0);
    const right = { self: 1, constants: { N: 4, F }, params: { out, step: 2 } };
    for (const wrong of [
      { constants: { N: undefined, F } },
      { params: { step: 2 } },
      { params: { out, step: 2, extra: 3 } },
    ])
      expect(() => newA({ ...right, ...wrong })).toThrow(ContextConfigError);
  });

  it("gives way to the spec's own names", async () => {
    const names = ['A', 'bindings', 'configs', 'Constants', 'MPCalContext', 'newMPCalContext'];
    const text = spec(names.map((name) => `archetype ${name}() { l: skip; }`).join('\n'), {
      before: 'CONSTANTS _ ++ _, 1st\nNewA == 1',
    });
    expect(typeErrorsOf(typescriptOf(text))).toEqual([]);
    const exports = load(text);
    for (const name of ['newA_2', 'newBindings', 'newConfigs'])
      await (exports[name] as Factory)({ self: 1 }).run();
  });
});
