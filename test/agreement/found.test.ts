/** Systems in which the checker and the program once disagreed. A change of the grammar would lose their seeds. */
import { expect, it } from 'vitest';
import { sized } from '../bulk.ts';
import { compare } from './compare.ts';
import type { KindName } from './kinds.ts';
import { statement } from './system.ts';
import type { System } from './system.ts';

/** One durable process with one resource. */
function systemWith(kind: KindName, ...steps: readonly string[]): System {
  const sections = steps.map((text, place) => ({
    label: `s1_${place}`,
    body: [statement(text)],
    isCalled: false,
  }));
  return {
    nodes: [1],
    processes: [{ id: 1, node: 1, life: 'durable', hasTwin: false, hasParameter: false, sections }],
    variables: [{ name: 'r0', kind, variant: 0, form: 'global' }],
    restarts: 0,
    forbidden: [],
  };
}

it('a counterexample replays although another branch of its step fails', async () => {
  const system = systemWith('SharedVariable', 'either { a1 := 1; } or { assert r0 = 1; };');
  const compared = await compare({ ...system, forbidden: [{ id: 1, local: 'a', value: 1 }] }, 1);
  expect(compared).toMatchObject({ verdict: 'invariant', difference: undefined });
});

it('a message to the own mailbox does not overtake one that waits for the disk', async () => {
  const system = systemWith('TcpMailbox', 'r0[1] := 0;', 'r0[1] := 1; a1 := r0[self];');
  expect(await compare(system, 1)).toEqual({ verdict: 'ok', ends: 3, difference: undefined });
});

it('a guard does not pass over the signal that its own step writes', async () => {
  const system = systemWith('IntervalChannel', 'r0x := 1; await r0 = 0;');
  expect(await compare(system, 1)).toEqual({ verdict: 'deadlock', ends: 3, difference: undefined });
});

it('validation counts an output as lost if its node dies in the commit of a nested archetype', async () => {
  const { processes, variables, ...rest } = systemWith('Nested', 'r0 := 1; r1 := 1;');
  const system: System = {
    ...rest,
    processes: processes.map((process) => ({ ...process, life: 'volatile' })),
    variables: [...variables, { name: 'r1', kind: 'OutputChannel', variant: 0, form: 'global' }],
    restarts: 2,
  };
  for (let seed = 1; seed <= sized(2, 12); seed += 1)
    expect((await compare(system, seed)).difference).toBeUndefined();
});

it('validation counts an output as lost if its instance has finished before the crash', async () => {
  const { processes, ...rest } = systemWith('OutputChannel', 'r0 := 0; r0 := 1; r0 := 1;');
  const system: System = {
    ...rest,
    processes: processes.map((process) => ({ ...process, life: 'instance' })),
    restarts: 2,
  };
  for (let seed = 1; seed <= sized(2, 12); seed += 1)
    expect((await compare(system, seed)).difference).toBeUndefined();
});
