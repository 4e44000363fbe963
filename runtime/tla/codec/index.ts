/** Binary encoding of values, for the wire and the disk. The browser build replaces this file with `index.browser.ts`. */
export { TlaCodecError } from './format.ts';
export { decodeValue } from './decode.ts';
export { encodeValue } from './encode.ts';
