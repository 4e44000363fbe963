import { asFunction, asTuple, changesBetween, emptyTuple, fieldOf } from 'mpcal-ts/runtime';
import type { Environment, TlaFunctionLike, Value } from 'mpcal-ts/runtime';
import { Gauge } from '../../shared/gauge.ts';
import { noLease } from '../protocol/operations.ts';
import { changesData, commandsByType } from '../protocol/request-kinds.ts';
import { countLeasedKeys, lastIndexOf, leasesOf } from '../protocol/server-variables.ts';
import type { ServerVariables } from '../protocol/server-variables.ts';

/** The heap that a pair takes besides its characters. That includes its revisions and its version. */
const pairOverheadBytes = 250;
/** A lease with its deadline, and each key's place in it. */
const leaseBytes = 500;
const attachmentBytes = 150;
/** A key is in up to four tables, which may each have a copy of it. Its bytes beyond these count twice. */
const shortKeyBytes = 128;
/** So many changes are measured in about a millisecond. */
const changesPerSlice = 500;
const equalPairsPerChange = 128;
/** Fewer pairs are quick to measure at any time. */
const leastFollowedPairs = 20_000;

/** V8 may store text with two bytes a character, unless it is all ASCII. */
function bytesOfText(text: string): number {
  return Buffer.byteLength(text) === text.length ? text.length : 2 * text.length;
}

export function bytesOfPair(key: Value, value: Value | undefined): number {
  if (value === undefined) return 0;
  const keyBytes = bytesOfText(key as string);
  return pairOverheadBytes + keyBytes + Math.max(0, keyBytes - shortKeyBytes) + bytesOfText(value as string);
}

export function bytesOfLeases(leases: number, attachedKeys: number): number {
  return leases * leaseBytes + attachedKeys * attachmentBytes;
}

/** The most that a command or an operation adds to the data. */
function mostGrowthOf(request: Value): number {
  const fields = asFunction(request);
  const value = fields.get('value') as string | undefined;
  const inner = value === undefined || value === '' ? operationsIn(fields) : undefined;
  if (inner !== undefined) return inner.reduce((sum: number, operation) => sum + mostGrowthOf(operation), 0);
  if (value === undefined) return fields.get('op') === 'grant' ? leaseBytes : 0;
  return pairOverheadBytes + attachmentBytes + 2 * (2 * (fields.get('key') as string).length + value.length);
}

/** The operations of a batch, or those of both lists of a transaction. */
function operationsIn(request: TlaFunctionLike): readonly Value[] | undefined {
  const batch = request.get('ops');
  const success = request.get('success');
  if (batch !== undefined) return asTuple(batch).toArray();
  return success === undefined ? undefined : [...asTuple(success), ...asTuple(fieldOf(request, 'failure'))];
}

/** Predicts how the entries that await their commit change the size of the data. */
class Forecast {
  bytes = 0;
  private readonly data: TlaFunctionLike;
  private readonly written = new Map<Value, Value | undefined>();

  constructor(data: TlaFunctionLike) {
    this.data = data;
  }

  addCommand(command: Value): void {
    const type = fieldOf(command, 'type');
    const key = fieldOf(command, 'key');
    const kind = commandsByType.get(type);
    if (type === 'batch')
      for (const operation of asTuple(fieldOf(command, 'ops'))) this.addOperation(operation, true);
    else if (kind !== undefined && changesData(kind) && kind.applies?.(command, this.valueOf(key)) !== false)
      this.write(key, kind.effect === 'stores' ? fieldOf(command, 'value') : undefined);
  }

  /** Of the operations that may not run, and of those that remove many keys, only growth counts. */
  private addOperation(operation: Value, isCertain: boolean): void {
    const fields = asFunction(operation);
    const name = fields.get('op');
    const key = fields.get('key') as Value;
    for (const inner of operationsIn(fields) ?? []) this.addOperation(inner, false);
    if (name === 'grant') this.bytes += leaseBytes;
    if (name === 'delete' && isCertain && asTuple(fieldOf(operation, 'end')).length === 0)
      this.write(key, undefined);
    if (name !== 'put') return;
    const value = fieldOf(operation, 'value');
    const hasLease = fields.get('lease') !== noLease;
    if (hasLease) this.bytes += attachmentBytes;
    if (fields.get('keepsValue') === true) return;
    // A put fails if its lease is gone.
    if (isCertain && !hasLease) this.write(key, value);
    else this.bytes += Math.max(0, bytesOfPair(key, value) - bytesOfPair(key, this.valueOf(key)));
  }

  private valueOf(key: Value): Value | undefined {
    return this.written.has(key) ? this.written.get(key) : this.data.get(key);
  }

  private write(key: Value, value: Value | undefined): void {
    this.bytes += bytesOfPair(key, value) - bytesOfPair(key, this.valueOf(key));
    this.written.set(key, value);
  }
}

/**
 * The spec's `isFull[srvId]`: TRUE if the data will have reached the quota when the whole log is applied. The leader
 * reads it for every write, so it keeps a cheap upper bound, and measures only when that reaches the quota.
 */
export class Quota extends Gauge {
  readonly limitBytes: number;
  /** The size of the pairs at the end of the last measurement. */
  lastMeasuredBytes = 0;
  private readonly variables: Pick<ServerVariables, 'log' | 'sm' | 'commitIndex'>;
  private measured: TlaFunctionLike = asFunction(emptyTuple);
  private measuredBytes = 0;
  /** The changes that lead to `measured`, and that `measuredBytes` still lacks. */
  private uncounted: ReturnType<typeof changesBetween> | undefined = undefined;
  /** The size of the data after the entries up to `boundIndex` is at most this. */
  private boundBytes = 0;
  private boundIndex = -1;
  /** The commit index of the last exact result, or -1 if entries were added since. */
  private exactAt = -1;

  constructor(limitBytes: number, variables: Pick<ServerVariables, 'log' | 'sm' | 'commitIndex'>) {
    super();
    this.limitBytes = limitBytes;
    this.variables = variables;
  }

  /** The size of the applied data. The time depends on the number of changes since the last call. */
  measure(): number {
    const machine = this.variables.sm.value;
    this.count(Infinity);
    this.turnToPresent();
    this.count(Infinity);
    return this.measuredBytes + bytesOfLeases(leasesOf(machine).size, countLeasedKeys(machine));
  }

  /** The size of the data once the log is applied up to an index. It may be too high. */
  forecast(last: number): number {
    const { log, commitIndex } = this.variables;
    const applied = this.measure();
    const forecast = new Forecast(this.measured);
    for (let index = (commitIndex.value as number) + 1; index <= last; index += 1)
      forecast.addCommand(commandAt(log.value, index));
    return applied + forecast.bytes;
  }

  /** True if the last write found the store full. */
  get wasFull(): boolean {
    return this.boundIndex >= 0 && this.boundBytes >= this.limitBytes;
  }

  /**
   * Measures a large store in slices, so that `measure` has little left to do. That also frees the data that were measured
   * last, which are tolerated up to `bytes`.
   */
  follow(environment: Pick<Environment, 'defer'>, bytes: number): void {
    const isSmall =
      Math.max(this.measured.size, this.data.size) < leastFollowedPairs && this.measuredBytes <= bytes;
    if (isSmall || this.uncounted !== undefined) return;
    const slice = (): void => {
      this.count(changesPerSlice);
      if (this.uncounted !== undefined) environment.defer(slice);
    };
    this.turnToPresent();
    environment.defer(slice);
  }

  /** Call when the server's role changes, because a follower's entries may be replaced. */
  forgetLog(): void {
    this.boundIndex = -1;
  }

  protected override readValue(): Value {
    const log = this.variables.log.value;
    const committed = this.variables.commitIndex.value as number;
    const last = lastIndexOf(log);
    if (this.boundIndex < (fieldOf(log, 'index') as number)) return this.isExactlyFull(log, committed);
    for (; this.boundIndex < last; this.boundIndex += 1) {
      this.boundBytes += mostGrowthOf(commandAt(log, this.boundIndex + 1));
      this.exactAt = -1;
    }
    return (
      this.boundBytes >= this.limitBytes && (this.exactAt === committed || this.isExactlyFull(log, committed))
    );
  }

  private get data(): TlaFunctionLike {
    return asFunction(fieldOf(this.variables.sm.value, 'data'));
  }

  private turnToPresent(): void {
    const { data } = this;
    // After a large delete, the rest is quicker to count.
    if (2 * data.size < this.measured.size) {
      this.measured = emptyTuple;
      this.measuredBytes = 0;
    }
    this.uncounted = changesBetween(this.measured, data, undefined, equalPairsPerChange);
    this.measured = data;
  }

  private count(mostChanges: number): void {
    for (let counted = 0; counted < mostChanges && this.uncounted !== undefined; counted += 1) {
      const change = this.uncounted();
      if (change === undefined) this.uncounted = undefined;
      else
        this.measuredBytes += bytesOfPair(change.key, change.after) - bytesOfPair(change.key, change.before);
    }
    if (this.uncounted === undefined) this.lastMeasuredBytes = this.measuredBytes;
  }

  /** Treats a repeated request like a new one. The next measurement corrects that. */
  private isExactlyFull(log: Value, committed: number): boolean {
    this.boundIndex = lastIndexOf(log);
    this.exactAt = committed;
    this.boundBytes = this.forecast(this.boundIndex);
    return this.boundBytes >= this.limitBytes;
  }
}

function commandAt(log: Value, index: number): Value {
  const entry = asTuple(fieldOf(log, 'entries')).at(index - (fieldOf(log, 'index') as number) - 1);
  return fieldOf(entry as Value, 'cmd');
}
