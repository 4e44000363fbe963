import {
  except,
  fieldOf,
  newDummy,
  newHashMap,
  newLocalSharedVariable,
  nodeEnvironment,
} from '../../../runtime/index.ts';
import type {
  CommitScope,
  Endpoint,
  Mailboxes,
  Resource,
  SystemNode,
  Value,
} from '../../../runtime/index.ts';
import type { Job } from '../../../generated/jobqueue/jobqueue.ts';
import {
  everyThird,
  ignoresWrites,
  mishandles,
  now,
  reads,
  sends,
  splitsBatches,
  writesBehind,
} from './broken-parts.ts';
import { patch } from './flaw.ts';
import type { Flaw } from './flaw.ts';
import { shout } from './scenarios.ts';
import type { SystemName } from './scenarios.ts';

// Mistakes that the host of a correct spec can have. Add a fault before you try it, and keep it if nothing catches it.

export type BindingFault = readonly [system: SystemName, defect: string, flaw: Flaw];

/** A variable of a raftkvs server that starts anew with each process. */
function volatile(initial: Value): () => Resource {
  return () => {
    const variable = newLocalSharedVariable(initial);
    return newHashMap([1, 2, 3].map((id) => [id, variable]));
  };
}

const disks: readonly BindingFault[] = [
  ['tickets', '`durable` is left out', { on: 'desk', durable: false }],
  ['jobqueue', '`durable` is left out', { on: 'broker', durable: false }],
  [
    'tickets',
    'each start uses a new directory',
    { on: 'desk', directory: (given) => `${given}-${nodeEnvironment().random()}` },
  ],
  ['tickets', 'the storage confirms a write before the sync', { on: 'desk', storage: writesBehind(0) }],
  ['raftkvs', 'the storage confirms a write before the sync', { on: 'server', storage: writesBehind(0) }],
  [
    'jobqueue',
    'a crash loses the synced writes of the last second',
    { on: 'broker', storage: writesBehind(1000) },
  ],
  ['jobqueue', 'a crash can leave half a batch', { on: 'broker', storage: splitsBatches }],
  ['raftkvs', 'a crash can leave half a batch', { on: 'server', storage: splitsBatches }],
  [
    'jobqueue',
    'the storage hides failed writes',
    {
      on: 'broker',
      storage: (storage) => patch(storage, 'write', (write, batch) => write(batch).catch(() => undefined)),
    },
  ],
  [
    'jobqueue',
    'the storage ignores deletions',
    {
      on: 'broker',
      storage: (storage) =>
        patch(storage, 'write', (write, batch) => write(batch.filter(({ kind }) => kind === 'put'))),
    },
  ],
  ['raftkvs', '`votedFor` is not persistent', { on: 'server', params: { votedFor: volatile(0) } }],
  ['raftkvs', '`currentTerm` is not persistent', { on: 'server', params: { currentTerm: volatile(0) } }],
];

const clock = (change: () => (time: number) => number): Flaw => ({
  on: 'broker',
  params: { clock: reads(change) },
});

const time: readonly BindingFault[] = [
  ['tickets', 'the timer never expires', { on: 'customer', params: { timeout: () => newDummy(false) } }],
  ['tickets', 'a write does not restart the timer', { on: 'customer', params: { timeout: ignoresWrites } }],
  [
    'jobqueue',
    'the timeout is given in seconds, so it is 1,000 times too short',
    { on: 'worker', params: { timeout: (_, node) => node.timer(0.2) } },
  ],
  [
    'raftkvs',
    'heartbeats do not restart the election timer',
    { on: 'server', params: { leaderTimeout: ignoresWrites } },
  ],
  [
    'jobqueue',
    'the clock counts from the start of the process',
    clock(
      (start = now()) =>
        () =>
          Math.floor(now() - start),
    ),
  ],
  [
    'jobqueue',
    'the clock is set back by 100 ms twice a second',
    clock(() => (time) => time - 100 * Math.floor(now() / 500)),
  ],
  ['jobqueue', 'the clock counts seconds', clock(() => (time) => Math.floor(time / 1000))],
  [
    'jobqueue',
    'the clock keeps its first reading',
    clock(() => {
      let first: number | undefined;
      return (time) => (first ??= time);
    }),
  ],
];

const detectors: readonly BindingFault[] = [
  ['raftkvs', 'the detector suspects everyone', { on: '', params: { fd: () => newDummy(true) } }],
  ['raftkvs', 'the detector suspects nobody', { on: '', params: { fd: () => newDummy(false) } }],
  [
    'raftkvs',
    'the detector says TRUE for a live server',
    {
      on: '',
      params: { fd: (fd: Resource) => patch(fd, 'readAt', (readAt, ...args) => readAt(...args) === false) },
    },
  ],
];

/** Replaces the mailboxes of a node. */
function reopened(open: (node: SystemNode) => Mailboxes) {
  return (net: Mailboxes, node: SystemNode): Mailboxes => {
    void net.close();
    return open(node);
  };
}

const mailboxes: readonly BindingFault[] = [
  ['locksvc', 'a TCP mailbox repeats messages', { on: 'server', params: { net: mishandles('repeat') } }],
  ['dqueue', 'a TCP mailbox repeats messages', { on: 'consumer', params: { net: mishandles('repeat') } }],
  ['tickets', 'a relaxed mailbox repeats messages', { on: 'desk', params: { net: mishandles('repeat') } }],
  ['locksvc', 'a TCP mailbox drops messages', { on: 'server', params: { net: mishandles('drop') } }],
  ['dqueue', 'a TCP mailbox drops messages', { on: 'consumer', params: { net: mishandles('drop') } }],
  ['dqueue', 'a TCP mailbox reorders messages', { on: 'consumer', params: { net: mishandles('hold back') } }],
  [
    'jobqueue',
    'a relaxed mailbox reorders messages',
    { on: 'broker', params: { net: mishandles('hold back') } },
  ],
  [
    'locksvc',
    'the mailboxes are relaxed, but the spec needs reliable ones',
    { on: '', params: { net: reopened((node) => node.relaxedMailboxes()) } },
  ],
  [
    'dqueue',
    'the buffers are larger than in the spec',
    { on: '', params: { net: reopened((node) => node.tcpMailboxes()) } },
  ],
  [
    'locksvc',
    'the addresses of two clients are swapped',
    { on: 'server', params: { net: sends((to, message) => [to === 1 ? 2 : to === 2 ? 1 : to, message]) } },
  ],
  [
    'jobqueue',
    'all jobs go to the first worker',
    { on: 'broker', params: { net: sends((_, message) => ['worker1', message]) } },
  ],
  [
    'jobqueue',
    'long payloads are cut off on the way',
    {
      on: 'broker',
      params: {
        net: sends((to, job) => [
          to,
          except(job, 'payload', (fieldOf(job, 'payload') as string).slice(0, 8)),
        ]),
      },
    },
  ],
  [
    'tickets',
    'messages leave before the sync',
    {
      on: 'desk',
      params: {
        net: reopened((node) =>
          node.relaxedMailboxes(undefined, { isUrgent: () => true, urgentSkipsDisk: () => true }),
        ),
      },
    },
  ],
];

const api = (change: (endpoint: Endpoint) => void): Flaw => ({ on: 'broker', params: { api: change } });

const endpoints: readonly BindingFault[] = [
  [
    'jobqueue',
    'answers leave before the sync',
    api((endpoint) => {
      const atOnce: CommitScope = { durable: () => undefined, release: (effect) => effect() };
      patch(endpoint, 'commit', (commit) => commit(atOnce));
    }),
  ],
  [
    'jobqueue',
    'concurrent callers all get the answer of the first',
    api((endpoint) => {
      let first: ReturnType<Endpoint['call']> | undefined;
      patch(endpoint, 'call', (call, request) => {
        const own = call(request).finally(() => (first = undefined));
        return (first ??= own);
      });
    }),
  ],
  [
    'jobqueue',
    'calls are dropped without an answer',
    api((endpoint) => {
      const isDue = everyThird();
      patch(endpoint, 'call', (call, request) => (isDue() ? new Promise(() => undefined) : call(request)));
    }),
  ],
  [
    'jobqueue',
    'a call is read again after its answer',
    api((endpoint) => {
      const isDue = everyThird();
      const again = [] as Value[];
      patch(endpoint, 'read', (read, attempt) => {
        const call = read(attempt);
        if (call !== undefined && isDue()) again.push(call);
        return call ?? again.pop();
      });
    }),
  ],
];

const work = (run: (attempt: () => Promise<string>) => Promise<string>): Flaw => ({
  on: 'worker',
  params: { work: (_, node) => node.task((job: Job) => run(() => shout(node, job))) },
});

const tasks: readonly BindingFault[] = [
  ['jobqueue', 'a failure is reported as a success', work((attempt) => attempt().catch(() => ''))],
  [
    'jobqueue',
    'a failure is never reported',
    work((attempt) => new Promise((resolve) => void attempt().then(resolve, () => undefined))),
  ],
  ['jobqueue', 'each call runs twice', work((attempt) => attempt().then(attempt))],
  [
    'jobqueue',
    'a read gives the previous result instead of waiting',
    {
      on: 'worker',
      params: {
        work: (task: Resource) => {
          let last: Value | undefined;
          patch(task, 'read', (read, attempt) => (last = read(attempt) ?? last));
        },
      },
    },
  ],
];

const channels: readonly BindingFault[] = [
  [
    'dqueue',
    'an input skips its first item',
    {
      on: 'producer',
      params: {
        stream: (stream: Resource) => {
          let isFirst = true;
          patch(stream, 'readAt', (readAt, ...args) => {
            if (isFirst) readAt(...args);
            isFirst = false;
            return readAt(...args);
          });
        },
      },
    },
  ],
  [
    'dqueue',
    'an output drops items',
    {
      on: 'consumer',
      params: {
        out: (out: Resource) => {
          const isDue = everyThird();
          patch(out, 'writeAt', (writeAt, ...args) => isDue() || writeAt(...args));
        },
      },
    },
  ],
];

const builds: readonly BindingFault[] = [
  [
    'tickets',
    'an old build sells a second seat to a customer who asks again',
    {
      on: 'desk',
      build: [
        'customer \\notin DOMAIN sold /\\ taken < seats) {\n          sold := sold @@ (customer :> taken + 1);',
        'taken < seats) {\n          sold := (customer :> taken + 1) @@ sold;',
      ],
    },
  ],
  [
    'jobqueue',
    'an old build leaves a job in the queue after a late report',
    { on: 'broker', build: ['queue := SelectSeq(queue, LAMBDA id : id # m.id);', ''] },
  ],
  ['tickets', 'the host passes more seats than the model has', { on: 'desk', params: { seats: () => 3 } }],
];

export const bindingFaults: Readonly<Record<string, readonly BindingFault[]>> = {
  Disks: disks,
  'Timers and clocks': time,
  'Failure detectors': detectors,
  Mailboxes: mailboxes,
  Endpoints: endpoints,
  Tasks: tasks,
  Channels: channels,
  'Builds and settings': builds,
};
