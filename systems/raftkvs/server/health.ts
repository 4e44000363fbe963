import { applyFunction, asSet } from 'mpcal-ts/runtime';
import type { TlaFunctionLike } from 'mpcal-ts/runtime';
import { maxAppendEntries } from '../protocol/constants.ts';
import { isStalledLeader } from '../protocol/descriptions.ts';
import { serversOf, votersOf } from '../protocol/members.ts';
import { lastIndexOf, nil } from '../protocol/server-variables.ts';
import type { ServerVariables } from '../protocol/server-variables.ts';
import type { AddressBook } from './address-book.ts';
import type { FollowerStatus, ServerHealth } from './status.ts';
import type { ServerStorage } from './storage.ts';

/** A server stops its pulses when its disk hangs for this long, so that another can lead. */
export const hungDiskMilliseconds = 5_000;

const readIndexResponse = 'rip';
const installSnapshotRequest = 'isq';

const leaving = 'the server is handing over or stopping';
const learning = 'the server is a learner, and does not vote yet';
const stalled = 'too few voters answer the leader, and a learner does not count: start the other servers';
const unanswered =
  'the server knows no leader, and a member that it connects to does not answer: ' +
  "another machine may have taken this server's id, or that member is loading or hangs";

type Addresses = Pick<AddressBook, 'descriptionOf' | 'canReach' | 'isMute'>;

/** Judges whether a server can serve and, on a leader, how its followers are doing. */
export class Health {
  private readonly id: number;
  private readonly variables: ServerVariables;
  private readonly storage: ServerStorage;
  private readonly addresses: Addresses;
  /** The commit index in the last message of a leader. A snapshot does not say how far ahead its sender is. */
  private leaderCommitIndex = Infinity;
  /** The peers that were learners when they last answered a pulse or a ReadIndex of this server. */
  private readonly learners = new Set<number>();

  /** Each returns a cause while its part of the server cannot serve. */
  readonly conditions: (() => string | undefined)[] = [];

  constructor(id: number, variables: ServerVariables, storage: ServerStorage, addresses: Addresses) {
    this.id = id;
    this.variables = variables;
    this.storage = storage;
    this.addresses = addresses;
  }

  /** Call with each incoming message. */
  observe(message: TlaFunctionLike): void {
    const type = message.get('mtype');
    const sender = message.get('msource') as number;
    if (type === readIndexResponse) {
      if ((message.get('mlearner') ?? '') === '') this.learners.delete(sender);
      else this.learners.add(sender);
    }
    if (sender !== this.variables.leader.value) return;
    const index = type === installSnapshotRequest ? Infinity : message.get('mcommitIndex');
    if (index !== undefined) this.leaderCommitIndex = index as number;
  }

  /**
   * True for a leader that can commit nothing, such as one of three with a learner and a silent follower. The learner's
   * pulses keep it in office, so that the learner gets the data. But a learner counts only for entries that all voters
   * have: see `VoterMatchIndex` in the spec.
   */
  get isStalled(): boolean {
    const { state, members } = this.variables;
    if (this.learners.size === 0 || state.value !== 'leader') return false;
    const voters = votersOf(members.value);
    const answering = voters.filter((id) => id === this.id || this.isReachable(id));
    const counting = answering.filter((id) => !this.learners.has(id));
    return answering.length < voters.length && 2 * counting.length <= voters.length;
  }

  get isLearner(): boolean {
    return this.storage.isLearner.value === true || !votersOf(this.variables.members.value).includes(this.id);
  }

  check(isLeaving: boolean): ServerHealth {
    const illness = this.illness();
    const cause = illness ?? (isLeaving ? leaving : (this.delay() ?? this.failedCondition()));
    return { isHealthy: illness === undefined, isReady: cause === undefined, cause: cause ?? null };
  }

  /** Says why the server should get no requests. Unlike `check`, it accepts a learner, which passes them on. */
  obstacle(isLeaving: boolean): string | undefined {
    const { cause } = this.check(isLeaving);
    return cause === learning ? this.failedCondition() : (cause ?? undefined);
  }

  /** Empty unless the server leads. */
  followers(): FollowerStatus[] {
    const { state, members, log, matchIndex } = this.variables;
    if (state.value !== 'leader') return [];
    const others = [...serversOf(members.value).keys()].filter((id) => id !== this.id);
    return others.map((id) => ({
      id,
      isReachable: this.isReachable(id),
      lagEntries: lastIndexOf(log.value) - (applyFunction(matchIndex.value, id) as number),
    }));
  }

  private isReachable(follower: number): boolean {
    const { heard, reachable } = this.variables;
    return asSet(heard.value).has(follower) || asSet(reachable.value).has(follower);
  }

  /** Heartbeats do not show whether a leader can commit, but its description does. */
  private followsStalledLeader(): boolean {
    const description = this.addresses.descriptionOf(this.variables.leader.value as number);
    return description !== undefined && isStalledLeader(description, Number(this.storage.currentTerm.value));
  }

  private illness(): string | undefined {
    const { leader, members } = this.variables;
    const { store } = this.storage;
    if (store.failure !== undefined) return 'the disk has failed';
    if (store.writingMilliseconds >= hungDiskMilliseconds) return 'the disk hangs';
    if (!serversOf(members.value).has(this.id)) return 'the server is not a member of its cluster';
    if (this.isStalled || this.followsStalledLeader()) return stalled;
    // A leader without a majority steps down, and a follower forgets a silent leader.
    if (leader.value !== nil) return undefined;
    const others = [...serversOf(members.value).keys()].filter((id) => id !== this.id);
    const isUnanswered = others.some((id) => this.addresses.isMute(id));
    return isUnanswered ? unanswered : 'the server knows no leader: a majority may be down';
  }

  private failedCondition(): string | undefined {
    return this.conditions.map((condition) => condition()).find((cause) => cause !== undefined);
  }

  private delay(): string | undefined {
    const { state, leader, log } = this.variables;
    if (this.isLearner) return learning;
    if (state.value === 'leader') return undefined;
    // Heartbeats arrive on the leader's connection, but the answers need one of our own.
    if (!this.addresses.canReach(leader.value as number))
      return `the server hears its leader, but cannot connect to it: check the address of server ${String(leader.value)} in the configuration file, and the network`;
    const isBehind = this.leaderCommitIndex - lastIndexOf(log.value) > maxAppendEntries;
    return isBehind ? 'the server is catching up with its leader' : undefined;
  }
}
