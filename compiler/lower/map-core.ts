/**
 * Walks and rewrites core expressions, so that a pass needs cases only for the nodes that interest it.
 *
 * `mapChildren` is the one place that knows the operands of every kind of node, and the rest is built on it. This
 * replaces each `self` with an id, and leaves everything else as it is:
 *
 *     mapCore(core, (node) => (node.kind === 'name' && node.symbol.kind === 'self' ? id : undefined));
 *
 * Every analysis of the compiler runs through these functions, many times for each definition. That is why they use
 * indexed loops, and why `coreChildren` repeats the common kinds.
 */
import type {
  Core,
  CoreArgument,
  CoreBound,
  CoreCase,
  CoreDefinition,
  CoreRecord,
  CoreUpdate,
} from './core.ts';

/** Returns a replacement for an expression, or undefined to keep it and visit its children. */
export type Replace = (core: CoreArgument) => CoreArgument | undefined;

/** Applies `replace` from the outside in. Parts in which nothing is replaced are shared, not copied. */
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
  const bounded =
    definition.kind === 'operator' ? definition : withEach(definition, 'bounds', mapBound, replace);
  return withOne(bounded, 'body', replace);
}

/** Applies `replace` within each operand, in source order. */
export function mapChildren(core: CoreArgument, replace: Replace): CoreArgument {
  switch (core.kind) {
    case 'name':
    case 'integer':
    case 'decimal':
    case 'string':
    case 'boolean':
    case 'builtinSet':
    case 'temporary':
    case 'special':
    case 'atSign':
    case 'unbounded':
    case 'operatorReference':
      return core;
    case 'apply':
      return withEach(core, 'args', mapArgument, replace);
    case 'primitive':
      return withEach(core, 'args', mapCore, replace);
    case 'nestedRead':
      return withEach(core, 'indices', mapCore, replace);
    case 'lambda':
      return withOne(core, 'body', replace);
    case 'tuple':
    case 'set':
      return withEach(core, 'elements', mapCore, replace);
    case 'product':
      return withEach(core, 'factors', mapCore, replace);
    case 'setFilter':
    case 'choose':
      return withOne(withOne(core, 'set', replace), 'predicate', replace);
    case 'setMap':
    case 'function':
    case 'quantifier':
      return withOne(withEach(core, 'bounds', mapBound, replace), 'body', replace);
    case 'functionApplication':
      return withEach(withOne(core, 'function', replace), 'args', mapCore, replace);
    case 'functionSet':
      return withOne(withOne(core, 'domain', replace), 'range', replace);
    case 'record':
    case 'recordSet':
      return withEach(core, 'fields', mapField, replace);
    case 'except':
      return withEach(withOne(core, 'base', replace), 'updates', mapUpdate, replace);
    case 'field':
      return withOne(core, 'record', replace);
    case 'if':
      return withOne(withOne(withOne(core, 'condition', replace), 'then', replace), 'else', replace);
    case 'case':
      return withOne(withEach(core, 'arms', mapArm, replace), 'other', replace);
    case 'let':
      return withOne(withEach(core, 'definitions', mapDefinition, replace), 'body', replace);
    case 'action':
    case 'fairness':
      return withOne(withOne(core, 'action', replace), 'subscript', replace);
  }
}

type Mapping<Part> = (part: Part, replace: Replace) => Part;

const mapBound: Mapping<CoreBound> = (bound, replace) => withOne(bound, 'set', replace);
const mapField: Mapping<CoreRecord['fields'][number]> = (field, replace) => withOne(field, 'value', replace);
const mapUpdate: Mapping<CoreUpdate> = (update, replace) =>
  withOne(withEach(update, 'path', mapCore, replace), 'value', replace);
const mapArm: Mapping<CoreCase['arms'][number]> = (arm, replace) =>
  withOne(withOne(arm, 'condition', replace), 'value', replace);

/** Maps the expression in one field of a node. Returns the node itself if that changes nothing. */
function withOne<Key extends string, Node extends Readonly<Record<Key, Core | undefined>>>(
  node: Node,
  key: Key,
  replace: Replace,
): Node {
  const part = node[key];
  const mapped = part && mapCore(part, replace);
  return mapped === part ? node : withField(node, key, mapped);
}

/** Like `withOne`, for a field that holds a list. */
function withEach<Key extends string, Part, Node extends Readonly<Record<Key, readonly Part[]>>>(
  node: Node,
  key: Key,
  map: Mapping<Part>,
  replace: Replace,
): Node {
  const parts = node[key];
  let changed: Part[] | undefined;
  for (let index = 0; index < parts.length; index += 1) {
    const mapped = map(parts[index] as Part, replace);
    if (mapped === parts[index]) continue;
    changed ??= parts.slice();
    changed[index] = mapped;
  }
  return changed === undefined ? node : withField(node, key, changed);
}

/** Copies a node with one field changed. A spread with a computed key would take several times as long. */
function withField<Node extends object>(node: Node, key: string, value: unknown): Node {
  const copy: Record<string, unknown> = Object.assign({}, node as object as Record<string, unknown>);
  copy[key] = value;
  return copy as Node;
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
      return core.args.length === 1 ? [core.function, core.args[0] as Core] : [core.function, ...core.args];
    case 'tuple':
    case 'set':
      return core.elements;
    case 'record':
      return core.fields.map(({ value }) => value);
    case 'if':
      return [core.condition, core.then, core.else];
    default:
      return collectedChildren(core);
  }
}

const none: readonly CoreArgument[] = [];

function collectedChildren(core: CoreArgument): readonly CoreArgument[] {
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

/** True if the expression itself reads a resource. Most reads become steps of their own, which come before it. */
export function hasNestedRead(core: CoreArgument): boolean {
  return anyCore(core, ({ kind }) => kind === 'nestedRead');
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

const references = new WeakMap<CoreArgument, readonly CoreArgument[]>();

/**
 * The nodes among `coreNodes` that use an operator, a constant or a resource, and the LETs. Many analyses of the same
 * definitions need only these, so the list is cached for each expression.
 */
export function referencesIn(cores: readonly CoreArgument[]): readonly CoreArgument[] {
  if (cores.length === 1) return referencesOf(cores[0] as CoreArgument);
  // flatMap takes several times as long.
  const all: CoreArgument[] = [];
  const add = (node: CoreArgument): number => all.push(node);
  cores.forEach((core) => referencesOf(core).forEach(add));
  return all;
}

function referencesOf(core: CoreArgument): readonly CoreArgument[] {
  let found = references.get(core);
  if (found === undefined) {
    found = addReferences(core, []);
    references.set(core, found);
  }
  return found;
}

function addReferences(core: CoreArgument, found: CoreArgument[]): CoreArgument[] {
  const { kind } = core;
  if (kind === 'name') {
    if (core.symbol.kind === 'constant') found.push(core);
    return found;
  }
  if (kind === 'apply' || kind === 'operatorReference' || kind === 'let' || kind === 'nestedRead')
    found.push(core);
  const children = coreChildren(core);
  for (let index = 0; index < children.length; index += 1)
    addReferences(children[index] as CoreArgument, found);
  return found;
}
