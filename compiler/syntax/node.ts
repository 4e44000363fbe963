import type { Span } from '../source/index.ts';

/** The fields that every node of a syntax tree has. `kind` discriminates the unions of node types. */
export interface Node<K extends string> {
  readonly kind: K;
  readonly span: Span;
}
