/** One node, as the supervisor directs it. */
import { isMailbox } from '../../../catalogue/resource-models.ts';
import { FindingError, findingText } from '../../kernel/assumptions/findings.ts';
import type { ContextSettings } from '../../kernel/config.ts';
import { ArchetypeError, reasonOf, StoredStateError } from '../../kernel/errors.ts';
import { nodeEnvironment } from '../../kernel/index.ts';
import type { MPCalContext, Resource } from '../../kernel/index.ts';
import { RecordedContext } from '../../kernel/recording/recorded-context.ts';
import { partsOf } from '../../kernel/ending/owned-resources.ts';
import { linkFactory, newBoundContext } from '../../kernel/setup/typed-bindings.ts';
import { formatAddress, NetworkError, parseAddress } from '../../net/index.ts';
import { isResource } from '../../node/binding/plan.ts';
import { openNode } from '../../node/index.ts';
import type { SystemNode } from '../../node/index.ts';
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
import { isMaker } from '../planning/parameters.ts';
import type { BoundProcess, Reference } from '../planning/parameters.ts';
import { sharingProblem, staysOnNode } from '../planning/sharing.ts';
import { listContents } from '../planning/stored-state.ts';
import { say } from '../refusal.ts';
import type { Factory } from '../types.ts';
import { activityOn } from './idleness.ts';
import type { Activity, Running } from './idleness.ts';
import { IdsInModule } from './ids-in-module.ts';
import { Inlets, isCausedByValue, RefusedLine } from './inlets.ts';
import { link } from './link.ts';
import type { Addresses, Delivery, NodeCalls, SupervisorCalls } from './link.ts';
import { adviceAfter } from './stuck-archetypes.ts';
import { Wiring } from './wiring.ts';

const anyPort = '127.0.0.1:0';
const mostUnprinted = 256;
const mostWarningsRemembered = 1000;
const storedModels = ['Persistent', 'PersistentLog', 'DurableCrdt'];

export class LaunchedNode implements NodeCalls {
  readonly supervisor: SupervisorCalls = link(process, this);
  private readonly plan: (inputs: never) => Promise<Deployment>;
  private readonly processes: Running[] = [];
  private readonly starts: (() => void)[] = [];
  private readonly runs: Promise<void>[] = [];
  private deployment!: Deployment;
  private planned!: PlannedNode;
  private wiring!: Wiring;
  private inlets!: Inlets;
  private idsInModule!: IdsInModule;
  private node!: SystemNode;
  private monitor: Monitor | undefined;
  private readonly warned = new Set<string>();
  private isWhole = true;
  private unprinted = 0;
  /** The outputs that wait for the reader. Undefined once the run ends, when they must not. */
  private held: (() => void)[] | undefined = [];

  constructor(plan: (inputs: never) => Promise<Deployment>) {
    this.plan = plan;
  }

  async listen(name: string, isWhole: boolean, inputs: unknown): Promise<Addresses> {
    this.deployment = await this.plan(inputs as never);
    this.planned = this.deployment.nodes.find((one) => one.name === name) as PlannedNode;
    this.isWhole = isWhole;
    this.inlets = new Inlets(this.deployment, {
      onRefusedInput: (place, line) => this.skip(place, line),
      warn: (place, text) => this.warnOnce(place, text),
    });
    this.idsInModule = new IdsInModule(this.deployment, (text) => void this.supervisor.sayOnce(text));
    const wiring = (this.wiring = new Wiring(this.deployment));
    const { self, address, listen, monitor, directory, tls } = this.planned;
    this.node = await openNode<Plain>({
      self,
      directory,
      strict: true,
      listen: listen ?? address ?? anyPort,
      advertise: address,
      peers: (id) => wiring.addressesOf(id)?.address,
      tls: tls && { ...tls, mayActAs: (peer, id) => wiring.mayActAs(peer.name, id) },
      environment: { ...nodeEnvironment(), warn: (problem) => this.warn(problem) },
    });
    if (this.deployment.hasMonitors) {
      const own =
        monitor && formatAddress({ ...parseAddress(listen ?? monitor), port: parseAddress(monitor).port });
      this.monitor = await newMonitor(own ?? anyPort, this.node);
    }
    return { address: address ?? this.node.address, monitor: monitor ?? this.monitor?.address };
  }

  async bind(
    addresses: ReadonlyMap<string, Addresses>,
    abandoned: readonly AbandonedPosition[],
  ): Promise<void> {
    this.wiring.addresses = addresses;
    // A process with only a MailboxLength would create the mailboxes without their addresses.
    const rank = ({ references }: BoundProcess): number =>
      references.filter(({ plan }) => isMailbox(plan?.model)).length;
    for (const one of this.planned.processes.toSorted((a, b) => rank(b) - rank(a))) await this.prepare(one);
    for (const { title, label } of abandoned) {
      const hasMoved = this.processes.find((one) => one.title === title)?.context.abandonPosition(label);
      if (hasMoved === undefined) continue;
      const change = label === undefined ? 'starts with its initial values' : `resumes at ${label}`;
      const outcome = hasMoved
        ? `drops its stored position, and ${change}. No check has covered that`
        : 'has stored no position';
      say(`warning: ${title} ${outcome}. Leave out the flag at the next start.`);
    }
  }

  async run(): Promise<void> {
    await listContents(this.deployment, this.planned, this.node, ({ title }, parameter) =>
      partsOf(
        (this.processes.find((one) => one.title === title) as Running).resources[parameter] as Resource,
      ).some((part) => part.satisfiedModels?.()?.some((model) => storedModels.includes(model))),
    );
    for (const start of this.starts) start();
    await Promise.all(this.runs);
  }

  async deliver(delivery: Delivery): Promise<void> {
    const { title, param, place, id } = delivery;
    const running = this.processes.find((one) => one.title === title) as Running;
    const reference = running.references.find(({ name }) => name === param) as Reference;
    const isCall = reference.stream === 'call';
    try {
      const reply = await this.inlets.deliver(running, reference, delivery);
      if (!isCall) return;
      this.warnOfObjects(reference, reply);
      await this.print({ from: running.self, param, id, reply });
    } catch (error) {
      if (!(error instanceof RefusedLine))
        throw isCall && this.held === undefined
          ? new Error(`the run ended before ${title} answered the call`)
          : error;
      this.skip(place, error);
      await this.print({ id, error: `${place}: ${error.message}` });
    }
  }

  async activity(): Promise<Activity> {
    return activityOn(this.node, this.processes, this.unprinted > 0);
  }

  async halt(): Promise<void> {
    for (const resume of this.held ?? []) resume();
    this.held = undefined;
    await Promise.allSettled(this.processes.map(({ context }) => context.stop()));
  }

  async close(): Promise<void> {
    await this.node.close().catch((error: unknown) => {
      // All receivers have stopped, so nobody misses a message.
      if (!(this.isWhole && error instanceof NetworkError)) throw error;
    });
    await Promise.all([...this.runs, this.monitor?.close()]);
  }

  private warn(problem: Error): void {
    const { name } = this.planned;
    if (problem instanceof NetworkError && problem.code === 'MESSAGE_REFUSED')
      return this.lose(problem.message, "Correct the sender, or the type of the mailbox's messages.");
    if (problem instanceof StoredStateError) return say(`${name}: warning: ${this.withAdvice(problem)}`);
    if (!(problem instanceof DroppedMessages)) return say(`${name}: warning: ${problem.message}`);
    const text = `${problem.problem} No running process reads it.`;
    const remedy = 'Correct the id in the spec, or list it under the mailboxes of its node in the settings.';
    if (this.deployment.isComplete) void this.supervisor.lose(`${name}: ${text} ${remedy}`);
    else say(`${name}: warning: ${text}`);
  }

  /** The kernel speaks of the options of a host program, which a run takes from its module. */
  private withAdvice({ message }: StoredStateError): string {
    const { settings } = this.deployment;
    const isOfVariable = message.startsWith('A stored variable');
    const needsAdvice =
      !isOfVariable && message.includes('migrate') && settings.migration.migrate === undefined;
    return needsAdvice ? `${message}\n${migrationAdvice(settings)}` : message;
  }

  private warnOnce(place: string, text: string): void {
    if (!this.warned.has(text)) say(`${place}: warning: ${text}`);
    if (this.warned.size < mostWarningsRemembered) this.warned.add(text);
  }

  /**
   * Release 0.3.0 printed a function on `s1` as pairs, and one on a caller's `"s1"` as an object. A program can no longer
   * tell the two apart.
   */
  private warnOfObjects({ name, mapping }: Reference, data: unknown): void {
    if (!hasStandIns() || mapping.writes !== undefined || !this.deployment.mayPredateStrings) return;
    if (standInKeyIn(data) === undefined) return;
    this.warnOnce(
      mapping.place,
      `${name} prints a function on the configuration's ids as an object, where release 0.3.0 printed pairs. Set keepModelValues in the file of --settings: true for pairs, false for objects.`,
    );
  }

  /** The exit code tells what the line would have caused. */
  private skip(place: string, { message, cause }: RefusedLine): void {
    void this.supervisor.lose(`${place}: ${message}`, exitCodeOf(cause));
  }

  /** The run goes on, but neither it nor its validation will end well. */
  private lose(cause: string, remedy: string): void {
    void this.supervisor.lose(`${this.planned.name}: ${cause.replace(/\.?$/, '.')} ${remedy}`);
    for (const { context } of this.processes) if (context instanceof RecordedContext) context.noteLoss(cause);
  }

  /** Starts a process, but holds its first section until every node has opened its mailboxes. */
  private async prepare(bound: BoundProcess): Promise<void> {
    const { title, self, archetype, values, references, durable: given } = bound;
    const { settings } = this.deployment;
    const constants = this.idsInModule.watchOperators(this.deployment.constants);
    const params: Record<string, unknown> = { ...values };
    for (const reference of references) params[reference.name] = await this.parameterOf(bound, reference);
    for (const reference of references) this.refuseCopy(title, reference, params[reference.name]);
    let context!: MPCalContext;
    // A migrate in the settings of a host program may convert a newer state back, as release 0.3.0 allows.
    const isLaunched = given !== false && given.migrate === settings.migration.migrate;
    const markHome = (own: ContextSettings): void => {
      own.durableState &&= { ...own.durableState, isLaunched };
    };
    const factory: Factory = (bindings, ...configs) => {
      context = newBoundContext(archetype, bindings, [...configs, markHome]);
      const run = context.run.bind(context);
      context.run = () => new Promise<void>((start) => this.starts.push(start)).then(run);
      return context;
    };
    linkFactory(factory, archetype);
    const durable = given !== false && { ...given, name: title };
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
    this.inlets.add(started);
    // A failure detector may know a process by its mailbox.
    const mailboxes = references.flatMap(({ plan }) => (isMailbox(plan?.model) ? (plan?.ids ?? []) : []));
    const ids = [
      self,
      ...mailboxes.filter((id) => !this.planned.processes.some((one) => sameValue(one.self, id))),
    ];
    for (const id of ids) this.monitor?.register(id);
    const finish = (): void => {
      if (this.held !== undefined) for (const id of ids) this.monitor?.markFinished(id);
    };
    this.runs.push(running.then(finish, (error: unknown) => this.fail(started, error)));
  }

  /** The values that a step has failed on may be stored, here or in the process that has sent them. */
  private fail(failed: Running, error: unknown): Promise<void> {
    const isOfValue = error instanceof ArchetypeError && isCausedByValue(error.cause, failed);
    const advice = isOfValue ? adviceAfter(failed, this.deployment) : [];
    return this.supervisor.fail([reasonOf(error), ...advice].join('\n'), exitCodeOf(error));
  }

  /** The plan could not know what `create` would give, or which elements a map would create. */
  private refuseCopy(title: string, reference: Reference, given: unknown): void {
    const {
      name,
      mapping: { variable },
    } = reference;
    if (isResource(given))
      given.followElements?.(`${title} ${name}`, (element) => this.refuseCopy(title, reference, element));
    if (variable === undefined || !staysOnNode(given)) return;
    const uses = (this.deployment.uses.get(variable) ?? []).map((use) =>
      use.process.title === title && use.name === name ? { ...use, given } : use,
    );
    const problem = sharingProblem(variable, uses);
    if (problem !== undefined) throw new Error(problem);
  }

  private async parameterOf({ self, title }: BoundProcess, reference: Reference): Promise<unknown> {
    const { name: param, plan, given, stream } = reference;
    if (plan !== undefined) {
      const consumer = (output: Plain, ...index: Plain[]): unknown => {
        this.warnOfObjects(reference, output);
        return this.print({ from: self, param, ...(index.length > 0 && { index }), output });
      };
      const options = this.idsInModule.watchOptions(reference, this.wiring.optionsOf(plan, this.planned));
      return { ...options, ...(stream === 'output' && { consumer }) };
    }
    if (given !== undefined) this.idsInModule.report();
    if (!isMaker(given)) return given;
    const constants = Object.entries(this.deployment.constants).map(
      ([name, one]) => [name, typeof one === 'function' ? one : fromValue(one)] as const,
    );
    try {
      const made = await given.create({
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

  private print(fields: object): Promise<void> | undefined {
    this.unprinted += 1;
    void this.supervisor.print(jsonLine(fields)).then(() => {
      this.unprinted -= 1;
      this.held?.shift()?.();
    });
    const { held } = this;
    return held === undefined || this.unprinted < mostUnprinted
      ? undefined
      : new Promise((resume) => held.push(resume));
  }
}

/** The codes that `check` has for the same failures. */
function exitCodeOf(error: unknown): number {
  const { cause } = Object(error) as Error;
  return cause instanceof TlaAssertionError ? 14 : cause instanceof TlaEvaluationError ? 75 : 1;
}
