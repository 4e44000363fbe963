/** Validation holds the spec to a wait that its own condition has caused, but not to one that a resource has. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import * as rt from '../../../runtime/index.ts';
import { project } from '../assumptions/specs.ts';
import { settle, testNode } from '../node/fixtures.ts';

it.each([
  ['await FALSE', true],
  ['await \\E i \\in 1..2 : many[i] = 7', true],
  ['await one = 7', false],
  ['await \\E i \\in 1..3 : many[i] = 7', false],
  ['many[3] := 1', false],
])('the log says whether a condition has blocked %s: %s', async (statement, waits) => {
  const { newA, recorded, logs } = project(
    `archetype A(ref one, ref many[_]) { l: with (first = many[1]) { ${statement} } }`,
  );
  const locked = Object.assign(rt.newLocalSharedVariable(0), { owner: { self: 2, touch: () => undefined } });
  const many = rt.newIncrementalMap((index) => (index === 3 ? locked : rt.newLocalSharedVariable(0)));
  const node = await testNode();
  void node.run(newA, { params: { one: locked, many } }, recorded);
  await settle();
  await node.close();
  const lines = readFileSync(join(logs, readdirSync(logs)[0] as string), 'utf8').split('\n');
  const blocked = lines.filter((line) => line.includes('"next":null'));
  expect(blocked.map((line) => line.includes('"waits":true'))).toEqual([waits]);
});
