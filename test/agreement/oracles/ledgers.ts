/**
 * Compares the writes in the logs with their effects. Validation alone accepts a message that never arrives, because no
 * step contradicts it. It also knows neither the host nor the time.
 */
import { loggedText } from '../../../checker/conformance/logs/log.ts';
import type { LoggedValue } from '../../../checker/conformance/logs/log.ts';
import { fieldOf } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { epochMilliseconds } from '../../../simulation/clocks.ts';
import { isMailbox } from '../grammar/kinds.ts';
import { durationOf } from '../grammar/settings.ts';
import { isStamp, writerOf } from '../grammar/stress.ts';
import { processOf } from '../grammar/system.ts';
import type { System, Variable } from '../grammar/system.ts';
import type { RunLogs } from '../logs.ts';
import type { Host } from '../running/host.ts';
import { mostLeadMilliseconds } from '../running/pace.ts';
import type { Trial } from '../running/trial.ts';
import type { Complaint } from './complaint.ts';

/** After the last fault, a link may still pause for a second, and a handshake may take two. */
const recoveryMilliseconds = 3000;
/** On a quick link, a sender can prove that a restart came before its write if so much time lies between them. */
const restartMilliseconds = 20;
/** The default buffers hold far more messages. */
const fewMessages = 200;

/** An access of a step that has committed. */
interface Entry {
  readonly kind: 'read' | 'write';
  readonly self: number;
  readonly life: string;
  readonly index: unknown;
  readonly value: LoggedValue;
  /** The end of the step. */
  readonly milliseconds: number;
}

export function complaintAbout(trial: Trial, logs: RunLogs): Complaint | undefined {
  for (const variable of trial.system.variables) {
    const complaint = new Ledger(trial, variable, logs).complaint();
    if (complaint !== undefined) return complaint;
  }
  return undefined;
}

/** The accesses to one variable. */
class Ledger {
  private readonly trial: Trial;
  private readonly variable: Variable;
  private readonly entries: readonly Entry[];

  constructor(trial: Trial, variable: Variable, { steps }: RunLogs) {
    this.trial = trial;
    this.variable = variable;
    this.entries = steps
      .flatMap(({ context, accesses, time }) =>
        accesses
          .filter((access) => access.variable.endsWith(`.${variable.name}`))
          .map(({ kind, indices, value }) => ({
            kind,
            self: context.self as number,
            life: context.life,
            index: indices[0],
            value,
            milliseconds: time - epochMilliseconds,
          })),
      )
      .sort((one, other) => one.milliseconds - other.milliseconds);
  }

  complaint(): Complaint | undefined {
    const { variable, trial } = this;
    if (isMailbox(variable)) return this.ofSequences() ?? this.ofMessages();
    switch (variable.kind) {
      case 'OutputChannel':
        return [...trial.outside.outputs]
          .filter(([place]) => place.split('[')[0] === variable.name)
          .map(([, outputs]) => this.ofOrder(outputs))
          .find((one) => one !== undefined) ?? this.ofEffects([...trial.outside.outputs.values()].flat());
      case 'Task':
        return this.ofOrder(trial.outside.taskInputs) ?? this.ofEffects(trial.outside.taskInputs) ?? this.ofResults();
      case 'Timer':
      case 'ElectionTimer':
        return this.ofExpiries();
      default:
        return undefined;
    }
  }

  private hostOf(self: number): Host | undefined {
    return this.trial.examination.hosts.find(({ ids }) => ids.includes(self));
  }

  /** The writes whose effects no crash can have lost, and that have had enough time. */
  private get dueWrites(): readonly Entry[] {
    const { settledMilliseconds } = this.trial.examination;
    return this.entries.filter(({ kind, self, milliseconds }) => {
      const host = this.hostOf(self);
      const isLastLife = host !== undefined && !host.isDead && milliseconds >= host.bootMilliseconds;
      return kind === 'write' && isLastLife && milliseconds < settledMilliseconds;
    });
  }

  /**
   * A reader gets the messages of each sender in order, and at most once. Over TCP, only a crash leaves gaps. Validation
   * knows this too, but gives up on some runs with many crashes.
   */
  private ofSequences(): Complaint | undefined {
    const { entries, variable } = this;
    const writers = new Map<string, Set<number>>();
    /** By sender and mailbox, the messages that may still come. */
    const queues = new Map<string, string[]>();
    const keyOf = ({ index, value }: Entry): string => `${index as number} ${loggedText(value)}`;
    for (const entry of entries.filter(({ kind }) => kind === 'write')) {
      const way = `${entry.self} ${entry.index as number}`;
      const queue = queues.get(way) ?? [];
      queue.push(keyOf(entry));
      queues.set(way, queue);
      writers.set(keyOf(entry), (writers.get(keyOf(entry)) ?? new Set<number>()).add(entry.self));
    }
    if ([...writers.values()].some(({ size }) => size > 1)) return undefined;
    for (const entry of entries.filter(({ kind }) => kind === 'read')) {
      const [sender = 0] = writers.get(keyOf(entry)) ?? [];
      const queue = queues.get(`${sender} ${entry.self}`) ?? [];
      const skipped = queue.indexOf(keyOf(entry));
      const hasCrash = [sender, entry.self].some((self) => this.hostOf(self)?.lives !== 1);
      if (skipped < 0 || (skipped > 0 && variable.kind !== 'RelaxedMailbox' && !hasCrash)) {
        const text = `Process ${entry.self} has read ${loggedText(entry.value)} from ${variable.name} out of turn.`;
        return { kind: 'disordered', text };
      }
      queue.splice(0, skipped + 1);
    }
    return undefined;
  }

  /** Each due message has been read, or is in its mailbox, or waits for room in it. */
  private ofMessages(): Complaint | undefined {
    const { trial, variable } = this;
    const { examination, ending } = trial;
    const isRoomy = hasDefaultBuffers(trial.system);
    for (const reader of ending.unfinished.keys()) {
      const mailbox = `${variable.name}[${reader}]`;
      const length = examination.lengths.get(mailbox);
      if (length === undefined || (length > 0 && !isRoomy) || length > fewMessages) continue;
      const unread = this.unreadAt(reader);
      if (unread.length > length) {
        const { self, milliseconds } = unread[0] as Entry;
        const text = `${mailbox} holds ${length} messages, but ${unread.length} are due. Process ${self} sent the first at ${Math.round(milliseconds)} ms.`;
        return { kind: 'undelivered', text };
      }
      const blocked = [...ending.unfinished].find(([, { blockedWrites }]) => blockedWrites?.includes(mailbox));
      if (blocked !== undefined && length === 0 && ending.kind !== 'busy')
        return { kind: 'undelivered', text: `Process ${blocked[0]} waits for room in the empty ${mailbox}.` };
    }
    return undefined;
  }

  private unreadAt(reader: number): readonly Entry[] {
    const since = this.reliableSince(reader);
    const reads = this.entries
      .filter(({ kind, index, milliseconds }) => kind === 'read' && index === reader && milliseconds >= since)
      .map(({ value }) => loggedText(value));
    return this.dueWrites.filter(({ index, value, milliseconds }) => {
      if (index !== reader || milliseconds < since) return false;
      const place = reads.indexOf(loggedText(value));
      if (place >= 0) reads.splice(place, 1);
      return place < 0;
    });
  }

  /** The time from which a mailbox has no excuse for losing a message. */
  private reliableSince(reader: number): number {
    const { system, examination, options } = this.trial;
    const host = this.hostOf(reader) as Host;
    if (this.variable.kind !== 'RelaxedMailbox') return host.lives === 1 ? 0 : this.recognisedSince(host);
    const mayOverflow = !hasDefaultBuffers(system) || options.rounds > fewMessages;
    return mayOverflow ? Infinity : examination.healMilliseconds + recoveryMilliseconds;
  }

  /**
   * A restarted node reports its age, from which its senders know which messages to repeat. A late report makes it seem
   * younger. A partition that hides the restart itself does not, because no connection can open during it.
   */
  private recognisedSince({ openMilliseconds }: Host): number {
    const { lags, system } = this.trial;
    const lead = system.variables.some(({ kind }) => kind === 'Clock') ? 2 * mostLeadMilliseconds : 0;
    const ends = lags
      .filter(({ kind, beginMilliseconds }) => kind !== 'partition' || beginMilliseconds >= openMilliseconds)
      .map(({ endMilliseconds }) => endMilliseconds);
    return Math.max(openMilliseconds + restartMilliseconds + lead, ...ends);
  }

  /** The host has seen each due stamp. */
  private ofEffects(seen: readonly unknown[]): Complaint | undefined {
    const lost = this.dueWrites.find(({ value }) => isStamp(value) && !seen.includes(value));
    return lost && { kind: 'undelivered', text: `The host has not seen the write of ${loggedText(lost.value)}.` };
  }

  /** A durable process stores its serial number before the host sees a stamp. So its stamps rise, also across crashes. */
  private ofOrder(seen: readonly unknown[]): Complaint | undefined {
    const written = new Set(this.entries.map(({ value }) => value));
    const latest = new Map<number, number>();
    for (const stamp of seen.filter(isStamp).filter((one) => written.has(one))) {
      const self = writerOf(stamp);
      const mayStartOver = processOf(this.trial.system, self).life === 'volatile' && this.hostOf(self)?.lives !== 1;
      const before = latest.get(self) ?? 0;
      if (stamp <= before + 1 && !mayStartOver)
        return { kind: 'escaped', text: `The host has seen the stamp ${stamp} after ${before}.` };
      latest.set(self, stamp);
    }
    return undefined;
  }

  /** The host's function gives its stamp back, so a result must have that of the latest write. */
  private ofResults(): Complaint | undefined {
    const { form } = this.variable;
    const inputs = new Map<number, LoggedValue>();
    for (const { kind, self, value } of this.entries) {
      const task = form === 'global' ? 0 : self;
      if (kind === 'write') inputs.set(task, value);
      else if (fieldOf(value as Value, 'ok') === true) {
        const result = fieldOf(value as Value, 'value');
        if (isStamp(result) && result !== inputs.get(task))
          return { kind: 'mistaken', text: `Process ${self} has read the result ${result} of an earlier task.` };
      }
    }
    return undefined;
  }

  /** A timer does not expire before its time. The logs show only the ends of steps, so this allows for half of it. */
  private ofExpiries(): Complaint | undefined {
    const { variable, trial } = this;
    // A commit that waits for others may end long after it has read or restarted a timer.
    if (trial.system.variables.some(({ kind }) => ['Nested', 'FileSystem', 'Replicated'].includes(kind)))
      return undefined;
    const restarts = new Map<number, Entry>();
    for (const entry of this.entries) {
      const { kind, self, life, value, milliseconds } = entry;
      const restart = restarts.get(self);
      const hasExpired = kind === 'read' && value === true;
      const elapsed = restart?.life === life ? milliseconds - restart.milliseconds : Infinity;
      // Two reads of one step agree.
      if (hasExpired && elapsed > 0 && elapsed < durationOf(variable) / 2)
        return { kind: 'early', text: `${variable.name} has expired after ${Math.round(elapsed)} ms.` };
      if (kind === 'write' || (hasExpired && variable.kind === 'ElectionTimer')) restarts.set(self, entry);
    }
    return undefined;
  }
}

function hasDefaultBuffers({ isStressed, stress, hasTinyBuffers }: System): boolean {
  return isStressed === true ? stress?.limit === 'none' : hasTinyBuffers !== true;
}
