import { appendFileSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pino } from 'pino';
import { expect, it } from 'vitest';
import { Source } from '../../../compiler/index.ts';
import { connect, parseConfig, restoreBackup, startServer } from '../../../systems/raftkvs/index.ts';
import { freePorts } from '../../../systems/raftkvs/local-cluster.ts';
import {
  changedFixedParts,
  fixedDigestOf,
  implementedDigest,
  repeatedDefinitions,
} from '../../../systems/raftkvs/module/fixed-parts.ts';
import { rulesDigestOf, shippedRulesDigests } from '../../../systems/raftkvs/module/rules-digest.ts';
import { shippedSources } from '../../../systems/raftkvs/module/shipped-sources.ts';
import { unpack } from '../../archive.ts';
import { itInBulk } from '../../bulk.ts';
import { folderWith } from '../../cli/check-spec.ts';
import { runIn } from '../../cli/harness.ts';
import { root } from '../../docs/pages.ts';

type Edit = readonly [before: string, after: string];

const shipped = shippedSources();
const whole = shipped.map(({ text }) => text).join('');
const logger = pino({ level: 'silent' });

function edited(...edits: readonly Edit[]): readonly Source[] {
  for (const [before] of edits) expect(whole).toContain(before);
  return shipped.map(
    ({ name, text }) =>
      new Source(
        name,
        edits.reduce((own, edit) => own.replace(...edit), text),
      ),
  );
}

async function compiled(...edits: readonly Edit[]): Promise<string> {
  const folder = folderWith(Object.fromEntries(edited(...edits).map(({ name, text }) => [name, text])));
  expect(await runIn(folder, 'compile', 'raftkvs.tla')).toMatchObject({ code: 0 });
  return join(folder, 'raftkvs.ts');
}

async function newConfig(): Promise<ReturnType<typeof parseConfig>> {
  const [mailboxAddr, monitorAddr] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`);
  const dataDir = join(folderWith({}), 'data');
  const servers = { 1: { mailboxAddr, monitorAddr } };
  return parseConfig(JSON.stringify({ numServers: 1, persist: true, dataDir, servers }), 'one.yaml');
}

async function expectRefusal(options: object, text: string): Promise<void> {
  const config = await newConfig();
  const refusal = { code: 'RAFTKVS_CANNOT_START', message: expect.stringContaining(text) };
  await expect(startServer(config, 1, { logger, ...options })).rejects.toMatchObject(refusal);
  expect(existsSync(config.dataDir)).toBe(false);
}

it('names the edits that hand-written code would not follow, and no others', () => {
  for (const name of repeatedDefinitions) expect(whole).toMatch(new RegExp(`^${name}\\b`, 'mu'));
  const sources = edited(
    ['== "leader"', '== "boss"'],
    ['ModelFitting(entries) == Len(entries)', 'ModelFitting(entries) == 1'],
    ['DOMAIN f \\ {key}', 'DOMAIN f'],
    ['PerServer(InitialTerm)', 'PerServer(1)'],
    ['or { yield TRUE; }', 'or { yield FALSE; }'],
    ['process (guest ', 'process (visitor '],
    ['archetype ARestore(name', 'archetype ARestore(title'],
    ['Nil == 0', 'Nil == (* none *)\n  0'],
    ['== 33554432', '== 9000000'],
    ['IF found THEN', 'IF ~found THEN'],
  );
  expect(fixedDigestOf(shipped)).toBe(implementedDigest);
  expect(fixedDigestOf(sources)).not.toBe(implementedDigest);
  expect(
    changedFixedParts(shipped, sources)
      .map((line) => line.replace(/:\d+/u, ':N'))
      .sort(),
  ).toEqual([
    'ModelEnvironment.tla:N: ModelFitting has changed',
    'RaftBase.tla:N: Leader has changed',
    'RaftBase.tla:N: Without, which ModelWithoutKey uses, has changed',
    'raftkvs.tla: the process guest is missing',
    'raftkvs.tla:N: the initial value of currentTerm has changed',
    'raftkvs.tla:N: the mapping macro CustomInChan has changed',
    'raftkvs.tla:N: the parameter list of ARestore has changed',
    'raftkvs.tla:N: the process visitor is new',
  ]);
});

it('lists the digest of the shipped rules', () => {
  expect(shippedRulesDigests).toContain(rulesDigestOf(shipped));
});

const smallSpec = `---- MODULE small ----
a ++ b == a + b
Limit == 3
Fits(n) == /\\ n > 0 \\* a comment
           /\\ n < Limit
              \\/ n = 9
Applied(old, n) == IF Fits(n) THEN old ++ n ELSE old
Size[n \\in Nat] == n
Reply(n) == <<n, "ok">>
(* --mpcal small {
macro Set(target, value) { target := value; }
archetype AServer(ref sm, ref net) {
  serve: with (n = Size[net], new = Applied(sm, n), reply = Reply(n)) { Set(sm, new); net := reply; };
}
} *)
====`;

function smallDigest(before = '', after = ''): string {
  expect(smallSpec).toContain(before);
  return rulesDigestOf([new Source('small.tla', smallSpec.replace(before, after))]);
}

it('computes the digest that directories have stored', () => {
  expect(smallDigest()).toBe('56ee1079320a');
});

it.each([
  ['Limit == 3', 'Limit == 4', true],
  ['a + b', 'a - b', true],
  ['Nat] == n', 'Nat] == 1', true],
  ['Set(sm, new)', 'Set(sm, n)', true],
  ['target := value', 'target := 0', true],
  ['              \\/ n = 9', '  \\/ n = 9', true],
  ['"ok"', '"fine"', false],
  ['a comment', 'another comment', false],
  ['THEN old', '\n    THEN (* grows *) old', false],
])('an edit from %j to %j changes the rules: %s', (before, after, isChanged) => {
  expect(smallDigest(before, after) !== smallDigest()).toBe(isChanged);
});

it.each([
  [{ module: 'absent.ts' }, 'absent.ts does not exist'],
  [{ module: join(root, 'specs/raftkvs/raftkvs.tla') }, 'Name the .ts file'],
  [{ module: join(root, 'generated/locksvc/locksvc.ts') }, 'lacks the archetypes of raftkvs'],
  [{ module: {} }, 'must be the path'],
  [{ spec: 'raftkvs.ts' }, 'write `module`'],
])('refuses wrong option %# before it touches the data', expectRefusal);

itInBulk('runs the edits in the server and the client, also for concurrent calls', async () => {
  const module = await compiled(
    ['IF found THEN xsm.data[cmd.key]', '$& \\o " server"'],
    ['THEN req.value ELSE result.value', '$& \\o " client"'],
  );
  const config = await newConfig();
  const store = await connect(config, { module });
  const server = await startServer(config, 1, { logger, module });
  try {
    await store.transaction({ then: [{ put: 'a', value: '1' }] });
    await store.status();
    expect(server.status()).toMatchObject({
      module: expect.stringMatching(/^[0-9a-f]{8}$/u),
      rules: 'shipped',
    });
    expect(await Promise.all([store.get('a'), store.get('a')])).toEqual([
      '1 server client',
      '1 server client',
    ]);
  } finally {
    await store.close();
    await server.stop();
  }
  appendFileSync(join(module, '../RaftLog.tla'), 'edited');
  await expectRefusal({ module }, 'RaftLog.tla has changed since it was compiled');
  await expect(restoreBackup(config, 1, 'none', { module })).rejects.toThrow('has changed');
  writeFileSync(`${module}.map`, '{}');
  await expectRefusal({ module }, 'is damaged');
  rmSync(`${module}.map`);
  await expectRefusal({ module }, 'raftkvs.ts.map does not exist');
});

itInBulk('refuses to run without the module whose rules have written the data', async () => {
  const module = await compiled(['WithoutValue(xsm, key) ==\n  IF ', '$&key = "kept" THEN xsm ELSE IF ']);
  const config = await newConfig();
  const server = await startServer(config, 1, { logger, module });
  const store = await connect(config);
  try {
    await store.put('kept', 'precious');
  } finally {
    await store.close();
    await server.stop();
  }
  await expect(startServer(config, 1, { logger })).rejects.toThrow(
    `--replace-rules ${server.status().rules}`,
  );
});

itInBulk('refuses a fixed part, a new constant and a broken ASSUME', async () => {
  for (const [before, after, text] of [
    ['Nil == 0', 'Nil == -1', 'RaftBase.tla:10: Nil'],
    ['MaxReceipts == 100000', 'CONSTANT MaxReceipts', 'reads the constant MaxReceipts'],
    ['NumServers > 0', 'NumServers > 2', 'it is false with NumServers = 1'],
  ] as const)
    await expectRefusal({ module: await compiled([before, after]) }, text);
});

itInBulk('runs an edited copy of the spec of 0.3.0, at the level of that release', async () => {
  const folder = folderWith({});
  unpack(join(root, 'test/systems/raftkvs/spec-0.3.0.tar.gz'), folder);
  const path = join(folder, 'RaftClients.tla');
  writeFileSync(path, readFileSync(path, 'utf8').replace('IF found THEN xsm.data[cmd.key]', '$& \\o "!"'));
  expect(await runIn(folder, 'compile', 'raftkvs.tla')).toMatchObject({ code: 0 });
  const module = join(folder, 'raftkvs.ts');
  const config = await newConfig();
  const store = await connect(config, { module });
  const server = await startServer(config, 1, { logger, module });
  try {
    await store.put('a', '1');
    expect([await store.get('a'), server.status().featureLevel]).toEqual(['1!', 6]);
  } finally {
    await Promise.all([store.close(), server.stop()]);
  }
});
