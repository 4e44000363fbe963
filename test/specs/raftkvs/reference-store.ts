import { asFunction, asTuple, fieldOf } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';

interface Session {
  readonly number: number;
  readonly idx: number;
  readonly nonce: number;
}

/** The state machine, written without the specification's operators. */
export class ReferenceStore {
  readonly data = new Map<string, string>();
  private readonly sessions = new Map<Value, Session>();
  private opened = 0;

  /** Applies a log entry and returns the result of a write. Returns undefined for other entries and for stale requests. */
  apply(entry: Value): boolean | undefined {
    const [client, command] = [fieldOf(entry, 'client'), fieldOf(entry, 'cmd')];
    const type = fieldOf(command, 'type');
    if (type === 'end') this.end(fieldOf(command, 'unused'));
    else if (type === 'open') this.open(client, command);
    else if (client !== 0 && this.admit(client, command)) return this.write(command);
    return undefined;
  }

  private end(unused: Value): void {
    for (const [client, { idx }] of this.sessions) {
      if (asFunction(unused).get(client) === idx) this.sessions.delete(client);
    }
  }

  private open(client: Value, command: Value): void {
    const [last, nonce] = [this.sessions.get(client), fieldOf(command, 'idx') as number];
    if (last?.nonce === nonce) return;
    this.opened += 1;
    const number = fieldOf(command, 'value') === 'guest' ? -this.opened : (last?.number ?? 0) + 1;
    this.sessions.set(client, { number, idx: 0, nonce });
  }

  private admit(client: Value, command: Value): boolean {
    const [number, idx] = [fieldOf(command, 'session') as number, fieldOf(command, 'idx') as number];
    const last = this.sessions.get(client) ?? { number: 0, idx: 0, nonce: 0 };
    const isNew = number === last.number ? idx > last.idx : number > Math.max(0, last.number);
    if (isNew) this.sessions.set(client, { ...last, number, idx });
    return isNew;
  }

  private write(command: Value): boolean | undefined {
    const [type, key] = [fieldOf(command, 'type'), fieldOf(command, 'key') as string];
    if (type === 'delete') return this.data.delete(key);
    if (type !== 'put' && type !== 'cas') return undefined;
    if (type === 'cas' && asTuple(fieldOf(command, 'expected')).at(0) !== this.data.get(key)) return false;
    this.data.set(key, fieldOf(command, 'value') as string);
    return true;
  }
}

/** The data after applying a log. */
export function dataOf(entries: readonly Value[]): ReadonlyMap<string, string> {
  const store = new ReferenceStore();
  for (const entry of entries) store.apply(entry);
  return store.data;
}
