/**
 * A TLA+ value as one 32-bit number. An integer of up to 30 bits is itself. Any other value is `BASE` plus the address
 * of an object in a `Heap`. Equal values have the same word, so `===` decides equality.
 *
 *     cell:   HEAD          LINK        LOW  HIGH   SLOT             SHAPE           ITEMS...
 *             size | kind   domain      hashes      cached `Value`   see shapes.ts   elements, as words
 *
 * `[a |-> 7, b |-> {}]` is a FUNCTION of size 2. Its LINK is the word of `{"a", "b"}`, and its items are 7 and the word
 * of `{}`.
 */
export type Word = number;

export const BASE = 0x40000000;

// Offsets from a word to its cells: `cells[word + ITEMS]` is the first item.
export const HEAD = -0x40000000;
export const LINK = -0x3fffffff;
export const LOW = -0x3ffffffe;
export const HIGH = -0x3ffffffd;
export const SLOT = -0x3ffffffc;
export const SHAPE = -0x3ffffffb;
export const ITEMS = -0x3ffffffa;
export const HEADER_CELLS = 6;

/** Stands for no value. */
export const ABSENT = 0x40000000;
export const FALSE = 0x40000006;
export const TRUE = 0x4000000c;

// Kinds, in the order in which TLA+ values are sorted. Those up to STRING are atoms.
export const MODEL_VALUE = 0;
export const BOOLEAN = 1;
export const INTEGER = 2;
export const STRING = 3;
/** A function on `1..n`. It has no LINK. */
export const SEQUENCE = 4;
export const FUNCTION = 5;
/** The items are sorted. */
export const SET = 6;
/** A value that stays a JavaScript object: a large integer or collection, or an infinite set. */
export const BOXED = 7;
/** A boxed value that was never listed or hashed, such as `SUBSET S`. An equal value may have another word. */
export const LAZY = 8;
/** Not a value: any number of words to loop over. */
export const LIST = 9;
/** Not a value: a cache entry. LINK names the computation, the items are its inputs, and LOW is its result. */
export const MEMO = 10;

export const KIND_BITS = 4;
export const KIND_MASK = 15;
