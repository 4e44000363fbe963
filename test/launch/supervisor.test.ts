/** The supervisor, with scripted nodes and in virtual time. */
import { existsSync, mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import type { Flags } from '../../runtime/launch/flags.ts';
import type { Activity } from '../../runtime/launch/running/idleness.ts';
import { connectRpc } from '../../runtime/launch/running/rpc.ts';
import type { NodeCalls, SupervisorCalls } from '../../runtime/launch/running/rpc.ts';
import { temporaryFolder } from '../cli/harness.ts';
import { useVirtualTime } from '../virtual-time.ts';
import { settle, until } from '../waiting.ts';
import { moduleOf, plan, Supervised } from './in-process.ts';
import { echo } from './specs.ts';

useVirtualTime();

const twoEchoes = moduleOf({ 's.tla': echo['s.tla'].replace('P = 1', 'P \\in 1..2') });
const addresses = { 1: { address: '127.0.0.1:1' }, 2: { address: '127.0.0.1:2' } };
const never = (): Promise<never> => new Promise(() => undefined);
const quiet: Activity = {
  progress: 0,
  patienceMilliseconds: 0,
  balance: 0,
  undelivered: 0,
  replicas: [],
  unreadInputs: 0,
  waiting: [],
  congested: [],
};
const busy = { run: never, activity: async () => ({ ...quiet, patienceMilliseconds: Infinity }) };

interface Scripted {
  readonly run: Supervised;
  /** Such as `1 listen`, without the polls. */
  readonly calls: string[];
  /** The supervisor as the first node sees it. */
  readonly supervisor: SupervisorCalls;
}

/** The first node follows `script`. Any other call succeeds at once. */
async function scripted(
  script: Partial<NodeCalls> = {},
  flags: Flags = {},
  settings = {},
): Promise<Scripted> {
  const calls: string[] = [];
  const supervisors: SupervisorCalls[] = [];
  const run = new Supervised(await plan(twoEchoes, { settings }), flags, (child, name) => {
    const note = (call: string) => async (): Promise<void> => void calls.push(`${name} ${call}`);
    const node: NodeCalls = {
      listen: () => note('listen')().then(() => ({ address: `host:${name}`, monitor: undefined })),
      bind: note('bind'),
      run: note('run'),
      deliver: note('deliver'),
      halt: note('halt'),
      close: note('close'),
      activity: async () => quiet,
      ...(name === '1' && script),
    };
    supervisors.push(connectRpc(child.channel, node));
  });
  await until(() => supervisors.length > 0);
  return { run, calls, supervisor: supervisors[0] as SupervisorCalls };
}

async function running(
  script: Partial<NodeCalls> = busy,
  flags: Flags = {},
  settings = {},
): Promise<Scripted> {
  const all = await scripted(script, flags, settings);
  await until(() => all.run.error.includes('Reading lines'));
  return all;
}

/** Lets a second pass, this many times. */
async function passSeconds(count: number): Promise<void> {
  for (let second = 0; second < count; second += 1) {
    await settle();
    vi.advanceTimersByTime(1000);
  }
  await settle();
}

it('all nodes finish each phase before any begins the next', async () => {
  const { run, calls } = await scripted();
  await run.ends();
  expect(calls).toEqual(
    ['listen', 'bind', 'run', 'halt', 'close'].flatMap((call) => [`1 ${call}`, `2 ${call}`]),
  );
  expect(run.error).toMatch(
    /Node 2 runs A\(2\) at host:2 \(pid 1\), with no data on disk.[^]*All archetypes have finished/,
  );
});

it('a run does not end while stdin is open and an archetype waits', async () => {
  const waiting = { run: never, activity: async () => ({ ...quiet, waiting: ['A(1) waits.'] }) };
  const { run, calls } = await running(waiting);
  await passSeconds(20);
  expect(calls).not.toContain('2 halt');
  expect((await run.ends()).error).toContain('Nothing can happen any more.\n  A(1) waits.');
});

it('a sender that is left at a full mailbox fails the run', async () => {
  const { run } = await scripted({ activity: async () => ({ ...quiet, congested: ['net[1] is full.'] }) });
  expect((await run.ends(1)).error).toMatch(/net\[1\] is full.\n.*NewBoundedMailboxes/);
});

it('--until answered ends a busy run once each call has its reply', async () => {
  const { run, calls } = await scripted(busy, { until: 'answered' });
  expect((await run.ends(0, { to: 2, call: 1 })).error).toContain('Every call is answered');
  expect(calls).toContain('2 deliver');
});

it('--until done does not wait for the end of stdin', async () => {
  const { run } = await scripted({}, { until: 'done' });
  expect((await run.result).exitCode).toBe(0);
});

it('--until stopped keeps finished nodes until a signal, which gives the exit code 130', async () => {
  const { run, calls } = await running({}, { until: 'stopped' });
  await passSeconds(20);
  expect([run.error, calls.at(-1)]).toEqual([expect.stringContaining('serve their peers'), '2 run']);
  process.listeners('SIGINT').at(-1)?.('SIGINT');
  expect((await run.ends(130)).error).toContain('Stopping on SIGINT.');
  expect(calls.at(-1)).toBe('2 close');
});

it('--time-limit ends a busy run with the exit code 0', async () => {
  const { run } = await scripted(busy, { 'time-limit': '100ms' });
  expect((await run.ends()).error).toContain('The time limit is reached.');
});

it('a run that ends before its --time-limit leaves no timer that would keep the command alive', async () => {
  await passSeconds(20);
  const before = vi.getTimerCount();
  const { run } = await scripted({}, { 'time-limit': '60min' });
  expect((await run.ends()).error).toContain('All archetypes have finished');
  await passSeconds(20);
  expect(vi.getTimerCount()).toBe(before);
});

it('a run that stays busy after its last line says once how to end it', async () => {
  const { run, supervisor } = await running();
  run.stdin.end();
  await passSeconds(12);
  void supervisor.interrupt('SIGTERM');
  expect((await run.result).exitCode).toBe(143);
  expect(run.error.match(/Still active/g)).toHaveLength(1);
});

it('with --node, a finished node stays until its last message is delivered', async () => {
  let undelivered = 1;
  const script = { activity: async () => ({ ...quiet, undelivered }) };
  const { run, calls } = await running(script, { node: '1' }, { nodes: addresses });
  await passSeconds(30);
  expect(calls).toEqual(['1 listen', '1 bind', '1 run']);
  undelivered = 0;
  await passSeconds(16);
  await run.ends();
});

it('with --node, a node whose archetype waits is never taken for idle', async () => {
  const script = { run: never, deliver: never };
  const { run, supervisor } = await running(script, { node: '1', until: 'answered' }, { nodes: addresses });
  run.stdin.end('{"call":1}');
  await passSeconds(20);
  void supervisor.interrupt('SIGINT');
  expect((await run.result).exitCode).toBe(130);
});

it('the first failure decides the exit code, and a failure of several nodes is printed once', async () => {
  const { run, supervisor, calls } = await running();
  void supervisor.lose('a loss', 75);
  for (const code of [14, 1]) void supervisor.fail('an assertion failed', code);
  expect((await run.ends(14)).error.match(/an assertion failed|Stopping all nodes/g)).toHaveLength(2);
  expect(calls).toContain('2 close');
});

it('a run continues after losses, and ends with the highest of their exit codes', async () => {
  const { run, supervisor } = await running({ run: never });
  await Promise.all([supervisor.lose('first', 75), supervisor.lose('second')]);
  expect((await run.ends(75)).error).toMatch(/first\nsecond\nAll archetypes have finished/);
});

it('an input that no archetype has read fails the run', async () => {
  const { run } = await scripted({ activity: async () => ({ ...quiet, unreadInputs: 2 }) });
  expect((await run.ends(1)).error).toContain('The spec has not read or answered 2 of the lines.');
});

it.each([
  [3, null, 1, '1: the node ended unexpectedly (exit code 3).'],
  [null, 'SIGKILL', 1, '1: the node ended unexpectedly (SIGKILL).'],
  [null, 'SIGINT', 130, 'Stopping on SIGINT.'],
])(
  'the death of a node with the code %s and the signal %s ends the others',
  async (code, signal, exitCode, text) => {
    const { run, calls } = await running();
    run.children.get('1')?.exit(code, signal);
    expect((await run.ends(exitCode)).error).toContain(text);
    expect(calls.slice(-2)).toEqual(['2 halt', '2 close']);
  },
);

it('a node that ignores a signal is killed after ten seconds', async () => {
  const { run, supervisor } = await running({ ...busy, halt: never });
  void supervisor.interrupt('SIGINT');
  await passSeconds(10);
  expect((await run.ends(130)).error).toContain('1: the node did not stop in time, and was killed.');
});

it.each([
  ['EPIPE', 0, 'The output was closed.'],
  ['ENOSPC', 1, 'cannot write the output: ENOSPC'],
])('an output that fails with %s ends the run with the exit code %i', async (code, exitCode, text) => {
  const { run, supervisor } = await running();
  run.reader = (done) => done(Object.assign(new Error(code), { code }));
  void supervisor.print('{}');
  expect((await run.ends(exitCode)).error).toContain(text);
});

it('a run in which a node cannot start takes no step, and removes only the folders that it has created', async () => {
  const home = temporaryFolder();
  mkdirSync(join(home, 'data/2'), { recursive: true });
  const listen = async (): Promise<never> => {
    mkdirSync(join(home, 'data/1/contents'), { recursive: true });
    return { address: 'host:1' } as never;
  };
  const script = { listen, bind: () => Promise.reject(new Error('no such option')) };
  const settings = { data: join(home, 'data'), archetypes: { A: { durable: true } } };
  const { run, calls } = await scripted(script, { record: join(home, 'new/logs') }, settings);
  expect(await run.result).toMatchObject({ exitCode: 1, hasRun: false });
  expect([run.error, calls.at(-1)]).toEqual(['1: no such option\nNothing has run.\n', '2 bind']);
  expect([existsSync(join(home, 'new')), readdirSync(join(home, 'data'))]).toEqual([false, ['2']]);
});

it.each([
  ['another command has filled, and whose lock it did not get', 'listen', {}],
  ['it has made with --node, since a replica may have answered other machines', 'bind', { node: '1' }],
])('a run without a step keeps a new directory that %s', async (_, phase, flags) => {
  const data = temporaryFolder();
  const fillAndFail = async (): Promise<never> => {
    mkdirSync(join(data, '1/contents'), { recursive: true });
    throw new Error('no start');
  };
  const settings = { data, nodes: addresses, archetypes: { A: { durable: true } } };
  const { run } = await scripted({ [phase]: fillAndFail }, flags, settings);
  expect(await run.result).toMatchObject({ exitCode: 1, hasRun: false });
  expect(readdirSync(join(data, '1'))).toEqual(['contents']);
});

it('no node is bound if one cannot listen', async () => {
  const { run, calls } = await scripted({ listen: () => Promise.reject(new Error('the port is taken')) });
  await run.ends(1);
  expect([run.error, calls]).toEqual(['1: the port is taken\nNothing has run.\n', ['2 listen']]);
});

it('a process that cannot be started fails the run', async () => {
  const { run } = await scripted({ listen: never });
  run.children.get('1')?.emit('error', new Error('spawn EAGAIN'));
  expect((await run.ends(1)).error).toBe(
    '1: the node ended unexpectedly (spawn EAGAIN).\nNothing has run.\n',
  );
});

it.each(['halt', 'close'])('a node that fails to %s fails a run that has finished', async (phase) => {
  const { run, calls } = await scripted({ [phase]: () => Promise.reject(new Error('no disk')) });
  expect((await run.ends(1)).error).toContain('All archetypes have finished.\n1: no disk');
  expect(calls.at(-1)).toBe('2 close');
});

it.each<[string, number, (supervisor: SupervisorCalls) => unknown]>([
  ['a failure', 14, (supervisor) => supervisor.fail('an assertion failed', 14)],
  ['a loss', 143, (supervisor) => supervisor.lose('a loss', 200)],
  ['another signal', 143, (supervisor) => supervisor.interrupt('SIGINT')],
])('SIGTERM and then %s give the exit code %i', async (_, exitCode, follow) => {
  const { run, supervisor } = await running();
  void supervisor.interrupt('SIGTERM');
  follow(supervisor);
  await run.ends(exitCode);
});

it.each(['idle', 'answered'])('a node may take any time to close after --until %s', async (ending) => {
  let closed: (() => void) | undefined;
  const close = (): Promise<void> => new Promise((resolve) => (closed = resolve));
  const { run } = await scripted({ ...(ending === 'answered' && busy), close }, { until: ending });
  run.stdin.end();
  await until(() => closed !== undefined);
  await passSeconds(20);
  closed?.();
  expect((await run.result).exitCode, run.error).toBe(0);
});

it.each(['call', 'input'])('--until answered waits for the last %s', async (kind) => {
  let unreadInputs = kind === 'input' ? 1 : 0;
  let answer = (): void => undefined;
  const script = {
    run: never,
    activity: async () => ({ ...(await busy.activity()), unreadInputs }),
    ...(kind === 'call' && { deliver: () => new Promise<void>((resolve) => (answer = resolve)) }),
  };
  const { run, calls } = await running(script, { until: 'answered' });
  run.stdin.end('{"to":1,"call":1}');
  await passSeconds(3);
  expect(calls).not.toContain('2 halt');
  unreadInputs = 0;
  answer();
  expect((await run.result).exitCode, run.error).toBe(0);
});

it('a finished run waits until a slow reader has taken its last line', async () => {
  const { run, supervisor, calls } = await running({ run: never });
  let take = (): void => undefined;
  run.reader = (done) => (take = () => done(new Error('no space')));
  void supervisor.print('{}');
  run.stdin.end();
  await until(() => calls.includes('2 close'));
  await passSeconds(1);
  take();
  expect((await run.result).exitCode, run.error).toBe(1);
});

it('a run does not wait for a slow reader after a signal', async () => {
  const { run, supervisor } = await running();
  run.reader = () => undefined;
  void supervisor.print('{}');
  void supervisor.interrupt('SIGINT');
  await run.ends(130);
});

it('unread inputs are no failure if the reader has closed the output', async () => {
  const { run, supervisor } = await running({
    run: never,
    activity: async () => ({ ...quiet, unreadInputs: 2 }),
  });
  run.reader = (done) => done(Object.assign(new Error('EPIPE'), { code: 'EPIPE' }));
  void supervisor.print('{}');
  expect((await run.result).exitCode, run.error).toBe(0);
});

it.each([
  [[], false],
  [['2'], true],
])('a run that finds the directories %j has resumed: %s', async (names, hasResumed) => {
  const data = temporaryFolder();
  for (const name of names) mkdirSync(join(data, name));
  const { run } = await scripted({}, {}, { data, archetypes: { A: { durable: true } } });
  expect(await run.result).toEqual({ exitCode: 0, hasRun: true, hasResumed });
});
