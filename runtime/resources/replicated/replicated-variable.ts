import { Decider } from '../../kernel/contract/decider.ts';
import type { Supplies, Takes } from '../../kernel/contract/directions.ts';
import { errorOf } from '../../kernel/errors.ts';
import { nodeEnvironment, Scheduler } from '../../kernel/index.ts';
import type { Attempt, Carrier, DurableStore, Timer } from '../../kernel/index.ts';
import type { Hub } from '../../net/index.ts';
import { rule } from '../../option-faults.ts';
import type { Rules } from '../../option-faults.ts';
import { anyValue } from '../../schema/index.ts';
import type { Schema } from '../../schema/index.ts';
import { elements, encodeValue, fieldOf, makeSet, sameValue, toTlaString, toValue } from '../../tla/index.ts';
import type { Plain, Value } from '../../tla/index.ts';
import { setLongTimer } from '../../timers.ts';
import { closedError, requireNumber, ResourceError } from '../errors.ts';
import { checkResourceOptions } from '../options.ts';
import type { LocalSharedVariable } from '../variables/local-shared-variable.ts';
import { openDisk, valueIn } from './disk.ts';
import { Replica } from './replica.ts';
import type { ReplicaSettings } from './replica.ts';
import { Reruns } from './turns.ts';

// prettier-ignore
const optionRules: Rules<ReplicatedVariableOptions<unknown>> = {
  self: true, addressOf: true, initial: true, name: rule.vital, scheduler: true, schema: rule.schema,
  timeoutMilliseconds: true, lingerMilliseconds: true, trustCopy: rule.vital,
  replicas: rule.required('the ids of the replicas'),
  hub: rule.required('a hub, such as node.hub'),
  store: { ...rule.durability, aliases: ['storage', 'durable', 'durableStore'] },
};

/** The options of `node.replicated`. */
export interface ReplicationOptions<T = Plain> {
  /** The ids of all replicas, this one included. They must be the same everywhere, and cannot change. */
  readonly replicas: Iterable<Plain>;
  /** The type of the value. A step that breaks it fails, and a message that breaks it is dropped. */
  readonly schema?: Schema<T>;
  /** The silence after which a replica repeats itself or takes over. Set it above a round trip with a sync. Default: 100. */
  readonly timeoutMilliseconds?: number;
  /** The longest time that `close` stays for replicas that still need this one. Default: 5,000. */
  readonly lingerMilliseconds?: number;
  /** Says that a copied directory was only moved, and has missed nothing. Default: a copy must be admitted again. */
  readonly trustCopy?: boolean;
}

/** The options of `newReplicatedVariable`: those of `node.replicated`, and the parts that a node would supply. */
export interface ReplicatedVariableOptions<T = Plain> extends ReplicationOptions<T> {
  /** Carries the messages. Closing the variable leaves it open. */
  readonly hub: Hub;
  /** The id of this replica. */
  readonly self: Plain;
  /** Returns the `host:port` of the hub of another replica. */
  readonly addressOf: (id: Value) => string | undefined;
  readonly initial: NoInfer<T>;
  /** Tells apart several variables on one hub. Default: `variable`. */
  readonly name?: string;
  /** Keeps the replica's state across restarts. Default: it is only in memory. */
  readonly store?: DurableStore | undefined;
  /** Runs the protocol, and supplies its time and random numbers. Default: a new one on Node's environment. */
  readonly scheduler?: Scheduler;
}

/** A section that is about to be decided. */
interface Request {
  readonly read: Value;
  readonly value: Value;
  /** The reason why its write is refused. The section fails with it, unless its read was stale. */
  readonly problem: Error | undefined;
}

/** The value that one evaluation reads, whatever the replica has learned since. */
interface KeptValue {
  readonly evaluation: number | undefined;
  readonly value: Value;
}

const warningMilliseconds = 5_000;
const rerunsBeforeWarning = 5;
/** A context that is told to stop waits this many timeouts for its decision. */
const timeoutsBeforeWithdrawal = 10;

/**
 * A variable that several processes share. A step runs on the local copy, and commits only if a majority agrees that
 * this copy is current. docs/resources/replicated.md has the guarantees, and specs/replication the protocol.
 */
export class ReplicatedVariable<T = Plain> extends Decider {
  declare readonly '~read'?: Supplies<T>;
  declare readonly '~write'?: Takes<T>;
  override isLingering = false;
  override readonly wasOnDisk: boolean;
  private readonly settings: ReplicaSettings;
  private readonly lingerMilliseconds: number;
  private readonly replica: Replica;
  private readonly hasDisk: boolean;
  private learned: Value;
  /** Set by `keepTime`, until another evaluation uses the variable. */
  private kept: KeptValue | undefined = undefined;
  private request: Request | undefined = undefined;
  /** Takes the outcome of the request that the replica has. */
  private answer: ((outcome: Value) => void) | undefined = undefined;
  /** The timers that the answer cancels. */
  private readonly timers: Timer[] = [];
  /** The turn that the replica keeps for the vetoed section of `lastDecided`. */
  private turn: 'none' | 'ordinary' | 'long' = 'none';
  /** For each context that keeps trying a vetoed section. */
  private readonly reruns = new Map<Attempt, Reruns>();
  /** The context of the section that was decided last. */
  private lastDecided: Attempt | undefined = undefined;
  /** The contexts that have used the variable. */
  private readonly users = new Set<Attempt>();
  /** The peers that have been reported for another history. */
  private readonly strangers = new Set<string>();
  private failure: Error | undefined = undefined;
  private closing: Promise<void> | undefined = undefined;

  constructor(settings: ReplicaSettings, disk: LocalSharedVariable, lingerMilliseconds: number) {
    super();
    this.settings = settings;
    this.lingerMilliseconds = lingerMilliseconds;
    this.learned = valueIn(disk.value);
    this.wasOnDisk = disk.wasOnDisk === true;
    this.hasDisk = disk.durableStorage !== undefined;
    this.replica = new Replica(settings, disk, {
      isBusy: () => this.users.size === 0 || [...this.users].some((user) => user.currentLabel !== undefined),
      notice: (notice) => this.take(notice),
    });
    this.replica.ended.catch((error: unknown) => {
      this.failure = errorOf(error);
      if (this.users.size === 0) settings.scheduler.environment.warn?.(this.failure);
      this.answer?.('unknown');
      this.wake();
    });
  }

  /** Kernel only: validation compares this among the nodes. */
  get replicaGroup(): readonly string[] {
    return [this.settings.name, toTlaString(this.settings.replicas)];
  }

  override satisfiedModels(): readonly string[] | undefined {
    return ['Replicated', ...(this.hasDisk ? ['Persistent'] : []), 'SharedVariable', 'Immutable'];
  }

  /** The latest value that this replica has learned. Other replicas may be ahead. It stays readable after `close`. */
  get value(): Value {
    return this.learned;
  }

  /** The same as plain data. */
  get data(): T {
    return this.settings.schema.fromValue(this.learned) as T;
  }

  override sharedCarriers(): readonly Carrier[] {
    const { hub, store } = this.settings;
    return store === undefined ? [hub] : [store, hub];
  }

  override read(attempt: Attempt): Value | undefined {
    this.noteUser(attempt);
    return super.read(attempt);
  }

  override write(attempt: Attempt, value: Value): boolean {
    this.noteUser(attempt);
    return super.write(attempt, value);
  }

  /**
   * Kernel only: a lock does not stop other nodes, so the section keeps its value instead. It can then finish, be vetoed,
   * and run again during the replica's turn.
   */
  override keepTime({ evaluation }: Attempt): () => void {
    const kept = { evaluation, value: this.kept?.value ?? this.learned };
    return () => {
      if (this.owner === undefined || this.owner.evaluation === evaluation) this.kept = kept;
    };
  }

  override preCommit(): boolean {
    const read = this.load();
    const value = this.readValue();
    const problem = value === read ? undefined : this.problemWith(value);
    this.request = { read, value: problem === undefined ? value : read, problem };
    return true;
  }

  override async decide(): Promise<boolean> {
    const { read, value, problem } = this.request as Request;
    this.requireOpen();
    this.timers.push(this.after(warningMilliseconds, () => this.warnOfWait()));
    const context = this.owner as Attempt;
    const reruns = this.reruns.get(context);
    reruns?.end();
    const round = reruns?.round ?? 0;
    // This request uses up the turn, so nobody may withdraw it in the name of an earlier one.
    this.turn = 'none';
    this.replica.command({ type: 'commit', read, value, round });
    const outcome = await new Promise<Value>((resolve) => (this.answer = resolve));
    this.answer = undefined;
    for (const timer of this.timers.splice(0)) timer.cancel();
    this.lastDecided = context;
    if (outcome === 'vetoed') {
      this.turn = round === 0 ? 'ordinary' : 'long';
      this.noteVeto(context);
    }
    // The time in which other archetypes of this node have used the variable is no part of a run.
    for (const each of this.reruns.values()) each.begin();
    if (outcome === 'committed' && problem !== undefined) throw problem;
    if (outcome !== 'unknown') return outcome === 'committed';
    if (this.failure !== undefined) throw this.failure;
    if (value === read) return false;
    throw new ResourceError(
      'RESOURCE_IN_DOUBT',
      `the process stopped before a majority had answered, so its write to ${this.settings.name} may still take effect. Read the variable before you repeat the write.`,
    );
  }

  override onStopping(): void {
    if (this.answer === undefined) return;
    const patience = timeoutsBeforeWithdrawal * this.settings.timeoutMilliseconds;
    this.timers.push(this.after(patience, () => this.replica.command({ type: 'withdraw' })));
  }

  override commit(): void {
    this.abort();
  }

  /** Stays as long as running archetypes of other nodes need this replica for a majority, up to `lingerMilliseconds`. */
  override close(): Promise<void> {
    this.closing ??= this.leave();
    this.wake();
    return this.closing;
  }

  protected override load(): Value {
    this.requireOpen();
    return this.kept?.value ?? this.learned;
  }

  protected override writeValue(value: Value): boolean {
    this.requireOpen();
    return super.writeValue(value);
  }

  /** The replica has learned the value before the step commits. */
  protected override store(): void {}

  protected override onParked(): void {
    if (this.kept !== undefined && this.kept.value !== this.learned && this.owner === undefined) {
      // The section may have blocked only because of the old value.
      this.kept = undefined;
      return this.wake();
    }
    if (this.turn !== 'ordinary' || this.owner !== undefined) return;
    // The vetoed section has run again and blocked, so other replicas can have the turn. A long one outlasts locks and
    // slow reads, until `afterEffort` ends it.
    this.giveUpTurn();
  }

  private noteVeto(context: Attempt): void {
    let reruns = this.reruns.get(context);
    if (reruns === undefined) {
      reruns = new Reruns(this.settings.scheduler.environment.clock);
      this.reruns.set(context, reruns);
      context.afterEffort?.(() => {
        this.reruns.delete(context);
        if (this.turn === 'long' && this.lastDecided === context) this.giveUpTurn();
      }, this);
    }
    if (reruns.count === rerunsBeforeWarning) this.warnOfLostTurns();
  }

  private giveUpTurn(): void {
    this.turn = 'none';
    this.replica.command({ type: 'withdraw' });
  }

  private async leave(): Promise<void> {
    const { name } = this.settings;
    this.replica.command({ type: 'close' });
    let timer: Timer | undefined;
    this.isLingering = true;
    const hasLeft = await new Promise<boolean>((resolve) => {
      timer = this.after(this.lingerMilliseconds, () => resolve(false));
      void this.replica.ended.catch(() => undefined).then(() => resolve(true));
    });
    timer?.cancel();
    this.isLingering = false;
    await this.replica.close();
    this.answer?.('unknown');
    if (!hasLeft)
      this.warn(
        'REPLICAS_LEFT_BEHIND',
        `${name} has closed after ${this.lingerMilliseconds} ms, although other replicas are silent or still at work. They may now lack a majority. To wait longer, raise lingerMilliseconds.`,
      );
  }

  private take(notice: Value): void {
    const type = fieldOf(notice, 'type');
    if (type === 'learned') {
      const value = fieldOf(notice, 'value');
      if (sameValue(value, this.learned)) return;
      this.learned = value;
      // Unlocking wakes the waiters too. If they woke now, they would take the turn of a vetoed section.
      if (this.owner === undefined) this.wake();
    } else if (type === 'foreign') {
      const from = toTlaString(fieldOf(notice, 'from'));
      if (this.strangers.has(from)) return;
      this.strangers.add(from);
      this.warn(
        'REPLICA_FOREIGN',
        `replica ${from} has another history of ${this.settings.name}, so its messages are dropped. Either it belongs to another system, or a majority has started afresh. Restart the replicas of the wrong history without their data.`,
      );
    } else this.answer?.(type);
  }

  private problemWith(value: Value): Error | undefined {
    const { name, schema, hub } = this.settings;
    const refusal = (message: string, cause?: unknown): Error =>
      new ResourceError('RESOURCE_BAD_VALUE', message, { cause });
    const problem = schema.problemWith(value, `a write to ${name}`);
    if (problem !== undefined) return refusal(problem.message, problem);
    // A message has two values, and a little more.
    const limit = Math.floor(hub.messageLimitBytes / 3);
    try {
      const { length } = encodeValue(value);
      return length > limit
        ? refusal(`a write to ${name} has ${length} bytes, but the limit is ${limit}`)
        : undefined;
    } catch (cause) {
      return refusal(`a write to ${name} cannot be sent: ${errorOf(cause).message}`, cause);
    }
  }

  private noteUser(attempt: Attempt): void {
    if (this.owner === undefined && this.kept?.evaluation !== attempt.evaluation) this.kept = undefined;
    if (this.users.has(attempt)) return;
    for (const user of this.users) if (user.currentLabel === undefined) this.users.delete(user);
    this.users.add(attempt);
  }

  private requireOpen(): void {
    if (this.failure !== undefined) throw this.failure;
    if (this.closing !== undefined) throw closedError('replicated variable');
  }

  private warnOfWait(): void {
    const { name, replicas } = this.settings;
    this.warn(
      'MAJORITY_MISSING',
      `a section has waited ${warningMilliseconds / 1000} s to commit to ${name}. It needs a majority of the replicas ${toTlaString(replicas)} that can reach each other and have not lost their data together. A slow step of another node can cause such a wait too.`,
    );
  }

  private warnOfLostTurns(): void {
    const { name } = this.settings;
    this.warn(
      'REPLICA_OVERTAKEN',
      `other nodes have changed ${name} ${rerunsBeforeWarning} times in a row while ${this.owner?.currentLabel ?? 'a step'} ran again. Do its slow work in a separate step, or raise timeoutMilliseconds on all nodes. Nodes of earlier versions never wait longer than that.`,
    );
  }

  private warn(code: ResourceError['code'], message: string): void {
    this.settings.scheduler.environment.warn?.(new ResourceError(code, message));
  }

  private after(milliseconds: number, action: () => void): Timer {
    return setLongTimer(this.settings.scheduler.environment.clock, milliseconds, action);
  }
}

/**
 * Opens one replica of a variable. It answers the other replicas until it is closed. Rejects with RESOURCE_BAD_OPTION, or
 * with a StoredStateError if the stored state has other replicas or another type.
 */
export async function newReplicatedVariable<T = Plain>(
  options: ReplicatedVariableOptions<T>,
): Promise<ReplicatedVariable<T>> {
  checkResourceOptions('a replicated variable', options, optionRules);
  const { hub, addressOf, store, name = 'variable', schema = anyValue as Schema<T> } = options;
  const { timeoutMilliseconds = 100, lingerMilliseconds = 5_000, trustCopy = false } = options;
  requireNumber('timeoutMilliseconds', timeoutMilliseconds, 1, true);
  requireNumber('lingerMilliseconds', lingerMilliseconds, 0, false);
  const self = toValue(options.self, 'self');
  const ids = Array.from(options.replicas ?? [], (id) => toValue(id, 'the id of a replica'));
  const fault = faultOf(self, ids, options);
  if (fault !== undefined)
    throw new ResourceError('RESOURCE_BAD_OPTION', `the replicated variable ${name} ${fault}`);
  const initial = schema.toValue(options.initial, `the initial value of ${name}`);
  const scheduler = options.scheduler ?? new Scheduler(nodeEnvironment());
  const replicas = makeSet(ids);
  const settings = {
    name,
    self,
    replicas,
    initial,
    schema,
    hub,
    addressOf,
    store,
    scheduler,
    timeoutMilliseconds,
    trustCopy,
  };
  const disk = await openDisk(settings);
  try {
    return new ReplicatedVariable(settings, disk, lingerMilliseconds);
  } catch (error) {
    await disk.close();
    throw error;
  }
}

function faultOf(
  self: Value,
  ids: readonly Value[],
  { hub, addressOf }: Pick<ReplicatedVariableOptions, 'hub' | 'addressOf'>,
): string | undefined {
  const others = ids.filter((id) => !sameValue(id, self));
  if (others.length === ids.length)
    return `needs its own id ${toTlaString(self)} among the replicas, which are [${ids.map((id) => toTlaString(id)).join(', ')}]`;
  if (elements(makeSet(ids)).length < ids.length) return 'has a replica twice. List each id once.';
  if (others.length > 0 && hub.address === undefined)
    return 'needs an address at which the other replicas reach it. Make it listen.';
  const unknown = others.find((id) => addressOf(id) === undefined);
  return unknown === undefined
    ? undefined
    : `has no address for the replica ${toTlaString(unknown)}. Add it to the peers.`;
}
