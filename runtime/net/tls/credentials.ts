import { constants, createPrivateKey, X509Certificate } from 'node:crypto';
import type { KeyObject } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { checkServerIdentity, createSecureContext } from 'node:tls';
import type { SecureContext, SecureContextOptions } from 'node:tls';
import { NetworkError } from '../errors.ts';
import { asTrustAnchor, intermediatesAmong, missingIssuer, shortName, usagesOf } from './authorities.ts';
import type { Usage } from './authorities.ts';
import { alternativeNames, nameIn } from './names.ts';
import type { NameOf } from './names.ts';

/** The paths of files in PEM format. */
export interface CredentialFiles {
  /** The certificates of the authorities that sign peers: roots or intermediates. No other counts, not even the system's. */
  readonly ca: string;
  /** This process's certificate, followed by any intermediate ones. */
  readonly cert?: string | undefined;
  /** The certificate's private key, without a passphrase. */
  readonly key?: string | undefined;
}

/** The files, and the host's rules for their certificate. */
export interface CredentialOptions extends CredentialFiles {
  /** Chooses the name of this process and of each peer from a certificate. Default: the common name (CN). */
  readonly nameOf?: NameOf | undefined;
  /** Hosts by which peers dial this process. No new certificate may drop one. Those seen in use need no mention. */
  readonly hosts?: readonly string[] | undefined;
}

/** The contents of the files at one moment. */
export type CredentialTexts = CredentialFiles;

/** Files that fit together. */
export interface Credentials {
  readonly options: SecureContextOptions;
  readonly context: SecureContext;
  /** The fingerprints of the authorities that count. */
  readonly authorities: readonly string[];
  /** A sentence for each intermediate authority that is not valid now, and so does not count. */
  readonly lapses: readonly string[];
  /** The same files at a later time. OpenSSL does not check the dates of the intermediate at which a chain ends. */
  at(unixMilliseconds: number): Credentials;
  /** Undefined without a certificate. */
  readonly own: OwnCertificate | undefined;
}

export interface OwnCertificate {
  readonly name: string;
  readonly startMilliseconds: number;
  readonly endMilliseconds: number;
  /** The issuer of which neither file has a valid certificate. That is a mistake, unless a separate authority signs this process. */
  readonly missingIssuer: string | undefined;
  readonly usages: readonly Usage[];
  /** Its DNS names and IP addresses. */
  readonly hosts: readonly string[];
  covers(host: string): boolean;
}

/** Throws NetworkError `CREDENTIALS_INVALID`. */
export function readCredentials({ ca, cert, key }: CredentialFiles): CredentialTexts {
  return {
    ca: readText('the authority', ca),
    cert: cert && readText('the certificate', cert),
    key: key && readText('the key', key),
  };
}

/** False for a pipe, as in `<(command)`. Reading it again would give nothing, or block. */
export function canBeReadAgain({ ca, cert, key }: CredentialFiles): boolean {
  return [ca, cert, key].every((path) => path === undefined || statSync(path).isFile());
}

/** Throws NetworkError `CREDENTIALS_INVALID`. A message never quotes a file, since it may hold a key. */
export function checkCredentials(
  files: CredentialOptions,
  texts: CredentialTexts,
  nowMilliseconds: number,
): Credentials {
  const authorities = certificatesIn(`the authority ${files.ca}`, texts.ca);
  const own = files.cert === undefined ? undefined : checkOwn(files, texts, authorities, nowMilliseconds);
  const intermediates = intermediatesAmong(authorities);
  const credentialsAt = (now: number, before?: Credentials): Credentials => {
    const anchors = intermediates.filter((one) => lapseOf(one, now) === undefined);
    const lapses = intermediates
      .filter((one) => !anchors.includes(one))
      .map((one) => `the authority "${shortName(one.subject)}" in ${files.ca} ${lapseOf(one, now)}`);
    if (before?.lapses.join() === lapses.join()) return before;
    const counting = authorities.filter((one) => anchors.includes(one) || !intermediates.includes(one));
    // Of two copies of a certificate, OpenSSL keeps the first.
    const ca = anchors.map(asTrustAnchor).join('') + texts.ca;
    // A resumed session would skip the check of the certificate.
    const options = { ...texts, ca, secureOptions: constants.SSL_OP_NO_TICKET } as SecureContextOptions;
    const credentials: Credentials = {
      options,
      context: contextOf(files, options),
      lapses,
      own,
      authorities: counting.map(({ fingerprint256 }) => fingerprint256),
      at: (later) => credentialsAt(later, credentials),
    };
    return credentials;
  };
  return credentialsAt(nowMilliseconds);
}

function lapseOf({ validFrom, validTo }: X509Certificate, now: number): string | undefined {
  return validityFault(Date.parse(validFrom), Date.parse(validTo), now);
}

function contextOf({ cert }: CredentialFiles, options: SecureContextOptions): SecureContext {
  try {
    return createSecureContext(options);
  } catch (cause) {
    throw invalid(`OpenSSL refuses the certificate ${cert}: ${(cause as Error).message}`, cause);
  }
}

/** Such as `2031-05-01 12:00:00 UTC`. */
export function showTime(unixMilliseconds: number): string {
  return `${new Date(unixMilliseconds).toISOString().slice(0, 19).replace('T', ' ')} UTC`;
}

/** Completes a sentence about a certificate, unless it is valid now. */
export function validityFault(start: number, end: number, now: number): string | undefined {
  if (now > end) return `expired at ${showTime(end)}. Issue a new one`;
  return now < start ? `is not valid before ${showTime(start)}. Check the clocks` : undefined;
}

function checkOwn(
  files: CredentialOptions,
  texts: CredentialTexts,
  authorities: readonly X509Certificate[],
  now: number,
): OwnCertificate {
  const subject = `the certificate ${files.cert}`;
  const chain = certificatesIn(subject, texts.cert ?? '');
  const [leaf] = chain as [X509Certificate];
  if (!leaf.checkPrivateKey(keyIn(`the key ${files.key}`, texts.key ?? '')))
    throw invalid(`the key ${files.key} does not belong to ${subject}. Give the key that was made with it`);
  const fields = leaf.toLegacyObject();
  const name = nameIn(fields, files.nameOf);
  if (typeof name !== 'string') throw invalid(`${subject} ${name.fault}`);
  const startMilliseconds = Date.parse(leaf.validFrom);
  const endMilliseconds = Date.parse(leaf.validTo);
  const fault = validityFault(startMilliseconds, endMilliseconds, now);
  if (fault !== undefined) throw invalid(`${subject} ${fault}`);
  const isValid = (one: X509Certificate): boolean => lapseOf(one, now) === undefined;
  const links = chain.slice(1).filter((link) => link.ca && isValid(link));
  return {
    name,
    startMilliseconds,
    endMilliseconds,
    missingIssuer: missingIssuer([leaf, ...links], authorities.filter(isValid)),
    usages: usagesOf(leaf),
    hosts: [...alternativeNames(fields, 'DNS'), ...alternativeNames(fields, 'IP Address')],
    covers: (host) => checkServerIdentity(host, fields) === undefined,
  };
}

function readText(what: string, path: string): string {
  try {
    return readFileSync(path, 'latin1');
  } catch (cause) {
    const { code = 'unknown error' } = cause as NodeJS.ErrnoException;
    throw invalid(`cannot read ${what} ${path}: ${readFaults[code] ?? code}`, cause);
  }
}

const readFaults: Readonly<Record<string, string>> = {
  ENOENT: 'there is no such file',
  EACCES: 'this user may not read it',
  EISDIR: 'it is a directory',
};

function certificatesIn(subject: string, text: string): readonly X509Certificate[] {
  const blocks = text.split(/(?=-----BEGIN CERTIFICATE-----)/).filter((part) => part.includes('BEGIN CERT'));
  if (blocks.length === 0)
    throw invalid(`${subject} has no line "-----BEGIN CERTIFICATE-----". Give a certificate in PEM format`);
  try {
    return blocks.map((block) => new X509Certificate(block));
  } catch (cause) {
    throw invalid(`${subject} is damaged or incomplete. Copy it again`, cause);
  }
}

function keyIn(subject: string, text: string): KeyObject {
  if (text.includes('ENCRYPTED'))
    throw invalid(`${subject} has a passphrase. Remove it with "openssl pkey", and protect the file`);
  try {
    return createPrivateKey(text);
  } catch (cause) {
    throw invalid(`${subject} is not a complete private key in PEM format`, cause);
  }
}

function invalid(message: string, cause?: unknown): NetworkError {
  return new NetworkError('CREDENTIALS_INVALID', message, { cause });
}
