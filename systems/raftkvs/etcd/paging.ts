/** Answers a Range call of any size, in any order. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { isRefusal, mostPagePairs, readPagesWithRetries, sizeOfPairs } from '../client/pager.ts';
import type { Result, ResultOf, StoredPair } from '../protocol/operations.ts';
import { RangeResponse, sortTargets } from './messages.ts';
import type { RangeRequest } from './messages.ts';
import { orderOf, rangeOperation, rangeResponse, shown, sortsLate } from './ranges.ts';
import type { Range } from './ranges.ts';
import { readWithRoom } from './results.ts';
import { accepted } from './service.ts';
import type { Backend, Call, Reply } from './service.ts';
import { checked, ownError, Status } from './statuses.ts';

type Page = ResultOf<'pairs'>;

/** JSON translates each part of a response in one piece, which takes several times its size on the heap. */
const partBytes = 256 * 1024;

export async function readRange(
  backend: Backend,
  request: RangeRequest,
  call: Call,
): Promise<Reply<RangeResponse>> {
  const operation = checked(rangeOperation(request));
  const respond = (result: Result) => rangeResponse(request, result, backend.header(result.revision));
  if (operation.op === 'get' || operation.end.length === 0 || operation.shows === 'count')
    return respond(await readWithRoom(call, () => backend.execute(operation)));
  const isLate = sortsLate(request);
  if (operation.order === 'key' && operation.filters.length === 0 && !isLate)
    return await readInKeyOrder(backend, operation, call);
  // The leader sorts a small range, so that the waiters of a lock do not each fetch all the others.
  const { count } = accepted<'pairs'>(await backend.execute({ ...operation, shows: 'count' }));
  const result =
    count <= mostPagePairs ? await readWithRoom(call, () => backend.execute(operation)) : undefined;
  if (result !== undefined && !isRefusal(result, 'too large')) return respond(result);
  return await readAndSort(backend, request, operation, call);
}

async function readInKeyOrder(backend: Backend, range: Range, call: Call): Promise<Buffer[]> {
  const parts: Buffer[] = [];
  const discard = (): void => parts.splice(0).forEach((part) => call.claim.adjust(-part.length));
  const { revision, count, more } = await readAll(backend, range, call, discard, (kvs) =>
    parts.push(encoded(kvs, sizeOfPairs(kvs), call)),
  );
  return [
    RangeResponse.encode({ header: backend.header(revision) }),
    ...parts,
    RangeResponse.encode({ more, count }),
  ];
}

async function readAndSort(
  backend: Backend,
  request: RangeRequest,
  range: Range,
  call: Call,
): Promise<Buffer[]> {
  const isLate = sortsLate(request);
  const order = isLate ? (sortTargets[request.sortTarget] ?? 'key') : range.order;
  const limit = request.limit > 0 ? request.limit : Infinity;
  const passes = (pair: StoredPair): boolean =>
    range.filters.every(({ field, relation, operand }) =>
      relation === '<' ? pair[field] < operand : pair[field] > operand,
    );
  // Merging two sorted runs takes linear time, so no step is long. Pairs that tie stay in the order of their keys.
  const runs: StoredPair[][] = [];
  const best = (pairs: StoredPair[]): StoredPair[] => {
    const dropped = pairs.sort(orderOf(order, range.isDescending)).splice(limit);
    call.claim.adjust(-sizeOfPairs(dropped));
    return pairs;
  };
  let passed = 0;
  const discard = (): void => {
    for (const run of runs.splice(0)) call.claim.adjust(-sizeOfPairs(run));
    passed = 0;
  };
  const shows = order === 'value' ? 'pairs' : range.shows;
  const plain: Range = {
    ...range,
    order: 'key',
    isDescending: false,
    filters: [],
    shows,
    limit: isLate ? range.limit : 0,
  };
  const { revision, count } = await readAll(backend, plain, call, discard, (pairs) => {
    let run = pairs.filter(passes);
    passed += run.length;
    call.claim.adjust(sizeOfPairs(run) - sizeOfPairs(pairs));
    run = best(run);
    while ((runs.at(-1)?.length ?? Infinity) <= run.length)
      run = best((runs.pop() as StoredPair[]).concat(run));
    runs.push(run);
  });
  const rest = runs
    .splice(0)
    .reduceRight((later, earlier) => best(earlier.concat(later)))
    .reverse();
  const parts = [RangeResponse.encode({ header: backend.header(revision) })];
  while (rest.length > 0 && !call.isOver) {
    const pairs = popPart(rest);
    parts.push(encoded(shown(request, pairs), sizeOfPairs(pairs), call));
    await nextTurn();
  }
  return [...parts, RangeResponse.encode({ more: passed > limit, count })];
}

/** Reads a range that is in key order and has no filters. Returns the first page's revision and count. */
async function readAll(
  backend: Backend,
  range: Range,
  call: Call,
  discard: () => void,
  take: (pairs: readonly StoredPair[]) => void,
): Promise<Omit<Page, 'pairs'>> {
  const execute = (page: Range): Promise<Result> => {
    if (call.isOver) throw new Status('CANCELLED', 'context canceled');
    return readWithRoom(call, () => backend.execute(page));
  };
  const result = await readPagesWithRetries(execute, range, take, discard);
  // The caller has named no revision, so etcd's error about one would mislead it.
  if (isRefusal(result, 'compacted') && range.revision === 0)
    throw ownError('UNAVAILABLE', 'the history was compacted while this range was read; try again');
  return accepted<'pairs'>(result);
}

/** Removes the pairs of one part from the end of a list. */
function popPart(rest: StoredPair[]): StoredPair[] {
  const pairs: StoredPair[] = [];
  for (let bytes = 0; bytes < partBytes && rest.length > 0;) {
    const pair = rest.pop() as StoredPair;
    pairs.push(pair);
    bytes += sizeOfPairs([pair]);
  }
  return pairs;
}

/** The part takes the place of pairs that were counted as `countedBytes`. */
function encoded(kvs: readonly StoredPair[], countedBytes: number, call: Call): Buffer {
  const part = RangeResponse.encode({ kvs });
  call.claim.adjust(part.length - countedBytes);
  return part;
}
