/**
 * Keeps a server's tombstones across restarts, in a file beside its data directory. No write waits for the file. If it is
 * missing, damaged or outdated, more watches end as compacted, and none misses an event.
 */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { rename, writeFile } from 'node:fs/promises';
import type { Logger } from '../../shared/log.ts';
import { codeOf, messageOf } from '../../shared/text.ts';
import { notePath } from './note-files.ts';
import type { Deletes } from './tombstones.ts';

export class TombstoneNote {
  private readonly path: string;
  private readonly requireInPlace: () => void;
  private readonly incarnation: string;
  private readonly logger: Logger;
  private latest: Deletes | undefined = undefined;
  private writing: Promise<void> | undefined = undefined;
  private hasWarned = false;

  constructor(directory: string, requireInPlace: () => void, incarnation: string, logger: Logger) {
    this.path = notePath(directory, 'deletes');
    this.requireInPlace = requireInPlace;
    this.incarnation = incarnation;
    this.logger = logger;
  }

  /** Returns undefined unless the file is whole, and was written for this directory. */
  read(): Deletes | undefined {
    try {
      const [digest, json = ''] = readFileSync(this.path, 'utf8').split('\n');
      return digest === this.digestOf(json) ? (JSON.parse(json) as Deletes) : undefined;
    } catch (error) {
      if (codeOf(error) !== 'ENOENT') this.warn(error);
      return undefined;
    }
  }

  /** Writes in the background. A summary that is still waiting gives way to the next. */
  write(deletes: Deletes | undefined): void {
    // A summary of no revision says nothing that the history does not.
    if (deletes === undefined || deletes === this.latest || deletes.through < deletes.from) return;
    this.latest = deletes;
    this.writing ??= this.writeLatest();
  }

  async flush(): Promise<void> {
    await this.writing;
  }

  private async writeLatest(): Promise<void> {
    for (let written: Deletes | undefined; written !== this.latest;) {
      written = this.latest;
      const json = JSON.stringify(written);
      await this.replace(`${this.digestOf(json)}\n${json}\n`).catch((error: unknown) => this.warn(error));
    }
    this.writing = undefined;
  }

  private async replace(text: string): Promise<void> {
    this.requireInPlace();
    await writeFile(`${this.path}.new`, text, { mode: 0o600 });
    // The directory may have been replaced while the call waited for a thread.
    this.requireInPlace();
    await rename(`${this.path}.new`, this.path);
  }

  private digestOf(json: string): string {
    return createHash('sha256').update(`${this.incarnation}\n`).update(json).digest('hex');
  }

  private warn(error: unknown): void {
    if (this.hasWarned) return;
    this.hasWarned = true;
    this.logger.warn(
      { event: 'note', path: this.path },
      `cannot use ${this.path}, so a restart may end quiet watches as compacted: ${messageOf(error)}`,
    );
  }
}
