/** The form in which the samples of earlier releases list their pairs. */
import type { Pair, RaftkvsStore, ReadOptions } from '../../../systems/raftkvs/index.ts';

/** Each character of a key or a value stands for one byte. */
export type Row = [
  key: string,
  value: string,
  created: number,
  modified: number,
  version: number,
  lease: string | null,
];

export function rowOf({ keyBytes, valueBytes, created, modified, version, lease }: Pair): Row {
  const text = (bytes: Uint8Array): string => Buffer.from(bytes).toString('latin1');
  return [text(keyBytes), text(valueBytes), created, modified, version, lease ?? null];
}

export async function rowsIn(store: RaftkvsStore, options?: ReadOptions): Promise<Row[]> {
  return (await store.read({ prefix: '' }, options)).pairs.map(rowOf);
}
