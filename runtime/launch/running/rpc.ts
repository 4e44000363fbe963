/**
 * The supervisor and a node are separate processes, but each needs to call the other and await the result.
 *
 * This file declares both interfaces, and carries their calls over Node's IPC channel, which keeps them in order:
 *
 *     supervisor -> node   { number: 3, method: 'activity', data: [] }
 *     node -> supervisor   { number: 3, data: { progress: 7, ... } }    or    { number: 3, failure: 'the reason' }
 *
 * Arguments and results must survive structured cloning. An error keeps only its text. There are no timeouts, so a call
 * to a dead process never settles. The supervisor watches for the exit instead.
 */
import type { EventEmitter } from 'node:events';
import { reasonOf } from '../../kernel/errors.ts';
import type { AbandonedPosition } from '../planning/abandoned-positions.ts';
import type { Activity } from './idleness.ts';

/** Each is a `host:port`. */
export interface Addresses {
  /** Peers send their messages here. */
  readonly address: string | undefined;
  /** Failure detectors ask here. */
  readonly monitor: string | undefined;
}

/** One line of the standard input, on its way to a parameter of a process. */
export interface Delivery {
  /** The title of the process, such as `AShop("shop")`. */
  readonly title: string;
  readonly param: string;
  /** Such as `stdin:3`. */
  readonly place: string;
  /** The reply or the error repeats it. Undefined for an input whose line has none. */
  readonly id: unknown;
  /** The parsed JSON. Only the node turns it into a TLA+ value. */
  readonly data: unknown;
}

/**
 * The supervisor's calls to a node. Every node finishes each of `listen`, `bind`, `halt` and `close` before any gets
 * the next call.
 */
export interface NodeCalls {
  /**
   * Plans the deployment from `inputs`, opens the node of this name, and returns the addresses that it got.
   * @param isWhole False if other nodes run elsewhere.
   */
  listen(name: string, isWhole: boolean, inputs: unknown): Promise<Addresses>;
  /** Creates the resources and contexts, given the addresses of all nodes by name. No archetype takes a step yet. */
  bind(addresses: ReadonlyMap<string, Addresses>, abandoned: readonly AbandonedPosition[]): Promise<void>;
  /** Starts the archetypes, and resolves when all have ended. */
  run(): Promise<void>;
  /** Resolves when the input is in its channel, or the reply is on its way. */
  deliver(delivery: Delivery): Promise<void>;
  activity(): Promise<Activity>;
  /** Stops the archetypes, while the replicas and mailboxes still serve the other nodes. */
  halt(): Promise<void>;
  close(): Promise<void>;
}

/** A node's calls to the supervisor. */
export interface SupervisorCalls {
  /** Resolves when the standard output has taken the line. */
  print(line: string): Promise<void>;
  /** Writes a warning to stderr, unless another node has already sent the same text. */
  sayOnce(text: string): Promise<void>;
  /** Reports a lost line or message. The run continues, but ends with at least this exit code, by default 1. */
  lose(text: string, exitCode?: number): Promise<void>;
  /** Ends the run. The first failure decides the exit code. */
  fail(reason: string, exitCode: number): Promise<void>;
  /** Ends the run, as if the supervisor had received the signal itself. */
  interrupt(signal: NodeJS.Signals): Promise<void>;
}

/** A request if it has a `method`, and otherwise the response to the request with the same `number`. */
interface Message {
  /** Each side numbers its own requests from 1. */
  readonly number: number;
  readonly method?: string;
  /** The arguments of a request, or the result in a response. */
  readonly data?: unknown;
  readonly failure?: string;
}

/** A `ChildProcess` in the supervisor, and `process` in a child. */
export type IpcChannel = Pick<EventEmitter, 'on'> & { send?(message: Message, sent: () => void): unknown };

type Methods = Readonly<Record<string, (...args: unknown[]) => Promise<unknown>>>;

/** Serves the other side's calls with the methods of `local`, and returns a proxy that calls the other side. */
export function connectRpc<Remote>(channel: IpcChannel, local: NodeCalls | SupervisorCalls): Remote {
  const methods = local as unknown as Methods;
  const pendingCalls = new Map<number, (response: Message) => void>();
  let lastNumber = 0;
  // Without a callback, a send on a closed channel would emit an error.
  const send = (message: Message): unknown => channel.send?.(message, () => undefined);

  channel.on('message', (message: Message) => {
    const { number, method, data } = message;
    if (method === undefined) {
      pendingCalls.get(number)?.(message);
      pendingCalls.delete(number);
      return;
    }
    methods[method]?.(...(data as unknown[])).then(
      (result) => send({ number, data: result }),
      (error: unknown) => send({ number, failure: reasonOf(error) }),
    );
  });

  const call = (method: string, args: unknown[]): Promise<unknown> =>
    new Promise((resolve, reject) => {
      lastNumber += 1;
      send({ number: lastNumber, method, data: args });
      pendingCalls.set(lastNumber, ({ data, failure }) => {
        if (failure === undefined) resolve(data);
        else reject(new Error(failure));
      });
    });
  const stubOf = (_target: object, method: string): unknown => {
    return (...args: unknown[]) => call(method, args);
  };
  return new Proxy({}, { get: stubOf }) as Remote;
}
