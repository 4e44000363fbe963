import { constants, createPrivateKey, X509Certificate } from 'node:crypto';
import type { KeyObject } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { checkServerIdentity, createSecureContext } from 'node:tls';
import type { SecureContext, SecureContextOptions } from 'node:tls';
import { NetworkError } from '../errors.ts';

/** The paths of files in PEM format. */
export interface CredentialFiles {
  /** The certificates of the authorities that sign peers. No other authority counts, not even those of the system. */
  readonly ca: string;
  /** This process's certificate, followed by any intermediate ones. Its common name (CN) is the name of the process. */
  readonly cert?: string | undefined;
  /** The certificate's private key, without a passphrase. */
  readonly key?: string | undefined;
}

/** The contents of the files at one moment. */
export type CredentialTexts = CredentialFiles;

/** Files that fit together. */
export interface Credentials {
  readonly options: SecureContextOptions;
  readonly context: SecureContext;
  /** The fingerprints of the authorities. */
  readonly authorities: readonly string[];
  /** Undefined without a certificate. */
  readonly own: OwnCertificate | undefined;
}

export interface OwnCertificate {
  readonly name: string;
  readonly startMilliseconds: number;
  readonly endMilliseconds: number;
  /** False if a separate authority signs this process, which is allowed. */
  readonly isSignedByCa: boolean;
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
  files: CredentialFiles,
  texts: CredentialTexts,
  nowMilliseconds: number,
): Credentials {
  const authorities = certificatesIn(`the authority ${files.ca}`, texts.ca);
  const own = files.cert === undefined ? undefined : checkOwn(files, texts, authorities, nowMilliseconds);
  // A resumed session would skip the check of the certificate.
  const options = { ...texts, secureOptions: constants.SSL_OP_NO_TICKET } as SecureContextOptions;
  try {
    const context = createSecureContext(options);
    return { options, context, authorities: authorities.map(({ fingerprint256 }) => fingerprint256), own };
  } catch (cause) {
    throw invalid(`OpenSSL refuses the certificate ${files.cert}: ${(cause as Error).message}`, cause);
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
  files: CredentialFiles,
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
  const name: unknown = fields.subject?.CN;
  if (typeof name !== 'string') throw invalid(`${subject} ${namelessFault}`);
  const [startMilliseconds, endMilliseconds] = [Date.parse(leaf.validFrom), Date.parse(leaf.validTo)];
  const fault = validityFault(startMilliseconds, endMilliseconds, now);
  if (fault !== undefined) throw invalid(`${subject} ${fault}`);
  const isSignedByCa = chain.some((link) => authorities.some(({ publicKey }) => link.verify(publicKey)));
  const covers = (host: string): boolean => checkServerIdentity(host, fields) === undefined;
  return { name, startMilliseconds, endMilliseconds, isSignedByCa, covers };
}

export const namelessFault = 'needs exactly one common name (CN). Issue a new one';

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
