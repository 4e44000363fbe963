import { mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { validateTrace } from '../../../checker/index.ts';
import type { ConformanceReport } from '../../../checker/index.ts';
import * as locksvc from '../../../generated/locksvc/locksvc.ts';
import {
  ensureArchetypeRefParam,
  ensureArchetypeValueParam,
  newMPCalContext,
  Scheduler,
  withScheduler,
  withTracing,
} from '../../../runtime/kernel/index.ts';
import type { MPCalContextConfig } from '../../../runtime/kernel/index.ts';
import {
  newHashMap,
  newInputChannel,
  newLocalSharedVariable,
  newOutputChannel,
} from '../../../runtime/resources/index.ts';
import { interval, makeFunction } from '../../../runtime/tla/index.ts';
import { edited, loadCompiled, specText } from '../../specs/compiled-spec.ts';
import { ScriptedTime } from '../net/scripted-network.ts';
import { PairLinks } from './pair-links.ts';

const numClients = 3;

function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'mpcal-ts-tracing-'));
  onTestFinished(() => {
    rmSync(folder, { recursive: true, force: true });
  });
  return folder;
}

/** Records the lock service for some steps. */
async function record(
  directory: string,
  { module = locksvc, seed = 1, steps = 400, maxFileBytes = 1 << 26, maxBytes = 1 << 30 } = {},
): Promise<readonly Error[]> {
  const time = new ScriptedTime(seed);
  const warnings: Error[] = [];
  const environment = {
    ...time.environment,
    print: () => undefined,
    warn: (problem: Error) => warnings.push(problem),
  };
  const scheduler = new Scheduler(environment, { sliceMilliseconds: 0 });
  const shared = [
    withTracing({ directory, maxFileBytes, maxBytes }),
    withScheduler(scheduler),
    ensureArchetypeRefParam('net', new PairLinks(time.random, 'msource')),
  ];
  const hasLock = newLocalSharedVariable(makeFunction(interval(1, numClients), () => false));
  const start = (self: number, archetype: typeof locksvc.AServer, ...configs: MPCalContextConfig[]): void => {
    // A mutant may fail. Its log still counts.
    newMPCalContext(self, archetype, ...shared, ...configs)
      .run()
      .catch(() => undefined);
  };
  start(0, module.AServer);
  for (let client = 1; client <= numClients; client += 1)
    start(
      client,
      module.AClient,
      ensureArchetypeRefParam('hasLock', hasLock),
      ensureArchetypeValueParam('server', 0),
    );
  // Each event is a slice of one section.
  for (let step = 0; step < steps; step += 1) time.step(0);
  await new Promise((resolve) => setImmediate(resolve));
  return warnings;
}

function validated(logs: string): Promise<ConformanceReport> {
  return validateTrace({
    spec: 'specs/locksvc/locksvc.tla',
    constants: [`NumClients = ${numClients}`],
    logs,
  });
}

const notesOnFormulas = [
  expect.stringMatching(/^Unchecked: the mappings of .*AServer.net via FIFOLinks/),
  'The run satisfies MutualExclusion, HolderIsFirst, NobodyWaitsTwice, FirstComeFirstServed.',
  'Not judged: EveryoneServed. Validation tests only properties of the forms P, []P and [][A]_v.',
];

describe('seeded disruption', () => {
  /** The order in which the requests of the clients arrive, under a scheduler that is otherwise fixed. */
  function arrivals(disruptionSeed: number): string {
    const directory = temporaryFolder();
    const time = new ScriptedTime(1);
    const scheduler = new Scheduler({ ...time.environment, print: () => undefined });
    const received: string[] = [];
    const net = newHashMap([
      [0, newOutputChannel({ consumer: (message) => void received.push(String(message)) })],
      ...[1, 2, 3, 4].map((client) => [client, newInputChannel()] as const),
    ]);
    const contexts = [1, 2, 3, 4].map((self) =>
      newMPCalContext(
        self,
        locksvc.AClient,
        withTracing({ directory, disruptionSeed }),
        withScheduler(scheduler),
        ensureArchetypeRefParam('net', net),
        ensureArchetypeRefParam('hasLock', newHashMap([])),
        ensureArchetypeValueParam('server', 0),
      ),
    );
    for (const context of contexts) void context.run();
    time.advance(500);
    for (const context of contexts) void context.stop();
    expect(received).toHaveLength(4);
    return received.join();
  }

  it('repeats with the same seed, and varies between seeds', () => {
    const orders = [1, 2, 3, 4, 5].map(arrivals);
    expect([1, 2, 3, 4, 5].map(arrivals)).toEqual(orders);
    expect(new Set(orders).size).toBeGreaterThan(2);
  });
});

describe('a recorded run', () => {
  it('is a behaviour of the spec', async () => {
    for (const seed of [1, 2, 3]) {
      const directory = temporaryFolder();
      await record(directory, { seed });
      const report = await validated(directory);
      expect(report, report.message).toMatchObject({ result: 'conforms', notes: notesOnFormulas });
      expect(report.events).toBeGreaterThan(150);
      expect(report.coverage.every(({ events }) => events > 0)).toBe(true);
    }
  });

  it('of a defective program is rejected', async () => {
    const mutant = edited(specText('locksvc/locksvc.tla'), 'if (waiting = <<>>) {', 'if (TRUE) {');
    const directory = temporaryFolder();
    await record(directory, { module: (await loadCompiled('locksvc', mutant)) as typeof locksvc });
    const { result, differences } = await validated(directory);
    expect(result).toBe('differs');
    expect(differences[0]?.reasons[0]?.message).toMatch(/the log has set AServer\.net\[\d\] to/);
  });

  it('continues in a new file when one is full', async () => {
    const directory = temporaryFolder();
    await record(directory, { maxFileBytes: 2000 });
    expect(readdirSync(directory).length).toBeGreaterThan(20);
    const report = await validated(directory);
    expect(report).toMatchObject({ result: 'conforms', notes: notesOnFormulas });
  });

  it('keeps its start and warns at the size limit', async () => {
    const directory = temporaryFolder();
    const warnings = await record(directory, { maxBytes: 5000, steps: 200 });
    expect(warnings[0]).toMatchObject({ code: 'RECORDING_STOPPED' });
    expect(warnings[0]?.message).toMatch(/recording stopped at the limit of 5000 bytes/);
    const { result, message } = await validated(directory);
    expect(result).toBe('conforms');
    expect(message).toContain('the rest of the run was not judged');
  });

  it('warns and keeps running if its folder cannot be written', async () => {
    const file = join(temporaryFolder(), 'file');
    writeFileSync(file, '');
    expect((await record(file, { steps: 30 }))[0]?.message).toContain('cannot be written');
  });

  it('refuses a limit that is not a number', async () => {
    await expect(record(temporaryFolder(), { maxBytes: Number('1GB') })).rejects.toThrow(
      'MPCAL_TRACE_MAX_BYTES',
    );
  });

  it('logs the process, the labels, the choices and the accesses', async () => {
    const directory = temporaryFolder();
    await record(directory, { steps: 30 });
    const server = readdirSync(directory).find((name) => name.startsWith('trace-AServer-0-')) ?? '';
    const [, first = ''] = readFileSync(join(directory, server), 'utf8').split('\n');
    expect(JSON.parse(first)).toMatchObject({
      archetype: 'AServer',
      self: '0',
      label: 'AServer.serverLoop',
      next: 'AServer.serverLoop',
      choices: [],
      accesses: [
        ['read', 'AServer.net', ['0'], expect.stringContaining('"lkr"')],
        ['write', 'AServer.net', [expect.any(String)], '[msource |-> 0, mtype |-> "lkg"]'],
      ],
    });
  });
});
