import { createHash } from 'node:crypto';
import { dirname, join } from 'node:path';
import { pino } from 'pino';
import { nodeEnvironment } from '../../../runtime/index.ts';
import type { Environment } from '../../../runtime/index.ts';
import type { Logger } from '../../../systems/shared/log.ts';
import { dayMilliseconds } from '../../certificates.ts';
import type { Authority } from '../../certificates.ts';

export const tokens = { reader: 'reader-Zm9vYmFy', writer: 'writer-YmF6cXV4' } as const;

const hashOf = (token: string): string => createHash('sha256').update(token).digest('hex');

export const access = {
  certificates: { viewer: 'read', app: 'write', operator: 'admin', 'client-1': 'write' },
  tokens: {
    dashboard: { role: 'read', sha256: hashOf(tokens.reader) },
    importer: { role: 'write', sha256: hashOf(tokens.writer) },
  },
} as const;

/** Issues the servers' certificates, and returns the section `tls` that names them. */
export function tlsSection(authority: Authority, servers: number): { ca: string; cert: string; key: string } {
  for (let id = 1; id <= servers; id += 1) authority.issue(`server-${id}`, { days: [-9, 9] });
  const stem = join(dirname(authority.path), 'server-{id}');
  return { ca: authority.path, cert: `${stem}.pem`, key: `${stem}.key` };
}

/** A process whose clock is five days behind starts with a certificate that has expired. */
export function environmentBehind(): Environment {
  const real = nodeEnvironment();
  return { ...real, clock: { ...real.clock, unixMilliseconds: () => Date.now() - 5 * dayMilliseconds } };
}

/** A logger at the most talkative level, and its messages. */
export function recordingLogger(): { readonly logger: Logger; readonly text: () => string } {
  const lines: string[] = [];
  const write = (line: string): void => void lines.push((JSON.parse(line) as { msg: string }).msg);
  return { logger: pino({ level: 'trace' }, { write }), text: () => lines.join('\n') };
}
