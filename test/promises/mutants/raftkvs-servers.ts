import type { CodeMutant } from '../mutant.ts';

export const raftkvsServerMutants: readonly CodeMutant[] = [
  {
    name: 'pages-unmarked',
    promise: '0.2.0 refuses a directory with pages.',
    file: 'systems/raftkvs/server/storage.ts',
    edit: ['mark.set(pagesLevel);', ''],
    caughtBy: [
      [
        'systems/raftkvs/large-snapshots.test.ts',
        'are taken and sent in pages, which closes the directories to 0.2.0',
      ],
    ],
  },
  {
    name: 'stored-rules-unchecked',
    promise: 'A server refuses a directory that other rules have written.',
    file: 'systems/raftkvs/server/bootstrap.ts',
    edit: ['requireStoredRules(rules, storage);', ''],
    caughtBy: [
      [
        'systems/raftkvs/other-rules.test.ts',
        'a directory refuses a forgotten module and another one, until the operator names its rules',
      ],
    ],
  },
  {
    name: 'rules-of-leader-unchecked',
    promise: 'A server stops before it takes entries from a leader with other rules.',
    file: 'systems/raftkvs/server/network.ts',
    edit: ['checkSender(asFunction(message), features);', ''],
    caughtBy: [
      [
        'systems/raftkvs/other-rules.test.ts',
        'an emptied server that lacks the module stops by itself, and then joins with it',
      ],
    ],
  },
  {
    name: 'backup-without-rules',
    promise: 'A restored cluster needs the module of its backup.',
    file: 'systems/raftkvs/server/restore.ts',
    edit: ['storage.rules.set(rules);', ';'],
    caughtBy: [['systems/raftkvs/other-rules.test.ts', 'a restored cluster needs the module of its backup']],
  },
  {
    name: 'moved-back-directory-votes',
    promise: 'An outdated data directory does not vote until the cluster accepts it.',
    file: 'systems/raftkvs/server/storage.ts',
    edit: ['(exchanges ?? 0) > 0', 'false'],
    caughtBy: [
      [
        'systems/raftkvs/data-directory.test.ts',
        'does not vote after it was copied or moved back, unless it is trusted by its name',
      ],
    ],
  },
  {
    name: 'replaced-directory-counts',
    promise: 'The other servers do not count a data directory that the cluster has replaced.',
    file: 'systems/raftkvs/server/incarnation-guard.ts',
    edit: ['!this.admitsSender(message, features ?? [])', 'false'],
    caughtBy: [
      [
        'systems/raftkvs/incarnation-guard.test.ts',
        'elects nobody who lacks a write, stops, and rejoins without its anchor',
      ],
    ],
  },
  {
    name: 'replaced-directory-catches-up',
    promise: 'A server stops before it stores the entry that has replaced its data directory.',
    file: 'systems/raftkvs/server/incarnation-guard.ts',
    edit: ['storage.isLearner.value === true ||', 'id > 0 ||'],
    caughtBy: [['systems/raftkvs/incarnation-guard.test.ts', 'stops if it is offered a snapshot']],
  },
  {
    name: 'loading-server-counts-as-absent',
    promise: 'New servers wait for one that is loading its data.',
    file: 'systems/raftkvs/server/founding-timer.ts',
    edit: ['if (server === undefined) return true;', 'if (server !== 0) return true;'],
    caughtBy: [
      [
        'systems/raftkvs/founding-timer.test.ts',
        'servers on new machines wait for a survivor that is still loading',
      ],
    ],
  },
  {
    name: 'loading-shortens-every-timeout',
    promise: 'The time for loading counts only towards the first election timeout.',
    file: 'systems/raftkvs/server/election-timer.ts',
    edit: ['credit = 0;', ''],
    caughtBy: [
      [
        'systems/raftkvs/election-timer.test.ts',
        'loading shortens the first election timeout, down to a heartbeat',
      ],
    ],
  },
  {
    name: 'scans-fill-the-log',
    promise: 'Other writes pass between transactions that scan ranges.',
    file: 'systems/raftkvs/client/packer.ts',
    edit: ['mostScansUnderWay - this.scansUnderWay', 'mostScansUnderWay'],
    caughtBy: [
      [
        'systems/raftkvs/packer.test.ts',
        'lets other writes pass those that scan ranges, of which two packs are under way',
      ],
    ],
  },
  {
    name: 'writes-gather-forever',
    promise: 'Writes gather for at most 100 ms.',
    file: 'systems/raftkvs/client/packer.ts',
    edit: ['this.writes.callers.length > 0', 'false'],
    caughtBy: [
      [
        'systems/raftkvs/packer.test.ts',
        'gathers writes behind two unanswered packs, until one ends or 100 ms pass',
      ],
    ],
  },
  {
    name: 'history-beyond-heap',
    promise: 'A server refuses a history for which its heap has no room.',
    file: 'systems/raftkvs/server/history-room.ts',
    edit: ['if (history > most)', 'if (false)'],
    caughtBy: [
      ['systems/raftkvs/bounded-steps.test.ts', 'cannot be set to a size that a server could not honour'],
    ],
  },
  {
    name: 'emptied-server-founds',
    promise: 'A server that had another directory never proceeds without silent servers.',
    file: 'systems/raftkvs/server/founding.ts',
    edit: ['hadDirectory ? Infinity', 'false ? Infinity'],
    caughtBy: [
      [
        'systems/raftkvs/founding.test.ts',
        'proceeds without silent servers only if it never had another directory',
      ],
    ],
  },
  {
    name: 'learner-forgets-members',
    promise: 'A server also waits for added servers that its configuration lacks.',
    file: 'systems/raftkvs/server/contacts.ts',
    edit: ['this.isLearner ? this.remembered : []', '[]'],
    caughtBy: [
      ['systems/raftkvs/founding.test.ts', 'neither forgets the noted members nor invents a lost note'],
    ],
  },
  {
    name: 'revisions-unmarked',
    promise: 'Earlier releases refuse a directory with revisions.',
    file: 'systems/raftkvs/server/revisions-mark.ts',
    edit: ['entry === earlier.valueAt(former)', 'true'],
    caughtBy: [
      [
        'systems/raftkvs/data-directory.test.ts',
        'is marked for an uncommitted entry that needs revisions, even if that replaces another',
      ],
    ],
  },
  {
    name: 'ready-while-behind',
    promise: 'A ready server is at most 1,024 entries behind.',
    file: 'systems/raftkvs/server/health.ts',
    edit: ['return isBehind', 'return false'],
    caughtBy: [
      ['systems/raftkvs/health.test.ts', 'is ready only if it votes, has caught up and is not stopping'],
    ],
  },
  {
    name: 'stalled-leader-logs-writes',
    promise: 'A leader that has a majority only with learners takes no reads or writes.',
    file: 'systems/raftkvs/server/running-server.ts',
    edit: ['&& this.checkup.isStalled', '&& false'],
    caughtBy: [
      [
        'systems/raftkvs/outages.test.ts',
        'a leader whose majority needs a learner is unhealthy and logs no writes, until a voter returns',
      ],
    ],
  },
  {
    name: 'backup-of-stale-state',
    promise: 'A backup has every write that was acknowledged before it began.',
    file: 'systems/raftkvs/server/backup-source.ts',
    edit: ["asFunction(fieldOf(machine, 'sessions')).get(node) === undefined", 'false'],
    caughtBy: [
      [
        'systems/raftkvs/backup-protocol.test.ts',
        'supplies only a state that has the session of the client, and that is on disk',
      ],
    ],
  },
  {
    name: 'backup-repeats-part',
    promise: 'A backup holds one consistent state.',
    file: 'systems/raftkvs/backup/transfer.ts',
    edit: ['reply.from === from', 'true'],
    caughtBy: [
      [
        'systems/raftkvs/backup-protocol.test.ts',
        'asks again for a lost part, and ignores a repeated part or one of another server',
      ],
    ],
  },
  {
    name: 'http-doubt-hidden',
    promise: 'A request whose mayHaveTakenEffect is false has changed nothing.',
    file: 'systems/raftkvs/http/app.ts',
    edit: ["problem, route.method !== 'GET'", 'problem, false'],
    caughtBy: [
      [
        'systems/raftkvs/http-capacity.test.ts',
        'says that an unanswered write may take effect, even while it closes',
      ],
    ],
  },
  {
    name: 'etcd-write-called-refused',
    promise: 'A write that has taken effect is not reported as refused.',
    file: 'systems/raftkvs/etcd/unary-call.ts',
    edit: ["'UNAVAILABLE',", "'RESOURCE_EXHAUSTED',"],
    caughtBy: [
      ['systems/raftkvs/etcd-calls.test.ts', 'is never reported as refused after its write has taken effect'],
    ],
  },
  {
    name: 'etcd-pages-change-revision',
    promise: 'Range reads its pages at one revision.',
    file: 'systems/raftkvs/client/pager.ts',
    edit: ['revision: range.revision === 0 ?', 'revision: true ?'],
    caughtBy: [
      [
        'systems/raftkvs/etcd-calls.test.ts',
        'keeps the revision that the caller names, or else that of its first page',
      ],
    ],
  },
  {
    name: 'client-accepts-any-listener',
    promise: 'A client talks only to a peer that has proved to be a server.',
    file: 'systems/raftkvs/client/credentials.ts',
    edit: ["idInName('server', name) ?", 'true ?'],
    caughtBy: [
      [
        'systems/raftkvs/client-guards.test.ts',
        'takes a peer only for the server that its certificate names',
      ],
    ],
  },
  {
    name: 'swapped-directory-gets-notes',
    promise: 'A server writes none of its files once its directory is out of place.',
    file: 'systems/raftkvs/server/storage.ts',
    edit: ['disk.requireInPlace?.()', 'undefined'],
    caughtBy: [
      ['systems/raftkvs/data-directory.test.ts', 'gets no note of a new member, and the server stops'],
    ],
  },
  {
    name: 'later-survivor-ignored',
    promise: 'A survivor leaves a recovery to one that was added again.',
    file: 'systems/raftkvs/server/running-server.ts',
    edit: [' && this.survivorGuard.admits(message)', ''],
    caughtBy: [
      [
        'systems/raftkvs/later-survivor.test.ts',
        'a survivor that calls another removed leaves the recovery to it, if that has later writes',
      ],
    ],
  },
  {
    name: 'unknown-survivor-ignored',
    promise: 'New servers elect no survivor that has never heard of a server in their files.',
    file: 'systems/raftkvs/server/later-survivor.ts',
    edit: ['return this.supports(this.describedCandidate(id, log));', 'return true;'],
    caughtBy: [
      [
        'systems/raftkvs/later-survivor.test.ts',
        'new servers do not elect a survivor that has never heard of an added one',
      ],
    ],
  },
  {
    name: 'removals-forgotten',
    promise:
      'An emptied server waits for one that was added again, even if a survivor calls that one removed.',
    file: 'systems/raftkvs/server/contacts.ts',
    edit: ['if (index === 0) return;', 'if (index >= 0) return;'],
    caughtBy: [
      [
        'systems/raftkvs/later-survivor.test.ts',
        'emptied servers wait for a survivor that was added again, even if it starts last',
      ],
    ],
  },
  {
    name: 'unlisted-candidate-believed',
    promise: 'New servers wait for every server in their files, even if they cannot ask the candidate.',
    file: 'systems/raftkvs/server/later-survivor.ts',
    edit: ["return addresses.presenceOf(id) === 'answers' &&", 'return'],
    caughtBy: [
      [
        'systems/raftkvs/later-survivor.test.ts',
        'new servers wait for the others in their file, although it lacks the candidate',
      ],
    ],
  },
  {
    name: 'half-added-survivor-unnamed',
    promise: 'The log names a survivor that holds a recovery up because it was still being added.',
    file: 'systems/raftkvs/server/non-member-survivor.ts',
    edit: ['description.isRetired === true', 'description.removed?.includes(description.id) === true'],
    caughtBy: [
      [
        'systems/raftkvs/later-survivor.test.ts',
        'is named in the log, and leaves the recovery to another survivor once it is empty',
      ],
    ],
  },
  {
    name: 'replaced-machine-misled',
    promise: 'A replaced machine says that another may have its id.',
    file: 'systems/raftkvs/server/address-book.ts',
    edit: ["this.canReach(id) && this.presenceOf(id) === 'silent'", 'false'],
    caughtBy: [
      [
        'systems/raftkvs/incarnation-guard.test.ts',
        'a replaced machine whose successor has another address names that cause, while the others run',
      ],
    ],
  },
  {
    name: 'retired-leader-awaited',
    promise: 'A removed survivor that has passed its writes on does not hold the next election up.',
    file: 'systems/raftkvs/server/later-survivor.ts',
    edit: ['return !hasOnlyTail;', 'return true;'],
    caughtBy: [
      [
        'systems/raftkvs/later-survivor.test.ts',
        'a removed server that is the only survivor passes its writes on, and steps down',
      ],
    ],
  },
  {
    name: 'only-voter-never-waits',
    promise: 'A copy of the only voter waits for a server that was added again.',
    file: 'systems/raftkvs/server/election-timer.ts',
    edit: ['hasExpired && !hold.mayStand();', 'false;'],
    caughtBy: [
      [
        'systems/raftkvs/later-survivor.test.ts',
        'a copy of the only voter waits for a server that was added again',
      ],
    ],
  },
  {
    name: 'replaced-majority-serves',
    promise: 'A majority of replaced directories stops once a server with the later data is up.',
    file: 'systems/raftkvs/server/incarnation-guard.ts',
    edit: ['parts.addresses.onNews(() => this.readDescriptions());', ''],
    caughtBy: [
      [
        'systems/raftkvs/incarnation-guard.test.ts',
        'stops with the rest of its majority, if the survivor starts %s them',
      ],
    ],
  },
  {
    name: 'lost-acceptance-stops-server',
    promise: 'A directory from before a recovery cannot stop the servers that have the later data.',
    file: 'systems/raftkvs/server/incarnation-guard.ts',
    edit: [' || !this.isWitness(description)', ''],
    caughtBy: [
      [
        'systems/raftkvs/incarnation-guard.test.ts',
        'stops no server with its word on an acceptance that the recovery has lost',
      ],
    ],
  },
  {
    name: 'ready-with-one-way-link',
    promise: 'A follower that its leader does not hear is not ready.',
    file: 'systems/raftkvs/server/address-book.ts',
    edit: [' && isCutOff !== true', ''],
    caughtBy: [
      [
        'systems/raftkvs/incarnation-guard.test.ts',
        'a follower that can no longer send to its leader is not ready',
      ],
    ],
  },
  {
    name: 'outdated-directory-restarts',
    promise: 'A server that has stopped on an outdated directory refuses that again.',
    file: 'systems/raftkvs/server/storage.ts',
    edit: ['outdatedNote?.repeatRefusal();', ''],
    caughtBy: [
      ['systems/raftkvs/incarnation-guard.test.ts', 'refuses to start again, although it meets no leader'],
    ],
  },
  {
    name: 'follows-replaced-leader',
    promise: 'A voter keeps its writes if a majority comes back with replaced directories.',
    file: 'systems/raftkvs/server/incarnation-guard.ts',
    edit: ['if (this.isLeaderToResist(message)) return true;', ''],
    caughtBy: [
      [
        'systems/raftkvs/incarnation-guard.test.ts',
        'is not followed by the survivor if it makes a majority with another',
      ],
    ],
  },
];
