import { asTuple, emptyTuple, fieldOf, makeRecordFromObject, sameValue } from '../../../runtime/tla/index.ts';
import type { TlaTuple, Value } from '../../../runtime/tla/index.ts';

/** A log on a disk before anything was written. */
export const emptyDurableLog: Value = makeRecordFromObject({ dropped: 0, entries: emptyTuple });

/** A log whose prefix may have been replaced by a snapshot. Positions count from 0 and include the dropped entries. */
export class LogView {
  /** Entries before this position were committed and dropped. */
  readonly start: number;
  readonly length: number;
  private readonly entries: TlaTuple;

  private constructor(start: number, entries: TlaTuple) {
    this.start = start;
    this.entries = entries;
    this.length = start + entries.length;
  }

  /** A view of the variable `log`. */
  static of(log: Value): LogView {
    return new LogView(fieldOf(log, 'index') as number, asTuple(fieldOf(log, 'entries')));
  }

  /** A view of the log on a disk. */
  static ofDisk(log: Value): LogView {
    return new LogView(fieldOf(log, 'dropped') as number, asTuple(fieldOf(log, 'entries')));
  }

  /** The entry at a position; undefined if it is not there. */
  at(position: number): Value | undefined {
    return position < this.start ? undefined : this.entries.at(position - this.start);
  }

  /** True if the entries that both logs still hold agree, up to `length`. */
  agrees(other: LogView, length: number): boolean {
    if (this.length < length || other.length < length) return false;
    for (let position = length - 1; position >= Math.max(this.start, other.start); position -= 1) {
      const [own, its] = [this.at(position) as Value, other.at(position) as Value];
      if (own !== its && !sameValue(own, its)) return false;
    }
    return true;
  }

  /** The retained entries, up to `length`. */
  upTo(length: number): readonly Value[] {
    return [...this.entries].slice(0, Math.max(0, length - this.start));
  }

  toString(): string {
    const shown = [...this.entries].map((entry) => {
      const command = fieldOf(entry, 'cmd');
      return `${String(fieldOf(entry, 'term'))}:${String(fieldOf(entry, 'client'))}.${String(fieldOf(command, 'idx'))}`;
    });
    return `${this.start === 0 ? '' : `(${this.start} before) `}${shown.join(' ')}`;
  }
}
