import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { Source } from '../../../compiler/index.ts';
import { prepareModel } from '../../../checker/index.ts';
import type { PreparedModel, SpecTexts } from '../../../checker/index.ts';
import { Walker } from '../../../checker/session/index.ts';
import type { Position } from '../../../checker/session/walker.ts';
import { oracleEntries } from '../oracle-entries.ts';
import { constantsOf, plainEntries, plainRoot } from '../plain-entries.ts';
import type { PlainEntry } from '../plain-entries.ts';
import { Client, followAll } from './client.ts';

// Describing a move and explaining a guard compile code, so only small models go through the messages. Larger ones take
// the same moves from the walker. COUNT raises the number of states up to which a model is tried.
const mostThroughMessages = 250;
const mostStates = Number(process.env['COUNT'] ?? 8000);

function textsOf(root: string, { spec, cfg }: PlainEntry, constants: readonly string[] = []): SpecTexts {
  const read = (path: string): Source => new Source(path, readFileSync(join(root, path), 'utf8'));
  const findModule = (name: string): Source | undefined => {
    const path = join(dirname(spec), `${name}.tla`);
    return existsSync(join(root, path)) ? read(path) : undefined;
  };
  return { source: read(spec), config: read(cfg), findModule, constants };
}

const entries = [
  ...oracleEntries.map((entry) => ({ ...entry, texts: textsOf(dirname(plainRoot), entry) })),
  ...plainEntries.map((entry) => ({
    ...entry,
    exhaustive: entry.result === 'ok',
    texts: textsOf(plainRoot, entry, constantsOf(entry)),
  })),
];

function walkAll(texts: SpecTexts): number {
  const { model } = prepareModel(texts).value as PreparedModel;
  model.violatedAssumption();
  const walker = new Walker(model);
  const seen = new Set<string>();
  const queue: (Position | undefined)[] = [undefined];
  for (const position of queue)
    for (const move of walker.movesAfter(position).positions) {
      if (walker.excludedBy(move) === undefined && seen.size < seen.add(walker.idOf(move)).size)
        queue.push(move);
    }
  return seen.size;
}

describe('following every step that the explorer offers', () => {
  const complete = entries.filter(
    ({ exhaustive, distinct = Infinity }) => exhaustive && distinct <= mostStates,
  );
  it.for(complete)("reaches TLC's number of states in $cfg", async ({ texts, distinct = 0 }) => {
    const found =
      distinct <= mostThroughMessages ? (await followAll(new Client(texts))).distinct : walkAll(texts);
    expect(found).toBe(distinct);
  });
});

describe('a check in the explorer', () => {
  const violated = entries.filter(
    ({ result, texts }) => result !== 'ok' && !texts.source.name.includes('PegTriangle'),
  );
  it.for(violated)(
    "finds TLC's violation in $cfg, on a route that it can draw",
    async ({ texts, result, traceLength }) => {
      const client = new Client(texts);
      const finding = await client.check([]);
      expect(finding.result).toBe(result);
      if (traceLength !== undefined) expect(finding.path?.length ?? 0).toBe(traceLength);
      if (finding.path === undefined) return;
      expect(finding.notes.join()).not.toContain('cannot be taken again');
      expect((await client.diagram(finding.path, [], finding)).boxes.at(-1)?.problem).toContain(
        finding.verdict,
      );
    },
  );
});
