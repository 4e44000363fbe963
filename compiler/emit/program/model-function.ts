/**
 * A host program often needs the spec's own logic, such as `IsQuorum` or a variable's initial value. Writing it again
 * in TypeScript would let the two drift apart. So each module exports `model(constants)`, which offers three things on
 * plain JavaScript data:
 *
 * - `operators`: the spec's definitions, without those of libraries and without infinite type sets
 * - `initial`: the initial values of the global variables, where a program can compute them
 * - `schemas`: the run-time tests of the named types
 *
 * Despite its name, this function has nothing to do with the folder model/, which emits the checker's code.
 */
import type { Doc } from '../../layout/index.ts';
import { blockOf, callOf, hardLine, join, list } from '../../layout/index.ts';
import type { Core, LoweredAlgorithm, LoweredOperator, LoweredSpec } from '../../lower/index.ts';
import type { VariableSymbol } from '../../resolve/index.ts';
import { stepsWithin } from '../definitions.ts';
import { Block } from '../expressions/block.ts';
import type { ExpressionEmitter } from '../expressions/expressions.ts';
import { quote } from '../text/names.ts';
import { keyText, propertyText } from '../types/declarations.ts';
import { directionsIn } from '../types/directions.ts';
import type { ExportedTypes } from '../types/exported-types.ts';
import { isInfinite, primitiveOf, widened } from '../types/spec-type.ts';
import type { SpecType } from '../types/spec-type.ts';
import type { ModuleContext } from './module-context.ts';

export interface ModelContents {
  readonly spec: LoweredSpec;
  /** The name of the function. */
  readonly name: string;
  /** The TypeScript type of its argument. Undefined if the spec has no constants. */
  readonly constantsType: string | undefined;
  /** The operators that the module has functions for. */
  readonly operators: readonly LoweredOperator[];
  readonly initialValues: ReadonlyMap<VariableSymbol, Core>;
}

/** An expression for plain data, and its TypeScript type. */
interface Converted {
  readonly type: Doc;
  readonly value: Doc;
}

export class ModelFunctionEmitter {
  private readonly emitter: ExpressionEmitter;
  private readonly module: ModuleContext;
  private readonly exported: ExportedTypes;
  private readonly block: Block;
  /** The name of the local that holds the schemas. */
  private readonly schemas: string;

  constructor(emitter: ExpressionEmitter, exported: ExportedTypes) {
    this.emitter = emitter;
    this.module = emitter.module;
    this.exported = exported;
    this.block = new Block(undefined, this.module.isTaken);
    this.schemas = this.block.declare('schemas');
  }

  emit({ spec, name, constantsType, operators, initialValues }: ModelContents): Doc {
    const { module, block, exported } = this;
    const constants = constantsType === undefined ? '{}' : block.declare('constants');
    const typeSets = new Set(exported.types.named.filter(isInfinite).map((type) => type.name));
    const own = operators.filter(
      ({ symbol }) => !spec.outline.libraries.has(symbol) && !typeSets.has(symbol.name),
    );
    const visible = own.filter(
      ({ symbol, isVariant }) =>
        isVariant !== true && (symbol.name.includes('!') || spec.outline.visible.get(symbol.name) === symbol),
    );
    const rows = [...new Map(visible.map((operator) => [operator.symbol.name, this.row(operator)])).values()];
    const table =
      rows.length === 0
        ? '{}'
        : [`${module.use('plainOperators')}(${block.use('iface')}, `, blockOf(rows), ')'];
    const typed = spec.algorithm === undefined ? undefined : typesOfGlobals(spec.algorithm, exported);
    const getters = [...initialValues]
      .filter(([, value]) => !module.hasEffects(value))
      .map(([symbol, value]) => this.getter(symbol.name, value, typed?.get(symbol)));
    const schemas = exported.allSchemas(block);
    const args = ['mpcalModule', constants, exported.bindingSchemas ?? []].flat().join(', ');
    const scope = `${module.use('withConstants')}(${args});`;
    const hasIface = block.parameterName('iface') === 'iface';
    return [
      `/** The operators, initial values and schemas of ${spec.moduleName}. Give it the constants that they read. */`,
      hardLine,
      `export function ${name}(${constantsType === undefined ? '' : `${constants}: Partial<${constantsType}> = {}`}) `,
      blockOf([
        hasIface ? `const iface = ${scope}` : scope,
        [`const ${this.schemas} = `, schemas, ';'],
        [
          'return ',
          blockOf([
            ['operators: ', table, ','],
            ['initial: ', blockOf(getters), ','],
            this.schemas === 'schemas' ? 'schemas,' : `schemas: ${this.schemas},`,
          ]),
          ';',
        ],
      ]),
    ];
  }

  /** A row of the table that runtime/kernel/setup/plain-operators.ts reads. */
  private row({ symbol, params, definition }: LoweredOperator): Doc {
    const names = params.map(({ name, arity }) => quote(arity === 0 ? name : `${name}()`));
    const result = this.resultSchema(widened(this.exported.types.resultOf(definition)));
    const cells = [this.module.operator(symbol).name, list('[', names, ']'), ...result];
    return [`${propertyText(symbol.name)}: [`, join(cells, ', '), '],'];
  }

  /** The schema by which an operator's result becomes plain data. Empty if nothing is known about the result. */
  private resultSchema(type: SpecType): readonly Doc[] {
    if (type.kind === 'any') return [];
    const primitive = primitiveOf(type);
    if (primitive !== undefined)
      return [this.schema({ kind: primitive === 'number' ? 'integer' : primitive })];
    // The builders infer mutable types.
    return [[this.schema(type), ` as ${this.module.useType('Schema')}<`, this.exported.typeOf(type), '>']];
  }

  private schema(type: SpecType, block = this.block): Doc {
    return this.exported.schema(type, block, () => this.schemas);
  }

  /**
   * Emits an initial value as a getter. It may read constants that only the checker's configuration gives, and should
   * fail only if the host asks for it.
   */
  private getter(name: string, core: Core, annotated: SpecType | undefined): Doc {
    const block = new Block(this.block);
    const computed = this.emitter.value(core, block);
    const { type, value } =
      annotated === undefined
        ? this.plain(computed, this.exported.types.ofValue(core))
        : this.typed(computed, annotated, `the initial value of ${name}`, block);
    return [
      `get ${keyText(name)}(): `,
      type,
      ' ',
      blockOf([...block.statements, ['return ', value, ';']]),
      ',',
    ];
  }

  /** Converts a value by the schema of its type. */
  private typed(value: Doc, type: SpecType, place: string, block: Block): Converted {
    const schema = this.schema(type, block);
    return { type: this.exported.typeOf(type), value: callOf([schema, '.fromValue'], [value, quote(place)]) };
  }

  /** Converts a value that has no annotation. `superset` is its inferred type. */
  private plain(value: Doc, superset: SpecType): Converted {
    const type = primitiveOf(superset);
    const converted = [this.module.use('fromValue'), '(', value, ')'];
    return type === undefined
      ? { type: this.exported.plain(), value: converted }
      : { type, value: [converted, ` as ${type}`] };
  }
}

/**
 * The types of the global variables. A variable has the type of an annotated parameter that reads it, unless a mapping
 * macro yields something other than the stored value.
 */
function typesOfGlobals(
  algorithm: LoweredAlgorithm,
  { types }: ExportedTypes,
): ReadonlyMap<object, SpecType> {
  const found = new Map<object, SpecType>();
  if (types.annotations.length === 0) return found;
  const { reads } = directionsIn([...algorithm.archetypes, ...algorithm.procedures]);
  for (const { archetype, args, mappings } of algorithm.instances) {
    const { params = [] } = algorithm.archetypes.find(({ name }) => name === archetype) ?? {};
    params.forEach((parameter, position) => {
      const argument = args[position];
      const name = `${archetype}.${parameter.name}`;
      const macro = algorithm.mappingMacros.find((one) => one.name === mappings[position]);
      const isAsStored = stepsWithin(macro?.read ?? []).every(
        (step) => step.kind !== 'yield' || step.value.kind === 'special',
      );
      const element = types.of(name);
      if (argument?.kind !== 'variable' || element === undefined || !isAsStored || !reads.has(parameter))
        return;
      const keys = types.indicesOf(name, parameter.arity) ?? [];
      if (keys.length < parameter.arity) return;
      const wrap = (result: SpecType, key: SpecType): SpecType => ({
        kind: 'function',
        key: widened(key),
        result,
      });
      found.set(argument.variable, keys.reduceRight(wrap, element));
    });
  }
  return found;
}
