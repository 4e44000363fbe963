import { beforeEach, describe, expect, it } from 'vitest';
import type { ModelTestOptions } from '../../../checker/index.ts';
import { testAgainstModel } from '../../../checker/index.ts';
import { stopTheClock } from '../../waiting.ts';
import { mismatchOf, queueSpec, specWith } from './specs.ts';

// Shortening a path has a budget of time.
beforeEach(() => void stopTheClock());

/** A ring buffer. Its indices are state that the spec lacks. */
class Ring {
  protected readonly slots = [0, 0, 0];
  protected first = 0;
  protected size = 0;

  push(item: number): void {
    this.slots[(this.first + this.size++) % 3] = item;
  }

  pop(): void {
    this.first = (this.first + 1) % 3;
    this.size -= 1;
  }

  items(): readonly (number | undefined)[] {
    return Array.from({ length: this.size }, (_, index) => this.slots[(this.first + index) % 3]);
  }
}

const defects: Readonly<Record<string, typeof Ring>> = {
  'pops the newest item': class extends Ring {
    override pop(): void {
      this.size -= 1;
    }
  },
  'drops a repeated item': class extends Ring {
    override push(item: number): void {
      if (this.items().at(-1) !== item) super.push(item);
    }
  },
  'does not wrap around': class extends Ring {
    override push(item: number): void {
      this.slots[this.first + this.size++] = item;
    }
  },
  'throws when it pops from a full queue': class extends Ring {
    override pop(): void {
      if (this.size === 3) throw new RangeError('full');
      super.pop();
    }
  },
  'keeps a stale item': class extends Ring {
    override push(item: number): void {
      super.push(Math.max(item, this.slots[(this.first + this.size) % 3] ?? 0));
    }
  },
};

function optionsFor(Program: typeof Ring): ModelTestOptions<Ring> {
  return {
    spec: specWith(queueSpec),
    start: () => new Program(),
    actions: { Push: (ring, { item }) => ring.push(item), Pop: (ring) => ring.pop() },
    observe: (ring) => ({ items: ring.items() }),
    shortenMilliseconds: 60_000,
  };
}

/** An oracle without the checker. 0 is a pop. A path that the spec does not allow does not fail. */
function fails(Program: typeof Ring, path: readonly number[]): boolean {
  const ring = new Program();
  const items: number[] = [];
  for (const item of path) {
    if (items.length === (item === 0 ? 0 : 3)) return false;
    if (item === 0) items.shift();
    else items.push(item);
    try {
      if (item === 0) ring.pop();
      else ring.push(item);
    } catch {
      return true;
    }
    if (ring.items().join() !== items.join()) return true;
  }
  return false;
}

function allPaths(length: number): readonly (readonly number[])[] {
  return length === 0
    ? [[]]
    : allPaths(length - 1).flatMap((path) => [0, 1, 2].map((item) => [...path, item]));
}

describe.each([
  ['a cover', {}],
  ['walks', { walks: 20, seed: 7 }],
])('the failing path of %s is a shortest one', (_, mode) => {
  it.each(Object.entries(defects))('for a queue that %s', async (_, Program) => {
    const { path, isShortest } = await mismatchOf(testAgainstModel({ ...optionsFor(Program), ...mode }));
    const items = path.map(({ args }) => Number(args['item'] ?? 0));
    expect(isShortest).toBe(true);
    expect(fails(Program, items)).toBe(true);
    expect(allPaths(items.length - 1).filter((shorter) => fails(Program, shorter))).toEqual([]);
  });
});

it('the correct queue passes, with every transition in one path', async () => {
  const report = await testAgainstModel({ ...optionsFor(Ring), maxSteps: 100 });
  expect(report).toMatchObject({ coverage: 'complete', covered: 28, total: 28, paths: 1 });
  expect(report.actions).toEqual({ Push: { covered: 14, total: 14 }, Pop: { covered: 14, total: 14 } });
});

it('a path that was not proven shortest says so, and walks give their seed', async () => {
  const options = optionsFor(defects['does not wrap around'] ?? Ring);
  const error = await mismatchOf(testAgainstModel({ ...options, walks: 9, seed: 3, shortenMilliseconds: 0 }));
  expect(error.isShortest).toBe(false);
  expect(error.message).toMatch(/The time ran out, so a shorter path may fail too[^]*seed\s3\./);
});

it('a failure that does not repeat is not called shortest', async () => {
  let pops = 0;
  class Flaky extends Ring {
    override pop(): void {
      if ((pops += 1) !== 2) super.pop();
    }
  }
  const error = await mismatchOf(testAgainstModel({ ...optionsFor(Flaky), maxSteps: 6 }));
  expect(error.isShortest).toBe(false);
  expect(error.message).toContain('The same steps gave different results');
});
