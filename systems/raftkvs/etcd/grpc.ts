/** A call in gRPC's protocol. */
import { messageOf } from '../../shared/text.ts';
import type { Dialect, Responder, Route } from './dialect.ts';
import { headerLimitBytes } from './exchange.ts';
import type { Exchange, Fields } from './exchange.ts';
import { FrameReader, framesOf, lengthOf, messageLimitBytes, prefixBytes } from './frames.ts';
import { OverBudget } from './protobuf.ts';
import type { Message } from './protobuf.ts';
import type { Reply } from './service.ts';
import { codes, etcdError, headersTooLarge, ownError, Status } from './statuses.ts';

/** No valid transaction comes near these. They bound the stack and the memory of decoding. */
export const mostDepth = 32;
export const mostItems = 32_768;

const responseHeaders: Fields = { ':status': '200', 'content-type': 'application/grpc' };
const success: Fields = { 'grpc-status': '0' };

export function isGrpc({ headers }: Exchange): boolean {
  // Only HTTP/2 names the scheme.
  return (
    headers.has(':scheme') &&
    headers.get(':method') === 'POST' &&
    headers.get('content-type')?.startsWith('application/grpc') === true
  );
}

export function decodeRequest(type: Message<unknown>, message: Buffer): unknown {
  try {
    return type.decode(message, { depth: mostDepth, items: mostItems });
  } catch (error) {
    if (error instanceof OverBudget) throw etcdError('tooManyOperations');
    throw new Status('INTERNAL', `grpc: error unmarshalling request: ${messageOf(error)}`);
  }
}

export class GrpcDialect implements Dialect {
  readonly name = 'grpc';
  readonly prefixBytes = prefixBytes;
  private readonly exchange: Exchange;
  private readonly frames = new FrameReader(messageLimitBytes);
  private found: Route | undefined = undefined;
  private hasBegun = false;

  constructor(exchange: Exchange) {
    this.exchange = exchange;
  }

  get missingBytes(): number {
    return this.frames.missingBytes;
  }

  route(routes: ReadonlyMap<string, Route>): Route {
    if (this.exchange.headerBytes > headerLimitBytes) throw headersTooLarge();
    const path = this.metadata(':path') ?? '';
    const encoding = this.metadata('grpc-encoding') ?? 'identity';
    this.found = routes.get(path);
    if (this.found === undefined) throw ownError('UNIMPLEMENTED', `${path} is not implemented`);
    if (encoding === 'identity') return this.found;
    throw new Status(
      'UNIMPLEMENTED',
      `grpc: Decompressor is not installed for grpc-encoding ${JSON.stringify(encoding)}`,
    );
  }

  metadata(name: string): string | undefined {
    return this.exchange.headers.get(name);
  }

  read(chunk: Buffer): readonly Buffer[] {
    const messages = this.frames.read(chunk);
    const isUnary = !this.hasBegun;
    if (isUnary && messages.length > 0 && (messages.length > 1 || this.frames.pendingBytes > 0))
      this.readExcess();
    return messages;
  }

  readExcess(): void {
    throw new Status('INTERNAL', 'grpc: a unary call has more than one message');
  }

  readEnd(): undefined {
    if (!this.hasBegun || this.frames.pendingBytes > 0)
      throw new Status('INTERNAL', 'grpc: the request ended before a whole message had arrived');
  }

  decode(message: Buffer): unknown {
    return decodeRequest((this.found as Route).request, message);
  }

  /** Some clients wait for the headers before they send. */
  begin(): void {
    this.hasBegun = true;
    this.exchange.respond(responseHeaders);
  }

  encode(reply: Reply<unknown>): readonly Buffer[] {
    return framesOf((this.found as Route).response, reply);
  }

  write(parts: readonly Buffer[], onSent?: () => void): void {
    this.exchange.write(parts, onSent);
  }

  answer(reply: Reply<unknown>, call: Responder): void {
    const parts = this.encode(reply);
    if (!Array.isArray(reply)) call.hold(lengthOf(parts));
    this.begin();
    if (call.hasRoom) return call.deliver(parts, success);
    this.exchange.write(parts);
    this.end(undefined);
  }

  end(status: Status | undefined): void {
    const trailers = status === undefined ? success : trailersOf(status);
    this.exchange.end(this.hasBegun ? trailers : { ...responseHeaders, ...trailers });
  }
}

function trailersOf({ code, message }: Status): Fields {
  const text = message.slice(0, 1_000).toWellFormed();
  return {
    'grpc-status': String(codes[code]),
    'grpc-message': text.replace(/[^ -$&-~]/gu, (character) => encodeURIComponent(character)),
  };
}
