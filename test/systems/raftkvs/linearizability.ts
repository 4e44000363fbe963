import type { KeyValueStore } from '../../../systems/raftkvs/client/session.ts';
import { seededRandom } from '../../seeded-random.ts';
import type { Random } from '../../seeded-random.ts';

/** A request as its caller observed it. */
export interface Operation {
  readonly kind: 'get' | 'put' | 'delete' | 'cas' | 'list';
  /** The prefix, for a list. */
  readonly key: string;
  readonly value: string;
  readonly expected?: string | undefined;
  readonly began: number;
  readonly ended: number;
  readonly answer: unknown;
}

/** A request that has not been sent yet. */
type Plan = Pick<Operation, 'kind' | 'key' | 'value' | 'expected'>;

function ask(store: KeyValueStore, { kind, key, value, expected }: Plan): Promise<unknown> {
  if (kind === 'get') return store.get(key);
  if (kind === 'put') return store.put(key, value);
  if (kind === 'delete') return store.delete(key);
  if (kind === 'cas') return store.compareAndSet(key, expected, value);
  return store.list({ prefix: key });
}

function planFrom(random: Random, serial: string): Plan {
  const pick = <T>(choices: readonly T[]): T => choices[Math.floor(random() * choices.length)] as T;
  const key = `linear/${pick(['a', 'b'])}`;
  const kind = pick(['get', 'put', 'delete', 'cas', 'cas', 'list'] as const);
  if (kind === 'list') return { kind, key: 'linear/', value: '' };
  // Few values, so that a comparison may succeed.
  return { kind, key, value: pick(['1', '2', serial]), expected: pick([undefined, '1', '2']) };
}

/** Sends random requests one after another, as long as `continues` holds for the number of those answered. */
export async function randomRequests(
  store: KeyValueStore,
  seed: number,
  continues: (count: number) => boolean | Promise<boolean>,
): Promise<Operation[]> {
  const random = seededRandom(seed);
  const operations: Operation[] = [];
  while (await continues(operations.length)) {
    const plan = planFrom(random, `${seed}.${operations.length}`);
    const began = performance.now();
    const answer = await ask(store, plan);
    operations.push({ ...plan, began, ended: performance.now(), answer });
  }
  return operations;
}

/** Keys with their values, in order. */
type Data = readonly (readonly [key: string, value: string])[];

/** Returns the expected response and the resulting data. */
function outcome(data: Data, { kind, key, value, expected }: Plan): readonly [answer: unknown, after: Data] {
  const present = data.find(([name]) => name === key)?.[1];
  const others = data.filter(([name]) => name !== key);
  const changed = (): Data => [...others, [key, value] as const].sort(([a], [b]) => (a < b ? -1 : 1));
  if (kind === 'get') return [present, data];
  if (kind === 'put') return [undefined, changed()];
  if (kind === 'delete') return [present !== undefined, others];
  if (kind === 'cas') return present === expected ? [true, changed()] : [false, data];
  return [data.filter(([name]) => name.startsWith(key)), data];
}

/**
 * True if some sequential order explains all responses, starting from an empty store. Each request must take effect
 * between its start and its end, in its client's order (Wing and Gong, Testing and Verifying Concurrent Objects, 1993).
 */
export function isLinearizable(clients: readonly (readonly Operation[])[]): boolean {
  const seen = new Set<string>();
  const states: (readonly [done: readonly number[], data: Data])[] = [[clients.map(() => 0), []]];
  for (let state = states.pop(); state !== undefined; state = states.pop()) {
    const [done, data] = state;
    const next = clients.map((operations, client) => operations[done[client] ?? 0]);
    const firstEnd = Math.min(...next.map((operation) => operation?.ended ?? Infinity));
    if (firstEnd === Infinity) return true;
    for (const [client, operation] of next.entries()) {
      if (operation === undefined || operation.began > firstEnd) continue;
      const [answer, after] = outcome(data, operation);
      if (JSON.stringify(answer) !== JSON.stringify(operation.answer)) continue;
      const position = done.map((count, index) => (index === client ? count + 1 : count));
      const key = JSON.stringify([position, after]);
      if (seen.has(key)) continue;
      seen.add(key);
      states.push([position, after]);
    }
  }
  return false;
}
