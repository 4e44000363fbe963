/**
 * The one rule for "levels off". It sees only numbers: the readings of one measure, one after each turnover.
 *
 * Healthy measures are seldom flat. A log grows until its snapshot, and a directory until its compaction. So the rule
 * fits no line. It skips the first quarter of the run, in which caches fill, and compares the second with the last. A
 * measure grows if even its lowest late reading exceeds its highest early one.
 *
 * A sawtooth therefore passes if its teeth are shorter than three quarters of the run. A leak fails if it adds more than
 * a tooth and the resolution in a quarter of the run, so longer runs find smaller leaks.
 */

export type Measure = 'disk' | 'heap' | 'handles' | 'timers' | 'rows';

/** The rise that says nothing, because a healthy process shows it too. Sizes are in bytes. */
const resolutions: Readonly<Record<Measure, number>> = {
  // LevelDB discards nothing until it has four tables of 4 MiB. Smaller leaks show in the rows.
  disk: 16 * 2 ** 20,
  // V8 goes on compiling, and collecting feedback, for long.
  heap: 256 * 2 ** 10,
  handles: 2,
  timers: 2,
  rows: 2,
};

/** The rise from the second quarter of the readings to the last. It is negative if they overlap. */
export function riseOf(readings: readonly number[]): number {
  const quarter = Math.floor(readings.length / 4);
  if (quarter === 0) throw new RangeError(`${readings.length} readings are too few to judge.`);
  const early = readings.slice(quarter, 2 * quarter);
  const late = readings.slice(-quarter);
  return Math.min(...late) - Math.max(...early);
}

export function levelsOff(measure: Measure, readings: readonly number[]): boolean {
  return riseOf(readings) <= resolutions[measure];
}
