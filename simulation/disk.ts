import { resolve } from 'node:path';
import type { SimulationHooks } from '../runtime/kernel/environment.ts';
import { MemoryStorage } from '../runtime/resources/durable/memory-storage.ts';
import { ResourceError } from '../runtime/resources/errors.ts';

interface Directory {
  readonly data: Map<string, Uint8Array>;
  readonly incarnation: string;
}

/** The process that uses a disk. */
export interface DiskUser {
  /** Runs `action` after the time that one access takes. */
  afterAccess(action: () => void): void;
  /** True if the disk is full. The process cannot continue then. */
  refusesWrite(): boolean;
}

/** The data directories of one machine. They outlive its processes. */
export class SimulatedDisk {
  private readonly random: () => number;
  private directories = new Map<string, Directory>();
  private readonly open = new Map<string, MemoryStorage>();
  /** The data that a forgetful disk has really stored. */
  private remembered: ReadonlyMap<string, Directory> | undefined = undefined;

  constructor(random: () => number) {
    this.random = random;
  }

  get isUsed(): boolean {
    return this.directories.size > 0;
  }

  async openStorage(user: DiskUser, name: string): ReturnType<SimulationHooks['openStorage']> {
    const access = (): Promise<void> => new Promise((done) => user.afterAccess(done));
    await access();
    const path = resolve(name);
    if (this.open.has(path))
      throw new ResourceError('STORAGE_LOCKED', `the data directory ${name} is open already`);
    const directory = this.directories.get(path) ?? this.newDirectory();
    const storage = new MemoryStorage(directory.data, directory.incarnation);
    storage.holdSyncs();
    this.directories.set(path, directory);
    this.open.set(path, storage);
    return {
      incarnation: storage.incarnation,
      origin: storage.origin,
      entries: (prefix) => access().then(() => storage.entries(prefix)),
      page: (...range) => access().then(() => storage.page(...range)),
      get: (key) => access().then(() => storage.get(key)),
      write: (batch) => {
        if (user.refusesWrite())
          storage.failNextWrite(new ResourceError('STORAGE_WRITE_FAILED', `no space left for ${name}`));
        user.afterAccess(() => storage.releaseSyncs(1));
        return storage.write(batch);
      },
      close: async () => {
        await access();
        storage.releaseSyncs();
        if (this.open.get(path) === storage) this.open.delete(path);
        await storage.close();
      },
    };
  }

  /** A write that is under way may or may not have reached the disk. */
  crash(): void {
    for (const storage of this.open.values()) storage.crash(Math.round(this.random()));
    this.open.clear();
    if (this.remembered !== undefined) this.directories = copyOf(this.remembered);
  }

  erase(): void {
    this.directories = new Map();
    this.remembered &&= new Map();
  }

  /** While this is on, the disk confirms writes, but loses them in a crash. */
  setForgetful(isForgetful: boolean): void {
    this.remembered = isForgetful ? (this.remembered ?? copyOf(this.directories)) : undefined;
  }

  private newDirectory(): Directory {
    return { data: new Map(), incarnation: Math.floor(this.random() * 2 ** 32).toString(16) };
  }
}

function copyOf(directories: ReadonlyMap<string, Directory>): Map<string, Directory> {
  return new Map([...directories].map(([path, one]) => [path, { ...one, data: new Map(one.data) }]));
}
