/** A web page has shared memory only if it is cross-origin isolated. One thread does not need it. */
export const Memory = (globalThis.SharedArrayBuffer ?? ArrayBuffer) as SharedArrayBufferConstructor;
