import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { counterConfig, counterSpec, folderWith, jsonOf } from './check-spec.ts';
import { runIn } from './harness.ts';
import { violations } from './json-schema.ts';
import type { Schema } from './json-schema.ts';

const schema = JSON.parse(
  readFileSync(join(import.meta.dirname, '../../docs/check-report.schema.json'), 'utf8'),
) as Schema;
const bare = 'CONSTANTS Max = 3 Broken = FALSE CHECK_DEADLOCK FALSE';
const counter = (config = counterConfig, spec = counterSpec): string =>
  folderWith({ 'Counter.tla': spec, 'Counter.cfg': config });

describe('a success names what was checked', () => {
  it.each([
    [
      'check',
      ['--inv', 'x < 9', '--prop', 'Grows'],
      `${bare} CONSTRAINT Small INVARIANT InRange`,
      'invariants InRange, x < 9; property Grows',
    ],
    ['check', ['--depth', '2'], 'CONSTANTS Max = 3 Broken = FALSE', 'no invariant or property; deadlock'],
    ['check', ['--workers', '2'], counterConfig, 'invariant InRange; property Full'],
    ['check', [], `${bare} _POSSIBLE Small`, 'no invariant or property; possibility Small'],
    ['simulate', ['--num', '2'], bare, 'no invariant or property'],
    [
      'simulate',
      ['--num', '2', '--prop', '[](x < 9)'],
      counterConfig,
      'invariant InRange; property [](x < 9). Not checked in full: property Full',
    ],
  ])('%s %j', async (verb, args, config, line) => {
    const folder = counter(config);
    expect((await runIn(folder, verb, 'Counter.tla', ...args)).out).toContain(`Checked: ${line}\n`);
    const { report } = await jsonOf(folder, verb, 'Counter.tla', ...args);
    expect(report).toHaveProperty('checked');
    expect(violations(schema, report)).toEqual([]);
  });

  it('claims nothing of a model without states', async () => {
    const spec = counterSpec.replace('x = 0;', 'x \\in {};');
    expect((await jsonOf(counter(counterConfig, spec), 'check', 'Counter.tla')).report).toMatchObject({
      checked: { invariants: [], properties: [], deadlock: false, skippedProperties: ['Full'] },
    });
  });

  it('a violation has no list, and a replay names only the formula of its trace', async () => {
    const folder = counter();
    const args = ['check', 'Counter.tla', '--inv', 'x < Max', '--inv', 'Small'];
    expect((await jsonOf(folder, ...args, '--itf', 'found.json')).report).not.toHaveProperty('checked');
    const mended = counter(counterConfig, counterSpec.replace('Small == x < 2', 'Small == x < 9'));
    const { report } = await jsonOf(mended, ...args, '--replay', join(folder, 'found.json'));
    expect(report).toMatchObject({ reproduced: false, checked: { invariants: ['Small'], properties: [] } });
    expect(violations(schema, report)).toEqual([]);
  });
});

describe('a state predicate under PROPERTY', () => {
  it.each([
    ['check', 'Small', 'Property Small has no temporal operator'],
    ['simulate', '\\A n \\in 2..3 : x < n', 'name it under INVARIANT or --inv'],
    [
      'check',
      'Small /\\ Full',
      'Small has no temporal operator, so it was checked in the initial states only',
    ],
  ])('is noted by %s: %s', async (verb, property, note) => {
    const more = verb === 'simulate' ? ['--num', '1'] : [];
    expect((await runIn(counter(), verb, 'Counter.tla', '--prop', property, ...more)).out).toContain(note);
  });

  it.each(['Spec', 'Small => Full', '[](x < 9)'])('is not noted in %s', async (property) => {
    expect((await jsonOf(counter(), 'check', 'Counter.tla', '--prop', property)).report).toMatchObject({
      result: 'ok',
      notes: [],
    });
  });
});
