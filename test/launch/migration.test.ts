/** The module of the settings gives `version` and `migrate`, to the run and to the check of its deployment. */
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { itInBulk } from '../bulk.ts';
import { folderWith } from '../cli/check-spec.ts';
import { root } from '../docs/pages.ts';
import { Run } from './run.ts';
import { specOf } from './specs.ts';

const words = 's.tla --settings s.yaml';
const settings = (durable: string): string => `module: m.mjs\narchetypes: { A: { durable: ${durable} } }`;
const migration = `export const version = 2;
  export const migrate = (stored) => ({ ...stored, variables: { cents: 100 * stored.variables.total } });`;

function counter(name: string, step: number): string {
  return specOf(`archetype A(ref api) variables ${name} = 0; {
      a: while (TRUE) with (c = api) { ${name} := ${name} + ${step}; api := [id |-> c.id, reply |-> ${name}] } }
    process (P = 1) == instance A(NewEndpoint({1}, 1)) mapping @1 via Endpoint;`)['s.tla'];
}

itInBulk(
  'the messages of a changed spec name the module, whose migrate is checked and then run',
  async () => {
    const first = counter('total', 1);
    const folder = folderWith({ 's.tla': first, 's.yaml': settings('true'), 'm.mjs': '' });
    cpSync(join(folder, 's.tla'), join(folder, 'v1/s.tla'));
    const advice = 'A run takes version and migrate from m.mjs.';
    await new Run(folder, words).ends(0, '{"call":1}');
    writeFileSync(join(folder, 's.tla'), counter('total', 2));
    expect((await new Run(folder, words).ends(0, '{"call":1}')).error).toContain(advice);

    const check = (): Run =>
      new Run(folder, `check ${words} --from v1/s.tla --from-version 1 --no-deadlock`, [
        join(root, 'dist/cli/main.js'),
      ]);
    writeFileSync(join(folder, 's.tla'), counter('cents', 100));
    expect((await new Run(folder, words).ends(1, '')).error).toContain(advice);
    writeFileSync(join(folder, 'm.mjs'), migration);
    expect((await check().ends(0, '')).out).toMatch(/resume in version 2, with migrate/);
    expect((await new Run(folder, words).ends(0, '{"call":1}')).values).toEqual([400]);
    expect((await new Run(folder, words).ends(0, '{"call":1}')).values).toEqual([500]);
  },
);

it('a run refuses the state of a higher version, and leaves it as it is', async () => {
  const scaling = (version: number): string => `export const version = ${version};
    export const migrate = (stored) =>
      stored.version >= version ? stored : { ...stored, variables: { total: 10 * stored.variables.total } };`;
  const folder = folderWith({
    's.tla': counter('total', 1),
    's.yaml': settings('true'),
    'm.mjs': scaling(3),
    'older.mjs': scaling(2),
    'first.mjs': '',
  });
  await new Run(folder, words).ends(0, '{"call":1}');
  for (const module of ['older.mjs', 'first.mjs'])
    expect((await new Run(folder, `${words} --module ${module}`).ends(1, '')).error).toContain(
      'Nothing was changed. Run the newer program, or give this one a version above 3',
    );
  expect((await new Run(folder, words).ends(0, '{"call":1}')).values).toEqual([2]);
});

const accounts = specOf(
  `\\* @values A.typed: [Accounts -> Nat]
  \\* @values A.named: [STRING -> Nat]
  \\* @values A.choice: [owner: Accounts, all: [Accounts -> Nat]] \\cup {0}
  archetype A(ref api, ref work[_])
    variables plain = [a \\in Accounts |-> 5], typed = plain, named = plain, mixed = Accounts \\cup {Nil},
      choice = [owner |-> self, all |-> plain]; {
    start: work[self] := 1;
    serve: while (TRUE) with (c = api) api := [id |-> c.id, reply |-> plain[self]] }
  process (P = First) == instance A(NewEndpoint({1}, 1), [a \\in Accounts |-> NewTask({Ok(1)})])
    mapping @1 via Endpoint mapping @2[_] via Task;`,
  'CONSTANTS Accounts, First, Nil',
);
/** It prints its argument. It empties `named`, since model values would not fit that type. */
const spy = `
  export const A = { work: (_, signal) => new Promise((_, fail) => signal.addEventListener('abort', fail)) };
  export const version = Number(/\\d(?=.mjs)/.exec(import.meta.url));
  export function migrate(stored) {
    const show = (_, one) => one instanceof Map || one instanceof Set ? { [one.constructor.name]: [...one] }
      : one.constructor.name === 'ModelValue' ? 'model value ' + one.name : one;
    console.error('GETS', JSON.stringify(stored, function (key) { return show(key, this[key]); }));
    return { ...stored, variables: { ...stored.variables, named: {} } };
  }`;

for (const keeps of [false, true])
  itInBulk(
    `migrate gets the same data in the check and in the run, with keepModelValues: ${keeps}`,
    async () => {
      const folder = folderWith({
        ...accounts,
        's.cfg': 'CONSTANTS Accounts = {a1, a2} First = a1 Nil = Nil',
        's.yaml': `archetypes: { A: { durable: true } }\nmodule: v2.mjs\nkeepModelValues: ${keeps}`,
        'v1.mjs': spy,
        'v2.mjs': spy,
      });
      const states = ({ error }: Run): readonly string[] => error.match(/^GETS.*/gm) ?? [];
      await new Run(folder, `${words} --module v1.mjs --until answered`).ends(0, '{"call":1}');
      const inRun = states(await new Run(folder, `${words} --until answered`).ends(0, '{"call":1}'));
      const check = new Run(folder, `check ${words} --from s.tla --from-version 1 --no-deadlock`, [
        join(root, 'dist/cli/main.js'),
      ]);
      expect(inRun).toHaveLength(1);
      expect(states(await check.ends(0, ''))).toContain(inRun[0]);
    },
  );

for (const [durable, module, message] of [
  ['{ version: 3 }', migration, 's.yaml:2: the module exports another version'],
  ['{ migrate: m.mjs }', '', 'migrate must be a function. A run takes version and migrate from m.mjs'],
  ['true', 'export const A = { migrate() {} };', 'migrate is no parameter of A. A run takes version'],
  ['true', 'export const version = "2";', 'm.mjs: version is not a whole number'],
] as const)
  itInBulk(`a misplaced version or migrate is refused: ${message}`, async () => {
    const folder = folderWith({ 's.tla': counter('total', 1), 's.yaml': settings(durable), 'm.mjs': module });
    expect((await new Run(folder, words).ends(1, '')).error).toContain(message);
  });
