/**
 * Lets TLC read a spec that extends Resources, which is built into our tools and unknown to TLC. The name is removed
 * from the EXTENDS clause, and the module's definitions are copied below that clause, between markers. Our parser reads
 * those markers as `EXTENDS Resources`, so the file still works with both tools.
 */
import { warningAt } from '../diagnostics/index.ts';
import type { Diagnostic } from '../diagnostics/index.ts';
import { resolveSpec, resourcesForTlc, yieldsToFile } from '../resolve/index.ts';
import type { FindModule } from '../resolve/index.ts';
import { Source, spanText } from '../source/index.ts';
import { parseLaterModule, parseModule } from '../syntax/index.ts';
import type { Module, Name } from '../syntax/index.ts';
import { lineEndOf } from './markers.ts';
import { extendedBy, extendedModules } from './needed-modules.ts';

const library = 'Resources';
const begin = '\\* BEGIN RESOURCES TRANSLATION (mpcal-ts reads this as EXTENDS Resources)';
const end = '\\* END RESOURCES TRANSLATION';

/** True if the module itself extends the built-in module, by name or by markers. */
export function extendsResources(module: Module, findModule: FindModule): boolean {
  return (
    module.extends.some(({ text }) => text === library) &&
    (findModule(library) ?? parseLaterModule(module, library)) === undefined
  );
}

/** Writes or renews the copy. Returns the text unchanged if its module does not extend Resources. */
export function withResourcesCopied(text: string, findModule: FindModule): string {
  const parse = (current: string): Module => parseModule(new Source('Spec.tla', current)).value;
  const original = parse(text);
  if (!extendsResources(original, findModule)) return text;
  const newLine = lineEndOf(original.span.source);
  const copy = neededDefinitions(original, findModule)
    .map((definition) => `${definition}\n`.replaceAll('\n', newLine))
    .join('');
  const missing = resourcesForTlc.bases.filter((base) => !original.extends.some((one) => one.text === base));
  let result = extendedBy(
    text,
    missing.map((name) => ({ name })),
  );
  for (let written; (written = parse(result).extends.find(isWrittenLibrary));) {
    const before = result.slice(0, written.span.start);
    const after = result.slice(written.span.end);
    result = /,\s*$/.test(before)
      ? before.replace(/\s*,\s*$/, '') + after
      : before + after.replace(',', '').trimStart();
  }
  const last = (parse(result).extends.at(-1) as Name).span;
  if (parse(result).extends.at(-1)?.text === library)
    return result.slice(0, last.start) + copy + result.slice(last.end);
  const [comment = ''] = /^[ \t]*\\\*.*/.exec(result.slice(last.end)) ?? [];
  const at = last.end + comment.length;
  const rest = result.slice(at).replace(/^[ \t]*(?:\r\n|\n|\r)?/, '');
  return [result.slice(0, at), begin, copy + end, rest].join(newLine);
}

function isWrittenLibrary({ text, span }: Name): boolean {
  return text === library && spanText(span) === library;
}

/** The user's modules that a module extends, directly or indirectly, and that extend Resources themselves. */
function helpersOf(module: Module, findModule: FindModule): readonly Module[] {
  return [...extendedModules(module, findModule)]
    .flatMap((name) => (yieldsToFile(name) ? (findModule(name) ?? []) : []))
    .map((source) => parseModule(source).value)
    .filter((helper) => extendsResources(helper, findModule));
}

/** SANY lets nothing redefine a name, so those of the spec are left out. So is everything if another module has the copy. */
function neededDefinitions(module: Module, findModule: FindModule): readonly string[] {
  if (helpersOf(module, findModule).length > 0) return [];
  const { bindings, algorithm } = resolveSpec(module, { findModule }).value;
  const names = [
    ...bindings.declarations.keys(),
    ...[
      ...(algorithm?.instances ?? []),
      ...(algorithm?.processes ?? []),
      ...(algorithm?.procedures ?? []),
    ].map(({ name }) => name),
  ];
  const taken = new Set(
    names.filter(({ span }) => span.source.name !== `${library}.tla`).map(({ text }) => text),
  );
  return resourcesForTlc.definitions.filter((definition) => !taken.has(/^\w+/.exec(definition)?.[0] ?? ''));
}

/** Warns of extended modules that TLC cannot read yet. */
export function helperWarnings(module: Module, findModule: FindModule): readonly Diagnostic[] {
  return helpersOf(module, findModule).flatMap((helper) =>
    helper.extends.filter(isWrittenLibrary).map(({ span }) =>
      warningAt('MP905', span, `TLC does not have the module ${library}.`, {
        hint: `Run mpcal-ts pluscal on ${helper.name.text}.tla too, which copies the definitions into that file.`,
      }),
    ),
  );
}
