/** Each built-in resource with its model, for the tests of `resourceSuite` that crash it. */
import { resolve } from 'node:path';
import * as rt from '../../runtime/index.ts';
import type { Plain } from '../../runtime/index.ts';
import { RedoLog } from '../../runtime/resources/files/redo-log.ts';
import type { CrashSubject, ResourceModel } from '../../simulation/index.ts';
import { register } from '../runtime/resources/nested/hosts.ts';

const tla = String.raw;

const read = 'result := resource';
const writesAndReads = ['resource := 1', read, 'resource := 2', read];
const opening = (open: CrashSubject['open']): Pick<ResourceModel, 'setUp'> => ({ setUp: () => ({ open }) });

/** The host does its part only in its first life, as one that does not remember what was lost. */
function once(): (action: () => void) => void {
  let isDone = false;
  return (action) => {
    if (!isDone) action();
    isDone = true;
  };
}

export const outputs: ResourceModel = {
  macro: 'OutputChannel',
  initial: '<<>>',
  steps: ['resource := 1', 'resource := 2; resource := 3', 'resource := 4'],
  outside: 'resource',
  setUp: () => {
    const seen: Plain[] = [];
    return {
      open: (node) =>
        rt.newOutputChannel({
          // A slow consumer leaves values in the channel.
          consumer: (value) => node.sleep(8).then(() => void seen.push(value)),
        }),
      outside: () => seen,
    };
  },
};

export const answers: ResourceModel = {
  macro: 'Endpoint',
  initial: 'NewEndpoint({"a", "b"}, 2)',
  steps: Array<string>(2).fill(
    'with (c = resource) { result := c.request; resource := [id |-> c.id, reply |-> 0]; }',
  ),
  outside: tla`{c.request : c \in AnsweredCalls(resource)}`,
  setUp: () => {
    const answered = new Set<string>();
    const inFirstLife = once();
    return {
      open: (node) => {
        const api = node.endpoint();
        inFirstLife(() => {
          for (const request of ['a', 'b']) void api.call(request).then(() => answered.add(request));
        });
        return api;
      },
      outside: () => answered,
    };
  },
};

export const files: ResourceModel = {
  macro: 'FileSystem',
  initial: 'NewFiles({"a", "b", "c"})',
  steps: [
    'resource["a"] := "1"',
    'resource["b"] := "2"; resource["c"] := "2"',
    'resource["a"] := "3"',
    'result := resource["b"]',
  ],
  outside: tla`{<<path, resource[path].content>> : path \in {one \in DOMAIN resource : resource[one].exists}}`,
  setUp: () => {
    let disk = new Map<string, string>();
    const nameOf = (path: string): string => path.slice(-1);
    return {
      open: async (node, store) => {
        const access: rt.FileAccess = {
          read: (path) =>
            node.sleep(1).then(() => disk.get(nameOf(path)) ?? Promise.reject(new Error('missing'))),
          stage: (path, content) =>
            node.sleep(1).then(() => ({
              publish: () => void disk.set(nameOf(path), content),
              discard: () => Promise.resolve(),
            })),
          watch: () => () => undefined,
        };
        // openNode does this for real files, and cannot for a stand-in that an incremental map has yet to hand out.
        await RedoLog.of(store).redoIn(resolve('files'), access);
        return rt.newFileSystem('files', access);
      },
      outside: () => new Set(disk),
      backUp: () => {
        const copy = new Map(disk);
        return () => void (disk = copy);
      },
    };
  },
};

const mailboxes = (macro: string, kind: 'tcpMailboxes' | 'relaxedMailboxes'): ResourceModel => ({
  macro,
  initial: 'NewMailboxes({1, 2})',
  steps: ['resource[2] := "a"', 'result := resource[1]', 'resource[2] := "b"', 'result := resource[1]'],
  peers: [['resource[1] := "x"', 'result := resource[2]', 'resource[1] := "y"', 'result := resource[2]']],
  ...opening((node) => node[kind]()),
});

const crdt = (
  initial: string,
  durable: boolean,
  type: 'counter' | 'addWins' | 'lastWriterWins',
): ResourceModel => {
  const [one, other] = type === 'counter' ? ['1', '10'] : ['AddElement(1)', 'AddElement(2)'];
  const make = { counter: rt.growOnlyCounter, addWins: rt.addWinsSet, lastWriterWins: rt.lastWriterWinsSet }[
    type
  ];
  return {
    macro: 'Crdt',
    initial: durable ? `DurableCrdt(${initial})` : initial,
    steps: [`resource := ${one}`, read, read],
    peers: [[`resource := ${other}`, read, read]],
    ...opening((node) =>
      node.crdt('crdt', make() as rt.CrdtType<unknown, Plain, Plain>, { peers: [1, 2], durable }),
    ),
  };
};

const timerSteps = ['await resource', 'resource := TRUE', read, 'await resource'];

export const builtInModels: Readonly<Record<string, ResourceModel>> = {
  'an output channel': outputs,
  'an endpoint': answers,
  'a file system': files,
  'a single output channel': {
    macro: 'SingleOutputChannel',
    initial: '<<>>',
    steps: ['skip', 'resource := 1', 'skip'],
    outside: 'resource',
    setUp: () => {
      let seen: Plain[] = [];
      return {
        open: () => {
          const channel = rt.newSingleOutputChannel();
          seen = [];
          void channel.receive().then((value) => seen.push(value));
          return channel;
        },
        outside: () => seen,
      };
    },
  },
  'an input channel': {
    macro: 'InputChannel',
    initial: 'NewInputChannel({1, 2}, 2)',
    steps: [read, read],
    setUp: () => {
      const inFirstLife = once();
      return {
        open: () => {
          const channel = rt.newInputChannel();
          inFirstLife(() => [1, 2].forEach((input) => channel.push(input)));
          return channel;
        },
      };
    },
  },
  'a channel': {
    macro: 'Channel',
    initial: 'NewChannel(2)',
    steps: ['resource := 1', 'resource := 2', read, read],
    ...opening(() => rt.newChannel(2)),
  },
  'an interval channel': {
    macro: 'IntervalChannel',
    initial: 'NewIntervalChannel(1, "tick")',
    steps: [read, read],
    ...opening(({ environment }) =>
      rt.newCustomInChan(rt.newChannel(1), 10, { environment, defaultValue: 'tick' }),
    ),
  },
  'a task': {
    macro: 'Task',
    initial: 'NewTask({Ok(1)})',
    steps: ['resource := "a"', read, 'resource := "b"', read],
    ...opening((node) => node.task(() => node.sleep(10).then(() => 1))),
  },
  'a clock': {
    macro: 'Clock',
    initial: 'NewClock(1)',
    steps: ['await resource >= 1', 'result := resource >= 1'],
    ...opening((node) => node.clock),
  },
  'a timer': { macro: 'Timer', initial: 'NewTimer', steps: timerSteps, ...opening((node) => node.timer(60)) },
  'an election timer': {
    macro: 'ElectionTimer',
    initial: 'NewTimer',
    steps: timerSteps,
    ...opening(({ environment }) => rt.newElectionTimer(60, 0, environment)),
  },
  'a shared variable': {
    macro: 'SharedVariable',
    initial: '0',
    steps: writesAndReads,
    ...opening(() => rt.newLocalSharedVariable(0)),
  },
  'a fixed value': {
    macro: 'Immutable',
    initial: '7',
    steps: [read, read],
    ...opening(() => rt.newImmutableResource(7)),
  },
  'a dummy': {
    macro: 'Dummy',
    initial: '0',
    steps: ['resource := 1', read],
    ...opening(() => rt.newDummy(0)),
  },
  'a placeholder': {
    macro: 'Placeholder',
    initial: '0',
    steps: [`if (self = 0) { ${read}; }`],
    ...opening(() => rt.newPlaceholder('resource')),
  },
  'a persistent variable': {
    macro: 'Persistent',
    initial: '0',
    steps: writesAndReads,
    ...opening((node) => node.persistent('x', 0)),
  },
  'a persistent value': {
    macro: 'Persistent',
    initial: '0',
    steps: writesAndReads,
    ...opening((_, store) => rt.newPersistentValue('x', store, 0)),
  },
  'a persistent structure': {
    macro: 'Persistent',
    initial: '<<>>',
    steps: ['resource := <<1>>', read, 'resource := Append(resource, 2)', read],
    ...opening((_, store) => rt.newPersistentStructure('x', store, rt.toValue([]))),
  },
  'a persistent log': {
    macro: 'PersistentLog',
    initial: 'NewLog([concat |-> "log_concat", pop |-> "log_pop"])',
    steps: [
      'resource := [cmd |-> "log_concat", entries |-> <<1, 2>>]',
      read,
      'resource := [cmd |-> "log_pop", cnt |-> 1]',
      read,
    ],
    ...opening((_, store) => rt.newPersistentLog('x', store)),
  },
  'a nested archetype': {
    macro: 'SharedVariable',
    initial: '0',
    steps: writesAndReads,
    ...opening((node) => node.nested(register(rt.newLocalSharedVariable(0)))),
  },
  'TCP mailboxes': mailboxes('TcpMailbox', 'tcpMailboxes'),
  'relaxed mailboxes': mailboxes('RelaxedMailbox', 'relaxedMailboxes'),
  'the lengths of mailboxes': {
    macro: 'MailboxLength',
    initial: 'NewMailboxes({1})',
    steps: ['result := resource[1]'],
    ...opening((node) => rt.mailboxLength(node.tcpMailboxes())),
  },
  'a failure detector': {
    macro: 'FailureDetector',
    initial: 'NewFailureDetector({3})',
    steps: ['result := resource[3]', 'await resource[3]'],
    ...opening((node) =>
      rt.newFailureDetector(() => 'node3:7001', { ...node, pullIntervalMilliseconds: 1000 }),
    ),
  },
  'a counter': crdt('NewGrowOnlyCounter', false, 'counter'),
  'a durable counter': crdt('NewGrowOnlyCounter', true, 'counter'),
  'an add-wins set': crdt('NewAddWinsSet', false, 'addWins'),
  'a durable last-writer-wins set': crdt('NewLastWriterWinsSet', true, 'lastWriterWins'),
  'a replicated variable': {
    macro: 'Replicated',
    initial: '0',
    steps: ['resource := resource + 1', 'resource := resource + 1', read],
    peers: [['resource := resource + 10', read], []],
    ...opening((node) => node.replicated('x', 0, { replicas: [1, 2, 3] })),
  },
};
