/**
 * A spec that forgets `EXTENDS Resources` lacks its macros, its operators and the standard modules that it extends. One
 * mistake should give one error, and not a hint for each of those modules.
 */
import type { Diagnostic } from './diagnostics/index.ts';
import { extending, libraryModuleWith } from './resolve/index.ts';
import { spanText } from './source/index.ts';
import type { Module } from './syntax/index.ts';

/**
 * Keeps the first error about a mapping macro of a library, and drops those that extending the library would also end.
 * @param diagnose Gives the diagnostics of another form of the module.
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
  // A file of the user's hides the library.
  if (remains(first)) return diagnostics;
  const fix = extending(library, module, first.span);
  return [{ ...first, ...(fix && { fix }) }, ...diagnostics.filter(remains)];
}
