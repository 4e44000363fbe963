import { Random } from '../../../checker/model/index.ts';

/** The seeded choices from which a random program is drawn. */
export class Dice {
  private readonly random: Random;

  constructor(seed: number) {
    this.random = new Random(seed);
  }

  chance(some: number, all: number): boolean {
    return this.random.below(all) < some;
  }

  pick<Item>(items: readonly Item[]): Item {
    return items[this.random.below(items.length)] as Item;
  }

  /** Makes from `least` to `most` items, which are numbered from 1. */
  several<Item>(least: number, most: number, make: (number: number) => Item): Item[] {
    return Array.from({ length: least + this.random.below(most - least + 1) }, (_, number) =>
      make(number + 1),
    );
  }
}
