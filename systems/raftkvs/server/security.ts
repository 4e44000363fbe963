import { createServer } from 'node:http';
import type { IncomingMessage, RequestListener, Server } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import { NetworkError, nodeEnvironment } from 'mpcal-ts/runtime';
import type { Environment, HubOptions, PeerName, Plain, TlsTransport, Transport } from 'mpcal-ts/runtime';
import { parseAddress } from '../../shared/address.ts';
import type { Logger } from '../../shared/log.ts';
import { codeOf } from '../../shared/text.ts';
import type { InnerOptions } from '../client/connect.ts';
import { nameOfPattern, idInName } from '../config/certificate-names.ts';
import type { RaftkvsConfig } from '../config/config.ts';
import { lowestGuest, NodeIds } from '../config/node-ids.ts';
import type { Role } from '../config/roles.ts';
import { RaftkvsError } from '../errors.ts';
import { hubEnvironment } from '../protocol/hub-environment.ts';
import { clientFrameLimitBytes } from '../protocol/requests.ts';
import { forbidden, permits } from '../protocol/roles.ts';
import { openTls } from '../start-failure.ts';
import { AccessFile } from './access-file.ts';
import { Access, inWords, isServer } from './access.ts';
import { Shortcut } from './shortcut.ts';

interface SecurityParts {
  readonly environment: Environment;
  readonly logger: Logger;
  readonly configPath: string | undefined;
  /** The peer whose connection has announced a guest's mailbox. */
  readonly holderOf: (guest: number) => PeerName | undefined;
}

export type Socket = IncomingMessage['socket'];

const fileWarnings: ReadonlySet<unknown> = new Set(['CREDENTIALS_INVALID', 'CERTIFICATE_EXPIRING']);

/** Decides who may connect to a server, which ids they may use, and what they may ask for. */
export class ServerSecurity {
  /** For the hub, the monitor and the failure detectors. */
  readonly network: Pick<HubOptions, 'environment' | 'transport' | 'frameLimitOf'>;
  /** For a client inside the server. */
  readonly clientOptions: Pick<InnerOptions, 'tls' | 'environment' | 'reroute'>;
  /** For the hub, which that client reaches in memory. */
  readonly mailboxTransport: Transport | undefined;
  private readonly config: RaftkvsConfig;
  private readonly parts: SecurityParts;
  private readonly ids: NodeIds;
  private readonly transport: TlsTransport | undefined;
  private readonly file: AccessFile | undefined;
  /** The hosts by which others dial this server. */
  private readonly hosts: readonly string[];
  private access: Access;
  private reportedExpiry: number | undefined = undefined;

  /** Throws RAFTKVS_CANNOT_START if the credentials are unusable, or not those of server `id`. */
  constructor(config: RaftkvsConfig, id: number, parts: SecurityParts) {
    const { logger, configPath } = parts;
    const environment = hubEnvironment(parts.environment, (problem) => this.warn(problem));
    const files = config.tls && filesOf(config.tls, id);
    this.config = config;
    this.parts = parts;
    this.ids = new NodeIds(config.numServers);
    this.access = new Access(config.access);
    const { mailboxAddr = '', monitorAddr = '' } = config.servers.get(id) ?? {};
    this.hosts = [mailboxAddr, monitorAddr]
      .map((address) => parseAddress(address)?.host ?? '')
      .filter((host) => !['', '0.0.0.0', '::'].includes(host));
    this.transport =
      files &&
      openTls(environment, {
        ...files,
        mode: config.tls?.mode,
        hosts: this.hosts,
        nameOf: nameOfPattern(config.tls?.names),
        mayActAs: (peer, node) => this.mayActAs(peer, node),
        nameOfToken: (token) => this.access.nameOfToken(token),
        refusalOf: (peer) =>
          this.roleOf(peer) ? undefined : `${inWords(peer)} has no role. Add it to access.certificates`,
      });
    const name = this.transport?.identity?.name ?? `server-${id}`;
    if (name !== `server-${id}`) {
      const message = `the certificate ${files?.cert} is for "${name}", but this server needs one for "server-${id}"`;
      throw new RaftkvsError('RAFTKVS_CANNOT_START', message);
    }
    const frameLimitOf = (peer: PeerName): number => (isServer(peer) ? Infinity : clientFrameLimitBytes);
    this.network = { environment, transport: this.transport, frameLimitOf };
    // That client reads the same files, so it would repeat each warning about them.
    const warn = (problem: Error): void => {
      if (!fileWarnings.has(codeOf(problem))) this.warn(problem);
    };
    // In the mode allow, other servers may not have TLS yet.
    const hasTls = files !== undefined && config.tls?.mode !== 'allow';
    const shortcut = new Shortcut(mailboxAddr, parts.environment);
    this.mailboxTransport = shortcut.serving(this.transport);
    this.clientOptions = {
      ...(hasTls && { tls: files, environment: { ...nodeEnvironment(), warn } }),
      reroute: (transport) => shortcut.dialling(transport),
    };
    this.file = files && configPath !== undefined ? new AccessFile(configPath, logger) : undefined;
  }

  /** Undefined without `tls`. */
  get expiryUnixMilliseconds(): number | undefined {
    return this.transport?.expiryUnixMilliseconds;
  }

  /** Says why clients would refuse this server's certificate, if they would. */
  certificateFault(): string | undefined {
    return this.hosts.map((host) => this.transport?.faultAt(host)).find((fault) => fault !== undefined);
  }

  /** A caller without an identity has come over plain TCP, which this server still accepts. */
  roleOf(peer: PeerName | undefined): Role | undefined {
    return peer === undefined ? 'admin' : this.access.roleOf(peer);
  }

  /** Returns RAFTKVS_FORBIDDEN if the peer's role is too low for an operation, such as `put` or `backup`. */
  denial(peer: PeerName | undefined, operation: string): RaftkvsError | undefined {
    const role = this.roleOf(peer);
    return peer === undefined || permits(role, operation)
      ? undefined
      : forbidden(inWords(peer), role, operation);
  }

  /** An HTTPS server with this server's certificate and mode. Without `tls`, an HTTP server. */
  createHttpServer(listener: RequestListener): Server {
    return this.createServer(
      () => createServer(listener),
      (options) => createHttpsServer(options, listener),
    );
  }

  /** The same, for a caller that makes the server itself. */
  createServer<Open extends Server, Secure extends Parameters<TlsTransport['secure']>[0]>(
    plain: () => Open,
    secure: (options: ReturnType<TlsTransport['serverOptions']>) => Secure,
  ): Open | Secure {
    const { transport } = this;
    const server = transport === undefined ? plain() : transport.secure(secure(transport.serverOptions()));
    server.on('listening', () => {
      const { address, port } = server.address() as { address: string; port: number };
      if (transport?.acceptsPlain === false || /^(127\.|::1$)/u.test(address)) return;
      const message = `port ${port} accepts plain HTTP from other machines, so anyone who reaches it is an admin`;
      this.warn(new NetworkError('PORT_UNPROTECTED', `${message}. Require TLS, or listen on loopback`));
    });
    return server;
  }

  /** Checks the caller of a request to such a server. Logs and throws RAFTKVS_UNAUTHENTICATED or RAFTKVS_FORBIDDEN. */
  authorize(
    { socket, headers: { authorization } }: Pick<IncomingMessage, 'socket' | 'headers'>,
    operation: string,
  ): void {
    const refuse = (error: RaftkvsError): never => {
      this.transport?.reportRefusal(socket, error.message);
      throw error;
    };
    const unauthenticated = (cause: string) => new RaftkvsError('RAFTKVS_UNAUTHENTICATED', cause);
    const token = authorization && /^Bearer +(\S+)$/iu.exec(authorization)?.[1];
    if (authorization !== undefined && !token)
      refuse(unauthenticated('the header Authorization must have the form "Bearer TOKEN"'));
    const identity = this.transport?.identify(socket, token);
    if (typeof identity === 'string') throw unauthenticated(identity);
    if (identity === undefined && token !== undefined)
      refuse(
        unauthenticated(
          'the token has travelled in clear. Replace it, and use https with a server that has tls',
        ),
      );
    const denial = this.denial(identity, operation);
    if (denial !== undefined) refuse(denial);
  }

  /** Call every second. Returns true if the roles have changed. */
  review(): boolean {
    this.reportCertificate();
    const section = this.file?.poll(this.access.section);
    if (section === undefined) return false;
    this.access = new Access(section);
    this.transport?.review();
    return true;
  }

  /** Logs the certificate in use, if it is new. */
  reportCertificate(): void {
    const expiry = this.expiryUnixMilliseconds;
    if (expiry === undefined || expiry === this.reportedExpiry) return;
    this.reportedExpiry = expiry;
    const mode = this.config.tls?.mode;
    const validUntil = new Date(expiry).toISOString();
    const roles = this.access.section === undefined ? '; without access, every certificate is an admin' : '';
    this.parts.logger.info(
      { event: 'certificate', mode, validUntil },
      `uses TLS in the mode ${mode}, with a certificate that is valid until ${validUntil}${roles}`,
    );
    const fault = this.certificateFault();
    if (fault !== undefined) this.warn(new NetworkError('CREDENTIALS_INVALID', fault));
  }

  private mayActAs(peer: PeerName, node: Plain): boolean {
    if (typeof node !== 'number') return false;
    if (node >= lowestGuest) {
      // Guests choose random ids, so an id belongs to whoever connected with it.
      const { name, isToken } = this.parts.holderOf(node) ?? peer;
      return name === peer.name && isToken === peer.isToken;
    }
    if (peer.isToken) return false;
    if (node <= this.ids.lastServer) return idInName('server', peer.name) === node;
    const named = idInName('client', peer.name);
    const claimed = this.ids.clientOf(node);
    const address = this.config.clients.get(claimed);
    return named === claimed || (address !== undefined && address === this.config.clients.get(named ?? 0));
  }

  /** Security is the operator's business, so its warnings go to the log. */
  private warn(problem: Error): void {
    const code = problem instanceof NetworkError ? problem.code : undefined;
    const isAboutSecurity =
      this.config.tls !== undefined || code === 'PORT_UNPROTECTED' || code === 'PEER_REFUSED';
    if (!isAboutSecurity) this.parts.environment.warn?.(problem);
    else this.parts.logger.warn({ event: 'network', code }, problem.message);
  }
}

function filesOf(
  { ca, cert, key }: NonNullable<RaftkvsConfig['tls']>,
  id: number,
): NonNullable<InnerOptions['tls']> & { readonly ca: string } {
  if (cert === undefined || key === undefined)
    throw new RaftkvsError(
      'RAFTKVS_CANNOT_START',
      'a server needs tls.cert and tls.key in the configuration',
    );
  return { ca, cert: cert.replaceAll('{id}', String(id)), key: key.replaceAll('{id}', String(id)) };
}
