/**
 * Resolving flattens all modules into one list of definitions. But a configuration can override a name, and TLC's rules
 * for that depend on how each module came by the name (`compiler/configure/override-rules.ts`). The outline keeps
 * that structure.
 */
import type { Span } from '../source/index.ts';
import type { Module } from '../syntax/index.ts';
import type { DefinitionSymbol, Symbol } from './symbols.ts';

/** The statement that brings a name into a module. A named instance brings its own name. */
export interface Import {
  readonly from: string;
  readonly by: 'extends' | 'instance' | 'local instance' | 'named instance';
}

export interface ModuleOutline {
  readonly span: Span;
  readonly imported: ReadonlyMap<string, Import>;
  /** The translation in the file, if the module's algorithm was read instead. */
  readonly skippedTranslation: Span | undefined;
}

/** A constant or variable for which an instance substitutes something else. */
export interface Rebinding {
  /** The start of the names of the instance's definitions, such as `I!`. */
  readonly prefix: string;
  readonly declaration: Span;
}

/** A constant of an instance whose substitute is a bare name, as in `WITH S <- Nat`. Its uses have the symbol `inner`. */
export interface Alias {
  readonly inner: Symbol;
  readonly outer: Symbol;
  readonly name: string;
  readonly at: Span;
}

/** The module structure of a spec. */
export interface Outline {
  readonly modules: ReadonlyMap<string, ModuleOutline>;
  /** The names in scope at the end of the root module. */
  readonly visible: ReadonlyMap<string, Symbol>;
  /** The modules that declare or inherit constants or variables. */
  readonly parameterised: ReadonlySet<string>;
  /** The imported modules, each after those that it imports. */
  readonly importOrder: readonly string[];
  readonly rebindings: readonly Rebinding[];
  readonly aliases: readonly Alias[];
  /** The definitions of built-in modules, each with the name of its module. */
  readonly libraries: ReadonlyMap<DefinitionSymbol, string>;
  /** The name of each of the spec's assumptions, if it has one. */
  readonly assumptionNames: readonly (string | undefined)[];
}

export class OutlineBuilder implements Outline {
  readonly modules = new Map<string, ModuleOutline & { imported: Map<string, Import> }>();
  readonly visible = new Map<string, Symbol>();
  readonly rebindings: Rebinding[] = [];
  readonly libraries = new Map<DefinitionSymbol, string>();
  readonly assumptionNames: (string | undefined)[] = [];
  readonly importOrder: string[] = [];
  readonly aliases: Alias[] = [];
  readonly parameterised = new Set<string>();

  enter({ name, span, units, translation }: Module): void {
    const skippedTranslation = units.some(({ kind }) => kind === 'algorithmUnit') ? translation : undefined;
    if (units.some(({ kind }) => kind === 'constants' || kind === 'variables' || kind === 'algorithmUnit'))
      this.parameterised.add(name.text);
    if (this.modules.has(name.text) && skippedTranslation === undefined) return;
    this.modules.set(name.text, { span, imported: new Map(), skippedTranslation });
  }

  /** Records that a module imports these names. Only the first import of each name counts. */
  import(to: Module, from: string, names: Iterable<string>, by: Import['by']): void {
    const imported = this.modules.get(to.name.text)?.imported;
    const theirs = this.modules.get(from)?.imported;
    // SANY does not pass on a name that a LOCAL instance has brought in first.
    for (const name of names) {
      const isLocalThere = by !== 'named instance' && theirs?.get(name)?.by === 'local instance';
      if (imported?.has(name) === false && !isLocalThere) imported.set(name, { from, by });
    }
    if (by === 'extends' && this.parameterised.has(from)) this.parameterised.add(to.name.text);
    if (!this.importOrder.includes(from)) this.importOrder.push(from);
  }
}
