import { spanText } from '../../../compiler/internals.ts';
import type { Source } from '../../../compiler/internals.ts';
import { occurrencesAt, occurrencesOf, referencesTo } from '../names/index.ts';
import type { References } from '../names/index.ts';
import { identityOf } from '../names/name-table.ts';
import type { Occurrence } from '../names/name-table.ts';
import type { Declaration } from '../names/outline.ts';
import { namesOfSpec } from '../names/spec-names.ts';
import { keyOf, placeOf } from '../positions.ts';
import type { Edit } from '../positions.ts';
import { Refusal } from '../refusal.ts';
import { Document } from '../workspace.ts';
import type { Workspace } from '../workspace.ts';
import { listsOf, realignment } from './alignment.ts';
import { Changes } from './changes.ts';
import { sideEffectOf } from './verify.ts';

/** The meanings of the name at a cursor. Throws Refusal unless it can be renamed. */
export function renamedAt(
  document: Document,
  offset: number,
  workspace: Workspace,
): readonly [Occurrence, ...Occurrence[]] {
  const [first, ...others] = occurrencesAt(document, offset, workspace).filter(
    ({ role }) => role !== 'implied',
  );
  if (first === undefined) throw new Refusal('There is no declared name here.');
  refuseBuiltIn([first, ...others].map(({ declaration }) => declaration));
  if (!/^\w+$/.test(first.text))
    throw new Refusal(
      `${first.text} cannot be renamed, because each operator symbol has its own precedence.`,
    );
  return [first, ...others];
}

function refuseBuiltIn(declarations: readonly Declaration[]): void {
  const builtIn = declarations.find(({ span }) => !(span?.source instanceof Document));
  if (builtIn !== undefined) throw new Refusal(`${builtIn.name} is built in, so it cannot be renamed.`);
}

/** Renames the name at a cursor in all specs and configurations. Throws Refusal if that would change their meaning. `warn` learns of translations that keep the old name. */
export function rename(
  document: Document,
  offset: number,
  newName: string,
  workspace: Workspace,
  warn?: (message: string) => void,
): Changes {
  const occurrences = renamedAt(document, offset, workspace);
  const refusal = (cause: string): Refusal =>
    new Refusal(`${occurrences[0].text} cannot be renamed to ${newName}. ${cause}`);
  if (!/^\w*[A-Za-z]\w*$/.test(newName)) throw refusal('Use letters, digits and underscores.');
  const references = referencesTo(
    occurrences.map(({ declaration }) => declaration),
    document,
    workspace,
  );
  const renamed = [
    { ...references, name: newName },
    ...macroOperators(references, newName, document, workspace),
  ];
  const declarations = renamed.flatMap((each) => each.declarations);
  refuseBuiltIn(declarations);
  const documents = [...new Set(renamed.flatMap((each) => each.documents))];
  const specs = documents
    .filter(({ isConfig }) => !isConfig)
    .map((spec) => workspace.remember(namesOfSpec, spec));
  const identities = new Set(declarations.map(identityOf));
  const doubt = specs
    .flatMap(({ doubts }) => doubts)
    .find(({ declaration }) => declaration && identities.has(identityOf(declaration)));
  if (doubt !== undefined)
    throw refusal(
      `The string or field at ${placeOf(doubt.span)} may or may not be this ${doubt.declaration?.kind}.`,
    );

  const edits = renamed.flatMap(({ occurrences, name }): readonly Edit[] =>
    occurrences.filter(({ role }) => role !== 'implied').map(({ span }) => ({ span, text: name })),
  );
  const moves = movesOf(declarations, newName, documents);
  const taken = [...moves].find(([old, uri]) => (workspace.document(uri) ?? old) !== old);
  if (taken !== undefined) throw refusal(`The file ${workspace.document(taken[1])?.name} exists.`);
  const plain = new Changes(edits);
  const lists = listsOf(specs);
  const indentation = [...plain.edits.keys()].flatMap((source) => realignment(source, lists, plain));
  const changes = new Changes([...edits, ...indentation], moves);
  const effect = sideEffectOf(changes, documents, workspace);
  if (effect !== undefined) throw refusal(effect);
  const old = new RegExp(`\\b${occurrences[0].text}\\b`);
  const outdated = specs
    .flatMap(({ parsed: { value } }) => [value.translation, value.pluscalTranslation])
    .flatMap((span) => (span !== undefined && old.test(spanText(span)) ? span.source.name : []));
  if (outdated.length > 0)
    warn?.(
      `The translation in ${[...new Set(outdated)].join(', ')} still has the name ${occurrences[0].text}. Translate the algorithm again before you run TLC.`,
    );
  return changes;
}

/** A mapping macro M finds `M_Commit` and its other operators by name, so they are renamed with it. */
function macroOperators(
  { declarations, documents }: References,
  newName: string,
  origin: Document,
  workspace: Workspace,
): readonly (References & { readonly name: string })[] {
  const { span, name = '' } = declarations.find(({ kind }) => kind === 'mapping macro') ?? {};
  if (span === undefined) return [];
  const implied = documents
    .flatMap((document) => occurrencesOf(document, workspace))
    .filter((occurrence) => occurrence.role === 'implied' && keyOf(occurrence.span) === keyOf(span));
  return [...new Set(implied.map(({ text }) => text))].map((operator) => {
    const meanings = implied.filter(({ text }) => text === operator).map(({ declaration }) => declaration);
    return { ...referencesTo(meanings, origin, workspace), name: newName + operator.slice(name.length) };
  });
}

/** A module's file has its name, and so may its configurations. */
function movesOf(
  declarations: readonly Declaration[],
  newName: string,
  documents: readonly Document[],
): ReadonlyMap<Source, string> {
  const { name, span } = declarations.find(({ kind }) => kind === 'module') ?? {};
  const home = documents.find((document) => document === span?.source && document.stem === name);
  if (home === undefined || name === newName) return new Map();
  const moved = documents.filter(
    (document) => document === home || (document.isConfig && document.stem === name),
  );
  return new Map(moved.map((old) => [old, `${old.folder}${newName}${old.name.slice(old.stem.length)}`]));
}
