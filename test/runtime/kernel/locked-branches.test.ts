/** A branch that the spec always enables must be taken, although slow commits keep locking its variables. */
import { expect, it } from 'vitest';
import { Random } from '../../../checker/model/index.ts';
import { newMPCalContext, withScheduler } from '../../../runtime/kernel/index.ts';
import type { Resource } from '../../../runtime/kernel/index.ts';
import { archetypeOf, BLOCKED, DONE, Shared } from './archetypes.ts';
import type { Body } from './archetypes.ts';
import { slowResource } from './slow-resource.ts';
import { makeWorld } from './world.ts';

/**
 * An `either`, or a write for each letter: to the variable x, y or z, or to a slow resource. `!` is a false guard, and `^` alone
 * repeats the label.
 */
type Statement = string | Choice;

interface Choice {
  readonly branches: readonly Statement[];
  readonly isFair: boolean;
  /** The variables that the step reads before it chooses. */
  readonly reads?: string;
}

/** The bodies of the labels of an endless loop. */
type Loop = readonly Statement[];

/** The commits on L outlast the first limit of a wait. */
const millisecondsOfCommits = { S: 20, T: 31, U: 43, L: 250 };
const warmUpMilliseconds = 1000;

const either = (...branches: Statement[]): Choice => ({ branches, isFair: false });
const fair = (...branches: Statement[]): Choice => ({ branches, isFair: true });

/** A way is named by the numbers of its loop, its label and its branches, as in `1.0.2`. */
function waysThrough(statement: Statement, name: string): readonly string[] {
  if (typeof statement === 'string') return statement.includes('!') ? [] : [name];
  return statement.branches.flatMap((branch, number) => waysThrough(branch, `${name}.${number}`));
}

/** Counts how often each way is taken after the warm-up. Each attempt takes a millisecond. */
async function countsOf(
  loops: readonly Loop[],
  milliseconds: number,
  isEnough: (counts: ReadonlyMap<string, number>) => boolean = () => false,
): Promise<ReadonlyMap<string, number>> {
  const { environment, scheduler } = makeWorld();
  const { clock } = environment;
  const resources = new Map<string, Resource>();
  for (const name of 'xyz') resources.set(name, new Shared(0));
  for (const [name, duration] of Object.entries(millisecondsOfCommits))
    resources.set(name, slowResource(environment, duration));
  const counts = new Map<string, number>();
  const isOver = (): boolean => clock.nowMilliseconds() > milliseconds || isEnough(counts);
  let lastSite = 0;

  const bodyOf = (statement: Statement, way: string, own: number, next: number): Body => {
    if (typeof statement !== 'string') {
      const site = ++lastSite;
      const bodies = statement.branches.map((branch, number) =>
        bodyOf(branch, `${way}.${number}`, own, next),
      );
      return (iface, frame) => {
        for (const name of statement.reads ?? '')
          if (iface.read(resources.get(name) as Resource) === undefined) return BLOCKED;
        return (bodies[iface.choose(site, bodies.length, statement.isFair)] as Body)(iface, frame);
      };
    }
    return (iface) => {
      if (isOver()) return DONE;
      clock.advance(1);
      for (const name of statement.replace('^', ''))
        if (name === '!' || !iface.write(resources.get(name) as Resource, clock.nowMilliseconds()))
          return BLOCKED;
      if (clock.nowMilliseconds() > warmUpMilliseconds) counts.set(way, (counts.get(way) ?? 0) + 1);
      return statement === '^' ? own : next;
    };
  };
  for (const [self, loop] of loops.entries()) {
    const labels = loop.map(
      (statement, label) =>
        [`l${label}`, bodyOf(statement, `${self}.${label}`, label, (label + 1) % loop.length)] as const,
    );
    void newMPCalContext(self, archetypeOf('A', Object.fromEntries(labels)), withScheduler(scheduler)).run();
  }
  while (!isOver()) await environment.advance(5);
  return counts;
}

async function starvedWaysOf(loops: readonly Loop[]): Promise<readonly string[]> {
  const ways = loops.flatMap((loop, self) =>
    loop.flatMap((statement, label) => waysThrough(statement, `${self}.${label}`)),
  );
  const counts = await countsOf(loops, 3_000_000, ({ size }) => size === ways.length);
  return ways.filter((way) => !counts.has(way));
}

it.each<[string, readonly Loop[]]>([
  ['an earlier branch takes each turn', [['xS'], [either('', 'x', 'S')]]],
  ['that happens during long commits', [['xL'], [either('', 'x', 'L')]]],
  ['many earlier branches need the same lock', [['xS'], [either('', ...'xxxxxxxx')]]],
  ['an earlier label takes each turn', [['xS'], ['x', either('S', '')]]],
  ['other branches use only some of its locks', [['yS'], ['xyS'], ['zS'], [either('zxS', 'zx', 'xy')]]],
  ['its lock is free only during the commits of its own loop', [[either('S', 'T')], ['T'], [''], ['']]],
  ['a fair branch takes each turn', [['xS'], [either(fair('x', ''), 'x'), either('S', '')]]],
  ['it is fair, and has to wait for two locks', [['xyS'], [fair('', 'yT')], [fair('Sx', 'ST')]]],
  [
    'the rotation would go on to another branch after each wait',
    [['xS'], [either(either('', 'xS'), either('', 'Syx', 'x'), either('', 'S', '')), '']],
  ],
  [
    'the label before it needs precedence each time',
    [['xS'], ['yT'], ['zU'], ['TSU', either('', either('yS', 'z', ''))]],
  ],
  [
    'the label before it polls until a branch has had precedence',
    [['xS'], ['yT'], ['zU'], [either('^', 'xyz'), either('', 'x')]],
  ],
  [
    'it is a branch of a fair choice behind a locked read',
    [['xS'], [either('', { ...fair('', '', ''), reads: 'x' }, either('', ''))], ['xT']],
  ],
  [
    'it is a branch of a plain choice behind a locked read',
    [['xS'], [either('', { ...either('', '', ''), reads: 'x' }, either('', ''))], ['xT']],
  ],
  [
    'it is in an inner fair choice, and an outer branch that has waited longer needs the same lock',
    [['xS'], ['yT'], [fair(fair(fair('x', 'x!'), either('x', '', ''), fair('x', '')), 'x', fair('x', 'x!'))]],
  ],
])('a branch does not starve if %s', async (_, loops) => {
  expect(await starvedWaysOf(loops)).toEqual([]);
});

it.each<[string, readonly Loop[]]>([
  ['has many overdue branches', [[either('', ...'xxxxxxxx')], ['xS']]],
  ['needs two locks that are seldom free together', [[either('', 'xy')], ['xS'], ['yT']]],
])('a loop that %s spends little time on waiting', async (_, loops) => {
  const milliseconds = 20_000;
  const attemptsOfRound = waysThrough(loops[0]?.[0] as Statement, '').length;
  const rounds = (await countsOf(loops, warmUpMilliseconds + milliseconds)).get('0.0.0') ?? 0;
  expect(rounds * attemptsOfRound).toBeGreaterThan(0.85 * milliseconds);
});

it('a fair branch is reached behind false ones, whose locks are never free together', async () => {
  const counts = await countsOf([[fair('x!', 'y!', 'z!', 'L', '')], ['xS'], ['yT'], ['zU']], 21_000);
  // A round has one commit on L, and a few short waits.
  expect(counts.get('0.0.3')).toBeGreaterThan(55);
});

it('a branch does not starve if a large set makes each of its ways rare', async () => {
  const sweep = either(...Array.from({ length: 200 }, () => either('xT', 'T')));
  const hasRun = (counts: ReadonlyMap<string, number>): boolean => counts.size > 220;
  // The other ways are those through `T`, and the rival's.
  expect(hasRun(await countsOf([[sweep], ['xS']], 300_000, hasRun))).toBe(true);
});

const first = Number(process.env['SEED'] ?? 1);
const seeds = Array.from({ length: Number(process.env['COUNT'] ?? 30) }, (_, index) => first + index);

it.each(seeds)('each way through some random loops is taken, with the seed %i', async (seed) => {
  const random = new Random(seed);
  const some = <T>(least: number, most: number, make: () => T): T[] =>
    Array.from({ length: least + random.below(most - least + 1) }, make);
  const letters = seed % 2 === 0 ? 'xyzS' : 'xxyyzzSTUL';
  const workers = seed % 2 === 0 ? [['xS']] : [['xS'], ['yT'], ['zU']];
  const statement = (depth: number): Statement =>
    depth === 0 || random.below(3) === 0
      ? some(0, 3, () => letters.charAt(random.below(letters.length))).join('')
      : { branches: some(2, 3, () => statement(depth - 1)), isFair: random.below(4) === 0 };
  const loops = [...workers, ...some(1, 3, () => some(1, 2, () => statement(2)))];
  expect(await starvedWaysOf(loops), JSON.stringify(loops)).toEqual([]);
});

it.each(seeds)(
  'branches get their turns behind steps that need precedence, with the seed %i',
  async (seed) => {
    const random = new Random(seed);
    const some = (letters: string): string => [...letters].filter(() => random.below(2) === 0).join('');
    const polling = (): Choice => either('^', some('xyzSTU'));
    const choice = either('', ...Array.from({ length: 1 + random.below(3) }, () => some('xyzS')));
    const loop = [
      ...Array.from({ length: random.below(3) }, () => (seed % 2 === 0 ? some('xyzSTU') : polling())),
      { ...choice, reads: some('xyz') },
    ];
    const loops = [['xS'], ['yT'], ['zU'], loop];
    expect(await starvedWaysOf(loops), JSON.stringify(loops)).toEqual([]);
  },
);

it.each(seeds)('nested branches get their turns beside false ones, with the seed %i', async (seed) => {
  const random = new Random(seed);
  const look = (): string => ['', 'x', 'x', 'y'][random.below(4)] as string;
  const choice = (depth: number): Choice => ({
    isFair: random.below(3) > 0,
    reads: random.below(3) === 0 ? look() : '',
    branches: Array.from({ length: 2 + random.below(2) }, () =>
      depth > 1 && random.below(2) === 0 ? choice(depth - 1) : look() + (random.below(4) === 0 ? '!' : ''),
    ),
  });
  const workers = [[['xS']], [['xS'], ['xT']], [['xS'], ['yT']]][random.below(3)] as Loop[];
  const loops = [...workers, [choice(2 + random.below(2))]];
  expect(await starvedWaysOf(loops), JSON.stringify(loops)).toEqual([]);
});

it.each(seeds)('branches get their turns beside independent workers, with the seed %i', async (seed) => {
  const random = new Random(seed);
  const look = (): string => 'xyz'.charAt(random.below(3)) + (random.below(3) === 0 ? '' : '!');
  const branches = ['', ...Array.from({ length: 2 + random.below(5) }, look)];
  const loops = [[{ branches, isFair: random.below(2) === 0 }], ['xS'], ['yT'], ['zU']];
  expect(await starvedWaysOf(loops), JSON.stringify(loops)).toEqual([]);
});
