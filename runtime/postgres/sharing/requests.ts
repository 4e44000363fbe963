import { setTimeout } from 'node:timers/promises';
import { onAbort } from '../../abort.ts';
import type { InstanceHost } from '../../node/instances/table.ts';
import type { Notifier } from './notifier.ts';

interface Asked {
  readonly member: number;
  readonly id: string;
  /** Undefined stands for a request that has had no effect. */
  readonly resolve: (reply: Uint8Array | undefined) => void;
  readonly reject: (error: unknown) => void;
}

/** The time for which a member has owed us a reply and sent nothing. */
interface Silence {
  readonly since: number;
  probedAt?: number;
  isTooLong?: true;
}

/** Every release answers this empty request at once. No other has its number. */
const probe = 'ask 0';

const base64 = (bytes: Uint8Array | string): string => Buffer.from(bytes).toString('base64');

/** The requests that one member has forwarded, and those that it serves for others. None is ever sent twice. */
export class Requests {
  private readonly notifier: Notifier;
  private readonly serve: InstanceHost['serve'];
  private readonly version: number;
  private readonly silences = new Map<number, Silence>();
  private readonly asked = new Map<number, Asked>();
  /** By member, and then by its number of the request. */
  private readonly serving = new Map<number, Map<string, AbortController>>();
  private readonly underWay = new Set<Promise<void>>();
  private lastNumber = 0;
  private isClosing = false;

  constructor(notifier: Notifier, version: number, serve: InstanceHost['serve']) {
    this.version = version;
    this.notifier = notifier;
    this.serve = serve;
  }

  /** The members with which requests are open. */
  get partners(): Set<number> {
    const partners = new Set([...this.serving.keys(), ...this.silences.keys()]);
    for (const { member } of this.asked.values()) partners.add(member);
    return partners;
  }

  isServing(member: number): boolean {
    return (this.serving.get(member)?.size ?? 0) > 0;
  }

  /** True from the moment that `watch` gives up on a member until it is heard again. */
  isMute(member: number): boolean {
    return this.silences.get(member)?.isTooLong === true;
  }

  /** A request may wait at its owner for days, but only while that owner shows that it is alive. */
  watch(limitMilliseconds: number, doubt: (id: string) => Error): void {
    const now = performance.now();
    for (const [number, { member, id, reject }] of this.asked) {
      const silence = this.silenceOf(member);
      if (now < silence.since + limitMilliseconds / 4) continue;
      if (silence.probedAt === undefined) this.notifier.send(member, probe);
      silence.probedAt ??= now;
      if (now < Math.max(silence.since + limitMilliseconds, silence.probedAt + limitMilliseconds / 2))
        continue;
      silence.isTooLong = true;
      reject(doubt(id));
      this.notifier.send(member, `cancel ${number}`);
    }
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
        this.notifier.send(member, `cancel ${number}`);
      });
    try {
      return await new Promise((resolve, reject) => {
        this.asked.set(number, { member, id, resolve, reject });
        this.silenceOf(member);
        this.notifier.send(member, `ask ${number} ${base64(id)} ${base64(request)} ${this.version}`);
      });
    } finally {
      this.asked.delete(number);
      stopListening?.();
    }
  }

  /** A word that this release does not know is ignored. */
  receive(from: number, [kind, number = '', first = '', second = '', version]: readonly string[]): void {
    this.silences.delete(from);
    if (kind === 'ask')
      this.begin(
        from,
        number,
        Buffer.from(first, 'base64').toString(),
        Buffer.from(second, 'base64'),
        version,
      );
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
    this.silences.delete(member);
  }

  /** Serves nothing further. Resolves to true if all that it has served is answered in time. */
  async finish(limitMilliseconds: number): Promise<boolean> {
    this.isClosing = true;
    const late = setTimeout(limitMilliseconds, false, { ref: false });
    return Promise.race([Promise.all(this.underWay).then(() => true), late]);
  }

  private silenceOf(member: number): Silence {
    if (!this.silences.has(member)) this.silences.set(member, { since: performance.now() });
    return this.silences.get(member) as Silence;
  }

  private begin(
    from: number,
    number: string,
    id: string,
    request: Uint8Array,
    version: string | undefined,
  ): void {
    if (this.isClosing) return this.notifier.send(from, `refuse ${number}`);
    const controller = new AbortController();
    const served = this.serving.get(from) ?? new Map<string, AbortController>();
    this.serving.set(from, served.set(number, controller));
    const announced = version === undefined ? undefined : Number(version);
    const answered = this.serve(id, request, controller.signal, announced).then((reply) => {
      served.delete(number);
      this.underWay.delete(answered);
      if (!controller.signal.aborted)
        this.notifier.send(
          from,
          reply === undefined ? `refuse ${number}` : `reply ${number} ${base64(reply)}`,
        );
    });
    this.underWay.add(answered);
  }
}
