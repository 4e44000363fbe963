import type { StepObserver } from '../../kernel/config.ts';
import type { Waiter } from '../../kernel/contract/bookkeeping.ts';
import type { Attempt, Resource } from '../../kernel/resource.ts';
import { isReadableWhileLocked } from '../variables/local-shared-variable.ts';
import { AnswerChannel, RequestChannel } from './protocol.ts';

/**
 * Reports each step of nested archetypes, and each wake-up of a resource that they have used during a request. The change
 * is *certain* if one of them has used a variable for the answers so far, and another archetype has changed it since.
 */
export class ChangeDetector implements StepObserver {
  private readonly outer: Resource;
  private readonly requests: RequestChannel;
  private readonly onChange: (isCertain: boolean) => void;
  private readonly watched = new Map<Resource, Waiter & { readonly users: Set<Attempt> }>();
  private readonly everUsed = new WeakSet<Resource>();
  /** The resources whose locks would block an answer: all that have served one, but variables only if they were written. */
  private readonly needed = new WeakSet<Resource>();
  /** The nested context whose resources are committing. */
  private writer: Attempt | undefined = undefined;

  /** @param outer The resource that the archetypes implement. */
  constructor(outer: Resource, requests: RequestChannel, onChange: (isCertain: boolean) => void) {
    this.outer = outer;
    this.requests = requests;
    this.onChange = onChange;
  }

  committing(context: Attempt, touched: readonly Resource[]): void {
    this.writer = context;
    if (this.requests.open === undefined) return;
    for (const resource of touched)
      if (!(resource instanceof RequestChannel || resource instanceof AnswerChannel))
        this.usersOf(resource).add(context);
  }

  committed(): void {
    this.writer = undefined;
    this.onChange(false);
  }

  serves(user: Attempt): boolean {
    return this.outer.owner === user;
  }

  hasTakenRequestOf(user: Attempt, context: Attempt): boolean {
    const { open, isTaking } = this.requests;
    return this.serves(user) && open?.reader === context && (open.isTaken || isTaking);
  }

  /** True if the resource has ever served an answer. */
  hasUsed(resource: Resource): boolean {
    return this.everUsed.has(resource);
  }

  needsUnlocked(resource: Resource): void {
    if (this.requests.open !== undefined) this.needed.add(resource);
  }

  mayNeed(resource: Resource): boolean {
    return this.needed.has(resource);
  }

  /** True if the attempt has locked a resource that served the answers so far, and would block the next. */
  hasUsedAnyOf(attempt: Attempt): boolean {
    return [...this.watched.keys()].some((resource) => resource.owner === attempt && this.mayNeed(resource));
  }

  /** Stops watching the resources behind the answers so far. */
  reset(): void {
    for (const [resource, waiter] of this.watched) resource.unpark(waiter);
    this.watched.clear();
  }

  private usersOf(resource: Resource): Set<Attempt> {
    const known = this.watched.get(resource);
    if (known !== undefined) return known.users;
    const users = new Set<Attempt>();
    let value = valueOf(resource);
    const wake = (): void => {
      const before = value;
      value = valueOf(resource);
      if (value !== before && this.writer !== undefined) this.needsUnlocked(resource);
      this.onChange(value !== before && [...users].some((user) => user !== this.writer));
    };
    const waiter = { wake, users };
    this.watched.set(resource, waiter);
    this.everUsed.add(resource);
    if (!isReadableWhileLocked(resource)) this.needed.add(resource);
    // A clock would report every tick.
    if (resource.deadlineOf === undefined) resource.park(waiter);
    return users;
  }
}

/** The committed value of a variable. Undefined for other resources. */
export function valueOf(resource: Resource): unknown {
  return 'value' in resource ? resource.value : undefined;
}
