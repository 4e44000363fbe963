import type { Value } from '../../runtime/tla/index.ts';
import { decodeValue, encodeValue, makeTupleFrom, TlaTuple } from '../../runtime/tla/index.ts';
import type { State } from '../model/index.ts';

/**
 * Encodes states for a disk or another thread. Neighbours in a queue share most of their values, so only the slots that
 * differ from the previous state are written. Decoded states share the rest.
 *
 * The result is one encoded tuple. It starts with the number of slots. Each state adds its number of changed slots,
 * then the index and value of each.
 * @throws TlaCodecError if a value has no encoding, such as an unnamed infinite set
 */
export function encodeStates(states: readonly State[]): Uint8Array {
  const slotCount = states[0]?.length ?? 0;
  const flat: Value[] = [slotCount];
  let before: State = [];
  for (const state of states) {
    const countAt = flat.push(0) - 1;
    let differing = 0;
    for (let slot = 0; slot < slotCount; slot++) {
      const value = state[slot] as Value;
      if (value === before[slot]) continue;
      flat.push(slot, value);
      differing++;
    }
    flat[countAt] = differing;
    before = state;
  }
  return encodeValue(makeTupleFrom(flat));
}

/** The inverse of `encodeStates`. It trusts the bytes to hold `count` states. */
export function decodeStates(bytes: Uint8Array, count: number): State[] {
  const tuple = decodeValue(bytes);
  if (!(tuple instanceof TlaTuple)) throw new Error('no encoded states');
  const flat = tuple.toArray();
  let at = 1;
  let before: Value[] = [];
  const states: State[] = [];
  for (let i = 0; i < count; i++) {
    const state = before.slice();
    const differing = flat[at++] as number;
    for (let change = 0; change < differing; change++, at += 2)
      state[flat[at] as number] = flat[at + 1] as Value;
    states.push(state);
    before = state;
  }
  return states;
}
