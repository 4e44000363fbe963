import { toTlaString } from '../tla/index.ts';
import type { Value } from '../tla/index.ts';
import { currentStandIns } from '../tla/stand-ins.ts';
import type { Clock } from './clock.ts';
import { fullDigestOf } from './digest.ts';
import { bootOf, lifeOf, lifeOfStay, nodeOf } from './lives.ts';
import type { TracingOptions } from './options.ts';
import { fileTarget } from './target.ts';
import type { RecordingTarget, TraceSink } from './target.ts';
import type { TraceHost } from './trace-files.ts';
import { RecentAborts } from './recent-aborts.ts';
import { fitsIn, flattened } from './value-text.ts';
import type { Access, VariableText } from './variable-text.ts';
import { mostCharacters } from './variable-text.ts';

/** The header of every file. Increase the version when the line format or `digestOf` changes. */
export const traceFormat = { format: 'mpcal-trace', version: 1 } as const;

/**
 * The reason why a context failed. The spec is to blame for an assertion, an expression, and a resource's refusal of
 * what a step does. All else is like a crash.
 */
export type LoggedFailure =
  | { readonly kind: 'storage' | 'other' }
  | {
      readonly kind: 'assertion' | 'expression' | 'refusal';
      /** Such as `AServer.serve`. */
      readonly label: string;
      readonly cause: string;
      readonly place?: { readonly file: string; readonly line: number; readonly column: number };
    };

/** Validation cannot compute stored data, so the log has them in full up to this length. */
const mostStoredCharacters = 1 << 24;

/** The commit scope of a recording context. A resource attaches this clock to the messages that the section sends. */
export interface Witness {
  readonly clock?: Clock | undefined;
  queueLogOf?(resource: Touched): QueueLog;
}

/** Logs that a section's write to one resource, counted from 0, waits for the host or has reached it after all. */
export type QueueLog = (stage: 'queued' | 'taken', write: number) => void;

/** The attempt of a recording context. A resource passes it the clock of each message that it delivers. */
export interface Listener {
  learn?(clock: Clock | undefined): void;
  /** A replica says whose writes the current access sees: those of each context up to the given event. */
  sees?(events: readonly Clock[]): void;
}

/** What a resource may say about itself. */
interface Touched {
  readonly carriesClocks?: boolean;
  readonly readsFromHost?: boolean;
  readonly hasReplicas?: boolean;
}

/** The last use of a resource by any recording context. */
interface Use {
  clock: Clock | undefined;
  group: string;
  commits: number;
  isWritten: boolean;
  /** The resource has a clock for each message, so its users do not depend on each other. */
  readonly carriesClocks: boolean;
  /** Its reads are inputs, although sections write it too. */
  readonly readsFromHost: boolean;
  /** Other processes have a say in its commits, and its reads may be stale. */
  readonly isReplicated: boolean;
}

const uses = new WeakMap<object, Use>();

interface LoggedEntry {
  readonly prefix: string;
  count: number;
}

const endings = {
  refused: '],"next":null',
  waiting: '],"next":null,"waits":true',
  unconfirmed: '],"next":null,"unconfirmed":true',
};

/** The context that a recorder describes. */
export interface RecordedProcess {
  readonly archetype: string;
  readonly self: Value;
  readonly constants: ReadonlyMap<string, Value>;
  /** The value parameters, by names such as `ADesk.seats`. */
  readonly params?: ReadonlyMap<string, Value>;
  readonly spec?: { readonly name: string; readonly digest?: string };
  /** The parameters whose resources are on disk. */
  readonly stored?: readonly string[];
  /** The parameters whose resources are only in memory. */
  readonly volatile?: readonly string[];
  /** The context resumes with its label and variables after a restart. */
  readonly isDurable?: boolean;
  /** It starts from state that an earlier process has stored. */
  readonly isResumed?: boolean;
  /** It is durable, but nothing of its own is stored yet. */
  readonly isFresh?: boolean;
  /** It runs inside a resource. */
  readonly isNested?: boolean;
  /** Those of `stored` that were opened with data. */
  readonly recovered?: readonly string[];
  /** The header's fields on the assumptions of the check. */
  readonly audit?: object;
  /** Set for a stay of one of a node's instances. */
  readonly stay?:
    | {
        /** The name that the host gave to `node.instances`. */
        readonly name: string;
        /** The id of the node whose own storage has the instances. Undefined if nodes share that. */
        readonly owner?: string | undefined;
        /** The `stamp` in the state from which it resumes. */
        readonly after: string | undefined;
        /** The parameters whose resources an earlier context has had. */
        readonly shared: readonly string[];
        /** It is no real stay, but only says that the instance is being deleted. */
        readonly deleted?: true;
      }
    | undefined;
}

function textsOf(values: ReadonlyMap<string, Value>): Record<string, string> {
  return Object.fromEntries([...values].map(([name, value]) => [name, toTlaString(value)]));
}

/** Writes one JSON line for each attempt of a context. docs/testing/recording.md describes the format. */
export class Recorder {
  private readonly target: RecordingTarget;
  private readonly files: TraceSink;
  private readonly life: string;
  /** The contexts of one group are ordered by all resources that they share. */
  private readonly group: string;
  private readonly context: string;
  private readonly linePrefix: string;
  private readonly clockPrefix: string;
  /** The number of events so far. */
  count = 0;
  /** The last clock entry logged for each context. */
  private readonly logged = new Map<string, LoggedEntry>();
  private label = '';
  private startMicroseconds = 0;
  private accesses: Access[] = [];
  private choices = '';
  private causes: Clock[] = [];
  private used: Use[] = [];
  /** Each read, with the commits that its resource had had by then. */
  private reads: (readonly [name: string, use: Use, commits: number])[] = [];
  /** Each write, with its position in `accesses`. */
  private writes: (readonly [use: Use | undefined, position: number])[] = [];
  private lastUse: Use | undefined = undefined;
  /** The attempt has used a resource that confirms its accesses only in a commit. */
  isDoubtful = false;
  private isReceiving = false;
  /** The events that the current access sees, as JSON. */
  private seen: string | undefined = undefined;
  /** The replicated variable that the attempt has used. */
  private replicated: VariableText | undefined = undefined;
  /** The lines of `found` from the initial values, which are computed before the log starts. */
  private early: string[] | undefined = [];
  /** The causes of the initial values. The first event repeats them, because a start has no number in clocks. */
  private readonly causesOfStart: Clock[] = [];
  private readonly aborts = new RecentAborts();

  constructor(
    {
      archetype,
      self,
      constants,
      params = new Map(),
      spec,
      stored = [],
      volatile = [],
      isDurable,
      isResumed,
      isFresh,
      isNested,
      recovered = [],
      audit,
      stay,
    }: RecordedProcess,
    options: TracingOptions,
    host: TraceHost,
  ) {
    const selfText = toTlaString(self);
    const process = `${archetype}(${selfText})`;
    this.target = host.environment.simulation ?? fileTarget(options, host);
    this.life = stay === undefined ? lifeOf(host, process, this.target) : lifeOfStay(host, this.target);
    this.group = stay === undefined ? this.life : bootOf(this.life);
    this.context = `${process}@${this.life}`;
    this.linePrefix = flattened(`{"archetype":"${archetype}","self":${JSON.stringify(selfText)},"label":"`);
    this.clockPrefix = flattened(`,"clock":{${JSON.stringify(this.context)}:`);
    const standIns = currentStandIns();
    const header = JSON.stringify({
      ...traceFormat,
      context: this.context,
      node: nodeOf(host, process),
      ...(spec?.digest !== undefined && { spec: spec.name, digest: spec.digest }),
      ...(isDurable === true && { durable: true }),
      ...(isResumed === true && { resumed: true, recovered }),
      ...(isFresh === true && { fresh: true }),
      ...(isNested === true && { nested: true }),
      ...(stay !== undefined && { instance: true, ...stay }),
      ...(stored.length > 0 && { stored }),
      ...(volatile.length > 0 && { volatile }),
      origin: this.target.originMilliseconds,
      start: this.target.nowMicroseconds(),
      constants: textsOf(constants),
      ...(standIns !== undefined && { standIns: [...standIns.names] }),
      ...(standIns !== undefined && standIns.records.length > 0 && { standInRecords: standIns.records }),
      ...(params.size > 0 && { params: textsOf(params) }),
      ...audit,
    });
    const name = `${archetype}-${selfText}`.replace(/[^\w-]+/g, '_').slice(0, 80);
    this.files = this.target.newSink(`trace-${name}-${this.life}`, header);
  }

  /**
   * Creates the file, so that a context without events still leaves a log, and logs the reads of the initial values.
   * A durable archetype passes its variables.
   */
  start(locals: ReadonlyMap<string, Value> = new Map()): void {
    this.files.open();
    for (const line of this.early ?? []) this.files.add(line);
    this.early = undefined;
    if (locals.size + this.accesses.length === 0 || !this.files.isRecording()) return;
    // No event shows which steps the last crash has lost.
    const texts = [...locals].map(([name, value]) => [
      name,
      fitsIn(value, mostCharacters) ? toTlaString(value) : fullDigestOf(value),
    ]);
    // Earlier releases refuse a new kind of line, but they ignore a new field.
    const initial = this.accesses.length === 0 ? '' : `,"initial":${this.initialReads()}`;
    this.files.add(`{"locals":${JSON.stringify(Object.fromEntries(texts))}${initial}}\n`);
  }

  /** The reads before the first attempt, in the form of an event with the number 0. */
  private initialReads(): string {
    this.causesOfStart.push(...this.causes, ...this.used.flatMap((use) => this.causeBehind(use) ?? []));
    const clock: Record<string, number> = { [this.context]: 0 };
    for (const { context, count } of this.causesOfStart)
      clock[context] = Math.max(count, clock[context] ?? 0);
    return `{"accesses":[${this.accessesText()}],"clock":${JSON.stringify(clock)},"end":${this.target.nowMicroseconds()}}`;
  }

  /** Names the latest event in the state that it stores, so that the next stay can say which event it follows. */
  get stamp(): string {
    return `${this.life}:${this.count}`;
  }

  /**
   * Logs the stored state from which a durable archetype resumes.
   * @param isAnew The state has the initial values. Earlier releases ignore that, and take it for a migrated one.
   */
  resumes(state: Value, isMigrated: boolean, isAnew: boolean): void {
    if (!this.files.isRecording()) return;
    const resumes = fitsIn(state, mostStoredCharacters) ? toTlaString(state) : null;
    const line = { resumes, ...(isMigrated && { migrated: true }), ...(isAnew && { anew: true }) };
    this.files.add(`${JSON.stringify(line)}\n`);
  }

  /** Logs the value with which a durable resource was opened. */
  found({ name }: VariableText, indices: readonly Value[], value: Value): void {
    if (!fitsIn(value, mostStoredCharacters)) return;
    const found = [name, indices.map((index) => toTlaString(index)), toTlaString(value)];
    this.note({ found });
  }

  /** Logs a line that is no event. */
  note(fields: object): void {
    const line = `${JSON.stringify(fields)}\n`;
    if (this.early !== undefined) this.early.push(line);
    else if (this.files.isRecording()) this.files.add(line);
  }

  /** Logs that the latest event has left the stored state of an instance as it was. */
  unchanged(): void {
    if (this.files.isRecording()) this.files.add(`{"unchanged":${this.count}}\n`);
  }

  beginAttempt(label: string): void {
    this.label = label;
    this.startMicroseconds = this.target.nowMicroseconds();
    this.accesses = [];
    this.choices = '';
    this.causes = [];
    this.seen = undefined;
    this.used = [];
    this.reads = [];
    this.writes = [];
    this.isDoubtful = false;
    this.replicated = undefined;
    // A resource without state, such as a dummy, is read without a touch.
    this.lastUse = undefined;
  }

  touch(resource: Touched): void {
    let use = uses.get(resource);
    if (use === undefined) {
      const { carriesClocks = false, readsFromHost = false, hasReplicas: isReplicated = false } = resource;
      use = {
        clock: undefined,
        group: '',
        commits: 0,
        isWritten: isReplicated,
        carriesClocks,
        readsFromHost,
        isReplicated,
      };
      uses.set(resource, use);
    }
    this.lastUse = use;
    if (!use.carriesClocks) this.used.push(use);
  }

  /** The current read delivers a message. */
  learn(clock: Clock | undefined): void {
    this.isReceiving = true;
    if (clock !== undefined) this.causes.push(clock);
  }

  sees(events: readonly Clock[]): void {
    this.causes.push(...events);
    this.seen = JSON.stringify(Object.fromEntries(events.map(({ context, count }) => [context, count])));
  }

  read(variable: VariableText, indices: readonly Value[], value: Value): void {
    const isComputed = this.lastUse?.isWritten === true && !this.lastUse.readsFromHost;
    const kind = this.isReceiving ? 'receive' : isComputed ? 'read' : 'input';
    this.isReceiving = false;
    if (this.lastUse !== undefined) this.reads.push([variable.name, this.lastUse, this.lastUse.commits]);
    if (this.lastUse?.isReplicated === true) this.replicated ??= variable;
    this.accesses.push({ kind, variable, indices, value, seen: this.seen });
    this.seen = undefined;
  }

  write(variable: VariableText, indices: readonly Value[], value: Value): void {
    if (this.lastUse !== undefined) this.lastUse.isWritten = true;
    if (this.lastUse?.isReplicated === true) this.replicated ??= variable;
    this.writes.push([this.lastUse, this.accesses.length]);
    this.accesses.push({ kind: 'write', variable, indices, value, seen: this.seen });
    this.seen = undefined;
  }

  choice(chosen: number): void {
    this.choices += this.choices === '' ? `${chosen}` : `,${chosen}`;
  }

  /** @param isWaiting True if a condition in the section blocked the attempt, rather than a resource. */
  abort(isWaiting = false): void {
    if (this.accesses.length > 0 && this.aborts.add(this.label, this.accesses))
      this.log(this.isDoubtful ? endings.unconfirmed : isWaiting ? endings.waiting : endings.refused);
  }

  /** Logs the attempt before other replicas hear of it. They may let it take effect even if this process dies. */
  propose(): void {
    this.log(`${endings.unconfirmed},"proposes":"${this.replicated?.name}"`);
  }

  /**
   * Logs the attempt as committed. Returns the clock that its messages carry.
   * @param isHeld True if the context's messages and outputs wait for a disk or a slow commit.
   */
  commit(next: string, isHeld = false): Clock {
    this.aborts.commits += 1;
    const clock = this.log(`],"next":"${next}"${isHeld ? ',"held":true' : ''}`);
    for (const use of this.used) use.commits += 1;
    return clock;
  }

  /**
   * Logs that the messages and outputs of an event are leaving. So all that it depends on is on disk.
   * @param isUrgent The host gets them before the end of the slice, and may end the process then.
   */
  released(count: number, isUrgent = false): void {
    this.files.mark(`{"released":${count}}\n`, isUrgent);
  }

  /** For the section that has just been logged. */
  queueLogOf(resource: Touched): QueueLog {
    const { count, writes } = this;
    let own: typeof writes | undefined;
    return (stage, write) => {
      const position = (own ??= writes.filter(([use]) => use === uses.get(resource)))[write]?.[1];
      if (position !== undefined) this.files.append(`{"${stage}":[${count},${position}]}\n`);
    };
  }

  end(): void {
    this.files.close({ stopped: 'end' });
  }

  fail(message: string, failure: LoggedFailure): void {
    this.files.close({ stopped: 'failure', message, failure });
  }

  private log(ending: string): Clock {
    this.count += 1;
    const clock = { context: this.context, count: this.count };
    if (this.count === 1) this.causes.push(...this.causesOfStart);
    for (const use of this.used) {
      const cause = this.causeBehind(use);
      if (cause !== undefined) this.causes.push(cause);
      use.clock = clock;
      use.group = this.group;
    }
    if (this.files.isRecording()) this.files.add(this.line(ending));
    return clock;
  }

  /** The event of another context that last used a resource. One that nobody writes carries no information between nodes. */
  private causeBehind({ clock, isWritten, group }: Use): Clock | undefined {
    return clock?.context !== this.context && (isWritten || group === this.group) ? clock : undefined;
  }

  private accessesText(): string {
    let line = '';
    let separator = '';
    for (const access of this.accesses) {
      const text = access.variable.format(access);
      line = line + separator + (access.seen === undefined ? text : `${text.slice(0, -1)},${access.seen}]`);
      separator = ',';
    }
    return line;
  }

  private line(ending: string): string {
    let line = `${this.linePrefix}${this.label}","choices":[${this.choices}],"accesses":[${this.accessesText()}`;
    const overtaken = this.reads.filter(([, use, commits]) => use.commits !== commits).map(([name]) => name);
    line += overtaken.length === 0 ? ending : `${ending},"overtaken":${JSON.stringify(overtaken)}`;
    line += `${this.clockPrefix}${this.count}`;
    for (const { prefix, count } of this.raisedEntries()) line += `${prefix}${count}`;
    return `${line}},"start":${this.startMicroseconds},"end":${this.target.nowMicroseconds()}}\n`;
  }

  private raisedEntries(): readonly LoggedEntry[] {
    const raised: LoggedEntry[] = [];
    for (const { context, count } of this.causes) {
      if (context === this.context) continue;
      let entry = this.logged.get(context);
      if (entry === undefined)
        this.logged.set(context, (entry = { prefix: flattened(`,${JSON.stringify(context)}:`), count: 0 }));
      if (count <= entry.count) continue;
      entry.count = count;
      if (!raised.includes(entry)) raised.push(entry);
    }
    return raised;
  }
}
