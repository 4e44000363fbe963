/** `check --settings` must doubt exactly the settings with which `run` would not start. */
import { createServer } from 'node:net';
import type { AddressInfo } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Note } from '../../checker/index.ts';
import { start } from '../launch/run.ts';
import { folderWith, jsonOf } from './check-spec.ts';
import { runIn } from './harness.ts';
import { notesOf, specOf, textsOf } from './start-notes.ts';

const tla = String.raw;

const watchdog = specOf(`
  archetype ABeat(ref t) { b: t := FALSE }
  archetype ADog(ref t, ref out) { d: await t; out := "silent" }
  variables dog = NewTimer;
  process (B = 1) == instance ABeat(ref dog) mapping @1 via Timer;
  process (D = 2) == instance ADog(ref dog, <<>>) mapping @1 via Timer mapping @2 via OutputChannel;`);

const reports = specOf(`
  archetype AWriter(ref files[_]) { w: files["report"] := "total 3" }
  archetype ALogger(ref files[_]) { l: files["report"] := "done" }
  variables disk = NewFiles({"report"});
  process (W = 1) == instance AWriter(ref disk[_]) mapping @1[_] via FileSystem;
  process (L = 2) == instance ALogger(ref disk[_]) mapping @1[_] via FileSystem;`);

const leader = specOf(tla`
  archetype A(ref out, primary) { a: out := self = primary }
  variables first \in 1..2;
  process (P \in 1..2) == instance A(<<>>, first) mapping @1 via OutputChannel;`);

const counters = specOf(
  tla`
  archetype A(ref total, ref work) { a: total := total + 1; b: work := 1 }
  variables sum = 0;
  process (P \in 1..N) == instance A(ref sum, NewTask({Ok(1)})) mapping @1 via Replicated mapping @2 via Task;`,
  'CONSTANT N ASSUME N > 1',
);

const ownMacro = specOf(`
  mapping macro Wire { read { yield $variable } write { yield $value } }
  archetype A(ref line) { a: line := 1 }
  process (P = 1) == instance A(0) mapping @1 via Wire;`);

/** Two instances of one archetype. Only the user's module could bind the parameter of the double. */
const withDouble = specOf(`
  mapping macro Wire { read { yield $variable } write { yield $value } }
  archetype A(ref t) { a: t := FALSE }
  process (Real = 1) == instance A(NewTimer) mapping @1 via Timer;
  process (Double = 2) == instance A(FALSE) mapping @1 via Wire;`);

const crowd = specOf(
  tla`
  archetype A(ref out) { a: out := self }
  process (P \in 1..N) == instance A(<<>>) mapping @1 via OutputChannel;`,
  'CONSTANT N',
);

async function doubtsOf(spec: string, yaml: string, ...flags: readonly string[]): Promise<readonly string[]> {
  return textsOf(await notesOf(spec, yaml, ...flags), 'no-start');
}

describe('the doubt has the message of run', () => {
  it.each([
    [
      'two durations for one timer',
      watchdog,
      'archetypes: { ADog: { params: { t: 1s } } }',
      /ADog\.t shares its resource .* another milliseconds.* The earlier parameter is ABeat\.t/,
    ],
    [
      'a malformed duration',
      watchdog,
      'archetypes:\n  ADog: { params: { t: 30 minutes } }',
      /s\.yaml:2: "30 minutes" is no duration/,
    ],
    [
      'two directories for one file system',
      reports,
      'archetypes: { AWriter: { params: { files: out } }, ALogger: { params: { files: in } } }',
      /another directory/,
    ],
    [
      'a value parameter that no program can compute',
      leader,
      '{}',
      /cannot compute the argument for A\.primary/,
    ],
    [
      'one address for two nodes',
      leader,
      'archetypes: { A: { params: { primary: 1 } } }\nnodes: { 1: { address: "a:7400" }, 2: { address: "a:7400" } }',
      /1 has a:7400 too/,
    ],
    ['a macro of the user without a claim or a module', ownMacro, '{}', /gives no resource for A\.line/],
  ])('%s', async (_name, spec, yaml, message) => {
    expect(await doubtsOf(spec, yaml)).toEqual([expect.stringMatching(message)]);
  });

  it('a mistake in an archetype that also has a left-out instance, as in a real run', async () => {
    const yaml = 'leaveOut: [Double]\narchetypes: { A: { params: { t: 30 minutes } } }';
    const message = '"30 minutes" is no duration';
    expect(await doubtsOf(withDouble, yaml)).toEqual([expect.stringContaining(message)]);
    expect((await start({ 's.tla': withDouble }, yaml, 's.tla').ends(1)).error).toContain(message);
  });

  it('more nodes than one command starts, without addresses', async () => {
    expect(await doubtsOf(crowd, 'constants: { N: 65 }', '--const', 'N=2')).toEqual([
      expect.stringContaining('The run has 65 nodes'),
    ]);
  });

  it('nodes on several hosts, without the monitors of their failure detectors', async () => {
    const spec = specOf(tla`
      archetype A(ref fd[_], ref out) { a: out := fd[3 - self] }
      process (P \in 1..2) == instance A(NewFailureDetector(1..2), <<>>) mapping @1[_] via FailureDetector mapping @2 via OutputChannel;`);
    const nodesOn = (host: string): string =>
      `nodes: { 1: { address: "a:7400" }, 2: { address: "${host}:7401" } }`;
    expect(await doubtsOf(spec, nodesOn('b'))).toEqual([expect.stringContaining('Give nodes.1.monitor')]);
    expect(await doubtsOf(spec, nodesOn('a'))).toEqual([]);
  });

  it('and says that a module may help, and that the rest was not tried', async () => {
    expect(await doubtsOf(leader, 'module: mine.ts')).toEqual([
      expect.stringMatching(/unless its module supplies[^]*The rest of the start was not tried/),
    ]);
  });

  it('a real constant that breaks an ASSUME', async () => {
    expect(await doubtsOf(counters, 'constants: { N: 1 }', '--const', 'N=2')).toEqual([
      expect.stringContaining('would break the assumption N > 1'),
    ]);
  });

  it('a wrong option of a start that has already opened its replica', async () => {
    const spec = specOf(tla`
      archetype A(ref total, ref t) { a: total := total + 1; t := FALSE }
      variables sum = 0;
      process (P \in 1..3) == instance A(ref sum, NewTimer) mapping @1 via Replicated mapping @2 via Timer;`);
    const yaml = 'archetypes: { A: { params: { t: { offsetMilliseconds: -1 } } } }';
    expect(await doubtsOf(spec, yaml)).toEqual([expect.stringMatching(/On the node 1: .*offset/)]);
  });
});

describe('settings that start get no doubt', () => {
  it.each([
    [
      'equal durations',
      watchdog,
      'archetypes: { ABeat: { params: { t: 1s } }, ADog: { params: { t: 1s } } }',
    ],
    [
      'durable archetypes with files, none of which is created',
      reports,
      'data: kept\narchetypes: { AWriter: { durable: true, params: { files: out } }, ALogger: { params: { files: out } } }',
    ],
    ['a module, which is not loaded', ownMacro, 'module: missing.ts'],
    [
      'keys of TLS that only the real machines have',
      leader,
      'archetypes: { A: { params: { primary: 1 } } }\ntls: { ca: ca.pem, cert: "{node}.pem", key: "{node}.key" }',
    ],
  ])('%s', async (_name, spec, yaml) => {
    expect(await doubtsOf(spec, yaml)).toEqual([]);
  });

  it('an archetype that also has a left-out instance, as in a real run', async () => {
    const yaml = 'leaveOut: [Double]\narchetypes: { A: { params: { t: 1s } } }';
    expect(await doubtsOf(withDouble, yaml)).toEqual([]);
    await start({ 's.tla': withDouble }, yaml, 's.tla').ends(0);
  });

  it('more nodes than one command starts, if each has an address', async () => {
    const nodes = Array.from({ length: 65 }, (_, at) => `${at + 1}: { address: "host${at}:7400" }`);
    const yaml = `constants: { N: 65 }\nnodes: { ${nodes.join(', ')} }`;
    expect(await doubtsOf(crowd, yaml, '--const', 'N=2')).toEqual([]);
  });

  it('replicas and tasks, with more nodes than the model has', async () => {
    const yaml = 'module: tasks.ts\nconstants: { N: 5 }\nnodes: { 5: { address: "five:7400" } }';
    expect(await doubtsOf(counters, yaml, '--const', 'N=2')).toEqual([]);
  });

  it('a port on which the program already listens', async () => {
    const server = createServer();
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    onTestFinished(() => void server.close());
    const { port } = server.address() as AddressInfo;
    expect(
      await doubtsOf(watchdog, `nodes: { main: { processes: [B, D], address: "127.0.0.1:${port}" } }`),
    ).toEqual([]);
  });
});

describe('a note names what the start needs beside the settings', () => {
  it.each([
    ['a constant of the command line', '{}', 'run gets the same --const for N', true],
    ['no constant that the settings give', 'constants: { N: 3 }', 'run gets the same --const', false],
    ['the functions of tasks', '{}', 'run needs --module with a function for A.work', true],
    ['no module that the settings name', 'module: tasks.ts', 'run needs --module', false],
  ])('%s', async (_name, yaml, text, isNamed) => {
    const notes = textsOf(await notesOf(counters, yaml, '--const', 'N=2'), 'host');
    expect(notes.join('\n').includes(text)).toBe(isNamed);
  });
});

it('--time-limit ends a start whose real constants take too long', async () => {
  const spec = specOf(
    tla`
    archetype A(ref out) { a: out := self }
    process (P = Id) == instance A(<<>>) mapping @1 via OutputChannel;`,
    tla`CONSTANT N Id == IF \A a, b, c \in 1..N : a + b + c > 0 THEN 1 ELSE 2`,
  );
  const folder = folderWith({ 's.tla': spec, 's.yaml': 'constants: { N: 10000 }' });
  const flags = ['--settings', 's.yaml', '--const', 'N=2', '--time-limit', '1s'];
  const { report } = await jsonOf(folder, 'check', 's.tla', ...flags);
  expect(report['result']).toBe('incomplete');
});

it('--time-limit ends a start with very many replicas, and names the start', async () => {
  const nodes = Array.from({ length: 400 }, (_, at) => `${at + 1}: { address: "host${at}:7400" }`);
  const yaml = `constants: { N: 400 }\nnodes: { ${nodes.join(', ')} }`;
  const folder = folderWith({ 's.tla': counters, 's.yaml': yaml });
  const flags = ['--settings', 's.yaml', '--const', 'N=2', '--time-limit', '1s'];
  const { code, error } = await runIn(folder, 'check', 's.tla', ...flags);
  expect(error).toContain('The time ran out while trying the start of run');
  expect(code).toBe(1);
});

it('simulate has the doubt too', async () => {
  const folder = folderWith({ 's.tla': leader, 's.yaml': '{}' });
  const { report } = await jsonOf(folder, 'simulate', 's.tla', '--settings', 's.yaml', '--num', '1');
  expect(textsOf(report['noteDetails'] as Note[], 'no-start')).toEqual([
    expect.stringContaining('cannot compute the argument for A.primary'),
  ]);
});

it('the doubt fails --require-coverage until it is accepted', async () => {
  const folder = folderWith({ 's.tla': leader, 's.yaml': '{}' });
  const command = ['check', 's.tla', '--settings', 's.yaml', '--require-coverage'];
  const doubted = await runIn(folder, ...command);
  expect(doubted.out).toContain('Coverage is required, but run would not start with these settings');
  expect(doubted.code).toBe(1);
  expect((await runIn(folder, ...command, '--accept', 'no-start')).code).toBe(0);
});
