/** The outline that an editor shows. */
import type { DocumentSymbol } from 'vscode-languageserver';
import { configTokens, isConfigKeyword, parseConfig } from '../../checker/config/index.ts';
import { parseModuleOnce, spanning } from '../../compiler/internals.ts';
import type { Span } from '../../compiler/internals.ts';
import { formulasOf } from './configurations.ts';
import { symbolKind } from './kinds.ts';
import type { NameKind } from './kinds.ts';
import { outlineOf } from './names/outline.ts';
import type { Declaration } from './names/outline.ts';
import { rangeOf } from './positions.ts';
import type { Document } from './workspace.ts';

export function symbolsOf(document: Document): DocumentSymbol[] {
  return document.isConfig
    ? statementsOf(document)
    : ofDeclaration(outlineOf(parseModuleOnce(document).value));
}

function symbol(
  kind: NameKind,
  name: string,
  span: Span,
  extent: Span,
  children: DocumentSymbol[],
): DocumentSymbol {
  return {
    name,
    kind: symbolKind(kind),
    selectionRange: rangeOf(span),
    range: rangeOf(spanning(span, extent)),
    children,
  };
}

function ofDeclaration({ kind, name, span, extent, children }: Declaration): DocumentSymbol[] {
  const inner = children.flatMap(ofDeclaration);
  if (span === undefined || name === '') return inner;
  return [{ ...symbol(kind, name, span, extent ?? span, inner), detail: kind }];
}

/** Each statement of a configuration, with the names that it sets or lists. */
function statementsOf(document: Document): DocumentSymbol[] {
  const { value: config } = parseConfig(document);
  const entries = [
    ...[...config.values, ...config.replacements].map(({ name, span }) => ({
      kind: 'constant' as const,
      name,
      span,
    })),
    ...formulasOf(config).map((name) => ({ kind: 'operator' as const, name, span: name.span })),
  ].sort((a, b) => a.span.start - b.span.start);
  const heads = configTokens(document).tokens.filter(
    ({ kind, text }) => kind === 'name' && isConfigKeyword(text),
  );
  return heads.map(({ text, span }, index) => {
    const end = heads[index + 1]?.span.start ?? Infinity;
    const own = entries.filter((entry) => span.start < entry.span.start && entry.span.start < end);
    const children = own.map((entry) => symbol(entry.kind, entry.name.text, entry.name.span, entry.span, []));
    return symbol('keyword', text, span, own.at(-1)?.span ?? span, children);
  });
}
