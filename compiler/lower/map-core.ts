import type { Core, CoreArgument, CoreBound, CoreDefinition } from './core.ts';

/** Returns a replacement for an expression, or undefined to keep it and visit its children. */
export type Replace = (core: CoreArgument) => CoreArgument | undefined;

/** Copies an expression, applying `replace` from the outside in. Unchanged leaves are shared. */
export function mapCore(core: Core, replace: Replace): Core {
  const result = mapArgument(core, replace);
  if (result.kind === 'lambda' || result.kind === 'operatorReference')
    throw new Error('lowering: an operator in the place of a value');
  return result;
}

/** Like `mapCore`, but also accepts operator arguments. */
export function mapArgument(core: CoreArgument, replace: Replace): CoreArgument {
  return replace(core) ?? mapChildren(core, replace);
}

export function mapDefinition(definition: CoreDefinition, replace: Replace): CoreDefinition {
  if (definition.kind === 'operator') return { ...definition, body: mapCore(definition.body, replace) };
  const bounds = mapBounds(definition.bounds, replace);
  return { ...definition, bounds, body: mapCore(definition.body, replace) };
}

function mapBounds(bounds: readonly CoreBound[], replace: Replace): readonly CoreBound[] {
  return bounds.map((bound) => ({ ...bound, set: mapCore(bound.set, replace) }));
}

/** Applies `replace` within each operand, in source order. */
export function mapChildren(core: CoreArgument, replace: Replace): CoreArgument {
  const one = (child: Core): Core => mapCore(child, replace);
  const all = (children: readonly Core[]): readonly Core[] => children.map(one);
  switch (core.kind) {
    case 'integer':
    case 'decimal':
    case 'string':
    case 'boolean':
    case 'builtinSet':
    case 'name':
    case 'temporary':
    case 'special':
    case 'atSign':
    case 'unbounded':
    case 'operatorReference':
      return core;
    case 'nestedRead':
      return { ...core, indices: all(core.indices) };
    case 'apply':
      return { ...core, args: core.args.map((argument) => mapArgument(argument, replace)) };
    case 'primitive':
      return { ...core, args: all(core.args) };
    case 'lambda':
      return { ...core, body: one(core.body) };
    case 'tuple':
    case 'set':
      return { ...core, elements: all(core.elements) };
    case 'product':
      return { ...core, factors: all(core.factors) };
    case 'setFilter':
    case 'choose':
      return { ...core, set: one(core.set), predicate: one(core.predicate) };
    case 'setMap':
    case 'function':
    case 'quantifier':
      return { ...core, bounds: mapBounds(core.bounds, replace), body: one(core.body) };
    case 'functionApplication':
      return { ...core, function: one(core.function), args: all(core.args) };
    case 'functionSet':
      return { ...core, domain: one(core.domain), range: one(core.range) };
    case 'record':
    case 'recordSet':
      return { ...core, fields: core.fields.map(({ name, value }) => ({ name, value: one(value) })) };
    case 'except':
      return {
        ...core,
        base: one(core.base),
        updates: core.updates.map(({ path, value }) => ({ path: all(path), value: one(value) })),
      };
    case 'field':
      return { ...core, record: one(core.record) };
    case 'if':
      return { ...core, condition: one(core.condition), then: one(core.then), else: one(core.else) };
    case 'case':
      return {
        ...core,
        arms: core.arms.map(({ condition, value }) => ({ condition: one(condition), value: one(value) })),
        other: core.other === undefined ? undefined : one(core.other),
      };
    case 'let':
      return {
        ...core,
        definitions: core.definitions.map((definition) => mapDefinition(definition, replace)),
        body: one(core.body),
      };
    case 'action':
    case 'fairness':
      return { ...core, action: one(core.action), subscript: one(core.subscript) };
  }
}

/** The operands of an expression, including operator arguments, in source order. */
export function coreChildren(core: CoreArgument): readonly CoreArgument[] {
  switch (core.kind) {
    case 'name':
    case 'integer':
    case 'string':
    case 'boolean':
    case 'temporary':
      return none;
    case 'apply':
    case 'primitive':
      return core.args;
    case 'field':
      return [core.record];
    case 'functionApplication':
      return [core.function, ...core.args];
    case 'tuple':
    case 'set':
      return core.elements;
    case 'record':
      return core.fields.map(({ value }) => value);
    case 'if':
      return [core.condition, core.then, core.else];
    default:
      return copiedChildren(core);
  }
}

const none: readonly CoreArgument[] = [];

/** The rarer kinds can afford a copy. */
function copiedChildren(core: CoreArgument): readonly CoreArgument[] {
  const children: CoreArgument[] = [];
  mapChildren(core, (child) => {
    children.push(child);
    return child;
  });
  return children;
}

/** True if `test` holds for the expression or any subexpression. */
export function anyCore(core: CoreArgument, test: (node: CoreArgument) => boolean): boolean {
  if (test(core)) return true;
  const children = coreChildren(core);
  for (let index = 0; index < children.length; index += 1)
    if (anyCore(children[index] as CoreArgument, test)) return true;
  return false;
}

/** The first result that `find` has for the expression or a subexpression, outer ones first. */
export function findInCore<T>(
  core: CoreArgument,
  find: (node: CoreArgument) => T | undefined,
): T | undefined {
  let found: T | undefined;
  anyCore(core, (node) => (found = find(node)) !== undefined);
  return found;
}

/** The expressions and all their subexpressions, outer ones first. */
export function coreNodes(
  cores: readonly CoreArgument[],
  found: CoreArgument[] = [],
): readonly CoreArgument[] {
  for (let index = 0; index < cores.length; index += 1) {
    const core = cores[index] as CoreArgument;
    found.push(core);
    coreNodes(coreChildren(core), found);
  }
  return found;
}
