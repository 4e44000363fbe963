/**
 * Two parameters that are one variable in the spec must get one resource in the program, even if they belong to
 * different starts. A pool finds the resource by a key, creates it for its first user, and closes it after its last.
 *
 * A *user* is the `Binding` of one start. The pool does not decide how long a resource should live. binder.ts does, by
 * its choice of a pool and by calling `keepOpen`.
 */
import { ContextConfigError } from '../../kernel/index.ts';
import type { Resource } from '../../kernel/index.ts';
import { afterClose } from '../kept-resources.ts';

interface Entry {
  readonly key: string;
  /** The parameter of the first user, such as `AWorker.timeout`. */
  readonly parameter: string;
  /** Those of the first user. Later users must agree with them. */
  readonly options: Readonly<Record<string, unknown>>;
  /** The resource, or a promise of it. */
  readonly made: unknown;
  /** The number of starts that have taken it, and have not given it back. */
  users: number;
  /** True if it is not closed when `users` falls to 0. */
  staysOpen: boolean;
}

export class Pool {
  private readonly entries = new Map<string, Entry>();
  private readonly takenBy = new WeakMap<object, Set<Entry>>();

  /**
   * Returns the resource for `key`, and calls `create` if there is none. Throws a ContextConfigError if it exists with
   * other options.
   */
  take<Made>(key: string, user: object, parameter: string, options: object, create: () => Made): Made {
    const entry: Entry = this.entries.get(key) ?? {
      key,
      parameter,
      options: { ...options },
      made: create(),
      users: 0,
      staysOpen: false,
    };
    const conflict = Object.entries(options).find(
      ([name, value]) => value !== undefined && value !== entry.options[name],
    );
    if (conflict !== undefined)
      throw new ContextConfigError(
        `${parameter} shares its resource with an earlier start, which had another ${conflict[0]}. Pass the same value to both. The earlier parameter is ${entry.parameter}.`,
      );
    const taken = this.takenBy.get(user) ?? new Set();
    if (!taken.has(entry)) entry.users += 1;
    this.takenBy.set(user, taken.add(entry));
    this.entries.set(key, entry);
    return entry.made as Made;
  }

  /** Lets the resources that `user` has taken outlive all their users. */
  keepOpen(user: object): void {
    for (const entry of this.takenBy.get(user) ?? []) entry.staysOpen = true;
  }

  /** Like `keepOpen`, but once the host has closed a resource, the next start gets a new one. */
  async handOut(user: object): Promise<void> {
    const entries = [...(this.takenBy.get(user) ?? [])].filter(({ staysOpen }) => !staysOpen);
    this.keepOpen(user);
    for (const entry of entries) afterClose((await entry.made) as Resource, () => this.forget(entry));
  }

  /** Closes the resources whose last user this was, unless they stay open. The next start gets new ones. */
  async giveBack(user: object): Promise<void> {
    const taken = [...(this.takenBy.get(user) ?? [])];
    this.takenBy.delete(user);
    for (const entry of taken) entry.users -= 1;
    await Promise.allSettled(taken.map((entry) => this.closeIfUnused(entry)));
  }

  /** No await separates forgetting the entry from closing it, since a stored name cannot be opened twice. */
  private async closeIfUnused(entry: Entry): Promise<void> {
    const resource = await Promise.resolve(entry.made).catch(() => undefined);
    if (entry.users > 0 || entry.staysOpen || this.entries.get(entry.key) !== entry) return;
    this.entries.delete(entry.key);
    await (resource as Resource | undefined)?.close();
  }

  private forget(entry: Entry): void {
    if (this.entries.get(entry.key) === entry) this.entries.delete(entry.key);
  }
}
