/** A line that an archetype would fail on is skipped, and every other line is served. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { itInBulk } from '../bulk.ts';
import { folderWith } from '../cli/check-spec.ts';
import { Run, start } from './run.ts';
import { specOf } from './specs.ts';

const durable = 'archetypes: { A: { durable: true } }';
const linesOf = (kind: 'call' | 'input', ...all: readonly unknown[]): string =>
  all.map((one) => JSON.stringify({ [kind]: one })).join('\n');
const skipped = (id: number, reason: string): object => ({
  id,
  error: expect.stringMatching(new RegExp(`^stdin:${id}: the line is skipped.*${reason}`, 's')),
});
const byId = ({ lines }: Run): unknown[] => lines.toSorted((a, b) => Number(a['id']) - Number(b['id']));

it('a durable archetype never stores a call that its next step would fail on', async () => {
  const folder = folderWith({
    ...specOf(`archetype A(ref api) variables total = 0, c; {
        take: while (TRUE) { c := api; add: total := total + 60 \\div c.request.parts; api := [id |-> c.id, reply |-> total] } }
      process (P = 1) == instance A(NewEndpoint([parts: 1..2], 2)) mapping @1 via Endpoint;`),
    's.yaml': durable,
  });
  const words = 's.tla --settings s.yaml --validate';
  const calls = linesOf('call', { parts: 2 }, { parts: '1' }, {}, { parts: 0 }, { parts: 6, note: 'more' });
  const run = await new Run(folder, words).ends(75, calls);
  expect(byId(run)).toMatchObject([
    { id: 1, reply: 30 },
    skipped(2, 'A.add'),
    skipped(3, 'parts'),
    skipped(4, 'A.add'),
    { id: 5, reply: 40 },
  ]);
  expect(run.error).toMatch(/explains all.*; the program skipped 3 lines/);
  expect((await new Run(folder, words).ends(0, linesOf('call', { parts: 1 }))).values).toEqual([100]);
});

itInBulk('an input that fails its own step is skipped, and nothing of that step remains', async () => {
  const files = specOf(`archetype A(ref in, ref sum, ref out) variables count = 0; {
      a: while (TRUE) with (n = in) { count := count + 1; out := count; sum := sum + 1; assert n > 0; out := sum } }
    process (P = 1) == instance A(NewInputChannel({1}, 2), 0, <<>>) mapping @1 via InputChannel mapping @3 via OutputChannel;`);
  const { values, error } = await start(files).ends(14, linesOf('input', 1, 0, 0, 1));
  expect(values).toEqual([1, 1, 2, 2]);
  expect(error.match(/stdin:\d+(?=: the line is skipped)/g)).toEqual(['stdin:2', 'stdin:3']);
});

itInBulk('the look-ahead follows procedures, sees its own writes, and changes nothing', async () => {
  const files = specOf(`procedure Book(ref balance[_], ref count, order) {
      put: balance[order.account] := balance[order.account] + order.amount; count := count + 1;
      test: assert balance[order.account] >= 0; return }
    archetype A(ref api, ref balance[_]) variables c, count = 0; {
      take: while (TRUE) {
        c := api; call Book(ref balance[_], ref count, c.request);
        tell: assert count <= 2; api := [id |-> c.id, reply |-> <<count, balance[c.request.account]>>] } }
    variables accounts = [name \\in {"ann"} |-> 5];
    process (P = 1) == instance A(NewEndpoint([account: {"ann"}, amount: {1}], 2), ref accounts[_])
      mapping @1 via Endpoint mapping @2[_] via Persistent;`);
  const orders = [
    ['ann', -4],
    ['ann', -4],
    ['bob', 1],
    ['ann', 2],
    ['ann', 1],
  ] as const;
  const calls = linesOf('call', ...orders.map(([account, amount]) => ({ account, amount })));
  expect(byId(await start(files, durable).ends(75, calls))).toMatchObject([
    { reply: [1, 1] },
    skipped(2, 'Book.test'),
    skipped(3, 'Book.put'),
    { reply: [2, 3] },
    skipped(5, 'A.tell'),
  ]);
});

itInBulk('a server that only queues a line is followed into its next round', async () => {
  const files = specOf(`archetype A(ref in, ref out) variables queue = <<>>; {
      serve: while (TRUE)
        either { await queue = <<>>; queue := Append(queue, in) }
        or { await queue # <<>>; out := Head(queue) + 1; queue := Tail(queue) } }
    process (P = 1) == instance A(NewInputChannel({1}, 2), <<>>) mapping @1 via InputChannel mapping @2 via OutputChannel;`);
  expect((await start(files, durable).ends(75, linesOf('input', 1, 'two', 3))).values).toEqual([2, 4]);
});

const relay = specOf(`archetype A(ref api, ref work) variables c; {
    take: while (TRUE) { c := api; work := c.request.item;
      tell: with (done = work) { api := [id |-> c.id, reply |-> <<done.value, IF c.request.op = "put" THEN c.request.count + 1 ELSE 0>>] } } }
  process (P = 1) == instance A(NewEndpoint([op: {"get", "put"}, item: {1}, count: {1}], 2), NewTask({Ok(1)}))
    mapping @1 via Endpoint mapping @2 via Task;`);
const relayFiles = {
  ...relay,
  'work.mjs': 'export const A = { work: async (item) => item };',
  's.yaml': `${durable}\nmodule: work.mjs`,
};

itInBulk(
  "a line may have another form than the model's inputs, and a similar field gets a warning",
  async () => {
    const calls = linesOf('call', { op: 'get', item: 'tea' }, { op: 'get', item: 'jam', counts: 1 });
    const run = await new Run(folderWith(relayFiles), 's.tla --settings s.yaml').ends(0, calls);
    expect(byId(run)).toMatchObject([{ reply: ['tea', 0] }, { reply: ['jam', 0] }]);
    expect(run.error).toMatch(/stdin:2: warning: .* counts, where all inputs of the model have count/);
  },
);

itInBulk('a durable archetype that fails after a wait says how it can go on with its data', async () => {
  const folder = folderWith(relayFiles);
  const words = 's.tla --settings s.yaml';
  const failed = await new Run(folder, words).ends(75, linesOf('call', { op: 'put', item: 'tea' }));
  expect(failed.error).toMatch(/is durable, and resumes at this step.*\n  Let the spec handle/);
  const mended = relay['s.tla']?.replace('c.request.op = "put"', '"count" \\in DOMAIN c.request');
  writeFileSync(join(folder, 's.tla'), mended?.replace('done.value', 'done.ok') ?? '');
  const run = await new Run(folder, words).ends(0, linesOf('call', { op: 'put', item: 'tea', count: 1 }));
  expect(run.values).toEqual([[true, 2]]);
});
