/**
 * Systems in which the checker and the program once disagreed, or do with a planted defect. A change of the grammar would
 * lose their seeds.
 */
import { expect, it, onTestFinished, vi } from 'vitest';
import { LogReader } from '../../checker/index.ts';
import type { CheckReport } from '../../checker/index.ts';
import { Mailboxes } from '../../runtime/resources/mailboxes/mailboxes.ts';
import { sized } from '../bulk.ts';
import { compare } from './compare.ts';
import type { KindName } from './grammar/kinds.ts';
import { specText } from './grammar/spec-text.ts';
import { statement } from './grammar/system.ts';
import type { Process, Stress, System } from './grammar/system.ts';
import { SystemModel } from './model.ts';
import { programOf } from './running/program.ts';
import { Trial } from './running/trial.ts';

/** One process with one resource. */
function systemWith(kind: KindName, life: Process['life'], ...steps: readonly string[]): System {
  const sections = steps.map((text, place) => ({ label: `s1_${place}`, body: [statement(text)] }));
  return {
    processes: [{ id: 1, life, fairness: 'fair', sections }],
    variables: [{ name: 'r0', kind, variant: 0, form: 'global' }],
    claim: { kind: 'no deadlock' },
    restarts: 0,
    rounds: 1,
  };
}

it('a counterexample replays although another branch of its step fails', async () => {
  const system = systemWith('SharedVariable', 'durable', 'either { a1 := 1; } or { assert r0 = 1; };');
  const forbidden = [{ id: 1, local: 'a', value: 1 }];
  const compared = await compare({ ...system, claim: { kind: 'invariant', forbidden } }, 1);
  expect(compared).toMatchObject({ verdict: 'invariant', difference: undefined });
});

it('a message to the own mailbox does not overtake one that waits for the disk', async () => {
  const system = systemWith('TcpMailbox', 'durable', 'r0[1] := 0;', 'r0[1] := 1; a1 := r0[self];');
  expect(await compare(system, 1)).toEqual({ verdict: 'passed', runs: 3, ends: 3, difference: undefined });
});

it('a guard does not pass over the signal that its own step writes', async () => {
  const system = systemWith('IntervalChannel', 'durable', 'r0x := 1; await r0 = 0;');
  expect(await compare(system, 1)).toEqual({ verdict: 'deadlock', runs: 3, ends: 3, difference: undefined });
});

it('validation counts an output as lost if its node dies in the commit of a nested archetype', async () => {
  const { variables, ...rest } = systemWith('Nested', 'volatile', 'r0 := 1; r1 := 1;');
  const system: System = {
    ...rest,
    variables: [...variables, { name: 'r1', kind: 'OutputChannel', variant: 0, form: 'global' }],
    restarts: 2,
  };
  for (let seed = 1; seed <= sized(1, 6); seed += 1)
    expect((await compare(system, seed)).difference).toBeUndefined();
});

it('validation counts an output as lost if its instance has finished before the crash', async () => {
  const system = { ...systemWith('OutputChannel', 'instance', 'r0 := 0; r0 := 1; r0 := 1;'), restarts: 2 };
  for (let seed = 1; seed <= sized(1, 6); seed += 1)
    expect((await compare(system, seed)).difference).toBeUndefined();
});

const plainStress: Stress = {
  durableIds: [],
  addsTwin: false,
  joinsNodes: false,
  limit: 'none',
  hasPadding: false,
  ballast: undefined,
};

/** A process with one step, which has another text under stress. */
function withStep(id: number, text: string, stressedText = text): Process {
  const sections = [{ label: `s${id}_0`, body: [{ ...statement(text), stressedText }] }];
  return { id, life: 'volatile', fairness: 'fair', sections };
}

it("validation keeps a lost step's write to a replicated variable that only its instance names", async () => {
  const falseStart = 'either { with (v = r0) { await serial1 < 0; }; } or { skip; };';
  const write = 'with (v = r0) { serial1 := serial1 + 1; r0 := Stamp(serial1, self, 1); };';
  const system: System = {
    ...systemWith('Replicated', 'volatile'),
    processes: [withStep(1, 'with (v = r0) { r0 := 1; };', `${falseStart} ${write}`)],
    variables: [{ name: 'r0', kind: 'Replicated', variant: 5, form: 'expression' }],
    stress: { ...plainStress, durableIds: [1], addsTwin: true },
  };
  expect((await compare(system, 5001295)).difference).toBeUndefined();
});

it.each([
  ['Clock', 8, 2],
  ['Timer', 1, 4],
  ['Crdt', 0, 7],
] as const)(
  'validation lets a crash lose a step, although a later reader of its %s has written a file',
  async (kind, variant, seed) => {
    const processes = [
      withStep(1, 'with (v = r0) { skip; };'),
      withStep(2, 'with (v = r0) { r1["f"] := "1"; };'),
    ];
    const system: System = {
      ...systemWith(kind, 'volatile'),
      processes: processes.map((one) => ({ ...one, isNeighbour: true })),
      variables: [
        { name: 'r0', kind, variant, form: 'global' },
        { name: 'r1', kind: 'FileSystem', variant: 0, form: 'global' },
      ],
      stress: { ...plainStress, durableIds: [1] },
    };
    expect((await compare(system, seed)).difference).toBeUndefined();
  },
);

it('a process that waits for a task wakes when a restart has interrupted the call of another', async () => {
  const system: System = {
    ...systemWith('Task', 'volatile'),
    processes: [
      withStep(1, 'with (v = r0) { skip; };'),
      withStep(2, 'r0 := a2;', 'serial2 := serial2 + 1; r0 := Stamp(serial2, self, a2);'),
    ],
    variables: [{ name: 'r0', kind: 'Task', variant: 4, form: 'global' }],
    stress: { ...plainStress, durableIds: [1, 2] },
  };
  expect((await compare(system, 5003893)).difference).toBeUndefined();
});

it('a check does not promise that a slow loop finds its timer running', async () => {
  const system = systemWith('ElectionTimer', 'volatile', 'while (TRUE) { b1 := IF r0 THEN 1 ELSE 0; };');
  const variables = system.variables.map((timer) => ({ ...timer, variant: 1 }));
  for (const seed of [1, 2, 3])
    expect((await compare({ ...system, variables }, seed)).difference).toBeUndefined();
});

it('a recording names the replicated variable of a proposal, also after a read of a dummy', async () => {
  const { variables, ...rest } = systemWith('Replicated', 'volatile', 'r0 := 1;', 'a1 := r1; r0 := 0;');
  const system: System = {
    ...rest,
    variables: [...variables, { name: 'r1', kind: 'Dummy', variant: 0, form: 'global' }],
  };
  const options = { seed: 1, rounds: 1, quietMilliseconds: 1000 };
  const { outcome } = await new Trial(system, programOf('Spec', specText(system)), options).execute();
  const reader = new LogReader();
  const events = Object.entries(outcome.logs).flatMap(([file, text]) => reader.read(file, text).events);
  expect(events.flatMap(({ proposes }) => proposes ?? [])).toEqual(['A1.r0', 'A1.r0']);
});

it('no TCP message is lost when its connection breaks', async () => {
  const loop = (id: number, body: string): Process => ({
    id,
    life: 'durable',
    fairness: 'fair',
    sections: [
      {
        label: `s${id}_0`,
        body: [statement(`while (round${id} < Rounds) { round${id} := round${id} + 1; ${body} };`)],
      },
    ],
  });
  const system: System = {
    ...systemWith('TcpMailbox', 'durable'),
    processes: [loop(1, 'r0[2] := round1;'), loop(2, 'with (v = r0[self]) { assert v = round2; };')],
    rounds: 6,
  };
  for (const seed of [1, 2, 3, 4])
    expect(await compare(system, seed)).toMatchObject({ verdict: 'passed', difference: undefined });
});

/** Process 1 only sends, and process 2 takes this step. Under stress, some messages leave long after the faults. */
function subscription(step: string): System {
  const system = systemWith('RelaxedMailbox', 'volatile', 'r0[2] := [from |-> 1];');
  const [sender] = system.processes as [Process];
  return {
    ...system,
    processes: [sender, { ...sender, id: 2, sections: [{ label: 's2_0', body: [statement(step)] }] }],
    stress: plainStress,
  };
}

it('a node that does not listen gets the messages of a node to which it has not sent', async () => {
  const system = subscription('with (v = r0[self]) { skip; };');
  expect((await compare(system, 5)).difference).toBeUndefined();
  const spy = vi.spyOn(Mailboxes.prototype, 'addSenders').mockReturnValue(undefined);
  onTestFinished(() => spy.mockRestore());
  const { difference } = await compare(system, 5);
  expect(difference?.kind).toBe('undelivered');
  expect(difference?.text).toContain('Node n2 does not listen.');
});

it('a node that does not listen may miss messages while no step reads', async () => {
  const system = subscription('await a2 = 1; with (v = r0[self]) { skip; };');
  expect((await compare(system, 5)).difference).toBeUndefined();
});

/** Process 1 counts the mailbox of process 2. It assigns a1, because a local that never changes counts as a constant. */
function counting(index: string, hasTwin: boolean): System {
  const system = systemWith('MailboxLength', 'volatile', `await r0x[${index}] < 5; r0[2] := 0; a1 := 1;`);
  const [sender] = system.processes as [Process];
  const sections = [{ label: 's2_0', body: [statement('a2 := r0[self];')] }];
  return {
    ...system,
    processes: [
      { ...sender, hasTwin },
      { ...sender, id: 2, sections },
    ],
  };
}

it('a host that lists the counted mailboxes may start their readers last', async () => {
  const processes = [
    { ...withStep(1, 'either { await r0x[2] < 1; } or { a1 := r0[self]; };'), hasTwin: true },
    withStep(2, 'a2 := r0[self];'),
    withStep(3, 'a3 := r0[self];'),
  ].map((one) => ({ ...one, isNeighbour: true }));
  const claim = { kind: 'termination', ids: [1] } as const;
  const system: System = { ...systemWith('MailboxLength', 'volatile'), processes, claim };
  for (const seed of [1, 2, 3])
    expect(await compare(system, seed)).toMatchObject({ verdict: 'passed', difference: undefined });
});

it('only a doubt excuses an initial value that sees a write to a nested archetype', async () => {
  const system: System = {
    ...systemWith('Nested', 'volatile'),
    processes: [withStep(1, 'r0 := 1;'), { ...withStep(2, 'skip;'), initial: 'r0' }].map((one) => ({
      ...one,
      isNeighbour: true,
    })),
    variables: [{ name: 'r0', kind: 'Nested', variant: 1, form: 'global' }],
  };
  expect(await compare(system, 1)).toMatchObject({ verdict: 'late-start', difference: undefined });
});

/** Twins on one node count a mailbox that no process reads. */
function countingUnread(): System {
  const system = systemWith('MailboxLength', 'volatile', 'await r0x[2] < 2;');
  return {
    ...system,
    processes: system.processes.map((one) => ({ ...one, hasTwin: true, isNeighbour: true })),
  };
}

const givenPath: System = {
  ...systemWith('FileSystem', 'volatile', 'r0[r1] := "1";', 'r0[r1] := "0";'),
  variables: [
    { name: 'r0', kind: 'FileSystem', variant: 0, form: 'global' },
    { name: 'r1', kind: 'InputChannel', variant: 0, form: 'global', carries: 'paths' },
  ],
};

const listAsType: System = {
  ...systemWith('Task', 'volatile', 'r0 := 0;', 'r1 := r0;'),
  variables: [
    { name: 'r0', kind: 'Task', variant: 1, form: 'global' },
    { name: 'r1', kind: 'OutputChannel', variant: 0, form: 'global', carries: 'results' },
  ],
};

it.each([
  {
    fault: 'twins count the mailbox of another node',
    system: counting('2', true),
    doubt: 'distant-mailbox',
    seed: 1,
  },
  {
    fault: 'a local names the counted mailbox',
    system: counting('2 - a1', false),
    doubt: 'distant-mailbox',
    seed: 1,
  },
  {
    fault: 'no process reads the counted mailbox',
    system: countingUnread(),
    doubt: 'distant-mailbox',
    seed: 1,
  },
  { fault: 'an input is a path outside the directory', system: givenPath, doubt: 'file-path', seed: 1 },
  { fault: 'a type lacks the error of a task', system: listAsType, doubt: 'task-error', seed: 4 },
])('only a doubt excuses a run that fails because $fault', async ({ system, doubt, seed }) => {
  expect(await compare(system, seed)).toMatchObject({ verdict: doubt, difference: undefined });
  const undoubted = { result: 'ok', noteDetails: [] } as unknown as CheckReport;
  const spy = vi.spyOn(SystemModel.prototype, 'check').mockResolvedValue(undoubted);
  onTestFinished(() => spy.mockRestore());
  expect((await compare(system, seed)).difference?.kind).toBe('fails');
});

it.each([
  ['OutputChannel', 4],
  ['Dummy', 11],
] as const)(
  'validation lets a crash lose a write to a shared %s, although another process has written to it since',
  async (kind, seed) => {
    const stamped = (id: number): string =>
      `serial${id} := serial${id} + 1; r1 := Stamp(serial${id}, self, 0);`;
    const processes = [
      withStep(1, 'r0 := 1; r1 := 1;', `r0 := 1; ${stamped(1)}`),
      withStep(2, 'r0 := 1; r1 := 1;', `r0 := 1; ${stamped(2)}`),
    ];
    const system: System = {
      ...systemWith('ElectionTimer', 'volatile'),
      processes: processes.map((one) => ({ ...one, isNeighbour: true })),
      variables: [
        { name: 'r0', kind: 'ElectionTimer', variant: 0, form: 'global' },
        { name: 'r1', kind, variant: 0, form: 'global' },
      ],
      stress: { ...plainStress, durableIds: [1] },
    };
    expect((await compare(system, seed)).difference).toBeUndefined();
  },
);
