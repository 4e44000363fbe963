import { readFileSync } from 'node:fs';
import type { Logger } from '../../shared/log.ts';
import { messageOf } from '../../shared/text.ts';
import { parseConfig } from '../config/config.ts';
import type { AccessConfig } from '../config/config.ts';

/** Follows the `access` section of a configuration file, so that a token can be revoked without a restart. */
export class AccessFile {
  private readonly path: string;
  private readonly logger: Logger;
  /** The text at the last poll, and the last text that was acted on. */
  private seen: string | undefined = undefined;
  private handled: string | undefined = undefined;

  constructor(path: string, logger: Logger) {
    this.path = path;
    this.logger = logger;
  }

  /** Returns the section if it differs from `current`. A file counts once two polls agree, since it may be half written. */
  poll(current: AccessConfig | undefined): AccessConfig | undefined {
    let [text, fault] = ['', ''];
    try {
      text = readFileSync(this.path, 'utf8');
    } catch (error) {
      text = fault = messageOf(error);
    }
    const isNews = text === this.seen && text !== this.handled;
    this.seen = text;
    if (!isNews) return undefined;
    this.handled = text;
    try {
      if (fault !== '') throw new Error(fault);
      return this.sectionIn(text, current);
    } catch (error) {
      this.logger.warn({ event: 'accessKept' }, `keeps the previous roles: ${messageOf(error)}`);
      return undefined;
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
