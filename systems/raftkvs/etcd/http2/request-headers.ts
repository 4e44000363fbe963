/** The rules for the headers of a request (RFC 9113, sections 8.2 and 8.3). */
import type { RequestHeaders } from '../exchange.ts';

const pseudoHeaders: ReadonlySet<string> = new Set([':method', ':scheme', ':path', ':authority']);

/** These belong to a connection of HTTP/1. */
const forbiddenNames: ReadonlySet<string> = new Set([
  'connection',
  'keep-alive',
  'proxy-connection',
  'transfer-encoding',
  'upgrade',
]);

/** True if a header may follow the `earlier` ones. `isAfterRegular` says that one of those is no pseudo-header. */
export function mayFollow(name: string, earlier: RequestHeaders, isAfterRegular: boolean): boolean {
  if (name.startsWith(':')) return pseudoHeaders.has(name) && !isAfterRegular && !earlier.has(name);
  return /^[!-9;-@[-~]+$/u.test(name) && !forbiddenNames.has(name);
}

export function isValue(value: string): boolean {
  return !/[\0\r\n]/u.test(value);
}

export function isRequest(headers: RequestHeaders): boolean {
  const length = headers.get('content-length');
  return (
    headers.has(':method') &&
    headers.has(':scheme') &&
    (headers.get(':path') ?? '') !== '' &&
    (length === undefined || /^\d+$/u.test(length))
  );
}

/** Pseudo-headers come first, and trailers have none. */
export function isTrailers(headers: RequestHeaders): boolean {
  const [first = ''] = headers.keys();
  return !first.startsWith(':');
}
