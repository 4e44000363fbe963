/** Reads from a server's own state, which need no majority. The spec's compiled operators do all the work. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { asFunction, asSet, asTuple, domain, fieldOf, fromValue, toValue } from 'mpcal-ts/runtime';
import type { DurableStore, PersistentValue, Plain, Value } from 'mpcal-ts/runtime';
import { withConstants } from 'mpcal-ts/runtime/generated';
import type { Constants } from '../../../generated/raftkvs/raftkvs.ts';
import type { Logger } from '../../shared/log.ts';
import { readingOperators } from '../module/compiled-spec.ts';
import type { CompiledSpec } from '../module/compiled-spec.ts';
import { maxApply } from '../protocol/constants.ts';
import type { Operation, Result } from '../protocol/operations.ts';
import { lastIndexOf, lastTermOf, revisionOf } from '../protocol/server-variables.ts';
import type { ServerVariables } from '../protocol/server-variables.ts';
import { AppliedMark } from './applied-mark.ts';
import type { Applied } from './applied-mark.ts';
import type { Quota } from './quota.ts';

interface Parts {
  readonly spec: CompiledSpec;
  readonly constants: Constants;
  readonly variables: Pick<ServerVariables, 'log' | 'sm' | 'commitIndex'>;
  readonly currentTerm: PersistentValue;
  readonly quota: Quota;
  readonly store: DurableStore;
  /** Undefined if persistence is off. */
  readonly directory: string | undefined;
  readonly requireInPlace: () => void;
  readonly logger: Logger;
}

/** The work that was done to get back to an index which the server had applied before its restart. */
interface Regained {
  readonly index: number;
  machine?: Promise<Value>;
  usedBytes?: number;
}

export class LocalReads {
  /** Called after each change of the state machine or the leader. */
  readonly listeners = new Set<() => void>();
  /** An edited module may have removed these, or changed their parameters. Nothing can be read here then. */
  readonly missingOperators: readonly string[];
  private readonly parts: Parts;
  private readonly iface: ReturnType<typeof withConstants>;
  private readonly mark: AppliedMark | undefined;
  /** The spec's `past` for each state machine whose history a read has indexed. */
  private readonly pasts = new WeakMap<object, Value>();
  private regained: Regained | undefined = undefined;
  /** No Skip that is missing from the log can renumber an uncommitted write up to this index. */
  private clearedIndex: number;
  private lastTurn: Promise<void> = Promise.resolve();

  constructor(parts: Parts) {
    const { spec, constants, directory, requireInPlace, logger } = parts;
    this.parts = parts;
    this.iface = withConstants(spec.mpcalModule, constants);
    this.missingOperators = Object.entries(readingOperators)
      .filter(
        ([name, { length }]) =>
          (spec as Partial<CompiledSpec>)[name as keyof typeof readingOperators]?.length !== length,
      )
      .map(([name]) => name);
    const hasMark = directory !== undefined && this.missingOperators.length === 0;
    this.mark = hasMark
      ? new AppliedMark(directory, requireInPlace, logger, () => this.applied())
      : undefined;
    // The mark never advances to an entry that may await a Skip.
    this.clearedIndex = Math.min(this.mark?.found?.index ?? 0, parts.variables.commitIndex.value as number);
    this.onChange();
  }

  /** The server calls this while it commits a section, so the listeners run afterwards. */
  onChange(): void {
    this.mark?.update();
    queueMicrotask(() => this.notify());
  }

  /** The state machine that the protocol has. Undefined while that is behind the one from before the restart. */
  get present(): Value | undefined {
    return this.lostGround() === undefined ? this.parts.variables.sm.value : undefined;
  }

  /**
   * The latest state machine that this server has had. After a restart, the first call applies the log to a copy.
   * Undefined if it has revisions that a recovery may be about to replace.
   */
  async latest(): Promise<Value | undefined> {
    const { log, sm, commitIndex } = this.parts.variables;
    const lost = this.lostGround();
    const copy = lost === undefined ? undefined : await (lost.machine ??= this.replay(lost.index));
    const index = Math.max(commitIndex.value as number, lost?.index ?? 0);
    const machine = copy === undefined || index === commitIndex.value ? sm.value : copy;
    if (this.mayAwaitSkip() || hasDoubtfulRevisions(machine, log.value, index)) return undefined;
    // A leader counts its own copy of an entry before that is synced, so a crash could still undo the state.
    await new Promise<void>((resolve, reject) => this.parts.store.release(resolve, reject));
    return this.parts.spec.withRevisions(this.iface, machine);
  }

  /**
   * The progress and the estimated size from before the restart, while the protocol is behind. This applies nothing,
   * because tools ask for the status while they wait for an ordinary start.
   */
  formerStatus(): (Applied & { readonly usedBytes: number }) | undefined {
    const lost = this.lostGround();
    if (lost === undefined) return undefined;
    lost.usedBytes ??= this.parts.quota.forecast(lost.index);
    return { ...(this.mark?.found as Applied), usedBytes: lost.usedBytes };
  }

  /** True if an operation would first have to index the history of a state machine. */
  isDistant(operation: Operation, machine: Value): boolean {
    return operation.op !== 'get' && this.unindexed(toValue([operation] as Plain), machine).length > 0;
  }

  /** Executes an operation that only reads, as the spec's `ServeBacklog` does. The state machine must have revisions. */
  async execute(operation: Operation, machine: Value): Promise<Result> {
    const { iface } = this;
    const { spec } = this.parts;
    const operations = toValue([operation] as Plain);
    while (operation.op !== 'get') {
      await this.turn();
      const revision = this.unindexed(operations, machine).at(-1);
      if (revision === undefined) break;
      this.pasts.set(machine as object, spec.indexed(iface, this.withPast(machine), revision));
    }
    const results = asTuple(spec.executedAll(iface, operations, this.withPast(machine))).valueAt(1);
    return fromValue(asTuple(results).valueAt(0)) as Result;
  }

  /** Reads a key from whatever state the protocol has, and so waits for nothing. */
  async probe(): Promise<void> {
    if (this.missingOperators.length > 0) return;
    const { spec, variables } = this.parts;
    await this.execute({ op: 'get', key: 'health' }, spec.withRevisions(this.iface, variables.sm.value));
  }

  async close(): Promise<void> {
    await this.mark?.close();
  }

  private notify(): void {
    if (this.hasEntryOfTerm()) this.clearedIndex = this.parts.variables.commitIndex.value as number;
    // This frees the copy once the protocol has caught up.
    if (this.regained !== undefined) this.lostGround();
    for (const listener of this.listeners) listener();
  }

  private hasEntryOfTerm(): boolean {
    return lastTermOf(this.parts.variables.log.value) === this.parts.currentTerm.value;
  }

  /**
   * A Skip is the first entry of its term. A follower that catches up may apply the writes before it, or get them in a
   * snapshot, and learn only afterwards that they were in doubt.
   */
  private mayAwaitSkip(): boolean {
    const index = this.parts.variables.commitIndex.value as number;
    return index > this.clearedIndex && !this.hasEntryOfTerm() && this.lostGround() === undefined;
  }

  /** Long steps run one in each turn of the event loop, however many callers wait, so that messages get through. */
  private turn(): Promise<void> {
    this.lastTurn = this.lastTurn.then(() => nextTurn());
    return this.lastTurn;
  }

  private withPast(machine: Value): Value {
    const { spec } = this.parts;
    return spec.withPast(this.iface, machine, this.pasts.get(machine as object) ?? spec.noPast(this.iface));
  }

  private unindexed(operations: Value, machine: Value): readonly Value[] {
    return [...asSet(this.parts.spec.unindexed(this.iface, operations, this.withPast(machine)))];
  }

  private applied(): Applied | undefined {
    const { log, sm, commitIndex } = this.parts.variables;
    if (this.lostGround() !== undefined || this.mayAwaitSkip()) return undefined;
    const index = commitIndex.value as number;
    const term = this.parts.spec.termAt(this.iface, log.value, index) as number;
    return { index, term, revision: revisionOf(sm.value) ?? 1 };
  }

  /**
   * Undefined unless the log has entries that were applied before the restart, but not since. An index and a term identify
   * an entry and all before it. If the log ends earlier in the same term, its last entry is one of those.
   */
  private lostGround(): Regained | undefined {
    const found = this.mark?.found;
    if (found === undefined) return undefined;
    const { log, commitIndex } = this.parts.variables;
    const index = Math.min(found.index, lastIndexOf(log.value));
    const isLost =
      index > (commitIndex.value as number) &&
      this.parts.spec.termAt(this.iface, log.value, index) === found.term;
    if (!isLost) this.regained = undefined;
    else if (this.regained?.index !== index) this.regained = { index };
    return this.regained;
  }

  private async replay(last: number): Promise<Value> {
    const { iface } = this;
    const { spec, variables } = this.parts;
    const log = variables.log.value;
    let machine = variables.sm.value;
    let index = variables.commitIndex.value as number;
    while (index < last) {
      await this.turn();
      if ((variables.commitIndex.value as number) >= last) return variables.sm.value;
      const end = spec.affordable(iface, log, index, Math.min(last, index + maxApply)) as number;
      const keys = domain(fieldOf(machine, 'data'));
      machine = asTuple(spec.applyLog(iface, log, index + 1, end, machine, keys)).valueAt(0);
      index = end;
    }
    return machine;
  }
}

/** True if a Skip will renumber writes of a state machine that has applied the log up to `index`. See RaftSkips.tla. */
function hasDoubtfulRevisions(machine: Value, log: Value, index: number): boolean {
  // A server that continues alone has applied its whole log before it logs the Skip.
  if (asFunction(machine).get('sure') !== undefined) return true;
  const revision = revisionOf(machine) ?? 1;
  const entries = asTuple(fieldOf(log, 'entries'));
  for (let position = index - (fieldOf(log, 'index') as number); position < entries.length; position += 1) {
    const sure = asFunction(fieldOf(entries.valueAt(position), 'cmd')).get('sure');
    if (sure !== undefined && revision > (sure as number)) return true;
  }
  return false;
}
