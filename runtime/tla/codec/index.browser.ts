/** `index.ts` for browsers. The codec needs Node's Buffer, and a check in memory never encodes a value. */
export { TlaCodecError } from './format.ts';
export { refuse as decodeValue, refuse as encodeValue };

function refuse(): never {
  const message = 'Saving states needs Node. In a browser, leave out the options checkpoint and spill.';
  throw Object.assign(new Error(message), { code: 'NEEDS_NODE' });
}
