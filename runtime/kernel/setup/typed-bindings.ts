/**
 * The run-time half of a module's typed factories and of its `model`.
 *
 * A spec may annotate its constants and parameters with types, but tsc cannot check data from a file or from
 * JavaScript. So this file checks the host's plain data against the annotations, and converts it, before a context is
 * created. An error then names the constant, instead of surfacing in some later section.
 */
import { guarded } from '../../option-faults.ts';
import type { Schema } from '../../schema/index.ts';
import { lazy } from '../../tla/index.ts';
import type { Plain, Value } from '../../tla/index.ts';
import type { ArchetypeInterface, BindingSchemas, MPCalArchetype, MPCalModule } from '../archetype.ts';
import { bindOperator, boundValue } from './binding.ts';
import { defineConstantOperator, defineConstantValue, settingsOf } from '../config.ts';
import { ensureArchetypeRefParam, ensureArchetypeValueParam } from '../config.ts';
import type { ContextSettings, MPCalContextConfig, PlainOperator } from '../config.ts';
import type { MPCalContext } from '../context.ts';
import { ContextConfigError } from '../errors.ts';
import { newMPCalContext } from './new-context.ts';
import { bindingRules, checkContextOptions } from './options.ts';
import type { Resource } from '../resource.ts';

/**
 * Converts the constants of a module. The type of one may mention another, as in `Leader \in Servers`, so each is
 * converted at its first use.
 */
class ConstantScope {
  /** Has only the members that constant-level operators use. */
  readonly iface: ArchetypeInterface;
  readonly schemas: ReadonlyMap<string, Schema<unknown>>;
  private readonly owner: { readonly name: string };

  /** Checks the constants, and replaces them in `settings` by their values. */
  constructor(name: string, module: MPCalModule, settings: ContextSettings, schemas?: BindingSchemas) {
    const owner = { name };
    this.owner = owner;
    const lazily = <T>(
      names: readonly string[],
      given: ReadonlyMap<string, T>,
      make: (name: string, input: T) => () => unknown,
    ): unknown => {
      const getters = names.map((constant, position) => {
        const missing = (): never => {
          throw new ContextConfigError(
            `${name}: no value for constant ${constant} of ${module.name}: add it to the constants`,
          );
        };
        return [position, { get: given.has(constant) ? make(constant, given.get(constant) as T) : missing }];
      });
      return Object.defineProperties([], Object.fromEntries(getters) as PropertyDescriptorMap);
    };
    this.iface = {
      constants: lazily(module.constantNames, settings.constants, (constant, input) =>
        this.constant(constant, input),
      ),
      constantOperators: lazily(
        module.constantOperatorNames,
        settings.constantOperators,
        (constant, operator) => lazy(() => bindOperator(owner, constant, operator)),
      ),
      memo: [] as ArchetypeInterface['memo'],
    } as ArchetypeInterface;
    this.schemas = new Map(Object.entries(schemas?.(this.iface) ?? {}));
    for (const [position, constant] of module.constantNames.entries())
      if (settings.constants.has(constant))
        settings.constants.set(constant, this.iface.constants[position] as Value);
  }

  private constant(name: string, input: Plain): () => Value {
    const place = `the constant ${name}`;
    let value: Value | undefined;
    let isChecking = false;
    return () => {
      if (value !== undefined) return value;
      // The constant's own type refers to it, so that use gets the value unchecked.
      if (isChecking) return boundValue(this.owner, place, input);
      isChecking = true;
      value = boundValue(this.owner, place, input, this.schemas.get(name));
      return value;
    };
  }
}

function entriesOf(record: object | undefined): readonly (readonly [string, unknown])[] {
  return Object.entries(record ?? {}).filter(([, value]) => value !== undefined);
}

export function constantConfigs(constants: object | undefined): readonly MPCalContextConfig[] {
  return entriesOf(constants).map(([name, input]) =>
    typeof input === 'function'
      ? defineConstantOperator(name, input as PlainOperator)
      : defineConstantValue(name, input as Plain),
  );
}

/**
 * The first argument of a module's operators. An operator throws a ContextConfigError if it reads a missing constant.
 */
export function withConstants(
  module: MPCalModule,
  constants: object,
  schemas?: BindingSchemas,
  owner = 'model',
): ArchetypeInterface {
  return new ConstantScope(owner, module, settingsOf(constantConfigs(constants)), schemas).iface;
}

/**
 * The archetype of each generated factory. A node must know it before it calls the factory, which may be the host's
 * own.
 */
export const linkedArchetypes = new WeakMap<object, MPCalArchetype>();

export function linkFactory(factory: object, archetype: MPCalArchetype): void {
  linkedArchetypes.set(factory, archetype);
}

/** The body of every generated factory. It also checks the constants and value parameters that `configs` give. */
export function newBoundContext(
  archetype: MPCalArchetype,
  bindings: { readonly self: Plain; readonly constants?: object; readonly params?: object },
  configs: readonly MPCalContextConfig[],
  // Modules compiled by earlier releases pass this argument.
  schemas = archetype.schemas,
): MPCalContext {
  const { name: owner, module, requiredRefParams } = archetype;
  if (typeof bindings !== 'object' || bindings === null)
    throw new ContextConfigError(`${owner}: a factory takes one object, such as { self, constants, params }`);
  checkContextOptions(owner, bindings, bindingRules, guarded);
  if ('durable' in bindings && Boolean(bindings.durable))
    throw new ContextConfigError(
      `${owner}: only node.run takes durable. Give the factory withDurableState instead.`,
    );
  const params = entriesOf(bindings.params).map(([name, input]) =>
    requiredRefParams.includes(`${owner}.${name}`)
      ? ensureArchetypeRefParam(name, input as Resource)
      : ensureArchetypeValueParam(name, input as Plain),
  );
  const all = [...constantConfigs(bindings.constants), ...params, ...configs];
  if (schemas === undefined) return newMPCalContext(bindings.self, archetype, ...all);
  const settings = settingsOf(all, archetype);
  const scope = new ConstantScope(owner, module, settings, schemas);
  const checked = (name: string, place: string, input: Plain): Plain => {
    const schema = scope.schemas.get(`${owner}.${name}`);
    return schema === undefined ? input : boundValue(archetype, place, input, schema);
  };
  for (const [name, input] of settings.valueParams)
    settings.valueParams.set(name, checked(name, `the parameter ${name}`, input));
  return newMPCalContext(checked('self', 'self', bindings.self), archetype, (target) =>
    Object.assign(target, settings),
  );
}
