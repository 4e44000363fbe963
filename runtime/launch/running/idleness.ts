/**
 * Termination detection. A server never finishes, so by default a run ends when it is *idle*: nothing can happen any
 * more. No single node can tell that, because a message for it may be on its way.
 *
 * The supervisor therefore polls all nodes, and one poll of each is a *round*. A node reports a counter of its
 * progress, and its *patience*: how long it could stay silent and then still act by itself. The run is idle once the
 * counters have stood still for longer than the largest patience, and for twelve rounds on top. For example, with a
 * timer of 500 ms and an archetype that is stuck at `await timer /\ FALSE`:
 *
 *     time      progress   patience
 *       0 ms    7          500         the counter has changed, so the wait begins
 *     300 ms    7          500         the timer may still fire
 *     510 ms    7          500         the first quiet round
 *     620 ms    7          500         the twelfth quiet round: idle
 *
 * This is a heuristic, and errs towards running on. We cannot see into a user's own resource, so an archetype that
 * waits for one keeps the run alive for ever.
 */
import { isMailbox } from '../../../catalogue/resource-models.ts';
import { activityOf } from '../../kernel/scheduling/activity.ts';
import { Decider } from '../../kernel/index.ts';
import type { Resource } from '../../kernel/index.ts';
import { partsOf } from '../../kernel/ending/owned-resources.ts';
import { exhaustedChannels } from '../../node/binding/makers.ts';
import type { SystemNode } from '../../node/index.ts';
import { Crdt, InputChannel, Task } from '../../resources/index.ts';
import { ReplicatedVariable } from '../../resources/replicated/replicated-variable.ts';
import { hashOf } from '../../tla/index.ts';
import type { Reference } from '../planning/parameters.ts';
import { hasDuration } from '../planning/resource-options.ts';
import type { RunningProcess } from './running-process.ts';

/** One node's answer to a poll. */
export interface Activity {
  /** It grows with each commit, message, connection and timer. */
  readonly progress: number;
  /** The longest silence after which the node may still act by itself. Infinity while it is busy. */
  readonly patienceMilliseconds: number;
  /** The messages sent, less those received. A positive sum over all nodes means that some are in flight or lost. */
  readonly balance: number;
  /** The TCP messages that have not been acknowledged. */
  readonly undelivered: number;
  /** A hash of each replica's value, by its variable. Replicas that differ may still converge. */
  readonly replicas: readonly (readonly [variable: string, hash: number])[];
  /** The lines that are in input channels, and that no archetype has read. */
  readonly unreadInputs: number;
  /** A sentence for each archetype that has not finished. */
  readonly waiting: readonly string[];
  /** A sentence for each archetype that waits for room in a mailbox. A model with `NewMailboxes` never does. */
  readonly congested: readonly string[];
}

/** Longer than a link's pause between two dials, and than a failure detector's default round. */
const networkMilliseconds = 3000;
/**
 * In each round, every node polls its sockets. So bytes between them advance by one hop, however slow the machine is.
 */
const quietRounds = 12;

/** @param isPrinting True if outputs of the node still wait for stdout. */
export function activityOn(
  node: SystemNode,
  processes: readonly RunningProcess[],
  isPrinting: boolean,
): Activity {
  const { messagesIn, messagesOut, connectionsAccepted, connectionsOpened, dialFailures, reconnects } =
    node.hub.counters;
  const commits = [...activityOf(node.scheduler).values()].reduce((sum, label) => sum + label.commits, 0);
  const replicas: [string, number][] = [];
  const waiting: string[] = [];
  const congested: string[] = [];
  let patience = dialFailures + reconnects > 0 ? networkMilliseconds : 0;
  let isBusy = isPrinting || (node.store?.writingMilliseconds ?? 0) > 0;
  let unreadInputs = 0;
  let timers = 0;
  for (const { title, context, references, resources } of processes) {
    const {
      status,
      label,
      place,
      waitsFor,
      blockedWrites = [],
      deadline,
      polls,
      callers,
    } = context.inspect();
    // A section that waits for a clock wakes by itself, however far away its deadline is.
    const waitsForClock = deadline !== undefined || polls === true;
    isBusy ||= status === 'new' || status === 'running' || waitsForClock;
    if (status !== 'ended') {
      const awaited = waitsFor.length > 0 ? ` for ${waitsFor.join(', ')}` : '';
      waiting.push(`${title} waits at ${label} (${place})${awaited}.`);
    }
    // A procedure has its own names for the resources, so there we assume that it waits for all of them.
    const isInProcedure = callers.length > 0 || !label.startsWith(`${context.archetype.name}.`);

    for (const reference of references) {
      const { name, mapping, stream } = reference;
      const resource = resources[name] as Resource;
      const isOfThisParameter = (access: string): boolean => access.split('[')[0] === name;
      if (reference.plan?.model === 'TcpMailbox')
        for (const access of blockedWrites.filter(isOfThisParameter))
          congested.push(`${place}: ${title} cannot send, because the buffer of ${access} is full.`);
      const parts = partsOf(resource);
      isBusy ||= parts.some(isWorking);
      // A timer in a map starts at its first use, even in an attempt that blocks. The wait must then begin again.
      if (hasDuration(mapping)) timers += parts.length;
      if (stream === 'input' && resource instanceof InputChannel) unreadInputs += resource.length;
      const isReplica = resource instanceof Crdt || resource instanceof ReplicatedVariable;
      if (isReplica && reference.plan !== undefined && mapping.variable !== undefined)
        replicas.push([mapping.variable, hashOf(resource.value)]);
      if (status === 'waiting' && (isInProcedure || waitsFor.some(isOfThisParameter)))
        patience = Math.max(patience, patienceWith(reference, resource));
    }
  }
  return {
    progress: commits + messagesIn + messagesOut + connectionsAccepted + connectionsOpened + timers,
    patienceMilliseconds: isBusy ? Infinity : patience,
    balance: messagesOut - messagesIn,
    undelivered: node.hub.undelivered,
    replicas,
    unreadInputs,
    waiting,
    congested,
  };
}

/** True for a task that is running, and for a replicated variable or the like that is in the middle of a commit. */
function isWorking(part: Resource): boolean {
  if (part instanceof Task) return part.stage === 'running';
  return part instanceof Decider && part.owner !== undefined;
}

/** The longest time for which a resource may stay silent, and then still wake the archetype that waits for it. */
function patienceWith({ plan, mapping, stream }: Reference, resource: Resource): number {
  if (plan === undefined) {
    // The user's own resource may act at any time. But we can see the work of a task, and the messages of mailboxes.
    const isObservable = resource instanceof Task || resource.satisfiedModels?.()?.some(isMailbox) === true;
    return isObservable ? 0 : Infinity;
  }
  const { model, options } = plan;
  const sumOf = (...names: string[]): number =>
    names.reduce((sum, name) => sum + Number(options[name] ?? 0), 0);
  if (hasDuration(mapping)) return sumOf('milliseconds', 'offsetMilliseconds');
  if (model === 'FailureDetector')
    return networkMilliseconds + sumOf('pullIntervalMilliseconds', 'timeoutMilliseconds');
  if (model === 'FileSystem') return networkMilliseconds;
  // A channel whose other end is the user's code may move at any time, unless its stream of inputs has ended.
  const endsInUserCode =
    stream === undefined &&
    !exhaustedChannels.has(resource) &&
    (options['consumer'] !== undefined || Symbol.asyncIterator in Object(options['inputs']));
  return endsInUserCode ? Infinity : 0;
}

/**
 * The activity that counts for a finished node whose peers run elsewhere. Such a node waits only for its last messages.
 * It tries unacknowledged TCP messages for a minute, because a peer may not have started yet. Even without any, it
 * waits briefly, because nothing acknowledges a relaxed message.
 */
export function whileDraining(activity: Activity): Activity {
  const { undelivered } = activity;
  return {
    ...activity,
    progress: undelivered,
    balance: 0,
    patienceMilliseconds: undelivered > 0 ? 60_000 : 500,
  };
}

/** The supervisor's side: it compares successive rounds. */
export class Idleness {
  /** The sum of the nodes' counters in the last round, or -1 before the first. */
  private progress = -1;
  /** The time of the round in which `progress` last changed. */
  private sinceMilliseconds = 0;
  /** The number of consecutive rounds in which the patience had run out. */
  private rounds = 0;

  /** True if the last round found nothing to wait for, so the next may follow at once. */
  get isSettling(): boolean {
    return this.rounds > 0;
  }

  /** Takes one round, and returns true if the system is idle. */
  observe(round: readonly Activity[], nowMilliseconds: number): boolean {
    const sumOf = (field: 'progress' | 'balance' | 'undelivered'): number =>
      round.reduce((sum, one) => sum + one[field], 0);
    const replicas = round.flatMap((one) => one.replicas);
    const hashes = new Map(replicas);
    const isDivergent = replicas.some(([name, hash]) => hashes.get(name) !== hash);
    const isInFlight = sumOf('balance') > 0 || sumOf('undelivered') > 0;
    // The wait for these is limited, because a dropped message never arrives, and an unused replica may stay behind.
    const networkPatience = isInFlight || isDivergent ? networkMilliseconds : 0;
    const patience = Math.max(networkPatience, ...round.map((one) => one.patienceMilliseconds));

    const progress = sumOf('progress');
    if (progress !== this.progress) {
      this.progress = progress;
      this.sinceMilliseconds = nowMilliseconds;
    }
    this.rounds = nowMilliseconds - this.sinceMilliseconds > patience ? this.rounds + 1 : 0;
    return this.rounds >= quietRounds;
  }
}
