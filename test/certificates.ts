/** Makes certificates at the time of a test, so that none can expire in the repository, and without openssl. */
import { generateKeyPairSync, randomBytes, sign, X509Certificate } from 'node:crypto';
import type { KeyObject } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

export interface CertificateFiles {
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
}

export interface CertificateOptions {
  /** The period of validity, in days from now. */
  readonly days?: readonly [from: number, to: number];
  /** The only IPv4 address that the certificate covers. */
  readonly host?: string;
  readonly dnsNames?: readonly string[];
  readonly uris?: readonly string[];
  /** The only side of a connection for which it is good. Default: both. */
  readonly usage?: 'serverAuth' | 'clientAuth';
  /** The first byte of the key usage, in which 0x80 is digitalSignature. Default: no such extension. */
  readonly keyUsage?: number;
  /** Adds a critical extension that nobody knows. */
  readonly isExotic?: boolean;
  /** The files' name without its extension. Default: the certificate's name. */
  readonly file?: string;
}

export const dayMilliseconds = 86_400_000;

/** A certificate authority that writes its files into a folder. */
export class Authority {
  readonly path: string;
  readonly pem: string;
  private readonly folder: string;
  private readonly name: string;
  private readonly keys = newKeys();

  constructor(
    folder: string,
    name = 'test authority',
    file = 'ca',
    parent?: { readonly issuer: Authority; readonly days: readonly number[] },
  ) {
    this.folder = folder;
    this.name = name;
    this.path = join(folder, `${file}.pem`);
    const isAuthority = extension('551d13', sequence(der(0x01, Buffer.from([0xff]))));
    const { issuer = this, days = [-30, 30] } = parent ?? {};
    this.pem = issuer.signed(name, this.keys.publicKey, days, isAuthority);
    writeFileSync(this.path, this.pem);
  }

  /** Makes an intermediate authority. */
  delegate(folder: string, name: string, days = [-30, 30]): Authority {
    return new Authority(folder, name, 'ca', { issuer: this, days });
  }

  /** The empty name gives a certificate without a subject. */
  issue(name: string, options: CertificateOptions = {}): CertificateFiles {
    const { days = [-1, 1], host = '127.0.0.1', dnsNames = [], uris = [], usage, file = name } = options;
    const { publicKey, privateKey } = newKeys();
    const cert = join(this.folder, `${file}.pem`);
    const key = join(this.folder, `${file}.key`);
    const names = sequence(
      der(0x87, Buffer.from(host.split('.').map(Number))),
      ...dnsNames.map((text) => der(0x82, Buffer.from(text))),
      ...uris.map((text) => der(0x86, Buffer.from(text))),
    );
    const usages = sequence(objectId(`2b060105050703${usage === 'serverAuth' ? '01' : '02'}`));
    const extensions = [extension('551d11', names), ...(usage ? [extension('551d25', usages)] : [])];
    if (options.keyUsage) extensions.push(extension('551d0f', der(0x03, Buffer.from([0, options.keyUsage]))));
    if (options.isExotic)
      extensions.push(sequence(objectId('2a0304'), der(0x01, Buffer.from([0xff])), der(0x04, sequence())));
    writeFileSync(cert, this.signed(name, publicKey, days, Buffer.concat(extensions)));
    writeFileSync(key, privateKey.export({ type: 'pkcs8', format: 'pem' }));
    return { ca: this.path, cert, key };
  }

  /** The structure is that of RFC 5280, section 4.1. */
  private signed(name: string, publicKey: KeyObject, days: readonly number[], extra: Buffer): string {
    const ecdsaWithSha256 = sequence(objectId('2a8648ce3d040302'));
    const content = sequence(
      der(0xa0, der(0x02, Buffer.from([2]))),
      der(0x02, Buffer.from([1]), randomBytes(8)),
      ecdsaWithSha256,
      commonName(this.name),
      sequence(...days.map(dayFromNow)),
      commonName(name),
      publicKey.export({ type: 'spki', format: 'der' }),
      der(0xa3, sequence(extra)),
    );
    const signature = der(0x03, Buffer.from([0]), sign('sha256', content, this.keys.privateKey));
    return new X509Certificate(sequence(content, ecdsaWithSha256, signature)).toString();
  }
}

function newKeys(): { readonly publicKey: KeyObject; readonly privateKey: KeyObject } {
  return generateKeyPairSync('ec', { namedCurve: 'P-256' });
}

function der(tag: number, ...parts: readonly Buffer[]): Buffer {
  const body = Buffer.concat(parts);
  const { length } = body;
  const size =
    length < 0x80 ? [length] : length < 0x100 ? [0x81, length] : [0x82, length >> 8, length & 0xff];
  return Buffer.concat([Buffer.from([tag, ...size]), body]);
}

function sequence(...parts: readonly Buffer[]): Buffer {
  return der(0x30, ...parts);
}

function objectId(hex: string): Buffer {
  return der(0x06, Buffer.from(hex, 'hex'));
}

function commonName(name: string): Buffer {
  if (name === '') return sequence();
  return sequence(der(0x31, sequence(objectId('550403'), der(0x0c, Buffer.from(name)))));
}

function extension(id: string, value: Buffer): Buffer {
  return sequence(objectId(id), der(0x04, value));
}

/** A GeneralizedTime, which unlike UTCTime goes beyond 2049. */
function dayFromNow(days: number): Buffer {
  const text = new Date(Date.now() + days * dayMilliseconds).toISOString();
  return der(0x18, Buffer.from(text.replace(/\.\d+|[-:T]/gu, '')));
}
