import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { check, validateTrace } from '../../checker/index.ts';
import { folderWith, jsonOf } from '../cli/check-spec.ts';

const places = ['till.cfg', 'the block', 'models/till.cfg', 'models/MC.cfg'];
const module = `---- MODULE till ----
(* --algorithm till { variables cash = 1; { take: cash := 0 } } *)
${places.map((_, at) => `Full${at} == cash = 1`).join('\n')}
====\n`;
const config = (at: number): string => `SPECIFICATION Spec INVARIANT Full${at}\n`;

/** Has a configuration in each place from `first` on. */
function project(first: number): { folder: string; spec: string } {
  const block = first <= 1 ? `---- CONFIG till ----\n${config(1)}====\n` : '';
  const folder = folderWith({ 'till.tla': module + block, 'run.ndjson': '{"label":"take"}\n' });
  mkdirSync(join(folder, 'models'));
  for (const [at, place] of places.entries())
    if (at >= first && place.endsWith('.cfg')) writeFileSync(join(folder, place), config(at));
  return { folder, spec: join(folder, 'till.tla') };
}

it.each(places)('the command and the library prefer %s to the later places', async (place) => {
  const { folder, spec } = project(places.indexOf(place));
  const violated = `Full${places.indexOf(place)}`;
  expect((await jsonOf(folder, 'check', 'till.tla')).report).toMatchObject({ violated });
  expect(await check({ spec })).toMatchObject({ violated });
  expect(JSON.stringify(await validateTrace({ spec, logs: join(folder, 'run.ndjson') }))).toContain(violated);
});

it('check takes a named configuration without its ending, or none', async () => {
  const { folder, spec } = project(0);
  expect(await check({ spec, config: join(folder, 'models/MC') })).toMatchObject({ violated: 'Full3' });
  expect(await check({ spec, config: false })).toMatchObject({ result: 'ok' });
  await expect(check({ spec, config: join(folder, 'gone.cfg') })).rejects.toThrow('gone.cfg');
});
