/**
 * A shop has one workflow for each order: a million processes of one archetype, nearly all of which are waiting. A
 * context for each would not fit in memory. `node.instances` stores each as a row, and gives it a context only while it
 * has something to do. ../README.md follows one instance through its life.
 *
 * This file is the host's interface. It checks the arguments, and routes each request to the process that owns the id:
 *
 *     start, call, wait, ... -> route -> this process owns the id:   Share.perform
 *                                     -> another process owns it:    table.forward -> its serve -> Share.perform
 *
 * A request that has had no effect is routed again if the instance moves. One that may have had an effect is never
 * repeated, and rejects with INSTANCE_IN_DOUBT. `get`, `list` and `counts` read the table directly.
 */
import type { DurableStateOptions } from '../../kernel/durable-state/migration.ts';
import { errorOf } from '../../kernel/errors.ts';
import { ContextConfigError } from '../../kernel/index.ts';
import type { Clock, DurableStore, MPCalContext, Resource, Scheduler } from '../../kernel/index.ts';
import { closedFault, rule } from '../../option-faults.ts';
import type { Rules } from '../../option-faults.ts';
import { closedError, hasCode, requireNumber, ResourceError } from '../../resources/errors.ts';
import type { CallOptions, ClockResource, Endpoint } from '../../resources/index.ts';
import type { Binder } from '../binding/binder.ts';
import type { MadeResources, ParamsOf } from '../binding/types.ts';
import { Census } from './census.ts';
import { EntryTable } from './entry-table.ts';
import { Program } from './program.ts';
import type { Factory, ProgramOptions } from './program.ts';
import {
  decodeReply,
  decodeRequest,
  encodeFailure,
  encodeReply,
  encodeRequest,
  Moved,
  runsSpec,
  titleOf,
} from './requests.ts';
import type { Request, WaitResult } from './requests.ts';
import { instanceOf, listedInstanceOf, textOf } from './rows.ts';
import type { Instance, InstanceId } from './rows.ts';
import { Share } from './share.ts';
import { instanceStatuses } from './table.ts';
import type { InstanceHost, InstanceRow, InstanceStatus, InstanceTable, SharedStorage } from './table.ts';
import { conversionsFault, Versions } from './versions.ts';
import type { Conversions } from './versions.ts';

/** The names of the parameters whose values are resources. */
type RefNames<Params> = {
  [Name in keyof Params]: Params[Name] extends Resource ? Name : never;
}[keyof Params];
export type RefParamsOf<Bindings> = Pick<ParamsOf<Bindings>, RefNames<ParamsOf<Bindings>>>;
/** The value parameters, which `start` takes. */
export type InputOf<Bindings> = Omit<ParamsOf<Bindings>, RefNames<ParamsOf<Bindings>>>;
/** The host's resources, and those that the node adds. */
export type BoundParams<Bindings, Params> = Pick<Params, RefNames<Params>> &
  Omit<MadeResources<Bindings>, RefNames<Params>>;
export type IdOf<Bindings> = Bindings extends { readonly self: infer Self }
  ? Extract<Self, InstanceId>
  : never;

type RequestOf<Param> = Param extends Endpoint<infer StartArguments, infer _> ? StartArguments : never;
type ReplyOf<Param> = Param extends Endpoint<infer _, infer Reply> ? Reply : never;
type EndpointNames<Params> = {
  [Name in keyof Params & string]: Params[Name] extends {
    readonly capacity: number;
    readonly replies: object;
  }
    ? Name
    : never;
}[keyof Params & string];

/** The options of `node.instances`, besides `constants`. See docs/hosting/instances.md. */
export interface InstancesOptions<Id, Params> extends DurableStateOptions {
  /**
   * Binds the `ref` parameters, each time that an instance enters memory. The resources that it creates are the
   * instance's own, and all others are shared.
   */
  readonly params: (self: Id) => Params;
  /** The `ref` parameters and the ASSUMEs that are not compared with the spec. */
  readonly waive?: readonly string[];
  /** For each older version whose processes may start and call instances through this one. Default: they are refused. */
  readonly convert?: Conversions;
  /** With false, this process runs no instance, and forwards each request. It needs a shared storage. Default: true. */
  readonly share?: boolean;
  /** A finished instance is deleted after this time. Default: never. */
  readonly retentionMilliseconds?: number;
  /** Called when an instance has failed. Default: a warning. */
  readonly onFailure?: (id: Id, error: Error) => unknown;
}

/** The filter and the page of `instances.list`. */
export interface InstanceQuery<Id = InstanceId> {
  /** Only instances with this status. */
  readonly status?: InstanceStatus | undefined;
  /** Only instances at this label. */
  readonly label?: string | undefined;
  /** The last id of the previous page. */
  readonly after?: Id | undefined;
  /** The most instances in the result. Default: 100. */
  readonly limit?: number | undefined;
}

/** The parts of a node that its instances use. */
export interface InstancesServices {
  readonly store: DurableStore;
  readonly scheduler: Scheduler;
  readonly clock: ClockResource;
  readonly binder: Binder;
  readonly keep: (resource: Resource) => void;
}

type Options = ProgramOptions & Omit<InstancesOptions<never, object>, 'params'>;

// prettier-ignore
const optionRules: Rules<Options> = {
  constants: true, params: true, version: true, migrate: true, retentionMilliseconds: true, onFailure: true,
  convert: true, share: rule.flag,
  waive: true,
};

/** Returns the signal, and refuses any other option. If `timeout` were ignored, the request could wait for ever. */
function signalOf(method: string, options: CallOptions | undefined): AbortSignal | undefined {
  const fault = closedFault(options, { signal: rule.signal });
  if (fault !== undefined) throw new ResourceError('RESOURCE_BAD_OPTION', `${method}: ${fault}`);
  return options?.signal;
}

/**
 * The stored instances of one archetype, as `node.instances` returns them. Each method resolves once its change is on
 * disk. Any process that shares the storage can call it for any id.
 */
export class Instances<Id = InstanceId, Input = object, Params = object> {
  readonly name: string;
  /** Resolves when the node has closed. Rejects if its disk has failed, which ends all its instances. */
  readonly closed: Promise<void>;
  /** Node only: the counts for its metrics. */
  readonly census: Census;
  private readonly program: Program;
  private readonly table: InstanceTable;
  private readonly share: Share;
  private readonly versions: Versions;
  /** Aborts when `close` is first called. Its reason is the error for all later requests. */
  private readonly closing = new AbortController();
  /** The result of the first `close`. */
  private ending: Promise<void> | undefined = undefined;
  /** Settles `closed`. */
  private settle: (failure: Error | undefined) => void = () => {};

  private constructor(
    name: string,
    program: Program,
    table: InstanceTable,
    share: Share,
    clock: Clock,
    versions: Versions,
  ) {
    this.versions = versions;
    this.census = new Census(() => this.counts(), clock);
    this.name = name;
    this.program = program;
    this.table = table;
    this.share = share;
    this.closed = new Promise((resolve, reject) => {
      this.settle = (failure) => (failure === undefined ? resolve() : reject(failure));
    });
    this.closed.catch(() => {});
  }

  /** Node only: checks the options, opens the table, and begins to resume the stored instances. */
  static async open(
    name: string,
    factory: Factory,
    options: Options,
    services: InstancesServices,
    nodeId?: string,
  ): Promise<Instances> {
    const { retentionMilliseconds = Infinity, version = 1, onFailure } = options;
    const { store, scheduler } = services;
    const fault = closedFault(options, optionRules) ?? conversionsFault(options.convert, version);
    if (fault !== undefined) throw new ContextConfigError(`instances: ${fault}`);
    requireNumber('retentionMilliseconds', retentionMilliseconds, 0, false);
    requireNumber('the version of instances', version, 0, true);
    const isShared = 'openInstances' in store.storage;
    if (options.share === false && !isShared)
      throw new ContextConfigError(
        'instances: share is false, but no other process can run the instances of this storage. Use PostgreSQL, or leave the option out.',
      );
    const program = new Program(factory, options, isShared, services);
    const warn = (error: unknown): void => scheduler.environment.warn?.(errorOf(error));
    const warnOf = (id: InstanceId, cause: Error): void => {
      const message = `${titleOf(name, id)} has failed: ${cause.message}`;
      warn(new ResourceError('INSTANCE_ENDED', message, { cause }));
    };
    const onFailed = (id: InstanceId, error: Error): void =>
      void Promise.resolve()
        .then(() => program.inHostContext(() => (onFailure ?? warnOf)(id as never, error)))
        .catch(warn);
    const versions = new Versions(name, program, warn, options.convert);
    // The table needs its host first, and may call it before `instances` and `share` exist. Requests then find nobody,
    // and dry runs wait for `sharing`.
    let instances: Instances | undefined = undefined;
    let beginTrials: (share: Share) => void = () => {};
    const sharing = new Promise<Share>((resolve) => (beginTrials = resolve));
    const host: InstanceHost = {
      scheduler,
      version,
      spec: program.archetype.module.digest,
      program: program.digest,
      obstacleTo: async (row) => (await sharing).obstacleTo(row),
      takesShare: options.share !== false,
      serve: async (...request) => instances?.serve(...request),
      gained: () => instances?.share.gained(),
      release: async (isLost) => instances?.share.release(isLost),
    };
    const table = isShared
      ? await (store.storage as SharedStorage).openInstances(name, host)
      : await EntryTable.open(store, name);
    const owner = isShared ? undefined : nodeId;
    const share = new Share({ ...services, name, owner, program, table, retentionMilliseconds, onFailed });
    const opened = new Instances(name, program, table, share, scheduler.environment.clock, versions);
    instances = opened;
    share.gained();
    // A dry run calls `params`, which may use the result of `node.instances`, so the host must get that first. We wait
    // on the event loop, because the node's clock may be a manual one that stands still.
    if (isShared) setImmediate(() => beginTrials(share));
    else
      store.onFailure((failure) => {
        warn(failure);
        opened.close(failure).catch(warn);
      });
    return opened;
  }

  /**
   * Starts an instance, whose `self` is `id`. Resolves to false, and changes nothing, if it exists.
   * @param input The value parameters of the archetype. They are stored.
   */
  async start(id: Id, ...[input]: object extends Input ? [input?: Input] : [input: Input]): Promise<boolean> {
    const text = textOf(id);
    const self = id as InstanceId;
    return (await this.route(text, {
      op: 'start',
      self,
      input: this.program.inputOf(self, input),
    })) as boolean;
  }

  /** Calls one of the instance's endpoints, and resolves to the spec's answer. */
  async call<Name extends EndpointNames<Params>>(
    id: Id,
    endpoint: Name,
    request: RequestOf<Params[Name]>,
    options?: CallOptions,
  ): Promise<ReplyOf<Params[Name]>> {
    const text = textOf(id);
    const self = id as InstanceId;
    const value = this.program.typesOf(endpoint, self).requests.toValue(request as never, 'the request');
    return (await this.route(
      text,
      { op: 'call', self, endpoint, value },
      signalOf('call', options),
    )) as never;
  }

  /** Resolves once the instance has finished, has failed or was stopped. */
  async wait(id: Id, options?: CallOptions): Promise<Instance<Id>> {
    const row = (await this.ask(id, 'wait', signalOf('wait', options))) as WaitResult;
    return this.versions.resultOf(row) as Instance<Id>;
  }

  /**
   * Stops an instance between two steps, and aborts its tasks. `retry` resumes it. Resolves to false if it had ended.
   */
  async stop(id: Id): Promise<boolean> {
    return (await this.ask(id, 'stop')) as boolean;
  }

  /** Resumes a failed or stopped instance from its last commit. Resolves to false for any other. */
  async retry(id: Id): Promise<boolean> {
    return (await this.ask(id, 'retry')) as boolean;
  }

  /** Stops an instance and forgets it, so that its id can start again. Resolves to false if there was none. */
  async delete(id: Id): Promise<boolean> {
    return (await this.ask(id, 'delete')) as boolean;
  }

  /** Resolves to the instance as it is on disk, or to undefined if no instance has the id. */
  async get(id: Id): Promise<Instance<Id> | undefined> {
    this.closing.signal.throwIfAborted();
    const row = await this.table.get(textOf(id));
    return row && this.instanceOf(row);
  }

  /** A page of instances, in the order of their ids as text. */
  async list(query: InstanceQuery<Id> = {}): Promise<Instance<Id>[]> {
    const { status, label, after, limit = 100 } = query;
    const fault =
      closedFault(query, { status: true, label: true, after: true, limit: true }) ??
      (status === undefined || instanceStatuses.includes(status)
        ? undefined
        : `the status is ${String(status)}, but must be one of ${instanceStatuses.join(', ')}`);
    if (fault !== undefined) throw new ResourceError('RESOURCE_BAD_OPTION', `list: ${fault}`);
    requireNumber('the limit of a list', limit, 1, true);
    this.closing.signal.throwIfAborted();
    const rows = await this.table.list({
      status,
      label: label === undefined ? label : this.program.labelOf(textOf(label, 'the label')),
      after: after === undefined ? undefined : textOf(after),
      limit: Math.min(limit, 2 ** 31 - 1),
    });
    return rows.map((row) => listedInstanceOf(row, this.program.schemas) as Instance<Id>);
  }

  /** The number of instances with each status. */
  async counts(): Promise<Record<InstanceStatus, number>> {
    this.closing.signal.throwIfAborted();
    return this.table.counts();
  }

  /** Node only: the instances that are in memory. */
  get contexts(): MPCalContext[] {
    return this.share.contexts;
  }

  /** Node only: the node's grace period begins, so instances that enter memory from now on start no task. */
  hold(): void {
    this.share.hold();
  }

  /** Node only: resolves once the consumers have finished the outputs so far, or the node has closed. */
  whenOutputsAreConsumed(): Promise<void> {
    return Promise.race([this.share.whenOutputsAreConsumed(), this.closed.catch(() => undefined)]);
  }

  /** Node only: ends all stays and gives up the share. With `failure`, `closed` and all requests reject with it. */
  close(failure?: Error): Promise<void> {
    const closure = failure ?? closedError('node');
    this.closing.abort(closure);
    this.ending ??= this.share
      .close(closure)
      .finally(() => this.table.close())
      .finally(() => this.settle(failure));
    return this.ending;
  }

  private instanceOf(row: InstanceRow): Instance<Id> {
    return instanceOf(row, this.program.schemas) as Instance<Id>;
  }

  private ask(id: Id, op: 'wait' | 'stop' | 'retry' | 'delete', signal?: AbortSignal): Promise<unknown> {
    return this.route(textOf(id), { op, self: id as InstanceId }, signal);
  }

  /** Passes a request to the owner of the instance, and repeats that for as long as the request has had no effect. */
  private async route(id: string, request: Request, signal?: AbortSignal): Promise<unknown> {
    for (;;) {
      this.closing.signal.throwIfAborted();
      signal?.throwIfAborted();
      try {
        if (this.table.owns(id)) return await this.share.perform(id, request, signal);
        const reply = await this.table.forward(id, encodeRequest(request), signal, runsSpec(request));
        if (reply !== undefined) return decodeReply(request, reply, this.name, this.program);
      } catch (error) {
        // A `wait` changes nothing, so it can be repeated even if it is in doubt.
        const mayRepeat =
          error instanceof Moved || (request.op === 'wait' && hasCode(error, 'INSTANCE_IN_DOUBT'));
        if (!mayRepeat) throw error;
      }
    }
  }

  /** Serves a request that another process has forwarded. See `InstanceHost.serve`. */
  private async serve(
    id: string,
    bytes: Uint8Array,
    signal: AbortSignal,
    version: number | undefined,
  ): Promise<Uint8Array | undefined> {
    const { versions } = this;
    // This comes before the test of versions, because the next owner may have the sender's version.
    if (!this.table.owns(id)) return undefined;
    try {
      const request = versions.admit(decodeRequest(bytes), version);
      const result = await this.share.perform(id, request, signal);
      if (request.op === 'wait')
        return encodeReply(request, versions.resultFor(result as WaitResult, version));
      if (request.op === 'call') return encodeReply(request, versions.replyTo(request, result, version));
      return encodeReply(request, result);
    } catch (error) {
      return error instanceof Moved ? undefined : encodeFailure(error);
    }
  }
}
