/**
 * Lets a host call the operators of a compiled spec with plain data.
 *
 * Generated operators take TLA+ values and an `iface`. A module's `model` passes a table of them to `plainOperators`,
 * which wraps each so that it converts its arguments and its result. The types below derive the wrappers' signatures.
 */
import type { Schema } from '../../schema/index.ts';
import { fromValue, toValue } from '../../tla/index.ts';
import type { Plain, Value } from '../../tla/index.ts';
import type { ArchetypeInterface } from '../archetype.ts';

/**
 * A generated function, the spec's names for its parameters, and the type of its result if that is known. The name of
 * an operator parameter ends in `()`.
 */
type Row = readonly [
  compiled: (iface: ArchetypeInterface, ...args: never[]) => Value,
  parameters: readonly string[],
  result?: Schema<unknown>,
];

/** A mapped tuple keeps the names of the parameters, which editors show. */
type PlainArguments<Args> = {
  [At in keyof Args]: Args[At] extends (...args: infer Inner) => Value
    ? (...args: PlainValues<Inner>) => Plain
    : Plain;
};
type PlainValues<Args> = { [At in keyof Args]: Plain };

type PlainFunction<R extends Row> = R[0] extends (iface: ArchetypeInterface, ...args: infer Args) => Value
  ? (...args: PlainArguments<Args>) => R[2] extends Schema<infer Result> ? Result : Plain
  : never;

/**
 * Converts one argument. For an operator parameter, the host gives a function on plain data. Generated code may pass
 * that function's own arguments as closures, if it may not need them.
 */
function argumentOf(input: unknown, parameter: string, owner: string): unknown {
  const place = `${parameter.replace('()', '')} of ${owner}`;
  if (!parameter.endsWith('()')) return toValue(input as Plain, place);
  return (...args: (Value | (() => Value))[]): Value => {
    const plain = args.map((arg) => fromValue(typeof arg === 'function' ? arg() : arg));
    return toValue((input as (...args: Plain[]) => Plain)(...plain), place);
  };
}

/** Without `const`, TypeScript would take the row of an operator named `valueOf` for an array, and not for a tuple. */
export function plainOperators<const Table extends Record<string, Row>>(
  iface: ArchetypeInterface,
  table: Table,
): { [Name in keyof Table]: PlainFunction<Table[Name]> } {
  const entries = Object.entries(table).map(([name, [compiled, parameters, result]]) => {
    const operator = (...inputs: unknown[]): unknown => {
      const args = parameters.map((parameter, at) => argumentOf(inputs[at], parameter, name));
      const value = compiled(iface, ...(args as never[]));
      return result === undefined ? fromValue(value) : result.fromValue(value, `the result of ${name}`);
    };
    return [name, operator];
  });
  return Object.fromEntries(entries) as { [Name in keyof Table]: PlainFunction<Table[Name]> };
}
