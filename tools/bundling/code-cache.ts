/**
 * Keeps V8's bytecode of a script between runs. A cache file is a checksum, a line of JSON and the bytecode. V8 itself
 * verifies almost nothing, and crashes on damaged bytecode. The cache is optional, so its failures are ignored.
 */
import * as fs from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { dirname, isAbsolute, join } from 'node:path';
import { cachedDataVersionTag } from 'node:v8';
import { Script } from 'node:vm';
import { crc32 } from 'node:zlib';

const CHECKSUM_BYTES = 4;
/** Beyond this number, the oldest files are removed. One version of the package and of Node needs four. */
const MOST_FILES = 12;
/** Only functions that have run have bytecode, so this many different uses add theirs. Later ones would add little. */
const MOST_USES = 8;
const OUR_FILES = /^\w+-[\da-f]+\.v8(?:\.[\da-z]+)?$/;

interface Header {
  /** Identifies the script, Node, and V8's flags. */
  readonly key: string;
  /** A checksum of each use that has added to the bytecode. */
  readonly uses: readonly number[];
}

export interface CachedScript {
  readonly script: Script;
  /** Stores the bytecode that exists by now, unless the cache has it already. */
  readonly save: () => void;
}

/** Compiles a script, which must be ASCII. `use` tells runs apart that may call different functions. */
export function cachedScript(name: string, filename: string, use: string): CachedScript {
  const bytes = fs.readFileSync(filename);
  const source = bytes.toString('latin1');
  // Bun has no V8, and throws when asked for its version tag.
  const tag = firstSuccess([cachedDataVersionTag], (get) => get());
  const folders = tag === undefined ? [] : cacheFolders();
  if (folders.length === 0) return { script: new Script(source, { filename }), save: () => undefined };
  const key = [crc32(bytes), bytes.length, process.version, process.arch, tag].join();
  const file = `${name}-${crc32(key).toString(16)}.v8`;
  const found = firstSuccess(folders, (folder) => read(join(folder, file), key));
  const script = new Script(source, { filename, ...(found && { cachedData: found.code }) });
  const uses = found === undefined || script.cachedDataRejected === true ? [] : found.uses;
  const save = (): void => {
    if (uses.length >= MOST_USES || uses.includes(crc32(use))) return;
    const header = { key, uses: [...uses, crc32(use)] };
    // A file in a later folder would never be read.
    const usable = found === undefined ? folders : folders.slice(0, folders.indexOf(found.folder) + 1);
    firstSuccess(usable, (folder) => write(folder, file, header, script));
  };
  return { script, save };
}

/** In order of preference. */
function cacheFolders(): readonly string[] {
  const { MPCAL_CODE_CACHE: chosen = '', XDG_CACHE_HOME: xdg, LOCALAPPDATA: local } = process.env;
  if (chosen !== '') return chosen === 'off' ? [] : [chosen];
  const inHome = process.platform === 'darwin' ? 'Library/Caches' : '.cache';
  const base = xdg || local || firstSuccess([homedir], (home) => join(home(), inHome)) || '';
  const temporary = join(tmpdir(), `mpcal-ts-cache-${process.getuid?.() ?? ''}`);
  return isAbsolute(base) ? [join(base, 'mpcal-ts'), temporary] : [temporary];
}

function firstSuccess<T, R>(candidates: readonly T[], attempt: (candidate: T) => R): R | undefined {
  for (const candidate of candidates) {
    try {
      return attempt(candidate);
    } catch {
      // Try the next.
    }
  }
  return undefined;
}

/** Throws if another user could have written the file or folder. Windows has no such modes. */
function assertPrivate({ uid, mode }: fs.Stats): void {
  if (process.getuid && (uid !== process.getuid() || (mode & 0o022) !== 0)) throw new Error('not private');
}

function read(path: string, key: string): Header & { readonly code: Buffer; readonly folder: string } {
  const folder = dirname(path);
  assertPrivate(fs.lstatSync(folder));
  assertPrivate(fs.lstatSync(path));
  const bytes = fs.readFileSync(path);
  if (bytes.readUInt32LE() !== crc32(bytes.subarray(CHECKSUM_BYTES))) throw new Error('damaged');
  const end = bytes.indexOf('\n', CHECKSUM_BYTES);
  const header = JSON.parse(bytes.toString('latin1', CHECKSUM_BYTES, end)) as Header;
  if (header.key !== key) throw new Error('made for another script');
  return { ...header, code: bytes.subarray(end + 1), folder };
}

function write(folder: string, file: string, header: Header, script: Script): void {
  // Never create a missing home, and never leave root's folders in the home of a user of sudo.
  if (!fs.existsSync(dirname(folder))) assertPrivate(fs.statSync(dirname(dirname(folder))));
  fs.mkdirSync(folder, { recursive: true, mode: 0o700 });
  assertPrivate(fs.lstatSync(folder));
  const temporary = join(folder, `${file}.${Math.random().toString(36).slice(2)}`);
  // Opening comes first, so that a read-only folder costs no time.
  const descriptor = fs.openSync(temporary, 'wx', 0o600);
  try {
    const line = Buffer.from(`${JSON.stringify(header)}\n`);
    const bytes = Buffer.concat([Buffer.alloc(CHECKSUM_BYTES), line, script.createCachedData()]);
    bytes.writeUInt32LE(crc32(bytes.subarray(CHECKSUM_BYTES)));
    fs.writeFileSync(descriptor, bytes);
    fs.renameSync(temporary, join(folder, file));
  } finally {
    fs.closeSync(descriptor);
    fs.rmSync(temporary, { force: true });
  }
  firstSuccess([folder], removeOldest);
}

function removeOldest(folder: string): void {
  const files = fs.readdirSync(folder).filter((name) => OUR_FILES.test(name));
  if (files.length <= MOST_FILES) return;
  const age = new Map(files.map((name) => [name, -fs.lstatSync(join(folder, name)).mtimeMs]));
  files.sort((a, b) => (age.get(a) ?? 0) - (age.get(b) ?? 0));
  for (const name of files.slice(MOST_FILES)) fs.unlinkSync(join(folder, name));
}
