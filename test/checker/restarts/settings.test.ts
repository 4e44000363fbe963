import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { check, checkModel, prepareModel } from '../../../checker/index.ts';
import { parseSettings } from '../../../checker/internals.ts';
import type { CheckReport } from '../../../checker/index.ts';
import { Source } from '../../../compiler/index.ts';
import { folderWith } from '../../cli/check-spec.ts';
import { runIn } from '../../cli/harness.ts';
import { checked } from '../checked.ts';

function specOf(algorithm: string, definitions = ''): string {
  return `---- MODULE Spec ----\nEXTENDS Integers, Resources\n(* --mpcal Spec {\n${algorithm}\n} *)\n${definitions}\n====`;
}

async function checkedWith(
  spec: string,
  yaml: string | undefined,
  options: Parameters<typeof checked>[2] = {},
): Promise<CheckReport> {
  const settings = yaml === undefined ? undefined : await parseSettings('app.yaml', yaml);
  return checked(spec, 'CHECK_DEADLOCK FALSE', { ...options, settings });
}

const transferWith = (mappings: string): string =>
  specOf(
    `archetype APay(ref from, ref to) { debit: from := from - 1; credit: to := to + 1; }
     variables x = 10, y = 0;
     fair process (Pay = 1) == instance APay(ref x, ref y) ${mappings};`,
    'Conserved == pc[1] = "Done" => x + y = 10',
  );
const transfer = transferWith('');
const storedTransfer = transferWith('mapping x via Persistent mapping y via Persistent');
const conserving = { invariants: ['Conserved'], restarts: 1 };
const durablePay = 'archetypes: { APay: { durable: true } }';

const handoffWith = (others = ''): string =>
  specOf(
    `archetype ALoader(ref ready) { load: ready := TRUE; }
     archetype AServer(ref ready) { serve: await ready; }
     variables loaded = FALSE;
     fair process (Loader = 1) == instance ALoader(ref loaded);
     fair process (Server = 2) == instance AServer(ref loaded);
     ${others}`,
    'Serves == <>(pc[2] = "Done")',
  );
const handoff = handoffWith();
const serving = { properties: ['Serves'], restarts: 1 };
const durablePair = 'archetypes: { ALoader: { durable: true }, AServer: { durable: true } }';

const workers = specOf(
  `archetype AWorker(step) { work: skip; }
   process (Worker \\in 1..3) == instance AWorker(1);`,
);

describe('without settings', () => {
  const options = { ...serving, durable: ['ALoader', 'AServer'] };

  it('the report keeps the comma inside an id', async () => {
    const spec = specOf('archetype A() { work: skip; } process (P = <<"u", 1>>) == instance A();');
    const report = await checkedWith(spec, undefined, { restarts: 1 });
    expect(report.restarts?.assumptions[0]).toBe('May crash: P(<<"u", 1>>).');
  });

  it('processes that share a variable crash together and lose it', async () => {
    const report = await checkedWith(handoff, undefined, options);
    expect(report.result).toBe('property');
    expect(report.restarts?.assumptions.slice(0, 2)).toEqual([
      'May crash: Loader(1) + Server(2).',
      expect.stringMatching(/share loaded crash together.*"nodes": "\{\}"/),
    ]);
  });

  it('the verdict objects to restarts.nodes that separates such processes', async () => {
    const report = await checkedWith(handoff, undefined, {
      ...options,
      assumptions: { restarts: { nodes: '{}' } },
    });
    expect(report.result).toBe('ok');
    expect(report.message).toContain('restarts.nodes separates processes that share loaded');
  });

  it('the verdict names Persistent for a durable variable that is in memory', async () => {
    const report = await checkedWith(transfer, undefined, { ...conserving, durable: ['x', 'y', 'APay'] });
    expect(report.result).toBe('ok');
    expect(report.message).toContain('mapping x via Persistent, mapping y via Persistent');
  });

  it('the verdict has no caveat for a durable variable that is stored', async () => {
    const report = await checkedWith(storedTransfer, undefined, { ...conserving, durable: ['x', 'APay'] });
    expect(report.message).toBe('Nothing wrong was found with up to 1 restart');
  });

  it('the verdict says that run has no recovery', async () => {
    const assumptions = { restarts: { recovery: '[y |-> 0]' } };
    const report = await checkedWith(transfer, undefined, { restarts: 1, assumptions });
    expect(report.message).toContain('restarts.recovery, but run has no such step');
  });
});

describe('the settings', () => {
  it('make an archetype durable, but not its variables', async () => {
    expect((await checkedWith(storedTransfer, '', conserving)).result).toBe('invariant');
    expect((await checkedWith(transfer, durablePay, conserving)).result).toBe('invariant');
    const report = await checkedWith(storedTransfer, durablePay, conserving);
    expect(report.message.split('\n  ')).toEqual([
      'Nothing wrong was found with up to 1 restart',
      'The start of run was not tried. The command check --settings app.yaml does that.',
    ]);
  });

  it('store a variable by a claim, which the verdict names', async () => {
    const yaml = `${durablePay}\nmacros: { x: Persistent, APay.to: Persistent }`;
    const report = await checkedWith(transfer, yaml, conserving);
    expect(report.result).toBe('ok');
    expect(report.message).toContain('resources for x (Persistent) and APay.to (Persistent)');
  });

  it('group processes into nodes', async () => {
    const report = await checkedWith(workers, 'nodes: { main: { processes: [1, 3] } }', { restarts: 1 });
    expect(report.restarts?.assumptions[0]).toBe('May crash: Worker(1) + Worker(3) and Worker(2).');
  });

  it('let a crash lose a variable that only a left-out process shares', async () => {
    const spec = handoffWith('process (Meddler = 3) { meddle: loaded := loaded; }');
    expect((await checkedWith(spec, durablePair, serving)).result).toBe('ok');
    expect((await checkedWith(spec, `${durablePair}\nleaveOut: [Meddler]`, serving)).result).toBe('property');
  });

  it('never crash a left-out instance', async () => {
    const report = await checkedWith(handoff, 'leaveOut: [Server]', { restarts: 1 });
    expect(report.restarts?.assumptions[0]).toBe('May crash: Loader(1).');
    expect(report.message).toContain('leaves out Server. The model still has those processes');
  });

  it('say how many restarts a stop of all nodes needs', async () => {
    const caveat =
      'did not restart all nodes at once, as a stop of run does. In this model, that needs --restarts 3.';
    expect((await checkedWith(workers, '', { restarts: 1 })).message).toContain(caveat);
    expect((await checkedWith(workers, '', { restarts: 3 })).message).not.toContain('at once');
  });

  it.each([
    [workers, 'nodes: { main: { processes: [1, 7] } }', {}, 'The model has no process 7 (app.yaml:1)'],
    [workers, 'module: absent.ts', {}, 'in the module of app.yaml:1 were not checked'],
    [workers, 'archetypes: { AWorker: { params: { step: 2 } } }', {}, 'took AWorker.step from the model'],
    [transfer, durablePay, {}, 'No crash of APay was explored'],
    [transfer, '', { restarts: 1, durable: ['APay'] }, 'Add archetypes: { APay: { durable: true } }'],
    [
      workers,
      '',
      { restarts: 1, assumptions: { restarts: { nodes: '{{1, 2}}' } } },
      'app.yaml starts others',
    ],
    [transfer, 'macros: { y: Replicated }', { restarts: 1 }, 'what a crash does to y (Replicated)'],
  ])('add a caveat to the verdict: case %#', async (spec, yaml, options, caveat) => {
    const report = await checkedWith(spec, yaml, options);
    expect(report.result).toBe('ok');
    expect(report.message).toContain(caveat);
    expect(report.notes.join('\n')).toContain(caveat);
  });

  it.each([
    ['\nnode: {}', 'app.yaml:2: node is no key of the settings. Did you mean nodes?'],
    [
      'archetypes: { ALoder: { durable: true } }',
      'app.yaml:1: ALoder is no archetype of Spec. Did you mean ALoader?',
    ],
    ['archetypes: { ALoader: { params: { redy: {} } } }', 'redy is no parameter of ALoader'],
    ['leaveOut: [Servr]', 'Servr is no name of a process declaration'],
    ['constants: { N: 3 }', 'N is no constant of Spec'],
    ['macros: { loded: Persistent }', 'Did you mean loaded?'],
    [
      'macros: { Persistent: Dummy }',
      'Persistent is no macro of your own that an instance uses, and no variable',
    ],
    ['archetypes: { ALoader: { durable: { versions: 2 } } }', 'versions is no key of durable'],
    ['macros: { loaded: Persistant }', 'Did you mean Persistent?'],
    ['nodes: { a: { processes: [1] }, b: { processes: [Loader] } }', 'ALoader(1) is on the nodes a and b'],
    ['nodes: { a: { processes: [1] }, b: { processes: [2] } }', 'share loaded, but are on the nodes a and b'],
  ])('are refused if they have a mistake: %s', async (yaml, message) => {
    await expect(checkedWith(handoff, yaml)).rejects.toThrow(message);
  });

  it('are refused after the model was prepared', async () => {
    const texts = { source: new Source('Spec.tla', workers), findModule: () => undefined, config: undefined };
    const options = { workers: 1, settings: await parseSettings('app.yaml', '') };
    await expect(checkModel(prepareModel(texts).value as never, options)).rejects.toThrow(
      'without these settings',
    );
  });
});

describe('a capacity in the settings', () => {
  const mailboxesFrom = (initial: string): string =>
    specOf(
      `archetype A(ref net[_]) variables m; { one: net[3 - self] := 1; two: net[3 - self] := 2; take: m := net[self]; }
       variables network = ${initial};
       process (P \\in {1, 2}) == instance A(ref network[_]) mapping network[_] via TcpMailbox;`,
    );
  const queueFrom = (initial: string): string =>
    specOf(
      `mapping macro Queue { read { yield $variable; } write { yield IF $variable = <<>> THEN <<1>> ELSE <<1, 2>>; } }
       archetype A(ref net) { one: net := 1; two: net := 2; }
       variables queue = ${initial};
       process (P = 1) == instance A(ref queue) mapping queue via Queue;`,
    );
  const endpoint = specOf(
    `archetype A(ref net) variables a, b; { one: a := net; two: b := net; }
     process (P \\in {1}) == instance A(NewEndpoint({1}, 3)) mapping @1 via Endpoint;`,
  );
  const output = specOf(
    `procedure Both(ref out) { both: out := 1; if (TRUE) { out := 2; } else { out := 3; }; return; }
     archetype A(ref net) { go: call Both(ref net); }
     process (P = 1) == instance A(<<>>) mapping @1 via OutputChannel;`,
  );
  const param = (option: string) => (most: number) =>
    `archetypes: { A: { params: { net: { ${option}: ${most} } } } }`;
  const claim = (most: number): string => `macros: { Queue: { via: Channel, capacity: ${most} } }`;
  const ofNode = (most: number): string => `nodes: { 1: { params: { net: { sendChanSize: ${most} } } } }`;

  it.each([
    ['a mailbox', mailboxesFrom('NewMailboxes({1, 2})'), param('receiveChanSize')],
    ["a node's send buffer", mailboxesFrom('NewMailboxes({1, 2})'), ofNode],
    ['a claimed channel', queueFrom('<<>>'), claim],
    ['an endpoint', endpoint, param('capacity')],
  ])('fails the check if the model overfills %s', async (_, spec, settingsFor) => {
    expect((await checkedWith(spec, settingsFor(2))).result).toBe('ok');
    const report = await checkedWith(spec, settingsFor(1));
    expect(report.result).toBe('invariant');
    expect(report.message).toContain('app.yaml:1 gives A.net less room than the model uses');
  });

  it('passes if the model has the same bound', async () => {
    const spec = mailboxesFrom('NewBoundedMailboxes({1, 2}, 1)');
    expect((await checkedWith(spec, param('receiveChanSize')(1))).result).toBe('ok');
  });

  it("does not count as one of the user's invariants", async () => {
    const report = await checkedWith(endpoint, param('capacity')(2));
    expect(report.notes.join()).toContain('No invariant or property was given');
  });

  it('is refused if one step writes more outputs', async () => {
    expect((await checkedWith(output, param('capacity')(2))).result).toBe('ok');
    await expect(checkedWith(output, param('capacity')(1))).rejects.toThrow('may need room for 2 values');
  });

  it('is refused if the model of the buffer is no sequence', async () => {
    await expect(checkedWith(queueFrom('{}'), claim(5))).rejects.toThrow('cannot count what queue holds');
  });

  it('is named in the verdict if it counts bytes', async () => {
    const report = await checkedWith(mailboxesFrom('NewMailboxes({1, 2})'), param('receiveChanBytes')(10));
    expect(report.message).toContain('ignored receiveChanBytes (app.yaml:1)');
  });
});

describe('a file of settings', () => {
  const files = {
    'Spec.tla': transfer,
    'app.yaml': `${durablePay}\nmacros: { x: Persistent, y: Persistent }`,
    'wrong.yaml': 'archetypes: []',
  };

  it('is read by check()', async () => {
    const folder = folderWith(files);
    const report = await check({
      ...conserving,
      spec: join(folder, 'Spec.tla'),
      settings: join(folder, 'app.yaml'),
    });
    expect(report.result).toBe('ok');
  });

  it.each([
    ['check --restarts 1', 'Nothing wrong was found with up to 1 restart\n  app.yaml claims'],
    ['check --from Spec.tla', 'across the deployment'],
    ['simulate --restarts 1 --num 20 --seed 1', 'which proves nothing\n  app.yaml claims'],
  ])('is read by %s', async (command, verdict) => {
    const [verb = '', ...flags] = command.split(' ');
    const { code, out, error } = await runIn(
      folderWith(files),
      verb,
      'Spec.tla',
      '--inv',
      'Conserved',
      '--settings',
      'app.yaml',
      ...flags,
    );
    expect(code, out + error).toBe(0);
    expect(out).toContain(verdict);
    expect(out.split('app.yaml claims')).toHaveLength(2);
  });

  it('may name a durable archetype that a deployment leaves out', async () => {
    const folder = folderWith({ 'Spec.tla': handoff, 'app.yaml': `${durablePair}\nleaveOut: [Server]` });
    const spec = join(folder, 'Spec.tla');
    const settings = join(folder, 'app.yaml');
    const report = await check({ spec, settings, deadlock: false, deployment: { from: spec } });
    expect(report.result, report.message).toBe('ok');
  });

  it('gives a deployment its version', async () => {
    const folder = folderWith({ ...files, 'app.yaml': 'archetypes: { APay: { durable: { version: 3 } } }' });
    const spec = join(folder, 'Spec.tla');
    const options = { spec, settings: join(folder, 'app.yaml') };
    const report = await check({ ...options, deployment: { from: spec, fromVersion: 2 } });
    expect(report.message).toMatch(/version 3/);
    await expect(check({ ...options, deployment: { from: spec, version: 2 } })).rejects.toThrow(
      'app.yaml:1: this is version 3, but the deployment is that of version 2',
    );
  });

  it('with a mistake ends the command with its place', async () => {
    const { code, error } = await runIn(folderWith(files), 'check', 'Spec.tla', '--settings', 'wrong.yaml');
    expect(code).toBe(1);
    expect(error).toContain('wrong.yaml:1: archetypes needs keys with values.');
  });
});
