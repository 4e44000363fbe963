/** A large set may be logged as the expression that describes it. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { validateTrace } from '../../../checker/index.ts';
import * as rt from '../../../runtime/index.ts';
import { temporaryFolder } from '../../cli/harness.ts';
import { load, spec } from '../../compiler/emit/harness.ts';
import { testNode } from '../../runtime/node/fixtures.ts';
import type { Factory } from '../../runtime/node/fixtures.ts';

const tla = String.raw;

const holding = (set: string): string =>
  spec(
    `archetype A(ref out) variables held; { a: held := ${set}; b: out := <<held>>; }
    process (P = 1) == instance A(0);`,
    { extends: 'Integers, Sequences' },
  );

it.each([
  tla`(1..65) \X (1..65)`,
  tla`(SUBSET (1..13)) \X (1..2)`,
  tla`SUBSET ((1..4) \X (1..4))`,
  'SUBSET (1..17)',
  'SUBSET SUBSET (1..4)',
  '[1..13 -> 0..1]',
  '[day : 1..365, room : 1..200]',
  tla`[day : 1..365, room : 1..200] \ {[day |-> 1, room |-> 1]}`,
  tla`(1..70000) \ {5}`,
  tla`(1..70000) \cup {-1}`,
  tla`(1..70000) \cap (2..80000 \ {5})`,
  tla`UNION {1..70000, {-1}}`,
  tla`Nat \ {5}`,
  tla`Nat \cup {-1}`,
  'Seq(1..2)',
])('validates a run whose variable holds %s', async (set) => {
  const folder = temporaryFolder();
  const logs = join(folder, 'logs');
  const node = await testNode();
  const params = { out: rt.newLocalSharedVariable(0) };
  await node.run(load(holding(set))['newA'] as Factory, { params }, rt.withTracing({ directory: logs }));
  await node.close();
  writeFileSync(join(folder, 'Spec.tla'), holding(set));
  expect((await validateTrace({ spec: join(folder, 'Spec.tla'), logs })).result).toBe('conforms');
});
