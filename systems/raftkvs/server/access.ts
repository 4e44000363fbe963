import { createHash } from 'node:crypto';
import type { PeerName } from 'mpcal-ts/runtime';
import { idInName } from '../config/certificate-names.ts';
import type { AccessConfig } from '../config/config.ts';
import type { Role } from '../config/roles.ts';

/** The roles that an `access` section gives. Without one, every certificate of the authority is an admin's. */
export class Access {
  readonly section: AccessConfig | undefined;
  private readonly certificates: ReadonlyMap<string, Role>;
  private readonly tokens: ReadonlyMap<string, Role>;
  private readonly tokenNames: ReadonlyMap<string, string>;

  constructor(section: AccessConfig | undefined) {
    const tokens = Object.entries(section?.tokens ?? {});
    this.section = section;
    this.certificates = new Map(Object.entries(section?.certificates ?? {}));
    this.tokens = new Map(tokens.map(([name, { role }]) => [name, role]));
    this.tokenNames = new Map(tokens.map(([name, { sha256 }]) => [sha256, name]));
  }

  roleOf(peer: PeerName): Role | undefined {
    if (peer.isToken) return this.tokens.get(peer.name);
    return this.section === undefined || isServer(peer) ? 'admin' : this.certificates.get(peer.name);
  }

  /** The lookup compares hashes, so its timing says nothing about a token. */
  nameOfToken(token: string): string | undefined {
    return this.tokenNames.get(createHash('sha256').update(token).digest('hex'));
  }
}

export function isServer({ name, isToken }: PeerName): boolean {
  return !isToken && idInName('server', name) !== undefined;
}

export function inWords({ name, isToken }: PeerName): string {
  return `the ${isToken ? 'token' : 'certificate of'} ${JSON.stringify(name)}`;
}
