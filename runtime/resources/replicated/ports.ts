/** The small resources that the archetype of a replica is bound to. */
import type { Environment } from '../../kernel/environment.ts';
import { Resource } from '../../kernel/resource.ts';
import type { Attempt, CommitScope } from '../../kernel/resource.ts';
import { encodeValue } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { TimerResource } from '../channels/timer-resource.ts';
import { valuesIn } from './disk.ts';
import { extraMillisecondsIn } from './turns.ts';

/**
 * Passes accesses on to other resources. The context does not own those, so it does not keep the hub and the store from
 * closing.
 */
export class Port extends Resource {
  override readonly read: Resource['read'];
  override readonly write: Resource['write'];

  constructor(read: Resource['read'], write: Resource['write'] = Resource.prototype.write) {
    super();
    this.read = read;
    this.write = write;
  }

  override commit(): void {}

  override abort(): void {}
}

/** Calls a function with each written value, once the durable changes of its section are synced. */
export class Notices extends Resource {
  private readonly take: (notice: Value) => void;
  private written: Value[] = [];

  constructor(take: (notice: Value) => void) {
    super();
    this.take = take;
  }

  override commit(scope: CommitScope): void {
    for (const notice of this.written.splice(0)) scope.release(() => this.take(notice));
  }

  override abort(): void {
    this.written = [];
  }

  protected override writeValue(notice: Value): boolean {
    this.written.push(notice);
    return true;
  }
}

const mostDoublings = 3;
/** Each message carries whole values. A repetition that comes before they are through only makes them slower. */
const slowestBytesPerMillisecond = 1_000;

/**
 * A timer that waits between one and two timeouts. Writing "longer" doubles the timeout, up to a limit, and "reset"
 * returns to the first one. Any other value only restarts it.
 */
export class Backoff extends TimerResource {
  private doublings = 0;
  private written: number | undefined = undefined;
  private readonly firstMilliseconds: number;
  private sizes: readonly { readonly value: Value; readonly bytes: number }[] = [];
  private stretch = 1;
  private extraMilliseconds = 0;

  constructor(timeoutMilliseconds: number, environment: Environment) {
    super(timeoutMilliseconds, timeoutMilliseconds, environment);
    this.firstMilliseconds = timeoutMilliseconds;
  }

  /** From the next restart on, the timeout includes the time to send and store this state, and its leader's turn. */
  allowFor(state: Value): void {
    this.extraMilliseconds = extraMillisecondsIn(state);
    this.sizes = valuesIn(state).map(
      (value) =>
        this.sizes.find((known) => known.value === value) ?? { value, bytes: encodeValue(value).length },
    );
    const total = this.sizes.reduce((sum, { bytes }) => sum + bytes, 0);
    this.stretch = 1 + Math.floor(total / slowestBytesPerMillisecond) / this.firstMilliseconds;
  }

  override commit(scope: CommitScope): void {
    this.doublings = this.written ?? this.doublings;
    this.written = undefined;
    super.commit(scope);
  }

  override abort(): void {
    this.written = undefined;
    super.abort();
  }

  protected override writeValue(value: Value, attempt: Attempt): boolean {
    if (value === 'reset') this.written = 0;
    if (value === 'longer') this.written = Math.min(this.doublings + 1, mostDoublings);
    return super.writeValue(value, attempt);
  }

  protected override drawMilliseconds(): number {
    // The base class draws its first delay before the fields of this one exist.
    const { doublings = 0, stretch = 1, extraMilliseconds = 0 } = this;
    return super.drawMilliseconds() * 2 ** doublings * stretch + extraMilliseconds;
  }
}
