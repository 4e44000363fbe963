import { asTuple, fieldOf } from 'mpcal-ts/runtime';
import type { LevelStorage, Storage, Value } from 'mpcal-ts/runtime';
import { model } from '../../../generated/raftkvs/raftkvs.ts';

/** Earlier releases quote it when they refuse the directory, so it carries the remedy. */
export function markedIdentity(identity: string): string {
  return `${identity}, with revisions: keep this directory, and start version 0.2.0 or later`;
}

const { NeedsRevisions } = model().operators;

/**
 * A release without revisions would skip the entries that need them, and serve wrong data. So a directory gets another
 * identity before such an entry or snapshot is written to it.
 */
export class RevisionsMark {
  private readonly disk: Storage & Partial<Pick<LevelStorage, 'setIdentity'>>;
  private readonly identity: string;
  private isSet = false;

  constructor(disk: Storage, identity: string) {
    this.disk = disk;
    this.identity = identity;
  }

  /** Call when a section commits a log. The disk gets its entries only afterwards. */
  observeLog(log: Value, before: Value): void {
    if (this.isSet) return;
    const [entries, earlier] = [asTuple(fieldOf(log, 'entries')), asTuple(fieldOf(before, 'entries'))];
    const shift = (fieldOf(log, 'index') as number) - (fieldOf(before, 'index') as number);
    for (let position = entries.length - 1; position >= 0; position -= 1) {
      const [entry, former] = [entries.valueAt(position), position + shift];
      if (former >= 0 && former < earlier.length && entry === earlier.valueAt(former)) return;
      if (NeedsRevisions(fieldOf(entry, 'cmd')) === true) this.set();
    }
  }

  set(): void {
    if (this.isSet) return;
    this.isSet = true;
    // A failure also fails the storage, and with it every later write.
    this.disk.setIdentity?.(markedIdentity(this.identity)).catch(() => undefined);
  }
}
