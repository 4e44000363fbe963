import { readFileSync, statSync } from 'node:fs';
import type { Logger } from '../../shared/log.ts';
import { messageOf } from '../../shared/text.ts';
import { parseConfig } from '../config/config.ts';
import type { AccessConfig } from '../config/config.ts';

/** Follows the `access` section of a configuration file, so that a token can be revoked without a restart. */
export class AccessFile {
  private readonly path: string;
  private readonly logger: Logger;
  /** The text or error at the last poll, and the last one that was acted on. */
  private seen: string | undefined = undefined;
  private handled: string | undefined = undefined;

  constructor(path: string, logger: Logger) {
    this.path = path;
    this.logger = logger;
  }

  /** Returns the section if it differs from `current`. A file counts once two polls agree, since it may be half written. */
  poll(current: AccessConfig | undefined): AccessConfig | undefined {
    const content = this.read();
    const isNews = String(content) === this.seen && this.seen !== this.handled;
    this.seen = String(content);
    if (!isNews) return undefined;
    this.handled = this.seen;
    try {
      if (content instanceof Error) throw content;
      return this.sectionIn(content, current);
    } catch (error) {
      this.logger.warn({ event: 'accessKept' }, `keeps the previous roles: ${messageOf(error)}`);
      return undefined;
    }
  }

  private read(): string | Error {
    try {
      // Reading a pipe again could block the server.
      if (!statSync(this.path).isFile())
        return new Error(`${this.path} is not a file that can be read again`);
      return readFileSync(this.path, 'utf8');
    } catch (error) {
      return error as Error;
    }
  }

  private sectionIn(text: string, current: AccessConfig | undefined): AccessConfig | undefined {
    const { access } = parseConfig(text, this.path);
    if (JSON.stringify(access) === JSON.stringify(current)) return undefined;
    if (access === undefined)
      throw new Error(`${this.path} has lost its access section. To make everyone an admin, restart`);
    this.logger.info({ event: 'access' }, `applies the new access section of ${this.path}`);
    return access;
  }
}
