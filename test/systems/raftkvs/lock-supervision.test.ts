/** `raftkvs-client lock` runs real commands, under a lock that the test controls. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { unlessAborted } from '../../../systems/raftkvs/client/waiting.ts';
import { Supervised } from '../../../systems/raftkvs/command/supervised.ts';
import { RaftkvsError } from '../../../systems/raftkvs/index.ts';
import type { Lock, RaftkvsStore } from '../../../systems/raftkvs/index.ts';
import { temporaryFolder } from '../../cli/harness.ts';
import { hangMilliseconds } from '../../waiting.ts';
import { startCommand } from './client-command.ts';

const patiently = { interval: 5, timeout: hangMilliseconds };

function start(words: readonly string[], acquire?: RaftkvsStore['lock']) {
  // The client's listeners stay off the test's own process.
  const on = vi.spyOn(process, 'on').mockReturnValue(process);
  onTestFinished(() => on.mockRestore());
  const loss = new AbortController();
  const release = vi.fn(() => Promise.resolve());
  const held = { key: 'job/1', revision: 42, signal: loss.signal, release } as unknown as Lock;
  const lock = vi.fn(acquire ?? (() => Promise.resolve(held)));
  return {
    ...startCommand(['lock', 'job', ...words], { lock }),
    lock,
    release,
    lose: () => loss.abort(new RaftkvsError('RAFTKVS_LOCK_LOST', 'lost')),
    send: (signal: string) => on.mock.calls.findLast(([name]) => name === signal)?.[1](signal),
  };
}

/** Runs a script in an empty folder, and waits until it has created the file `ready`. */
async function startScript(script: string, ttl = '600') {
  const folder = temporaryFolder();
  const has = (name: string): boolean => existsSync(join(folder, name));
  const shell = ['sh', '-c', `cd "$0"; exec 2>/dev/null; ${script}`, folder];
  const run = start(['--json', '--ttl', ttl, '--', ...shell]);
  onTestFinished(run.lose);
  await expect.poll(() => has('ready'), patiently).toBe(true);
  return { ...run, has };
}

it.each([
  [['sh', '-c', '[ "$RAFTKVS_LOCK_KEY" = job/1 ] && exit "$RAFTKVS_LOCK_REVISION"'], 42],
  [['no-such-program'], 127],
  [[`${process.execPath}/below`], 126],
])('lock runs %j, releases the lock, and exits with %i', async (command, code) => {
  const { ended, release } = start(['--', ...command]);
  expect(await ended).toMatchObject({ code, stdout: '' });
  expect(release).toHaveBeenCalledOnce();
});

it.each([
  [[], { ttlSeconds: 10, waitMilliseconds: undefined }],
  [['--ttl', '2m', '--wait', '0'], { ttlSeconds: 120, waitMilliseconds: 0 }],
  [['--ttl', '3', '--wait', '1.5'], { ttlSeconds: 3, waitMilliseconds: 1_500 }],
])('lock passes the times %j on, and reports a taken lock as text', async (flags, options) => {
  const taken = () => Promise.reject(new RaftkvsError('RAFTKVS_LOCK_TAKEN', 'taken'));
  const { ended, lock } = start([...flags, '--json', '--', 'true'], taken);
  expect(await ended).toEqual({ code: 4, stdout: '', stderr: 'raftkvs-client: taken\n' });
  expect(lock.mock.calls).toMatchObject([['job', options]]);
});

it('a signal ends the wait for the lock', async () => {
  const { ended, send } = start([], (_, options) =>
    unlessAborted(options?.signal, new Promise(() => undefined)),
  );
  send('SIGINT');
  expect((await ended).code).toBe(130);
});

it.each(['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT'])(
  'without a command, lock holds until %s',
  async (signal) => {
    const { output, ended, send, release } = start([]);
    await expect.poll(() => output.stdout, patiently).toBe('job/1 42\n');
    expect(release).not.toHaveBeenCalled();
    send(signal);
    expect((await ended).code).toBe(0);
    expect(release).toHaveBeenCalledOnce();
  },
);

it('without a command, a lost lock exits with 7', async () => {
  const { ended, lose } = start(['--json']);
  lose();
  const stdout = expect.stringMatching(/^\{"key":"job\/1","revision":42\}\n.*RAFTKVS_LOCK_LOST/u) as string;
  expect(await ended).toMatchObject({ code: 7, stdout });
});

it('lock passes a signal on to the whole group', async () => {
  const { ended, send } = await startScript('(: >ready; exec sleep 60) & wait');
  send('SIGHUP');
  expect((await ended).code).toBe(129);
});

it('the lock is held until the background processes have ended', async () => {
  const { ended, has } = await startScript('(while kill -0 $$; do :; done; sleep 0.1; : >done) & : >ready');
  expect([(await ended).code, has('done')]).toEqual([0, true]);
});

it('a signal after the end of the command stops the rest of its group', async () => {
  const { ended, send } = await startScript('(while kill -0 $$; do :; done; : >ready; exec sleep 60) &');
  send('SIGINT');
  expect((await ended).code).toBe(130);
});

it('a lost lock sends SIGTERM, and SIGKILL a tenth of the time to live later', async () => {
  const { ended, lose } = await startScript('trap "" TERM; : >ready; exec sleep 60', '1');
  const stop = vi.spyOn(Supervised.prototype, 'stop');
  const send = vi.spyOn(Supervised.prototype, 'send');
  onTestFinished(() => [stop, send].forEach((spy) => spy.mockRestore()));
  lose();
  expect(await ended).toEqual({ code: 7, stdout: '', stderr: 'raftkvs-client: lost\n' });
  expect([stop.mock.calls, send.mock.calls.flat().filter(Boolean)]).toEqual([
    [[100]],
    ['SIGTERM', 'SIGKILL'],
  ]);
});
