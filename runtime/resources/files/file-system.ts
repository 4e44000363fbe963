import { resolve, sep } from 'node:path';
import type { Readable, Writable } from '../../kernel/contract/directions.ts';
import type { DurableStore } from '../../kernel/durability/durable-store.ts';
import type { Attempt, CommitScope, Resource } from '../../kernel/resource.ts';
import { isString } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { closedError, ResourceError } from '../errors.ts';
import { nodeFileAccess } from './file-access.ts';
import type { FileAccess } from './file-access.ts';
import { FileResource } from './file-resource.ts';
import { Recovery } from './recovery.ts';
import { abbreviated } from '../variables/function-value.ts';
import { ResourceMap } from '../variables/resource-map.ts';

/** The files under a directory; the index is the path within it. */
export class FileSystem extends ResourceMap<Readable<string> & Writable<string>> {
  private readonly root: string;
  private readonly access: FileAccess;
  private readonly files = new Map<string, FileResource>();
  private readonly recovery: Recovery;

  constructor(directory: string, access?: FileAccess) {
    super();
    this.root = resolve(directory);
    this.access = access ?? nodeFileAccess(this.root);
    this.recovery = new Recovery({ directory, isReal: access === undefined }, this.access, () => {
      for (const file of this.files.values()) file.wake();
    });
  }

  override satisfiedModels(): readonly string[] | undefined {
    return ['FileSystem'];
  }

  override onStarting(scope: CommitScope): void {
    this.recovery.start(scope.dependsOnStores);
    scope.follow?.(this.recovery);
  }

  /**
   * Node only: completes the writes that its store has logged. An archetype without storage needs that too. It would else
   * read old contents, and lose its own writes once a durable archetype starts.
   */
  recoverFrom(store: DurableStore): void {
    this.recovery.start([store]);
  }

  override async close(): Promise<void> {
    // The contexts have reported a failure.
    await Promise.all([super.close(), this.recovery.whenIdle().catch(() => undefined)]);
  }

  override get mayVeto(): boolean {
    return true;
  }

  override index(index: Value, _attempt: Attempt): FileResource {
    const path = this.pathOf(index);
    const known = this.files.get(path);
    if (known !== undefined) return known;
    if (this.isClosed) throw closedError(`file system ${this.root}`);
    const file = new FileResource(path, this.access, this.recovery);
    this.files.set(path, file);
    return file;
  }

  protected override elements(): Iterable<Resource> {
    return this.files.values();
  }

  private pathOf(index: Value): string {
    if (!isString(index)) {
      throw new ResourceError(
        'RESOURCE_FILE',
        `a file's path is a string, but it is given as ${abbreviated(index)}`,
      );
    }
    const path = resolve(this.root, index);
    const below = this.root.endsWith(sep) ? this.root : this.root + sep;
    if (!path.startsWith(below) || index.includes('\0') || !index.isWellFormed()) {
      throw new ResourceError(
        'RESOURCE_FILE',
        `${abbreviated(index)} is no path of a file under ${this.root}`,
      );
    }
    return path;
  }
}

/** The files under `root`, as strings. A path outside `root` is an error, and so is reading a missing file. */
export function newFileSystem(root: string, access?: FileAccess): FileSystem {
  return new FileSystem(root, access);
}
