import { FailureSignal } from '../../kernel/failure-signal.ts';
import type { Outlet } from '../../kernel/contract/outlet.ts';
import { Resource } from '../../kernel/resource.ts';
import type { Attempt, CommitScope, Verdict } from '../../kernel/resource.ts';
import { isString } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { closedError, ResourceError } from '../errors.ts';
import { AwaitedFiles } from './awaited-files.ts';
import { fileError } from './file-access.ts';
import type { FileAccess, StagedFile } from './file-access.ts';
import type { Recovery } from './recovery.ts';
import { RedoLog } from './redo-log.ts';
import { abbreviated } from '../variables/function-value.ts';

/**
 * One file, as a string. A read blocks until the content is loaded. A write is synced to a temporary file before the
 * commit, and atomically replaces the file when the section's effects are released. If they wait for a store, the write is
 * logged there too. A parked reader wakes when the file changes, even if another program changed it.
 */
export class FileResource extends Resource implements Outlet {
  private readonly path: string;
  private readonly files: FileAccess;
  private readonly recovery: Recovery;
  /** The content read from disk. Cached until the sections that read it have ended, or the file changes. */
  private content: string | undefined = undefined;
  private loading: Promise<unknown> | undefined = undefined;
  /** Since the load began, the file was written, or all sections that wanted it have ended. */
  private isLoadStale = false;
  /** The error of the last load, to be thrown in the section that started it. */
  private loadFailure: ResourceError | undefined = undefined;
  /** The contexts whose current section has read the file, or waits for it. */
  private readonly readers = new Set<Attempt>();
  /** Those that have come after `content`. They load the file again, since another program may have changed it. */
  private readonly lateReaders = new Set<Attempt>();
  private stopWatching: (() => void) | undefined = undefined;
  /** The content written by the current section. */
  private written: string | undefined = undefined;
  private staged: StagedFile | undefined = undefined;
  /** Counts finished sections, to detect staging that completes after its section has ended. */
  private sections = 0;
  /** Committed content that has not replaced the file yet. */
  private unpublished: string | undefined = undefined;
  private publishing = 0;
  /** Fails if a committed write could not be published, which leaves the file in an unknown state. */
  private readonly broken = new FailureSignal<ResourceError>();
  private closed = false;

  constructor(path: string, files: FileAccess, recovery: Recovery) {
    super();
    this.path = path;
    this.files = files;
    this.recovery = recovery;
  }

  override get mayVeto(): boolean {
    return true;
  }

  override preCommit(_attempt: Attempt): Verdict {
    return this.written === undefined ? true : this.stage(this.written, this.sections);
  }

  override commit(scope: CommitScope): void {
    this.sections += 1;
    const { written, staged } = this;
    // Other readers keep the content. Otherwise busy ones would starve a section that needs several files.
    if (written !== undefined || this.readers.size === 0) this.forget();
    if (written === undefined || staged === undefined) return;
    this.written = undefined;
    this.staged = undefined;
    this.unpublished = written;
    // A waiting reader needs no load, which the next write would make stale again.
    if (this.readers.size > 0) this.content = written;
    this.publishing += 1;
    this.dependsOnStores = scope.dependsOnStores;
    scope.follow?.(this);
    const store = scope.dependsOnStores?.[0];
    const onPublished = store && RedoLog.of(store).add(this.recovery.home, this.path, written);
    const publish = (): void => this.publish(staged, onPublished);
    const lost = (): void => {
      this.discard(staged);
      this.forget();
      this.endPublishing();
    };
    if (scope.releaseFirst === undefined) scope.release(publish, lost);
    else scope.releaseFirst(publish, lost);
    this.wake();
  }

  override abort(): void {
    this.sections += 1;
    this.written = undefined;
    if (this.staged !== undefined) this.discard(this.staged);
    this.staged = undefined;
  }

  override close(): Promise<void> {
    if (!this.closed) {
      this.closed = true;
      this.forget();
      this.wake();
    }
    return Promise.resolve();
  }

  /** Publishing is synchronous, so it has succeeded or failed by the time the section's effects are released. */
  whenIdle(): Promise<void> {
    return this.broken.failure === undefined ? Promise.resolve() : Promise.reject(this.broken.failure);
  }

  onFailure(listener: (error: Error) => void): () => void {
    return this.broken.onFailure(listener);
  }

  protected override readValue(attempt: Attempt): Value | undefined {
    if (!this.isUsable(attempt)) {
      attempt.delay = { resource: this, work: this.recovery };
      return undefined;
    }
    this.addReader(attempt);
    const known =
      this.written ?? this.unpublished ?? (this.lateReaders.has(attempt) ? undefined : this.content);
    if (known !== undefined) {
      AwaitedFiles.noteAnswer(attempt, this);
      return known;
    }
    const failure = this.loadFailure;
    if (failure !== undefined) {
      this.loadFailure = undefined;
      throw failure;
    }
    const hold = AwaitedFiles.noteWait(attempt, this).keepChanging ? 'rationed' : undefined;
    // A load needs no other resource, so the section may hold all of them.
    attempt.delay = { resource: this, work: (this.loading ??= this.load()), mayHold: () => true, hold };
    return undefined;
  }

  protected override writeValue(value: Value, attempt: Attempt): boolean {
    if (!this.isUsable(attempt)) return false;
    if (!isString(value)) {
      throw new ResourceError(
        'RESOURCE_BAD_VALUE',
        `the file ${this.path} takes a string, but ${abbreviated(value)} is written to it`,
      );
    }
    // A host's own `FileAccess` may replace such a character in silence.
    if (!this.recovery.home.isReal && !value.isWellFormed()) {
      throw new ResourceError(
        'RESOURCE_BAD_VALUE',
        `the file ${this.path} holds UTF-8, which cannot express the lone surrogate at offset ${value.search(/\p{Surrogate}/u)}; write well-formed text`,
      );
    }
    this.written = value;
    return true;
  }

  protected override onParked(): void {
    if (this.content === undefined || this.stopWatching !== undefined || this.closed) return;
    // The watch would take our own write for another program's, and drop the content that the readers have just got.
    if (this.unpublished !== undefined) return;
    const changed = (): void => {
      this.forget();
      this.wake();
    };
    const seen = this.content;
    const stop = this.files.watch(this.path, changed, (error) => {
      this.broken.fail(fileError(this.path, 'watched', error));
      changed();
    });
    if (this.content === undefined) {
      stop();
      return;
    }
    this.stopWatching = stop;
    // The file may have changed between being read and being watched.
    this.files.read(this.path).then(
      (now) => {
        if (this.stopWatching === stop && now !== seen) changed();
      },
      () => {
        if (this.stopWatching === stop) changed();
      },
    );
  }

  private isUsable(attempt: Attempt): boolean {
    if (this.closed) throw closedError(`file ${this.path}`);
    if (this.broken.failure !== undefined) throw this.broken.failure;
    return this.recovery.isDone(attempt.dependsOnStores);
  }

  private load(): Promise<unknown> {
    this.isLoadStale = false;
    return this.files
      .read(this.path)
      .then(
        (content) => {
          if (this.isLoadStale) return;
          this.content = content;
          this.lateReaders.clear();
        },
        (error: unknown) => this.isLoadStale || (this.loadFailure = fileError(this.path, 'read', error)),
      )
      .finally(() => {
        this.loading = undefined;
        this.wake();
      })
      .catch(() => undefined);
  }

  /** The content and the watch last only as long as the sections that want them. */
  private addReader(attempt: Attempt): void {
    if (attempt.afterSection === undefined || this.readers.has(attempt)) return;
    this.readers.add(attempt);
    if (this.content !== undefined) this.lateReaders.add(attempt);
    attempt.afterSection(() => {
      this.readers.delete(attempt);
      this.lateReaders.delete(attempt);
      if (this.readers.size === 0) this.forget();
    });
  }

  private forget(): void {
    this.content = this.loadFailure = undefined;
    this.lateReaders.clear();
    this.isLoadStale = true;
    this.stopWatching?.();
    this.stopWatching = undefined;
  }

  private async stage(content: string, section: number): Promise<boolean> {
    let staged: StagedFile;
    try {
      staged = await this.files.stage(this.path, content);
    } catch (error) {
      throw fileError(this.path, 'written', error);
    }
    if (this.sections === section) this.staged = staged;
    else this.discard(staged);
    return true;
  }

  private publish(staged: StagedFile, onPublished: (() => void) | undefined): void {
    try {
      staged.publish();
      onPublished?.();
    } catch (error) {
      this.broken.fail(fileError(this.path, 'written', error));
    }
    this.endPublishing();
  }

  private endPublishing(): void {
    this.publishing -= 1;
    if (this.publishing === 0) this.unpublished = undefined;
    // A reader that has parked meanwhile has no watch yet.
    this.wake();
  }

  /** A leftover temporary file only wastes space, so errors are ignored. */
  private discard(staged: StagedFile): void {
    staged.discard().catch(() => undefined);
  }
}
