import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { builtCommand } from '../built-command.ts';
import { folderWith } from '../cli/check-spec.ts';

/** A walk through a cube. `Slow` lets it outlast the first checkpoint. */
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

/** The search kills itself at its first pause after a save, so it cannot outrun the test. */
const killer = `data:text/javascript,import { existsSync } from 'node:fs';
  setInterval(() => existsSync('saved') && process.kill(process.pid, 'SIGKILL'), 1).unref();`;

it.each([
  { before: '1', after: '2', property: '' },
  { before: '2', after: '1', property: 'PROPERTY Ends' },
])('a search by $before workers survives SIGKILL: $property', async ({ before, after, property }) => {
  const cwd = folderWith({
    'Cube.tla': cube,
    'Cube.cfg': `SPECIFICATION Spec INVARIANT Slow CHECK_DEADLOCK FALSE ${property}`,
  });
  const check = [builtCommand, 'check', 'Cube.tla', '--json', '--workers'];
  const saving = ['--checkpoint', 'saved', '--checkpoint-every', '0.1s'];
  const search = spawnSync(process.execPath, ['--import', killer, ...check, before, ...saving], { cwd });
  expect([search.status, search.signal]).toEqual([null, 'SIGKILL']);

  const { stdout } = spawnSync(process.execPath, [...check, after, '--resume', 'saved'], {
    cwd,
    encoding: 'utf8',
  });
  const counts = { distinct: 40 ** 3, generated: 1 + 3 * 39 * 40 ** 2, depth: 118 };
  expect(JSON.parse(stdout)).toMatchObject({ result: 'ok', ...counts });
});
