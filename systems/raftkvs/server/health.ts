import { applyFunction, asSet } from 'mpcal-ts/runtime';
import type { TlaFunctionLike } from 'mpcal-ts/runtime';
import { maxAppendEntries } from '../protocol/constants.ts';
import { serversOf, votersOf } from '../protocol/members.ts';
import { lastIndexOf, nil } from '../protocol/server-variables.ts';
import type { ServerVariables } from '../protocol/server-variables.ts';
import type { FollowerStatus, ServerHealth } from './status.ts';
import type { ServerStorage } from './storage.ts';

/** A server stops its pulses when its disk hangs for this long, so that another can lead. */
export const hungDiskMilliseconds = 5_000;

const leaving = 'the server is handing over or stopping';
const learning = 'the server is a learner, and does not vote yet';

/** Judges whether a server can serve and, on a leader, how its followers are doing. */
export class Health {
  private readonly id: number;
  private readonly variables: ServerVariables;
  private readonly storage: ServerStorage;
  /** The commit index in the last message of a leader. */
  private leaderCommitIndex = Infinity;

  /** Each returns a cause while its part of the server cannot serve. */
  readonly conditions: (() => string | undefined)[] = [];

  constructor(id: number, variables: ServerVariables, storage: ServerStorage) {
    this.id = id;
    this.variables = variables;
    this.storage = storage;
  }

  /** Call with each incoming message. */
  observe(message: TlaFunctionLike): void {
    const index = message.get('mcommitIndex');
    if (index !== undefined && message.get('msource') === this.variables.leader.value)
      this.leaderCommitIndex = index as number;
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
    const { state, members, log, matchIndex, heard, reachable } = this.variables;
    if (state.value !== 'leader') return [];
    const answering = [...asSet(heard.value), ...asSet(reachable.value)];
    const others = [...serversOf(members.value).keys()].filter((id) => id !== this.id);
    return others.map((id) => ({
      id,
      isReachable: answering.includes(id),
      lagEntries: lastIndexOf(log.value) - (applyFunction(matchIndex.value, id) as number),
    }));
  }

  private illness(): string | undefined {
    const { leader, members } = this.variables;
    const { store } = this.storage;
    if (store.failure !== undefined) return 'the disk has failed';
    if (store.writingMilliseconds >= hungDiskMilliseconds) return 'the disk hangs';
    if (!serversOf(members.value).has(this.id)) return 'the server is not a member of its cluster';
    // A leader without a majority steps down, and a follower forgets a silent leader.
    return leader.value === nil ? 'the server knows no leader: a majority may be down' : undefined;
  }

  private failedCondition(): string | undefined {
    return this.conditions.map((condition) => condition()).find((cause) => cause !== undefined);
  }

  private delay(): string | undefined {
    const { state, log } = this.variables;
    if (this.isLearner) return learning;
    const isBehind =
      state.value !== 'leader' && this.leaderCommitIndex - lastIndexOf(log.value) > maxAppendEntries;
    return isBehind ? 'the server is catching up with its leader' : undefined;
  }
}
