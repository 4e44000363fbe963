/** Answers which declaration a name means, and where else it occurs. */
import { configurationsAround, specOf } from '../configurations.ts';
import { keyOf, touches } from '../positions.ts';
import { Document } from '../workspace.ts';
import type { Workspace } from '../workspace.ts';
import { addConfigNames } from './config-names.ts';
import { identityOf, NameTable } from './name-table.ts';
import type { Occurrence } from './name-table.ts';
import type { Declaration } from './outline.ts';
import { namesOfSpec } from './spec-names.ts';

/** The occurrences in a configuration, or in a spec and the modules that it uses. */
export function occurrencesOf(document: Document, workspace: Workspace): readonly Occurrence[] {
  return document.isConfig
    ? workspace.remember(occurrencesOfConfig, document)
    : workspace.remember(namesOfSpec, document).occurrences;
}

function occurrencesOfConfig(config: Document, workspace: Workspace): readonly Occurrence[] {
  const spec = workspace.remember(specOf, config);
  const table = new NameTable();
  if (spec !== undefined) addConfigNames(config, workspace.remember(namesOfSpec, spec), table);
  return table.occurrences;
}

/** The meanings of the name at a cursor. `@2` in a mapping counts as the name of its variable. */
export function occurrencesAt(
  document: Document,
  offset: number,
  workspace: Workspace,
): readonly Occurrence[] {
  const touched = occurrencesOf(document, workspace).filter(
    ({ span, role }) =>
      touches(span, document, offset) && (role !== 'implied' || document.text[span.start] === '@'),
  );
  // Between `x` and `+`, the cursor means the word.
  const { span } = touched.find(({ text }) => /^\w/.test(text)) ?? touched.at(-1) ?? {};
  return touched.filter((occurrence) => occurrence.span.start === span?.start);
}

export interface References {
  /** The declarations, and those that share an occurrence with them and so must have the same name. */
  readonly declarations: readonly Declaration[];
  /** In order, and each place once. */
  readonly occurrences: readonly Occurrence[];
  /** The specs and configurations that were searched. */
  readonly documents: readonly Document[];
}

/** Searches the specs and configurations that may use some declarations. `origin` is the document that mentions them. */
export function referencesTo(
  wanted: readonly Declaration[],
  origin: Document,
  workspace: Workspace,
): References {
  const declarations = new Map(wanted.map((declaration) => [identityOf(declaration), declaration]));
  const placeOf = ({ span, text }: Occurrence): string => `${keyOf(span)} ${text}`;
  for (;;) {
    const before = declarations.size;
    const homes = [...declarations.values()].map(({ span }) => span?.source);
    const documents = usersOf([origin, ...homes.filter((home) => home instanceof Document)], workspace);
    const all = documents.flatMap((document) => occurrencesOf(document, workspace));
    const found = all.filter(({ declaration }) => declarations.has(identityOf(declaration)));
    const places = new Map(found.map((occurrence) => [placeOf(occurrence), occurrence]));
    for (const occurrence of all)
      if (places.has(placeOf(occurrence)))
        declarations.set(identityOf(occurrence.declaration), occurrence.declaration);
    if (declarations.size > before) continue;
    const occurrences = [...places.values()]
      .filter(({ span }) => span.source instanceof Document)
      .sort((a, b) => a.span.source.name.localeCompare(b.span.source.name) || a.span.start - b.span.start);
    return { declarations: [...declarations.values()], occurrences, documents };
  }
}

/** Some documents, the specs nearby or open that mention their modules, directly or not, and the configurations of all. */
function usersOf(documents: readonly Document[], workspace: Workspace): readonly Document[] {
  const folders = new Map([...documents, ...workspace.openDocuments].map((one) => [one.folder, one]));
  const nearby = [...folders.values()].flatMap((document) => workspace.modulesAround(document));
  const users = new Set(documents);
  for (const { stem, isConfig } of users) {
    if (isConfig || !/^\w+$/.test(stem)) continue;
    const mention = new RegExp(`\\b${stem}\\b`);
    for (const spec of nearby) if (mention.test(spec.text)) users.add(spec);
  }
  const configs = new Set([...users].flatMap((spec) => configurationsAround(spec, workspace)));
  const specs = new Set<Document | undefined>(users);
  for (const config of configs) if (specs.has(workspace.remember(specOf, config))) users.add(config);
  return [...users];
}
