/** `check --settings` must doubt the settings that start another program than the model describes. */
import { describe, expect, it } from 'vitest';
import { optionsWithCode, valuesInModels } from '../../runtime/launch/running/departures.ts';
import { makers } from '../../runtime/node/binding/makers.ts';
import { start } from '../launch/run.ts';
import { folderWith } from './check-spec.ts';
import { runIn } from './harness.ts';
import { notesOf, specOf, textsOf } from './start-notes.ts';

const tla = String.raw;

const ping = specOf(`
  archetype AClient(ref net[_], ref out) { ask: net["server"] := "ping"; get: out := net[self] }
  archetype AServer(ref net[_]) { serve: with (m = net[self]) { net["client"] := "pong" } }
  variables network = NewMailboxes({"client", "server"});
  process (Client = "client") == instance AClient(ref network[_], <<>>) mapping @1[_] via TcpMailbox mapping @2 via OutputChannel;
  process (Server = "server") == instance AServer(ref network[_]) mapping @1[_] via TcpMailbox;`);

const tickets = specOf(tla`
  archetype AWeb(ref n) { take: n := n + 1 }
  archetype AKiosk(ref n) { take: n := n + 1 }
  variables ticket = 0;
  process (Web \in {1, 2}) == instance AWeb(ref ticket) mapping ticket via Replicated;
  process (Kiosk = 3) == instance AKiosk(ref ticket) mapping ticket via Replicated;`);

const visits = specOf(tla`
  archetype AWeb(ref n) { count: n := 1 }
  archetype AKiosk(ref n) { count: n := 1 }
  variables total = NewGrowOnlyCounter;
  process (Web = 1) == instance AWeb(ref total) mapping total via Crdt;
  process (Kiosk = 2) == instance AKiosk(ref total) mapping total via Crdt;`);

const watching = (id: number): string =>
  specOf(tla`
  archetype A(ref fd[_], ref out) { a: out := fd[${id}] }
  process (P \in 1..2) == instance A(NewFailureDetector({${id}}), <<>>) mapping @1[_] via FailureDetector mapping @2 via OutputChannel;`);

const ticking = specOf(`
  archetype A(ref wake, ref out) { a: out := wake }
  process (P = 1) == instance A(NewIntervalChannel(1, "tick"), <<>>) mapping @1 via IntervalChannel mapping @2 via OutputChannel;`);

/** The settings that give the parameter these options, by archetype. */
function optionsFor(parameter: string, options: Readonly<Record<string, unknown>>): string {
  const entries = Object.entries(options).map(([name, own]) => [name, { params: { [parameter]: own } }]);
  return JSON.stringify({ archetypes: Object.fromEntries(entries) as unknown });
}

const old = { name: 'old' };

async function departuresOf(spec: string, yaml: string): Promise<readonly string[]> {
  const notes = await notesOf(spec, yaml);
  expect(textsOf(notes, 'no-start')).toEqual([]);
  return textsOf(notes, 'other-program');
}

describe('these settings get a doubt', () => {
  it.each([
    [
      'a name for one user of mailboxes',
      ping,
      optionsFor('net', { AServer: old }),
      /network the name old for net of AServer.*not for net of AClient/,
    ],
    [
      'two names for a replicated variable',
      tickets,
      optionsFor('n', { AWeb: old, AKiosk: { name: 'new' } }),
      /ticket the name old/,
    ],
    ['a name for one user of a CRDT', visits, optionsFor('n', { AKiosk: old }), /total the name old/],
    [
      'too few replicas',
      tickets,
      optionsFor('n', { AWeb: { replicas: [1, 2] } }),
      /AWeb\.n the replicas \[1, 2\], but the nodes that use it are \[1, 2, 3\]/,
    ],
    ['no peers', visits, optionsFor('n', { AWeb: { peers: [] } }), /AWeb\.n the peers \[\]/],
    [
      'no local mailbox',
      ping,
      optionsFor('net', { AServer: { local: [] } }),
      /reads the mailboxes \["server"\]/,
    ],
    ['a watched id without a node', watching(3), '{}', /no process or mailbox of the run is called 3/],
    [
      'a watched id without a monitor',
      watching(3),
      optionsFor('fd', { A: { monitors: { 4: 'db:7400' } } }),
      /A\.fd watches \[3\]/,
    ],
    [
      'messages that nobody keeps',
      ping,
      optionsFor('net', { AServer: { keepsReceived: false } }),
      /AServer\.net the option keepsReceived: false/,
    ],
    [
      'a default that overtakes signals',
      ticking,
      optionsFor('wake', { A: { signalsRestartInterval: false } }),
      /signalsRestartInterval: false, which its model leaves out/,
    ],
    [
      'data for a function',
      ping,
      optionsFor('net', { AClient: { addressOf: { server: 'db:7400' } } }),
      /AClient\.net the option addressOf, which needs code/,
    ],
    ['a trusted copy', tickets, optionsFor('n', { AWeb: { trustCopy: true } }), /trustCopy: true/],
    ['a waiver', ping, 'waive: [AClient.net]', /s\.yaml:1: the settings waive AClient\.net/],
  ])('%s', async (_name, spec, yaml, message) => {
    expect(await departuresOf(spec, yaml)).toEqual([expect.stringMatching(message)]);
  });
});

describe('these settings get none', () => {
  it.each([
    ['one name for all users', ping, optionsFor('net', { AServer: old, AClient: old })],
    ['all replicas, in another order', tickets, optionsFor('n', { AWeb: { replicas: [3, 2, 1] } })],
    ['the other peers', visits, optionsFor('n', { AWeb: { peers: [2] } })],
    [
      'more local mailboxes than are read',
      ping,
      optionsFor('net', { AServer: { local: ['server', 'spare'] } }),
    ],
    ['the default name of a replicated variable', tickets, optionsFor('n', { AWeb: { name: 'ticket' } })],
    [
      'an option with the value of the model',
      ticking,
      optionsFor('wake', { A: { signalsRestartInterval: true } }),
    ],
    ['a watched node', watching(2), '{}'],
    [
      'a watched program with its monitor',
      watching(3),
      optionsFor('fd', { A: { monitors: { 3: 'db:7400' } } }),
    ],
  ])('%s', async (_name, spec, yaml) => {
    expect(await departuresOf(spec, yaml)).toEqual([]);
  });
});

describe('a process that may read any mailbox', () => {
  const reading = (first: string, second: string): string =>
    specOf(
      `archetype AReader(ref net[_]) variables x = 0, next = ${first}; { turn: next := ${second}; take: x := net[next] }
      archetype ASender(ref net[_]) { send: net[${second}] := 7 }
      variables network = NewMailboxes({${first}, ${second}});
      process (Reader = 1) == instance AReader(ref network[_]) mapping @1[_] via TcpMailbox;
      process (Sender = 3) == instance ASender(ref network[_]) mapping @1[_] via TcpMailbox;`,
    );
  const numbers = reading('1', '2');
  const pairs = reading('<<1, "in">>', '<<2, "in">>');
  const listing = (ids: string, rest = ''): string =>
    `{ nodes: { main: { processes: [Reader], mailboxes: ${ids} } }, ${rest} }`;

  it.each([
    ['the list lacks one', numbers, listing('[1]'), '[2]'],
    ['the list has texts for numbers', numbers, listing('["1", "2"]'), '[1, 2]'],
    [
      'the option local replaces the list',
      numbers,
      listing('[1, 2]', 'archetypes: { AReader: { params: { net: { local: [1] } } } }'),
      '[2]',
    ],
  ])('is doubted if %s', async (_name, spec, yaml, missing) => {
    expect(await departuresOf(spec, yaml)).toEqual([
      expect.stringContaining(`The node main lacks the mailboxes ${missing} of network`),
    ]);
  });

  it('is doubted if the program has infinitely many', async () => {
    const spec = numbers
      .replace('NewMailboxes({1, 2})', 'NewMailboxes(Nat)')
      .replace('====', 'Small == 1..2\n====');
    const folder = folderWith({ 's.tla': spec, 's.cfg': 'CONSTANT Nat <- Small', 's.yaml': listing('[1]') });
    const { out } = await runIn(folder, 'check', 's.tla', '--settings', 's.yaml');
    expect(out).toContain('cannot list the mailboxes of network');
  });

  it.each([
    ['the list', numbers, listing('[1, 2]')],
    ['a list of tuples', pairs, listing('[[1, in], [2, in]]')],
    ['the option local', numbers, optionsFor('net', { AReader: { local: [1, 2] } })],
  ])('is not doubted if %s has them all', async (_name, spec, yaml) => {
    expect(await departuresOf(spec, yaml)).toEqual([]);
  });
});

it('each option of a resource is compared with the model, or is known to fit it', () => {
  const compared = ['name', 'replicas', 'peers', 'local', 'monitors', ...Object.keys(valuesInModels)];
  const capacities = /^capacity$|Chan(Size|Bytes)$/;
  // A model has no durations. The kernel refuses the one that weakens TCP mailboxes.
  const durations = /milliseconds$/i;
  const ofModule = [...optionsWithCode, 'consumer', 'urgentSkipsDisk', 'work', 'concurrency', 'group'];
  const furtherRoutes = ['connectTo', 'replyRoutes'];
  const withOwnRule = ['directory', 'inputs'];
  const known = [...compared, ...ofModule, ...furtherRoutes, ...withOwnRule];
  const all = Object.values(makers).flatMap(({ options = [], main }) => [...options, main?.[0] ?? []].flat());
  expect(all.filter((one) => !known.includes(one) && !capacities.test(one) && !durations.test(one))).toEqual(
    [],
  );
});

it('the verdict repeats a warning of run, without a doubt', async () => {
  const seats = specOf(
    tla`
    archetype A(ref out) variables free = Nat; { a: out := 5 \in free }
    process (P = 1) == instance A(<<>>) mapping @1 via OutputChannel;`,
    'Small == 0..2',
  );
  const folder = folderWith({ 's.tla': seats, 's.cfg': 'CONSTANT Nat <- Small', 's.yaml': '{}' });
  const { code, out } = await runIn(folder, 'check', 's.tla', '--settings', 's.yaml', '--require-coverage');
  expect(out.split('\n').filter((line) => line.includes('run will print'))).toEqual([
    expect.stringContaining('the archetypes depend on the elements of Nat'),
  ]);
  expect(code).toBe(0);
});

describe('the processes that the settings start', () => {
  const gather = specOf(
    tla`
  archetype ASensor(ref net[_]) { tell: net[0] := 1 }
  archetype AStore(ref net[_]) variables m = 0; { take: m := net[self] }
  variables network = NewBoundedMailboxes({0, 100}, 1);
  fair process (Sensor \in 1..Sensors) == instance ASensor(ref network[_]) mapping @1[_] via RelaxedMailbox;
  fair process (Store \in {0, 100}) == instance AStore(ref network[_]) mapping @1[_] via RelaxedMailbox;`,
    'CONSTANT Sensors',
  ).replace('====', 'Told == <>(pc[1] = "Done")\n====');
  /** The model has one sensor. lone-processes.test.ts has the doubt about that. */
  const doubtsOf = async (yaml: string): Promise<readonly string[]> => {
    const notes = await notesOf(gather, yaml, '--const', 'Sensors=1', '--prop', 'Told');
    return textsOf(notes, 'other-program').filter((text) => !text.includes('disturb each other'));
  };

  it('may be none of a declaration', async () => {
    expect(await doubtsOf('constants: { Sensors: 0 }')).toEqual([
      expect.stringMatching(/^Assumed: Sensor runs.*Give it ids under constants/),
    ]);
  });

  it.each([
    [3, [expect.stringContaining('Raise receiveChanSize to 3')]],
    [2, []],
  ])('may be more senders than a relaxed mailbox has room for: %i', async (count, doubts) => {
    const yaml = `{ constants: { Sensors: ${count} }, archetypes: { AStore: { params: { net: { receiveChanSize: 2 } } } } }`;
    expect(await doubtsOf(yaml)).toEqual(doubts);
  });

  it('may have one id twice, of which run warns too', async () => {
    const settingsWith = (count: number): string =>
      `{ constants: { Sensors: ${count} }, nodes: { main: { processes: [Sensor, Store] } } }`;
    const problem = 'ASensor(100) and AStore(100) have the same id';
    expect(await doubtsOf(settingsWith(99))).toEqual([]);
    expect(await doubtsOf(settingsWith(100))).toEqual([expect.stringContaining(problem)]);
    await start({ 's.tla': gather }, settingsWith(100), 's.tla').says(problem);
  });

  it('may lack the reader of a message', async () => {
    const spec = specOf(
      tla`
  archetype AClient(ref net[_]) { ask: net[1] := 1 }
  archetype AServer(ref net[_]) variables m = 0; { take: m := net[self] }
  variables network = NewMailboxes({1});
  process (Client = 0) == instance AClient(ref network[_]) mapping @1[_] via TcpMailbox;
  process (Server \in 1..Servers) == instance AServer(ref network[_]) mapping @1[_] via TcpMailbox;`,
      'CONSTANT Servers',
    );
    const notes = await notesOf(spec, 'constants: { Servers: 0 }', '--const', 'Servers=1');
    expect(textsOf(notes, 'other-program')).toEqual([
      expect.stringContaining('which no running process reads'),
    ]);
  });

  it.each([
    ['ASensor', '{ sendChanSize: 100 }', 1],
    ['ASensor', '{ receiveChanSize: 100 }', 1],
    ['ASensor', '{ receiveChanSize: 100, sendChanSize: 1024 }', 0],
    ['AStore', '{ receiveChanSize: 100 }', 0],
  ])('may have a small send buffer: %s with %s', async (archetype, options, count) => {
    const yaml = `{ constants: { Sensors: 1 }, archetypes: { ${archetype}: { params: { net: ${options} } } } }`;
    expect(await doubtsOf(yaml)).toEqual(Array(count).fill(expect.stringContaining('a send buffer of 100')));
  });

  it.each([1, 5])('need no send buffer on one node: %i senders', async (count) => {
    const nodes = 'nodes: { main: { processes: [Sensor, Store] } }';
    const small = 'archetypes: { ASensor: { params: { net: { sendChanSize: 100 } } } }';
    expect(await doubtsOf(`{ constants: { Sensors: ${count} }, ${nodes}, ${small} }`)).toEqual([]);
  });
});

it('a real client gets its answer only if both sides have the name', async () => {
  const outputsWith = async (options: Readonly<Record<string, unknown>>): Promise<readonly unknown[]> => {
    const run = start({ 's.tla': ping }, optionsFor('net', options), 's.tla --time-limit 3s');
    await run.closed;
    return run.values;
  };
  expect(await outputsWith({ AServer: old })).toEqual([]);
  expect(await outputsWith({ AServer: old, AClient: old })).toEqual(['pong']);
});
