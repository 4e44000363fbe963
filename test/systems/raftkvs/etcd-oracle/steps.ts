/**
 * The requests and answers of the comparison, as JSON. Fields have etcd's names, and defaults are left out. A 64-bit
 * number is a decimal string, an enum is its number, and bytes are a string with one character for each.
 */
export interface Message {
  readonly [field: string]: Field | undefined;
}

export type Field = string | number | boolean | Message | readonly Field[];

export const unaryServices = {
  Range: 'KV',
  Put: 'KV',
  DeleteRange: 'KV',
  Txn: 'KV',
  Compact: 'KV',
  LeaseGrant: 'Lease',
  LeaseRevoke: 'Lease',
  LeaseTimeToLive: 'Lease',
  LeaseLeases: 'Lease',
} as const;

/**
 * `WatchCreate` and `WatchCancel` use the session's one stream of watches. `WatchEvents` writes to each watched range,
 * and answers with all that the watches have received up to those writes.
 */
export type Call =
  keyof typeof unaryServices | 'LeaseKeepAlive' | 'WatchCreate' | 'WatchCancel' | 'WatchEvents';

export type Step = readonly [call: Call, request: Message];

export interface Exchange {
  readonly step: Step;
  /** A failure is `{ code, details }`. */
  readonly answer: Message;
}

export const listOf = (field: Field | undefined): readonly Message[] => (field ?? []) as readonly Message[];

export const messageOf = (field: Field | undefined): Message => (field ?? {}) as Message;

export const numberOf = (field: Field | undefined): number => Number(field ?? 0);

/** The revision in an answer's header, or 0. */
export const revisionOf = (answer: Message): number => numberOf(messageOf(answer['header'])['revision']);

/** Copies a message. `change` gets each field after its own fields, and returns undefined to drop it. */
export function rewritten(
  message: Message,
  change: (name: string, value: Field) => Field | undefined,
): Message {
  const copy = (value: Field): Field => {
    if (Array.isArray(value)) return value.map(copy);
    return typeof value === 'object' ? rewritten(value as Message, change) : value;
  };
  const result: Record<string, Field> = {};
  for (const [name, value] of Object.entries(message)) {
    const changed = value === undefined ? undefined : change(name, copy(value));
    if (changed !== undefined) result[name] = changed;
  }
  return result;
}
