import { errorAt, fewSearches, insertAfter, nameHint, relatedAt, warningAt } from '../diagnostics/index.ts';
import type { Diagnostic, Fix, RelatedSpan } from '../diagnostics/index.ts';
import { spanText, startsIn } from '../source/index.ts';
import type { Span } from '../source/index.ts';
import type { Allowance, AnnotationComment, InstanceDefinition, Module, Name } from '../syntax/index.ts';
import { usedTooEarly } from './forward-references.ts';
import type { NameObserver } from './observer.ts';
import type { Entry, Scope, Slot } from './scope.ts';
import { catalogueRow, libraryModuleWith, modulesThatDefine, standardModule } from './standard-modules.ts';
import type {
  Bindings,
  DefinitionSymbol,
  InstanceSubstitution,
  MacroOperators,
  OperatorDefinitionSymbol,
  Symbol,
} from './symbols.ts';

/** Collects the resolver's bindings and diagnostics. */
export class Findings {
  readonly references = new Map<object, Symbol>();
  readonly declarations = new Map<Name, Symbol>();
  readonly letInstances = new Map<InstanceDefinition, readonly DefinitionSymbol[]>();
  readonly derived = new Map<DefinitionSymbol['definition'], OperatorDefinitionSymbol[]>();
  readonly substitutions: InstanceSubstitution[] = [];
  readonly macroOperators = new Map<Name, MacroOperators>();
  readonly diagnostics: Diagnostic[] = [];
  /** Those of the loaded modules, without the root's. */
  readonly allowances: Allowance[] = [];
  readonly annotations: AnnotationComment[] = [];
  /** The candidate that a misspelt word most likely means. */
  readonly closest = fewSearches();
  readonly observer: NameObserver | undefined;
  /** The module whose units are being resolved. */
  module: Module | undefined;

  constructor(observer?: NameObserver) {
    this.observer = observer;
  }

  /** Looks up a name that the text mentions or implies at `span`. */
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

export function isSymbol(entry: Entry): entry is Symbol {
  return entry.kind !== 'instance' && entry.kind !== 'hidden' && entry.kind !== 'special';
}

/**
 * Looks up a name. Reports it and returns undefined if it is unknown (MP201) or hidden (MP209). A name that may come
 * from a missing module is not reported.
 */
export function findForUse(text: string, span: Span, scope: Scope, findings: Findings): Slot | undefined {
  const slot = findings.find(text, span, scope);
  if (slot === undefined) {
    if (!scope.isIncomplete()) findings.report(unknownName(text, span, scope, findings));
    return undefined;
  }
  const { entry } = slot;
  if (entry.kind === 'hidden') {
    findings.report(
      errorAt('MP209', span, entry.message, {
        related: relatedAt(entry.span, 'declared here'),
        ...(entry.hint === undefined ? {} : { hint: entry.hint }),
      }),
    );
    return undefined;
  }
  return slot;
}

function unknownName(text: string, span: Span, scope: Scope, findings: Findings): Diagnostic {
  // The search walks the module, so only the first errors get it.
  const early = findings.diagnostics.length < 10 ? usedTooEarly(text, span, findings.module) : undefined;
  if (early !== undefined) return early;
  const what = text === '-.' ? 'Unary minus' : text;
  const modules = modulesThatDefine(text);
  const [module] = modules;
  if (module !== undefined) {
    const choice = modules.length > 1 ? modules.slice(0, 3).join(' or ') : module;
    return errorAt('MP201', span, `${what} is not defined.`, {
      hint: `Add ${choice} to EXTENDS.`,
      fix: extending(module, findings.module, span),
    });
  }
  const near = findings.closest(text, () => scope.names());
  const library = libraryModuleWith(text);
  if (near === undefined && library !== undefined)
    return errorAt('MP201', span, `${what} is not defined.`, {
      hint: `Define it, or add ${library} to EXTENDS.`,
      fix: extending(library, findings.module, span),
    });
  const otherwise =
    text === 'Done'
      ? 'Write "Done" in quotes. Labels are strings.'
      : 'Define or declare it above, or add the module that defines it to EXTENDS.';
  return errorAt('MP201', span, `${what} is not defined.`, nameHint(near, otherwise));
}

/** Adds a module to the EXTENDS of the module that contains `use`. */
export function extending(added: string, module: Module | undefined, use: Span): Fix | undefined {
  if (module === undefined || !startsIn(use, module.span)) return undefined;
  const title = `Add ${added} to EXTENDS`;
  const last = module.extends.findLast(({ text, span }) => spanText(span) === text);
  if (last !== undefined) return insertAfter(last.span, `, ${added}`, title);
  const { source, end } = module.name.span;
  const dashes = /^\s*-+/.exec(source.text.slice(end))?.[0].length ?? 0;
  const lineEnd = source.text.includes('\r\n') ? '\r\n' : '\n';
  return insertAfter({ ...use, end: end + dashes }, `${lineEnd}EXTENDS ${added}`, title);
}

/**
 * Declares a name. As in SANY, shadowing is an error (MP203), unless the outer name is shadowable or the new one is
 * fresh. A duplicate in the same scope is always an error.
 */
export function declare(
  name: Name,
  symbol: Entry,
  scope: Scope,
  findings: Findings,
  options: { readonly shadowable?: boolean; readonly hides?: boolean; readonly instanceParams?: number } = {},
): void {
  const clash = clashOf(name.text, scope, options.hides ?? false);
  if (clash !== undefined && clash !== symbol) findings.report(definedTwice(name, clash));
  else if (options.hides !== true) warnOfTranslation(name, scope, findings);
  scope.define(name.text, symbol, options);
  findings.observer?.declared(name, symbol);
  if (isSymbol(symbol)) findings.declarations.set(name, symbol);
}

/** Warns if the translation of plain PlusCal defines this name for a process, label or procedure. */
function warnOfTranslation(name: Name, scope: Scope, findings: Findings): void {
  const translates = scope.find(name.text)?.translates;
  if (translates === undefined) return;
  findings.report(
    warningAt(
      'MP908',
      name.span,
      `The translation of the algorithm defines ${name.text}, so SANY rejects the name here.`,
      { related: [{ span: translates, message: 'generated from this' }], hint: 'Choose another name.' },
    ),
  );
}

function clashOf(text: string, scope: Scope, hides: boolean): Entry | undefined {
  const own = scope.own(text);
  if (own !== undefined && own.entry.kind !== 'hidden' && !own.shadowable) return own.entry;
  if (hides || scope.fresh) return undefined;
  const outer = scope.parent?.find(text);
  if (outer === undefined || outer.shadowable || outer.entry.kind === 'hidden') return undefined;
  return outer.entry;
}

/** Builds an MP203 diagnostic that points to both definitions. */
export function definedTwice(name: Name, earlier: Entry): Diagnostic {
  const module = earlier.kind === 'standard' ? earlier.module : undefined;
  const where =
    module !== undefined
      ? `: module ${module} defines it`
      : earlier.kind === 'translation'
        ? ': the translation of the algorithm defines it'
        : '';
  return errorAt('MP203', name.span, `${name.text} is already defined${where}.`, {
    related: relatedAt(earlier.span, 'defined here'),
    hint: 'Choose another name.',
  });
}

/** The number of arguments that a symbol takes. */
export function arityOf(symbol: Symbol): number {
  switch (symbol.kind) {
    case 'constant':
    case 'standard':
    case 'parameter':
    case 'translation':
      return symbol.arity;
    case 'operator':
      return symbol.params.length;
    case 'function':
    case 'bound':
    case 'variable':
    case 'archetypeParameter':
    case 'self':
      return 0;
  }
}

/** The arity each argument of a symbol must have (0: a value). */
export function parameterAritiesOf(symbol: Symbol): readonly number[] {
  if (symbol.kind === 'operator') return symbol.params.map((param) => param.arity);
  if (symbol.kind === 'standard') {
    const { module, name, isFormer } = symbol;
    return (
      (isFormer ? catalogueRow(module, name)?.former?.params : standardModule(module)?.operators[name]) ?? []
    );
  }
  return new Array<number>(arityOf(symbol)).fill(0);
}

/** Describes a symbol in the user's terms. */
export function describe(symbol: Symbol): string {
  switch (symbol.kind) {
    case 'constant':
      return `constant ${symbol.name}`;
    case 'operator':
    case 'standard':
    case 'translation':
      return `operator ${symbol.name}`;
    case 'function':
      return `function ${symbol.name}`;
    case 'parameter':
    case 'archetypeParameter':
      return `parameter ${symbol.name}`;
    case 'variable':
      return `variable ${symbol.name}`;
    case 'bound':
    case 'self':
      return symbol.name;
  }
}
