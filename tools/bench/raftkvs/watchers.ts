/** Watchers of etcd's API that cost little CPU, for both stores. */
import { connect } from 'node:http2';
import type { ClientHttp2Session } from 'node:http2';
import { FrameReader, prefixBytes, withPrefix } from '../../../systems/raftkvs/etcd/frames.ts';
import { pathOf, WatchRequest, WatchResponse } from '../../../systems/raftkvs/etcd/messages.ts';

const streamsPerConnection = 100;
const headers = {
  ':method': 'POST',
  ':path': pathOf('Watch'),
  'content-type': 'application/grpc',
  te: 'trailers',
};

interface Wait {
  missing: number;
  readonly resolve: (last: Buffer) => void;
  readonly reject: (error: Error) => void;
}

export class Watchers {
  private readonly sessions: ClientHttp2Session[] = [];
  private wait: Wait | undefined = undefined;

  /** Watches each key, on one stream or on a stream of its own. Resolves once all watches are created. */
  async open(url: string, keys: readonly string[], isOneStream: boolean): Promise<void> {
    const created = this.responses(keys.length);
    const fail = (error: Error): void => this.wait?.reject(error);
    for (const [index, group] of (isOneStream ? [keys] : keys.map((key) => [key])).entries()) {
      if (index % streamsPerConnection === 0) this.sessions.push(this.connect(url).on('error', fail));
      const frames = new FrameReader(Infinity);
      const stream = (this.sessions.at(-1) as ClientHttp2Session).request(headers).on('error', fail);
      stream.on('data', (chunk: Buffer) => this.count(frames.read(chunk)));
      for (const key of group)
        stream.write(withPrefix(WatchRequest.encode({ createRequest: { key } }, prefixBytes)));
    }
    if ((await created).canceled) throw new Error(`${url} has refused a watch`);
  }

  /** Resolves with the last of the next `count` responses. Only that one is decoded. */
  async responses(count: number): Promise<WatchResponse> {
    const last = new Promise<Buffer>((resolve, reject) => (this.wait = { missing: count, resolve, reject }));
    return WatchResponse.decode(await last);
  }

  close(): void {
    for (const session of this.sessions) session.destroy();
  }

  /** With the default windows, flow control would hold up the events of one write. */
  private connect(url: string): ClientHttp2Session {
    const initialWindowSize = 4 * 1024 * 1024;
    const session = connect(url, { settings: { initialWindowSize } });
    return session.once('connect', () => session.setLocalWindowSize(initialWindowSize));
  }

  private count(messages: readonly Buffer[]): void {
    const { wait } = this;
    if (wait !== undefined && messages.length > 0 && (wait.missing -= messages.length) <= 0)
      wait.resolve(messages.at(-1) as Buffer);
  }
}
