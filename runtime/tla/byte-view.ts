import { Buffer } from 'node:buffer';

type ViewConstructor = new (memory: ArrayBufferLike, offset: number, length: number) => Buffer;

/** The class of a Buffer's own views. `Buffer.from` makes the same, but calls out of JavaScript to check its argument. */
export const ByteView = Reflect.get(Buffer, Symbol.species) as ViewConstructor;
