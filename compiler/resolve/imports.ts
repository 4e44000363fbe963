/**
 * Decides what happens when EXTENDS or INSTANCE brings in a name that is already in scope.
 *
 * As in SANY, two modules may define the same name if the arities agree, and the first definition wins. Any other clash
 * is an error.
 *
 * The built-in community modules are an exception. They exist in many versions, and ours may define a name that the
 * spec's author never saw. A clash with such a name is never an error, and `replaces` picks the winner.
 */
import { isSamePlace } from '../source/index.ts';
import type { Name } from '../syntax/index.ts';
import { arityOf, parameterAritiesOf } from './arity.ts';
import { isOfLibrary } from './module-loader.ts';
import { definedTwice } from './names.ts';
import type { Resolution } from './resolution.ts';
import { isSymbol } from './scope.ts';
import type { Scope, Slot } from './scope.ts';

/** The names that a module provides when it is extended or instantiated. */
export type Exports = Map<string, Slot>;

/** Adds imported names to a scope and to the `exports` of its module. Reports clashes at the module name `at`. */
export function mergeImports(
  slots: Exports,
  at: Name,
  scope: Scope,
  exports: Exports,
  resolution: Resolution,
): void {
  for (const [name, slot] of slots) {
    const existing = scope.find(name);
    if (existing === undefined || replaces(slot, existing)) {
      scope.import(name, slot);
      exports.set(name, slot);
    } else if (slot.origin !== undefined) exports.set(name, exports.get(name) ?? slot);
    else if (existing.entry === slot.entry || sameArity(existing, slot) || isSameDeclaration(existing, slot))
      exports.set(name, existing);
    else resolution.report(definedTwice({ kind: 'name', text: name, span: at.span }, existing.entry));
  }
}

/** Marks the definitions that a built-in community module has gathered so far. A spec may reuse their names. */
export function markOrigin(scope: Scope, exports: Exports, origin: NonNullable<Slot['origin']>): void {
  for (const [name, slot] of exports) {
    if (slot.entry.kind === 'variable' || (origin === 'library' && slot.origin !== undefined)) continue;
    const marked: Slot = { ...slot, shadowable: true, origin };
    scope.import(name, marked);
    exports.set(name, marked);
  }
}

/**
 * True if an imported name takes the place of one in scope. A built-in community module's name gives way to the user's,
 * except where SANY would accept both and keep the first.
 */
function replaces(slot: Slot, existing: Slot): boolean {
  if (existing.origin === undefined) return existing.shadowable || existing.entry.kind === 'hidden';
  if (existing.origin === 'passedOn') return slot.origin !== 'passedOn';
  const parameters = ({ entry }: Slot): string | false => isSymbol(entry) && parameterAritiesOf(entry).join();
  const isDefinition = ['operator', 'function'].includes(slot.entry.kind);
  const hasSameParameters =
    isDefinition && existing.entry !== slot.entry && parameters(existing) === parameters(slot);
  // Resources always gives way, because it gains names in new versions and TLC does not know it.
  const source = existing.entry.span?.source;
  const isOfResources = source?.name === 'Resources.tla' && isOfLibrary(source);
  return slot.origin === undefined && (!hasSameParameters || isOfResources);
}

/** True if two slots stem from the same text, such as two copies of one definition. */
export function isSameDeclaration(a: Slot, b: Slot): boolean {
  const place = a.declared ?? a.entry.span;
  return place !== undefined && isSamePlace(b.declared ?? b.entry.span, place);
}

function sameArity(a: Slot, b: Slot): boolean {
  if (!isSymbol(a.entry) || !isSymbol(b.entry)) return false;
  return arityOf(a.entry) - a.instanceParams === arityOf(b.entry) - b.instanceParams;
}
