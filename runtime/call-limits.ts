/** A program holds only so many open calls. The runtime enforces these limits, and the checker names them in a note. */

/** An endpoint with this many open calls refuses further ones, unless its host gives it another capacity. */
export const defaultEndpointCapacity = 16_384;

/** `run` pauses its reading while this many lines of its input are pending. */
export const mostPendingLines = 4096;
