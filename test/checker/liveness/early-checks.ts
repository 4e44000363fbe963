/** Compares the liveness checks during a search, and at its stops, with one check at the end. */
import { expect, vi } from 'vitest';
import { checkModel, prepareModel, reportToJson } from '../../../checker/index.ts';
import type { CheckOptions, CheckReport, PreparedModel } from '../../../checker/index.ts';
import { Heap } from '../../../checker/model/words/heap.ts';
import { Searcher } from '../../../checker/parallel/searcher.ts';
import { hasPassed } from '../../../checker/report/report.ts';
import { Search } from '../../../checker/search/index.ts';
import { TemporalCheck } from '../../../checker/temporal-check.ts';
import { Source } from '../../../compiler/index.ts';
import { drawFrom } from '../model/rows/random-algorithms.ts';
import type { Draw } from '../model/rows/random-algorithms.ts';
import { randomModel } from '../random-models.ts';
import { expectReplay, prepared } from '../reduction/compare.ts';
import { randomSpec } from '../reduction/random-spec.ts';

const tla = String.raw;

/** A larger model gets a depth limit. */
const MOST_STATES = 1500;

/** Plain TLA+ with instances, constraints and fairness formulas. */
function plainSpec(draw: Draw): () => PreparedModel {
  const files = randomModel(draw);
  const read = (name: string): Source | undefined =>
    files[name] === undefined ? undefined : new Source(name, files[name]);
  const texts = { source: read('Root.tla') as Source, config: read('Root.cfg') };
  return () => prepareModel({ ...texts, findModule: (name) => read(`${name}.tla`) }).value as PreparedModel;
}

/** PlusCal or MPCal with mailboxes, crashes, symmetry, views and fair choices. */
function algorithm(draw: Draw): () => PreparedModel {
  const one = (...items: readonly string[]): string => items[draw(items.length)] as string;
  const { spec, config, ...options } = randomSpec(draw);
  const state = (): string =>
    one(
      'g = 0',
      'g = 1',
      'h = 1',
      'k = 0',
      'g # h',
      'f[p] = 1',
      'log[p] = 0',
      'pc[p] = "Done"',
      'pc[Last] = "Done"',
    );
  const property = (): string =>
    one(
      `<>(${state()})`,
      `[]<>(${state()})`,
      `<>[](${state()})`,
      `(${state()}) ~> (${state()})`,
      `[]((${state()}) => [](${state()}))`,
      tla`<>[](${state()}) \/ []<>(${state()})`,
      `<>[][g' = g]_<<g, h>>`,
    );
  const live = tla`Live == \A p \in Ids : (${property()}) ${one('', '', tla`\/ (${property()})`)}`;
  const hasFairChoices = draw(4) === 0;
  const fair = spec
    .replaceAll(/^(fair\+? )?process\b/gm, () =>
      one('process', 'fair process', 'fair process', 'fair process', 'fair+ process'),
    )
    .replaceAll(/\beither\b/g, () => (hasFairChoices && draw(2) === 0 ? '\n\\* @fair\neither' : 'either'))
    .replace(/^====/m, `${live}\nSeen == <<g, h, f, log, pc>>\n====`);
  const view = draw(12) === 0 ? 'VIEW Seen' : '';
  return () => prepared({ ...options, spec: fair, config: `${config} PROPERTY Live ${view}` });
}

/** Makes each slice of a search expand one state. `afterSlice` may ask for a stop. */
function sliceFinely(afterSlice: () => boolean): void {
  const alone = Search.prototype.advance;
  vi.spyOn(Search.prototype, 'advance').mockImplementation(function (this: Search) {
    const isOver = alone.call(this, 1);
    if (afterSlice()) this.stop();
    return isOver;
  });
  const shared = Searcher.prototype.advance;
  vi.spyOn(Searcher.prototype, 'advance').mockImplementation(function (this: Searcher, _, __, patience) {
    return shared.call(this, 1, 1, patience);
  });
}

function withoutTime(report: CheckReport): unknown {
  return { ...reportToJson(report), seconds: 0 };
}

/** The kinds of result that a comparison has seen. */
export type Sighting = 'holds' | 'early' | 'at the end' | 'at a stop' | 'resumed' | 'unsafe';

export async function compareEarlyChecks(seed: number): Promise<readonly Sighting[]> {
  try {
    return await compare(drawFrom(seed));
  } finally {
    vi.restoreAllMocks();
  }
}

async function compare(draw: Draw): Promise<readonly Sighting[]> {
  const model = (draw(2) === 0 ? plainSpec : algorithm)(draw)();
  let slicesLeft = MOST_STATES;
  sliceFinely(() => --slicesLeft === 0);
  const { report: probe } = await checkModel(model, { firstLivenessCheck: Infinity });
  const deepest = slicesLeft <= 0 ? probe.depth - 1 : Infinity;
  slicesLeft = Infinity;
  const maximumDepth = Math.min(deepest, draw(4) === 0 ? 2 + draw(6) : Infinity);
  const common: CheckOptions = { order: draw(4) === 0 ? 'depth-first' : 'breadth-first', maximumDepth };
  const check = async (options: CheckOptions): Promise<CheckReport> =>
    (await checkModel(model, { ...common, ...options })).report;
  const last = await check({ firstLivenessCheck: Infinity });
  const isMerged = model.model.hasSymmetry || model.model.hasView;
  const isEarly = ({ notes }: CheckReport): boolean =>
    notes.some((note) => note.includes('ended at this violation'));
  const expectReal = (report: CheckReport): void => {
    expect(report.result).toBe('property');
    // A check at the end looks at one cycle of merged states, which may be another one.
    if (!isMerged || last.result === 'ok') expect(hasPassed(last)).toBe(false);
    expectReplay(model, report);
  };
  const expectAgreement = (report: CheckReport): void => {
    if (isEarly(report)) expectReal(report);
    else expect(withoutTime(report)).toEqual(withoutTime(last));
  };

  if (last.distinct < 300 && draw(2) === 0)
    vi.spyOn(Heap.prototype, 'needsCollection', 'get').mockReturnValue(true);
  const firstLivenessCheck = 1 + draw(8);
  const early = await check({ firstLivenessCheck });
  expectAgreement(early);
  const sightings: Sighting[] = [
    isEarly(early) ? 'early' : hasPassed(last) ? 'holds' : last.isLiveness ? 'at the end' : 'unsafe',
  ];

  // On a slow machine, the search may end before any of the checks gets a turn.
  const turns = vi.spyOn(TemporalCheck.prototype, 'advance').mockReturnValue(false);
  expect(withoutTime(await check({ firstLivenessCheck }))).toEqual(withoutTime(early));
  turns.mockRestore();

  const shared = await check({ firstLivenessCheck, workers: 2 });
  if (isEarly(shared)) expectReal(shared);
  else if (!isMerged && last.result === 'ok')
    expect(shared).toMatchObject({ result: 'ok', distinct: last.distinct, generated: last.generated });
  else if (!isMerged) expect(hasPassed(shared)).toBe(hasPassed(last));

  const saved: Uint8Array[] = [];
  const save: NonNullable<CheckOptions['checkpoint']>['save'] = async (pieces) => {
    for await (const piece of pieces) saved.push(piece.slice());
  };
  slicesLeft = 1 + draw(Math.max(1, last.distinct));
  const stopped = await check({
    firstLivenessCheck: draw(4) > 0 ? Infinity : firstLivenessCheck,
    checkpoint: { save, resumed: undefined },
  });
  slicesLeft = Infinity;
  if (saved.length === 0) return sightings;
  if (stopped.result === 'property') {
    expectReal(stopped);
    sightings.push('at a stop');
  } else expect(stopped.result).toBe('incomplete');
  expectAgreement(
    await check({ firstLivenessCheck, checkpoint: { save: undefined, resumed: saved.values() } }),
  );
  return [...sightings, 'resumed'];
}
