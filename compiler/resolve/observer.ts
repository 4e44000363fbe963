/**
 * An editor asks about a place in the text: what does this name mean, and what could stand here? The bindings cannot
 * answer that, because they are keyed by the nodes of copied trees, and keep no scopes. So an editor listens to the
 * resolver's events, which carry spans and scopes.
 */
import type { Span } from '../source/index.ts';
import type { AnnotationComment, MacroDefinition, Module, Name } from '../syntax/index.ts';
import type { AnnotationTarget } from './resolved-spec.ts';
import type { Entry, Scope, Slot } from './scope.ts';

/**
 * Text that is copied, as in macros and instances, causes one event for each copy. A scope grows after the event, so
 * read it during the event to get the names that are visible there.
 */
export interface NameObserver {
  /** The resolver begins a module, whose names will be added to `scope`. */
  entered(module: Module, scope: Scope): void;
  declared(name: Name, entry: Entry): void;
  /**
   * `slot` is undefined for an unknown name, and `candidates` lists the names that could stand in its place. If `span`
   * has another text, the name is implied there: INSTANCE without WITH implies the constants of its module.
   */
  used(text: string, span: Span, slot: Slot | undefined, candidates: () => Iterable<NamedSlot>): void;
  annotated(comment: AnnotationComment, target: AnnotationTarget): void;
  /** The resolver passes over text that did not parse. */
  skipped(span: Span, scope: Scope): void;
  /** The resolver binds the names of a macro only where it is called. `scope` is that of its definition. */
  deferred(macro: MacroDefinition, scope: Scope): void;
}

export type NamedSlot = readonly [name: string, slot: Slot];
