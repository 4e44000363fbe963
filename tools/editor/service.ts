import type * as Protocol from 'vscode-languageserver';
import type { Diagnostic } from '../../compiler/internals.ts';
import { completionsAt } from './completion.ts';
import { problemsOf, protocolDiagnostic, quickFixesOf } from './diagnostics.ts';
import { formattingOf } from './formatting.ts';
import { hoverAt } from './hover.ts';
import { occurrencesAt, occurrencesOf, referencesTo } from './names/index.ts';
import { keyOf, locationOf, offsetOf, rangeOf, textEditOf } from './positions.ts';
import { Refusal } from './refusal.ts';
import { rename, renamedAt } from './rename/index.ts';
import { symbolsOf } from './symbols.ts';
import { Document, Workspace } from './workspace.ts';
import type { Files } from './workspace.ts';

/** Answers an editor's questions about specs and configurations. The methods throw Refusal with a message for the user. */
export class LanguageService {
  readonly workspace: Workspace;
  private readonly files: Files;
  /** The texts of the built-in modules that the user was led to. They get no diagnostics. */
  private readonly published = new Set<string>();

  /** `modulePath` has the URIs of further folders with modules. Each ends in a slash. */
  constructor(files: Files, modulePath: readonly string[] = []) {
    this.files = files;
    this.workspace = new Workspace(files, modulePath);
  }

  /** The problems of the open documents and of the modules that they use, by URI. */
  diagnostics(): ReadonlyMap<string, Protocol.Diagnostic[]> {
    const { openDocuments } = this.workspace;
    const byUri = new Map(openDocuments.map(({ uri }): [string, Protocol.Diagnostic[]] => [uri, []]));
    const failed = (document: Document, { message }: Error): void => {
      const range = rangeOf({ source: document, start: 0, end: 0 });
      byUri
        .get(document.uri)
        ?.push({ range, severity: 1, source: 'mpcal-ts', message: `This file was not checked: ${message}` });
    };
    for (const problem of this.problems(failed)) {
      const { uri } = problem.span.source as Document;
      if (!byUri.has(uri)) byUri.set(uri, []);
      byUri.get(uri)?.push(protocolDiagnostic(problem));
    }
    return byUri;
  }

  /** The fixes for the problems on some lines. */
  quickFixes(uri: string, { start, end }: Protocol.Range): Protocol.CodeAction[] {
    const document = this.document(uri);
    return this.problems(() => undefined)
      .filter(({ span }) => span.source === document)
      .filter(({ span }) => rangeOf(span).start.line <= end.line && start.line <= rangeOf(span).end.line)
      .flatMap(quickFixesOf);
  }

  definition(uri: string, position: Protocol.Position): Protocol.Location[] {
    return occurrencesAt(...this.cursor(uri, position)).flatMap(({ declaration: { span, text } }) => {
      const place = span ?? (text && { source: text, start: 0, end: 0 });
      if (place === undefined || place.source instanceof Document) return locationOf(place) ?? [];
      this.published.add(place.source.text);
      const copy = this.files.publish?.(place.source);
      return copy === undefined ? [] : { uri: copy, range: rangeOf(place) };
    });
  }

  references(uri: string, position: Protocol.Position, includeDeclaration = true): Protocol.Location[] {
    const meanings = occurrencesAt(...this.cursor(uri, position)).map(({ declaration }) => declaration);
    if (meanings.length === 0) return [];
    return referencesTo(meanings, this.document(uri), this.workspace)
      .occurrences.filter(({ role }) => includeDeclaration || role !== 'declaration')
      .flatMap(({ span }) => locationOf(span) ?? []);
  }

  /** The references within one document. */
  highlights(uri: string, position: Protocol.Position): Protocol.DocumentHighlight[] {
    const document = this.document(uri);
    const meanings = new Set(
      occurrencesAt(...this.cursor(uri, position)).map(({ declaration }) => declaration),
    );
    return occurrencesOf(document, this.workspace)
      .filter(
        ({ span, role, declaration }) =>
          span.source === document && role !== 'implied' && meanings.has(declaration),
      )
      .map(({ span }) => ({ range: rangeOf(span) }));
  }

  hover(uri: string, position: Protocol.Position): Protocol.Hover | undefined {
    return hoverAt(...this.cursor(uri, position));
  }

  outline(uri: string): Protocol.DocumentSymbol[] {
    return symbolsOf(this.document(uri));
  }

  completions(uri: string, position: Protocol.Position): Protocol.CompletionItem[] {
    return [...completionsAt(...this.cursor(uri, position))];
  }

  prepareRename(uri: string, position: Protocol.Position): Protocol.Range {
    return rangeOf(renamedAt(...this.cursor(uri, position))[0].span);
  }

  /** Renaming a module renames files too, which needs `canRenameFiles`. */
  rename(
    uri: string,
    position: Protocol.Position,
    newName: string,
    canRenameFiles = false,
    warn?: (message: string) => void,
  ): Protocol.WorkspaceEdit {
    const [document, offset] = this.cursor(uri, position);
    const { edits, moves } = rename(document, offset, newName, this.workspace, warn);
    const changes = [...edits].map(([source, own]) => [source.uri, own.map(textEditOf)] as const);
    if (moves.size === 0) return { changes: Object.fromEntries(changes) };
    if (!canRenameFiles)
      throw new Refusal('The module cannot be renamed, because this editor does not rename files.');
    return {
      documentChanges: [
        ...changes.map(([uri, edits]) => ({ textDocument: { uri, version: null }, edits })),
        ...[...moves].map(([old, newUri]) => ({
          kind: 'rename' as const,
          oldUri: (old as Document).uri,
          newUri,
        })),
      ],
    };
  }

  format(uri: string): Protocol.TextEdit[] {
    return formattingOf(this.document(uri)).map(textEditOf);
  }

  /** Several open documents may use one module, but each of its problems is listed once. */
  private problems(failed: (document: Document, error: Error) => void): readonly Diagnostic[] {
    const all = this.workspace.openDocuments.flatMap((document) => {
      if (this.published.has(document.text)) return [];
      try {
        return this.workspace.remember(problemsOf, document);
      } catch (error) {
        failed(document, error as Error);
        return [];
      }
    });
    return [...new Map(all.map((one) => [`${keyOf(one.span)} ${one.message}`, one])).values()];
  }

  private document(uri: string): Document {
    const document = this.workspace.document(uri);
    if (document === undefined) throw new Refusal(`There is no file ${uri}.`);
    return document;
  }

  private cursor(uri: string, position: Protocol.Position): readonly [Document, number, Workspace] {
    const document = this.document(uri);
    return [document, offsetOf(document, position), this.workspace];
  }
}
