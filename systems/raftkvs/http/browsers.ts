import type { IncomingMessage } from 'node:http';
import { showValue } from '../../shared/text.ts';
import { Problem } from '../gateway/problems.ts';

const loopbackAddress = /^(?:(?:::ffff:)?127\.|::1$)/u;
const numericOrLocalHost = /^(?:localhost|[\d.]+|\[[\da-f:.]+\])(?::\d+)?$/iu;

/**
 * Throws RAFTKVS_FORBIDDEN for a request from a web page. A browser on a trusted machine would otherwise send any
 * site's requests, even with its user's certificate.
 */
export function refuseWebPages({ headers: { origin, host = 'localhost' }, socket }: IncomingMessage): void {
  // Browsers name the origin in every request that is not a GET or a HEAD. The API has no pages of its own.
  if (origin !== undefined) {
    const message = `the request has the header Origin: ${showValue(origin)}, but web pages may not use this API`;
    throw new Problem('RAFTKVS_FORBIDDEN', message);
  }
  // A site can point its own name at 127.0.0.1, and then read as the same origin. With TLS, the name would not match.
  if ('encrypted' in socket || numericOrLocalHost.test(host)) return;
  if (!loopbackAddress.test(socket.localAddress ?? '')) return;
  const message = `the header Host is ${showValue(host)}, but on loopback it must be localhost or an IP address`;
  throw new Problem('RAFTKVS_FORBIDDEN', message);
}
