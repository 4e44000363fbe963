/**
 * Annotations describe the parameters of archetypes, but properties read the variables of the model. This file derives
 * the types of those variables, so that a misspelt field in an invariant gets a warning too.
 *
 * The type depends on the mapping macro. If a `Channel` carries messages of type T, its variable is a record whose
 * field `values` is a sequence of T. A variable gets no type if its users map it differently, or if an ordinary process
 * or a procedure changes it directly.
 */
import { bindableModelOf, isMailbox } from '../../../catalogue/resource-models.ts';
import type { Core, LoweredAlgorithm, LoweredInstance, Step } from '../../lower/index.ts';
import { stepsWithin } from '../../emit/definitions.ts';
import { archetypeOf } from '../../emit/system/processes.ts';
import type { MappedParameter } from '../../emit/system/processes.ts';
import type { SpecTypes } from '../../emit/types/derive.ts';
import type { SpecType } from '../../emit/types/spec-type.ts';
import { any } from '../../emit/types/value-types.ts';
import { wildcard } from './type-pool.ts';
import type { TypePool } from './type-pool.ts';

export interface VariableType {
  readonly type: SpecType;
  /** True if there is one for each process, so that a property indexes it. */
  readonly isPerProcess: boolean;
  /** For a resource: its initial value, and a parameter that describes it. */
  readonly initial?: Core;
  readonly parameter?: string;
  /** True if it holds the annotated values themselves. Its initial value need not be one of them. */
  readonly isPlain?: boolean;
}

/** The models whose variable holds the value itself. */
const plainModels: readonly unknown[] = ['SharedVariable', 'Immutable', 'Persistent', 'Replicated'];

/** The variables of which something is known, by their symbols. */
export function modelVariables(
  algorithm: LoweredAlgorithm,
  mapped: readonly MappedParameter[],
  types: SpecTypes,
  pool: TypePool,
): ReadonlyMap<object, VariableType> {
  const { instances, globals, processes, procedures } = algorithm;
  const found = new Map<object, VariableType>();
  const alone = soleInstances(instances);
  for (const instance of alone) {
    const { name, params, variables } = archetypeOf(instance, algorithm);
    for (const symbol of [...params.filter(({ ref }) => !ref), ...variables.map((one) => one.symbol)]) {
      const type = types.of(`${name}.${symbol.name}`);
      if (type !== undefined) found.set(symbol, { type, isPerProcess: instance.relation === '\\in' });
    }
  }
  const steps = stepsWithin(
    [...processes, ...procedures].flatMap(({ sections }) => sections.flatMap(({ body }) => body)),
  );
  const changed = steps.flatMap((step): readonly unknown[] => {
    if (step.kind === 'set') return [step.target];
    return step.kind === 'call' ? step.args.map((one) => one.kind === 'variable' && one.variable) : [];
  });
  const annotated = new Set(types.annotations.map(({ target }) => target.name));
  const all = mapped.filter(({ mapping }) => bindableModelOf(mapping) !== 'MailboxLength');
  for (const one of all.filter((each) => annotated.has(nameOf(each)))) {
    const { instance, parameter, mapping, argument } = one;
    const model = bindableModelOf(mapping);
    const global = globals.find(({ symbol }) => symbol.name === mapping.variable);
    const users =
      global === undefined ? [one] : all.filter((user) => user.mapping.variable === mapping.variable);
    const isUnknown =
      global === undefined
        ? !alone.includes(instance)
        : changed.includes(global.symbol) || global.initial?.relation !== '=';
    if (isUnknown) continue;
    if (
      users.some((user) => user.mapping.macro !== mapping.macro || user.parameter.arity !== parameter.arity)
    )
      continue;
    const typeOf = (role: 'reads' | 'writes'): SpecType =>
      pool.join(
        users.flatMap(
          (user) =>
            types.of(nameOf(user), role) ?? (user.mapping.uses.includes(role.charAt(0)) ? wildcard : []),
        ),
      );
    const macro = algorithm.mappingMacros.find(({ name }) => name === mapping.macro);
    // If the variable holds the values themselves, this is the number of indices that the macro adds.
    let depth: number | undefined;
    if (plainModels.includes(model)) depth = 0;
    else if (model === undefined) depth = depthOfView(macro?.read);
    let type = stateOf(
      depth === undefined ? model : 'SharedVariable',
      typeOf('reads'),
      typeOf('writes'),
      pool,
    );
    // The write of a user's macro may store anything.
    if (model === undefined && types.of(nameOf(one)) === undefined) continue;
    if (type.kind === 'any') continue;
    for (let index = 0; index < parameter.arity + (depth ?? 0); index += 1) type = pool.function(any, type);
    found.set(global?.symbol ?? parameter, {
      type,
      isPerProcess: global === undefined && instance.relation === '\\in',
      initial: global?.initial?.value ?? argument,
      parameter: nameOf(one),
      isPlain: depth !== undefined,
    });
  }
  return found;
}

/** The instances that have their archetype to themselves, so that its locals keep their names in properties. */
export function soleInstances(instances: readonly LoweredInstance[]): readonly LoweredInstance[] {
  return instances.filter((one) =>
    instances.every((other) => other === one || other.archetype !== one.archetype),
  );
}

/** For a macro whose read only yields `$variable[self]` or the like, the number of indices. */
function depthOfView([step, ...rest]: readonly Step[] = []): number | undefined {
  if (step?.kind !== 'yield' || rest.length > 0) return undefined;
  let core = step.value;
  let depth = 0;
  for (; core.kind === 'functionApplication' && core.args[0]?.kind === 'name'; core = core.function)
    depth += 1;
  return core.kind === 'special' ? depth : undefined;
}

/** The parameters that read, or write, the variable of this one, if values are likely to pass through it unchanged. */
export function peersOf(
  parameter: object,
  use: 'r' | 'w',
  mapped: readonly MappedParameter[],
): readonly MappedParameter[] {
  const carries = ({ mapping }: MappedParameter): boolean => {
    const model = bindableModelOf(mapping);
    return (
      mapping.variable !== undefined &&
      (model === undefined || model === 'Channel' || isMailbox(model) || plainModels.includes(model))
    );
  };
  const own = mapped.filter((one) => one.parameter === parameter);
  if (own.length === 0 || !own.every(carries)) return [];
  return mapped.filter(
    ({ mapping, parameter: { arity } }) =>
      mapping.uses.includes(use) &&
      own.some(
        (one) =>
          one.mapping.variable === mapping.variable &&
          one.parameter.arity === arity &&
          (one.mapping.macro === mapping.macro || isMailbox(bindableModelOf(mapping))),
      ),
  );
}

/** The name by which an annotation refers to the parameter. */
export function nameOf({ instance, parameter }: MappedParameter): string {
  return `${instance.archetype}.${parameter.name}`;
}

/**
 * The type of a model's variable. It says where a macro of resolve/library-resources.ts keeps the values that pass
 * through it.
 */
function stateOf(model: string | undefined, reads: SpecType, writes: SpecType, pool: TypePool): SpecType {
  const having = (fields: Readonly<Record<string, SpecType>>): SpecType => {
    const type: SpecType = { kind: 'record', fields: Object.entries(fields) };
    pool.open.add(type);
    return type;
  };
  const set = (element: SpecType): SpecType => pool.collection('subset', element);
  const sequence = (element: SpecType): SpecType => pool.collection('sequence', element);
  const both = pool.join([reads, writes]);
  switch (model) {
    case 'TcpMailbox':
    case 'RelaxedMailbox':
      return having({ unread: set(having({ messages: sequence(both) })) });
    case 'Endpoint': {
      const request = pool.valuesOf(reads, 'request');
      const reply = pool.valuesOf(writes, 'reply');
      return having({ requests: set(request), calls: sequence(having({ request, reply })) });
    }
    case 'Task':
      return having({
        results: set(reads),
        effects: sequence({
          kind: 'record',
          fields: Object.entries({ input: writes, certain: any, value: pool.valuesOf(reads, 'value') }),
        }),
      });
    case 'Channel':
      return having({ values: sequence(both) });
    case 'InputChannel':
      return having({ inputs: set(reads), taken: sequence(reads) });
    case 'OutputChannel':
    case 'SingleOutputChannel':
      return sequence(writes);
    default:
      return plainModels.includes(model) ? both : any;
  }
}
