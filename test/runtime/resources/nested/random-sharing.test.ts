/** Random steps use busy variables, and nested archetypes that read the same ones. Each must commit, and be atomic. */
import type * as rt from 'mpcal-ts/runtime';
import { expect, it } from 'vitest';
import { Random } from '../../../../checker/model/index.ts';
import { allTags, copies, raises, reads, setUpSharing } from './sharing.ts';
import type { Access } from './sharing.ts';

/** `make soak ONLY=nested-sharing` runs many more. */
const firstSeed = Number(process.env['SEED'] ?? 0);
const seeds = Array.from({ length: Number(process.env['COUNT'] ?? 20) }, (_, offset) => firstSeed + offset);

const afterFalseBranch: Access = (iface) => iface.choose(0, 2) === 1;

it.each(seeds)(
  'random steps that share variables with nested archetypes commit, with seed %i',
  async (seed) => {
    const { newCounter, newNested, loads, startStep, pass, slowVariable } = setUpSharing();
    const random = new Random(seed);
    const oneOf = <T>(items: readonly T[]): T => items[random.below(items.length)] as T;
    const upTo = <T>(most: number, make: (index: number) => T): T[] =>
      Array.from({ length: 1 + random.below(most) }, (_, index) => make(index));
    const delay = (): number => oneOf([10, 40, 150]);
    const counters = upTo(2, () => newCounter(oneOf([10, 70])));

    const staleCommits: rt.Value[] = [];
    /** Reads a counter in a step with a slow vote. The value must still be current at the commit. */
    const readsSlowly = (counter: rt.LocalSharedVariable): Access => {
      const copy = slowVariable(delay());
      const store = (value: rt.Value): void => void (value === counter.value || staleCommits.push(value));
      return copies(counter, Object.assign(copy, { store }));
    };
    const newReader = (): rt.Resource => {
      const uses = oneOf(counters);
      return newNested({
        milliseconds: delay(),
        uses,
        access: oneOf([reads, reads, readsSlowly])(uses),
        tags: oneOf([['read_req'], ['write_req'], ['precommit_req'], allTags]),
        background: random.below(5) === 0 ? readsSlowly(oneOf(counters)) : undefined,
      });
    };
    const newDeepReader = (): rt.Resource =>
      newNested({ milliseconds: 10, uses: newReader(), tags: ['read_req', 'write_req'] });
    const makers = upTo(2, () => oneOf([newReader, newReader, newReader, newDeepReader]));
    const nested = makers.map((make) => make());
    // Only the archetype that answers a step may read what that step writes. So no answer may wait for a writer.
    const writingStep = makers.includes(newDeepReader) ? undefined : 0;

    const newAccess = (step: number): Access =>
      oneOf([
        () => copies(oneOf(counters), oneOf(nested)),
        () => copies(oneOf(counters), oneOf(nested)),
        () => reads(oneOf(nested)),
        () => reads(oneOf(nested)),
        () => loads(oneOf(counters), delay()),
        () => (step === writingStep ? raises : reads)(oneOf(counters)),
        () => copies(oneOf(counters), slowVariable(delay())),
      ])();
    const runs = upTo(3, (step) =>
      startStep([...oneOf([[], [], [afterFalseBranch]]), ...upTo(4, () => newAccess(step))]),
    );
    const outcomes = (): string[] => runs.map(({ outcome }) => outcome);
    for (let seconds = 0; seconds < 2_400 && outcomes().includes('open'); seconds += 1) await pass(1_000);
    expect({ outcomes: outcomes(), staleCommits }).toEqual({
      outcomes: runs.map(() => 'done'),
      staleCommits: [],
    });
  },
);
