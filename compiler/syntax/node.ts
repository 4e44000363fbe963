import type { Span } from '../source/index.ts';

export interface Node<K extends string> {
  readonly kind: K;
  readonly span: Span;
}
