import type { MPCalContextConfig } from '../../kernel/config.ts';
import type { DurableStateOptions } from '../../kernel/durable-state/migration.ts';
import type { DurableStore } from '../../kernel/durability/durable-store.ts';
import type { Storage } from '../../kernel/environment.ts';
import { ContextConfigError } from '../../kernel/errors.ts';
import type { StateHome } from '../../kernel/durable-state/keeper.ts';
import { guarded, rule } from '../../option-faults.ts';
import type { Rules } from '../../option-faults.ts';
import { requireNumber } from '../errors.ts';
import { checkResourceOptions } from '../options.ts';
import { escapedName, keyPrefixes } from './durable-record.ts';
import { openStructure, PersistentStructure } from './persistent-structure.ts';
import { SpreadVariables } from './spread-variables.ts';

export const durableStateRules: Rules<DurableStateOptions> = { version: rule.vital, migrate: rule.migration };

export const archetypePrefix = 'archetype ';

/**
 * By storage and name, the mark of the last opening of a state. An entry goes when nothing can ask for it any more, so a
 * node may run any number of durable archetypes.
 */
const lastOpenings = new WeakMap<Storage, Map<string, symbol>>();
const cleanups = new FinalizationRegistry<() => void>((cleanUp) => cleanUp());

interface Opening {
  readonly isStillHome: () => boolean;
  /** Call if the opening has failed. The earlier one then still has the place. */
  readonly withdraw: () => void;
}

/** Call before a state is opened, so that an earlier archetype cannot write what is being read. */
function noteOpening(store: DurableStore, name: string): Opening {
  const marks = lastOpenings.get(store.storage) ?? new Map<string, symbol>();
  const earlier = marks.get(name);
  const mark = Symbol(name);
  lastOpenings.set(store.storage, marks.set(name, mark));
  const isStillHome = (): boolean => store.isOpen && marks.get(name) === mark;
  cleanups.register(isStillHome, forget.bind(undefined, marks, name, mark));
  const withdraw = (): void => {
    if (earlier !== undefined && marks.get(name) === mark) marks.set(name, earlier);
  };
  return { isStillHome, withdraw };
}

/** It is bound, because a closure in `noteOpening` would keep the store in memory. */
function forget(marks: Map<string, symbol>, name: string, mark: symbol): void {
  if (marks.get(name) === mark) marks.delete(name);
}

export async function openStateHome(
  store: DurableStore,
  name: string,
  options: DurableStateOptions,
): Promise<StateHome> {
  requireNumber('the version of a durable archetype', options.version ?? 1, 0, true);
  const { isStillHome, withdraw } = noteOpening(store, name);
  try {
    const variable = await openStructure(
      archetypePrefix + name,
      store,
      false,
      (...parts) => new PersistentStructure(...parts, new SpreadVariables()),
    );
    return { ...options, isStillHome, variable };
  } catch (error) {
    withdraw();
    throw error;
  }
}

/** True if a state is stored under this name. */
export async function hasStateHome({ storage }: DurableStore, name: string): Promise<boolean> {
  const prefix = `${keyPrefixes.structure}${escapedName(archetypePrefix + name)}:`;
  return ((await storage.keys?.(prefix)) ?? (await storage.entries(prefix))).length > 0;
}

/** The configuration of the one context that lives in `home`. */
export function withStateHome(home: StateHome): MPCalContextConfig {
  let isUsed = false;
  return (settings) => {
    if (isUsed)
      throw new ContextConfigError('a durable state serves one context: call withDurableState again');
    isUsed = true;
    settings.durableState = home;
  };
}

/**
 * Makes an archetype durable: each step stores its label, variables and call stack in the same batch as its other
 * changes, and a context with the same `name` resumes there. Creating the context throws a StoredStateError if the state
 * does not fit the spec.
 * @param name Any string that is unique among the durable archetypes of the store.
 */
export async function withDurableState(
  store: DurableStore,
  name: string,
  options: DurableStateOptions = {},
): Promise<MPCalContextConfig> {
  checkResourceOptions('withDurableState', options, durableStateRules, guarded);
  return withStateHome(await openStateHome(store, name, options));
}
