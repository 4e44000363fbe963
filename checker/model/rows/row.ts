import type { State } from '../model.ts';
import type { Word } from '../words/word.ts';

declare const isRow: unique symbol;

/**
 * A state as the search stores it: one word for each part, then the two halves of its fingerprint.
 *
 * A slot usually takes one part. A function that the spec uses by index is split: it gets a part for the whole and one
 * for each element. With `n = 7` and `f = (3 :> 10 @@ 4 :> 20)`, and later with an `f` that has lost its domain:
 *
 *       n    f        f[3]     f[4]     fingerprint
 *     [ 7,   ABSENT,  10,      20,      low, high ]
 *     [ 7,   <<>>,    ABSENT,  ABSENT,  low, high ]
 *
 * The fingerprint is a sum over the parts, so a step updates it by difference.
 */
export type Row = readonly Word[] & { readonly [isRow]: true };

/** A row under construction. */
export type MutableRow = Word[] & Row;

/** The states that a model receives are rows that it has made. */
export function asRow(state: State): Row {
  return state as Row;
}
