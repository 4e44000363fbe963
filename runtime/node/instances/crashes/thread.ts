/**
 * Evidence of a crash must be stored during the crash. But a process that is exiting can wait for no I/O, and one that
 * exhausts its heap gets no notice at all. So a second thread writes the charges to the table's `CrashLog`. It learns
 * of them in two ways:
 *
 * - The main thread sends them with `storeCharges`, and blocks until they are stored.
 * - The main thread notes in shared memory which suspect is running. The thread samples the size of the process, and
 *   charges that suspect while a single callback has grown it too much. It withdraws the charge if the callback
 *   returns.
 *
 * The thread's code is a string, so that it survives the host's bundler. Neither tsc nor lint checks it.
 */
import { createHash } from 'node:crypto';
import { resolve } from 'node:path';
import { Worker } from 'node:worker_threads';
import type { CrashLog } from '../table.ts';

/**
 * The ways in which an instance can be charged. These words are stored.
 * - `exit`: it called `process.exit`.
 * - `uncaught`: it left an error uncaught, and the process or the node then ended.
 * - `heap`: one of its callbacks took much of the remaining memory.
 * - `leak`: the heap was filling, and it alone had allocated enough to be the cause.
 * - `crowd`: the same, but several instances had.
 */
export type CrashCause = 'exit' | 'uncaught' | 'heap' | 'leak' | 'crowd';

/**
 * Positions in the shared words. `serial` is odd during a callback of a suspect. That suspect's id follows the words,
 * and has `idBytes` bytes. `storedCount` counts the calls of `storeCharges` that the thread has finished.
 */
const serial = 0;
const allowedKilobytes = 1;
const idBytes = 2;
const storedCount = 3;
const wordCount = 4;
const sampleMilliseconds = 5;
const longestWaitMilliseconds = 2000;

/** The thread's program. `hog` is the suspect that is charged with `heap` at the moment, if any. */
const sourceWith = (open: string): string => `
  const { parentPort, workerData: { memory, settings } } = require('node:worker_threads');
  const [words, text] = [new Int32Array(memory), Buffer.from(memory, ${4 * wordCount})];
  let box, hog, charged = [], stored = new Map();
  let last = (${open})(settings).then((opened) => (box = opened));
  const inTurn = (work) => (last = last.then(work));
  async function store() {
    const wanted = new Map(hog === undefined ? charged : [...charged, [hog, 'heap']]);
    for (const [id, cause] of wanted) if (stored.get(id) !== cause) await box.put(id, cause + ' ' + Date.now());
    for (const id of stored.keys()) if (!wanted.has(id)) await box.remove(id);
    stored = wanted;
  }
  const operations = {
    list: async () => parentPort.postMessage(await box.list()),
    remove: (id) => box.remove(id),
    async storeCharges(charges) {
      charged = charges;
      await store();
      Atomics.add(words, ${storedCount}, 1);
      Atomics.notify(words, ${storedCount});
    },
    async close() {
      hog = undefined;
      await store();
      await box.close();
      process.exit();
    },
  };
  parentPort.on('message', ([name, argument]) => inTurn(() => operations[name](argument)));
  process.on('unhandledRejection', (error) => { throw error; });
  let seen = 0, before = 0, bytes = process.memoryUsage.rss();
  setInterval(() => {
    const serial = Atomics.load(words, ${serial});
    if (serial !== seen) [seen, before] = [serial, bytes];
    bytes = process.memoryUsage.rss();
    const isHog = (serial & 1) === 1 && bytes - before > 1024 * words[${allowedKilobytes}];
    const found = isHog ? text.toString('utf8', 0, words[${idBytes}]) : undefined;
    if (found === hog || serial !== Atomics.load(words, ${serial})) return;
    hog = found;
    inTurn(store);
  }, ${sampleMilliseconds});`;

/**
 * The crash log of a directory. The file needs no sync, since only the process dies. After a power cut it may be
 * unreadable, and then charges nobody.
 */
const openFile = `async (path) => {
  const fs = require('node:fs');
  const text = fs.existsSync(path) ? fs.readFileSync(path, 'utf8') : '[]';
  const charges = await Promise.resolve().then(() => new Map(JSON.parse(text))).catch(() => new Map());
  const save = () => {
    if (charges.size === 0) return fs.rmSync(path, { force: true });
    fs.writeFileSync(path + '.new', JSON.stringify([...charges]));
    fs.renameSync(path + '.new', path);
  };
  return {
    list: () => charges,
    put: (id, charge) => charges.set(id, charge) && save(),
    remove: (id) => charges.delete(id) && save(),
    close() {},
  };
}`;

export function crashLogIn(directory: string, name: string): CrashLog {
  const digest = createHash('sha256').update(name).digest('hex').slice(0, 16);
  return { open: openFile, settings: resolve(directory, `CRASHES-${digest}`) };
}

/** The main thread's handle on the thread. */
export class CrashLogThread {
  /** Rejects if the thread fails. */
  readonly ended: Promise<void>;
  private readonly worker: Worker;
  private readonly words: Int32Array;
  private readonly id: Buffer;
  private listing: Promise<ReadonlyMap<string, string>> | undefined = undefined;
  /** The calls of `storeCharges` so far. The shared `storedCount` is never greater. */
  private sentCount = 0;
  private hasEnded = false;

  constructor({ open, settings }: CrashLog) {
    const memory = new SharedArrayBuffer(4 * wordCount + 512);
    this.words = new Int32Array(memory);
    this.id = Buffer.from(memory, 4 * wordCount);
    this.worker = new Worker(sourceWith(open), {
      eval: true,
      execArgv: [],
      workerData: { memory, settings },
    });
    this.ended = new Promise<void>((end, fail) =>
      this.worker.on('error', fail).on('exit', () => end()),
    ).finally(() => (this.hasEnded = true));
  }

  /** Reads the log. For each id, it has a cause and a time, which tells two charges apart. */
  charges(): Promise<ReadonlyMap<string, string>> {
    this.listing ??= new Promise<ReadonlyMap<string, string>>((listed, fail) => {
      this.worker.once('message', listed).ref();
      this.worker.postMessage(['list']);
      this.ended.then(() => listed(new Map()), fail);
    }).finally(() => {
      this.listing = undefined;
      this.worker.unref();
    });
    return this.listing;
  }

  remove(id: string): void {
    this.worker.postMessage(['remove', id]);
  }

  /** Replaces the charges of the last call, and blocks until they are stored. */
  storeCharges(charges: readonly (readonly [id: string, CrashCause])[]): void {
    if (this.hasEnded) return;
    this.worker.postMessage(['storeCharges', charges]);
    this.sentCount += 1;
    for (;;) {
      const stored = Atomics.load(this.words, storedCount);
      if (stored >= this.sentCount) return;
      if (Atomics.wait(this.words, storedCount, stored, longestWaitMilliseconds) === 'timed-out') return;
    }
  }

  /** Until `leave`, the instance is charged while the process has grown by more than `allowedBytes`. */
  enter(id: string, allowedBytes: number): void {
    this.words[idBytes] = this.id.write(id);
    this.words[allowedKilobytes] = allowedBytes / 1024;
    Atomics.add(this.words, serial, 1);
  }

  leave(): void {
    Atomics.add(this.words, serial, 1);
  }

  async close(): Promise<void> {
    await Promise.allSettled([this.listing]);
    this.worker.ref();
    this.worker.postMessage(['close']);
    await Promise.allSettled([this.ended]);
  }
}
