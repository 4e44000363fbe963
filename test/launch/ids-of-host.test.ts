/** A host program leaves no list, so only its values tell whether it has stored model values. */
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parseTlaValue } from '../../runtime/tla/index.ts';
import { temporaryFolder } from '../cli/harness.ts';
import { testNode } from '../runtime/node/fixtures.ts';
import type { Factory } from '../runtime/node/fixtures.ts';
import { useVirtualTime } from '../virtual-time.ts';
import { moduleOf, run } from './in-process.ts';
import { specOf } from './specs.ts';

useVirtualTime();

it.each([
  [
    'a variable',
    'archetype A(ref n) { a: n := Tills } process (P = 1) == instance A({}) mapping @1 via Persistent;',
    false,
  ],
  [
    'a replica',
    'archetype A(ref n) { a: n := Tills } variables all = {}; process (P = 1) == instance A(ref all) mapping @1 via Replicated;',
    false,
  ],
  [
    'a durable archetype',
    'archetype A() variables n = {}; { a: n := Tills } process (P = 1) == instance A();',
    true,
  ],
])('strings are refused only if a host has stored model values in %s', async (_, algorithm, durable) => {
  const module = moduleOf(specOf(algorithm, 'CONSTANT Tills')) as { newA: Factory };
  const storedWith = async (tills: string): Promise<string> => {
    const data = temporaryFolder();
    const node = await testNode({ self: 1, directory: join(data, '1') });
    const constants = { Tills: parseTlaValue(tills) };
    await node.run(module.newA, { constants, ...(durable && { durable: { name: 'A(1)' } }) } as never);
    await node.close();
    return data;
  };
  const modelValues = await storedWith('{t1}');
  const strings = await storedWith('{"t1", marker}');
  const settings = {
    constants: { Tills: new Set(['t1']) },
    standIns: ['t1'],
    archetypes: { A: { durable } },
  };
  const yaml = 'keepModelValues: false';
  await expect(run(module, { settings: { ...settings, data: modelValues }, yaml })).rejects.toThrow(
    'has t1 as model values',
  );
  await run(module, { settings: { ...settings, data: strings }, yaml });
});
