import { describe, expect, it } from 'vitest';
import { mostFeedRequests, mostQueuedWeight } from '../../../systems/raftkvs/client/feed.ts';
import type { Watcher } from '../../../systems/raftkvs/client/feed.ts';
import type { Change, KeyRange } from '../../../systems/raftkvs/protocol/operations.ts';
import { retainedMegabytes } from '../../retained-memory.ts';
import { seededRandom } from '../../seeded-random.ts';
import { HistoryStub, isInRange } from './history-stub.ts';

const megabyte = 'x'.repeat(1024 * 1024);
const only = (key: string): KeyRange => ({ key, end: [] });
const nameOf = ({ revision, pair }: Change): string => `${revision} ${pair.key}`;

/** A consumer. While it is eager, it takes all that arrives. */
class Reader {
  readonly seen: string[] = [];
  readonly range: KeyRange;
  readonly start: number;
  readonly watcher: Watcher;
  isEager: boolean;
  error: unknown = undefined;

  constructor(stub: HistoryStub, range: KeyRange, start: number, isEager = true) {
    this.range = range;
    this.start = start;
    this.isEager = isEager;
    this.watcher = stub.feed.watch(
      range,
      start,
      { revision: stub.revision, first: stub.oldest },
      () => this.isEager && this.drain(),
    );
    if (isEager) this.drain();
  }

  take(last?: number): boolean {
    try {
      const changes = this.watcher.take(last);
      this.seen.push(...(changes ?? []).map(nameOf));
      return changes !== undefined;
    } catch (error) {
      this.error = error;
      return false;
    }
  }

  drain(): void {
    this.isEager = true;
    while (this.take());
  }

  /** The changes that it should have up to a revision. */
  expected({ log }: HistoryStub, last = Infinity): string[] {
    const isDue = ({ revision }: Change): boolean => revision >= this.start && revision <= last;
    return log.filter((change) => isDue(change) && isInRange(change.pair.key, this.range)).map(nameOf);
  }
}

async function readersOf(stub: HistoryStub, keys: readonly string[], isEager = true): Promise<Reader[]> {
  const { revision } = await stub.feed.history();
  const readers = keys.map((key) => new Reader(stub, only(key), revision + 1, isEager));
  await stub.settle();
  return readers;
}

const numbered = (count: number): string[] => Array.from({ length: count }, (_, n) => `key/${n}`);

describe('a feed', () => {
  it('gives each watcher every change once and in order, whenever messages arrive', async () => {
    for (let seed = 1; seed <= 24; seed++) {
      const random = seededRandom(seed);
      const below = (bound: number): number => Math.floor(random() * bound);
      const newKey = (): string => `${'abcdef'[below(6)]}${'xyz'.slice(below(4))}`;
      const stub = new HistoryStub();
      stub.span = 1 + below(20);
      const value = seed % 2 === 0 ? megabyte : '';
      const trims = seed % 3 === 0;
      const readers: Reader[] = [];
      const check = (reader: Reader): void =>
        expect(reader.seen, `seed ${seed}`).toEqual(reader.expected(stub, reader.watcher.position));
      for (let step = 0; step < 500; step++) {
        const choice = below(100);
        const reader = readers[below(readers.length)];
        const request = [...stub.requests][below(stub.requests.size)];
        if (choice < 20) stub.write([...new Set([newKey(), newKey(), newKey()].slice(below(3)))], value);
        else if (choice < 28) {
          const key = newKey();
          const end = newKey();
          const range = below(2) === 0 ? only(key) : { key, end: [end > key ? end : ''] };
          const { revision, first } = await stub.feed.history();
          const start = below(2) === 0 ? revision + 1 : first + below(revision + 5 - first);
          readers.push(new Reader(stub, range, start, below(2) === 0));
        } else if (choice < 31 && reader !== undefined) {
          check(reader);
          readers.splice(readers.indexOf(reader), 1)[0]?.watcher.close();
        } else if (choice < 40) reader?.take(reader.watcher.position + 1);
        else if (choice < 42) stub.feed.hurry((await stub.feed.history()).revision, () => undefined)();
        else if (choice < 43 && trims) stub.oldest += below(stub.revision + 2 - stub.oldest);
        else if (request !== undefined) stub.advance(request, below(10) === 0);
        if (below(2) === 0) await new Promise(setImmediate);
        expect(stub.requests.size).toBeLessThanOrEqual(mostFeedRequests);
      }
      for (const reader of readers) reader.drain();
      await stub.settle();
      for (const reader of readers) {
        check(reader);
        if (reader.error === undefined) expect(reader.seen, `seed ${seed}`).toEqual(reader.expected(stub));
        else expect([trims, reader.watcher.position + 1 < stub.oldest], `seed ${seed}`).toEqual([true, true]);
        reader.watcher.close();
      }
      await stub.settle();
      expect(stub.requests.size).toBe(0);
    }
  });

  it('serves thousands of watchers with a few requests, also when they start in the past', async () => {
    const stub = new HistoryStub();
    const keys = numbered(2_000);
    for (const key of keys) stub.write([key]);
    await stub.feed.history();
    const readers = keys.map((key, n) => new Reader(stub, only(key), n + 1));
    await stub.settle();
    stub.write(keys);
    await stub.settle();
    expect(readers.map(({ seen }) => seen)).toEqual(keys.map((key, n) => [`${n + 2} ${key}`, `2002 ${key}`]));
    expect(stub.sent).toBeLessThan(20);
  });

  it('narrows a poll when its watchers have gone', async () => {
    const stub = new HistoryStub();
    const readers = await readersOf(stub, [...'abcdefghijkl']);
    for (const { watcher } of readers.slice(0, -1)) watcher.close();
    stub.write(['l']);
    await stub.settle();
    expect([...stub.requests].map(({ range }) => range)).toEqual([only('l')]);
  });

  it('sends short bounds for long keys', async () => {
    const stub = new HistoryStub();
    const [reader] = await readersOf(stub, [`${megabyte}a`]);
    expect(JSON.stringify([...stub.requests][0]?.range).length).toBeLessThan(3_000);
    stub.write([`${megabyte}a`, `${megabyte}b`]);
    await stub.settle();
    expect(reader?.seen.map((name) => name.at(-1))).toEqual(['a']);
  });

  it('keeps a quiet watcher while the history moves on, and others come or hurry', async () => {
    const stub = new HistoryStub();
    const [quiet] = await readersOf(stub, ['quiet']);
    for (let n = 0; n < 9; n++) stub.write(['busy']);
    stub.oldest = stub.revision;
    await readersOf(stub, [...'abcdefghijkl']);
    stub.feed.hurry(stub.revision, () => undefined);
    await stub.settle();
    stub.write(['quiet']);
    await stub.settle();
    expect(quiet).toMatchObject({ seen: ['11 quiet'], error: undefined });
  });

  it('ends only the watchers whose own keys a large delete has touched', async () => {
    const stub = new HistoryStub();
    const keys = numbered(200);
    const readers = await readersOf(stub, keys);
    stub.oldest = 3;
    stub.swept = 'key/77';
    stub.write(['key/77']);
    await stub.settle();
    stub.write(keys);
    await stub.settle();
    expect(readers.flatMap(({ range, error }) => (error === undefined ? [] : range.key))).toEqual(['key/77']);
    expect(readers.filter(({ seen }) => seen.length === 1)).toHaveLength(199);
    expect(stub.sent).toBeLessThan(60);
  });

  it('asks for previous pairs only once a watcher needs them', async () => {
    const stub = new HistoryStub();
    const leanAfter = async (needsPrevious: boolean): Promise<boolean[]> => {
      stub.feed.watch(only('a'), 2, { revision: 1, first: 1 }, () => undefined, needsPrevious);
      await stub.settle();
      return [...stub.requests].map(({ isLean }) => isLean);
    };
    expect([await leanAfter(false), await leanAfter(true)]).toEqual([[true], [true, false]]);
  });

  it('bounds the memory of thousands of slow watchers, which catch up or fall off later', async () => {
    const stub = new HistoryStub();
    const keys = numbered(100);
    stub.span = 1;
    stub.receive = (value) => Buffer.from(value).toString();
    const slow = await readersOf(stub, Array.from({ length: 30 }, () => keys).flat(), false);
    const [fast] = await readersOf(stub, ['key/99']);
    const before = retainedMegabytes();
    for (const key of keys) {
      stub.write([key], megabyte.slice(100_000));
      await stub.settle();
    }
    expect(retainedMegabytes() - before).toBeLessThan((1.5 * mostQueuedWeight) / 2 ** 20);
    expect(fast?.seen).toEqual(['101 key/99']);
    stub.oldest = 52;
    for (const reader of slow) reader.drain();
    await stub.settle();
    const outcomes = slow.map(({ seen, error }) => (error === undefined ? seen.join() : error));
    const compacted = expect.objectContaining({ code: 'RAFTKVS_COMPACTED', first: 52 }) as unknown;
    expect(outcomes.slice(0, 100)).toEqual(keys.map((key, n) => (n < 50 ? compacted : `${n + 2} ${key}`)));
  });
});
