/**
 * The rules for declaring a name and for using one, with their errors.
 *
 * Unlike most languages, TLA+ forbids shadowing:
 *
 *     x == 1
 *     P == \A x \in S : x > 0      MP203: x is already defined
 *
 * `declare` enforces that as SANY does, with the exceptions that slots and scopes ask for. `findForUse` reports unknown
 * names, and looks for the cause: a later definition, a missing EXTENDS, or a misspelling.
 */
import { errorAt, insertAfter, nameHint, relatedAt, warningAt } from '../diagnostics/index.ts';
import type { Diagnostic, Fix } from '../diagnostics/index.ts';
import { spanText, startsIn } from '../source/index.ts';
import type { Span } from '../source/index.ts';
import type { Module, Name } from '../syntax/index.ts';
import { forwardReference } from './forward-references.ts';
import type { Resolution } from './resolution.ts';
import { isSymbol } from './scope.ts';
import type { Entry, Scope, Slot } from './scope.ts';
import { libraryModuleWith, modulesThatDefine } from './standard-modules.ts';

/**
 * Looks up a name. Reports it and returns undefined if it is unknown (MP201) or hidden (MP209). A name that may come
 * from a missing module is not reported.
 */
export function findForUse(text: string, span: Span, scope: Scope, resolution: Resolution): Slot | undefined {
  const slot = resolution.find(text, span, scope);
  if (slot === undefined) {
    if (!scope.isIncomplete()) resolution.report(unknownName(text, span, scope, resolution));
    return undefined;
  }
  const { entry } = slot;
  if (entry.kind === 'hidden') {
    resolution.report(
      errorAt('MP209', span, entry.message, {
        related: relatedAt(entry.span, 'declared here'),
        ...(entry.hint === undefined ? {} : { hint: entry.hint }),
      }),
    );
    return undefined;
  }
  return slot;
}

function unknownName(text: string, span: Span, scope: Scope, resolution: Resolution): Diagnostic {
  // This search walks the whole module, so it runs only for the first few errors.
  const early =
    resolution.diagnostics.length < 10 ? forwardReference(text, span, resolution.module) : undefined;
  if (early !== undefined) return early;
  const what = text === '-.' ? 'Unary minus' : text;
  const modules = modulesThatDefine(text);
  const [module] = modules;
  if (module !== undefined) {
    const choice = modules.length > 1 ? modules.slice(0, 3).join(' or ') : module;
    return errorAt('MP201', span, `${what} is not defined.`, {
      hint: `Add ${choice} to EXTENDS.`,
      fix: extendsFix(module, resolution.module, span),
    });
  }
  const near = resolution.closest(text, () => scope.names());
  const library = libraryModuleWith(text);
  if (near === undefined && library !== undefined)
    return errorAt('MP201', span, `${what} is not defined.`, {
      hint: `Define it, or add ${library} to EXTENDS.`,
      fix: extendsFix(library, resolution.module, span),
    });
  const otherwise =
    text === 'Done'
      ? 'Write "Done" in quotes. Labels are strings.'
      : 'Define or declare it above, or add the module that defines it to EXTENDS.';
  return errorAt('MP201', span, `${what} is not defined.`, nameHint(near, otherwise));
}

/** The fix that adds a module to the EXTENDS of `module`. Undefined if `use` is not in that module. */
export function extendsFix(added: string, module: Module | undefined, use: Span): Fix | undefined {
  if (module === undefined || !startsIn(use, module.span)) return undefined;
  const title = `Add ${added} to EXTENDS`;
  // Skip an entry that the parser has made up, such as Resources for its copied definitions.
  const last = module.extends.findLast(({ text, span }) => spanText(span) === text);
  if (last !== undefined) return insertAfter(last.span, `, ${added}`, title);
  const { source, end } = module.name.span;
  const dashes = /^\s*-+/.exec(source.text.slice(end))?.[0].length ?? 0;
  const lineEnd = source.text.includes('\r\n') ? '\r\n' : '\n';
  return insertAfter({ ...use, end: end + dashes }, `${lineEnd}EXTENDS ${added}`, title);
}

/**
 * Declares a name, and reports a clash (MP203). A name that is not shadowable can never be declared again in the same
 * scope. It can be shadowed only from a fresh scope, or with the option `hides`.
 */
export function declare(
  name: Name,
  symbol: Entry,
  scope: Scope,
  resolution: Resolution,
  options: { readonly shadowable?: boolean; readonly hides?: boolean; readonly instanceParams?: number } = {},
): void {
  const clash = clashOf(name.text, scope, options.hides ?? false);
  if (clash !== undefined && clash !== symbol) resolution.report(definedTwice(name, clash));
  else if (options.hides !== true) warnOfTranslation(name, scope, resolution);
  scope.define(name.text, symbol, options);
  resolution.observer?.declared(name, symbol);
  if (isSymbol(symbol)) resolution.declarations.set(name, symbol);
}

/** Warns if the translation of plain PlusCal defines this name for a process, label or procedure. */
function warnOfTranslation(name: Name, scope: Scope, resolution: Resolution): void {
  const translates = scope.find(name.text)?.translates;
  if (translates === undefined) return;
  resolution.report(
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
  let where = '';
  if (earlier.kind === 'standard') where = `: module ${earlier.module} defines it`;
  if (earlier.kind === 'translation') where = ': the translation of the algorithm defines it';
  return errorAt('MP203', name.span, `${name.text} is already defined${where}.`, {
    related: relatedAt(earlier.span, 'defined here'),
    hint: 'Choose another name.',
  });
}
