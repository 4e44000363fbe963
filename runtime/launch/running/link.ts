/** Calls between the supervisor and a node, over Node's IPC channel. They arrive in order. */
import type { EventEmitter } from 'node:events';
import { reasonOf } from '../../kernel/errors.ts';
import type { AbandonedPosition } from '../planning/abandoned-positions.ts';
import type { Activity } from './idleness.ts';

export interface Addresses {
  readonly address: string | undefined;
  readonly monitor: string | undefined;
}

/** One line of the standard input, for a parameter of the process with this title. */
export interface Delivery {
  readonly title: string;
  readonly param: string;
  /** Such as `stdin:3`. */
  readonly place: string;
  readonly id: unknown;
  readonly data: unknown;
}

/** Every node finishes each of `listen`, `bind`, `halt` and `close` before any gets the next call. */
export interface NodeCalls {
  listen(name: string, isWhole: boolean, inputs: unknown): Promise<Addresses>;
  bind(addresses: ReadonlyMap<string, Addresses>, abandoned: readonly AbandonedPosition[]): Promise<void>;
  /** Resolves when all its archetypes have ended. */
  run(): Promise<void>;
  /** Resolves when the input is in its channel, or the reply is on its way. */
  deliver(delivery: Delivery): Promise<void>;
  activity(): Promise<Activity>;
  /** Stops the archetypes, while the replicas and mailboxes still serve the other nodes. */
  halt(): Promise<void>;
  close(): Promise<void>;
}

export interface SupervisorCalls {
  /** Resolves when the standard output has taken the line. */
  print(line: string): Promise<void>;
  /** Writes a warning that several nodes may have, unless one has written it. */
  sayOnce(text: string): Promise<void>;
  /** The run goes on, but will not end well. The default exit code is 1. */
  lose(text: string, exitCode?: number): Promise<void>;
  fail(reason: string, exitCode: number): Promise<void>;
  interrupt(signal: NodeJS.Signals): Promise<void>;
}

interface Message {
  readonly number: number;
  readonly method?: string;
  readonly data?: unknown;
  readonly failure?: string;
}

type Channel = Pick<EventEmitter, 'on'> & { send?(message: Message, sent: () => void): unknown };
type Methods = Readonly<Record<string, (...args: unknown[]) => Promise<unknown>>>;

/** Serves `own`, and returns the other side. If that dies, its calls never settle. */
export function link<Other>(channel: Channel, own: NodeCalls | SupervisorCalls): Other {
  const waiting = new Map<number, (answer: Message) => void>();
  let count = 0;
  const send = (message: Message): unknown => channel.send?.(message, () => undefined);
  channel.on('message', (message: Message) => {
    const { number, method, data } = message;
    if (method === undefined) {
      waiting.get(number)?.(message);
      waiting.delete(number);
    } else
      (own as unknown as Methods)[method]?.(...(data as unknown[])).then(
        (result) => send({ number, data: result }),
        (error: unknown) => send({ number, failure: reasonOf(error) }),
      );
  });
  const call = (method: string, args: unknown[]): Promise<unknown> =>
    new Promise((resolve, reject) => {
      send({ number: (count += 1), method, data: args });
      waiting.set(count, ({ data, failure }) =>
        failure === undefined ? resolve(data) : reject(new Error(failure)),
      );
    });
  return new Proxy(
    {},
    {
      get:
        (_, method: string) =>
        (...args: unknown[]) =>
          call(method, args),
    },
  ) as Other;
}
