/**
 * A queue with indexed access. `drop` is linear in the number of items dropped, and other operations take constant
 * time.
 */
export class Fifo<T> {
  private items: (T | undefined)[] = [];
  private first = 0;

  get length(): number {
    return this.items.length - this.first;
  }

  push(item: T): void {
    this.items.push(item);
  }

  /** The item at a 0-based offset from the head, or undefined if it is out of range. */
  at(position: number): T | undefined {
    return this.items[this.first + position];
  }

  shift(): T | undefined {
    const item = this.at(0);
    if (this.length > 0) this.drop(1);
    return item;
  }

  /** Removes up to `count` items from the head. */
  drop(count: number): void {
    const end = Math.min(this.first + count, this.items.length);
    while (this.first < end) {
      // Release the item for garbage collection. The slot is reclaimed later.
      this.items[this.first] = undefined;
      this.first += 1;
    }
    if (this.first === this.items.length) {
      // Reuse the array in the common case of a single item.
      if (this.first === 1) this.items.pop();
      else this.items = [];
      this.first = 0;
    } else if (this.first >= 256 && this.first * 2 >= this.items.length) {
      this.items = this.items.slice(this.first);
      this.first = 0;
    }
  }
}
