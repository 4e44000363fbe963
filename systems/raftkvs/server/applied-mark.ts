import { constants, readFileSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import type { Logger } from '../../shared/log.ts';
import { codeOf, messageOf } from '../../shared/text.ts';

/** The last entry that a server has applied, and the store's revision after it. */
export interface Applied {
  readonly index: number;
  readonly term: number;
  readonly revision: number;
}

/** etcd saves its applied state this often. */
const pauseMilliseconds = 100;

/** Each write covers the previous one, and stays within one sector of the disk. */
const fileBytes = 64;

/**
 * Raft does not store which entries are committed, so a restarted server applies none until it hears from a leader. This
 * file tells its own reads how far it had come. The protocol never reads it, so it may be late or missing.
 */
export class AppliedMark {
  /** The mark at start-up. */
  readonly found: Applied | undefined;
  private readonly path: string;
  private readonly requireInPlace: () => void;
  private readonly logger: Logger;
  private readonly present: () => Applied | undefined;
  private timer: NodeJS.Timeout | undefined = undefined;
  private writing: Promise<void> = Promise.resolve();
  private state: 'open' | 'failing' | 'closed' = 'open';

  /** @param present Returns undefined while the file should keep its content. */
  constructor(
    directory: string,
    requireInPlace: () => void,
    logger: Logger,
    present: () => Applied | undefined,
  ) {
    this.path = join(directory, 'APPLIED');
    this.requireInPlace = requireInPlace;
    this.logger = logger;
    this.present = present;
    this.found = this.read();
  }

  /** Call when the server has applied an entry. */
  update(): void {
    if (this.timer !== undefined || this.state === 'closed') return;
    this.timer = setTimeout(() => (this.writing = this.write()), pauseMilliseconds).unref();
  }

  async close(): Promise<void> {
    clearTimeout(this.timer);
    this.state = 'closed';
    await this.writing;
    await this.write();
  }

  private read(): Applied | undefined {
    try {
      const match = /^(\d+) (\d+) (\d+) *\n$/u.exec(readFileSync(this.path, 'utf8'));
      if (match === null) throw new Error('it is damaged');
      return { index: Number(match[1]), term: Number(match[2]), revision: Number(match[3]) };
    } catch (error) {
      if (codeOf(error) !== 'ENOENT') this.warn('read', error);
      return undefined;
    }
  }

  private async write(): Promise<void> {
    const applied = this.present();
    try {
      if (applied !== undefined) {
        const text = `${applied.index} ${applied.term} ${applied.revision}`.padEnd(fileBytes - 1);
        await this.overwrite(`${text}\n`);
      }
    } catch (error) {
      if (this.state !== 'failing') this.warn('write', error);
      if (this.state === 'open') this.state = 'failing';
    }
    this.timer = undefined;
    if (this.present()?.index !== applied?.index) this.update();
  }

  private async overwrite(text: string): Promise<void> {
    this.requireInPlace();
    await using file = await open(this.path, constants.O_WRONLY | constants.O_CREAT);
    // The directory may have been replaced while the call waited for a thread.
    this.requireInPlace();
    await file.writeFile(text);
  }

  private warn(verb: string, error: unknown): void {
    this.logger.warn(
      { event: 'applied-mark' },
      `cannot ${verb} ${this.path}: ${messageOf(error)}. After a restart, serializable reads may be outdated until there is a leader`,
    );
  }
}
