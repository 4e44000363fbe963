import type { PeerCertificate } from 'node:tls';

/** The names that an authority has put into a certificate. */
export interface CertificateNames {
  /** Undefined unless the subject has exactly one. */
  readonly commonName: string | undefined;
  readonly uris: readonly string[];
  readonly dnsNames: readonly string[];
}

/** Chooses the name of a process, or returns undefined to refuse its certificate. */
export type NameOf = (names: CertificateNames) => string | undefined;

type Fields = Partial<Pick<PeerCertificate, 'subject' | 'subjectaltname'>>;

/** Returns the name, or the end of a sentence that says why the certificate has none. */
export function nameIn(fields: Fields, nameOf: NameOf | undefined): string | { readonly fault: string } {
  const subject: unknown = fields.subject?.CN;
  const commonName = typeof subject === 'string' ? subject : undefined;
  if (nameOf === undefined)
    return (
      commonName ?? {
        fault: 'needs exactly one common name (CN). Issue a new one, or choose a URI or DNS name',
      }
    );
  try {
    const uris = alternativeNames(fields, 'URI');
    const dnsNames = alternativeNames(fields, 'DNS');
    const name: unknown = nameOf({ commonName, uris, dnsNames });
    if (typeof name === 'string' && name !== '') return name;
    return { fault: 'has no name of the form that this system expects. Issue a new one' };
  } catch (error) {
    return { fault: `made nameOf throw ${error instanceof Error ? error.name : 'a value'}` };
  }
}

/** Node writes a name that has a comma or a quote as a JSON string, and escapes the comma. So no name can forge another. */
export function alternativeNames(
  { subjectaltname = '' }: Fields,
  kind: 'URI' | 'DNS' | 'IP Address',
): string[] {
  return subjectaltname
    .split(', ')
    .filter((entry) => entry.startsWith(`${kind}:`))
    .map((entry) => entry.slice(kind.length + 1))
    .map((name) => (name.startsWith('"') ? (JSON.parse(name) as string) : name));
}
