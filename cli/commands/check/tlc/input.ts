import { copyFileSync, readdirSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import type { Dirent } from 'node:fs';
import type { Source, Span } from '../../../../compiler/index.ts';
import { moduleFolders } from '../../../checking/class-path.ts';
import { readSpec } from '../../../checking/spec-files.ts';
import { InputProblem } from '../../../failures.ts';
import type { Terminal } from '../../../terminal.ts';
import type { CheckRequest } from '../run-check.ts';

/** Writes TLC's input to a folder: the spec as PlusCal, its modules and the configuration. Returns the module's name. */
export async function writeTlcInput(
  folder: string,
  request: CheckRequest,
  terminal: Terminal,
): Promise<string> {
  const texts = await readSpec(request, terminal);
  const path = resolve(terminal.workingDirectory, request.spec);
  const others = request.modulePath.map((each) => resolve(terminal.workingDirectory, each));
  // The spec's folder is copied last, so its modules take precedence.
  for (const source of [...[...others, ...moduleFolders(terminal)].toReversed(), dirname(path)]) {
    for (const { name } of readdirSync(source, { withFileTypes: true }).filter(isModule))
      copyFileSync(join(source, name), join(folder, name));
  }
  const module = basename(path).replace(/\.tla$/, '');
  const spec = await plusCalText(texts);
  const [{ readableConfig }, { parseConfig }, { Source }] = await Promise.all([
    import('./constants.ts'),
    import('../../../../checker/config/index.ts'),
    import('../../../../compiler/index.ts'),
  ]);
  const config = await configText(texts.config, request);
  const { values } = parseConfig(new Source(`${module}.cfg`, config)).value;
  const readable = readableConfig(config, values, spec);
  writeFileSync(join(folder, `${module}.tla`), await withUnits(spec, readable.units));
  writeFileSync(join(folder, `${module}.cfg`), readable.config);
  if (readable.module !== undefined)
    writeFileSync(join(folder, `${readable.module.name}.tla`), readable.module.text);
  return module;
}

function isModule(entry: Dirent): boolean {
  return entry.name.endsWith('.tla') && !entry.isDirectory();
}

async function plusCalText({ source, findModule }: Awaited<ReturnType<typeof readSpec>>): Promise<string> {
  const [{ pluscalOf, translatable }, { algorithmOf }, { parseModule }] = await Promise.all([
    import('../../../../compiler/pluscal/index.ts'),
    import('../../../../compiler/print/index.ts'),
    import('../../../../compiler/syntax/index.ts'),
  ]);
  // pcal.trans reads plain PlusCal directly.
  if (algorithmOf(parseModule(source).value)?.dialect !== 'mpcal')
    return translatable(source, { findModule });
  const { renderDiagnostics } = await import('../../../../compiler/index.ts');
  const { value, diagnostics } = pluscalOf(source, { findModule });
  if (value === undefined)
    throw new InputProblem(
      `the spec has no PlusCal form:\n${renderDiagnostics(diagnostics, { color: false })}`,
    );
  return value.spec;
}

/** Appends units to the spec's module. */
async function withUnits(text: string, units: string): Promise<string> {
  if (units === '') return text;
  const [{ parseModule }, { Source }] = await Promise.all([
    import('../../../../compiler/syntax/index.ts'),
    import('../../../../compiler/index.ts'),
  ]);
  const { span } = parseModule(new Source('Spec.tla', text)).value;
  const inside = text.slice(0, span.end).replace(/={4,}\s*$/, '');
  return `${inside}\n${units}${text.slice(inside.length)}`;
}

/** Merges the command line into the configuration. Constants on the command line override those in the file. */
async function configText(
  config: Source | undefined,
  { inv, prop, const: constants }: CheckRequest,
): Promise<string> {
  const notNames = [...inv, ...prop].filter((name) => !/^\w+$/.test(name));
  if (notNames.length > 0)
    throw new InputProblem(`TLC takes names of definitions, not expressions: ${notNames.join(', ')}`);
  const [{ withConstants }, { parseConfig }, { Source }] = await Promise.all([
    import('../../../../checker/index.ts'),
    import('../../../../checker/config/index.ts'),
    import('../../../../compiler/index.ts'),
  ]);
  const text = withConstants(config ?? new Source('none', ''), constants);
  const { alias, specification, init } = parseConfig(new Source('with constants', text)).value;
  return [
    alias === undefined ? text : withoutAlias(text, alias.span),
    // TLC needs a specification; our own engine takes Spec by default.
    ...(specification === undefined && init === undefined ? ['SPECIFICATION Spec'] : []),
    ...inv.map((name) => `INVARIANT ${name}`),
    ...prop.map((name) => `PROPERTY ${name}`),
    '',
  ].join('\n');
}

/**
 * With an ALIAS, TLC would hide the variables and we could not replay its trace. Our report evaluates the ALIAS
 * instead.
 */
function withoutAlias(text: string, { start, end }: Span): string {
  const before = text.slice(0, start);
  const keyword = /\bALIAS\s*$/.exec(before);
  return keyword === null ? text : before.slice(0, keyword.index) + text.slice(end);
}
