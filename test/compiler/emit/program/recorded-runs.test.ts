/** Validation replays a section on the model, so a program must make the same reads and choices as its model. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { validateTrace } from '../../../../checker/index.ts';
import * as rt from '../../../../runtime/index.ts';
import { temporaryFolder } from '../../../cli/harness.ts';
import { archetypeOf, load, spec } from '../harness.ts';

const tla = String.raw;

const resources = {
  variable: (): rt.Resource => rt.newLocalSharedVariable([30, 12]),
  map: (): rt.Resource =>
    rt.newHashMap([
      [1, rt.newLocalSharedVariable(30)],
      [2, rt.newLocalSharedVariable(12)],
    ]),
};

async function validated(kind: keyof typeof resources, statements: string): ReturnType<typeof validateTrace> {
  const text = spec(
    tla`procedure Pick(ref out) variables k \in 1..3; { pick: out := k; return; }
    archetype A(ref bal[_], ref out) { a: ${statements} }
    variables money = <<30, 12>>, shown = 0;
    process (P = 1) == instance A(ref money[_], ref shown);`,
    { before: tla`Evens == {k \in Nat : k % 2 = 0}` },
  );
  const folder = temporaryFolder();
  const logs = join(folder, 'logs');
  const context = rt.newMPCalContext(
    1,
    archetypeOf(load(text), 'A'),
    rt.withTracing({ directory: logs }),
    rt.ensureArchetypeRefParam('bal', resources[kind]()),
    rt.ensureArchetypeRefParam('out', rt.newLocalSharedVariable(0)),
  );
  await context.run();
  await context.close();
  writeFileSync(join(folder, 'Spec.tla'), text);
  return validateTrace({ spec: join(folder, 'Spec.tla'), logs });
}

it.each([
  ['variable', 'call Pick(ref out); b: call Pick(ref out); c: call Pick(ref out);'],
  ['variable', tla`with (old = [k \in Nat |-> bal[k]]) { bal[1] := 0; out := old[1] }`],
  ['map', tla`with (old = [k \in Nat |-> bal[k]]) { out := old[1] + old[2] }`],
  ['variable', tla`with (old = [k \in Nat |-> bal[k]]) { bal[1] := 0; out := old[1]; out := bal[1] }`],
  ['variable', tla`with (old = [k \in Nat |-> bal[k]]) { out := 1; out := old[1]; out := bal[1] }`],
  ['map', tla`with (old = [k \in Nat |-> bal[k]]) { out := 1; out := old[1] }`],
  ['map', tla`with (old = [k \in Nat |-> bal[k]]) { bal[1] := 0; out := old[2] }`],
  ['map', tla`out := {k \in 1..2 : bal[k] \in Evens}; b: out := {k \in 1..2 : bal[k] \in Evens}`],
] as const)('a run on a %s conforms: %s', async (kind, statements) => {
  const report = await validated(kind, statements);
  expect([report.result, report.differences]).toEqual(['conforms', []]);
});

it('a run does not conform if a lazy value has seen a later write to a map', async () => {
  const report = await validated(
    'map',
    tla`with (old = [k \in Nat |-> bal[k]]) { bal[1] := 0; await old[1] >= 0 }`,
  );
  expect(report.result).not.toBe('conforms');
});
