import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { runIn, temporaryFolder } from '../../cli/harness.ts';

const spec = `---- MODULE A ----
VARIABLE x
F(a) == a
H(a, b) == a
Init == x = F(0)
Next == x' = x
====
`;

it.each([
  ['M <- H', 'MP201'],
  ['F <- Missing', 'MP201'],
  ['M = [Missing] 3', 'MP201'],
  ['F <- H', 'MP202'],
  ['M = 3', 'MP201'],
  ['defaultInitValue = 3', 'MP110'],
])('check and eval report CONSTANT %s alike, as %s', async (setting, code) => {
  const folder = temporaryFolder();
  writeFileSync(join(folder, 'A.tla'), spec);
  writeFileSync(join(folder, 'A.cfg'), `INIT Init\nNEXT Next\nCONSTANT ${setting}\n`);
  const checked = await runIn(folder, 'check', 'A.tla', '-c', 'A.cfg');
  const evaluated = await runIn(folder, 'eval', 'F(1)', '-s', 'A.tla', '-c', 'A.cfg');
  expect(checked.error).toContain(code);
  expect(checked.error).toContain('A.cfg:3:');
  expect(evaluated.error).toBe(checked.error);
});
