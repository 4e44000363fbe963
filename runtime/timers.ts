/** The kernel's clock or the network's. */
interface TimerSource {
  setTimer(delayMilliseconds: number, action: () => void): { cancel(): void };
}

/** Node's timers treat a longer delay as one millisecond. */
const longestDelayMilliseconds = 2 ** 31 - 1;

/** Sets a timer with a delay of any length. A delay of `Infinity` never fires. */
export function setLongTimer(
  clock: TimerSource,
  delayMilliseconds: number,
  action: () => void,
): { cancel(): void } {
  if (delayMilliseconds <= longestDelayMilliseconds) return clock.setTimer(delayMilliseconds, action);
  const rest = delayMilliseconds - longestDelayMilliseconds;
  let timer = clock.setTimer(longestDelayMilliseconds, () => {
    timer = setLongTimer(clock, rest, action);
  });
  return { cancel: () => timer.cancel() };
}
