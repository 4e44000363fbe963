/**
 * Each built-in mapping macro, or *model*, stands for a resource with its own constructor and options. This file is the
 * table that connects them. A model's `Maker` lists the options that a host may give, which plan.ts checks, and creates
 * the resource when binder.ts asks.
 *
 * For example, `params: { timeout: 500 }` for a parameter mapped via `Timer` is short for `{ milliseconds: 500 }`,
 * since that is the maker's `main` option. Its `make` then calls `newTimerResource(500, 0, environment)`.
 *
 * A maker decides nothing about names, sharing or lifetimes, which come with its request. types.ts repeats the options
 * for tsc, so a new model needs an entry in both files.
 */
import type { BindableModel } from '../../../catalogue/resource-models.ts';
import type { DurableStore, Environment, Resource } from '../../kernel/index.ts';
import type { Transport } from '../../net/index.ts';
import { hasCode } from '../../resources/errors.ts';
import * as resources from '../../resources/index.ts';
import { mailboxesOptionNames } from '../../resources/mailboxes/mailboxes.ts';
import { any, union, where } from '../../schema/builders.ts';
import type { Schema } from '../../schema/index.ts';
import { asInteger, fieldOf, fromValue, sameValue } from '../../tla/index.ts';
import type { Plain, TlaRecord, Value } from '../../tla/index.ts';
import { addressBookOf } from '../peers.ts';
import { OneOutput } from './one-output.ts';
import type { Kinds, NodeMailboxesOptions } from './types.ts';

/** The members of `SystemNode` that makers use. */
export interface NodeServices {
  readonly self: unknown;
  readonly environment: Environment;
  readonly transport: Transport;
  readonly clock: Resource;
  readonly store: DurableStore | undefined;
  tcpMailboxes(schema: undefined, options: NodeMailboxesOptions): resources.Mailboxes;
  relaxedMailboxes(schema: undefined, options: NodeMailboxesOptions): resources.Mailboxes;
  persistent(name: string, initial: Plain, options: object): Promise<Resource>;
  replicated(name: string, initial: Plain, options: resources.ReplicationOptions<Plain>): Promise<Resource>;
  crdt(
    name: string,
    type: resources.CrdtType<Plain, unknown, never>,
    options: { peers: Iterable<Plain> },
  ): Promise<Resource>;
}

/** All that the spec and the node say about one resource that is to be created. */
export interface ResourceRequest {
  readonly node: NodeServices;
  readonly parameter: string;
  /** Its default name on the disk or on the network. */
  readonly name: string;
  /** Its indices, if it is an element of a map such as `ref work[_]`. */
  readonly indices: readonly Value[];
  /** The initial state of the macro's variable, such as the value of `NewChannel(3)`. */
  readonly initial: Value;
  /** The types of the values that the spec reads and writes. Without an annotation, they accept anything. */
  readonly reads: Schema<Plain>;
  readonly writes: Schema<Plain>;
  /** True if `reads` comes from an annotation. */
  readonly isTyped: boolean;
  /** The mailboxes that the process reads, or the ids of all replicas. */
  readonly ids: readonly Value[];
  /** The set of mailboxes that the variable stands for. */
  mailboxes(options: NodeMailboxesOptions): resources.Mailboxes;
  /** Creates the resource, unless another parameter on this node is the same variable. The options must then agree. */
  shared<Made extends Resource | Promise<Resource>>(options: object, create: () => Made): Made;
  /**
   * Runs `work` once the archetype has started. `ended` aborts when the archetype ends. If `work` fails, so does the
   * node.
   */
  alongside(work: (ended: AbortSignal) => Promise<void>): void;
}

export interface Maker<Options> {
  /** The names of the options, apart from `onOneNode`. */
  readonly options?: readonly string[];
  /** The option that a host may pass alone instead of an object, with its test and its description for messages. */
  readonly main?: readonly [name: string, fits: (given: unknown) => boolean, description: string];
  /** Set if the host may leave out the main option, and use the resource itself. See host-ends.ts. */
  readonly isHostEnd?: true;
  make(request: ResourceRequest, options: Options): Resource | Promise<Resource>;
}

type MakerOf<Model extends BindableModel> = Maker<Omit<Kinds[Model]['options'], 'onOneNode'>>;

const isFunction = (given: unknown): boolean => typeof given === 'function';
const isObject = (given: unknown): given is object => typeof given === 'object' && given !== null;
const duration = [
  'milliseconds',
  (given: unknown) => typeof given === 'number' && given >= 0,
  'a duration in milliseconds',
] as const;

/** The options of each open mailbox, such as `isAcceptable`. A later start that reads the same mailbox adds its own. */
const rulesOfMailboxes = new WeakMap<Resource, object>();

const mailboxes: MakerOf<'TcpMailbox'> = {
  options: mailboxesOptionNames.filter((name) => name !== 'hub' && name !== 'schema'),
  make(request, options) {
    // These six options concern single mailboxes. All users of the set must agree on the others.
    const {
      connectTo,
      local: _l,
      senderOf: _s,
      isAcceptable: _a,
      onReceived: _r,
      keepsReceived: _k,
      ...common
    } = options;
    const set = request.mailboxes(common);
    const given = Object.entries({ ...options, schema: request.isTyped ? request.reads : undefined });
    for (const id of request.ids) {
      const known = set.localMailbox(id);
      const rules = (known && rulesOfMailboxes.get(known)) ?? {};
      Object.assign(rules, Object.fromEntries(given.filter(([, value]) => value !== undefined)));
      if (known === undefined) set.openLocal(id, rules);
      rulesOfMailboxes.set(set.localMailbox(id) as Resource, rules);
    }
    if (connectTo !== undefined) set.addSenders(connectTo);
    return set;
  },
};

const timerFrom = (create: typeof resources.newTimerResource): MakerOf<'Timer'> => ({
  options: ['offsetMilliseconds'],
  main: duration,
  make: ({ node, shared }, options) =>
    shared(options, () => create(options.milliseconds, options.offsetMilliseconds ?? 0, node.environment)),
});

const outputFrom = (
  create: (options: resources.OutputChannelOptions<Plain>) => Resource,
): MakerOf<'OutputChannel'> => ({
  options: ['capacity'],
  main: ['consumer', isFunction, 'a function that takes each output'],
  isHostEnd: true,
  make({ writes, indices }, { consumer, ...options }) {
    const place = indices.map((index) => fromValue(index));
    return create({
      ...options,
      schema: writes,
      ...(consumer && { consumer: (value: Plain) => consumer(value, ...place) }),
    });
  },
});

const variable: MakerOf<'SharedVariable'> = {
  make: ({ shared, initial }) => shared({}, () => resources.newLocalSharedVariable(initial)),
};

const channelOf = ({ shared, initial }: ResourceRequest): Resource =>
  shared({}, () => resources.newChannel(asInteger(fieldOf(initial, 'capacity'))));

/** The input channels that have been given all their `inputs`. The launcher asks, to tell whether a run is idle. */
export const exhaustedChannels = new WeakSet<object>();

/** Supplies the host's inputs to a channel, as fast as it has room, until they or the archetype end. */
async function feed(
  channel: resources.InputChannel,
  inputs: Iterable<Plain> | AsyncIterable<Plain>,
  ended: AbortSignal,
): Promise<void> {
  const iterator =
    Symbol.asyncIterator in inputs ? inputs[Symbol.asyncIterator]() : inputs[Symbol.iterator]();
  // End the iterator too. A stream that is waiting for its next input would keep the process alive.
  ended.addEventListener('abort', () => void (async () => iterator.return?.())().catch(() => undefined));
  try {
    for (let next = await iterator.next(); next.done !== true && !ended.aborted; next = await iterator.next())
      await channel.supply(next.value);
    exhaustedChannels.add(channel);
  } catch (error) {
    if (!ended.aborted && !hasCode(error, 'RESOURCE_CLOSED')) throw error;
  }
}

function crdtTypeOf({ initial, writes }: ResourceRequest): resources.CrdtType<Plain, unknown, never> {
  const type = fieldOf(initial, 'type');
  if (type === 'counter') return resources.growOnlyCounter() as never;
  return (type === 'add wins' ? resources.addWinsSet(writes) : resources.lastWriterWinsSet(writes)) as never;
}

/** An annotation may omit an initial value that no step reads, such as a `Nil` before an election. */
function replicaSchemaOf({ initial, reads }: ResourceRequest): Schema<Plain> {
  if (reads.accepts(initial)) return reads;
  const onlyInitial = where(any, (value) => sameValue(value, initial), 'the initial value');
  return union<[Plain, Plain]>(reads, onlyInitial);
}

export const makers: { readonly [Model in BindableModel]: MakerOf<Model> } = {
  TcpMailbox: mailboxes,
  RelaxedMailbox: mailboxes,
  MailboxLength: {
    make: (request) => resources.mailboxLength(mailboxes.make(request, {}) as resources.Mailboxes),
  },
  FailureDetector: {
    options: ['pullIntervalMilliseconds', 'timeoutMilliseconds'],
    main: [
      'monitors',
      (given) => isObject(given) || isFunction(given),
      "{ monitors }, with the address of each id's monitor",
    ],
    make: ({ node: { environment, transport } }, { monitors, ...options }) =>
      resources.newFailureDetector(addressBookOf(monitors), { ...options, environment, transport }),
  },
  Endpoint: {
    options: ['capacity'],
    isHostEnd: true,
    make: ({ node: { environment }, reads, writes }, options) =>
      resources.newEndpoint(reads, writes, { ...options, environment }),
  },
  Task: {
    options: ['timeoutMilliseconds', 'concurrency', 'group'],
    main: ['work', isFunction, 'the function that does the work'],
    make({ node: { environment }, shared, reads, writes, isTyped }, options) {
      const { work, timeoutMilliseconds, concurrency, group } = options;
      const all = {
        input: writes,
        ...(isTyped && { output: reads }),
        timeoutMilliseconds,
        concurrency,
        group,
        environment,
      };
      return shared(options, () => resources.newTask<Plain, unknown>(work, all));
    },
  },
  Clock: { make: ({ node }) => node.clock },
  Timer: timerFrom(resources.newTimerResource),
  ElectionTimer: timerFrom(resources.newElectionTimer),
  Channel: { make: channelOf },
  IntervalChannel: {
    options: ['signalsRestartInterval'],
    main: duration,
    make: (request, { milliseconds, ...options }) =>
      resources.newCustomInChan(channelOf(request), milliseconds, {
        ...options,
        defaultValue: fieldOf(request.initial, 'default'),
        environment: request.node.environment,
      }),
  },
  InputChannel: {
    options: ['capacity'],
    main: [
      'inputs',
      (given) => isObject(given) && (Symbol.iterator in given || Symbol.asyncIterator in given),
      'a list or a stream of inputs',
    ],
    isHostEnd: true,
    make({ reads, alongside }, { inputs, ...options }) {
      const channel = resources.newInputChannel({ ...options, schema: reads });
      if (inputs !== undefined) alongside((ended) => feed(channel, inputs, ended));
      return channel;
    },
  },
  OutputChannel: outputFrom((options) => new resources.OutputChannel(options)),
  SingleOutputChannel: outputFrom((options) => new OneOutput(options)),
  SharedVariable: variable,
  Immutable: variable,
  Dummy: { make: ({ initial }) => resources.newDummy(initial) },
  Placeholder: { make: ({ parameter }) => resources.newPlaceholder(parameter) },
  Persistent: {
    options: ['name', 'schema', 'migrate'],
    make(request, options) {
      const { name = request.name, ...rest } = options;
      return request.shared(options, () => request.node.persistent(name, request.initial, rest));
    },
  },
  PersistentLog: {
    options: ['name'],
    make({ node, shared, name, initial }, options) {
      const named = fieldOf(initial, 'commands') as TlaRecord;
      const commands = ['concat', 'pop', 'drop', 'reset'].map((command) => [
        command,
        named.get(command) ?? `log_${command}`,
      ]);
      return shared(options, () =>
        resources.newPersistentLog(
          options.name ?? name,
          node.store as DurableStore,
          Object.fromEntries(commands) as never,
        ),
      );
    },
  },
  FileSystem: {
    main: ['directory', (given) => typeof given === 'string' && given !== '', 'the path of a directory'],
    make: ({ shared }, options) => shared(options, () => resources.newFileSystem(options.directory)),
  },
  Replicated: {
    options: ['name', 'replicas', 'timeoutMilliseconds', 'lingerMilliseconds', 'trustCopy'],
    make(request, { replicas: _, ...options }) {
      const { node, initial, ids } = request;
      const { name = request.name, ...rest } = options;
      return request.shared(options, () =>
        node.replicated(name, initial, { ...rest, replicas: ids, schema: replicaSchemaOf(request) }),
      );
    },
  },
  Crdt: {
    options: ['name', 'peers', 'lingerMilliseconds'],
    make(request, { peers: _, ...options }) {
      const { name = request.name, ...rest } = options;
      const all = { ...rest, peers: request.ids, durable: fieldOf(request.initial, 'durable') === true };
      return request.shared(options, () => request.node.crdt(name, crdtTypeOf(request), all));
    },
  },
};
