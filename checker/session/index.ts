/**
 * The model behind the explorer. A session has no I/O: it answers the messages of protocol.ts, so it can run in a web
 * worker or in a thread. Start reading at session.ts.
 */
export type * from './protocol.ts';
export { startSession } from './session.ts';
export { Walker } from './walker.ts';
