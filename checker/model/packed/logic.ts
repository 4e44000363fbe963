/** Expressions that evaluate only some of their operands. */
import type { Core } from '../../../compiler/internals.ts';
import { bail, bool, boolOf, fromWord, toScalar, wordText } from './operands.ts';
import type { Scalar, Scope } from './scope.ts';

export type Arms = Pick<Extract<Core, { kind: 'case' }>, 'arms' | 'other'>;

/** Evaluates tests from left to right until one is `decisive`. */
export function shortCircuit(tests: readonly (() => string)[], decisive: boolean, { code }: Scope): Scalar {
  const [first, ...others] = tests;
  const holds = first?.() ?? String(!decisive);
  if (others.length === 0) return bool(holds);
  const result = code.declare(holds);
  code.labelled((exit) => {
    for (const test of others) {
      code.add(`if (${decisive ? '' : '!'}${result}) ${exit}`);
      code.add(`${result} = ${test()};`);
    }
  });
  return bool(result);
}

export function armsOf(core: Extract<Core, { kind: 'if' | 'case' }>): Arms {
  return core.kind === 'case'
    ? core
    : { arms: [{ condition: core.condition, value: core.then }], other: core.else };
}

/** Writes the first arm whose condition holds. `write` gets undefined for a missing OTHER. */
export function firstArm(
  { arms: [arm, ...arms], other }: Arms,
  scope: Scope,
  write: (value: Core | undefined) => void,
): void {
  if (arm === undefined) return write(other);
  scope.code.block(`if (${boolOf(arm.condition, scope)})`, () => write(arm.value));
  scope.code.block('else', () => firstArm({ arms, other }, scope, write));
}

export function conditional(arms: Arms, scope: Scope): Scalar {
  const result = scope.code.declare('0');
  const types = new Set<Scalar['type']>();
  firstArm(arms, scope, (core) => {
    const value = core === undefined ? bail(scope) : toScalar(scope.compile(core, scope), scope);
    types.add(value.type);
    scope.code.add(`${result} = ${wordText(value)};`);
  });
  const [only = 'word'] = types.size === 1 ? types : [];
  return fromWord(result, types.has('lazy') ? 'lazy' : only);
}
