import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { builtCommand } from '../built-command.ts';
import { folderWith } from '../cli/check-spec.ts';

/** The model is large enough for the threads to start. */
const torus = String.raw`---- MODULE Torus ----
EXTENDS Naturals
VARIABLE at
Init == at = [axis \in 1..4 |-> 0]
Next == \E axis \in 1..4 : at' = [at EXCEPT ![axis] = (@ + 1) % 30]
====`;

// Only Linux enforces the limit.
it.runIf(process.platform === 'linux').each([4, 6, 10])(
  'two workers search within ulimit -v of %i GiB',
  (gibibytes) => {
    const cwd = folderWith({ 'Torus.tla': torus, 'Torus.cfg': 'INIT Init NEXT Next' });
    const script = `ulimit -c 0; ulimit -v ${gibibytes * 2 ** 20}; exec "$@"`;
    const command = [process.execPath, builtCommand, 'check', 'Torus.tla', '--json', '--workers', '2'];
    const { status, stdout } = spawnSync('sh', ['-c', script, 'sh', ...command], { cwd, encoding: 'utf8' });
    expect(status).toBe(0);
    expect(JSON.parse(stdout)).toMatchObject({ result: 'ok', distinct: 30 ** 4 });
  },
);
