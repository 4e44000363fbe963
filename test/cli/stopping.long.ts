/** Stops every kind of search of the built command: by its time limit, by SIGTERM and by SIGKILL. */
import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { builtCommand } from '../built-command.ts';
import { folderWith } from './check-spec.ts';

const announcesHandler = `data:text/javascript,process.on('newListener', (name) => name === 'SIGTERM' && setImmediate(() => console.error('listening')))`;

const files = {
  'Cube.tla': String.raw`---- MODULE Cube ----
EXTENDS Naturals, TLC
CONSTANT N
VARIABLES x, y, z
Init == x = 0 /\ y = 0 /\ z = 0
Up(v) == v < N /\ v' = v + 1
Next == \/ Up(x) /\ UNCHANGED <<y, z>>
        \/ Up(y) /\ UNCHANGED <<x, z>>
        \/ Up(z) /\ UNCHANGED <<x, y>>
Spec == Init /\ [][Next]_<<x, y, z>> /\ WF_<<x, y, z>>(Next)
Busy(n) == \A i \in 1..n : (x + 40 * y + 1600 * z + i) % 7 < 7
Endless == \A i, j, k \in 1..100000 : (x + i + j + k) % 7 < 7
Ends == <>(x + y + z = 3 * N)
====`,
  'Cube.cfg': 'SPECIFICATION Spec CHECK_DEADLOCK FALSE',
  'Stuck.tla': '---- MODULE Stuck ----\nEXTENDS Cube\nSlowInit == Init /\\ Endless\n====',
  'Stuck.cfg': 'INIT SlowInit NEXT Next',
  'steps.jsonl': '{"label":"Next"}\n',
};

const large = ['Cube.tla', '--const', 'N=100000'];
const cube = ['Cube.tla', '--const', 'N=39'];
const counts = { distinct: 40 ** 3, generated: 1 + 3 * 39 * 40 ** 2, depth: 118 };
const slowCycles = [...cube, '--prop', String.raw`<>(Busy(20000) /\ x + y + z = 117)`];
const two = ['--workers', '2'];

interface Command {
  readonly child: ChildProcess;
  readonly cwd: string;
  readonly said: (text: string) => Promise<unknown>;
  readonly end: Promise<{ code: number | string; report: Record<string, unknown> | undefined }>;
}

function start(args: readonly string[], cwd = folderWith(files)): Command {
  const child = spawn(process.execPath, ['--import', announcesHandler, builtCommand, ...args, '--json'], {
    cwd,
  });
  onTestFinished(() => void child.kill('SIGKILL'));
  let out = '';
  let error = '';
  child.stdout.on('data', (chunk) => (out += chunk));
  child.stderr.on('data', (chunk) => (error += chunk));
  return {
    child,
    cwd,
    said: (text) => vi.waitFor(() => expect(error).toContain(text), { timeout: 60_000, interval: 5 }),
    end: once(child, 'close').then(([code, signal]) => ({
      code: code ?? signal,
      report: out === '' ? undefined : JSON.parse(out),
    })),
  };
}

const stopped = (stoppedBy: string, message = 'was stopped'): object => ({
  result: 'incomplete',
  stoppedBy,
  message: expect.stringContaining(message),
});

describe.each([
  ['breadth-first', ['check', ...large]],
  ['depth-first', ['check', ...large, '--depth-first']],
  ['two workers', ['check', ...large, ...two]],
  ['liveness', ['check', ...large, '--prop', 'Ends']],
  ['liveness with two workers', ['check', ...large, '--prop', 'Ends', ...two]],
  ['simulation', ['simulate', ...large, '--num', '1e12']],
  ['simulation with two workers', ['simulate', ...large, '--num', '1e12', ...two]],
])('a search that cannot end: %s', { timeout: 120_000 }, (_, args) => {
  // On a busy machine, it may be abandoned instead.
  it('is incomplete at its time limit', async () => {
    expect(await start([...args, '--time-limit', '0.5s']).end).toMatchObject({
      code: args[0] === 'check' ? 1 : 0,
      report: stopped('time-limit', 'The search was'),
    });
  });

  it('prints a report after SIGTERM', async () => {
    const { child, said, end } = start(args);
    await said('listening');
    child.kill('SIGTERM');
    expect(await end).toMatchObject({ code: 143, report: stopped('signal', 'The search was') });
  });
});

describe('an endless evaluation', { timeout: 120_000 }, () => {
  it.each([
    ['the initial states', ['check', 'Stuck.tla', '--const', 'N=3']],
    ['a later state', ['check', ...cube, '--inv', String.raw`x < 30 \/ Endless`]],
    ['a search with two workers', ['check', ...cube, '--inv', String.raw`x < 30 \/ Endless`, ...two]],
    ['a temporal property', ['check', ...cube, '--prop', '<>Endless']],
    ['a walk', ['simulate', ...cube, '--inv', 'Endless']],
    ['a walk of another thread', ['simulate', ...cube, '--inv', String.raw`x < 5 \/ Endless`, ...two]],
  ])('in %s is abandoned after the time limit', async (_, args) => {
    expect(await start([...args, '--time-limit', '1s']).end).toMatchObject({
      code: args[0] === 'check' ? 1 : 0,
      report: stopped('time-limit', 'The search was'),
    });
  });

  it('in the first state does not keep SIGTERM from ending the process', async () => {
    const { child, said, end } = start(['check', ...cube, '--inv', String.raw`PrintT("begun") /\ Endless`]);
    await said('begun');
    child.kill('SIGTERM');
    expect(await end).toEqual({ code: 'SIGTERM', report: undefined });
  });

  it.each([
    ['the spec', 'steps.jsonl'],
    ['a standard input that stays open', '-'],
  ])('leaves a validation undecided at its time limit: %s', async (_, log) => {
    const { end } = start(['trace', 'validate', 'Stuck.tla', log, '--const', 'N=3', '--time-limit', '0.5s']);
    expect(await end).toMatchObject({ code: 1, report: { result: 'undecided', stoppedBy: 'time-limit' } });
  });
});

describe('a saved search', { timeout: 120_000 }, () => {
  it.each(['1', '2'])('by %s workers can be stopped while it looks for cycles', async (workers) => {
    const { child, said, end } = start([
      'check',
      ...slowCycles,
      '--checkpoint',
      'saved',
      '--workers',
      workers,
    ]);
    await said('saving the search');
    child.kill('SIGTERM');
    expect(await end).toMatchObject({
      code: 143,
      report: { ...stopped('signal'), ...counts, checked: { properties: [] } },
    });
  });

  it.each([
    ['depth-first', ['--depth-first']],
    ['two workers', two],
  ])('survives kills in the middle of its saves: %s', async (_, order) => {
    const cwd = folderWith(files);
    const args = ['check', ...cube, '--inv', 'Busy(1000)', ...order];
    for (const resume of [[], ['--resume', 'saved'], ['--resume', 'saved']]) {
      const { child, end } = start(
        [...args, ...resume, '--checkpoint', 'saved', '--checkpoint-every', '0.05s'],
        cwd,
      );
      const isSaving = (): boolean =>
        ['saved', `.mpcal-ts.${child.pid}.tmp`].every((name) => readdirSync(cwd).includes(name));
      while (child.exitCode === null && !isSaving()) await new Promise(setImmediate);
      child.kill('SIGKILL');
      await end;
    }
    const { distinct, generated } = counts;
    expect(await start([...args, '--resume', 'saved'], cwd).end).toMatchObject({
      report: { result: 'ok', distinct, generated },
    });
  });
});
