/** The protocol's simplest forms, for a client that has not announced the richer ones. */
import type {
  ClientCapabilities,
  DocumentSymbol,
  Hover,
  MarkupContent,
  ServerCapabilities,
  SymbolInformation,
} from 'vscode-languageserver';

/** A quick fix is an edit, which only a code action literal can carry. */
export function offeredTo({ textDocument }: ClientCapabilities, all: ServerCapabilities): ServerCapabilities {
  return {
    ...all,
    ...(textDocument?.codeAction?.codeActionLiteralSupport === undefined && { codeActionProvider: false }),
    ...(textDocument?.rename?.prepareSupport !== true && { renameProvider: true }),
  };
}

export function hoverFor({ textDocument }: ClientCapabilities, hover: Hover | undefined): Hover | null {
  if (hover === undefined || textDocument?.hover?.contentFormat?.includes('markdown')) return hover ?? null;
  const value = (hover.contents as MarkupContent).value.replace(
    /^(`{3,})tlaplus\n([^]*?)\n\1$|\\(.)/gm,
    (_, _fence, code?: string, escaped?: string) => code ?? escaped ?? '',
  );
  return { ...hover, contents: { kind: 'plaintext', value } };
}

export function outlineFor(
  { textDocument }: ClientCapabilities,
  uri: string,
  symbols: DocumentSymbol[],
): DocumentSymbol[] | SymbolInformation[] {
  const flat = (level: readonly DocumentSymbol[], containerName?: string): SymbolInformation[] =>
    level.flatMap(({ name, kind, range, children = [] }) => [
      { name, kind, location: { uri, range }, ...(containerName !== undefined && { containerName }) },
      ...flat(children, name),
    ]);
  return textDocument?.documentSymbol?.hierarchicalDocumentSymbolSupport === true ? symbols : flat(symbols);
}
