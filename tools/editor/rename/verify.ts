/** Checks that changes keep the meaning of specs. It reads them again, so it needs no rules about scopes or keywords. */
import { hasErrors } from '../../../compiler/internals.ts';
import type { Diagnostic, Span } from '../../../compiler/internals.ts';
import { problemsOf } from '../diagnostics.ts';
import { occurrencesOf } from '../names/index.ts';
import { identityOf } from '../names/name-table.ts';
import { namesOfSpec } from '../names/spec-names.ts';
import { placeOf } from '../positions.ts';
import type { Document, Workspace } from '../workspace.ts';
import { listsOf } from './alignment.ts';
import { Changes } from './changes.ts';

/** Says what else the changes would change in some documents, or returns undefined if they are safe. */
export function sideEffectOf(
  changes: Changes,
  documents: readonly Document[],
  workspace: Workspace,
): string | undefined {
  const changed = workspace.with(changes.texts());
  for (const old of documents) {
    const fresh = changed.document(changes.moves.get(old) ?? old.uri) as Document;
    const before = factsOf(old, workspace, changes);
    const after = factsOf(fresh, changed, new Changes([]));
    // The bindings say all about a configuration, and planning each of many would take seconds.
    const problems = old.isConfig ? [] : changed.remember(problemsOf, fresh);
    const error = hasErrors(problems) ? newError(workspace.remember(problemsOf, old), problems) : undefined;
    if (error !== undefined) return `It would cause an error at ${placeOf(error.span)}: ${error.message}`;
    const [, effect] =
      [...before].find(([fact]) => !after.has(fact)) ?? [...after].find(([fact]) => !before.has(fact)) ?? [];
    if (effect !== undefined) return effect();
  }
  return undefined;
}

/** Renaming keeps the lines, so an error is the same if its line and code are. */
function newError(before: readonly Diagnostic[], after: readonly Diagnostic[]): Diagnostic | undefined {
  const keyOf = ({ code, span }: Diagnostic): string => `${code} ${span.source.positionAt(span.start).line}`;
  const known = new Set(before.map(keyOf));
  return after.find((problem) => problem.severity === 'error' && !known.has(keyOf(problem)));
}

/** The bindings and the shapes of the lists, at their places after `changes`. Each comes with the message for its loss. */
function factsOf(
  document: Document,
  workspace: Workspace,
  changes: Changes,
): ReadonlyMap<string, () => string> {
  const facts = new Map<string, () => string>();
  const endOf = ({ source, end }: Span): string => changes.keyAfter({ source, start: end });
  for (const { span, text, declaration, role } of occurrencesOf(document, workspace)) {
    const target =
      declaration.span === undefined ? identityOf(declaration) : changes.keyAfter(declaration.span);
    facts.set(`${changes.keyAfter(span)} ${target}`, () =>
      role === 'implied'
        ? `${placeOf(span)} relies on the name ${text} without writing it.`
        : `It would change the meaning of ${text} at ${placeOf(span)}.`,
    );
  }
  for (const { span, items } of document.isConfig ? [] : listsOf([workspace.remember(namesOfSpec, document)]))
    facts.set(
      `${changes.keyAfter(span)} ${items.length} ${endOf(span)}`,
      () => `It would misalign the list at ${placeOf(span)}. Start that list on a line of its own.`,
    );
  return facts;
}
