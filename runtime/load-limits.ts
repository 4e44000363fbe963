/** A program holds only so many open calls and unread messages. The runtime enforces these limits, and the checker names them in a note. */

/** An endpoint with this many open calls refuses further ones, unless its host gives it another capacity. */
export const defaultEndpointCapacity = 16_384;

/** `run` pauses its reading while this many lines of its input are pending. */
export const mostPendingLines = 4096;

/** A mailbox takes this many unread messages, unless its host gives it another `receiveChanSize`. */
export const defaultMailboxCapacity = 1024;

/** It takes this many bytes, unless its host gives it another `receiveChanBytes`. */
export const defaultMailboxBytes = 16_777_216;
