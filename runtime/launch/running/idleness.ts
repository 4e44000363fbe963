/** Tells when nothing can happen any more. Each node describes itself, and the supervisor compares rounds of these. */
import { isMailbox } from '../../../catalogue/resource-models.ts';
import { activityOf } from '../../kernel/scheduling/activity.ts';
import { Decider } from '../../kernel/index.ts';
import type { MPCalContext, Resource } from '../../kernel/index.ts';
import { partsOf } from '../../kernel/ending/owned-resources.ts';
import { exhaustedChannels } from '../../node/binding/makers.ts';
import type { SystemNode } from '../../node/index.ts';
import { Crdt, InputChannel, Task } from '../../resources/index.ts';
import { ReplicatedVariable } from '../../resources/replicated/replicated-variable.ts';
import { hashOf } from '../../tla/index.ts';
import { hasDuration } from '../planning/parameters.ts';
import type { BoundProcess, Reference } from '../planning/parameters.ts';

export interface Running extends BoundProcess {
  readonly context: MPCalContext;
  readonly resources: Readonly<Record<string, Resource>>;
}

export interface Activity {
  /** It grows with each commit, message and connection. */
  readonly progress: number;
  /** The longest time after which the node may go on by itself. */
  readonly patienceMilliseconds: number;
  /** The messages sent, less those received. */
  readonly balance: number;
  /** The TCP messages that have not been acknowledged. */
  readonly undelivered: number;
  /** A hash of each replica, by its variable. */
  readonly replicas: readonly (readonly [string, number])[];
  readonly unreadInputs: number;
  /** A sentence for each archetype that has not finished. */
  readonly waiting: readonly string[];
  /** A sentence for each archetype that waits for room in a mailbox. A model with `NewMailboxes` never does. */
  readonly congested: readonly string[];
}

/** Longer than a link's pause between two dials, and than a failure detector's default round. */
const networkMilliseconds = 3000;
/** In each round, every node polls its sockets. So bytes between them advance by one hop, however slow the machine is. */
const quietRounds = 12;

export function activityOn(node: SystemNode, processes: readonly Running[], isPrinting: boolean): Activity {
  const { messagesIn, messagesOut, connectionsAccepted, connectionsOpened, dialFailures, reconnects } =
    node.hub.counters;
  const commits = [...activityOf(node.scheduler).values()].reduce((sum, label) => sum + label.commits, 0);
  const replicas: [string, number][] = [];
  const waiting: string[] = [];
  const congested: string[] = [];
  let patience = dialFailures + reconnects > 0 ? networkMilliseconds : 0;
  let isBusy = isPrinting || (node.store?.writingMilliseconds ?? 0) > 0;
  let unreadInputs = 0;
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
    isBusy ||= status === 'new' || status === 'running' || deadline !== undefined || polls === true;
    if (status !== 'ended')
      waiting.push(
        `${title} waits at ${label} (${place})${waitsFor.length > 0 ? ` for ${waitsFor.join(', ')}` : ''}.`,
      );
    for (const reference of references) {
      const { name, mapping, stream } = reference;
      const resource = resources[name] as Resource;
      const isTcp = reference.plan?.model === 'TcpMailbox';
      for (const access of blockedWrites.filter((one) => isTcp && one.split('[')[0] === name))
        congested.push(`${place}: ${title} cannot send, because the buffer of ${access} is full.`);
      isBusy ||= partsOf(resource).some(isWorking);
      if (stream === 'input' && resource instanceof InputChannel) unreadInputs += resource.length;
      if (
        (resource instanceof Crdt || resource instanceof ReplicatedVariable) &&
        reference.plan &&
        mapping.variable !== undefined
      )
        replicas.push([mapping.variable, hashOf(resource.value)]);
      // A procedure has its own names for the resources.
      const isInProcedure = callers.length > 0 || !label.startsWith(`${context.archetype.name}.`);
      if (status === 'waiting' && (isInProcedure || waitsFor.some((access) => access.split('[')[0] === name)))
        patience = Math.max(patience, patienceWith(reference, resource));
    }
  }
  return {
    progress: commits + messagesIn + messagesOut + connectionsAccepted + connectionsOpened,
    patienceMilliseconds: isBusy ? Infinity : patience,
    balance: messagesOut - messagesIn,
    undelivered: node.hub.undelivered,
    replicas,
    unreadInputs,
    waiting,
    congested,
  };
}

function isWorking(part: Resource): boolean {
  return part instanceof Task
    ? part.stage === 'running'
    : part instanceof Decider && part.owner !== undefined;
}

/** The user's own resources and functions may act at any time. */
function patienceWith({ plan, mapping, stream }: Reference, resource: Resource): number {
  if (plan === undefined)
    return resource instanceof Task || resource.satisfiedModels?.()?.some(isMailbox) ? 0 : Infinity;
  const { model, options } = plan;
  const sumOf = (...names: string[]): number =>
    names.reduce((sum, name) => sum + Number(options[name] ?? 0), 0);
  if (hasDuration(mapping)) return sumOf('milliseconds', 'offsetMilliseconds');
  if (model === 'FailureDetector')
    return networkMilliseconds + sumOf('pullIntervalMilliseconds', 'timeoutMilliseconds');
  if (model === 'FileSystem') return networkMilliseconds;
  const isUsers =
    stream === undefined &&
    !exhaustedChannels.has(resource) &&
    (options['consumer'] !== undefined || Symbol.asyncIterator in Object(options['inputs']));
  return isUsers ? Infinity : 0;
}

/**
 * A finished node whose peers run elsewhere waits only for its last messages. A machine may not have started yet, and
 * nothing acknowledges a relaxed message.
 */
export function handingOver(activity: Activity): Activity {
  const { undelivered } = activity;
  return {
    ...activity,
    progress: undelivered,
    balance: 0,
    patienceMilliseconds: undelivered > 0 ? 60_000 : 500,
  };
}

export class Idleness {
  private progress = -1;
  private sinceMilliseconds = 0;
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
    const patience = Math.max(
      ...round.map((one) => one.patienceMilliseconds),
      // A dropped message never arrives, and a replica that nobody uses may stay behind.
      sumOf('balance') > 0 ||
        sumOf('undelivered') > 0 ||
        replicas.some(([name, hash]) => hashes.get(name) !== hash)
        ? networkMilliseconds
        : 0,
    );
    if (sumOf('progress') !== this.progress) {
      this.progress = sumOf('progress');
      this.sinceMilliseconds = nowMilliseconds;
    }
    this.rounds = nowMilliseconds - this.sinceMilliseconds > patience ? this.rounds + 1 : 0;
    return this.rounds >= quietRounds;
  }
}
