import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { folderWith } from '../cli/check-spec.ts';

const main = fileURLToPath(new URL('../../dist/cli/main.js', import.meta.url));

/** A walk through a cube. `Slow` gives the test time to kill the search. */
const cube = String.raw`---- MODULE Cube ----
EXTENDS Naturals
VARIABLES x, y, z
Init == x = 0 /\ y = 0 /\ z = 0
Up(v) == v < 39 /\ v' = v + 1
Next == \/ Up(x) /\ UNCHANGED <<y, z>>
        \/ Up(y) /\ UNCHANGED <<x, z>>
        \/ Up(z) /\ UNCHANGED <<x, y>>
Spec == Init /\ [][Next]_<<x, y, z>> /\ WF_<<x, y, z>>(Next)
Slow == \A i \in 1..1000 : (x + y + z + i) % 7 < 7
Ends == <>(x + y + z = 117)
====`;

it.each([
  { before: '1', after: '2', property: '' },
  { before: '2', after: '1', property: 'PROPERTY Ends' },
])('a search by $before workers survives SIGKILL: $property', async ({ before, after, property }) => {
  const cwd = folderWith({
    'Cube.tla': cube,
    'Cube.cfg': `SPECIFICATION Spec INVARIANT Slow CHECK_DEADLOCK FALSE ${property}`,
  });
  const check = [main, 'check', 'Cube.tla', '--json', '--workers'];
  const saving = ['--checkpoint', 'saved', '--checkpoint-every', '0.1s'];
  const search = spawn(process.execPath, [...check, before, ...saving], { cwd, stdio: 'ignore' });
  onTestFinished(() => void search.kill('SIGKILL'));
  const exit = once(search, 'exit');
  while (search.exitCode === null && statSync(join(cwd, 'saved'), { throwIfNoEntry: false }) === undefined)
    await setTimeout(5);
  search.kill('SIGKILL');
  expect(await exit).toEqual([null, 'SIGKILL']);

  const { stdout } = spawnSync(process.execPath, [...check, after, '--resume', 'saved'], {
    cwd,
    encoding: 'utf8',
  });
  const counts = { distinct: 40 ** 3, generated: 1 + 3 * 39 * 40 ** 2, depth: 118 };
  expect(JSON.parse(stdout)).toMatchObject({ result: 'ok', ...counts });
});
