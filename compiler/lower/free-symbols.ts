/**
 * Finds the symbols that an expression uses, and the LET definitions that it needs.
 *
 * An expression can leave its LET only if it takes those definitions along. In `LET i == self + 1 IN net[i]`, the read
 * is hoisted with the index `LET i == self + 1 IN i`. Symbols are compared by identity, so no name can be captured on
 * the way.
 */
import type { Core, CoreArgument, CoreDefinition, DefinitionSymbol, NameSymbol } from './core.ts';
import { definitionChildren } from './core.ts';
import { coreChildren } from './map-core.ts';

/** Every symbol in the expression, including bound ones. */
export function symbolsIn(core: CoreArgument, found = new Set<object>()): ReadonlySet<object> {
  if (core.kind === 'name') found.add(core.symbol);
  else if (core.kind === 'apply') found.add(core.operator);
  else if (core.kind === 'operatorReference' && typeof core.operator !== 'string') found.add(core.operator);
  else if (core.kind === 'nestedRead') found.add(core.parameter);
  for (const child of coreChildren(core)) symbolsIn(child, found);
  return found;
}

function symbolsInDefinition(definition: CoreDefinition): ReadonlySet<object> {
  const found = new Set<object>();
  for (const child of definitionChildren(definition)) symbolsIn(child, found);
  return found;
}

/** The definitions of one LET that have been lowered so far. */
export type LetGroup = readonly CoreDefinition[];

/**
 * Wraps `core` in the LET definitions that it needs, so that it can be hoisted. `groups` lists the enclosing LETs,
 * outermost first.
 */
export function withNeededDefinitions(core: Core, groups: readonly LetGroup[]): Core {
  let result = core;
  for (let position = groups.length - 1; position >= 0; position -= 1) {
    const group = groups[position] ?? [];
    const needed = neededDefinitions(symbolsIn(result), group);
    if (needed.length > 0) result = { kind: 'let', definitions: needed, body: result, span: core.span };
  }
  return result;
}

/** The definitions of a LET that are reachable from the used ones. */
export function neededDefinitions(used: ReadonlySet<object>, group: LetGroup): readonly CoreDefinition[] {
  const needed = new Set<DefinitionSymbol>();
  const pending = group.filter((definition) => used.has(definition.symbol));
  for (let definition = pending.pop(); definition !== undefined; definition = pending.pop()) {
    if (needed.has(definition.symbol)) continue;
    needed.add(definition.symbol);
    const inside = symbolsInDefinition(definition);
    pending.push(...group.filter((other) => inside.has(other.symbol)));
  }
  return group.filter((definition) => needed.has(definition.symbol));
}

/** True if any of `names` occurs in the expression. */
export function mentionsAny(core: Core, names: ReadonlySet<NameSymbol | object>): boolean {
  if (names.size === 0) return false;
  for (const symbol of symbolsIn(core)) if (names.has(symbol)) return true;
  return false;
}
