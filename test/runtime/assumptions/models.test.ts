import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { resources as library } from '../../../compiler/resolve/library-resources.ts';
import * as rt from '../../../runtime/index.ts';
import { statementsFor } from '../../../runtime/postgres/committing/statements.ts';
import { simulate } from '../../../simulation/index.ts';
import { temporaryFolder } from '../../cli/harness.ts';
import { load } from '../../compiler/emit/harness.ts';
import { testNode } from '../node/fixtures.ts';
import { project, textOf } from './specs.ts';

const fullNode = (strict = false) =>
  testNode({ self: 1, listen: '127.0.0.1:0', storage: rt.newMemoryStorage(), strict });

describe('every built-in resource with every model', () => {
  const macros = Array.from(library.matchAll(/mapping macro (\w+)/g), ([, name]) => name as string);
  const crdts = {
    Counter: 'NewGrowOnlyCounter',
    DurableCounter: 'DurableCrdt(NewGrowOnlyCounter)',
    AddWins: 'NewAddWinsSet',
    LastWriter: 'NewLastWriterWinsSet',
  };
  const models = [
    ...macros.filter((macro) => macro !== 'Crdt').map((macro) => [macro, macro, '0'] as const),
    ...Object.entries(crdts).map(([name, initial]) => [name, 'Crdt', initial] as const),
  ];
  const compiled = load(
    textOf(
      [
        ...models.map(([name]) => `archetype A${name}(ref r) { l: if (FALSE) { r := r } }`),
        ...models.map(
          ([name, macro, initial], id) =>
            `process (P${id} = ${id}) == instance A${name}(${initial}) mapping @1 via ${macro};`,
        ),
      ].join('\n'),
    ),
  );
  const variable = 'SharedVariable Immutable';
  const store = (node: rt.SystemNode) => node.store as rt.DurableStore;
  const table: [string, (node: rt.SystemNode) => unknown, string][] = [
    ['TCP mailboxes', (node) => node.tcpMailboxes(), 'TcpMailbox RelaxedMailbox'],
    [
      'TCP mailboxes that forget',
      (node) => node.tcpMailboxes(undefined, { forgetAfterMilliseconds: 9 }),
      'RelaxedMailbox',
    ],
    ['relaxed mailboxes', (node) => node.relaxedMailboxes(), 'RelaxedMailbox'],
    ['urgent mailboxes', (node) => node.relaxedMailboxes(undefined, { isUrgent: () => true }), ''],
    ['a length', (node) => rt.mailboxLength(node.tcpMailboxes()), 'MailboxLength'],
    ['a failure detector', (node) => rt.newFailureDetector(() => undefined, node), 'FailureDetector'],
    ['an endpoint', (node) => node.endpoint(), 'Endpoint'],
    ['a task', (node) => node.task(() => 1), 'Task'],
    ['a clock', (node) => node.clock, 'Clock'],
    ['a timer', (node) => node.timer(9), 'Timer ElectionTimer'],
    ['an election timer', () => rt.newElectionTimer(9, 0), 'ElectionTimer'],
    ['a channel', () => rt.newChannel(1), 'Channel InputChannel OutputChannel'],
    ['an interval channel', () => rt.newCustomInChan(rt.newChannel(1), 9), 'IntervalChannel'],
    ['an input', () => rt.newInputChannel(), 'InputChannel'],
    ['an output', () => rt.newOutputChannel(), 'OutputChannel SingleOutputChannel'],
    ['a single output', () => rt.newSingleOutputChannel(), 'SingleOutputChannel'],
    ['statements', () => statementsFor(() => true)(() => {}), 'Statements OutputChannel'],
    ['a variable', () => rt.newLocalSharedVariable(0), variable],
    ['an immutable', () => rt.newImmutableResource(0), 'Immutable'],
    ['a dummy', () => rt.newDummy(), 'Dummy Immutable'],
    ['a placeholder', () => rt.newPlaceholder('r'), ''],
    ['a persistent variable', (node) => node.persistent('r', 0), `Persistent ${variable}`],
    ['a persistent value', (node) => rt.newPersistentValue('r', store(node), 0), `Persistent ${variable}`],
    [
      'a persistent structure',
      (node) => rt.newPersistentStructure('r', store(node), 0),
      `Persistent ${variable}`,
    ],
    ['a log', (node) => rt.newPersistentLog('r', store(node)), 'PersistentLog'],
    ['files', () => rt.newFileSystem(temporaryFolder()), 'FileSystem'],
    [
      'a replicated variable',
      (node) => node.replicated('r', 0, { replicas: [1] }),
      `Replicated Persistent ${variable}`,
    ],
    ['a counter', (node) => node.crdt('r', rt.growOnlyCounter(), { peers: [] }), 'Counter'],
    [
      'a durable counter',
      (node) => node.crdt('r', rt.growOnlyCounter(), { peers: [], durable: true }),
      'Counter DurableCounter',
    ],
    ['an add-wins set', (node) => node.crdt('r', rt.addWinsSet(), { peers: [] }), 'AddWins'],
    ['a last-writer-wins set', (node) => node.crdt('r', rt.lastWriterWinsSet(), { peers: [] }), 'LastWriter'],
    [
      'a mixed map',
      async (node) =>
        rt.newHashMap([
          [1, await node.persistent('r', 0)],
          [2, rt.newLocalSharedVariable(0)],
        ]),
      variable,
    ],
  ];

  it.each(table)('%s is reported for all models but its own', async (_, create, own) => {
    const node = await fullNode();
    const params = { r: await create(node) };
    for (const [name] of models)
      await node.run(compiled[`newA${name}`] as ReturnType<typeof project>['newA'], { params });
    const quiet = models.filter(
      ([name]) => !node.warnings.some(({ message }) => message.includes(`of A${name}.r via`)),
    );
    expect(quiet.map(([name]) => name).sort()).toEqual(`${own} Placeholder`.trim().split(' ').sort());
  });
});

describe('memory for a disk', () => {
  const block = `archetype A(ref disk[_]) { l: disk[self] := 1 }
    variables disks = [i \\in 1..2 |-> 0];
    process (P \\in 1..2) == instance A(ref disks[_])
      mapping disks[_] via Persistent;`;
  const memory = () => ({ disk: rt.newLocalSharedVariable([0, 0]) });

  it('gives one warning with the line of the mapping, and fails validation', async () => {
    const { newA, recorded, placeOf, validate } = project(block);
    const node = await fullNode();
    for (const self of [1, 2]) await node.run(newA, { self, params: memory() }, recorded);
    const message = expect.stringMatching(`^${placeOf('via Persistent')}: .*A.disk via Persistent`);
    expect(node.warnings).toMatchObject([{ code: 'ASSUMPTION_BROKEN', message }]);
    expect(await validate()).toMatchObject({ result: 'differs', message });
    expect((await validate({ waive: ['A.disk'] })).message).toContain('; waived: the mapping of A.disk');
    await expect(validate({ waive: ['disc'] })).rejects.toThrow('Did you mean disk?');
  });

  it('is refused by a strict node before any step', async () => {
    const params = memory();
    await expect((await fullNode(true)).run(project(block).newA, { params })).rejects.toThrow(
      rt.AssumptionError,
    );
    expect(rt.fromValue(params.disk.value)).toEqual([0, 0]);
  });

  it('is found in an element that a map creates later', async () => {
    const { newA, recorded, validate } = project(block);
    const node = await fullNode();
    await node.run(
      newA,
      { params: { disk: rt.newIncrementalMap(() => rt.newLocalSharedVariable(0)) } },
      recorded,
    );
    expect(node.warnings).toMatchObject([{ code: 'ASSUMPTION_BROKEN' }]);
    expect((await validate()).result).toBe('differs');
  });

  it('is found if the spec got its mapping after the run, or the log is of an earlier version', async () => {
    const { newA, recorded, validate, path, logs } = project(block.replace('Persistent', 'SharedVariable'));
    await (await fullNode(true)).run(newA, { params: memory() }, recorded);
    expect((await validate()).result).toBe('conforms');
    writeFileSync(path, textOf(block));
    expect((await validate()).result).toBe('differs');
    const log = join(logs, readdirSync(logs)[0] as string);
    writeFileSync(log, readFileSync(log, 'utf8').replace('"resources"', '"other"'));
    expect((await validate()).differences[0]?.reasons[0]?.message).toContain('in memory');
  });

  it('can be waived, and the verdict says so', async () => {
    const { newA, recorded, validate } = project(block);
    const node = await fullNode(true);
    await node.run(newA, { params: memory(), waive: ['disk'] }, recorded);
    expect(await validate({ strict: true })).toMatchObject({
      result: 'conforms',
      message: expect.stringContaining('waived'),
    });
    await expect(node.run(newA, { params: memory(), waive: ['disc'] })).rejects.toThrow(
      'Did you mean "disk"?',
    );
    expect(node.warnings).toEqual([]);
  });

  it.each([true, false])('fails a simulation (with the spec: %s)', async (hasSpec) => {
    const { newA, path, folder } = project(block);
    const simulated = (waive: string[]) =>
      simulate({ spec: hasSpec && path, seeds: 1, faults: [], directory: folder }, (world) =>
        world
          .start('a', async () => (await rt.openNode({ self: 1 })).run(newA, { params: memory(), waive }))
          .result(),
      );
    await expect(simulated([])).rejects.toThrow(/A\.disk\s+via\s+Persistent/);
    expect((await simulated(['disk'])).notes.join()).toContain('Waived: the mapping of A.disk');
  });
});

it.each([
  ['Own', ['Own'], 'conforms', false],
  ['Own', ['Other'], 'differs', false],
  ['Own', ['SharedVariable'], 'conforms', true],
  ['Timer', ['Timer'], 'conforms', true],
  ['Persistent', ['Persistent'], 'conforms', false],
  ['Persistent', undefined, 'conforms', true],
])("a user's resource for %s that satisfies %j %s", async (macro, models, result, isUnchecked) => {
  const body = '{ read { yield $variable } write { yield $value } }';
  const { newA, recorded, validate } = project(`mapping macro Own ${body} mapping macro Timer ${body}
    archetype A(ref r) { l: r := 1 } process (P = 1) == instance A(0) mapping @1 via ${macro};`);
  const r = Object.assign(rt.newLocalSharedVariable(0), { satisfiedModels: () => models });
  await (await testNode()).run(newA, { params: { r } }, recorded);
  const report = await validate();
  expect([report.result, report.notes.join().includes('Unchecked')]).toEqual([result, isUnchecked]);
});

it('the id chooses among the instances of one archetype', async () => {
  const { newA } = project(`archetype A(ref r) { l: r := 1 }
    process (Cache = 1) == instance A(0);
    process (Store = 2) == instance A(0) mapping @1 via Persistent;`);
  const node = await fullNode(true);
  const run = (self: number) => node.run(newA, { self, params: { r: rt.newLocalSharedVariable(0) } });
  await run(1);
  await expect(run(2)).rejects.toThrow('weaker than Persistent');
  await run(3);
  expect(node.warnings).toMatchObject([{ code: 'ASSUMPTION_UNCHECKED' }]);
});

it.each([
  ['that the model lacks takes the instance whose ids are unknown', 2, true],
  ['of one instance ignores another whose ids are unknown', 1, false],
])('an id %s', async (_, self, isRefused) => {
  const { newA } = project(
    `archetype A(ref r) { l: r := 1 }
    process (Cache = 1) == instance A(0);
    process (Store \\in Stores) == instance A(0) mapping @1 via Persistent;`,
    'CONSTANT Stores',
  );
  const node = await fullNode(true);
  const outcome = await node.run(newA, { self, params: { r: rt.newLocalSharedVariable(0) } }).catch(String);
  expect(String(outcome).includes('weaker than Persistent')).toBe(isRefused);
});

it.each([
  ['Replicated', (self: number) => ({ replicas: [self] }), 'disagree on its replicas: {1} and {2}'],
  ['SharedVariable', () => rt.newLocalSharedVariable(0), 'each may have its own copy'],
])('validation notices two copies of a %s', async (macro, r, text) => {
  const { newA, recorded, validate } = project(`archetype A(ref r) { l: r := 1 } variables v = 0;
    process (P \\in 1..2) == instance A(ref v) mapping v via ${macro};`);
  for (const self of [1, 2]) await (await testNode({ self })).run(newA, { params: { r: r(self) } }, recorded);
  expect(JSON.stringify(await validate())).toContain(text);
});

it('validation notes a channel for a parameter without a mapping macro', async () => {
  const { newA, recorded, validate } = project(`archetype A(ref r) { l: if (FALSE) { r := r } }
    variables v = 0;
    process (P = 1) == instance A(ref v);`);
  await (await testNode()).run(newA, { params: { r: rt.newChannel(1) } }, recorded);
  expect((await validate()).notes.join()).toMatch(/A\.r as a plain variable.*the resource is no variable/);
});

it.each([
  ['skip', []],
  ['if (FALSE) { disk := 1 }', [{ code: 'ASSUMPTION_BROKEN' }]],
])('a placeholder suits a mapping only if the archetype never uses it: %s', async (statement, warnings) => {
  const { newA } = project(`archetype A(ref disk) { l: ${statement} }
    variables v = 0;
    process (P = 1) == instance A(ref v) mapping v via Persistent;`);
  const node = await testNode();
  await node.run(newA, { params: { disk: rt.newPlaceholder('disk') } });
  expect(node.warnings).toMatchObject(warnings);
});
