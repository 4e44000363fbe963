/**
 * The state that all parts of the resolver share during one run: the bindings so far, and the diagnostics.
 *
 * The resolver never stops at an error. It reports it here, leaves that name unbound, and continues.
 */
import { fewSearches } from '../diagnostics/index.ts';
import type { Diagnostic, RelatedSpan } from '../diagnostics/index.ts';
import type { Span } from '../source/index.ts';
import type { Allowance, AnnotationComment, InstanceDefinition, Module, Name } from '../syntax/index.ts';
import type { NameObserver } from './observer.ts';
import type { Bindings, InstanceSubstitution, MacroOperators } from './resolved-spec.ts';
import type { Scope, Slot } from './scope.ts';
import type { DefinitionSymbol, OperatorDefinitionSymbol, Symbol } from './symbols.ts';

/** The first six fields become the `Bindings`, which explain them. */
export class Resolution {
  readonly references = new Map<object, Symbol>();
  readonly declarations = new Map<Name, Symbol>();
  readonly letInstances = new Map<InstanceDefinition, readonly DefinitionSymbol[]>();
  readonly derived = new Map<DefinitionSymbol['definition'], OperatorDefinitionSymbol[]>();
  readonly substitutions: InstanceSubstitution[] = [];
  readonly macroOperators = new Map<Name, MacroOperators>();
  readonly diagnostics: Diagnostic[] = [];
  /** The `mpcal-ts-allow` comments of the loaded modules, without those of the root module. */
  readonly allowances: Allowance[] = [];
  /** The annotation comments of the same modules. */
  readonly annotations: AnnotationComment[] = [];
  /** Finds the candidate that a misspelt word most likely means. It is slow, so it gives up after many errors. */
  readonly closest = fewSearches();
  readonly observer: NameObserver | undefined;
  /** The module whose units are being resolved. */
  module: Module | undefined;

  constructor(observer?: NameObserver) {
    this.observer = observer;
  }

  /** Looks up a name that the text mentions or implies at `span`, and tells the observer. Reports nothing. */
  find(text: string, span: Span, scope: Scope): Slot | undefined {
    const slot = scope.find(text);
    this.observer?.used(text, span, slot, () => scope.usable());
    return slot;
  }

  bindings(): Bindings {
    const { references, declarations, letInstances, derived, substitutions, macroOperators } = this;
    return { references, declarations, letInstances, derived, substitutions, macroOperators };
  }

  report(...diagnostics: readonly Diagnostic[]): void {
    this.diagnostics.push(...diagnostics);
  }

  /** Runs `resolve`, keeping its bindings but discarding its diagnostics. */
  silently<T>(resolve: () => T): T {
    const before = this.diagnostics.length;
    const result = resolve();
    this.diagnostics.length = before;
    return result;
  }

  /** Adds a related span to the diagnostics from index `before` on that lie in `region`. */
  relate(before: number, region: Span, place: RelatedSpan): void {
    for (let index = before; index < this.diagnostics.length; index++) {
      const diagnostic = this.diagnostics[index];
      if (diagnostic === undefined || diagnostic.span.source !== region.source) continue;
      if (diagnostic.span.start < region.start || diagnostic.span.end > region.end) continue;
      this.diagnostics[index] = { ...diagnostic, related: [...diagnostic.related, place] };
    }
  }
}
