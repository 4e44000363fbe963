/** Notices when a simulated process starts something that only the real world can finish. */
import dgram from 'node:dgram';
import net from 'node:net';
import { Worker } from 'node:worker_threads';
import { Gzip } from 'node:zlib';
import type { Patches } from './patches.ts';
import type { Tenant } from './tenant.ts';
import { adoptImmediate, isAdopted } from './thread-pool.ts';

// cspell:ignore FSREQ FSEVENT STATWATCHER PIPECONNECT PIPESERVER GETNAMEINFO QUERYWRAP PROCESSWRAP
/** Node's names for the resources that wait for the real world. */
const escapes: readonly (readonly [types: RegExp, what: string])[] = [
  [/^(Timeout|Immediate)$/u, 'set a real timer'],
  [/^(FSREQ|FILEHANDLE|FSEVENT|STATWATCHER|leveldown|classic_level)/u, 'used real files'],
  [/^(TCP|UDP|HTTP2|PIPECONNECT|PIPESERVER|GETADDRINFO|GETNAMEINFO|QUERYWRAP)/u, 'used the real network'],
  [/^(PROCESSWRAP|WORKER)$/u, 'started a process or a thread'],
];

/** Inspects a resource that `tenant` has just created. */
export function noticeEscape(tenant: Tenant, type: string, resource: { unref?(): void }): void {
  const what = escapes.find(([types]) => types.test(type))?.[1];
  if (what === undefined) return;
  const evidence = evidenceOf(what);
  // The stream of a Blob, as for a CompressionStream, yields to the event loop between chunks.
  if (/ setImmediate .*\n.*node:internal\/blob:/u.test(evidence.stack ?? '')) {
    adoptImmediate(tenant, resource);
    return;
  }
  // The run fails now. An interval or a server must not keep the test's process alive.
  queueMicrotask(() => resource.unref?.());
  tenant.escaped(what, evidence);
}

/** Something that was opened before the run, such as a connection in a pool, creates no resource when it is used. */
export function watchOpenHandles(patches: Patches): void {
  const watch = <Self>(
    prototype: Self & object,
    key: string,
    what: string,
    isFine?: (self: Self) => boolean,
  ) =>
    patches.replace(prototype, key, (tenant, args, real, self) => {
      if (isFine?.(self as Self) !== true) tenant.escaped(what, evidenceOf(what));
      return real(...args);
    });
  const isOutput = (socket: object): boolean => 'fd' in socket && (socket.fd === 1 || socket.fd === 2);
  watch(net.Socket.prototype, 'write', 'wrote to a real socket', isOutput);
  watch(dgram.Socket.prototype, 'send', 'wrote to a real socket');
  watch(Worker.prototype, 'postMessage', 'sent a message to a real thread');
  // All streams of zlib share this prototype.
  const zlibBase = Object.getPrototypeOf(Object.getPrototypeOf(Gzip.prototype)) as { _handle: object };
  watch(zlibBase, '_transform', 'used a zlib stream from outside the run', ({ _handle }) =>
    isAdopted(_handle),
  );
}

function evidenceOf(what: string): Error {
  // Node's own frames alone may fill the usual limit.
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 40;
  const evidence = new Error(what);
  Error.captureStackTrace(evidence, evidenceOf);
  Error.stackTraceLimit = stackTraceLimit;
  return evidence;
}
