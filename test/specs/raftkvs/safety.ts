import {
  applyFunction,
  asFunction,
  asTuple,
  fieldOf,
  isFunctionLike,
  sameValue,
} from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { emptySnapshot, votersOf } from '../../../systems/raftkvs/protocol/members.ts';
import type { Server } from './cluster.ts';
import { dataOf } from './reference-store.ts';
import { LogView } from './log-view.ts';

/** A property does not hold. */
export class SafetyViolation extends Error {
  readonly property: string;

  constructor(property: string, message: string) {
    super(`${property}: ${message}`);
    this.name = 'SafetyViolation';
    this.property = property;
  }
}

/** The log on each server's disk; undefined for a server that lost its data and does not count yet. */
export type Disks = readonly (LogView | undefined)[];

interface Seen {
  readonly state: string;
  readonly term: number;
  readonly log: LogView;
  readonly commitIndex: number;
  readonly matchIndex: Value;
}

/**
 * Checks the servers after each step, against its own record of leaders and committed entries. An entry counts as
 * committed only once that would survive a crash, which is when a server may announce it.
 */
export class SafetyMonitor {
  /** The committed entries, in order. */
  readonly committed: Value[] = [];
  /** The term in which entry k + 1 was first known to be committed. */
  private readonly committedIn: number[] = [];
  private readonly leaderOf = new Map<number, number>();
  private readonly seen = new Map<Server, Seen>();
  /** The last committed configuration. */
  members: Value;
  /** Servers that have lost data: a leader may be wrong about their logs. */
  readonly forgetful = new Set<number>();
  private readonly numServers: number;
  private readonly mayChange: boolean;

  constructor(numServers: number, mayChange: boolean) {
    this.numServers = numServers;
    this.mayChange = mayChange;
    this.members = fieldOf(emptySnapshot(numServers), 'members');
  }

  /** The number of distinct leaders so far. */
  get elections(): number {
    return this.leaderOf.size;
  }

  /**
   * Call this after each step of a server. Throws a SafetyViolation.
   * @param alive The running servers.
   * @param disks The logs on the disks of all servers, running or not.
   */
  check(server: Server, alive: readonly Server[], disks: () => Disks): void {
    const before = this.seen.get(server);
    const now: Seen = {
      state: server.state,
      term: server.currentTerm,
      log: server.log,
      commitIndex: server.commitIndex,
      matchIndex: server.variable('matchIndex'),
    };
    if (
      before !== undefined &&
      before.state === now.state &&
      before.term === now.term &&
      before.log === now.log &&
      before.commitIndex === now.commitIndex &&
      before.matchIndex === now.matchIndex
    ) {
      if (now.state === 'leader') this.checkBeliefs(server, now, alive);
      return;
    }
    this.seen.set(server, now);
    if (before !== undefined && now.term < before.term) {
      throw new SafetyViolation(
        'TermsGrow',
        `server ${server.id} went from term ${before.term} to ${now.term}`,
      );
    }
    if (now.state === 'leader') {
      this.checkLeader(server, before, now);
      this.checkBeliefs(server, now, alive);
    }
    if (before?.log !== now.log || before.matchIndex !== now.matchIndex) this.checkLog(server, now, alive);
    if (before?.log !== now.log) this.checkMembers(server, now);
    if (before?.log !== now.log) this.checkVoters(server, alive);
    if (before?.commitIndex !== now.commitIndex)
      this.checkCommit(server, before?.commitIndex ?? 0, now, disks);
  }

  private checkLeader(server: Server, before: Seen | undefined, now: Seen): void {
    const known = this.leaderOf.get(now.term);
    if (known !== undefined && known !== server.id) {
      throw new SafetyViolation(
        'ElectionSafety',
        `servers ${known} and ${server.id} both lead in term ${now.term}`,
      );
    }
    this.leaderOf.set(now.term, server.id);
    if (before?.state === 'leader' && before.term === now.term) {
      for (let other = 1; other <= asTuple(before.matchIndex).length; other += 1) {
        const [match, known] = [
          applyFunction(now.matchIndex, other),
          applyFunction(before.matchIndex, other),
        ];
        if ((match as number) < (known as number) && !saysItLacks(server.lastRead, other)) {
          throw new SafetyViolation(
            'MatchIndexGrows',
            `leader ${server.id} forgets what server ${other} has`,
          );
        }
      }
      if (!before.log.agrees(now.log, before.log.length)) {
        throw new SafetyViolation(
          'LeaderAppendOnly',
          `server ${server.id} changed ${String(before.log)} to ${String(now.log)}`,
        );
      }
      return;
    }
    for (const [index, entry] of this.committed.entries()) {
      if ((this.committedIn[index] as number) > now.term) continue;
      if (index < now.log.start) continue;
      const own = now.log.at(index);
      if (own === undefined || !sameValue(own, entry)) {
        throw new SafetyViolation(
          'LeaderCompleteness',
          `server ${server.id} leads in term ${now.term} without committed entry ${index + 1}: ${String(now.log)}`,
        );
      }
    }
  }

  private checkMembers(server: Server, { log, state, term, commitIndex }: Seen): void {
    const configOf = (entry: Value): Value | undefined => asFunction(fieldOf(entry, 'cmd')).get('members');
    const entries = [...this.committed.slice(0, log.start), ...log.upTo(log.length)];
    const last = entries.findLast(configOf);
    const isKnown = log.start <= this.committed.length;
    if (isKnown && last !== undefined && !sameValue(configOf(last) as Value, server.variable('members'))) {
      throw new SafetyViolation(
        'MembersOK',
        `server ${server.id} does not use the configuration ${String(last)}`,
      );
    }
    const open = entries
      .slice(commitIndex)
      .filter((entry) => fieldOf(entry, 'term') === term && configOf(entry) !== undefined);
    if (state === 'leader' && open.length > 1) {
      throw new SafetyViolation(
        'OneChangeAtATime',
        `leader ${server.id} has ${open.length} changes under way`,
      );
    }
  }

  private checkVoters(server: Server, alive: readonly Server[]): void {
    const voters = votersOf(server.variable('members'));
    for (const { id, isLearner } of alive) {
      if (id > this.numServers && isLearner.value === true && voters.includes(id) && !this.forgetful.has(id))
        throw new SafetyViolation('NewVotersCount', `server ${id} became a voter while it is a learner`);
    }
  }

  private checkBeliefs(leader: Server, now: Seen, alive: readonly Server[]): void {
    const [matched, next] = [leader.variable('matchIndex'), leader.variable('nextIndex')];
    for (const other of alive) {
      if (other === leader || other.id > asTuple(matched).length) continue;
      const match = applyFunction(matched, other.id) as number;
      const following = applyFunction(next, other.id) as number;
      const isRight =
        match < following &&
        following <= now.log.length + 1 &&
        (other.currentTerm !== now.term || this.forgetful.has(other.id) || now.log.agrees(other.log, match));
      if (!isRight) {
        throw new SafetyViolation(
          'LeaderStateOK',
          `leader ${leader.id} (${String(now.log)}) believes match ${match}, next ${following} of server ${other.id} (${String(other.log)})`,
        );
      }
    }
  }

  private checkLog(server: Server, now: Seen, alive: readonly Server[]): void {
    const written = LogView.ofDisk(server.plog.value);
    const own =
      now.state === 'leader' ? (applyFunction(now.matchIndex, server.id) as number) : now.log.length;
    if (written.start !== now.log.start || written.length !== own || !written.agrees(now.log, own)) {
      throw new SafetyViolation(
        'plogOK',
        `server ${server.id}: ${String(written)} is not ${String(now.log)} up to ${own}`,
      );
    }
    for (const other of alive) {
      if (other === server) continue;
      const both = Math.min(now.log.length, other.log.length);
      let agree = true;
      for (let index = Math.max(now.log.start, other.log.start); index < both; index += 1) {
        const [a, b] = [now.log.at(index) as Value, other.log.at(index) as Value];
        if (fieldOf(a, 'term') !== fieldOf(b, 'term')) agree = false;
        else if (!agree || !sameValue(a, b)) {
          throw new SafetyViolation(
            'LogMatching',
            `servers ${server.id} and ${other.id}: ${String(now.log)} / ${String(other.log)}`,
          );
        }
      }
    }
  }

  private checkCommit(server: Server, before: number, now: Seen, disks: () => Disks): void {
    const { log, commitIndex, term } = now;
    if (commitIndex < before || commitIndex > log.length) {
      throw new SafetyViolation(
        'ApplyLogOK',
        `server ${server.id}'s commit index went from ${before} to ${commitIndex} of ${log.length}`,
      );
    }
    const data = fieldOf(server.variable('sm'), 'data');
    // State that is not yet on disk may be lost in a crash, and no other node has seen it.
    server.store.release(() => {
      for (let index = Math.max(before, log.start); index < commitIndex; index += 1)
        this.checkHolders(index, log.at(index) as Value, disks());
      this.record(server, before, commitIndex, log, term);
      this.checkStateMachine(server, now, data);
    });
  }

  /** Checks that committed entries are still on a quorum of disks. Call this periodically. */
  checkQuorum(disks: Disks): void {
    for (const [index, entry] of this.committed.entries()) this.checkHolders(index, entry, disks);
  }

  private checkHolders(index: number, entry: Value, disks: Disks): void {
    const voters = votersOf(this.members);
    const lacking = voters.filter((id) => {
      const log = disks[id - 1];
      if (log === undefined || index < log.start) return false;
      const held = log.at(index);
      return held === undefined || !sameValue(held, entry);
    });
    const learner = index < this.committed.length ? 0 : acceptedBy(entry, index + 1);
    const others = voters.filter((id) => id !== learner && !lacking.includes(id));
    if (
      learner > 0 &&
      disks[learner - 1] === undefined &&
      lacking.length > 0 &&
      others.length * 2 <= voters.length
    ) {
      throw new SafetyViolation('AcceptedByOthers', `server ${learner} helped to commit that it is back`);
    }
    // A majority of the next configuration may be only half of this one.
    if (lacking.length * 2 + (this.mayChange ? 0 : 1) > voters.length) {
      throw new SafetyViolation(
        'CommittedOnQuorum',
        `of the voters ${voters.join()}, ${lacking.join()} lack committed entry ${index + 1}`,
      );
    }
  }

  private checkStateMachine(server: Server, { log, commitIndex }: Seen, data: Value): void {
    const expected = dataOf([...this.committed.slice(0, log.start), ...log.upTo(commitIndex)]);
    const isRight =
      isFunctionLike(data) &&
      data.size === expected.size &&
      [...expected].every(([key, value]) => applyFunction(data, key) === value);
    if (!isRight) {
      throw new SafetyViolation(
        'ApplyLogOK',
        `server ${server.id} holds ${String(data)} after ${String(log)} up to ${commitIndex}`,
      );
    }
  }

  private record(server: Server, from: number, to: number, log: LogView, term: number): void {
    for (let index = Math.max(from, log.start); index < to; index += 1) {
      const entry = log.at(index) as Value;
      const known = this.committed[index];
      if (known === undefined) {
        this.committed[index] = entry;
        this.committedIn[index] = term;
        this.members = asFunction(fieldOf(entry, 'cmd')).get('members') ?? this.members;
      } else if (!sameValue(known, entry)) {
        throw new SafetyViolation(
          'StateMachineSafety',
          `server ${server.id} commits another entry ${index + 1}: ${String(log)}`,
        );
      } else {
        this.committedIn[index] = Math.min(this.committedIn[index] as number, term);
      }
    }
  }
}

/** The server whose incarnation the entry at `index` accepts; 0 if there is none. */
function acceptedBy(entry: Value, index: number): number {
  const members = asFunction(fieldOf(entry, 'cmd')).get('members');
  if (members === undefined) return 0;
  return (
    [...asTuple(fieldOf(members, 'incarnations'))].findIndex((one) => fieldOf(one, 'index') === index) + 1
  );
}

/** True if a message reports that server `source` lacks entries. */
function saysItLacks(message: Value | undefined, source: number): boolean {
  if (message === undefined || fieldOf(message, 'msource') !== source) return false;
  const isLearner = (asFunction(message).get('mlearner') ?? '') !== '';
  return fieldOf(message, 'mtype') === 'app' && (isLearner || fieldOf(message, 'msuccess') === false);
}
