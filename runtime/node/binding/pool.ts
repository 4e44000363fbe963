import { ContextConfigError } from '../../kernel/index.ts';
import type { Resource } from '../../kernel/index.ts';

interface Entry {
  readonly options: Readonly<Record<string, unknown>>;
  readonly made: unknown;
  readonly users: Set<object>;
}

/** Gives all parameters that are one variable the same resource. */
export class Pool {
  private readonly entries = new Map<string, Entry>();

  /** Throws a ContextConfigError if the resource exists with other options. */
  take<Made>(key: string, user: object, parameter: string, options: object, create: () => Made): Made {
    const entry: Entry = this.entries.get(key) ?? {
      options: { ...options },
      made: create(),
      users: new Set(),
    };
    const [other] =
      Object.entries(options).find(([name, value]) => value !== undefined && value !== entry.options[name]) ??
      [];
    if (other !== undefined)
      throw new ContextConfigError(
        `${parameter} shares its resource with an earlier start, which had another ${other}. Pass the same value to both.`,
      );
    // Two are enough to know that it is shared, and a node may have any number of starts.
    if (entry.users.size < 2) entry.users.add(user);
    this.entries.set(key, entry);
    return entry.made as Made;
  }

  /** Closes what only a refused start has taken, so that a corrected one begins afresh. */
  async giveBack(user: object): Promise<void> {
    const own = [...this.entries].filter(([, { users }]) => users.size === 1 && users.has(user));
    for (const [key] of own) this.entries.delete(key);
    await Promise.allSettled(own.map(async ([, { made }]) => ((await made) as Resource).close()));
  }
}
