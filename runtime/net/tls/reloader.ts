import { NetworkError } from '../errors.ts';
import type { NetEnvironment } from '../transport.ts';
import { lackOf } from './authorities.ts';
import type { Usage } from './authorities.ts';
import { canBeReadAgain, checkCredentials, readCredentials, showTime } from './credentials.ts';
import type { CredentialOptions, Credentials, CredentialTexts, OwnCertificate } from './credentials.ts';
import { refusalsOf } from './trial.ts';

/** With a wildcard in the certificate, callers could name any number of hosts. */
const mostHosts = 256;

/** Keeps the last usable contents of the credential files. */
export class Reloader {
  current: Credentials;
  private readonly files: CredentialOptions;
  private readonly environment: NetEnvironment;
  private readonly isReloadable: boolean;
  private texts: CredentialTexts;
  /** The last fault, and the number of reloads in a row that found it. */
  private fault = { message: '', count: 0 };
  private hasWarnedOfExpiry = false;
  /** The hosts by which this process is dialled. Empty unless it listens. */
  private readonly hosts: Set<string>;
  private reportedLapses: readonly string[] = [];
  /** The last files that failed their trial. */
  private refused: { readonly texts: CredentialTexts; readonly reason: string } | undefined = undefined;
  private readonly change: (action: () => void) => void;

  /**
   * Throws NetworkError `CREDENTIALS_INVALID`.
   * @param change Runs an action that replaces `current` outside `reload`.
   */
  constructor(files: CredentialOptions, environment: NetEnvironment, change: (action: () => void) => void) {
    this.change = change;
    this.files = files;
    this.environment = environment;
    this.texts = readCredentials(files);
    this.isReloadable = canBeReadAgain(files);
    this.current = checkCredentials(files, this.texts, this.now());
    this.hosts = new Set(files.hosts);
    const issuer = this.current.own?.missingIssuer;
    if (issuer !== undefined) this.warn(`${this.missingLink(issuer)}. Peers with the same ca will refuse it`);
    this.reportLapses();
  }

  /** Records a host at which this process listens, or by which a peer has reached it. */
  noteHost(host: string): void {
    if (this.hosts.size < mostHosts) this.hosts.add(host);
  }

  /** The time of day. */
  now(): number {
    return this.environment.clock.unixMilliseconds?.() ?? Date.now();
  }

  /** Reads the files again. It compares their contents, because tools replace them through links and renames. */
  reload(): void {
    try {
      this.current = this.current.at(this.now());
      const texts = this.isReloadable ? readCredentials(this.files) : this.texts;
      if (!isSame(texts, this.texts)) this.adopt(texts);
      this.fault.message = '';
    } catch (error) {
      this.noteFault(error as Error);
    }
    this.reportLapses();
    this.checkExpiry();
  }

  private adopt(texts: CredentialTexts): void {
    if (this.refused !== undefined && isSame(texts, this.refused.texts)) throw new Error(this.refused.reason);
    const next = checkCredentials(this.files, texts, this.now());
    const before = this.current.own;
    const after = next.own;
    const loss = before && after && this.lossBetween(before, after);
    if (loss !== undefined) throw new Error(loss);
    this.hasWarnedOfExpiry &&= before?.endMilliseconds === after?.endMilliseconds;
    if (after !== undefined) void this.tryOut(texts, next);
    this.texts = texts;
    this.current = next;
  }

  /** Goes back to the present credentials if they pass a handshake that the next ones fail. */
  private async tryOut(texts: CredentialTexts, next: Credentials): Promise<void> {
    const { current, texts: previous } = this;
    const [before, after] = await Promise.all([refusalsOf(current), refusalsOf(next)]);
    const side = this.sides.find((one) => before[one] === undefined && after[one] !== undefined);
    if (side === undefined || this.texts !== texts) return;
    const reason = `peers would refuse the certificate ${this.files.cert} for ${side}, with ${after[side]}. Check its extensions and those of its issuers`;
    this.refused = { texts, reason };
    this.texts = previous;
    this.change(() => (this.current = current));
  }

  /** The sides of a connection on which this process shows its certificate. */
  private get sides(): readonly Usage[] {
    return this.hosts.size > 0 ? ['serverAuth', 'clientAuth'] : ['clientAuth'];
  }

  /** Says why peers that accept the old certificate would refuse the new one, if they would. */
  private lossBetween(before: OwnCertificate, after: OwnCertificate): string | undefined {
    const subject = `the certificate ${this.files.cert}`;
    if (before.missingIssuer === undefined && after.missingIssuer !== undefined)
      return this.missingLink(after.missingIssuer);
    if (before.name !== after.name) return `${subject} is for "${after.name}", but this is "${before.name}"`;
    const listens = this.hosts.size > 0;
    const usage = this.sides.find((one) => before.usages.includes(one) && !after.usages.includes(one));
    if (usage !== undefined) return `${subject} ${lackOf(usage)}`;
    const used = [...this.hosts].filter((host) => before.covers(host));
    // Behind a wildcard address or NAT, the hosts in use may be unknown. It must name one of those that could be.
    const isNamed = (host: string): boolean => after.covers(host) || after.hosts.includes(host);
    const keepsNone = listens && ![...before.hosts, ...this.hosts].some(isNamed);
    const lost = used.length === 0 && keepsNone ? before.hosts[0] : used.find((host) => !after.covers(host));
    return lost && `${subject} does not name the host ${lost}. Add that to its subjectAltName`;
  }

  private missingLink(issuer: string): string {
    const { cert, ca } = this.files;
    return `no authority in ${ca} has signed the certificate ${cert}. If its issuer "${issuer}" is an intermediate, append a valid certificate of that`;
  }

  private reportLapses(): void {
    const { lapses } = this.current;
    for (const lapse of lapses) if (!this.reportedLapses.includes(lapse)) this.warn(lapse);
    this.reportedLapses = lapses;
  }

  private warn(text: string): void {
    this.environment.warn?.(new NetworkError('CREDENTIALS_INVALID', text));
  }

  private noteFault({ message }: Error): void {
    this.fault = { message, count: message === this.fault.message ? this.fault.count + 1 : 1 };
    // The first look may have fallen between the new certificate and its key.
    if (this.fault.count === 2) this.warn(`${message}. The previous credentials stay in use`);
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

function isSame(one: CredentialTexts, other: CredentialTexts): boolean {
  return JSON.stringify(one) === JSON.stringify(other);
}
