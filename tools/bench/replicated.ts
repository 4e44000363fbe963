/**
 * Five nodes in one process share a replicated number over TCP. One of them adds to it, and then all five at once. The
 * two take turns, so that other load hits both.
 */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type * as Runtime from '../../runtime/index.ts';
import { builtRuntime, compiledSpec } from './built-package.ts';
import { publish, tableHead } from './page.ts';

const replicas = [0, 1, 2, 3, 4];
const turnMilliseconds = 400;
const warmUpTurns = 3;
const turns = 10;

const rt = await builtRuntime('dist');
const spec = (await compiledSpec('dist', 'replicated/adder.tla')) as {
  newAAdder(
    bindings: { self: number; params: object },
    ...configs: Runtime.MPCalContextConfig[]
  ): Runtime.MPCalContext;
};

async function measure(folder: string | undefined): Promise<string> {
  const nodes: Runtime.SystemNode<number>[] = await Promise.all(
    replicas.map((self) =>
      rt.openNode({
        self,
        listen: '127.0.0.1:0',
        peers: (id) => nodes[id as number]?.address,
        directory: folder && join(folder, `${self}`),
      }),
    ),
  );
  const apis = await Promise.all(
    nodes.map(async (node) => {
      const params = { api: node.endpoint(), sum: await node.replicated('sum', 0, { replicas }) };
      void node.run(spec.newAAdder, { params });
      return params.api;
    }),
  );
  const sums = new Set<Runtime.Plain>();
  const alone = [0];
  const together = replicas.map(() => 0);
  for (let turn = -warmUpTurns; turn < turns; turn += 1)
    for (const commits of [alone, together]) {
      const end = performance.now() + turnMilliseconds;
      const add = async (_: number, self: number): Promise<void> => {
        while (performance.now() < end) {
          const sum = (await apis[self]?.call(0)) as number;
          assert.ok(!sums.has(sum), `two sections have both made the sum ${sum}`);
          sums.add(sum);
          if (turn >= 0 && performance.now() < end) (commits[self] as number) += 1;
        }
      };
      await Promise.all(commits.map(add));
    }
  assert.equal(await apis[0]?.call(0), sums.size + 1);
  await Promise.all(nodes.map((node) => node.close()));
  const [one, five] = [alone, together].map((commits) => commits.reduce((a, b) => a + b)) as [number, number];
  const rate = (commits: number): string =>
    Math.round((1000 * commits) / turns / turnMilliseconds).toLocaleString('en');
  const slowest = Math.round((100 * Math.min(...together)) / five);
  assert.ok(
    five >= one / 2 && slowest > 0,
    `one node commits ${one} times, and five ${together.join(' + ')} times`,
  );
  return `| ${folder === undefined ? 'in memory' : 'on disk'} | ${rate(one)} | ${rate(five)} | ${(five / one).toFixed(2)} | ${slowest} % |`;
}

const folder = mkdtempSync(join(tmpdir(), 'mpcal-bench-'));
try {
  const head = tableHead([
    'replicas',
    'commits per second of one node',
    'of five',
    'ratio',
    'share of the slowest',
  ]);
  const lines = [...head, await measure(undefined), await measure(folder)];
  console.log(lines.join('\n'));
  publish('replicated', lines);
} finally {
  rmSync(folder, { recursive: true });
}
