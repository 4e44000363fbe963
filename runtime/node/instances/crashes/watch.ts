/**
 * To charge an instance with a crash, we must know whose code was running. That is easy for a section, but a task goes
 * on in timers, promises and sockets. A `Watch` follows those with an async hook, so `current` is always the suspect
 * whose callback runs. An exit, an uncaught error or the growth of the heap is then attributed to it.
 *
 * Only direct evidence counts, so a kill charges nobody. The hook slows every promise of the process, so it is on only
 * while a suspect is watched. The heap and the hook belong to the whole process, and so does the state of this module.
 */
import { AsyncResource, createHook, executionAsyncResource } from 'node:async_hooks';
import type { AsyncHook } from 'node:async_hooks';
import { getHeapSpaceStatistics, getHeapStatistics } from 'node:v8';
import { flaggedHeapBytes } from '../../../heap-limit.ts';
import type { CrashCause, CrashLogThread } from './thread.ts';

/** V8 also gives up on a single array of about a gigabyte, however large the heap is. */
const mostAllowedBytes = 768e6;
/** The heap is filling once this part of the room that it had is gone. */
const fillingPart = 0.6;
/** A host that handles an uncaught error may take this long to shut down. */
const shutdownMilliseconds = 30_000;

const watches = new Set<Watch>();
/** The timers, promises and sockets that descend from a task of a suspect. */
const owners = new WeakMap<object, Watch>();
/** The stack of earlier values of `current`, for callbacks that nest. */
const outer: (Watch | undefined)[] = [];
/** The suspect whose code is running now, if any. */
let current: Watch | undefined;
let hook: AsyncHook | undefined;
/**
 * In bytes: the limit, the old generation when the first watch began, and the whole heap when `current` last changed.
 */
let heap = { limit: 0, atFirst: 0, atEntry: 0 };
/** The suspects that are charged with `leak` or `crowd` at the moment. */
let leaking: readonly Watch[] = [];
/** The last uncaught error. Its `watch` is undefined if no suspect has thrown it. */
let uncaught: { readonly watch: Watch | undefined; readonly time: number } | undefined;

/** Attributes running code to one stay of a suspect. */
export class Watch {
  readonly id: string;
  readonly thread: CrashLogThread;
  /**
   * The bytes that its callbacks have allocated. This includes garbage, but never exceeds the growth of the old
   * generation.
   */
  allocatedBytes = 0;

  constructor(id: string, thread: CrashLogThread) {
    this.id = id;
    this.thread = thread;
    if (watches.size === 0) begin();
    watches.add(this);
  }

  /** Attributes synchronous work to the instance. */
  run<Result>(work: () => Result): Result {
    enter(this);
    try {
      return work();
    } finally {
      leave();
    }
  }

  /** Like `run`, and also attributes all callbacks that descend from the work. */
  follow<Result>(work: () => Result): Result {
    if (!watches.has(this)) return work();
    hook ??= createHook({ init: inherit, before: () => enter(ownerNow()), after: leave }).enable();
    const scope = new AsyncResource('mpcal-ts');
    owners.set(scope, this);
    return scope.runInAsyncScope(work);
  }

  end(): void {
    if (!watches.delete(this)) return;
    if (leaking.includes(this)) chargeWithLeak([]);
    if (watches.size > 0) return;
    switchTo(undefined);
    outer.length = 0;
    hook?.disable();
    hook = undefined;
    process.off('exit', onExit).off('uncaughtExceptionMonitor', onUncaught);
  }
}

/**
 * Called when the process or a node ends. Charges the suspect that has recently left an error uncaught, and returns
 * true if there is one.
 */
export function chargeWithUncaught(): boolean {
  if (uncaught === undefined || performance.now() > uncaught.time + shutdownMilliseconds) return false;
  uncaught.watch?.thread.storeCharges([[uncaught.watch.id, 'uncaught']]);
  return uncaught.watch !== undefined;
}

function begin(): void {
  const limits = [getHeapStatistics().heap_size_limit, flaggedHeapBytes() ?? 0, process.constrainedMemory()];
  heap = { limit: Math.min(...limits.filter((bytes) => bytes > 0)), atFirst: heapUse().old, atEntry: 0 };
  process.on('exit', onExit).on('uncaughtExceptionMonitor', onUncaught);
}

function ownerNow(): Watch | undefined {
  const owner = owners.get(executionAsyncResource());
  return owner !== undefined && watches.has(owner) ? owner : undefined;
}

/**
 * Gives a new async resource the owner of its creator. Signal handlers are exempt: a library that a task loads may
 * handle the signals of the whole process.
 */
function inherit(_id: number, type: string, _trigger: number, resource: object): void {
  const owner = ownerNow();
  if (owner !== undefined && type !== 'SIGNALWRAP') owners.set(resource, owner);
}

function onUncaught(): void {
  uncaught = { watch: current ?? ownerNow(), time: performance.now() };
}

function onExit(): void {
  const watch = current ?? ownerNow();
  if (!chargeWithUncaught()) watch?.thread.storeCharges([[watch.id, 'exit']]);
}

function enter(watch: Watch | undefined): void {
  outer.push(current);
  switchTo(watch !== undefined && watches.has(watch) ? watch : undefined);
}

function leave(): void {
  switchTo(outer.pop());
}

/**
 * Changes `current`. It adds the growth of the heap to the last suspect's account, and tells the thread about the next.
 */
function switchTo(next: Watch | undefined): void {
  if (next === current) return;
  const last = current;
  const { used, old } = heapUse();
  current = next;
  if (last !== undefined) {
    last.thread.leave();
    const grown = Math.max(0, old - heap.atFirst);
    last.allocatedBytes = Math.min(grown, last.allocatedBytes + Math.max(0, used - heap.atEntry));
    chargeWithLeak(grown > fillingPart * (heap.limit - heap.atFirst) ? allocatorsOf(grown) : []);
  }
  heap.atEntry = used;
  next?.thread.enter(next.id, Math.min(mostAllowedBytes, Math.max((heap.limit - used) / 2, heap.limit / 4)));
}

/** The bytes in use: in the whole heap, and in the old generation. */
function heapUse(): { readonly used: number; readonly old: number } {
  let used = 0;
  let old = 0;
  for (const { space_name: name, space_used_size: bytes } of getHeapSpaceStatistics()) {
    used += bytes;
    if (!name.startsWith('new_')) old += bytes;
  }
  return { used, old };
}

/**
 * The fewest suspects without which the heap could not have grown by `bytes`. V8 does not say who keeps memory, so we
 * go by who has allocated it.
 */
function allocatorsOf(bytes: number): Watch[] {
  let rest = 0;
  for (const { allocatedBytes } of watches) rest += allocatedBytes;
  if (rest < bytes / 3) return [];
  const largest = [...watches].sort((a, b) => b.allocatedBytes - a.allocatedBytes);
  return largest.slice(
    0,
    1 + largest.findIndex(({ allocatedBytes }) => (rest -= allocatedBytes) < bytes / 6),
  );
}

/** Replaces the charges of leaking, if the set of suspects has changed. */
function chargeWithLeak(found: readonly Watch[]): void {
  if (found.length === leaking.length && new Set([...found, ...leaking]).size === found.length) return;
  const threads = new Set([...found, ...leaking].map(({ thread }) => thread));
  const cause: CrashCause = found.length === 1 ? 'leak' : 'crowd';
  leaking = found;
  for (const thread of threads)
    thread.storeCharges(found.filter((watch) => watch.thread === thread).map(({ id }) => [id, cause]));
}
