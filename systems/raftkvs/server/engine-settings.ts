import { getHeapStatistics, setFlagsFromString } from 'node:v8';

/** The garbage that may gather between two full collections. Each costs as much as the live data, so it grows with them. */
const leastGrowthPercent = 30;
/** Most of what a server loads stays, so collections then free little. */
const loadingGrowthPercent = 80;
/** Garbage may also fill a heap up to this size. */
const smallHeapBytes = 200 * 1024 * 1024;
const reviewMilliseconds = 250;
const isTunable = process.versions.v8.startsWith('11.3.');

/**
 * Makes V8 optimise a server's code sooner. A request passes through hundreds of small functions, which otherwise take
 * tens of thousands of requests to become fast. Later versions of V8 have a compiler tier for that, and not these flags.
 */
export function tuneEngine(): void {
  if (!isTunable) return;
  setFlagsFromString('--interrupt-budget=15000');
  // The kernel's loops see a dozen classes of resources. Beyond this count, each access searches a global cache.
  setFlagsFromString('--max-valid-polymorphic-map-count=16');
  // Few young objects survive, so waking other threads to collect them costs more than it saves.
  setFlagsFromString('--no-parallel-scavenge');
  setFlagsFromString('--semi-space-growth-factor=16');
}

/** V8 compiles much at a start, and again when the kind of load changes. Less inlining halves that work. */
export function limitInlining(): void {
  if (isTunable) setFlagsFromString('--max-inlined-bytecode-size-cumulative=200');
}

/** By default, V8 lets a heap grow to four times its live data. A server can afford that only while it has few. */
export function limitGarbage(): { loaded(): void } {
  let leastPercent = loadingGrowthPercent;
  /** 0 is V8's default. */
  let growthPercent = 0;
  const review = (): void => {
    const { used_heap_size: used } = getHeapStatistics();
    const wanted = (100 * (smallHeapBytes - used)) / used;
    const percent = wanted > 300 ? 0 : Math.max(leastPercent, 5 * Math.ceil(wanted / 5));
    if (percent === growthPercent) return;
    growthPercent = percent;
    setFlagsFromString(`--heap-growing-percent=${percent}`);
  };
  setInterval(review, reviewMilliseconds).unref();
  return { loaded: () => void (leastPercent = leastGrowthPercent) };
}
