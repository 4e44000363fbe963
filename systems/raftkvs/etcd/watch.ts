/** etcd's Watch service. All its streams share the feed of the server's gateway. */
import type { WatchRequest, WatchResponse } from './messages.ts';
import type { Backend, Service, Stream } from './service.ts';
import type { WatchFormat } from './watch-formats.ts';
import { expectWatches, holdWritesDuring } from './watch-order.ts';
import { QuietProofs } from './watch-proofs.ts';
import { WatchRoom } from './watch-room.ts';
import { WatchStream } from './watch-stream.ts';
import type { Present, WatchHost } from './watch-stream.ts';

const defaults = {
  watches: 100_000,
  keyCharacters: 32 * 1024 * 1024,
  unreadBytes: 64 * 1024 * 1024,
  stuckMilliseconds: 2_000,
  /** A resumed watch waits this long for its server to apply the log. Then its client tries another. */
  catchUpMilliseconds: 30_000,
  /** The period of etcd's progress notifications. */
  progressMilliseconds: 10 * 60_000,
};

export type WatchSettings = typeof defaults;

/** A stream stops reading while this many of its requests, or this many characters of their keys, wait. */
const mostWaitingRequests = 512;
const mostWaitingCharacters = 64 * 1024;

export function watchService(backend: Backend, overrides: Partial<WatchSettings> = {}): Service {
  const settings = { ...defaults, ...overrides };
  const tombstones = backend.server.keepTombstones();
  const host: WatchHost = {
    ...settings,
    proofs: new QuietProofs(tombstones, (page) => backend.execute(page), settings.catchUpMilliseconds),
    appliedRevision: () => tombstones.revision,
    room: new WatchRoom(settings),
    headOf: headEncoder(backend),
  };
  const readPresent = (): Promise<Present> =>
    backend.gateway.run(async (_store, _operations, feed) => ({ ...(await feed.history()), feed }));
  return { Watch: { role: 'read', stream: (stream) => serve(host, stream, readPresent) } };
}

/** Answers the requests in order. Each needs the present revision, and those reads overlap. */
async function serve(
  host: WatchHost,
  stream: Stream<WatchRequest, WatchResponse>,
  readPresent: () => Promise<Present>,
): Promise<void> {
  expectWatches(stream);
  const watches = new WatchStream(host, stream);
  const over = new Promise<void>((resolve) => stream.signal.addEventListener('abort', () => resolve()));
  void over.then(() => watches.close());
  stream.beforeStop = () => Promise.race([watches.takeLeave(), over]);
  let handled: Promise<void> = Promise.resolve();
  let requests = 0;
  let characters = 0;
  for await (const request of stream.requests()) {
    const { createRequest, cancelRequest, progressRequest } = request;
    if ((createRequest ?? cancelRequest ?? progressRequest) === undefined) continue;
    const size = (createRequest?.key.length ?? 0) + (createRequest?.rangeEnd.length ?? 0);
    requests = requests + 1;
    characters = characters + size;
    const reading = readPresent();
    if (createRequest?.startRevision === 0) holdWritesDuring(stream, reading);
    handled = Promise.all([reading, handled])
      .then(([present]) => watches.handle(request, present))
      .catch((error: unknown) => stream.fail(error))
      .then(() => {
        requests -= 1;
        characters -= size;
      });
    if (requests >= mostWaitingRequests || characters >= mostWaitingCharacters) await handled;
  }
  // A client that has sent its last request still gets its events.
  if (!stream.isOver) await over;
}

/** Watchers that are served in the same turn share the encoding of a header. */
function headEncoder(backend: Backend): WatchHost['headOf'] {
  const heads = new Map<WatchFormat, Map<number, Buffer>>();
  return (revision, format) => {
    if (heads.size === 0) process.nextTick(() => heads.clear());
    let known = heads.get(format);
    if (known === undefined) heads.set(format, (known = new Map<number, Buffer>()));
    let head = known.get(revision);
    if (head === undefined) known.set(revision, (head = format.head(backend.header(revision))));
    return head;
  };
}
