import type { Socket } from 'node:net';
import type { Server } from 'node:tls';
import type { DropCause } from '../counters.ts';
import { tlsFirstByte } from '../wire/wire.ts';
import type { Lobby } from './lobby.ts';

export interface DoorHandlers {
  /** Reports the handshakes that fail. */
  readonly server: Server;
  /** The answer to a plain caller that is not accepted. */
  readonly demand: Uint8Array | string;
  /** The socket stays in the lobby until the handler takes it out. */
  onTls(socket: Socket): void;
  onPlain(socket: Socket): void;
}

/** Sorts the callers of one port into TLS and plain TCP by their first byte. */
export class Door {
  readonly lobby: Lobby;
  private readonly acceptsPlain: boolean;
  private readonly handlers: DoorHandlers;
  private readonly report: (cause: DropCause, message: string) => void;

  constructor(lobby: Lobby, acceptsPlain: boolean, handlers: DoorHandlers, report: Door['report']) {
    this.lobby = lobby;
    this.acceptsPlain = acceptsPlain;
    this.handlers = handlers;
    this.report = report;
    handlers.server.on('tlsClientError', (error) => {
      const reason = opensslReason(error);
      if (reason !== undefined) report('garbage', `the TLS handshake of a caller failed: ${reason}`);
    });
  }

  receive(socket: Socket): void {
    this.lobby.enter(socket);
    socket.once('data', (bytes) => {
      const isTls = bytes[0] === tlsFirstByte;
      if (!isTls && !this.acceptsPlain) {
        this.reportRefusal(socket, 'it does not use TLS, so no certificate was presented');
        socket.end(this.handlers.demand);
        return;
      }
      socket.pause().unshift(bytes);
      if (isTls) this.handlers.onTls(socket);
      else if (this.lobby.leave(socket)) this.handlers.onPlain(socket.resume());
    });
  }

  reportRefusal({ remoteAddress }: Socket, reason: string): void {
    this.report('refused', `refused a connection from ${remoteAddress}: ${reason}`);
  }
}

/** Undefined if the error is not OpenSSL's, such as a reset. */
export function opensslReason({
  code,
  reason,
}: NodeJS.ErrnoException & { reason?: string }): string | undefined {
  return code?.startsWith('ERR_SSL_') === true ? (reason ?? code) : undefined;
}
