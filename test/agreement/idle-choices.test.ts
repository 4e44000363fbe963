/**
 * Weak fairness forces a step that changes something, as long as each state has one. Its label may also have choices that change
 * nothing, and a program must not take those for ever:
 *
 *     poll: while (~done) either { if (phase = 0) { done := TRUE } } or { skip } or { if (phase = 1) { done := TRUE } }
 *
 * Here no way changes anything, and workers move the phase on. A spec could set `done` in just the ways and phases that the kernel
 * never takes, and its program would hang. So some phase must have no such way, or the checker must doubt that spec.
 */
import { expect, it } from 'vitest';
import { wastefulAmong } from '../../checker/fair-turns.ts';
import type { FairWay } from '../../checker/fair-turns.ts';
import { Random } from '../../checker/model/index.ts';
import { newMPCalContext, Scheduler, withScheduler } from '../../runtime/kernel/index.ts';
import { archetypeOf, BLOCKED, DONE, Shared } from '../runtime/kernel/archetypes.ts';
import type { Body } from '../runtime/kernel/archetypes.ts';
import { slowResource } from '../runtime/kernel/slow-resource.ts';
import { ManualEnvironment } from '../runtime/kernel/world.ts';

interface Statement {
  /** If set, the statement first reads the phase, and awaits one of these. */
  readonly phases?: readonly number[];
  /** Those of an `either`. */
  readonly branches?: readonly Statement[];
  readonly isFair?: boolean;
}

interface Scene {
  /** The statements of the label, one after the other. */
  readonly statements: readonly Statement[];
  readonly phaseCount: number;
  /** For each worker, the milliseconds that its commit takes. Each step of a worker moves on to the next phase. */
  readonly workers: readonly number[];
  /** The milliseconds that a commit of the label itself takes. */
  readonly ownCommit?: number;
  readonly sectionsPerTurn?: number;
}

/** A run through the label, or its beginning. */
interface Run {
  readonly choices: readonly number[];
  readonly fairWay: FairWay;
  readonly hasReadPhase: boolean;
  /** True if it has made a plain choice before it first read the phase, so that a lock could decide that choice. */
  readonly hasChosenFirst: boolean;
}

/** A random start can take a way once, and never again. */
const warmUpCommits = 500;
const mostCommits = 200_000;

const beginning: Run = { choices: [], fairWay: [], hasReadPhase: false, hasChosenFirst: false };
const skip: Statement = {};
const look: Statement = { phases: [0, 1, 2] };
const either = (...branches: Statement[]): Statement => ({ branches });
const fair = (...branches: Statement[]): Statement => ({ branches, isFair: true });

/** A run that has not read the phase does the same in each. */
function nameOf({ choices, hasReadPhase }: Run, phase: number): string {
  return hasReadPhase ? `${choices.join('.')} in ${phase}` : choices.join('.');
}

/** Gives each `either` a number, and its branches the following ones. */
function sitesOf(statements: readonly Statement[]): ReadonlyMap<Statement, number> {
  const within = (one: Statement): Statement[] => [one, ...(one.branches ?? []).flatMap(within)];
  return new Map(statements.flatMap(within).map((one, number) => [one, 10 * number]));
}

function withoutGuards({ phases, branches, isFair = false }: Statement): Statement {
  return { isFair, ...(phases && look), ...(branches && { branches: branches.map(withoutGuards) }) };
}

function branchesAfterPlainChoice(sites: ReadonlyMap<Statement, number>): readonly number[] {
  const choices = [...sites].filter(([{ branches }]) => branches !== undefined);
  const firstPlain = choices.findIndex(([{ isFair }]) => isFair !== true);
  const later = firstPlain === -1 ? [] : choices.slice(firstPlain);
  return later.flatMap(([{ branches = [] }, site]) => branches.map((_, branch) => site + branch));
}

/**
 * Runs statements. A false guard or a locked phase gives no run.
 * @param choose Returns the branches to follow.
 */
function runsOf(
  [statement, ...rest]: readonly Statement[],
  run: Run,
  sites: ReadonlyMap<Statement, number>,
  readPhase: () => number | undefined,
  choose: (site: number, ceiling: number, isFair: boolean) => readonly number[],
): readonly Run[] {
  if (statement === undefined) return [run];
  const { phases, branches, isFair = false } = statement;
  if (phases?.includes(readPhase() ?? -1) === false) return [];
  const hasReadPhase = run.hasReadPhase || phases !== undefined;
  if (branches === undefined) return runsOf(rest, { ...run, hasReadPhase }, sites, readPhase, choose);
  const site = sites.get(statement) as number;
  return choose(site, branches.length, isFair).flatMap((branch) => {
    const fairWay = isFair ? [...run.fairWay, site + branch] : run.fairWay;
    const hasChosenFirst = run.hasChosenFirst || (!isFair && !hasReadPhase);
    const further = { choices: [...run.choices, branch], fairWay, hasReadPhase, hasChosenFirst };
    return runsOf([branches[branch] as Statement, ...rest], further, sites, readPhase, choose);
  });
}

/** Runs the scene until no spec could hang unnoticed. Returns `takes all`, `doubted`, or else the ways that were missed. */
async function outcomeOf(scene: Scene, seed = 1, mayDoubt = true): Promise<string> {
  const { statements, phaseCount, workers, ownCommit = 0, sectionsPerTurn = 1 } = scene;
  const environment = new ManualEnvironment(seed);
  const scheduler = new Scheduler(environment, { sectionsPerTurn });
  const phaseVariable = new Shared(0);
  const sites = sitesOf(statements);
  const all = (_: number, ceiling: number): number[] =>
    Array.from({ length: ceiling }, (_, branch) => branch);
  const runsByPhase = all(0, phaseCount).map((phase) =>
    runsOf(statements, beginning, sites, () => phase, all),
  );
  const hasLocks = [...workers, ownCommit].some((milliseconds) => milliseconds > 0);
  // The checker goes by the text, so a guard that is false in each phase counts too.
  const everyRun = runsOf(statements.map(withoutGuards), beginning, sites, () => 0, all);
  const locksDecide = hasLocks && everyRun.some((run) => run.hasChosenFirst && run.hasReadPhase);
  const tied = new Set(locksDecide ? branchesAfterPlainChoice(sites) : []);
  const taken = new Set<string>();
  let commits = 0;
  let outcome: string | undefined;

  const judge = (): void => {
    const turns = runsByPhase.map((runs, phase) => ({
      idle: runs.filter((run) => taken.has(nameOf(run, phase))).map(({ fairWay }) => fairWay),
      changing: runs.filter((run) => !taken.has(nameOf(run, phase))).map(({ fairWay }) => fairWay),
    }));
    if (turns.some(({ changing }) => changing.length === 0)) outcome = 'takes all';
    else if (mayDoubt && wastefulAmong(turns, tied).length > 0) outcome = 'doubted';
  };
  const isOver = (): boolean => outcome !== undefined || commits > mostCommits;
  const start = (self: number, milliseconds: number, body: Body): void => {
    const slow = milliseconds === 0 ? undefined : slowResource(environment, milliseconds);
    const loop: Body = (iface, frame) => {
      if (isOver()) return DONE;
      environment.clock.advance(0.25);
      return slow === undefined || iface.write(slow, 0) ? body(iface, frame) : BLOCKED;
    };
    void newMPCalContext(self, archetypeOf('A', { loop }), withScheduler(scheduler)).run();
  };

  for (const [number, milliseconds] of workers.entries())
    start(number + 1, milliseconds, (iface) => {
      const phase = iface.read(phaseVariable) as number | undefined;
      return phase !== undefined && iface.write(phaseVariable, (phase + 1) % phaseCount) ? 0 : BLOCKED;
    });
  start(0, ownCommit, (iface) => {
    let phase: number | undefined;
    const readPhase = (): number | undefined => (phase = iface.read(phaseVariable) as number | undefined);
    const [run] = runsOf(statements, beginning, sites, readPhase, (...choice) => [iface.choose(...choice)]);
    if (run === undefined) return BLOCKED;
    commits += 1;
    const name = nameOf(run, phase ?? 0);
    if (commits <= warmUpCommits || taken.has(name)) return 0;
    taken.add(name);
    judge();
    return 0;
  });
  judge();
  while (!isOver()) await environment.advance(5);
  const names = runsByPhase.flatMap((runs, phase) => runs.map((run) => nameOf(run, phase)));
  return outcome ?? `misses ${names.filter((name) => !taken.has(name)).join(', ')}`;
}

it.each<[string, Scene]>([
  [
    'its rotation is in step with a worker',
    { statements: [either(look, look)], phaseCount: 2, workers: [0] },
  ],
  [
    'a choice stands behind a lock that is never free twice in a row',
    {
      statements: [either(skip, { ...look, ...either(skip, skip, skip) }, either(skip, skip))],
      phaseCount: 2,
      workers: [20, 31],
    },
  ],
])('a label does not idle for ever if %s', async (_, scene) => {
  expect(await outcomeOf(scene)).toBe('takes all');
});

it.each<[string, Scene]>([
  ['in step with a worker', { statements: [fair(look, look)], phaseCount: 2, workers: [0] }],
  [
    'in step with each other',
    { statements: [fair(skip, skip), fair(skip, skip)], phaseCount: 1, workers: [] },
  ],
])('fair branches that are %s miss a way, and the checker doubts them', async (_, scene) => {
  expect(await outcomeOf(scene, 1, false)).toMatch(/^misses/u);
  expect(await outcomeOf(scene)).toBe('doubted');
});

const first = Number(process.env['SEED'] ?? 1);
const seeds = Array.from({ length: Number(process.env['COUNT'] ?? 60) }, (_, index) => first + index);

it.each(seeds)('a random label does not idle for ever without a doubt, with the seed %i', async (seed) => {
  const random = new Random(seed);
  const oneOf = <T>(...values: T[]): T => values[random.below(values.length)] as T;
  const phaseCount = oneOf(2, 2, 3, 4);
  const all = Array.from({ length: phaseCount }, (_, phase) => phase);
  const guard = (): Statement =>
    oneOf({}, { phases: all }, { phases: all }, { phases: all.filter(() => random.below(3) > 0) });
  const choice = (depth: number): Statement => ({
    isFair: seed % 2 === 0 && random.below(2) === 0,
    branches: Array.from({ length: oneOf(2, 2, 3) }, () => ({
      ...guard(),
      ...(depth > 1 && random.below(2) === 0 ? choice(depth - 1) : {}),
    })),
  });
  const scene = {
    statements: random.below(4) === 0 ? [choice(oneOf(1, 2)), choice(1)] : [choice(oneOf(1, 2, 2, 3))],
    phaseCount,
    workers: oneOf([0], [0], [0, 0], [3], [0, 3], [5, 8]),
    ownCommit: oneOf(0, 0, 0, 2),
    sectionsPerTurn: oneOf(1, 1, 1, 2, 3),
  };
  if (random.below(4) === 0) scene.statements.unshift(guard());
  expect(['takes all', 'doubted'], JSON.stringify(scene)).toContain(await outcomeOf(scene, seed));
});
