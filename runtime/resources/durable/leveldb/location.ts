import { randomBytes } from 'node:crypto';
import {
  closeSync,
  constants,
  existsSync,
  fstatSync,
  fsyncSync,
  openSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import type { BigIntStats } from 'node:fs';
import { join } from 'node:path';
import { syncMarkFile } from './sync-mark.ts';

const anchorFile = 'ANCHOR';
/** Versions without a stamp left the anchor empty, so restoring one of their backups removes this text. */
const anchorText = 'Delete this file to mark the directory as a copy that may be outdated.\n';
/** An empty file whose name changes while the database is in use. */
const stampPattern = /^STAMP-[0-9a-f]{16}$/;
/** A rename for every write would slow down a lightly loaded server. */
const renameIntervalMilliseconds = 100;

/**
 * Distinguishes the files of an open database from copies of them.
 *
 * A copied file has a new inode and birth time. Renaming, linking, `chown` and `chmod` change neither. Nor does a
 * restore in place, so we keep renaming one file, the stamp. A backup has the stamp under an earlier name, and
 * every restore must therefore create a file.
 */
export class Location {
  /** True if one copy of the database was written over another without deleting its files, which leaves two stamps. */
  readonly isMixed: boolean;
  private readonly directory: string;
  private readonly isReadOnly: boolean;
  private stamp: string;
  private renamedMilliseconds = -Infinity;
  /** Some systems report 0 or the change time instead. */
  private readonly hasBirthTimes: boolean;

  /**
   * The caller must hold the database's lock.
   * @param isReadOnly Changes no file, and throws ENOENT for one that it would have created. Only `matches` may be used.
   */
  constructor(directory: string, isReadOnly = false) {
    this.directory = directory;
    this.isReadOnly = isReadOnly;
    const stamps = readdirSync(directory).filter((name) => stampPattern.test(name));
    this.isMixed = stamps.length > 1;
    this.stamp = stamps.length === 1 ? (stamps[0] as string) : newStampName();
    if (isReadOnly) {
      const status = stamps.length === 1 ? this.statusOf(this.stamp) : undefined;
      this.hasBirthTimes = status !== undefined && ![0n, status.ctimeNs].includes(status.birthtimeNs);
      return;
    }
    const { birthtimeNs } = this.statusOf(this.stamp);
    for (const name of stamps) if (name !== this.stamp) rmSync(join(directory, name));
    this.renameStamp();
    this.hasBirthTimes = birthtimeNs !== 0n && birthtimeNs === this.statusOf(this.stamp).birthtimeNs;
  }

  /** True if `record` returned these lines for the same files. Versions without a stamp stored only the first line. */
  matches([byChangeTime, inodes, birthTimes]: readonly string[]): boolean {
    if (inodes !== undefined && (inodes !== this.inodes() || this.statusOf(anchorFile).size === 0n))
      return false;
    // File systems reuse inodes at once, so equal numbers prove nothing.
    return birthTimes !== undefined && this.hasBirthTimes
      ? birthTimes === this.birthTimes()
      : byChangeTime === this.byChangeTime();
  }

  /** Returns the lines to store in the database. */
  record(): readonly string[] {
    writeFileSync(join(this.directory, anchorFile), anchorText);
    return [this.byChangeTime(), this.inodes(), this.birthTimes()];
  }

  /** Call after each write. */
  noteWrite(): void {
    const now = performance.now();
    if (now < this.renamedMilliseconds + renameIntervalMilliseconds) return;
    this.renamedMilliseconds = now;
    this.renameStamp();
  }

  /** Makes all earlier copies recognisable. */
  renameStamp(): void {
    const path = join(this.directory, this.stamp);
    const name = newStampName();
    // If somebody deleted the stamp, the next start takes the directory for a copy.
    if (!existsSync(path)) return;
    renameSync(path, join(this.directory, name));
    this.stamp = name;
  }

  private byChangeTime(): string {
    const anchor = this.statusOf(anchorFile);
    return `${anchor.ino} ${anchor.ctimeNs} ${this.statusOf(syncMarkFile).ino}`;
  }

  private inodes(): string {
    return [anchorFile, this.stamp, syncMarkFile].map((name) => this.statusOf(name).ino).join(' ');
  }

  private birthTimes(): string {
    return [anchorFile, this.stamp].map((name) => this.statusOf(name).birthtimeNs).join(' ');
  }

  /** Creates the file if it is missing. */
  private statusOf(name: string): BigIntStats {
    if (this.isReadOnly) return statSync(join(this.directory, name), { bigint: true });
    const file = openSync(join(this.directory, name), constants.O_RDWR | constants.O_CREAT, 0o644);
    try {
      fsyncSync(file);
      return fstatSync(file, { bigint: true });
    } finally {
      closeSync(file);
    }
  }
}

function newStampName(): string {
  return `STAMP-${randomBytes(8).toString('hex')}`;
}
