import type { ServerAddresses } from '../config/config.ts';
import { readServerAddresses, serverAddressesText } from '../config/server-addresses.ts';
import { notePath } from './note-files.ts';
import type { NoteFiles } from './note-files.ts';

/**
 * Lists the added servers in a file beside a data directory. A server whose directory is lost or outdated then knows
 * whom to ask, even if its configuration file names only the founders.
 *
 * The file ends with an empty line. Releases up to 0.3.0 accept that line, but drop it as soon as they start. So it shows
 * that none of them has run here since. They do not keep the `ScaleNote` current.
 */
export class MemberNote {
  private readonly files: NoteFiles;
  private readonly path: string;
  /** The servers in the file at start-up. Undefined if the file was missing or damaged. */
  readonly remembered: ReadonlyMap<number, ServerAddresses> | undefined;
  /** True if the file ended with its empty line at start-up. */
  readonly hasLastLine: boolean;
  private text: string | undefined;

  constructor(files: NoteFiles, directory: string) {
    this.files = files;
    this.path = notePath(directory, 'members');
    this.text = files.read(this.path);
    this.remembered = this.text === undefined ? undefined : parse(this.text);
    this.hasLastLine = this.text === '\n' || this.text?.endsWith('\n\n') === true;
  }

  /** Writes synchronously, because the note must be there before an added server can become a voter. */
  write(servers: ReadonlyMap<number, ServerAddresses>): void {
    const lines = [...servers].map(([id, addresses]) => `${id} ${serverAddressesText(addresses)}\n`);
    const text = `${lines.join('')}\n`;
    if (text === this.text) return;
    this.files.write(this.path, text);
    this.text = text;
  }
}

function parse(text: string): ReadonlyMap<number, ServerAddresses> | undefined {
  const servers = new Map<number, ServerAddresses>();
  for (const line of text.split(/\r?\n/u).filter((one) => one !== '')) {
    const [, id, rest = ''] = /^([1-9]\d{0,2}) (.*)$/u.exec(line) ?? [];
    const addresses = readServerAddresses(rest);
    if (addresses === undefined) return undefined;
    servers.set(Number(id), addresses);
  }
  return servers;
}
