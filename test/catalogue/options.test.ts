/**
 * Every public function with options, called as a program without types would. The client of raftkvs needs a cluster,
 * so its table is in test/systems/raftkvs/transactions.test.ts.
 */
// cspell:ignore durabel nmae
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import * as checker from '../../checker/index.ts';
import * as compiler from '../../compiler/index.ts';
import * as rt from '../../runtime/index.ts';
import { openPostgresStorage } from '../../runtime/postgres/index.ts';
import { statementsFor } from '../../runtime/postgres/committing/statements.ts';
import * as testing from '../../simulation/index.ts';
import * as raft from '../../systems/raftkvs/archetypes.ts';
import { folderWith } from '../cli/check-spec.ts';
import { spec, testNode } from '../runtime/node/fixtures.ts';
import { loadCompiled } from '../specs/compiled-spec.ts';

const text = `---- MODULE stamp ----
EXTENDS Naturals
CONSTANT Limit
(* --mpcal stamp {
  archetype AStamp() variables total = 0; { add: total := total + 1 }
  process (Stamp = 1) == instance AStamp();
} *)
====`;
const { newAStamp } = (await loadCompiled('stamp', text)) as {
  newAStamp: (bindings: object) => rt.MPCalContext;
};
const nothing = (): undefined => undefined;
const source = new compiler.Source('stamp.tla', text);
const texts = { source, findModule: nothing, config: undefined, constants: ['Limit = 1'] };
const prepared = checker.prepareModel({ ...texts, invariants: ['FALSE'] }).value as checker.PreparedModel;
const { trace } = (await checker.checkModel(prepared)).report;
const files = (): object => {
  const logs = folderWith({ 'stamp.tla': text, 'run.ndjson': '{"label":"add"}\n' });
  return { spec: join(logs, 'stamp.tla'), constants: texts.constants, logs: join(logs, 'run.ndjson') };
};
const specFiles = (): object => ({ ...files(), logs: undefined });

type Node = Awaited<ReturnType<typeof testNode>>;
/** `o` adds the field under test to valid options. */
type Call = (o: (valid?: object) => never, node: Node) => unknown;
type Row = readonly [name: string, nearMiss: string, call: Call];

const here = '127.0.0.1:0';
const net = ({ hub }: Node): object => ({ hub, self: 1, addressOf: nothing });
const storeOf = (node: Node): rt.DurableStore => node.store as rt.DurableStore;
const stamps = (node: Node): Promise<rt.Instances> =>
  node.instances('s', newAStamp, { params: () => ({}) } as never) as never;
const counters = (node: Node): Promise<rt.Instances> =>
  node.instances('c', spec.newACounter, { params: () => ({ api: node.endpoint() }) } as never) as never;
const inWorld = (act: (world: testing.World, node: testing.SimulatedNode) => unknown): Promise<unknown> =>
  testing.simulate({ spec: false, seeds: 1, faults: [], directory: folderWith({}) }, async (world) => {
    await act(world, world.start('a', nothing));
  });
const inner = (): rt.MPCalContext[] => [newAStamp({ self: 1 })];
const channel = {
  bufferMessages: 1,
  bufferBytes: 99,
  dialTimeoutMilliseconds: 9,
  writeTimeoutMilliseconds: 9,
};
const capabilities = { reads: 'none', writes: 'sends', indexable: false, afterClose: 'error' };
const register = { initial: 0, step: () => [0, 0] as const };

/** These refuse every unknown name. */
// prettier-ignore
const closed: readonly Row[] = [
  ['openNode', 'Directory', (o) => rt.openNode(o({ self: 1 }))],
  ['openNode, hub', 'linger', (o) => rt.openNode({ self: 1, hub: o() })],
  ['openNode, scheduler', 'slice', (o) => rt.openNode({ self: 1, scheduler: o() })],
  ['newTlsTransport', 'host', (o, node) => rt.newTlsTransport(o({ ca: 'ca.pem' }), node.environment)],
  ['withAssumptions', 'Strict', (o) => rt.withAssumptions(o())],
  ['node.instances', 'retention', (o, node) => node.instances('s', newAStamp, o({ params: () => ({}) }))],
  ['instances.wait', 'signals', async (o, node) => (await stamps(node)).wait(1, o())],
  ['instances.call', 'timeout', async (o, node) => (await counters(node)).call(1, 'api' as never, 1 as never, o())],
  ['instances.list', 'labels', async (o, node) => (await stamps(node)).list(o())],
  ['openPostgresStorage', 'timeout', (o) => openPostgresStorage({ host: folderWith({}) }, o())],
  ['statements', 'schemas', (o) => statementsFor(() => true)(nothing, o())],
  ['simulate', 'seed', (o) => testing.simulate(o({ spec: false }), async () => {})],
  ['world.start', 'fault', (o) => inWorld((world) => world.start('b', nothing, o()))],
  ['world.partition', 'oneway', (o) => inWorld((world, a) => world.partition([a], [a], o()))],
  ['crash', 'erased', (o) => inWorld((_, a) => a.crash(o()))],
  ['fault', 'millisecond', (o) => inWorld((_, a) => a.fault('pause', o()))],
  ['history.check', 'maxStep', (o) => new testing.History().check(register, o())],
  ['history.assertLinearizable', 'maxStep', (o) => new testing.History().assertLinearizable(register, o())],
  ['resourceSuite, model', 'durable', (o) => testing.resourceSuite(nothing, 'r', capabilities as never, nothing as never, o())],
  ['testAgainstModel', 'walk', (o) => checker.testAgainstModel(o())],
];

// prettier-ignore
const refusing: readonly Row[] = [
  ['compile', 'multipleWrite', (o) => compiler.compile(source, o({ ...texts, fileName: 'a.ts', checksSyntax: false }))],
  ["the compiler's check", 'multipleWrite', (o) => compiler.check(source, o(texts))],
  ['check', 'invariant inv prop property const cfg noDeadlock restart depth', (o) => checker.check(o(specFiles()))],
  ['check, restarts', 'durabel', (o) => checker.check({ ...specFiles(), restarts: 1, assumptions: { restarts: o() } } as never)],
  ['prepareModel', 'inv', (o) => checker.prepareModel(o(texts))],
  ['checkModel', 'maxDepth inv', (o) => checker.checkModel(prepared, o(texts))],
  ['simulateModel', 'num', (o) => checker.simulateModel(prepared, o({ depth: 1, seed: 1 }))],
  ['validateTrace', 'Strict isStrict strictMode ignoreKey durable', (o) => checker.validateTrace(o(files()))],
  ['validateRun, texts', 'cfg', (o) => checker.validateRun(o(texts), [])],
  ['validateRun, restarts', 'durabel', (o) => checker.validateRun(texts, [], { restarts: o() })],
  ["the checker's withAssumptions", 'restart', (o) => checker.withAssumptions({}, o())],
  ['readLogs', 'toStep', (o) => checker.readLogs([], o())],
  ['LogReader', 'toStep', (o) => new checker.LogReader(o())],
  ['a factory', 'durabel constant', (o) => newAStamp(o({ self: 1 }))],
  ['node.run', 'durabel Durable persist Self param', (o, node) => node.run(newAStamp, o())],
  ["node.run with the host's factory", 'durabel', (o, node) => node.run(() => newAStamp({ self: 1 }), o())],
  ['node.run with defaults', 'durabel', (o, node) => node.run(newAStamp, o({ durable: false }))],
  ['node.start', 'durabel', (o, node) => node.start(newAStamp, o())],
  ['node.run, durable', 'nmae versions migration', (o, node) => node.run(newAStamp, { durable: o() } as never)],
  ['node.persistent', 'migration', (o, node) => node.persistent('p', 0, o())],
  ['node.crdt', 'durabel', (o, node) => node.crdt('c', rt.growOnlyCounter(), o({ peers: [1] }))],
  ['newCrdt', 'storage durable', (o, node) => rt.newCrdt(rt.growOnlyCounter(), o({ ...net(node), peers: [1] }))],
  ['newReplicatedVariable', 'stores', (o, node) => rt.newReplicatedVariable(o({ ...net(node), replicas: [1], initial: 0 }))],
  ['withDurableState', 'Version', (o, node) => rt.withDurableState(storeOf(node), 'd', o())],
  ['newPersistentLog', 'drops', (o, node) => rt.newPersistentLog('l', storeOf(node), o({ concat: 1, pop: 2 }))],
  ['openLevelStorage', 'identities', (o) => rt.openLevelStorage(folderWith({}), o())],
  ['newIncrementalMap', 'MayVeto', (o) => rt.newIncrementalMap(() => rt.newDummy(0), o())],
  ['startHub', 'TLS ssl', (o, { environment }) => rt.startHub(o({ environment }))],
  ['resourceSuite', 'durabel', (o) => testing.resourceSuite(nothing, 'r', o(capabilities), nothing as never)],
  ['storageSuite', 'instance', (o) => testing.storageSuite(nothing, 's', o({ fails: false, instances: false }), nothing as never)],
  ['history.check, model', 'keyof', (o) => new testing.History().check(o(register))],
];

// prettier-ignore
const warning: readonly Row[] = [
  ['pluscalOf', 'dropFair', (o) => compiler.pluscalOf(source, o(texts))],
  ['renderDiagnostics', 'colour', (o) => compiler.renderDiagnostics([], o())],
  ['traceToItf', 'Quint', (o) => checker.traceToItf(trace as checker.Trace, o())],
  ['conformanceText', 'Coverage', (o) => checker.conformanceText(checker.validateRun(texts, []), o())],
  ['an unused constant', 'Limits', (o) => newAStamp({ self: 1, constants: o() })],
  ['node.run', 'migrate', (o, node) => node.run(newAStamp, o())],
  ['node.tcpMailboxes', 'locals', (o, node) => node.tcpMailboxes(undefined, o())],
  ['node.relaxedMailboxes', 'replyRoute', (o, node) => node.relaxedMailboxes(undefined, o())],
  ['node.endpoint', 'Capacity', (o, node) => node.endpoint(undefined, undefined, o())],
  ['node.task', 'timeout', (o, node) => node.task(() => 1, o())],
  ['node.nested', 'read', (o, node) => node.nested(inner, o())],
  ['node.replicated', 'timeout', (o, node) => node.replicated('r', 0, o({ replicas: [1] }))],
  ['node.sleep', 'abortSignal', (o, node) => node.sleep(0, o())],
  ['node.close', 'grace', (o, node) => node.close(o())],
  ['endpoint.call', 'timeoutMs', (o, node) => void node.endpoint().call(1, o()).catch(nothing)],
  ['caughtUp', 'peer', async (o, node) => (await node.crdt('c', rt.growOnlyCounter(), { peers: [1] })).caughtUp(o())],
  ['newEndpoint', 'Capacity', (o) => rt.newEndpoint(undefined, undefined, o())],
  ['newTask', 'timeout', (o) => rt.newTask(() => 1, o())],
  ['newClock', 'tick', (o) => rt.newClock(o())],
  ['newInputChannel', 'schemas', (o) => rt.newInputChannel(o())],
  ['newOutputChannel', 'consume', (o) => rt.newOutputChannel(o())],
  ['newCustomInChan', 'defaultValues', (o) => rt.newCustomInChan(rt.newInputChannel(), 1, o())],
  ['newNestedArchetype', 'write', (o) => rt.newNestedArchetype(inner, o())],
  ['newTcpMailboxes', 'dialTimeout', (o, node) => rt.newTcpMailboxes(o({ ...net(node), local: [1] }))],
  ['newRelaxedMailboxes', 'dialTimeout', (o, node) => rt.newRelaxedMailboxes(o({ ...net(node), local: [1] }))],
  ['newFailureDetector', 'pullInterval', (o, node) => rt.newFailureDetector(nothing, o(node))],
  ['newMonitor', 'connectionLimits', (o, node) => rt.newMonitor(here, o(node))],
  ['hub.openReliable', 'forgetAfter', (o, node) => node.hub.openReliable(node.address as string, 1, o(channel))],
  ['hub.openRelaxed', 'forgetAfter', (o, node) => node.hub.openRelaxed(node.address as string, 1, o(channel))],
  ['hub.openRouted', 'forgetAfter', (o, node) => node.hub.openRouted(1, o(channel))],
  ['Scheduler', 'slice', (o, node) => new rt.Scheduler(node.environment, o())],
  ['withTracing', 'maxFile', (o) => rt.withTracing(o({ directory: 'logs' }))],
  ['runtimeMetrics', 'histogram', (o, node) => rt.runtimeMetrics(o(node))],
  ['openMetricsPort', 'pages', (o) => rt.openMetricsPort(here, o({ metrics: nothing }))],
  ['Harness', 'seeds', (o) => new testing.Harness(o())],
];

/** These have always warned of every unknown name. */
const watchful = ['LogReader', 'node.task', 'newTask', 'node.close', 'node.run, durable', 'resourceSuite'];

async function outcomeOf(call: Call, field: string): Promise<{ error: string; warnings: string }> {
  const node = await testNode({ self: 1, listen: here, storage: rt.newMemoryStorage() });
  const spy = vi
    .spyOn(process, 'emitWarning')
    .mockImplementation((problem) => void node.warnings.push(problem as Error));
  onTestFinished(() => spy.mockRestore());
  const run = async (): Promise<string> => {
    const made = await call((valid) => ({ ...valid, [field]: true }) as never, node);
    await (made as { close?(): unknown } | undefined)?.close?.();
    return '';
  };
  return { error: await run().catch(String), warnings: node.warnings.join() };
}

it.each([...closed, ...refusing])('%s refuses %s by name', async (_, names, call) => {
  for (const name of names.split(' '))
    expect((await outcomeOf(call, name)).error).toMatch(
      new RegExp(`\\b${name}( is not a|: \\w+ has no such)`, 'u'),
    );
});

it.each(warning)('%s warns of %s', async (_, name, call) => {
  expect(await outcomeOf(call, name)).toEqual({ error: '', warnings: expect.stringContaining(name) });
});

it.each(closed)('%s refuses any other field', async (_, __, call) => {
  expect((await outcomeOf(call, 'owner')).error).toContain('owner');
});

it.each([...refusing, ...warning])('%s accepts any other field', async (name, _, call) => {
  const warnings: unknown = watchful.includes(name) ? expect.stringContaining('owner') : '';
  expect(await outcomeOf(call, 'owner')).toEqual({ error: '', warnings });
});

it('a caller may derive options from similar fields of its own, but loses no claim', async () => {
  const args = { inv: ['TRUE'], prop: [], noDeadlock: true, depth: 8 };
  const all = { ...specFiles(), ...args, invariants: args.inv, deadlock: false, maximumDepth: 9 };
  expect((await checker.check(all as never)).result).toBe('ok');
  await expect(checker.check({ ...all, inv: ['FALSE'] } as never)).rejects.toThrow(
    'Did you mean invariants?',
  );
});

it('a repeated call warns once', async () => {
  const node = await testNode();
  for (const timeout of [1, 2]) await node.sleep(0, { timeout } as never);
  expect(node.warnings).toHaveLength(1);
});

// prettier-ignore
it.each<readonly [string, Call]>([
  ['check: expected options such as { spec }, but got a string', () => checker.check('a.tla' as never)],
  ['but got nothing', () => checker.check(undefined as never)],
  ["constants: expected an array of strings, such as ['N = 3']", () => checker.check({ ...specFiles(), constants: { N: 2 } } as never)],
  ['strict: expected true or false', () => checker.validateTrace({ ...files(), strict: 'yes' } as never)],
  ['{ spec, logs }', () => checker.validateTrace('a.tla' as never)],
  ['Pass readLogs(paths)', () => checker.validateRun(texts, ['logs'] as never)],
  ['new Source(name, text)', () => checker.prepareModel({ ...texts, source: text as never })],
  ['new Source(name, text)', () => compiler.check(text as never, texts)],
  ['Pass prepareModel(texts).value', () => checker.checkModel({ value: prepared } as never)],
  ['Pass them to prepareModel', () => checker.checkModel(prepared, { invariants: ['TRUE'] } as never)],
  ['openNode: expected options', () => rt.openNode(undefined as never)],
  ['a factory takes one object', () => newAStamp(1 as never)],
  ['takes a generated factory', (_, node) => node.run({} as never, {} as never)],
  ['Did you mean database?', () => openPostgresStorage({ host: folderWith({}), db: 'a' } as never)],
  ['no constant Ranks. Did you mean Rank?', () => rt.newMPCalContextWithoutArchetype(raft.mpcalModule, rt.defineConstantOperator('Ranks', () => 1))],
])('a wrong argument gets its remedy: %s', async (message, call) => {
  expect((await outcomeOf(call, '')).error).toContain(message);
});
