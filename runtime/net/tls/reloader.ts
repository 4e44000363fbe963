import { NetworkError } from '../errors.ts';
import type { NetEnvironment } from '../transport.ts';
import { canBeReadAgain, checkCredentials, readCredentials, showTime } from './credentials.ts';
import type { CredentialFiles, Credentials, CredentialTexts } from './credentials.ts';

/** Keeps the last usable contents of the credential files. */
export class Reloader {
  current: Credentials;
  private readonly files: CredentialFiles;
  private readonly environment: NetEnvironment;
  private readonly isReloadable: boolean;
  private texts: CredentialTexts;
  /** The last fault, and the number of reloads in a row that found it. */
  private fault = { message: '', count: 0 };
  private hasWarnedOfExpiry = false;

  /** Throws NetworkError `CREDENTIALS_INVALID`. */
  constructor(files: CredentialFiles, environment: NetEnvironment) {
    this.files = files;
    this.environment = environment;
    this.texts = readCredentials(files);
    this.isReloadable = canBeReadAgain(files);
    this.current = checkCredentials(files, this.texts, this.now());
  }

  /** The time of day. */
  now(): number {
    return this.environment.clock.unixMilliseconds?.() ?? Date.now();
  }

  /** Reads the files again. It compares their contents, because tools replace them through links and renames. */
  reload(): void {
    try {
      const texts = this.isReloadable ? readCredentials(this.files) : this.texts;
      if (JSON.stringify(texts) !== JSON.stringify(this.texts)) this.adopt(texts);
      this.fault.message = '';
    } catch (error) {
      this.noteFault(error as Error);
    }
    this.checkExpiry();
  }

  private adopt(texts: CredentialTexts): void {
    const { cert, ca } = this.files;
    const next = checkCredentials(this.files, texts, this.now());
    const [before, after] = [this.current.own, next.own];
    if (before?.isSignedByCa === true && after?.isSignedByCa === false)
      throw new Error(`no authority in ${ca} has signed the certificate ${cert}`);
    if (before?.name !== after?.name)
      throw new Error(`the certificate ${cert} is for "${after?.name}", but this is "${before?.name}"`);
    this.hasWarnedOfExpiry &&= before?.endMilliseconds === after?.endMilliseconds;
    this.texts = texts;
    this.current = next;
  }

  private noteFault({ message }: Error): void {
    this.fault = { message, count: message === this.fault.message ? this.fault.count + 1 : 1 };
    // The first look may have fallen between the new certificate and its key.
    if (this.fault.count !== 2) return;
    const text = `${message}. The previous credentials stay in use`;
    this.environment.warn?.(new NetworkError('CREDENTIALS_INVALID', text));
  }

  /** Warns once in the last tenth of the certificate's life. */
  private checkExpiry(): void {
    const { own } = this.current;
    if (own === undefined || this.hasWarnedOfExpiry) return;
    const { startMilliseconds: start, endMilliseconds: end } = own;
    if (end - this.now() > (end - start) / 10) return;
    this.hasWarnedOfExpiry = true;
    const text = `the certificate ${this.files.cert} is valid only until ${showTime(end)}. Replace the file`;
    this.environment.warn?.(new NetworkError('CERTIFICATE_EXPIRING', text));
  }
}
