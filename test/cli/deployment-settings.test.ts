/** With a file of settings, the check of a deployment treats stored states as `run` does. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { CheckFilesOptions, CheckReport } from '../../checker/index.ts';
import type { StoredState } from '../../runtime/index.ts';
import { checkIn, folderWith, one, steps } from './deployment-fixture.ts';

type Deployment = Partial<CheckFilesOptions['deployment']>;

function checkWith(yaml: string, folder: string, deployment: Deployment, options = {}): Promise<CheckReport> {
  const settings = join(folder, 's.yaml');
  writeFileSync(settings, `archetypes: { A: { durable: true } }\n${yaml}`);
  return checkIn(folder, { ...options, settings, durable: [] }, deployment);
}

/** Checks a migrate from 5 euros to 500 cents in each account. */
function checkCents(yaml: string, convert: (balances: never) => unknown): Promise<CheckReport> {
  const spec = `archetype A() variables a1 = 0, balances = [a \\in Accounts |-> 5]; { a: skip; } ${one}`;
  const folder = folderWith(spec);
  for (const [file, amount] of [
    ['old/s.tla', 5],
    ['s.tla', 500],
  ] as const)
    writeFileSync(
      join(folder, file),
      `---- MODULE s ----\nCONSTANT Accounts\n(* --mpcal s { ${spec.replace('5', String(amount))} } *)\n====\n`,
    );
  writeFileSync(join(folder, 's.cfg'), 'CONSTANT Accounts = {a1, a2}');
  const migrate = (stored: StoredState): StoredState => ({
    ...stored,
    variables: { ...stored.variables, balances: convert(stored.variables['balances'] as never) as never },
  });
  const invariants = ['balances = [a \\in Accounts |-> 500]'];
  return checkWith(yaml, folder, { fromVersion: 1, version: 2, migrate }, { invariants });
}

const ofMap = (balances: Map<unknown, number>): unknown =>
  new Map(Array.from(balances, ([id, amount]) => [id, 100 * amount]));
const ofObject = (balances: Record<string, number>): unknown =>
  Object.fromEntries(Object.entries(balances).map(([id, amount]) => [id, 100 * amount]));

it.each([
  ['', ofObject, ofMap],
  ['keepModelValues: true', ofMap, ofObject],
])(
  'migrate gets a function on ids in the form of a run with the settings "%s"',
  async (yaml, right, wrong) => {
    expect((await checkCents(yaml, right)).result).toBe('ok');
    expect((await checkCents(yaml, wrong)).result).toBe('invariant');
  },
);

it('the verdict says that it assumes the kind of the ids that the settings give', async () => {
  expect((await checkCents('constants: { Accounts: [3, 4] }', ofObject)).message).toContain(
    'the settings give strings for the ids of Accounts',
  );
});

it('a state of a higher version fails the deployment of a run, and makes a host warn', async () => {
  const lowered = { fromVersion: 3, version: 2, migrate: (stored: StoredState) => stored };
  expect(await checkWith('', folderWith(steps), lowered)).toMatchObject({
    result: 'error',
    message: expect.stringContaining('Run the newer program'),
  });
  const { result, notes } = await checkIn(folderWith(steps), {}, { ...lowered, single: ['A'] });
  expect([result, notes.join()]).toEqual(['ok', expect.stringContaining('its version 3 is lowered to 2')]);
});

/** The variable `who` begins with a constant's value, and has the type STRING in the new spec. */
function checkWho(
  constant: string,
  yaml: string,
  earlierType: string,
  deployment: Deployment,
): Promise<CheckReport> {
  const folder = folderWith('');
  const specWith = (type: string): string => `---- MODULE s ----
CONSTANTS Accounts, First, Nobody
(* --mpcal s {
\\* @values A.who: ${type}
archetype A() variables who = ${constant}; { a: skip; } ${one} } *)
====`;
  writeFileSync(join(folder, 'old/s.tla'), specWith(earlierType));
  writeFileSync(join(folder, 's.tla'), specWith('STRING'));
  writeFileSync(join(folder, 's.cfg'), 'CONSTANTS Accounts = {a1, a2} First = a1 Nobody = none');
  return checkWith(yaml, folder, deployment);
}

it.each([
  ['First', '', 'ok'],
  ['First', 'keepModelValues: true', 'error'],
  ['Nobody', '', 'error'],
  ['Nobody', 'constants: { Nobody: nobody }', 'ok'],
])(
  'the model value of %s is a string only if the run with "%s" has one: %s',
  async (constant, yaml, result) => {
    const migrating = { fromVersion: 1, version: 2, migrate: (stored: StoredState) => stored };
    const reports = [
      await checkWho(constant, yaml, 'STRING', migrating),
      await checkWho(constant, yaml, `{${constant}}`, {}),
    ];
    expect(reports.map((report) => report.result)).toEqual([result, result]);
    if (result === 'error')
      for (const { message } of reports) expect(message).toContain('but must be a string');
  },
);

it('a run takes back a model value that it has stored under the same types and version', async () => {
  expect((await checkWho('Nobody', '', 'STRING', {})).result).toBe('ok');
});
