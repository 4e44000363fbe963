import { checkServerIdentity } from 'node:tls';
import type { PeerCertificate, TLSSocket } from 'node:tls';
import { validityFault } from './credentials.ts';
import { nameIn } from './names.ts';
import type { NameOf } from './names.ts';

/** A certificate that a peer has presented. */
export interface Presented {
  readonly name: string;
  /** A sentence that says why the certificate does not count at the given time, if so. */
  faultAt(unixMilliseconds: number): string | undefined;
  /** True if the certificate was issued for this host name or IP address. */
  covers(host: string): boolean;
}

/** Returns undefined if the peer has presented no certificate. */
export function presentedOn(socket: TLSSocket, nameOf: NameOf | undefined): Presented | undefined {
  const certificate: Partial<PeerCertificate> | null = socket.getPeerCertificate();
  if (certificate?.valid_to === undefined) return undefined;
  const { subject, subjectaltname, valid_from: from = '', valid_to: to } = certificate;
  const start = Date.parse(from);
  const end = Date.parse(to);
  const name = nameIn(certificate, nameOf);
  const nameFault = typeof name === 'string' ? undefined : name.fault;
  const fault = socket.authorized
    ? nameFault
    : verificationFault(String(socket.authorizationError), certificate);
  return {
    name: typeof name === 'string' ? name : '',
    faultAt: (now) => {
      const reason = validityFault(start, end, now) ?? fault;
      return reason && `the certificate${typeof name === 'string' ? ` of ${quoted(name)}` : ''} ${reason}`;
    },
    covers: (host) => checkServerIdentity(host, { subject, subjectaltname } as PeerCertificate) === undefined,
  };
}

/** Makes a peer's text safe for a log. */
function quoted(text: unknown): string {
  return JSON.stringify(printable(String(text).slice(0, 64)));
}

export function printable(text: string): string {
  return text.replace(/\p{C}/gu, '?');
}

/** @param code OpenSSL's name for the fault. */
function verificationFault(code: string, { issuer, subjectaltname }: Partial<PeerCertificate>): string {
  if (/ISSUER|SELF_SIGNED|SIGNATURE/.test(code))
    return `was signed by another authority, ${quoted(issuer?.CN ?? '')}. Get one from this system's authority, append a missing intermediate to it, or correct ca`;
  if (code === 'CERT_HAS_EXPIRED') return 'or that of its authority has expired. Issue a new one';
  if (code === 'INVALID_PURPOSE')
    return 'may not be used on this side of a connection. Issue one for both serverAuth and clientAuth';
  if (code !== 'ERR_TLS_CERT_ALTNAME_INVALID') return `is not valid (${code})`;
  const hosts = subjectaltname === undefined ? 'no host' : `only ${quoted(subjectaltname)}`;
  return `names ${hosts}. Add this host to its subjectAltName`;
}
