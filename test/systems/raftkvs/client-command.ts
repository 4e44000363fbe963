import { onTestFinished, vi } from 'vitest';
import { lastingCommandOf, lastingFlags } from '../../../systems/raftkvs/command/lasting-commands.ts';
import { commandOf, reportFailure, runOneShot } from '../../../systems/raftkvs/command/one-shot.ts';
import type { RaftkvsStore } from '../../../systems/raftkvs/index.ts';
import { parseFlags } from '../../../systems/shared/flags.ts';
import type { Flag } from '../../../systems/shared/flags.ts';

const flags: readonly Flag[] = [
  { name: 'json', aliases: [], kind: 'switch' },
  { name: 'idempotency-key', aliases: [], kind: 'text' },
  ...lastingFlags,
];

/** Starts a command of raftkvs-client in this process. Its output has one character for each byte. */
export function startCommand(words: readonly string[], store: Partial<RaftkvsStore>) {
  const output = { stdout: '', stderr: '' };
  for (const name of ['stdout', 'stderr'] as const) {
    const write = vi.spyOn(process[name], 'write').mockImplementation((chunk) => {
      output[name] += Buffer.from(chunk).toString('latin1');
      return true;
    });
    onTestFinished(() => write.mockRestore());
  }
  const values = parseFlags(words, flags, true);
  const run = async (whole: RaftkvsStore): Promise<number> =>
    await (lastingCommandOf(values)?.(whole) ?? runOneShot(await commandOf(values), whole, values));
  const exited = run(store as RaftkvsStore).catch((error: unknown) => reportFailure(error, values));
  return { output, ended: exited.then((code) => ({ code, ...output })) };
}
