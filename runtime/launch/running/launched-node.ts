/**
 * The host program that a user of `run` does not have to write. It turns one planned node into a real one: it opens the
 * node, gives each parameter its resource, starts the processes, and turns their outputs and replies into lines of
 * JSON.
 *
 * It decides nothing about the run as a whole. The supervisor calls `listen`, `bind`, `run`, `halt` and `close` in that
 * order (see supervisor.ts), and the node reports its failures and losses back. `NodeCalls` has the contract of each
 * call.
 */
import { isMailbox } from '../../../catalogue/resource-models.ts';
import { FindingError, findingText } from '../../kernel/assumptions/findings.ts';
import type { ContextSettings } from '../../kernel/config.ts';
import { ArchetypeError, reasonOf, StoredStateError } from '../../kernel/errors.ts';
import { nodeEnvironment } from '../../kernel/index.ts';
import type { MPCalContext, Resource } from '../../kernel/index.ts';
import { RecordedContext } from '../../kernel/recording/recorded-context.ts';
import { partsOf } from '../../kernel/ending/owned-resources.ts';
import { linkFactory, newBoundContext } from '../../kernel/setup/typed-bindings.ts';
import { isRefusedFile } from '../../kernel/recording/logged-failure.ts';
import { formatAddress, NetworkError, parseAddress } from '../../net/index.ts';
import { isResource } from '../../node/binding/plan.ts';
import { openNode } from '../../node/index.ts';
import type { NodeOptions, SystemNode } from '../../node/index.ts';
import { newMonitor } from '../../resources/index.ts';
import type { Monitor } from '../../resources/index.ts';
import { DroppedMessages } from '../../resources/mailboxes/dropped-messages.ts';
import { fromValue, sameValue, TlaAssertionError, TlaEvaluationError } from '../../tla/index.ts';
import type { Plain } from '../../tla/index.ts';
import { hasStandIns } from '../../tla/stand-ins.ts';
import { jsonLine, standInKeyIn } from '../json.ts';
import type { AbandonedPosition } from '../planning/abandoned-positions.ts';
import { waiversOf } from '../planning/assumptions.ts';
import type { Deployment, PlannedNode } from '../planning/deployment.ts';
import { migrationAdvice } from '../planning/migration.ts';
import type { BoundProcess, Reference } from '../planning/parameters.ts';
import { isMaker } from '../planning/resource-options.ts';
import { sharingProblem, staysOnNode } from '../planning/sharing.ts';
import { recordContents } from '../planning/stored-state.ts';
import { say } from '../refusal.ts';
import type { Factory, ResourceMaker } from '../types.ts';
import { activityOn } from './idleness.ts';
import type { Activity } from './idleness.ts';
import { isCausedByValue, LineReceiver, RefusedLine } from './line-receiver.ts';
import { connectRpc } from './rpc.ts';
import type { Addresses, Delivery, IpcChannel, NodeCalls, SupervisorCalls } from './rpc.ts';
import type { RunningProcess } from './running-process.ts';
import { StandInWarning } from './stand-in-warning.ts';
import { adviceAfter } from './stuck-archetypes.ts';
import { unreadWarnings } from './unread-messages.ts';
import { Wiring } from './wiring.ts';

const anyPort = '127.0.0.1:0';
/** With this many lines on their way to stdout, a writer must wait. So a slow reader slows down the archetypes. */
const mostUnprinted = 256;
/** Warnings quote the caller's data, so their number has no other bound. */
const mostWarningsRemembered = 1000;
/** A user's resource that satisfies one of these models keeps data in the node's store. */
const storedModels = ['Persistent', 'PersistentLog', 'DurableCrdt'];

export type NodeOpener = (options: NodeOptions<Plain>) => Promise<SystemNode>;

export class LaunchedNode implements NodeCalls {
  readonly supervisor: SupervisorCalls;
  private readonly plan: (inputs: never) => Promise<Deployment>;
  private readonly open: NodeOpener;

  // `listen` sets these.
  private deployment!: Deployment;
  private planned!: PlannedNode;
  private wiring!: Wiring;
  private receiver!: LineReceiver;
  private standInWarning!: StandInWarning;
  private node!: SystemNode;
  /** It answers the failure detectors of other nodes. Undefined if the spec has none. */
  private monitor: Monitor | undefined;
  /** False if other nodes run elsewhere. */
  private isWhole = true;

  // `bind` adds one entry for each process to these.
  private readonly processes: RunningProcess[] = [];
  /** Each lets a process take its first step, or end without one after `halt`. */
  private readonly starts: (() => void)[] = [];
  /** Each resolves when its process has ended, and any failure has been reported. */
  private readonly runs: Promise<void>[] = [];

  /** The processes that have reached their end before `halt`. */
  private readonly finished = new Set<RunningProcess>();
  private readonly warned = new Set<string>();
  /** The lines that were sent to the supervisor, and that stdout has not yet taken. */
  private unprinted = 0;
  /** Each resumes a writer that waits for stdout, the oldest first. It is empty after `halt`. */
  private readonly blockedWriters: (() => void)[] = [];
  /** The listing of the stored data, with which `run` begins. The store must stay open until it settles. */
  private listing: Promise<void> | undefined;
  private isHalted = false;

  /**
   * @param channel Leads to the supervisor.
   * @param open A rehearsal replaces it, to keep the node off the network and the disk.
   */
  constructor(
    plan: (inputs: never) => Promise<Deployment>,
    channel: IpcChannel,
    open: NodeOpener = openNode,
  ) {
    this.supervisor = connectRpc(channel, this);
    this.plan = plan;
    this.open = open;
  }

  async listen(name: string, isWhole: boolean, inputs: unknown): Promise<Addresses> {
    this.deployment = await this.plan(inputs as never);
    this.planned = this.deployment.nodes.find((one) => one.name === name) as PlannedNode;
    this.isWhole = isWhole;
    this.receiver = new LineReceiver(this.deployment, {
      onRefusedInput: (place, line) => this.skip(place, line),
      warn: (place, text) => this.warnOnce(place, text),
    });
    this.standInWarning = new StandInWarning(this.deployment, (text) => void this.supervisor.sayOnce(text));
    const wiring = new Wiring(this.deployment);
    this.wiring = wiring;
    const { self, address, listen, monitor, directory, tls } = this.planned;
    this.node = await this.open({
      self,
      directory,
      strict: true,
      listen: listen ?? address ?? anyPort,
      advertise: address,
      peers: (id) => wiring.addressesOf(id)?.address,
      tls: tls && { ...tls, mayActAs: (peer, id) => wiring.mayActAs(peer.name, id) },
      environment: { ...nodeEnvironment(), warn: (problem) => this.warn(problem) },
    });
    if (this.deployment.hasMonitors)
      this.monitor = await newMonitor(monitorBindAddress(this.planned), this.node);
    return { address: address ?? this.node.address, monitor: monitor ?? this.monitor?.address };
  }

  async bind(
    addresses: ReadonlyMap<string, Addresses>,
    abandoned: readonly AbandonedPosition[],
  ): Promise<void> {
    this.wiring.addresses = addresses;
    // Processes with mailboxes come first. One with only a MailboxLength would create the mailboxes without their
    // addresses.
    const mailboxCount = ({ references }: BoundProcess): number =>
      references.filter(({ plan }) => isMailbox(plan?.model)).length;
    const ordered = this.planned.processes.toSorted((a, b) => mailboxCount(b) - mailboxCount(a));
    for (const one of ordered) await this.prepare(one);
    for (const position of abandoned) this.abandon(position);
  }

  async run(): Promise<void> {
    const isStored = ({ title }: BoundProcess, parameter: string): boolean => {
      const resource = (this.processTitled(title) as RunningProcess).resources[parameter] as Resource;
      return partsOf(resource).some((part) =>
        part.satisfiedModels?.()?.some((model) => storedModels.includes(model)),
      );
    };
    this.listing = recordContents(this.deployment, this.planned, this.node, isStored);
    await this.listing;
    for (const start of this.starts) start();
    await Promise.all(this.runs);
  }

  async deliver(delivery: Delivery): Promise<void> {
    const { title, param, place, id } = delivery;
    const running = this.processTitled(title) as RunningProcess;
    const reference = running.references.find(({ name }) => name === param) as Reference;
    const isCall = reference.stream === 'call';
    try {
      const reply = await this.receiver.deliver(running, reference, delivery);
      if (!isCall) return;
      this.warnOfObjects(reference, reply);
      await this.print({ from: running.self, param, id, reply });
    } catch (error) {
      if (!(error instanceof RefusedLine)) {
        // The supervisor reports the rejection, and prints the error for a line with an id.
        if (isCall && this.isHalted) throw new Error(`the run ended before ${title} answered the call`);
        throw error;
      }
      this.skip(place, error);
      await this.print({ id, error: `${place}: ${error.message}` });
    }
  }

  async activity(): Promise<Activity> {
    return activityOn(this.node, this.processes, this.unprinted > 0);
  }

  async halt(): Promise<void> {
    // A context ends only when its outputs are consumed, so no writer may wait for the reader any more.
    this.isHalted = true;
    for (const resume of this.blockedWriters.splice(0)) resume();
    // `run` may not have started the processes yet, or may have failed to. `close` waits for their end all the same.
    for (const start of this.starts) start();
    await Promise.allSettled([this.listing, ...this.processes.map(({ context }) => context.stop())]);
  }

  async close(): Promise<void> {
    await this.node.close().catch((error: unknown) => {
      if (!(error instanceof NetworkError)) throw error;
      // If the whole run is here, all receivers have stopped. The hub's warning of undelivered messages is enough.
      if (this.isWhole) return;
      if (error.code !== 'MESSAGES_UNDELIVERED') throw error;
      const remedy =
        'This node must run until its receivers are up. With --until stopped, it runs until you stop it.';
      throw new Error(`${error.message}. ${remedy}`, { cause: error });
    });
    await Promise.all([...this.runs, this.monitor?.close()]);
    // A process that has finished would never have read its messages, in the model either.
    const stopped = this.processes.filter((one) => !this.finished.has(one));
    for (const text of new Set(stopped.flatMap(unreadWarnings))) say(`${this.planned.name}: ${text}`);
  }

  private processTitled(title: string): RunningProcess | undefined {
    return this.processes.find((one) => one.title === title);
  }

  /** Applies `--resume-at` or `--start-anew`. Every node gets these, and ignores those for the processes of others. */
  private abandon({ title, label }: AbandonedPosition): void {
    const hasMoved = this.processTitled(title)?.context.abandonPosition(label);
    if (hasMoved === undefined) return;
    const change = label === undefined ? 'starts with its initial values' : `resumes at ${label}`;
    const effect = hasMoved
      ? `drops its stored position, and ${change}. No check has covered that`
      : 'has stored no position';
    say(`warning: ${title} ${effect}. Leave out the flag at the next start.`);
  }

  /** Receives the runtime's warnings. Those about a lost message also spoil the exit code. */
  private warn(problem: Error): void {
    const { name } = this.planned;
    // The planner has put all readers of a mailbox on one node.
    if (problem instanceof NetworkError && problem.code === 'MAILBOX_COPIED') return;
    if (problem instanceof NetworkError && problem.code === 'MESSAGE_REFUSED')
      return this.reportLostMessage(
        problem.message,
        "Correct the sender, or the type of the mailbox's messages.",
      );
    if (problem instanceof StoredStateError) return say(`${name}: warning: ${this.withAdvice(problem)}`);
    if (!(problem instanceof DroppedMessages)) return say(`${name}: warning: ${problem.message}`);
    const text = `${problem.problem} No running process reads it.`;
    const remedy = 'Correct the id in the spec, or list it under the mailboxes of its node in the settings.';
    // If some processes do not run, the message was probably meant for one of them.
    if (this.deployment.isComplete) void this.supervisor.lose(`${name}: ${text} ${remedy}`);
    else say(`${name}: warning: ${text}`);
  }

  /**
   * The kernel's message asks for the option `migrate` of a host program. A user of `run` must export it from a module.
   */
  private withAdvice({ message, asksForMigrate }: StoredStateError): string {
    const { settings } = this.deployment;
    const needsAdvice = asksForMigrate && settings.migration.migrate === undefined;
    return needsAdvice ? `${message}\n${migrationAdvice(settings)}` : message;
  }

  private warnOnce(place: string, text: string): void {
    if (!this.warned.has(text)) say(`${place}: warning: ${text}`);
    if (this.warned.size < mostWarningsRemembered) this.warned.add(text);
  }

  /**
   * Warns that an output may look different than it did. Release 0.3.0 printed a function on the model value `s1` as
   * pairs, and one on a caller's string `"s1"` as an object. A program now has the string for both, and prints both as
   * objects.
   */
  private warnOfObjects({ name, mapping }: Reference, data: unknown): void {
    if (!hasStandIns() || mapping.writes !== undefined || !this.deployment.mayPredateStrings) return;
    if (standInKeyIn(data) === undefined) return;
    this.warnOnce(
      mapping.place,
      `${name} prints a function on the configuration's ids as an object, where release 0.3.0 printed pairs. Set keepModelValues in the file of --settings: true for pairs, false for objects.`,
    );
  }

  /** Reports a skipped line. The run will end with the exit code of the failure that the line would have caused. */
  private skip(place: string, { message, cause }: RefusedLine): void {
    void this.supervisor.lose(`${place}: ${message}`, exitCodeOf(cause));
  }

  /** The run continues, but will fail. The logs note the loss, so that validation rejects them too. */
  private reportLostMessage(cause: string, remedy: string): void {
    void this.supervisor.lose(`${this.planned.name}: ${cause.replace(/\.?$/, '.')} ${remedy}`);
    for (const { context } of this.processes) if (context instanceof RecordedContext) context.noteLoss(cause);
  }

  /**
   * Creates the resources and the context of a process. Its first step waits for `run`, when all mailboxes are open.
   */
  private async prepare(bound: BoundProcess): Promise<void> {
    const { title, self, archetype, values, references, durable: durability } = bound;
    const { settings } = this.deployment;
    const constants = this.standInWarning.watchOperators(this.deployment.constants);
    const params: Record<string, unknown> = { ...values };
    for (const reference of references) params[reference.name] = await this.parameterOf(bound, reference);
    for (const reference of references) this.refuseCopy(title, reference, params[reference.name]);

    // With `isLaunched`, the kernel refuses a stored state of a higher version. A `migrate` that a program passes in
    // its own settings is exempt, because release 0.3.0 lets it convert such a state back.
    const isLaunched = durability !== false && durability.migrate === settings.migration.migrate;
    const markAsLaunched = (own: ContextSettings): void => {
      own.durableState &&= { ...own.durableState, isLaunched };
    };
    // `node.start` runs the context as soon as it has one, so this factory returns a context whose `run` waits.
    let context!: MPCalContext;
    const factory: Factory = (bindings, ...configs) => {
      context = newBoundContext(archetype, bindings, [...configs, markAsLaunched]);
      const run = context.run.bind(context);
      context.run = async () => {
        await new Promise<void>((start) => this.starts.push(start));
        if (!this.isHalted) await run();
      };
      return context;
    };
    linkFactory(factory, archetype);

    const durable = durability !== false && { ...durability, name: title };
    const bindings = { self, constants, params, durable, waive: waiversOf(archetype, settings) };
    const { resources, running } = await this.node
      .start(factory, bindings as never)
      .catch((error: unknown) => {
        if (error instanceof StoredStateError) throw new Error(this.withAdvice(error));
        if (!(error instanceof FindingError)) throw error;
        // The planner has already refused any broken ASSUME, so this is a parameter.
        const waiver = `add waive: [${archetype.name}.${error.finding.key}] to the file of --settings`;
        throw new Error(findingText(error.finding, waiver));
      });
    const started = { ...bound, context, resources };
    this.processes.push(started);
    this.receiver.add(started);
    this.watch(started, running);
  }

  /** Tells the failure detectors when a process has finished, and the supervisor when it has failed. */
  private watch(started: RunningProcess, running: Promise<unknown>): void {
    const { self, references } = started;
    // A failure detector may know a process by the id of its mailbox.
    const mailboxes = references.flatMap(({ plan }) => (isMailbox(plan?.model) ? (plan?.ids ?? []) : []));
    const aliases = mailboxes.filter((id) => !this.planned.processes.some((one) => sameValue(one.self, id)));
    const ids = [self, ...aliases];
    for (const id of ids) this.monitor?.register(id);
    const finish = (): void => {
      // A process that `halt` has stopped has not finished, and its peers must not react as if it had.
      if (this.isHalted) return;
      this.finished.add(started);
      for (const id of ids) this.monitor?.markFinished(id);
    };
    this.runs.push(running.then(finish, (error: unknown) => this.fail(started, error)));
  }

  /**
   * A step may have failed on a value that is stored, here or by its sender. The operator then needs advice to get past
   * it.
   */
  private fail(failed: RunningProcess, error: unknown): Promise<void> {
    const isOfValue =
      error instanceof ArchetypeError && (isCausedByValue(error.cause, failed) || isRefusedFile(error.cause));
    const advice = isOfValue ? adviceAfter(failed, this.deployment) : [];
    return this.supervisor.fail([reasonOf(error), ...advice].join('\n'), exitCodeOf(error));
  }

  /**
   * Throws if a user's resource is local to this node, and another node uses the same variable. The planner makes the
   * same test, but cannot know what `create` will return, or which elements a map will create later.
   */
  private refuseCopy(title: string, reference: Reference, given: unknown): void {
    const { name } = reference;
    const { variable } = reference.mapping;
    if (isResource(given))
      given.followElements?.(`${title} ${name}`, (element) => this.refuseCopy(title, reference, element));
    if (variable === undefined || !staysOnNode(given)) return;
    const uses = (this.deployment.uses.get(variable) ?? []).map((use) =>
      use.process.title === title && use.name === name ? { ...use, given } : use,
    );
    const problem = sharingProblem(variable, uses);
    if (problem !== undefined) throw new Error(problem);
  }

  /** The entry of `params` for `node.start`: the options of a built-in resource, or else the user's own resource. */
  private async parameterOf(bound: BoundProcess, reference: Reference): Promise<unknown> {
    const { name: param, plan, given, stream } = reference;
    if (plan === undefined) {
      if (given !== undefined) this.standInWarning.report();
      return isMaker(given) ? this.createResource(given, bound, param) : given;
    }
    const unmonitored = this.wiring.unmonitoredWarning(bound, reference);
    if (unmonitored !== undefined) void this.supervisor.sayOnce(unmonitored);
    const options = this.standInWarning.watchOptions(reference, this.wiring.optionsOf(plan, this.planned));
    if (stream !== 'output') return options;
    const consumer = (output: Plain, ...index: Plain[]): unknown => {
      this.warnOfObjects(reference, output);
      return this.print({ from: bound.self, param, ...(index.length > 0 && { index }), output });
    };
    return { ...options, consumer };
  }

  private async createResource(
    maker: ResourceMaker,
    { self, title }: BoundProcess,
    param: string,
  ): Promise<unknown> {
    const constants = Object.entries(this.deployment.constants).map(
      ([name, one]) => [name, typeof one === 'function' ? one : fromValue(one)] as const,
    );
    try {
      const made = await maker.create({
        node: this.node,
        self: fromValue(self),
        constants: Object.fromEntries(constants),
      });
      if (made === undefined) throw new TypeError('it gave nothing. Return the resource.');
      return made;
    } catch (cause) {
      const reason =
        cause instanceof NetworkError && cause.code === 'MAILBOX_TAKEN'
          ? 'another process of this node has opened the same mailbox. Give each its own, as in node.tcpMailboxes(undefined, { local: [self] }).'
          : reasonOf(cause);
      throw new Error(`create failed for ${param} of ${title}: ${reason}`, { cause });
    }
  }

  /** Sends a line to stdout. Returns a promise only if the writer must wait for the reader to catch up. */
  private print(fields: object): Promise<void> | undefined {
    this.unprinted += 1;
    void this.supervisor.print(jsonLine(fields)).then(() => {
      this.unprinted -= 1;
      this.blockedWriters.shift()?.();
    });
    if (this.isHalted || this.unprinted < mostUnprinted) return undefined;
    return new Promise((resume) => this.blockedWriters.push(resume));
  }
}

/** The monitor binds its own port, on the same host as the node. */
function monitorBindAddress({ listen, monitor }: PlannedNode): string {
  if (monitor === undefined) return anyPort;
  return formatAddress({ ...parseAddress(listen ?? monitor), port: parseAddress(monitor).port });
}

/** A run exits with the codes that `check` has for the same failures. */
function exitCodeOf(error: unknown): number {
  const { cause } = Object(error) as Error;
  if (cause instanceof TlaAssertionError) return 14;
  return cause instanceof TlaEvaluationError ? 75 : 1;
}
