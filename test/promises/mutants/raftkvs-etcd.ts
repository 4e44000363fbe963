import type { CodeMutant } from '../mutant.ts';

export const raftkvsEtcdMutants: readonly CodeMutant[] = [
  {
    name: 'etcd-late-write-runs',
    promise: 'A write that waits for a leader is dropped after its deadline.',
    file: 'systems/raftkvs/etcd/serve.ts',
    edit: ['server.glance().leader === null', 'false'],
    caughtBy: [
      ['systems/raftkvs/etcd.test.ts', 'drops a write whose deadline passes while it waits for a leader'],
    ],
  },
  {
    name: 'etcd-frequent-writer-paced',
    promise: 'Only the writes of occasional writers wait for each other.',
    file: 'systems/raftkvs/etcd/pacer.ts',
    edit: ['now - last >= occasionalMilliseconds', 'true'],
    caughtBy: [
      [
        'systems/raftkvs/etcd-pacer.test.ts',
        'a frequent writer never waits for the beat, and takes the others along',
      ],
    ],
  },
  {
    name: 'etcd-past-read-in-the-log',
    promise: 'A transaction that writes can read the past, however many changes followed.',
    file: 'systems/raftkvs/etcd/past-reads.ts',
    edit: ['reads.length === 0', 'true'],
    caughtBy: [
      [
        'systems/raftkvs/etcd.test.ts',
        'reads the past in a transaction that writes, however many changes followed',
      ],
    ],
  },
  {
    name: 'etcd-progress-below-start',
    promise: 'A watch gets no progress below its start.',
    file: 'systems/raftkvs/etcd/watch-stream.ts',
    edit: ['heard: start - 1', 'heard: 0'],
    caughtBy: [['systems/raftkvs/etcd-watch.test.ts', 'gives a watch no progress below its start']],
  },
  {
    name: 'etcd-resume-skips-put',
    promise: 'A resumed watch misses no put.',
    file: 'systems/raftkvs/etcd/watch-proofs.ts',
    edit: ['isTouchedLater = true', 'isTouchedLater = false'],
    caughtBy: [
      [
        'systems/raftkvs/etcd-watch-resume.test.ts',
        'a watch from before the history gets all its events, or ends as compacted',
      ],
    ],
  },
  {
    name: 'etcd-resume-skips-delete',
    promise: 'A resumed watch misses no delete.',
    file: 'systems/raftkvs/server/tombstones.ts',
    edit: ["hidesPut || numberIn(row, 'version') === 0", 'hidesPut'],
    caughtBy: [
      [
        'systems/raftkvs/etcd-watch-resume.test.ts',
        'a watch from before the history gets all its events, or ends as compacted',
      ],
    ],
  },
  {
    name: 'etcd-resume-skips-sweep',
    promise: 'A resumed watch misses no delete that outweighs the history.',
    file: 'systems/raftkvs/server/swept-deletes.ts',
    edit: ['deleted === 0', 'deleted >= 0'],
    caughtBy: [
      [
        'systems/raftkvs/etcd-watch-resume.test.ts',
        'a delete that outweighs the history ends only the resumed watches of its keys',
      ],
    ],
  },
  {
    name: 'etcd-reader-reset',
    promise: 'A watcher that keeps reading is not cut off.',
    file: 'systems/raftkvs/etcd/watch-room.ts',
    edit: ['write.idleReviews + 1 : 0', 'write.idleReviews + 1 : write.idleReviews + 1'],
    caughtBy: [
      [
        'systems/raftkvs/etcd-watch.test.ts',
        'a client that reads slowly keeps its stream, and one that has stopped loses it',
      ],
    ],
  },
  {
    name: 'etcd-stops-without-progress',
    promise: 'A stopping server sends a last notification of progress.',
    file: 'systems/raftkvs/etcd/watch-stream.ts',
    edit: ["progress !== 'unwanted' && watch", "progress === 'unwanted' && watch"],
    caughtBy: [
      [
        'systems/raftkvs/etcd-watch.test.ts',
        'gives a last notification when the server stops, to the watches that take them',
      ],
    ],
  },
  {
    name: 'line-counts-no-reads',
    promise: 'A read waits while the server has no room for its result.',
    file: 'systems/raftkvs/gateway/claim.ts',
    edit: ['if (this.tryKeep(bytes))', 'if (true)'],
    caughtBy: [['systems/raftkvs/etcd-calls.test.ts', 'holds its memory until its stream closes']],
  },
  {
    name: 'line-without-pass',
    promise: 'The line always admits one call, however large.',
    file: 'systems/raftkvs/gateway/waiting-line.ts',
    edit: ['this.pass !== undefined || !mayTakePass', 'true'],
    caughtBy: [
      [
        'systems/raftkvs/waiting-line.test.ts',
        'finishes all calls that grow in steps, and only one exceeds the limit (seed %i)',
      ],
    ],
  },
  {
    name: 'line-keeps-stalled-client',
    promise: 'A stalled client loses its room to others.',
    file: 'systems/raftkvs/gateway/waiting-line.ts',
    edit: ['>= stalledChecks', '>= Infinity'],
    caughtBy: [
      [
        'systems/raftkvs/waiting-line.test.ts',
        'resets only a client that has stalled for ten seconds while another connection waits',
      ],
    ],
  },
  {
    name: 'etcd-json-serves-pages',
    promise: 'Web pages cannot call the JSON gateway.',
    file: 'systems/raftkvs/etcd/json/gateway.ts',
    edit: ["headers.has('origin')", 'false'],
    caughtBy: [['systems/raftkvs/etcd-json.test.ts', 'refuses web pages']],
  },
  {
    name: 'etcd-json-ignores-roles',
    promise: 'The JSON gateway has the roles of gRPC.',
    file: 'systems/raftkvs/etcd/dispatcher.ts',
    edit: [
      'this.authorize(call, route.handler.role);',
      'if (isGrpc(exchange)) this.authorize(call, route.handler.role);',
    ],
    caughtBy: [
      [
        'systems/raftkvs/etcd-connections.test.ts',
        'gives a caller of the JSON gateway its role, in both versions of HTTP',
      ],
    ],
  },
  {
    name: 'etcd-mixed-transaction-is-local',
    promise: 'only reads that ask for it are serializable',
    file: 'systems/raftkvs/etcd/serializable.ts',
    edit: ['operations.every(', 'operations.some('],
    caughtBy: [
      [
        'systems/raftkvs/etcd-serializable.test.ts',
        'answers serializable reads without a majority as the leader did, and no others',
      ],
    ],
  },
  {
    name: 'etcd-own-write-unseen',
    promise: 'a serializable read sees the writes that its server has answered',
    file: 'systems/raftkvs/etcd/serializable.ts',
    edit: ['revision < this.least.revision', 'false'],
    caughtBy: [
      [
        'systems/raftkvs/etcd-serializable.test.ts',
        "shows a follower's callers their own writes and compactions",
      ],
    ],
  },
  {
    name: 'etcd-committed-revision-is-future',
    promise: 'a serializable read at a revision that its server has not applied goes to the leader',
    file: 'systems/raftkvs/etcd/serializable.ts',
    edit: ["!isRefusal(result, 'future')", 'true'],
    caughtBy: [
      [
        'systems/raftkvs/etcd-serializable.test.ts',
        'reads at a committed revision that the follower has not applied yet',
      ],
    ],
  },
  {
    name: 'etcd-replays-uncommitted',
    promise: 'a serializable read shows only committed writes',
    file: 'systems/raftkvs/server/local-reads.ts',
    edit: ['Math.min(found.index, lastIndexOf(log.value))', 'lastIndexOf(log.value)'],
    caughtBy: [
      [
        'systems/raftkvs/etcd-serializable.test.ts',
        'shows no entry that was never committed, after a restart either',
      ],
    ],
  },
];
