import type { CodeMutant } from '../mutant.ts';

export const resourcesMutants: readonly CodeMutant[] = [
  {
    name: 'pages-freed-early',
    promise: 'A large change counts only with its last batch.',
    file: 'runtime/resources/durable/pages/writer.ts',
    edit: ['if (isCommitted) this', 'if (false) this'],
    caughtBy: [
      [
        'runtime/resources/durable/pages.test.ts',
        'has its last commit after a crash at any batch, also during the move to pages',
      ],
    ],
  },
  {
    name: 'pages-reused-number',
    promise: 'A crash during a large change harms no later one.',
    file: 'runtime/resources/durable/pages/writer.ts',
    edit: ['this.garbage.delete(key);', ''],
    caughtBy: [
      [
        'runtime/resources/durable/pages.test.ts',
        'has its last commit after a crash at any batch, also during the move to pages',
      ],
    ],
  },
  {
    name: 'output-waits-for-background',
    promise: 'No output waits for a background writer.',
    file: 'runtime/kernel/durability/durable-store.ts',
    edit: ['if (participants.length > 0) this', 'this'],
    caughtBy: [
      [
        'runtime/resources/durable/background-structure.test.ts',
        'holds back no output, and other changes only for one small batch',
      ],
    ],
  },
  {
    name: 'background-starves',
    promise: 'A background writer commits even if it cannot catch up.',
    file: 'runtime/resources/durable/persistent-structure.ts',
    edit: ['!this.isCatchingUp || ', ''],
    caughtBy: [
      [
        'runtime/resources/durable/background-structure.test.ts',
        'commits a value that changes faster than it is written, which the tools then read',
      ],
    ],
  },
  {
    name: 'task-before-sync',
    promise: "The start of a task waits until its section's changes are on disk.",
    file: 'runtime/resources/calls/task.ts',
    edit: ['() => this.begin(written.input),', '(this.begin(written.input), () => undefined),'],
    caughtBy: [
      [
        'runtime/node/guarantees.test.ts',
        'the start of a task waits until the changes of its section are on disk',
      ],
    ],
  },
  {
    name: 'call-ids-restart',
    promise: 'After a restart, a late answer is dropped.',
    file: 'runtime/resources/calls/endpoint.ts',
    edit: ['Math.floor((options.environment ?? nodeEnvironment()).random() * 2 ** 52)', '0'],
    caughtBy: [['runtime/node/durable.test.ts', 'never answers a new caller with the id of an old one']],
  },
  {
    name: 'crdt-any-sender',
    promise: 'A message from X is refused unless the peer may act as X.',
    file: 'runtime/resources/crdt/post.ts',
    edit: ["senderOf: (message) => fieldOf(message, 'from'),", ''],
    caughtBy: [
      [
        'runtime/resources/crdt/tls.test.ts',
        'a CRDT refuses a peer that may not act as the replica it names',
      ],
    ],
  },
  {
    name: 'level-never-syncs',
    promise: 'The node writes its changes in one atomic, synced batch.',
    file: 'runtime/resources/durable/level-storage.ts',
    edit: ['{ sync: true, keyEncoding', '{ sync: false, keyEncoding'],
    caughtBy: [
      ['runtime/resources/durable/syncs.test.ts', 'writes a batch of %i changes with one synced call'],
    ],
  },
  {
    name: 'large-batch-unsynced',
    promise: 'The node writes its changes in one atomic, synced batch.',
    file: 'runtime/resources/durable/level-storage.ts',
    edit: ['chained.write(synced)', 'chained.write()'],
    caughtBy: [
      ['runtime/resources/durable/syncs.test.ts', 'writes a batch of %i changes with one synced call'],
    ],
  },
  {
    name: 'writes-into-swapped-directory',
    promise: 'No write begins once another directory has taken the place of the database.',
    file: 'runtime/resources/durable/level-storage.ts',
    edit: ['!this.held.isPinned && !this.guard.isInPlace()', 'false'],
    caughtBy: [
      ['runtime/resources/durable/held-directory.test.ts', 'is not harmed by a later write, with pin: %s'],
    ],
  },
  {
    name: 'reads-from-swapped-directory',
    promise: 'No read begins once another directory has taken the place of the database.',
    file: 'runtime/resources/durable/level-storage.ts',
    edit: ['private readSoon(): Gets {\n    this.refuseHarmfulRead();', 'private readSoon(): Gets {'],
    caughtBy: [
      ['runtime/resources/durable/held-directory.test.ts', 'is not harmed by later reads, with pin: %s'],
    ],
  },
  {
    name: 'node-ignores-pin',
    promise: 'A pinned database keeps to the directory that it has opened.',
    file: 'runtime/node/open-node.ts',
    edit: ['{ pin: pinDirectory }', '{}'],
    caughtBy: [
      ['runtime/resources/durable/held-directory.test.ts', 'is not harmed by a node with pinDirectory'],
    ],
  },
  {
    name: 'given-storage-redoes-for-original',
    promise: 'A copied data directory does not write to the files of the original.',
    file: 'runtime/node/open-node.ts',
    edit: ['redoAtStart(directoryOf(store.storage)', 'redoAtStart(options.directory'],
    caughtBy: [
      [
        'runtime/resources/files/redo-log.test.ts',
        'is redone by the original, but not by a copy, given as %s',
      ],
    ],
  },
  {
    name: 'redo-follows-working-directory',
    promise: 'A repeated write reaches the file that its step has written.',
    file: 'runtime/resources/files/redo-log.ts',
    edit: ['this.movedRoot(write) === resolve(write.directory)', 'true'],
    caughtBy: [
      [
        'runtime/resources/files/redo-log.test.ts',
        'waits for its file system if a relative path now means another place',
      ],
    ],
  },
  {
    name: 'redo-misses-linked-folder',
    promise: 'A repeated write reaches the file that its step has written.',
    file: 'runtime/resources/files/redo-log.ts',
    edit: ['isSameFolder(other, root)', 'other === root'],
    caughtBy: [
      [
        'runtime/resources/files/redo-log.test.ts',
        'is redone by a file system that has the same folder under another path',
      ],
    ],
  },
  {
    name: 'pin-ignored',
    promise: 'A pinned database keeps to the directory that it has opened.',
    file: 'runtime/resources/durable/level-storage.ts',
    edit: ['options.pin === true', 'false'],
    caughtBy: [
      [
        'runtime/resources/durable/held-directory.test.ts',
        'is not harmed by the work that a pinned database has begun',
      ],
    ],
  },
  {
    name: 'always-pinned',
    promise: 'The package level refuses the directory of a running node.',
    file: 'runtime/resources/durable/level-storage.ts',
    edit: ['options.pin === true', 'true'],
    caughtBy: [
      ['runtime/resources/durable/held-directory.test.ts', 'can neither open nor destroy an open database'],
    ],
  },
  {
    name: 'mixed-restore-unnoticed',
    promise: 'A node warns if a copy was restored over its existing files.',
    file: 'runtime/resources/durable/leveldb/location.ts',
    edit: ['this.isMixed = stamps.length > 1;', 'this.isMixed = false;'],
    caughtBy: [
      [
        'runtime/resources/durable/level-copies.test.ts',
        'warns if a restore has left the later files in place',
      ],
    ],
  },
  {
    name: 'level-retries-after-failure',
    promise: 'After a failed write, the storage confirms nothing more.',
    file: 'runtime/resources/durable/level-storage.ts',
    edit: ['if (this.signal.failure !== undefined) throw this.signal.failure;', ''],
    caughtBy: [['runtime/resources/durable/syncs.test.ts', 'confirms no write after one that has failed']],
  },
  {
    name: 'swollen-directory-stays',
    promise: 'A directory that has grown under an earlier release shrinks by itself.',
    file: 'runtime/resources/durable/compaction/compactor.ts',
    edit: ['sum + bytes, 0);\n    this.startIfDue();', 'sum + bytes, 0);'],
    caughtBy: [
      [
        'runtime/resources/durable/compaction.test.ts',
        'falls without a write, in bounded pieces, if an earlier release let it swell',
      ],
    ],
  },
  {
    name: 'scan-keeps-snapshot',
    promise: 'A read gives the last value that was written.',
    file: 'runtime/resources/durable/level-iterator.ts',
    edit: ['{ ...options, snapshot }', 'options'],
    caughtBy: [
      [
        'runtime/resources/durable/stale-reads.test.ts',
        'an open scan sees its own moment, but makes no compaction keep several versions of a key',
      ],
    ],
  },
  {
    name: 'write-overtakes-get',
    promise: 'A read gives the last value that was written.',
    file: 'runtime/resources/durable/level-storage.ts',
    edit: ['if (this.gets.size > 0) await Promise.allSettled(this.gets);', ''],
    caughtBy: [
      [
        'runtime/resources/durable/stale-reads.test.ts',
        'a write waits for the gets that are in progress, and so for their snapshots',
      ],
    ],
  },
  {
    name: 'deepest-tables-stay',
    promise: "A directory's size follows its data.",
    file: 'runtime/resources/durable/compaction/compactor.ts',
    edit: ['unusedKeysIn(piece, tables)', '[]'],
    caughtBy: [
      [
        'runtime/resources/durable/compaction.test.ts',
        'falls without a write, in bounded pieces, if an earlier release let it swell',
      ],
    ],
  },
  {
    name: 'compaction-in-one-piece',
    promise: 'The storage compacts about 16 MB at a time.',
    file: 'runtime/resources/durable/compaction/pieces.ts',
    edit: ['bytes < pieceBytes', 'true'],
    caughtBy: [
      [
        'runtime/resources/durable/compaction.test.ts',
        'falls without a write, in bounded pieces, if an earlier release let it swell',
      ],
    ],
  },
  {
    name: 'deletions-free-nothing',
    promise: "A directory's size follows its data.",
    file: 'runtime/resources/durable/compaction/compactor.ts',
    edit: ['else this.live.delete(operation.key);', ''],
    caughtBy: [['runtime/resources/durable/compaction.test.ts', 'falls when data are deleted']],
  },
  {
    name: 'short-runs-never-compact',
    promise: 'Frequent restarts leave no garbage behind.',
    file: 'runtime/resources/durable/compaction/compactor.ts',
    edit: ['Math.min(4 * this.writtenBytes, mostOwedBytes)', '0'],
    caughtBy: [
      [
        'runtime/resources/durable/compaction.test.ts',
        'falls before a short run has closed, in proportion to its writes',
      ],
    ],
  },
  {
    name: 'live-pieces-compacted',
    promise: 'A compaction skips ranges that are mostly live.',
    file: 'runtime/resources/durable/compaction/compactor.ts',
    edit: ['(1 + garbageShare) * pieceLiveBytes', '0'],
    caughtBy: [['runtime/resources/durable/compaction.test.ts', 'rewrites no piece whose data are live']],
  },
  {
    name: 'compaction-ends-empty-log',
    promise: 'A crash during a compaction loses nothing.',
    file: 'runtime/resources/durable/compaction/range-compactor.ts',
    edit: ['await this.confirm(unusedKeys);', ''],
    caughtBy: [
      [
        'runtime/resources/durable/compaction.test.ts',
        'never ends an empty log, which the checks would take for damage after a crash',
      ],
    ],
  },
  {
    name: 'compactions-take-all-threads',
    promise: "Compaction takes one of Node's four worker threads.",
    file: 'runtime/resources/durable/compaction/range-compactor.ts',
    edit: ['lastCompaction = compaction.catch(() => undefined);', ''],
    caughtBy: [
      [
        'runtime/resources/durable/compaction.test.ts',
        'holds one worker thread, however many databases need it',
      ],
    ],
  },
  {
    name: 'compaction-chases-writes',
    promise: 'Reads and writes continue during a compaction.',
    file: 'runtime/resources/durable/compaction/range-compactor.ts',
    edit: ['this.fallingKeys += 1;', ''],
    caughtBy: [
      [
        'runtime/resources/durable/compaction.test.ts',
        'ends each table that is written meanwhile with a lower key, so that it does not chase them',
      ],
    ],
  },
  {
    name: 'compaction-crowds-level-one',
    promise: 'Reads and writes continue during a compaction.',
    file: 'runtime/resources/durable/compaction/range-compactor.ts',
    edit: ['> mostLevelOneBytes', '> Infinity'],
    caughtBy: [
      ['runtime/resources/durable/compaction.test.ts', 'waits until LevelDB has emptied a large level 1'],
    ],
  },
  {
    name: 'mark-names-unsynced-log',
    promise: 'A crash during a compaction loses nothing.',
    file: 'runtime/resources/durable/leveldb/sync-mark.ts',
    edit: ['bytes > 0 || this.log === undefined', 'true'],
    caughtBy: [
      [
        'runtime/resources/durable/sync-mark.test.ts',
        'the sync mark names no log that a compaction has only just begun',
      ],
    ],
  },
  {
    name: 'unused-pages-stay',
    promise: "A directory's size follows its data.",
    file: 'runtime/resources/durable/stored-structure.ts',
    edit: ['of this.takeGarbage())', 'of this.takeGarbage().slice(0, 3))'],
    caughtBy: [
      ['runtime/resources/durable/pages.test.ts', 'writes little for a removed range, and frees its pages'],
    ],
  },
  {
    name: 'staged-pages-stay',
    promise: "A directory's size follows its data.",
    file: 'runtime/resources/durable/persistent-structure.ts',
    edit: ['deletions.length > 0', 'false'],
    caughtBy: [
      ['runtime/resources/durable/pages.test.ts', 'deletes on opening the pages that a crash has left'],
    ],
  },
  {
    name: 'deleted-pairs-stay',
    promise: 'A server takes a snapshot after its data have lost a third of their size.',
    file: 'systems/raftkvs/server/compaction-policy.ts',
    edit: [' || isOversized', ''],
    caughtBy: [
      [
        'systems/raftkvs/compaction-policy.test.ts',
        'data that lose a third of their size bring one snapshot forward, unless they are small',
      ],
    ],
  },
  {
    name: 'log-forgets-dependency',
    promise: 'No outsider sees state that a crash could undo.',
    file: 'runtime/resources/durable/persistent-log.ts',
    edit: ['this.dependsOnStores = scope.dependsOnStores;', ''],
    caughtBy: [['runtime/node/guarantees.test.ts', 'if other archetypes pass it on through %s']],
  },
  {
    name: 'channel-forgets-dependency',
    promise: 'No outsider sees state that a crash could undo.',
    file: 'runtime/resources/channels/channel.ts',
    edit: ['this.dependsOnStores = scope.dependsOnStores;', ''],
    caughtBy: [['runtime/node/guarantees.test.ts', 'if other archetypes pass it on through %s']],
  },
  {
    name: 'file-forgets-dependency',
    promise: 'No outsider sees state that a crash could undo.',
    file: 'runtime/resources/files/file-resource.ts',
    edit: ['this.dependsOnStores = scope.dependsOnStores;', ''],
    caughtBy: [
      [
        'runtime/node/guarantees.test.ts',
        'if another archetype reads it from a file that is not replaced yet',
      ],
    ],
  },
  {
    name: 'answer-lost-in-silence',
    promise: 'A call is rejected if its answer cannot reach the disk.',
    file: 'runtime/resources/calls/endpoint.ts',
    edit: [
      'if (this.settle(call)) call.reject(cause);',
      'if (this.settle(call)) call.resolve(cause as Reply);',
    ],
    caughtBy: [
      [
        'runtime/node/guarantees.test.ts',
        'a call is rejected if the changes behind its answer cannot be stored',
      ],
    ],
  },
  {
    name: 'file-unsynced',
    promise: 'A write to a file is durable once it is published.',
    file: 'runtime/resources/files/file-access.ts',
    edit: ['await file.sync();', ''],
    caughtBy: [
      [
        'runtime/resources/durable/syncs.test.ts',
        'a file is synced before it replaces the old one, and its directory afterwards',
      ],
    ],
  },
  {
    name: 'directory-unsynced',
    promise: 'A write to a file is durable once it is published.',
    file: 'runtime/resources/files/file-access.ts',
    edit: ['fsyncSync(handle);', ''],
    caughtBy: [
      [
        'runtime/resources/durable/syncs.test.ts',
        'a file is synced before it replaces the old one, and its directory afterwards',
      ],
    ],
  },
  {
    name: 'incarnation-unsynced',
    promise: 'A data directory keeps its incarnation.',
    file: 'runtime/resources/durable/level-identity.ts',
    edit: ['{ sync: true }', '{}'],
    caughtBy: [
      [
        'runtime/resources/durable/syncs.test.ts',
        'syncs the identity and the incarnation of a new directory',
      ],
    ],
  },
  {
    name: 'task-timeout-no-abort',
    promise: 'A time limit aborts the signal of a call.',
    file: 'runtime/resources/calls/task.ts',
    edit: ['controller.abort(new ResourceError(', 'void (new ResourceError('],
    caughtBy: [['runtime/node/grace.test.ts', 'aborts the signal, and gives a failure']],
  },
  {
    name: 'task-late-result',
    promise: 'A result that comes after the time limit is dropped.',
    file: 'runtime/resources/calls/task.ts',
    edit: ['if (this.running === call) this.end(', 'if (this.running !== undefined) this.end('],
    caughtBy: [['runtime/node/grace.test.ts', 'drops a late result, and starts anew for each call']],
  },
  {
    name: 'grace-starts-calls',
    promise: 'In a grace period, a section that would start a call blocks.',
    file: 'runtime/node/grace.ts',
    edit: ['return this.mayStartTasks;', 'return true;'],
    caughtBy: [
      ['runtime/node/grace.test.ts', 'lets a call end and starts no other, so that none is interrupted'],
    ],
  },
  {
    name: 'grace-loses-result',
    promise: 'A grace period lasts until the results are taken.',
    file: 'runtime/node/grace.ts',
    edit: ['if (!hasResult && !isRunning) this.end();', 'if (!isRunning) this.end();'],
    caughtBy: [
      ['runtime/node/grace.test.ts', 'admits a section that takes a result and starts the next call'],
    ],
  },
  {
    name: 'effects-lost-in-crash',
    promise: 'The effects of a task survive crashes and restored backups.',
    file: 'compiler/resolve/library-resources.ts',
    edit: ['[effects |-> task.effects, key', '[effects |-> <<>>, key'],
    caughtBy: [['compiler/library/resources.test.ts', 'survive the crash of %s']],
  },
  {
    name: 'effects-without-key',
    promise: 'Without a key, each call of a task is an effect.',
    file: 'compiler/resolve/library-resources.ts',
    edit: [
      '$variable.effects : $variable.key # "" /\\ $variable.effects[i].input[$variable.key]',
      '$variable.effects : $variable.key = "" \\/ $variable.effects[i].input[$variable.key]',
    ],
    caughtBy: [['compiler/library/resources.test.ts', 'charges at most once with %s: %s']],
  },
  {
    name: 'retry-without-pause',
    promise: 'Retry pauses after a failure, also across a restart.',
    file: 'compiler/resolve/library-resources.ts',
    edit: ['retryPause: await clock >= deadline;', 'retryPause:'],
    caughtBy: [['simulation/task-faults.test.ts', 'the pause of Retry survives a restart']],
  },
  {
    name: 'late-call-dies',
    promise: 'A late call of a task lands after the restart.',
    file: 'simulation/machine.ts',
    edit: ['this.former?.tasks.abandon();', ''],
    caughtBy: [['simulation/task-faults.test.ts', 'a late effect lands after the restart']],
  },
  {
    name: 'task-faults-in-all',
    promise: 'The faults of tasks strike only if they are named.',
    file: 'simulation/options.ts',
    edit: ["'all' ? machineFaults", "'all' ? allFaults"],
    caughtBy: [['simulation/task-faults.test.ts', 'do not strike with faults: %s']],
  },
  {
    name: 'task-restart-idle',
    promise: 'A task runs one call at a time.',
    file: 'runtime/resources/calls/task.ts',
    edit: ['this.isBusy = written !== undefined;', 'this.isBusy = !isTaken;'],
    caughtBy: [
      [
        'runtime/resources/calls/calls.test.ts',
        'is under way again if one section takes a result and starts the next call',
      ],
    ],
  },
  {
    name: 'close-forgets-read-calls',
    promise: 'A call is rejected if its endpoint closes.',
    file: 'runtime/resources/calls/endpoint.ts',
    edit: ['if (this.settle(call)) call.reject(error);', 'void call;'],
    caughtBy: [
      [
        'runtime/resources/calls/calls.test.ts',
        'rejects on closing the calls that the spec has read, and those that it has not',
      ],
    ],
  },
  {
    name: 'close-rejects-answered',
    promise: 'Answers that were waiting for the disk still arrive after close.',
    file: 'runtime/resources/calls/endpoint.ts',
    edit: ['if (!call.isAnswered && !call.isSettled)', 'if (!call.isSettled)'],
    caughtBy: [
      [
        'runtime/node/guarantees.test.ts',
        'an endpoint that closes still gives the answers that wait for the disk: A%s',
      ],
    ],
  },
  {
    name: 'copy-writes-original',
    promise: 'A moved or copied data directory warns instead of redoing a write.',
    file: 'runtime/resources/files/redo-log.ts',
    edit: ['if (move === undefined) return', 'if (write.isReal) return'],
    caughtBy: [
      [
        'runtime/resources/files/redo-log.test.ts',
        'is only reported when a node opens another data directory than the one that logged it',
      ],
    ],
  },
  {
    name: 'redo-older-confirms',
    promise: 'A write to a file in a section that reached the disk is redone.',
    file: 'runtime/resources/files/redo-log.ts',
    edit: ['if (this.waiting.get(key) !== write) return;', ''],
    caughtBy: [
      [
        'runtime/resources/files/redo-log.test.ts',
        'stays in the storage when an earlier write has replaced the file',
      ],
    ],
  },
  {
    name: 'majority-unwarned',
    promise: 'After five seconds without a majority, the node warns with MAJORITY_MISSING.',
    file: 'runtime/resources/replicated/replicated-variable.ts',
    edit: ['this.timers.push(this.after(warningMilliseconds, () => this.warnOfWait()));', ''],
    caughtBy: [
      [
        'runtime/resources/replicated/guarantees.test.ts',
        'a section without a majority waits, and its node warns after five seconds',
      ],
    ],
  },
  {
    name: 'rep-doubt-silent',
    promise: 'A write that may still take effect fails with RESOURCE_IN_DOUBT.',
    file: 'runtime/resources/replicated/replicated-variable.ts',
    edit: ['if (value === read) return false;', 'return false;'],
    caughtBy: [
      [
        'runtime/resources/replicated/guarantees.test.ts',
        'rejects with RESOURCE_IN_DOUBT if a write has no majority yet',
      ],
    ],
  },
  {
    name: 'rep-unused-finished',
    promise: 'A replica that has not used the variable yet has not finished.',
    file: 'runtime/resources/replicated/replicated-variable.ts',
    edit: ['this.users.size === 0 || [...this.users]', '[...this.users]'],
    caughtBy: [
      [
        'runtime/resources/replicated/guarantees.test.ts',
        "lingers beyond the node's limit for one that has not used the variable, and then warns",
      ],
    ],
  },
  {
    name: 'file-reader-loses-content',
    promise: 'Busy readers of files do not starve a step that reads several.',
    file: 'runtime/resources/files/file-resource.ts',
    edit: ['written !== undefined || this.readers.size === 0', 'true'],
    caughtBy: [
      [
        'runtime/resources/files/readers.test.ts',
        'a step reads several files beside busy readers, with the seed %i',
      ],
    ],
  },
  {
    name: 'file-stale-between-writes',
    promise: 'A section reads the last committed write to a file.',
    file: 'runtime/resources/files/file-resource.ts',
    edit: ['if (this.publishing === 0) this.unpublished = undefined;', 'this.unpublished = undefined;'],
    caughtBy: [
      [
        'runtime/resources/files/file-system.test.ts',
        'shows the last committed write while an earlier one replaces the file',
      ],
    ],
  },
  {
    name: 'sibling-directory-inside',
    promise: 'A file system reaches no file outside its directory.',
    file: 'runtime/resources/files/file-system.ts',
    edit: ['!path.startsWith(below)', '(!path.startsWith(this.root) || path === this.root)'],
    caughtBy: [
      [
        'runtime/resources/files/file-system.test.ts',
        "rejects a path in a directory whose name only begins with the root's",
      ],
    ],
  },
  {
    name: 'removed-write-acked',
    promise: 'A write to a directory that was removed is not confirmed.',
    file: 'runtime/resources/durable/level-storage.ts',
    edit: ['if (isInPlace) {\n        this.syncMark', 'if ((isInPlace = true)) {\n        this.syncMark'],
    caughtBy: [
      [
        'runtime/resources/durable/level-storage.test.ts',
        'does not confirm a write during which the directory is removed',
      ],
    ],
  },
  {
    name: 'giving-up-loses-next-call',
    promise: 'A read of an endpoint gives the oldest call.',
    file: 'runtime/resources/calls/endpoint.ts',
    edit: ['this.taken === 0 && ', ''],
    caughtBy: [
      [
        'runtime/node/interference.test.ts',
        'a caller that gives up while its call is being committed does not lose the next call',
      ],
    ],
  },
  {
    name: 'log-padding-is-damage',
    promise: 'An intact data directory opens after a crash.',
    file: 'runtime/resources/durable/leveldb/log-file.ts',
    edit: ['if (rest < headerBytes) position += rest;', ''],
    caughtBy: [
      [
        'runtime/resources/durable/level-log.test.ts',
        'a log is intact if a record leaves %i bytes of its block',
      ],
    ],
  },
  {
    name: 'grace-excuses-for-good',
    promise: 'During a grace period, a section that would start a call blocks.',
    file: 'runtime/node/grace.ts',
    edit: ['this.mayStartTasks = false;\n    this.begin();', 'this.begin();'],
    caughtBy: [
      [
        'runtime/node/elements.test.ts',
        'a grace period admits a section that takes a result and starts another task, but not the next',
      ],
    ],
  },
];
