import { describe, expect, it } from 'vitest';
import { Search, search, supervise } from '../../../checker/search/index.ts';
import type { TimedProgress } from '../../../checker/search/index.ts';
import { lattice, toyModel } from '../toy-models.ts';

/** A clock that advances by `step` milliseconds on every read. */
const clock = (step: number) => {
  let time = 0;
  return () => (time += step);
};
const pause = (): Promise<void> => Promise.resolve();

describe('a supervised search', () => {
  it.each([
    [0, 1],
    [500, 5],
  ])('a save that takes %i ms is repeated after %i s', async (cost, seconds) => {
    let time = 0;
    const savedAt: number[] = [];
    const save = (): Promise<void> => {
      savedAt.push(time);
      time += cost;
      return Promise.resolve();
    };
    const slow = (): Promise<void> => Promise.resolve(void (time += 100));
    await supervise(
      new Search(toyModel(lattice(5, 6))),
      { now: () => (time += 20), pause: slow },
      { intervalSeconds: 1, save },
    );
    const [first = 0, second = 0] = savedAt;
    expect(second - first).toBeGreaterThanOrEqual(seconds * 1000);
    expect(second - first).toBeLessThan(seconds * 1000 + 2000);
  });

  it('reports progress at every interval', async () => {
    const reports: TimedProgress[] = [];
    const outcome = await supervise(new Search(toyModel(lattice(4, 5))), {
      now: clock(30),
      pause,
      progressIntervalMilliseconds: 100,
      onProgress: (progress) => reports.push(progress),
    });
    expect(outcome).toEqual(search(toyModel(lattice(4, 5))));
    expect(reports.length).toBeGreaterThan(2);
    for (const [index, report] of reports.slice(1).entries()) {
      expect(report.generated).toBeGreaterThan(reports[index]?.generated ?? Infinity);
      expect(report.elapsedMilliseconds - (reports[index]?.elapsedMilliseconds ?? 0)).toBeGreaterThanOrEqual(
        100,
      );
      expect(report.generatedPerSecond).toBeGreaterThan(0);
    }
  });

  it('estimates the time remaining from the recent rate', async () => {
    const reports: TimedProgress[] = [];
    await supervise(new Search(toyModel(lattice(5, 6))), {
      now: clock(25),
      pause,
      progressIntervalMilliseconds: 50,
      onProgress: (progress) => reports.push(progress),
    });
    const told = reports.filter(({ secondsLeft }) => secondsLeft !== undefined);
    expect(reports[0]?.secondsLeft).toBeUndefined();
    expect(told.length).toBeGreaterThan(10);
    const end = (reports.at(-1)?.elapsedMilliseconds ?? 0) / 1000;
    for (const { secondsLeft = 0, elapsedMilliseconds } of told) {
      const left = end - elapsedMilliseconds / 1000;
      expect(Math.abs(secondsLeft - left)).toBeLessThan(1 + 0.3 * left);
    }
  });

  it('stops on request with an incomplete verdict', async () => {
    let pauses = 0;
    const { verdict, statistics } = await supervise(new Search(toyModel(lattice(4, 9))), {
      now: clock(30),
      pause,
      stopIsRequested: () => ++pauses === 3,
    });
    expect(verdict).toMatchObject({ kind: 'incomplete', reason: 'stopped' });
    expect(statistics.distinct).toBeLessThan(10_000);
  });

  it('can stop between two states that have many successors', async () => {
    const wide = {
      variables: ['x'],
      initial: [[0]],
      steps: [
        {
          label: 'jump',
          next: ([x = 0]: readonly number[]) =>
            Array.from({ length: 1000 }, (_, i) => [(x * 1000 + i) % 50_000]),
        },
      ],
    };
    const { statistics } = await supervise(new Search(toyModel(wide)), {
      now: clock(30),
      pause,
      stopIsRequested: () => true,
    });
    expect(statistics.generated).toBe(1001);
  });
});
