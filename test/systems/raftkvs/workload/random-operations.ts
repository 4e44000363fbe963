import { plainPut, wholeRange } from '../../../../systems/raftkvs/protocol/operations.ts';
import type {
  Comparison,
  KeyOperation,
  KeyRange,
  Operation,
} from '../../../../systems/raftkvs/protocol/operations.ts';
import type { Random } from '../../../seeded-random.ts';

export const allKeys: KeyRange = { key: 'k/', end: ['k0'] };

const keys = ['k/a', 'k/b', 'k/c', 'k/d'];

/** Operations on a few keys, so that they conflict. Every value is unique, so it names its write. */
export class RandomOperations {
  private readonly latest: () => number;
  private readonly random: Random;
  private values = 0;

  /** @param latest Returns the latest revision that any caller has seen. */
  constructor(random: Random, latest: () => number) {
    this.latest = latest;
    this.random = random;
  }

  pick<T>(choices: readonly T[]): T {
    return choices[Math.floor(this.random() * choices.length)] as T;
  }

  /** A revision that is often current, and sometimes beyond the history. */
  recentRevision(): number {
    return Math.max(1, this.latest() + 1 - Math.floor(16 * this.random() ** 2));
  }

  range(): KeyRange {
    const key = this.pick(keys);
    return this.pick([allKeys, { key, end: [] }, { key, end: ['k/e'] }, { key: 'k/c', end: ['k0'] }]);
  }

  put(lease = '', key = this.pick(keys)): KeyOperation {
    return { ...plainPut(key, `v${(this.values += 1)}`, lease), withPairs: this.random() < 0.3 };
  }

  /** Writes `count` keys at one revision. */
  bulk(count: number, lease = ''): Operation {
    const success = Array.from({ length: count }, (_, index) => this.put(lease, `k/z${index}`));
    return { op: 'txn', compare: [], success, failure: [] };
  }

  next(): Operation {
    const dice = this.random();
    if (dice < 0.3) return this.put();
    if (dice < 0.6) return this.transaction();
    if (dice < 0.7) return { op: 'delete', ...this.range(), withPairs: this.random() < 0.5 };
    if (dice < 0.85) return this.read();
    if (dice < 0.98) return { ...wholeRange(this.range()), revision: this.recentRevision() };
    return { op: 'compact', revision: this.recentRevision() };
  }

  private read(): KeyOperation {
    return this.random() < 0.5 ? { op: 'get', key: this.pick(keys) } : wholeRange(this.range());
  }

  /** No key is written twice, which etcd forbids. */
  private transaction(): Operation {
    const list = (): KeyOperation[] =>
      keys.flatMap((key): KeyOperation[] => {
        const dice = this.random();
        if (dice < 0.45)
          return [dice < 0.35 ? this.put('', key) : { op: 'delete', key, end: [], withPairs: true }];
        return dice < 0.6 ? [this.read()] : [];
      });
    const test = this.pick([
      { field: 'modified', relation: '<', operand: this.recentRevision() },
      { field: 'created', relation: '=', operand: 0 },
      { field: 'version', relation: '>', operand: 1 },
      { field: 'lease', relation: '=', operand: '' },
    ] as const);
    const compare: Comparison[] = [{ ...this.range(), ...test }];
    return { op: 'txn', compare, success: list(), failure: this.random() < 0.5 ? list() : [] };
  }
}
