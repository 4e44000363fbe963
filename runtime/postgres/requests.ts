import { setTimeout } from 'node:timers/promises';
import { onAbort } from '../abort.ts';
import type { InstanceHost } from '../node/instances/table.ts';
import type { Post } from './post.ts';

interface Asked {
  readonly member: number;
  readonly id: string;
  /** Undefined stands for a request that has had no effect. */
  readonly resolve: (reply: Uint8Array | undefined) => void;
  readonly reject: (error: unknown) => void;
}

const base64 = (bytes: Uint8Array | string): string => Buffer.from(bytes).toString('base64');

/** The requests that one member has forwarded, and those that it serves for others. None is ever sent twice. */
export class Requests {
  private readonly post: Post;
  private readonly serve: InstanceHost['serve'];
  private readonly asked = new Map<number, Asked>();
  /** By member, and then by its number of the request. */
  private readonly serving = new Map<number, Map<string, AbortController>>();
  private readonly underWay = new Set<Promise<void>>();
  private lastNumber = 0;
  private isClosing = false;

  constructor(post: Post, serve: InstanceHost['serve']) {
    this.post = post;
    this.serve = serve;
  }

  /** The members with which requests are open. */
  get partners(): Set<number> {
    const partners = new Set(this.serving.keys());
    for (const { member } of this.asked.values()) partners.add(member);
    return partners;
  }

  /** Resolves with undefined if the request has had no effect. */
  async ask(
    member: number,
    id: string,
    request: Uint8Array,
    signal: AbortSignal | undefined,
  ): Promise<Uint8Array | undefined> {
    const number = (this.lastNumber += 1);
    const stopListening =
      signal &&
      onAbort(signal, () => {
        this.asked.get(number)?.reject(signal?.reason);
        this.post.send(member, `cancel ${number}`);
      });
    try {
      return await new Promise((resolve, reject) => {
        this.asked.set(number, { member, id, resolve, reject });
        this.post.send(member, `ask ${number} ${base64(id)} ${base64(request)}`);
      });
    } finally {
      this.asked.delete(number);
      stopListening?.();
    }
  }

  /** A word that this release does not know is ignored. */
  receive(from: number, [kind, number = '', first = '', second = '']: readonly string[]): void {
    if (kind === 'ask')
      this.begin(from, number, Buffer.from(first, 'base64').toString(), Buffer.from(second, 'base64'));
    else if (kind === 'cancel') this.serving.get(from)?.get(number)?.abort();
    else if (kind === 'reply') this.asked.get(Number(number))?.resolve(Buffer.from(first, 'base64'));
    else if (kind === 'refuse') this.asked.get(Number(number))?.resolve(undefined);
  }

  undelivered(lines: readonly string[]): void {
    for (const line of lines)
      if (line.startsWith('ask ')) this.asked.get(parseInt(line.slice(4, 24), 10))?.resolve(undefined);
  }

  /** Ends the requests with a member. Without `doubt`, it is known to have answered all that it has served. */
  forget(member: number, doubt?: (id: string) => Error): void {
    for (const asked of this.asked.values()) {
      if (asked.member !== member) continue;
      if (doubt === undefined) asked.resolve(undefined);
      else asked.reject(doubt(asked.id));
    }
    for (const controller of this.serving.get(member)?.values() ?? []) controller.abort();
    this.serving.delete(member);
  }

  /** Serves nothing further. Resolves to true if all that it has served is answered in time. */
  async finish(limitMilliseconds: number): Promise<boolean> {
    this.isClosing = true;
    const late = setTimeout(limitMilliseconds, false, { ref: false });
    return Promise.race([Promise.all(this.underWay).then(() => true), late]);
  }

  private begin(from: number, number: string, id: string, request: Uint8Array): void {
    if (this.isClosing) return this.post.send(from, `refuse ${number}`);
    const controller = new AbortController();
    const served = this.serving.get(from) ?? new Map<string, AbortController>();
    this.serving.set(from, served.set(number, controller));
    const answered = this.serve(id, request, controller.signal, undefined).then((reply) => {
      served.delete(number);
      this.underWay.delete(answered);
      if (!controller.signal.aborted)
        this.post.send(from, reply === undefined ? `refuse ${number}` : `reply ${number} ${base64(reply)}`);
    });
    this.underWay.add(answered);
  }
}
