import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import * as rt from '../../../runtime/index.ts';
import { itInBulk } from '../../bulk.ts';
import { testNode } from '../node/fixtures.ts';
import { project } from './specs.ts';

const block = 'archetype A() { l: skip } process (P = 1) == instance A();';
const majority = 'CONSTANTS N, Q\nASSUME Majority == /\\ N > 0\n                   /\\ 2 * Q > N';

it.each([
  ['ASSUME 2 * Q > N', { N: 3, Q: 2 }, []],
  ['ASSUME 2 * Q > N', { N: 3, Q: 1 }, ['BROKEN']],
  ['ASSUME 2 * Q > N', { Q: 1 }, ['UNCHECKED']],
  ['ASSUME 2 * Q > N', {}, []],
  ['Fine == N > 0 /\\ Q > 0 ASSUME Fine', { Q: 0 }, ['BROKEN']],
  ['ASSUME N \\in Nat', { N: '3' }, ['BROKEN']],
  ['ASSUME N \\subseteq Nat', { N: [1] }, ['BROKEN']],
  ['ASSUME Assert(N > 0, "none")', { N: 0 }, ['BROKEN']],
  ['ASSUME LET m == N + 1 IN \\A i \\in 1..m : F(i) > i', { N: 1, F: () => 2 }, ['BROKEN']],
  ['ASSUME \\A i \\in Nat : i + N > 0', { N: 1 }, ['UNCHECKED']],
  ['ASSUME \\E i : i = N', { N: 1 }, ['UNCHECKED']],
  ['ASSUME PrintT(N)', { N: 1 }, ['UNCHECKED']],
  ['ASSUME N \\in {Q} \\cup 1..9', { N: 5, Q: 'nil' }, ['UNCHECKED']],
  ['ASSUME N \\in Nat \\ {0}', { N: '3' }, ['BROKEN']],
  ['AXIOM N > 5', { N: 1 }, []],
])('%s with %j gives the warnings %j', async (assumption, constants, codes) => {
  const node = await testNode();
  await node.run(project(block, `CONSTANTS N, Q, F(_)\n${assumption}`).newA, { constants });
  expect(node.warnings).toMatchObject(codes.map((code) => ({ code: `ASSUMPTION_${code}` })));
});

itInBulk('an assumption that takes too long is unchecked', async () => {
  const assumption = 'CONSTANT N ASSUME \\A a, b, c, d \\in 1..N : a + b + c + d > 0';
  const node = await testNode({ strict: true });
  await node.run(project(block, assumption).newA, { constants: { N: 10_000 } });
  expect(node.warnings).toMatchObject([
    { code: 'ASSUMPTION_UNCHECKED', message: expect.stringContaining('timed out') },
  ]);
});

it('a strict node refuses each start with wrong constants, and names the conjunct', async () => {
  const { newA, placeOf } = project(block, majority);
  const node = await testNode({ strict: true, storage: rt.newMemoryStorage() });
  const constants = { N: 3, Q: 1 };
  const message = `${placeOf('2 * Q')}: the program breaks the assumption Majority, 2 * Q > N: it is false with N = 3, Q = 1.`;
  await node.run(newA, { constants: { N: 3, Q: 2 } });
  await expect(node.run(newA, { constants })).rejects.toThrow(message);
  await expect(node.run(newA, { constants, waive: ['N > 0'] })).rejects.toThrow(message);
  await expect(node.instances('a', newA, { constants, params: () => ({}) })).rejects.toThrow(message);
  expect(() => newA({ self: 1, constants }, rt.withAssumptions({ strict: true }))).toThrow(message);
  await node.run(newA, { constants, waive: ['2*Q>N'] });
  const instances = await node.instances('a', newA, { constants, params: () => ({}), waive: ['Majority'] });
  await instances.start(1);
  expect((await instances.wait(1)).status).toBe('finished');
});

it('an argument that stands for a constant must satisfy its assumptions', async () => {
  const { newA, recorded, validate } = project(
    'archetype A(n, m) { l: skip } process (P = 1) == instance A(N, N);',
    'CONSTANT N ASSUME N > 0',
  );
  const node = await testNode();
  await node.run(newA, { params: { n: 0, m: 1 } }, recorded);
  expect(node.warnings).toMatchObject([{ code: 'ASSUMPTION_BROKEN' }]);
  expect((await validate({ constants: ['N = 1'] })).message).toContain('breaks the assumption N > 0');
});

it.each([
  [1, ['ASSUMPTION_BROKEN']],
  [2, []],
  [3, []],
])(
  'an argument stands for a constant only if each line that may declare process %i says so',
  async (self, codes) => {
    const { newA } = project(
      'archetype A(n) { l: skip } process (P = 1) == instance A(N); process (Q = 2) == instance A(0);',
      'CONSTANT N ASSUME N > 0',
    );
    const node = await testNode();
    await node.run(newA, { self, params: { n: 0 } });
    expect(node.warnings).toMatchObject(codes.map((code) => ({ code })));
  },
);

it("validation prefers the program's constants, and completes them from the configuration", async () => {
  const { newA, recorded, validate } = project(block, majority);
  await (await testNode()).run(newA, { constants: { Q: 1 } }, recorded);
  expect((await validate({ constants: ['N = 3', 'Q = 2'] })).result).toBe('differs');
  const { result, notes } = await validate({ constants: ['N = 1'] });
  expect([result, notes.join()]).toEqual([
    'conforms',
    expect.stringMatching(/Unchecked: .*2 \* Q > N.* lack N/),
  ]);
});

it.each([
  ['first', [1, 2]],
  ['second', [2, 1]],
])('validation rejects a run in which only the %s context breaks an assumption', async (_, quorums) => {
  const { newA, recorded, validate } = project(block.replace('= 1', '\\in 1..2'), majority);
  const node = await testNode();
  // Without N, the program cannot evaluate the assumption, so the two headers differ only in the value of Q.
  for (const [index, Q] of quorums.entries())
    await node.run(newA, { self: index + 1, constants: { Q } }, recorded);
  const { result, differences } = await validate({ constants: ['N = 3'] });
  expect([result, differences[0]?.process]).toEqual(['differs', `A(${quorums.indexOf(1) + 1})`]);
});

it("one context's waiver does not excuse another", async () => {
  const { newA, recorded, validate } = project(block.replace('= 1', '\\in 1..2'), majority);
  const node = await testNode();
  const constants = { N: 3, Q: 1 };
  await node.run(newA, { constants, waive: ['2 * Q > N'] }, recorded);
  expect((await validate()).message).toMatch(
    /explains 1 event; waived: the assumption Majority, 2 \* Q > N$/,
  );
  await node.run(newA, { self: 2, constants }, recorded);
  expect((await validate()).differences).toMatchObject([{ process: 'A(2)' }]);
});

it('the validation of a step log evaluates the assumptions too', async () => {
  const { folder, validate } = project(block, `${majority}\nOne == 1`);
  const logs = join(folder, 'steps.jsonl');
  writeFileSync(logs, '{"process": 1, "label": "l"}\n');
  const results = [];
  for (const quorum of ['Q = 2', 'Q = 1', 'Q <- One'])
    results.push((await validate({ logs, constants: ['N = 3', quorum] })).result);
  expect(results).toEqual(['conforms', 'differs', 'differs']);
});
