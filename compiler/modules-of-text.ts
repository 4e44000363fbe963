import type { Source, Span } from './source/index.ts';
import { parseModule } from './syntax/index.ts';
import type { Module } from './syntax/index.ts';

/** Finds the module that contains a span: the file's own module, or a nested one. */
export class ModulesOfText {
  readonly #nested = new Map<Source, readonly Module[]>();

  at({ source, start }: Span): string {
    const nested = this.#nested.get(source) ?? nestedIn(source);
    this.#nested.set(source, nested);
    // The innermost comes last.
    const module = nested.findLast(({ span }) => span.start <= start && start < span.end);
    return module?.name.text ?? source.name.replace(/^.*[\\/]/, '').replace(/\.\w+$/, '');
  }
}

/** The nested modules of a file, outermost first. Most files have none, and are not parsed again. */
function nestedIn(source: Source): readonly Module[] {
  if ((source.text.match(/\bMODULE\b/g) ?? []).length < 2) return [];
  const modulesIn = ({ units }: Module): readonly Module[] =>
    units.flatMap((unit) => (unit.kind === 'nestedModule' ? [unit.module, ...modulesIn(unit.module)] : []));
  return modulesIn(parseModule(source).value);
}
