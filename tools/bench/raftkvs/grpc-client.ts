/** A client of etcd's API that costs little CPU, for both stores. */
import { once } from 'node:events';
import { connect } from 'node:http2';
import type { ClientHttp2Session } from 'node:http2';
import { methods, pathOf } from '../../../systems/raftkvs/etcd/messages.ts';
import type { StoreClient } from './load.ts';
import { waitUntil } from './processes.ts';

/** Waits for a leader among the servers, and returns its URL. A follower would have to forward what it gets. */
export async function leaderAmong(urls: readonly string[], check?: () => void): Promise<string> {
  let leader = '';
  await waitUntil('electing a leader', 20_000, async () => {
    check?.();
    for (const url of urls) {
      const connection = await GrpcConnection.open(url);
      if (await connection?.isLeader()) leader = url;
      connection?.close();
    }
    return leader !== '';
  });
  return leader;
}

export interface GrpcClient extends StoreClient {
  /** Stores up to 128 pairs in one transaction, and returns its revision. */
  putAll(pairs: readonly { readonly key: string; readonly value: string }[]): Promise<number>;
}

export async function grpcClient(url: string): Promise<GrpcClient> {
  const connection = await GrpcConnection.open(url);
  if (connection === undefined) throw new Error(`nobody listens at ${url}`);
  return {
    put: async (_client, key, value) => {
      await connection.call('/etcdserverpb.KV/Put', encodeFields([Buffer.from(key), Buffer.from(value)]));
    },
    putAll: async (pairs) => {
      const request = methods.Txn.request.encode({ success: pairs.map((requestPut) => ({ requestPut })) });
      const { header } = methods.Txn.response.decode(await connection.call(pathOf('Txn'), request));
      if (header === undefined) throw new Error(`${url} answered a transaction without a revision`);
      return header.revision;
    },
    get: async (_client, key) => {
      const answer = await connection.call('/etcdserverpb.KV/Range', encodeFields([Buffer.from(key)]));
      const pair = fieldOf(answer, 2);
      const value = pair === undefined ? undefined : fieldOf(pair as Buffer, 5);
      return value === undefined ? undefined : (value as Buffer).toString();
    },
    list: async (_client, from, limit) => {
      const range = Buffer.concat([
        encodeFields([Buffer.from(from), endOfKeys]),
        Buffer.from([0x18, ...varint(limit)]),
      ]);
      const answer = await connection.call('/etcdserverpb.KV/Range', range);
      return [...fieldsOf(answer, 2)].map((pair) => {
        const key = fieldOf(pair as Buffer, 1);
        const value = fieldOf(pair as Buffer, 5);
        return [(key as Buffer).toString(), (value as Buffer).toString()] as const;
      });
    },
    close: () => {
      connection.close();
      return Promise.resolve();
    },
  };
}

/** As the end of a range, this selects all keys from its start on. */
const endOfKeys = Buffer.from([0]);

const grpcHeaderBytes = 5;

/** A minimal gRPC client. Like etcd's Go client, it makes concurrent unary calls over one HTTP/2 connection. */
class GrpcConnection {
  private readonly session: ClientHttp2Session;

  private constructor(session: ClientHttp2Session) {
    this.session = session;
    session.setMaxListeners(0);
    // A killed server may reset the connection. Its calls report that.
    session.on('error', () => undefined);
  }

  /** Undefined when nobody listens. */
  static async open(url: string): Promise<GrpcConnection | undefined> {
    const session = connect(url);
    try {
      await once(session, 'connect');
    } catch {
      session.destroy();
      return undefined;
    }
    return new GrpcConnection(session);
  }

  close(): void {
    this.session.destroy();
  }

  async isLeader(): Promise<boolean> {
    try {
      const answer = await this.call('/etcdserverpb.Maintenance/Status', Buffer.alloc(0));
      const header = fieldOf(answer, 1);
      const member = header === undefined ? undefined : fieldOf(header as Buffer, 2);
      const leader = fieldOf(answer, 4);
      return leader !== undefined && leader !== 0n && leader === member;
    } catch {
      return false;
    }
  }

  call(path: string, message: Buffer): Promise<Buffer> {
    return new Promise((resolve, reject) => {
      const stream = this.session.request({
        ':method': 'POST',
        ':path': path,
        'content-type': 'application/grpc',
        te: 'trailers',
      });
      const chunks: Buffer[] = [];
      let status = '';
      stream.on('response', (headers) => (status = String(headers['grpc-status'] ?? status)));
      stream.on('trailers', (headers) => (status = String(headers['grpc-status'] ?? status)));
      stream.on('data', (chunk: Buffer) => chunks.push(chunk));
      stream.on('error', reject);
      stream.on('end', () => {
        if (status === '0') resolve(Buffer.concat(chunks).subarray(grpcHeaderBytes));
        else reject(new Error(`the server answered ${path} with gRPC status ${status}`));
      });
      const header = Buffer.alloc(grpcHeaderBytes);
      header.writeUInt32BE(message.length, 1);
      stream.end(Buffer.concat([header, message]));
    });
  }
}

/** Protocol buffers: fields 1, 2, ... of kind bytes. */
function encodeFields(fields: readonly Buffer[]): Buffer {
  return Buffer.concat(
    fields.flatMap((field, index) => [Buffer.from([((index + 1) << 3) | 2, ...varint(field.length)]), field]),
  );
}

function varint(value: number): number[] {
  const bytes: number[] = [];
  for (let rest = value; ; rest >>>= 7) {
    if (rest < 0x80) return [...bytes, rest];
    bytes.push((rest & 0x7f) | 0x80);
  }
}

/** The first field with this number in a message: bytes or a number; undefined when there is none. */
function fieldOf(message: Buffer, number: number): Buffer | bigint | undefined {
  for (const field of fieldsOf(message, number)) return field;
  return undefined;
}

/** All fields with this number. */
function* fieldsOf(message: Buffer, number: number): Generator<Buffer | bigint> {
  let position = 0;
  const readVarint = (): bigint => {
    let value = 0n;
    for (let shift = 0n; ; shift += 7n) {
      const byte = message[position] ?? 0;
      position += 1;
      value |= BigInt(byte & 0x7f) << shift;
      if (byte < 0x80) return value;
    }
  };
  while (position < message.length) {
    const tag = Number(readVarint());
    let content: Buffer | bigint;
    if ((tag & 7) === 0) content = readVarint();
    else if ((tag & 7) === 2) {
      const length = Number(readVarint());
      content = message.subarray(position, position + length);
      position += length;
    } else throw new Error(`the server sent a field of kind ${tag & 7}`);
    if (tag >>> 3 === number) yield content;
  }
}
