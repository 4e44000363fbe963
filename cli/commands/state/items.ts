/** Instances and the durable archetypes of `node.run`, in one form. */
import { storedStateOf } from '../../../runtime/kernel/durable-state/stored-state.ts';
import type { StoredState } from '../../../runtime/kernel/durable-state/stored-state.ts';
import { reasonOf } from '../../../runtime/kernel/errors.ts';
import { timesOf } from '../../../runtime/node/instances/metadata.ts';
import type { Times } from '../../../runtime/node/instances/metadata.ts';
import { stateOf as valueOf } from '../../../runtime/node/instances/rows.ts';
import type {
  InstanceFilter,
  InstanceReader,
  InstanceRow,
  InstanceStatus,
} from '../../../runtime/node/instances/table.ts';
import { storedArchetypes } from '../../../runtime/resources/durable/stored-variables.ts';
import type { StorageReader } from '../../../runtime/resources/durable/level-reader.ts';
import { defaultInitValue, toTlaString } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';

export interface Item extends Partial<Times> {
  readonly kind: 'instance' | 'archetype';
  readonly name: string;
  readonly id: string;
  readonly status: InstanceStatus;
  readonly label: string;
  readonly place?: string | undefined;
  readonly deadline?: number | undefined;
  readonly error?: string | undefined;
  readonly state: StoredState<Value>;
  /** The whole of `state`. Missing if its row is damaged. */
  readonly stored?: Value;
}

/** The items of one name. */
export interface Group {
  readonly name: string;
  get(id: string): Promise<Item | undefined>;
  list(filter: InstanceFilter): Promise<Item[]>;
  counts(): Promise<Partial<Record<InstanceStatus, number>>>;
}

/** Leaves out the variables that have no value yet. */
function stateOf(stored: Value): StoredState<Value> {
  const state = storedStateOf(stored, (value) => value);
  const withValues = <Level extends Pick<typeof state, 'variables'>>(level: Level): Level => {
    const variables = Object.entries(level.variables).filter(([, value]) => value !== defaultInitValue);
    return { ...level, variables: Object.fromEntries(variables) };
  };
  return { ...withValues(state), calls: state.calls.map(withValues) };
}

export function instanceGroup(name: string, reader: InstanceReader): Group {
  const itemOf = (row: InstanceRow): Item => {
    const { id, status, label, place, time, error } = row;
    const known = { kind: 'instance', name, id, status, label, place: place || undefined } as const;
    try {
      const stored = valueOf(row);
      return {
        ...known,
        deadline: status === 'waiting' ? time : undefined,
        error,
        state: stateOf(stored),
        stored,
        ...timesOf(stored),
      };
    } catch (damage) {
      const state = { version: 0, archetype: '', self: id, label, variables: {}, calls: [], tasks: [] };
      return { ...known, error: reasonOf(damage), state };
    }
  };
  return {
    name,
    get: async (id) => reader.get(id).then((row) => row && itemOf(row)),
    list: async (filter) => (await reader.list(filter)).map(itemOf),
    counts: () => reader.counts(),
  };
}

/** Each has a name of its own, and its `self` is its id. No line, deadline or error is stored for it. */
export async function* archetypeGroups(storage: StorageReader, prefix = ''): AsyncGenerator<Group> {
  for await (const { name: own, read } of storedArchetypes(storage)) {
    const name = prefix + own;
    const item = async (): Promise<Item> => {
      const stored = await read();
      const state = stateOf(stored);
      const top = state.calls.at(-1);
      const id = typeof state.self === 'string' ? state.self : toTlaString(state.self);
      const label = top === undefined ? state.label : `${top.procedure}.${top.label}`;
      return {
        kind: 'archetype',
        name,
        id,
        status: label === 'Done' ? 'finished' : 'running',
        label,
        state,
        stored,
      };
    };
    yield {
      name,
      get: (id) => item().then((one) => (one.id === id ? one : undefined)),
      list: async ({ status, label, after }) =>
        [await item()].filter(
          (one) =>
            one.status === (status ?? one.status) &&
            one.label === (label ?? one.label) &&
            (after === undefined || one.id > after),
        ),
      counts: async () => ({ [(await item()).status]: 1 }),
    };
  }
}
