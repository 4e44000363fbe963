import type { Hover } from 'vscode-languageserver';
import { canonicalSpelling, commentBefore, parseModuleOnce, spanText } from '../../compiler/internals.ts';
import type { Span } from '../../compiler/internals.ts';
import { glossary } from './glossary.ts';
import { positionOf } from './names/algorithm-names.ts';
import { occurrencesAt } from './names/index.ts';
import type { Declaration, DeclarationKind } from './names/outline.ts';
import { namesOfSpec } from './names/spec-names.ts';
import { rangeOf, touches } from './positions.ts';
import type { Document, Workspace } from './workspace.ts';

const mostLines = 16;
const wordOrSymbol = /\/\\|\\\/|[WS]F_|\\?\w+|\[\]|<=>|<>|[~=]>|\|->|\/=|\\\*|##|\S/g;
const shownInFull: ReadonlySet<DeclarationKind> = new Set(['operator', 'function', 'macro', 'mapping macro']);

export function hoverAt(document: Document, offset: number, workspace: Workspace): Hover | undefined {
  const occurrences = occurrencesAt(document, offset, workspace);
  const [first] = occurrences;
  if (first === undefined) return document.isConfig ? undefined : keywordAt(document, offset, workspace);
  const parts = [
    ...argumentAt(document, offset, workspace),
    ...occurrences.map(({ declaration }) => describe(declaration)),
  ];
  return { contents: { kind: 'markdown', value: parts.join('\n\n---\n\n') }, range: rangeOf(first.span) };
}

/** Explains a word or symbol of the language itself. */
function keywordAt(document: Document, offset: number, workspace: Workspace): Hover | undefined {
  const { line, column } = document.positionAt(offset);
  for (const { 0: word, index } of document.lineText(line).matchAll(wordOrSymbol)) {
    const start = offset - column + 1 + index;
    const span = { source: document, start, end: start + word.length };
    const entry = glossary.get(canonicalSpelling(word));
    if (entry === undefined || !touches(span, document, offset)) continue;
    if (workspace.remember(namesOfSpec, document).isProse(start)) return undefined;
    const value = `\`\`\`tlaplus\n${entry.usage}\n\`\`\`\n\n${escaped(entry.meaning)}`;
    return { contents: { kind: 'markdown', value }, range: rangeOf(span) };
  }
  return undefined;
}

/** Names the parameter behind an argument of an instance, or behind `@24` in its mappings. */
function argumentAt(document: Document, offset: number, workspace: Workspace): readonly string[] {
  const algorithm = document.isConfig ? undefined : workspace.remember(namesOfSpec, document).algorithm;
  const instance = algorithm?.instances.find(({ span }) => touches(span, document, offset));
  if (instance === undefined) return [];
  const { target } =
    instance.mappings.find(({ target }) =>
      touches(target.kind === 'byName' ? target.name.span : target.span, document, offset),
    ) ?? {};
  const index = target
    ? positionOf(target, instance)
    : instance.args.findIndex(({ span }) => touches(span, document, offset));
  const archetype = algorithm?.archetypes.find(({ name }) => name.text === instance.archetype.text);
  const argument = instance.args[index];
  const param = archetype?.params[index];
  if (argument === undefined || param === undefined) return [];
  return [
    escaped(
      `Argument ${index + 1} of ${instance.archetype.text}: ${spanText(argument.span)}, for the parameter ${spanText(param.span)}.`,
    ),
  ];
}

function describe({ kind, name, head, extent, origin }: Declaration): string {
  const entry = extent === undefined && kind === 'operator' ? glossary.get(name) : undefined;
  const code = extent !== undefined && shownInFull.has(kind) ? unindented(extent) : (entry?.usage ?? head);
  const lines = code.split(/\r\n|\n|\r/);
  const shown = (lines.length > mostLines ? [...lines.slice(0, mostLines - 1), '...'] : lines).join('\n');
  // A fence must be longer than any run of backticks inside it.
  const fence = '`'.repeat(Math.max(2, ...(shown.match(/`+/g) ?? []).map(({ length }) => length)) + 1);
  const caption = `${kind.charAt(0).toUpperCase()}${kind.slice(1)}${origin === undefined ? '' : ` ${origin}`}`;
  const comment = extent === undefined ? entry?.meaning : commentOn(extent);
  return [
    `${fence}tlaplus\n${shown}\n${fence}`,
    escaped(caption),
    ...(comment ? [escaped(comment)] : []),
  ].join('\n\n');
}

/** Keeps the alignment of bullets when the text no longer starts in its column. */
function unindented(span: Span): string {
  const margin = span.source.positionAt(span.start).column - 1;
  return spanText(span).replace(new RegExp(`(\\n) {0,${margin}}`, 'g'), '$1');
}

/** The comment after a declaration on its line, or else the one above it. */
function commentOn({ source, start, end }: Span): string | undefined {
  const trailing = /^[ \t,;)]*(?:\\\*+(.*)|\(\*+(.*?)\*+\))/.exec(source.text.slice(end, end + 1000));
  const { line, column } = source.positionAt(start);
  if (trailing !== null && source.positionAt(end).line === line) return (trailing[1] ?? trailing[2])?.trim();
  // The comment above a line belongs to its first declaration.
  const lead = source.lineText(line).slice(0, column - 1);
  if (!/^\s*(?:CONSTANTS?|VARIABLES?|variables?|LET)?\s*$/.test(lead)) return undefined;
  return commentBefore({ source, comments: parseModuleOnce(source).comments }, start - lead.length);
}

/** Text from a spec stays text: it becomes no link, image or HTML. */
function escaped(text: string): string {
  return text.replace(/[\\`*_[\]<>&#|~]/g, '\\$&');
}
