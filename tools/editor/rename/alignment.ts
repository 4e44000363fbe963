/** In a list of `/\` or `\/`, columns have a meaning. A name of another length before a bullet moves the whole list. */
import { nodesIn } from '../../../compiler/internals.ts';
import type { Junction, Span } from '../../../compiler/internals.ts';
import type { SpecNames } from '../names/spec-names.ts';
import { keyOf } from '../positions.ts';
import type { Edit } from '../positions.ts';
import type { Document } from '../workspace.ts';
import type { Changes } from './changes.ts';

/** The lists that a spec and its modules contain, each once and in source order. */
export function listsOf(specs: readonly SpecNames[]): readonly Junction[] {
  const nodes = nodesIn(
    specs.map(({ modules, fragments }) => [modules.map(({ module }) => module), fragments]),
  );
  const lists = nodes.filter((node): node is Junction => node.kind === 'junction');
  const unique = new Map(lists.toReversed().map((list) => [keyOf(list.span), list]));
  return [...unique.values()].sort((a, b) => a.span.start - b.span.start);
}

/** Indents the further lines of each list by as much as its first bullet moves. */
export function realignment(source: Document, lists: readonly Junction[], changes: Changes): readonly Edit[] {
  const shifts = new Map<number, number>();
  const growth = (offset: number): number => changes.offsetAfter(source, offset) - offset;
  for (const { span } of lists) {
    if (span.source !== source) continue;
    const { line, column } = source.positionAt(span.start);
    const shift = (shifts.get(line) ?? 0) + growth(span.start) - growth(span.start - column + 1);
    for (let next = line + 1; next <= source.positionAt(span.end).line; next += 1) shifts.set(next, shift);
  }
  return [...shifts].flatMap(([line, shift]): readonly Edit[] => {
    const [, margin = '', spaces = ''] = /^([ \t]*?( *))\S/.exec(source.lineText(line)) ?? [];
    const end = (source.starts()[line - 1] ?? 0) + margin.length;
    const span: Span = { source, start: end - Math.min(spaces.length, Math.max(0, -shift)), end };
    const text = ' '.repeat(Math.max(0, shift));
    return margin === '' || (span.start === end && text === '') ? [] : [{ span, text }];
  });
}
