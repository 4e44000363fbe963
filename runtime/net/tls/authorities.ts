/** Chains of certificates, and the intermediate authorities at which they may end. */
import type { X509Certificate } from 'node:crypto';

const digitalSignature = 0x80;
const keyEncipherment = 0x20;
const keyAgreement = 0x08;

/**
 * The extended key usages for the two sides of a connection. Each has its object identifier, also in DER, and the bits
 * of the plain key usage of which OpenSSL wants one.
 */
const usages = {
  serverAuth: {
    id: '1.3.6.1.5.5.7.3.1',
    der: '06082b06010505070301',
    bits: digitalSignature | keyEncipherment | keyAgreement,
  },
  clientAuth: { id: '1.3.6.1.5.5.7.3.2', der: '06082b06010505070302', bits: digitalSignature | keyAgreement },
} as const;

/** Node does not show the plain key usage. In DER it is an identifier, perhaps "critical", and a wrapped bit string. */
const keyUsagePattern = /^(?:..)*?0603551d0f(?:0101..)?040[45]030[23]0.(..)/;

export type Usage = keyof typeof usages;

/** The sides of a connection on which peers accept this certificate of a process. */
export function usagesOf(certificate: X509Certificate): Usage[] {
  const bits = parseInt(keyUsagePattern.exec(certificate.raw.toString('hex'))?.[1] ?? 'ff', 16);
  return extendedUsagesOf(certificate).filter((usage) => (bits & usages[usage].bits) !== 0);
}

/** Completes a sentence about a certificate. */
export function lackOf(usage: Usage): string {
  return `lacks ${usage}. Add that to its extendedKeyUsage, and digitalSignature to any keyUsage`;
}

/** A certificate without extended key usages is good for both sides. Node calls that extension `keyUsage`. */
function extendedUsagesOf(certificate: X509Certificate): Usage[] {
  const listed = certificate.keyUsage as readonly string[] | undefined;
  return (Object.keys(usages) as Usage[]).filter((usage) => listed?.includes(usages[usage].id) ?? true);
}

function hasSigned(issuer: X509Certificate, certificate: X509Certificate): boolean {
  return certificate.issuer === issuer.subject && certificate.verify(issuer.publicKey);
}

/** The authorities whose own issuer is not in the list. A root is its own issuer. */
export function intermediatesAmong(authorities: readonly X509Certificate[]): X509Certificate[] {
  return authorities.filter((one) => one.ca && !authorities.some((other) => hasSigned(other, one)));
}

/**
 * OpenSSL ends a chain only at a root, or at a certificate that is followed by a list of trusted usages, as
 * `openssl x509 -addtrust` writes it.
 */
export function asTrustAnchor(authority: X509Certificate): string {
  const sequence = (content: Buffer): Buffer => Buffer.concat([Buffer.from([0x30, content.length]), content]);
  const trusted = Buffer.concat(
    extendedUsagesOf(authority).map((usage) => Buffer.from(usages[usage].der, 'hex')),
  );
  const text = Buffer.concat([authority.raw, sequence(sequence(trusted))]).toString('base64');
  const lines = text.replace(/.{1,64}/g, '$&\n');
  return `-----BEGIN TRUSTED CERTIFICATE-----\n${lines}-----END TRUSTED CERTIFICATE-----\n`;
}

/** Follows a chain from its first certificate. Returns the issuer at which it breaks, unless it reaches an authority. */
export function missingIssuer(
  [link, ...others]: readonly X509Certificate[],
  authorities: readonly X509Certificate[],
): string | undefined {
  if (link === undefined || authorities.some((authority) => hasSigned(authority, link))) return undefined;
  const next = others.find((other) => hasSigned(other, link));
  if (next === undefined) return shortName(link.issuer);
  return missingIssuer([next, ...others.filter((other) => other !== next)], authorities);
}

/** The common name in a subject or an issuer, or else all of it. */
export function shortName(distinguishedName = ''): string {
  return /^CN=(.*)$/m.exec(distinguishedName)?.[1] ?? distinguishedName.replaceAll('\n', ', ');
}
