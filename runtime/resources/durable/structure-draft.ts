import { compare, isFunctionLike, ValueMap } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { loadedFunction, SharedKeys } from './loaded-values.ts';
import { rootKey } from './structure-changes.ts';
import type { Path } from './structure-changes.ts';

type Content = Value | DraftFunction;

interface Slot {
  readonly key: Value;
  content: Content;
}

/**
 * A function being rebuilt from records. Copied elements arrive in key order, so most go into arrays. Putting them in a
 * map would dominate the load time.
 */
export class DraftFunction {
  /** Elements in order, undefined where one was removed. */
  private readonly keys: Value[] = [];
  private readonly contents: (Content | undefined)[] = [];
  /** The index of the last lookup. */
  private position = 0;
  /** Elements that were added out of order. */
  private readonly others = new ValueMap<Slot>();
  private built: Value | undefined;

  /** Sets an element that comes from a full copy of the function. */
  copy(key: Value, value: Value): void {
    const last = this.keys.at(-1);
    if (last !== undefined && compare(last, key) >= 0) this.set(key, value);
    else {
      this.others.delete(key);
      this.keys.push(key);
      this.contents.push(value);
    }
  }

  set(key: Value, content: Content): void {
    if (this.find(key)) this.contents[this.position] = content;
    else this.others.set(key, { key, content });
  }

  delete(key: Value): void {
    if (this.find(key)) this.contents[this.position] = undefined;
    else this.others.delete(key);
  }

  /** The nested draft at a key. Creates an empty one if there is none. */
  inner(key: Value): DraftFunction {
    const content = this.find(key) ? this.contents[this.position] : this.others.get(key)?.content;
    if (content instanceof DraftFunction) return content;
    const inner = new DraftFunction();
    if (content !== undefined && isFunctionLike(content)) {
      for (let position = 0; position < content.size; position += 1)
        inner.copy(content.keyAt(position), content.valueAt(position));
    }
    this.set(key, inner);
    return inner;
  }

  /** Uses no recursion, since a value such as `[text |-> t, earlier |-> document]` gains a level with each change. */
  value(): Value {
    const drafts: DraftFunction[] = [this];
    for (const draft of drafts) draft.listInner(drafts);
    // Each draft comes after the one that contains it.
    for (const draft of drafts.reverse()) draft.built = draft.build();
    return this.built as Value;
  }

  private listInner(drafts: DraftFunction[]): void {
    for (const content of this.contents) if (content instanceof DraftFunction) drafts.push(content);
    for (const { content } of this.others.values())
      if (content instanceof DraftFunction) drafts.push(content);
  }

  /** The drafts inside it must have been built. */
  private build(): Value {
    const others = [...this.others.values()].sort((a, b) => compare(a.key, b.key));
    const keys: Value[] = [];
    const values: Value[] = [];
    const add = (key: Value, content: Content | undefined): void => {
      if (content === undefined) return;
      keys.push(key);
      values.push(content instanceof DraftFunction ? (content.built as Value) : content);
    };
    let next = 0;
    for (const [position, key] of this.keys.entries()) {
      for (
        let other = others[next];
        other !== undefined && compare(other.key, key) < 0;
        other = others[next]
      ) {
        add(other.key, other.content);
        next += 1;
      }
      add(key, this.contents[position]);
    }
    for (const { key, content } of others.slice(next)) add(key, content);
    return loadedFunction(keys, values);
  }

  /** Moves to a key in the sorted array, and returns false if it is absent. Gallops forward from the last lookup. */
  private find(key: Value): boolean {
    const { keys } = this;
    let low = this.position;
    if (low >= keys.length || compare(keys[low] as Value, key) > 0) low = 0;
    let step = 1;
    while (low + step < keys.length && compare(keys[low + step] as Value, key) <= 0) {
      low += step;
      step *= 2;
    }
    let high = Math.min(low + step, keys.length);
    while (high - low > 1) {
      const middle = (low + high) >>> 1;
      if (compare(keys[middle] as Value, key) <= 0) low = middle;
      else high = middle;
    }
    this.position = low;
    return low < keys.length && compare(keys[low] as Value, key) === 0;
  }
}

/** Rebuilds a value by applying edits in the order they were stored. */
export class StructureDraft {
  readonly keys = new SharedKeys();
  private readonly root = new DraftFunction();

  /** The function at a path. */
  at(path: Path): DraftFunction {
    let holder = this.root;
    for (const key of path) holder = holder.inner(key);
    return holder;
  }

  /** Returns undefined unless the edits produce exactly one root value. */
  finish(): Value | undefined {
    const all = this.root.value();
    return isFunctionLike(all) && all.size === 1 ? all.get(rootKey) : undefined;
  }
}
