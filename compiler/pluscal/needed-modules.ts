/**
 * The output of pcal.trans uses operators that the spec may not import: `assert` needs the module TLC, and procedures
 * need Sequences. Our own tools do not, so a valid spec can lack them. This finds the missing modules and adds them to
 * EXTENDS.
 */
import { algorithmOf } from '../print/index.ts';
import { modulesNeededBy, standardModules, yieldsToFile } from '../resolve/index.ts';
import type { FindModule, NeededModule } from '../resolve/index.ts';
import { Source, spanText } from '../source/index.ts';
import { parseModule } from '../syntax/index.ts';
import type { Module } from '../syntax/index.ts';

export type { NeededModule };

/** The modules that the TLA+ translation needs and that the spec does not extend, directly or indirectly. */
export function neededModules(text: string, findModule: FindModule): readonly NeededModule[] {
  const module = parseModule(new Source('Spec.tla', text)).value;
  const algorithm = algorithmOf(module);
  // Older versions of the community modules pass on neither TLC nor Sequences.
  const extended = extendedModules(module, findModule, (name) => name === 'Bags');
  if (algorithm === undefined) return [];
  return modulesNeededBy(algorithm).filter(({ name }) => !extended.has(name));
}

/** The modules that a module extends, directly or indirectly. `passesOn` selects the built-in modules to follow. */
export function extendedModules(
  module: Module,
  findModule: FindModule,
  passesOn: (name: string) => boolean = () => true,
): ReadonlySet<string> {
  const extended = new Set(module.extends.map(({ text }) => text));
  // Iterating over a Set includes the elements added meanwhile.
  for (const name of extended) {
    const source = yieldsToFile(name) ? findModule(name) : undefined;
    const builtIn = passesOn(name) ? (standardModules[name]?.extends ?? []) : [];
    const inner = source === undefined ? builtIn : parseModule(source).value.extends.map(({ text }) => text);
    for (const one of inner) extended.add(one);
  }
  return extended;
}

/** Adds modules to the EXTENDS clause in a spec's text. */
export function extendedBy(text: string, modules: readonly Pick<NeededModule, 'name'>[]): string {
  if (modules.length === 0) return text;
  const names = modules.map(({ name }) => name).join(', ');
  const module = parseModule(new Source('Spec.tla', text)).value;
  const last = module.extends.findLast(({ text: name, span }) => spanText(span) === name);
  if (last !== undefined) return inserted(text, last.span.end, `, ${names}`);
  const [dashes = ''] = /^[ \t]*-*/u.exec(text.slice(module.name.span.end)) ?? [];
  return inserted(text, module.name.span.end + dashes.length, `\nEXTENDS ${names}`);
}

function inserted(text: string, index: number, added: string): string {
  return text.slice(0, index) + added + text.slice(index);
}
