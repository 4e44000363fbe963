/** The keys of a cache. An expression that reads only `log[i]` or `m.term` is cached by that part, not by the whole. */
import { ABSENT } from '../words/word.ts';
import type { Scope, Spread } from './scope.ts';
import { peekAt } from './variables.ts';

/** A value that an expression can reach from its inputs by constant indices and fields. */
export interface Reach {
  /** Equal for the same value. That of a part starts with that of its whole and a bracket. */
  readonly name: string;
  /** The words of an input, or the way to a part. */
  readonly source:
    | { readonly words: readonly string[]; readonly spread?: Spread | undefined }
    | { readonly whole: Reach; readonly index: Reach };
  /** True if the expression needs more of it than `parts`. */
  isUsed: boolean;
  readonly parts: Map<Reach, Reach>;
}

export function partOf(whole: Reach, index: Reach): Reach {
  const name = `${whole.name}[${index.name}]`;
  const part = whole.parts.get(index) ?? { name, source: { whole, index }, isUsed: false, parts: new Map() };
  whole.parts.set(index, part);
  index.isUsed = true;
  return part;
}

/** The values within an input that determine the expression. They take no more words than the input. */
export function keysIn(reach: Reach): readonly Reach[] {
  const size = 'words' in reach.source ? reach.source.words.length : 1;
  if (reach.isUsed || reach.parts.size > size) return [reach];
  return [...reach.parts.values()].flatMap(keysIn);
}

/** Names the words of a key. Writes no code. */
export function namesOf({ name, source }: Reach): readonly string[] {
  return 'words' in source ? source.words : [name];
}

/** Reads the words of a key. A part that does not exist is ABSENT: the expression would fail if it read that. */
export function wordsOf({ source }: Reach, scope: Scope): readonly string[] {
  if ('words' in source) return source.words;
  const { whole } = source;
  const [index = String(ABSENT)] = wordsOf(source.index, scope);
  if ('words' in whole.source && whole.source.spread !== undefined)
    return [peekAt(whole.source.spread, index, scope)];
  return [scope.code.compute(`peek(heap, ${wordsOf(whole, scope).join()}, ${index})`)];
}
