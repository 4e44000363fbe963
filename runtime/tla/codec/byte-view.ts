import { Buffer } from 'node:buffer';

type ViewConstructor = new (memory: ArrayBufferLike, offset: number, length: number) => Buffer;

/**
 * The class that Buffer uses for its views. `Buffer.from` returns the same, but makes a native call to check its
 * argument.
 */
export const ByteView = Reflect.get(Buffer, Symbol.species) as ViewConstructor;
