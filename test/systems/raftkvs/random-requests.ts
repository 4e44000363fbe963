import { History } from '../../../simulation/linearizability.ts';
import type { SequentialModel } from '../../../simulation/order-search.ts';
import type { KeyValueStore } from '../../../systems/raftkvs/command/commands.ts';
import { seededRandom } from '../../seeded-random.ts';
import type { Random } from '../../seeded-random.ts';

export interface Request {
  readonly kind: 'get' | 'put' | 'delete' | 'cas' | 'list';
  /** The prefix, for a list. */
  readonly key: string;
  readonly value: string;
  readonly expected?: string | undefined;
  readonly idempotencyKey?: string;
  /** Set afterwards, if the client promised that the request has no effect. */
  isRefused?: boolean;
}

export const newHistory = (): History<Request, unknown> => new History();

export function ask(
  store: Omit<KeyValueStore, 'read' | 'leases' | 'revoke'>,
  request: Request,
): Promise<unknown> {
  const { kind, key, value, expected, idempotencyKey } = request;
  const options = { idempotencyKey };
  if (kind === 'get') return store.get(key);
  if (kind === 'put') return store.put(key, value, options);
  if (kind === 'delete') return store.delete(key, options);
  if (kind === 'cas') return store.compareAndSet(key, expected, value, options);
  return store.list({ prefix: key });
}

/** @param serial A value that no other request writes. */
export function randomRequest(random: Random, serial: string): Request {
  const pick = <T>(choices: readonly T[]): T => choices[Math.floor(random() * choices.length)] as T;
  const key = `linear/${pick(['a', 'b'])}`;
  const kind = pick(['get', 'put', 'delete', 'cas', 'cas', 'list'] as const);
  if (kind === 'list') return { kind, key: 'linear/', value: '' };
  // Few values, so that a comparison may succeed.
  return { kind, key, value: pick(['1', '2', serial]), expected: pick([undefined, '1', '2']) };
}

/** Sends random requests one after another, as long as `continues` holds for the number of those answered. */
export async function randomRequests(
  store: Omit<KeyValueStore, 'read' | 'leases' | 'revoke'>,
  history: History<Request, unknown>,
  seed: number,
  continues: (count: number) => boolean | Promise<boolean>,
): Promise<(Request & { readonly answer: unknown })[]> {
  const random = seededRandom(seed);
  const answered = [];
  while (await continues(answered.length)) {
    const request = randomRequest(random, `${seed}.${answered.length}`);
    answered.push({ ...request, answer: await history.record(request, () => ask(store, request)) });
  }
  return answered;
}

/** Keys with their values, in order. */
type Data = readonly (readonly [key: string, value: string])[];

/** A store that starts empty. */
export const keyValueModel: SequentialModel<Data, Request, unknown> = {
  initial: [],
  step(data, { kind, key, value, expected }) {
    const present = data.find(([name]) => name === key)?.[1];
    const others = data.filter(([name]) => name !== key);
    const changed = (): Data => [...others, [key, value] as const].sort(([a], [b]) => (a < b ? -1 : 1));
    if (kind === 'get') return [present, data];
    if (kind === 'put') return [undefined, changed()];
    if (kind === 'delete') return [present !== undefined, others];
    if (kind === 'cas') return present === expected ? [true, changed()] : [false, data];
    return [data.filter(([name]) => name.startsWith(key)), data];
  },
};

type Receipt = readonly [request: Request, answer: unknown];

interface Receipted {
  readonly data: Data;
  readonly recent: readonly Receipt[];
  readonly earlier: readonly Receipt[];
}

/** The same store with refusals, and with two generations of `size` receipts for idempotency keys. */
export const receiptsModel = (size: number): SequentialModel<Receipted, Request, unknown> => ({
  initial: { data: [], recent: [], earlier: [] },
  step(state, request) {
    const { recent, earlier } = state;
    const { idempotencyKey, isRefused = false } = request;
    if (isRefused) return ['refused', state];
    const [answer, data] = keyValueModel.step(state.data, request);
    if (idempotencyKey === undefined) return [answer, { data, recent, earlier }];
    const first = [...recent, ...earlier].find(([other]) => other.idempotencyKey === idempotencyKey);
    if (first !== undefined) return [meaningOf(first[0]) === meaningOf(request) ? first[1] : 'reused', state];
    const receipt = [request, answer] as const;
    return recent.length < size
      ? [answer, { data, recent: [...recent, receipt], earlier }]
      : [answer, { data, recent: [receipt], earlier: recent }];
  },
});

function meaningOf({ kind, key, value, expected }: Request): string {
  return JSON.stringify([kind, key, kind !== 'delete' && value, kind === 'cas' && expected]);
}
