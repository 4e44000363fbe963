import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, it } from 'vitest';
import { check } from '../../../checker/index.ts';
import { checkedModels } from '../models.ts';
import { mutantFiles, systems } from './files.ts';

const specs = fileURLToPath(new URL('../../../specs/', import.meta.url));

describe.each(Object.entries(systems))('the mutants of %s', (system, mutants) => {
  it('the README lists every mutant', () => {
    const text = readFileSync(`${specs}${system}/README.md`, 'utf8');
    for (const { name } of mutants) expect(text).toContain(`| \`${name}\` |`);
  });
});

describe('a mutant is caught:', () => {
  const folder = mkdtempSync(join(tmpdir(), 'mutants-'));
  afterAll(() => rmSync(folder, { recursive: true }));
  for (const [system, mutants] of Object.entries(systems)) {
    if (system === 'raftkvs') continue;
    it.each(mutants.filter(({ isSlow }) => isSlow !== true))(
      `${system} $name, where $defect`,
      async (mutant) => {
        const { name, caughtBy, mayRestart } = mutant;
        const restarts = mayRestart === true && { restarts: 1 };
        for (const written of mutantFiles(system, [mutant]))
          writeFileSync(join(folder, written.name), written.text);
        const file = join(folder, name);
        const { result, violated } = await check({ spec: `${file}.tla`, config: `${file}.cfg`, ...restarts });
        expect(caughtBy).toContain(violated ?? result);
      },
    );
  }
});

describe('a model has its expected result:', () => {
  it.each(checkedModels.filter(({ isQuick }) => isQuick))(
    '$system $config',
    async (model) => {
      const { system, config, result, violated, hasSettings, mayRestart } = model;
      const folder = `${specs}${system}/`;
      const report = await check({
        spec: `${folder}${system}.tla`,
        config: `${folder}models/${config}`,
        ...(mayRestart === true && { restarts: 1 }),
        ...(hasSettings === true && { settings: `${folder}settings.yaml` }),
      });
      expect([report.result, report.violated]).toEqual([result, violated]);
    },
    120_000,
  );
});
