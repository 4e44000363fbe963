import { asTuple, fieldOf } from 'mpcal-ts/runtime';
import type { LevelStorage, Storage, Value } from 'mpcal-ts/runtime';
import { model } from '../../../generated/raftkvs/raftkvs.ts';

/** Suffixes of a directory's identity. Earlier releases quote them when they refuse it, so they carry the remedy. */
export const marks = [
  ', with revisions: keep this directory, and start version 0.2.0 or later',
  ', in the format of level 6: keep this directory, and start version 0.3.0 or later',
  ', in the format of level 7: keep this directory, and start version 0.4.0 or later',
] as const;

/** The level of features that each mark stands for, from this one on. */
const firstMarkedLevel = 5;
const lastMarkedLevel = 7;

const { IsRenumbering, NeedsRevisions } = model().operators;

/**
 * A release without revisions would skip the entries that need them, and serve wrong data. So a directory gets another
 * identity before such an entry or snapshot is written to it, and again before it gets anything of level 6 or 7.
 */
export class RevisionsMark {
  private readonly disk: Storage & Partial<Pick<LevelStorage, 'identity' | 'setIdentity'>>;
  private readonly identity: string;
  private level: number;

  constructor(disk: Storage, identity: string) {
    this.disk = disk;
    this.identity = identity;
    this.level = firstMarkedLevel + marks.findIndex((mark) => this.disk.identity === identity + mark);
  }

  /** Call when a section commits a log. The disk gets its entries only afterwards. */
  observeLog(log: Value, before: Value): void {
    if (this.level === lastMarkedLevel) return;
    const entries = asTuple(fieldOf(log, 'entries'));
    const earlier = asTuple(fieldOf(before, 'entries'));
    const shift = (fieldOf(log, 'index') as number) - (fieldOf(before, 'index') as number);
    for (let position = entries.length - 1; position >= 0; position -= 1) {
      const entry = entries.valueAt(position);
      const former = position + shift;
      if (former >= 0 && former < earlier.length && entry === earlier.valueAt(former)) return;
      const command = fieldOf(entry, 'cmd');
      if (fieldOf(command, 'type') === 'skip') this.set(IsRenumbering(command) === true ? 7 : 6);
      else if (this.level < firstMarkedLevel && NeedsRevisions(command) === true) this.set();
    }
  }

  /** Never lowers the mark. */
  set(level: 5 | 6 | 7 = firstMarkedLevel): void {
    if (this.level >= level) return;
    this.level = level;
    // A failure also fails the storage, and with it every later write.
    this.disk.setIdentity?.(`${this.identity}${marks[level - firstMarkedLevel]}`).catch(() => undefined);
  }
}
