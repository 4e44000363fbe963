/** Pairs configurations with specs. */
import { isConfigKeyword, parseConfig } from '../../checker/config/index.ts';
import type { Config, ConfigName } from '../../checker/config/index.ts';
import { parseModuleOnce } from '../../compiler/internals.ts';
import { outlineOf } from './names/outline.ts';
import type { Declaration } from './names/outline.ts';
import { folderOf } from './workspace.ts';
import type { Document, Workspace } from './workspace.ts';

/** The names of formulas in a configuration. */
export function formulasOf(config: Config): readonly ConfigName[] {
  return [
    config.specification,
    config.init,
    config.next,
    config.view,
    config.alias,
    ...[config.invariants, config.properties, config.constraints, config.actionConstraints].flat(),
    ...[config.symmetry, config.postconditions, config.possible].flat(),
  ].filter((name) => name !== undefined);
}

/**
 * The spec of a configuration, in the same folder or above a folder `models`. It has the same name, or else it fits the
 * configuration's names best. Undefined if there is no spec in these folders.
 */
export function specOf(config: Document, workspace: Workspace): Document | undefined {
  const { folder, stem } = config;
  const folders = folder.endsWith('/models/') ? [folder, folderOf(folder.slice(0, -1))] : [folder];
  for (const each of folders) {
    const namesake = workspace.document(`${each}${encodeURIComponent(stem)}.tla`);
    if (namesake !== undefined) return namesake;
  }
  const { value } = parseConfig(config);
  const settings = [...value.values, ...value.replacements].map(({ name }) => name);
  const names = [...formulasOf(value), ...settings, ...value.replacements.map(({ by }) => by)];
  const wanted = new Set(names.map(({ text }) => text.replace(/!.*/, '')));
  const ranked = folders
    .flatMap((each) => workspace.documentsIn(each, '.tla'))
    .map((spec) => {
      const declared = [...modulesIn(spec, workspace, new Set())].flatMap(
        (module) => workspace.remember(topLevelOf, module).declarations,
      );
      const known = new Set(declared.map(({ name }) => name));
      const unset = declared.filter(({ kind, name }) => kind === 'constant' && !wanted.has(name));
      const misfits = unset.length + [...wanted].filter((name) => !known.has(name)).length;
      // `Paxos_small.cfg` belongs to Paxos.tla even while it is incomplete.
      const isPrefix = stem.startsWith(spec.stem) && /^[^A-Za-z]/.test(stem.slice(spec.stem.length));
      return { spec, prefix: isPrefix ? spec.stem.length : 0, misfits, size: declared.length };
    });
  const [best] = ranked.sort((a, b) => b.prefix - a.prefix || a.misfits - b.misfits || a.size - b.size);
  // Other programs have files named .cfg too, such as Python's setup.cfg.
  const isForeign =
    /\S/.test(config.text) &&
    !config.text.match(/^[ \t]*\w+/gm)?.some((word) => isConfigKeyword(word.trim()));
  return isForeign && best?.prefix === 0 ? undefined : best?.spec;
}

/** The configurations of a spec, each with the spec. If it has none, those of the nearby modules that extend it. */
export function modelsFor(
  module: Document,
  workspace: Workspace,
): readonly { readonly spec: Document; readonly config: Document }[] {
  const models = configurationsAround(module, workspace).flatMap((config) => {
    const spec = specOf(config, workspace);
    return spec !== undefined && modulesIn(spec, workspace, new Set()).has(module) ? { spec, config } : [];
  });
  const own = models.filter(({ spec }) => spec === module);
  return own.length > 0 ? own : models;
}

/** The configurations beside a spec and in its folder `models`, whichever spec they belong to. */
export function configurationsAround({ folder }: Document, workspace: Workspace): readonly Document[] {
  return [folder, `${folder}models/`].flatMap((each) => workspace.documentsIn(each, '.cfg'));
}

/** Adds a module and those that it extends to `found`. */
function modulesIn(module: Document | undefined, workspace: Workspace, found: Set<Document>): Set<Document> {
  if (module === undefined || found.has(module)) return found;
  found.add(module);
  for (const name of workspace.remember(topLevelOf, module).extended)
    modulesIn(workspace.moduleFinder(module)(name), workspace, found);
  return found;
}

function topLevelOf(document: Document): {
  readonly declarations: readonly Pick<Declaration, 'kind' | 'name'>[];
  readonly extended: readonly string[];
} {
  const { value } = parseModuleOnce(document);
  const declarations = outlineOf(value).children.flatMap((one) =>
    one.kind === 'algorithm' ? [{ kind: one.kind, name: 'Spec' }, ...one.children] : [one],
  );
  return {
    declarations: declarations.map(({ kind, name }) => ({ kind, name })),
    extended: value.extends.map(({ text }) => text),
  };
}
