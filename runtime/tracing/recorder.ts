import { toTlaString } from '../tla/index.ts';
import type { Value } from '../tla/index.ts';
import { ByteText, bytesOf } from './byte-text.ts';
import type { Clock } from './clock.ts';
import { nowMicroseconds } from './clock.ts';
import { lifeOf } from './lives.ts';
import type { TracingOptions } from './options.ts';
import { TraceFiles } from './trace-files.ts';
import type { TraceHost } from './trace-files.ts';
import type { VariableText } from './variable-text.ts';

/** The header of every file. Increase the version when the line format or `digestOf` changes. */
export const traceFormat = { format: 'mpcal-trace', version: 1 } as const;

/** The commit scope of a recording context. A resource attaches this clock to the messages that the section sends. */
export interface Witness {
  readonly clock?: Clock | undefined;
}

/** The attempt of a recording context. A resource passes it the clock of each message that it delivers. */
export interface Listener {
  learn?(clock: Clock | undefined): void;
}

/** The last use of a resource by any recording context. */
interface Use {
  clock: Clock | undefined;
  life: string;
  isWritten: boolean;
  /** The resource has a clock for each message, so its users do not depend on each other. */
  readonly carriesClocks: boolean;
}

const uses = new WeakMap<object, Use>();

interface LoggedEntry {
  readonly prefix: Uint8Array;
  count: number;
}

const kinds = { read: bytesOf(',["read",'), receive: bytesOf(',["receive",'), write: bytesOf(',["write",') };
const endings = { refused: bytesOf('],"next":null'), waiting: bytesOf('],"next":null,"waits":true') };
const commitEndings = new Map<string, Uint8Array>();
const mostRememberedAborts = 16;

/** The context that a recorder describes. */
export interface RecordedProcess {
  readonly archetype: string;
  readonly self: Value;
  readonly constants: ReadonlyMap<string, Value>;
}

/** Writes one JSON line for each attempt of a context. docs/recording.md describes the format. */
export class Recorder {
  private readonly files: TraceFiles;
  private readonly life: string;
  private readonly context: string;
  private readonly linePrefix: string;
  /** The cached line prefix for each label. */
  private readonly heads = new Map<string, Uint8Array>();
  private readonly clockPrefix: Uint8Array;
  private count = 0;
  /** The last clock entry logged for each context. */
  private readonly logged = new Map<string, LoggedEntry>();
  private label = '';
  private startMicroseconds = 0;
  private readonly accesses = new ByteText();
  private choices = '';
  private causes: Clock[] = [];
  private used: Use[] = [];
  private lastUse: Use | undefined = undefined;
  private isReceiving = false;
  /** The attempts aborted since the last commit. Repeats are not logged. */
  private readonly aborted = new Set<string>();

  constructor({ archetype, self, constants }: RecordedProcess, options: TracingOptions, host: TraceHost) {
    const selfText = toTlaString(self);
    const process = `${archetype}(${selfText})`;
    this.life = lifeOf(host, process);
    this.context = `${process}@${this.life}`;
    this.linePrefix = `{"archetype":"${archetype}","self":${JSON.stringify(selfText)},"label":"`;
    this.clockPrefix = bytesOf(`,"clock":{${JSON.stringify(this.context)}:`);
    const header = JSON.stringify({
      ...traceFormat,
      context: this.context,
      origin: performance.timeOrigin,
      start: nowMicroseconds(),
      constants: Object.fromEntries([...constants].map(([name, value]) => [name, toTlaString(value)])),
    });
    const name = `${archetype}-${selfText}`.replace(/[^\w-]+/g, '_').slice(0, 80);
    this.files = new TraceFiles(options, `trace-${name}-${this.life}`, header, host);
  }

  /** Creates the file, so that a context without events still leaves a log. */
  start(): void {
    this.files.open();
  }

  beginAttempt(label: string): void {
    this.label = label;
    this.startMicroseconds = nowMicroseconds();
    this.accesses.length = 0;
    this.choices = '';
    this.causes = [];
    this.used = [];
  }

  touch(resource: object): void {
    let use = uses.get(resource);
    if (use === undefined) {
      const carriesClocks = 'carriesClocks' in resource && resource.carriesClocks === true;
      uses.set(resource, (use = { clock: undefined, life: '', isWritten: false, carriesClocks }));
    }
    this.lastUse = use;
    if (!use.carriesClocks) this.used.push(use);
  }

  /** The current read delivers a message. */
  learn(clock: Clock | undefined): void {
    this.isReceiving = true;
    if (clock !== undefined) this.causes.push(clock);
  }

  read(variable: VariableText, indices: readonly Value[], value: Value): void {
    const { isReceiving } = this;
    this.isReceiving = false;
    this.accesses.add(isReceiving ? kinds.receive : kinds.read);
    variable.write(this.accesses, indices, value, !isReceiving && this.lastUse?.isWritten !== true);
  }

  write(variable: VariableText, indices: readonly Value[], value: Value): void {
    if (this.lastUse !== undefined) this.lastUse.isWritten = true;
    this.accesses.add(kinds.write);
    variable.write(this.accesses, indices, value, false);
  }

  choice(chosen: number): void {
    this.choices += this.choices === '' ? `${chosen}` : `,${chosen}`;
  }

  /** @param isWaiting True if a condition in the section blocked the attempt, rather than a resource. */
  abort(isWaiting = false): void {
    const seen = this.accesses.bytes.toString('latin1', 0, this.accesses.length);
    if (seen === '' || this.aborted.has(seen)) return;
    if (this.aborted.size >= mostRememberedAborts) this.aborted.clear();
    this.aborted.add(seen);
    this.log(isWaiting ? endings.waiting : endings.refused);
  }

  /** Logs the attempt as committed. Returns the clock that its messages carry. */
  commit(next: string): Clock {
    if (this.aborted.size > 0) this.aborted.clear();
    let ending = commitEndings.get(next);
    if (ending === undefined) commitEndings.set(next, (ending = bytesOf(`],"next":"${next}"`)));
    return this.log(ending);
  }

  end(failure: string | undefined): void {
    this.files.close(failure === undefined ? { stopped: 'end' } : { stopped: 'failure', message: failure });
  }

  private log(ending: Uint8Array): Clock {
    this.count += 1;
    const clock = { context: this.context, count: this.count };
    for (const use of this.used) {
      // A resource that nobody writes carries no information from one node to another.
      if (
        use.clock !== undefined &&
        use.clock.context !== this.context &&
        (use.isWritten || use.life === this.life)
      )
        this.causes.push(use.clock);
      use.clock = clock;
      use.life = this.life;
    }
    const line = this.files.beginLine();
    if (line !== undefined) this.writeLine(line, ending);
    return clock;
  }

  private writeLine(line: ByteText, ending: Uint8Array): void {
    let head = this.heads.get(this.label);
    if (head === undefined)
      this.heads.set(this.label, (head = bytesOf(`${this.linePrefix}${this.label}","choices":[`)));
    line.add(head);
    line.ascii(this.choices);
    line.ascii('],"accesses":[');
    // Skips the comma before the first access.
    line.add(this.accesses.view(1));
    line.add(ending);
    line.add(this.clockPrefix);
    line.integer(this.count);
    for (const { prefix, count } of this.raisedEntries()) {
      line.add(prefix);
      line.integer(count);
    }
    line.ascii('},"start":');
    line.integer(this.startMicroseconds);
    line.ascii(',"end":');
    line.integer(nowMicroseconds());
    line.ascii('}\n');
  }

  private raisedEntries(): readonly LoggedEntry[] {
    const raised: LoggedEntry[] = [];
    for (const { context, count } of this.causes) {
      if (context === this.context) continue;
      let entry = this.logged.get(context);
      if (entry === undefined)
        this.logged.set(context, (entry = { prefix: bytesOf(`,${JSON.stringify(context)}:`), count: 0 }));
      if (count <= entry.count) continue;
      entry.count = count;
      if (!raised.includes(entry)) raised.push(entry);
    }
    return raised;
  }
}
