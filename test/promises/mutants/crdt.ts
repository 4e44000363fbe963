import type { CodeMutant } from '../mutant.ts';

export const crdtMutants: readonly CodeMutant[] = [
  {
    name: 'crdt-takes-old-acknowledgement',
    promise: 'An acknowledgement counts only for the life that asked for it.',
    file: 'runtime/resources/crdt/gossip.ts',
    edit: ['to === replica.life && round', 'round'],
    caughtBy: [
      [
        'runtime/resources/crdt/former-peer.test.ts',
        'a replica ignores an acknowledgement that was meant for an earlier life',
      ],
    ],
  },
  {
    name: 'crdt-merge-unstored',
    promise: "A durable replica keeps its peers' changes.",
    file: 'runtime/resources/crdt/crdt.ts',
    edit: ['records?.store.markDirty(records);', ''],
    caughtBy: [['runtime/resources/crdt/guarantees.test.ts', "keeps its peers' changes through a crash"]],
  },
  {
    name: 'crdt-merge-leaks',
    promise: 'Peers get a write once its durable changes are on disk.',
    file: 'runtime/resources/crdt/crdt.ts',
    edit: [
      'this.release(() => this.publish(current));\n        this.wake();',
      'this.publish(current);\n        this.wake();',
    ],
    caughtBy: [
      [
        'runtime/resources/crdt/guarantees.test.ts',
        'shows no peer a write that is not on disk, even after a merge',
      ],
    ],
  },
  {
    name: 'whole-state-unsynced',
    promise: 'Peers get a write once its durable changes are on disk.',
    file: 'runtime/resources/crdt/gossip.ts',
    edit: ['packed(released)', 'packed(replica.current)'],
    caughtBy: [['runtime/resources/crdt/guarantees.test.ts', 'leaves such a write out when it sends %s']],
  },
  {
    name: 'log-unsynced',
    promise: 'Peers get a write once its durable changes are on disk.',
    file: 'runtime/resources/crdt/gossip.ts',
    edit: ['number < released.number;', 'number < replica.current.number;'],
    caughtBy: [['runtime/resources/crdt/guarantees.test.ts', 'leaves such a write out when it sends %s']],
  },
  {
    name: 'crdt-acks-before-sync',
    promise: 'close rejects if a write exists on no disk and at no peer.',
    file: 'runtime/resources/crdt/gossip.ts',
    edit: ['this.host.release(() => {\n      const { known', 'queueMicrotask(() => {\n      const { known'],
    caughtBy: [
      [
        'runtime/resources/crdt/guarantees.test.ts',
        "does not take over a peer's last write while its disk %s",
      ],
    ],
  },
  {
    name: 'goodbye-despite-failure',
    promise: 'close rejects if a write exists on no disk and at no peer.',
    file: 'runtime/resources/crdt/gossip.ts',
    edit: ['isStored && peer.life', 'peer.life'],
    caughtBy: [
      [
        'runtime/resources/crdt/guarantees.test.ts',
        "does not take over a peer's last write while its disk %s",
      ],
    ],
  },
  {
    name: 'caught-up-with-one',
    promise: 'caughtUp waits for a peer that is down.',
    file: 'runtime/resources/crdt/crdt.ts',
    edit: ['else if ((left -= 1) === 0) resolve();', 'else resolve();'],
    caughtBy: [['runtime/resources/crdt/guarantees.test.ts', 'waits for every peer']],
  },
  {
    name: 'caught-up-by-old-answer',
    promise: 'After caughtUp, the replica has every change that its peers had at the call.',
    file: 'runtime/resources/crdt/peer.ts',
    edit: ['if (round < catchUp.firstRound) continue;', ''],
    caughtBy: [
      [
        'runtime/resources/crdt/guarantees.test.ts',
        'does not take an answer that a peer gave before the call',
      ],
    ],
  },
  {
    name: 'linger-not-renewed',
    promise: 'close gives up after lingerMilliseconds without progress.',
    file: 'runtime/resources/crdt/crdt.ts',
    edit: ['timer?.cancel();\n        if (missing', 'if (missing'],
    caughtBy: [
      [
        'runtime/resources/crdt/guarantees.test.ts',
        'closing gives up after 3 s without progress, counted from the last progress',
      ],
    ],
  },
  {
    name: 'crdt-forgets-dependency',
    promise: 'No outsider sees state that a crash could undo.',
    file: 'runtime/resources/crdt/crdt.ts',
    edit: ['this.dependsOnStores = scope.dependsOnStores ?? this.dependsOnStores;', ''],
    caughtBy: [
      [
        'runtime/resources/crdt/guarantees.test.ts',
        "holds back a reader's output until the writer's durable changes are on disk",
      ],
    ],
  },
  {
    name: 'catch-up-chases',
    promise: 'caughtUp waits for the changes that the peers had at the call.',
    file: 'runtime/resources/crdt/peer.ts',
    edit: ['catchUp.target ??= latest;', 'catchUp.target = latest;'],
    caughtBy: [['runtime/resources/crdt/peer.test.ts', 'ends although the peer keeps writing']],
  },
  {
    name: 'piece-out-of-order',
    promise: 'A large state arrives whole.',
    file: 'runtime/resources/crdt/pieces.ts',
    edit: ['|| offset !== this.receivedBytes', ''],
    caughtBy: [
      [
        'runtime/resources/crdt/peer.test.ts',
        'a piece that comes twice or too early does not damage the state',
      ],
    ],
  },
  {
    name: 'crdt-backlog-skipped',
    promise: 'Each peer gets the part of the log that it lacks.',
    file: 'runtime/resources/crdt/gossip.ts',
    edit: ['[replica.life, number]', '[replica.life, released.number]'],
    caughtBy: [
      [
        'runtime/resources/crdt/history.test.ts',
        'a backlog that needs several messages arrives whole and in order',
      ],
    ],
  },
  {
    name: 'crdt-inherits-unconfirmed',
    promise: 'A replica loses no new write after the rollback of a snapshot.',
    file: 'runtime/resources/crdt/replica.ts',
    edit: ['peers.filter((other) => !sameValue(other, peer))', '[]'],
    caughtBy: [
      [
        'runtime/resources/crdt/history.test.ts',
        'with two changes, whose peers know %i and %i, writes as its %s life',
      ],
    ],
  },
  {
    name: 'gossip-never-reconnects',
    promise: 'A client without an address gets changes after its server restarts.',
    file: 'runtime/resources/crdt/reconnection.ts',
    edit: ['if (hasAddress) mailboxes.connect(peer);', ''],
    caughtBy: [
      [
        'runtime/resources/crdt/conformance.test.ts',
        'each run of the replicas is a behaviour of the spec, and comes to rest',
      ],
    ],
  },
  {
    name: 'gossip-echoes',
    promise: 'The replicas follow specs/gossip.',
    file: 'runtime/resources/crdt/gossip.ts',
    edit: ['if (entry.source === life && !echoes) continue;', ''],
    caughtBy: [
      [
        'runtime/resources/crdt/conformance.test.ts',
        'each run of the replicas is a behaviour of the spec, and comes to rest',
      ],
    ],
  },
  {
    name: 'gossip-takes-old-answers',
    promise: 'The replicas follow specs/gossip.',
    file: 'runtime/resources/crdt/gossip.ts',
    edit: ['peer.firstValidRound = peer.round + 1;', ''],
    caughtBy: [
      [
        'runtime/resources/crdt/conformance.test.ts',
        'each run of the replicas is a behaviour of the spec, and comes to rest',
      ],
    ],
  },
  {
    name: 'gossip-ignores-new-life',
    promise: 'The replicas follow specs/gossip.',
    file: 'runtime/resources/crdt/gossip.ts',
    edit: ['if (life !== peer.life) this.learn(peer, life, undefined);', ''],
    caughtBy: [
      [
        'runtime/resources/crdt/conformance.test.ts',
        'each run of the replicas is a behaviour of the spec, and comes to rest',
      ],
    ],
  },
  {
    name: 'gossip-acks-early',
    promise: 'The replicas follow specs/gossip.',
    file: 'runtime/resources/crdt/gossip.ts',
    edit: ['this.host.release(() => {\n      const { known', 'queueMicrotask(() => {\n      const { known'],
    caughtBy: [
      [
        'runtime/resources/crdt/conformance.test.ts',
        'each run of the replicas is a behaviour of the spec, and comes to rest',
      ],
    ],
  },
  {
    name: 'schema-tests-removed',
    promise: 'Removed elements need not fit the schema.',
    file: 'runtime/resources/crdt/set-lattice.ts',
    edit: ['if (this.presentAt(key, partOf(merged, key)) !== undefined) throw', 'throw'],
    caughtBy: [
      [
        'runtime/resources/crdt/crdt.test.ts',
        "a schema ignores an element that a peer's changes add and remove",
      ],
    ],
  },
  {
    name: 'unreadable-write',
    promise: 'A write fails if read throws after it.',
    file: 'runtime/resources/crdt/crdt.ts',
    edit: ['replica.requireReadable(next);', ''],
    caughtBy: [['runtime/resources/crdt/crdt.test.ts', 'fails the write that would make it']],
  },
  {
    name: 'opened-while-closing',
    promise: 'A close that resolves has stored all that a replica shows.',
    file: 'runtime/node/node.ts',
    edit: [
      'this.kept.add(resource);\n    if (this.closing',
      'if (!this.closing) this.kept.add(resource);\n    if (this.closing',
    ],
    caughtBy: [
      ['runtime/node/node.test.ts', 'closes a resource that was still opening before it closes the storage'],
    ],
  },
];
