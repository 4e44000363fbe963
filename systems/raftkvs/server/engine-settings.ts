import { getHeapStatistics, setFlagsFromString } from 'node:v8';

/** The garbage that may gather between two full collections. Each costs as much as the live data, so it grows with them. */
const leastGrowthPercent = 30;
/** Most of what a server loads stays, so collections then free little. */
const loadingGrowthPercent = 80;
/** Garbage may also fill a heap up to this size. */
const smallHeapBytes = 200 * 1024 * 1024;
const reviewMilliseconds = 250;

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
