/** Records how each module came by its names. TLC's overrides depend on that: see override-rules.ts. */
import type { Span } from '../source/index.ts';
import type { Module } from '../syntax/index.ts';
import type { DefinitionSymbol, Symbol } from './symbols.ts';

/**
 * An unnamed INSTANCE that defines a name anew, as SANY sees it. That happens if it is LOCAL, or if the instantiated
 * module has constants or variables to substitute.
 */
export interface Redefinition {
  readonly module: string;
  readonly substitutes: boolean;
}

export interface ModuleOutline {
  readonly span: Span;
  /** For each imported name, the redefinitions on its way here, the last one first. */
  readonly imported: ReadonlyMap<string, readonly Redefinition[]>;
  /** The translation in the file, if the module's algorithm was read instead. */
  readonly skippedTranslation: Span | undefined;
}

/** A constant or variable for which an instance substitutes something else. */
export interface Rebinding {
  /** The start of the names of the instance's definitions, such as `I!`. */
  readonly prefix: string;
  readonly declaration: Span;
}

/** The module structure of a spec. */
export interface Outline {
  readonly modules: ReadonlyMap<string, ModuleOutline>;
  /** The names in scope at the end of the root module. */
  readonly visible: ReadonlyMap<string, Symbol>;
  readonly rebindings: readonly Rebinding[];
  /** The definitions of built-in modules, with the names of these. */
  readonly libraries: ReadonlyMap<DefinitionSymbol, string>;
}

export class OutlineBuilder implements Outline {
  readonly modules = new Map<string, ModuleOutline & { imported: Map<string, readonly Redefinition[]> }>();
  readonly visible = new Map<string, Symbol>();
  readonly rebindings: Rebinding[] = [];
  readonly libraries = new Map<DefinitionSymbol, string>();
  /** The instantiated modules that have constants or variables. */
  readonly parameterised = new Set<string>();

  enter({ name, span, units, translation }: Module): void {
    const skippedTranslation = units.some(({ kind }) => kind === 'algorithmUnit') ? translation : undefined;
    if (this.modules.has(name.text) && skippedTranslation === undefined) return;
    this.modules.set(name.text, { span, imported: new Map(), skippedTranslation });
  }

  /** The first import of a name counts. */
  import(
    to: Module,
    from: string,
    names: Iterable<string>,
    by: 'extends' | 'instance' | 'local instance',
  ): void {
    const imported = this.modules.get(to.name.text)?.imported;
    const substitutes = by !== 'extends' && this.parameterised.has(from);
    const own = substitutes || by === 'local instance' ? [{ module: to.name.text, substitutes }] : [];
    const earlier = this.modules.get(from)?.imported;
    for (const name of names)
      if (imported?.has(name) === false) imported.set(name, [...own, ...(earlier?.get(name) ?? [])]);
  }
}
