/**
 * Reports a forgotten `EXTENDS Resources` as one error.
 *
 * Without that line, a spec lacks the library's macros, its operators, and the standard modules that it extends. Each
 * would get an error and a hint of its own. So if an unknown mapping macro belongs to a library, the module is checked
 * again as if it extended that library. The errors that disappear were follow-on errors.
 */
import type { Diagnostic } from '../diagnostics/index.ts';
import { extendsFix, libraryModuleWith } from '../resolve/index.ts';
import { spanText } from '../source/index.ts';
import type { Module } from '../syntax/index.ts';

/**
 * Keeps the first error about a mapping macro of a library, and drops the others that extending the library would fix.
 * @param diagnose Resolves and analyses a corrected copy of the module.
 */
export function withOneErrorForLibrary(
  diagnostics: readonly Diagnostic[],
  module: Module,
  diagnose: (module: Module) => readonly Diagnostic[],
): readonly Diagnostic[] {
  const libraryOf = ({ code, span }: Diagnostic): string | undefined =>
    code === 'MP702' ? libraryModuleWith(`mapping macro ${spanText(span)}`) : undefined;
  const first = diagnostics.find((one) => libraryOf(one) !== undefined);
  if (first === undefined) return diagnostics;
  const library = libraryOf(first) as string;
  const name = { kind: 'name', text: library, span: first.span } as const;
  const remaining = diagnose({ ...module, extends: [...module.extends, name] });
  const remains = ({ code, span }: Diagnostic): boolean =>
    remaining.some(
      (one) => one.code === code && one.span.source === span.source && one.span.start === span.start,
    );
  // The library did not help, because a file of the user's with the same name hides it.
  if (remains(first)) return diagnostics;
  const fix = extendsFix(library, module, first.span);
  return [{ ...first, ...(fix && { fix }) }, ...diagnostics.filter(remains)];
}
