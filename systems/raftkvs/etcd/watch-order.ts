/**
 * Keeps a write from overtaking a watch that its connection has just asked for. etcd starts a watch as soon as the request
 * arrives, so programs that write without waiting for `created` see their event. Here the start is a read at the leader,
 * which a write could pass.
 */
import type { Call } from './service.ts';

/** For each connection that has had a Watch stream: resolves when the reads of all starts so far have ended. */
const starts = new WeakMap<object, Promise<void>>();

/** Call as soon as a Watch stream opens. */
export function expectWatches({ exchange: { connection } }: Call): void {
  if (!starts.has(connection)) starts.set(connection, Promise.resolve());
}

/** Makes the connection's later writes wait until the read of a watch's start has succeeded or failed. */
export function holdWritesDuring({ exchange: { connection } }: Call, read: Promise<unknown>): void {
  starts.set(
    connection,
    Promise.allSettled([starts.get(connection), read]).then(() => undefined),
  );
}

/** Gives the result of `write`, which it calls once the connection's watches have their starts. */
export function afterWatchStarts<T>({ exchange: { connection } }: Call, write: () => Promise<T>): Promise<T> {
  if (!starts.has(connection)) return write();
  return afterMicrotasks()
    .then(() => starts.get(connection))
    .then(write);
}

/** A unary call runs as it arrives, but a stream takes the requests of the same packet in microtasks. */
function afterMicrotasks(): Promise<void> {
  return new Promise((resolve) => queueMicrotask(() => process.nextTick(resolve)));
}
