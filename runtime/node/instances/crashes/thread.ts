/**
 * A process that is ending can wait for no I/O, and one that exhausts its heap gets no notice. So a thread stores the
 * charges against instances. Its code is text, which survives the host's bundler.
 */
import { createHash } from 'node:crypto';
import { resolve } from 'node:path';
import { Worker } from 'node:worker_threads';
import type { BlackBox } from '../table.ts';

/** `crowd`: the heap was filling, and several instances had allocated enough to be the cause. */
export type Cause = 'exit' | 'uncaught' | 'heap' | 'leak' | 'crowd';

/** Positions in the shared words. `serial` is odd during a callback of an instance, whose id follows the words. */
const serial = 0;
const allowedKilobytes = 1;
const idBytes = 2;
const storedAccusations = 3;
const wordCount = 4;
const sampleMilliseconds = 5;
const longestWaitMilliseconds = 2000;

const sourceWith = (open: string): string => `
  const { parentPort, workerData: { memory, settings } } = require('node:worker_threads');
  const [words, text] = [new Int32Array(memory), Buffer.from(memory, ${4 * wordCount})];
  let box, hog, accused = [], stored = new Map();
  let last = (${open})(settings).then((opened) => (box = opened));
  const inTurn = (work) => (last = last.then(work));
  async function store() {
    const wanted = new Map(hog === undefined ? accused : [...accused, [hog, 'heap']]);
    for (const [id, cause] of wanted) if (stored.get(id) !== cause) await box.put(id, cause + ' ' + Date.now());
    for (const id of stored.keys()) if (!wanted.has(id)) await box.remove(id);
    stored = wanted;
  }
  const operations = {
    list: async () => parentPort.postMessage(await box.list()),
    remove: (id) => box.remove(id),
    async accuse(charges) {
      accused = charges;
      await store();
      Atomics.add(words, ${storedAccusations}, 1);
      Atomics.notify(words, ${storedAccusations});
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

/** The file needs no sync, since only the process ends. After a power cut, it may be unreadable and then charges nobody. */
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

export function blackBoxIn(directory: string, name: string): BlackBox {
  const digest = createHash('sha256').update(name).digest('hex').slice(0, 16);
  return { open: openFile, settings: resolve(directory, `CRASHES-${digest}`) };
}

export class ChargeThread {
  /** Rejects if the thread fails. */
  readonly ended: Promise<void>;
  private readonly worker: Worker;
  private readonly words: Int32Array;
  private readonly id: Buffer;
  private listing: Promise<ReadonlyMap<string, string>> | undefined = undefined;
  private accusations = 0;
  private hasEnded = false;

  constructor({ open, settings }: BlackBox) {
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

  /** By id: a cause, and a time that tells charges apart. */
  charges(): Promise<ReadonlyMap<string, string>> {
    return (this.listing ??= new Promise<ReadonlyMap<string, string>>((listed, fail) => {
      this.worker.once('message', listed).ref();
      this.worker.postMessage(['list']);
      this.ended.then(() => listed(new Map()), fail);
    }).finally(() => {
      this.listing = undefined;
      this.worker.unref();
    }));
  }

  remove(id: string): void {
    this.worker.postMessage(['remove', id]);
  }

  /** Replaces the charges of the last call, and blocks until they are stored. */
  accuse(charges: readonly (readonly [id: string, Cause])[]): void {
    if (this.hasEnded) return;
    this.worker.postMessage(['accuse', charges]);
    this.accusations += 1;
    for (let stored; (stored = Atomics.load(this.words, storedAccusations)) < this.accusations;)
      if (Atomics.wait(this.words, storedAccusations, stored, longestWaitMilliseconds) === 'timed-out')
        return;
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
