import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { checkModel, reportToJson } from '../../../checker/index.ts';
import type { CheckOptions, CheckReport, PreparedModel } from '../../../checker/index.ts';
import { parallelSearch } from '../../../checker/parallel/index.ts';
import type { GraphMonitor, Snapshot, Spill } from '../../../checker/search/index.ts';
import { TemporalCheck } from '../../../checker/temporal-check.ts';
import { stopTheClock } from '../../waiting.ts';
import { expectReplay, prepared } from '../reduction/compare.ts';
import { compareEarlyChecks } from './early-checks.ts';

/** The producer runs away, and the consumer may never catch up. It ignores a backlog of one. */
const backlog = String.raw`---- MODULE Spec ----
EXTENDS Naturals, TLC
CONSTANT Most
VARIABLES made, used
vars == <<made, used>>
Make == made < Most /\ made' = made + 1 /\ UNCHANGED used
Use == made > used + 1 /\ used' = made /\ UNCHANGED made
Lazy == made = 0 /\ used = 0 /\ [][Make \/ Use]_vars /\ WF_vars(Use)
Eager == Lazy /\ WF_vars(Make)
Drains == made = 1 ~> used > 0
DrainsLate == made = 90 ~> used >= 90
Fails == <>(1 \div (made - 1) = 7)
Never == ~<>(made = 2)
Neither == ~(<><<made' < made>>_made \/ <>(made = 2))
Small == made < 40
Medium == made < 150
Grows == \A n \in 1..200 : made = 1 + (n % 9) ~> used >= n % 9
Sets == TLCSet(1, made)
Gets == <>(made >= 0 /\ TLCGet("distinct") > 1000)
====`;

const backlogOf = (most: number, rest: string): PreparedModel =>
  prepared({ spec: backlog, config: `CONSTANT Most = ${most} CHECK_DEADLOCK FALSE SPECIFICATION ${rest}` });

async function check(model: PreparedModel, options: CheckOptions = {}): Promise<CheckReport> {
  return (await checkModel(model, options)).report;
}

const endedEarly = 'The search ended at this violation, so not all states were explored';

afterEach(() => {
  vi.restoreAllMocks();
});

describe('liveness during the search', () => {
  it.each([1, 2])('a violation ends a search of a billion states, with %i workers', async (workers) => {
    const model = backlogOf(50_000, 'Lazy PROPERTY Drains');
    const report = await check(model, { workers });
    expect(report).toMatchObject({ result: 'property', violated: 'Drains', notes: [endedEarly] });
    expectReplay(model, report);
  });

  it('a small search reports complete counts', async () => {
    const report = await check(backlogOf(100, 'Lazy PROPERTY Drains'));
    expect(report).toMatchObject({ result: 'property', distinct: 5051, notes: [] });
  });

  it('later checks find a violation that the first cannot see', async () => {
    const report = await check(backlogOf(300, 'Lazy PROPERTY DrainsLate'), { firstLivenessCheck: 100 });
    expect(report).toMatchObject({ result: 'property', notes: [endedEarly] });
  });

  it.each(['breadth-first', 'depth-first'] as const)(
    'an unexpanded state is not the end of a behaviour: %s',
    async (order) => {
      const report = await check(backlogOf(60, 'Eager PROPERTY Drains'), { firstLivenessCheck: 1, order });
      expect(report).toMatchObject({ result: 'ok', distinct: 1831, notes: [] });
    },
  );

  it.each(['', 'INVARIANT Small'])(
    'the report is the same if the search runs ahead of the checks: %s',
    async (rest) => {
      const model = backlogOf(60, `Lazy PROPERTY Drains ${rest}`);
      const json = async (): Promise<unknown> => ({
        ...reportToJson(await check(model, { firstLivenessCheck: 1 })),
        seconds: 0,
      });
      const prompt = await json();
      expect(prompt).toMatchObject({ violated: 'Drains', notes: [endedEarly] });
      vi.spyOn(TemporalCheck.prototype, 'advance').mockReturnValue(false);
      expect(await json()).toEqual(prompt);
    },
  );

  it('the search waits for a check that it has left far behind', async () => {
    const { advance } = TemporalCheck.prototype;
    let reached = 0;
    vi.spyOn(TemporalCheck.prototype, 'advance').mockImplementation(function (
      this: TemporalCheck,
      generated,
      collecting,
    ) {
      reached = generated;
      return advance.call(this, generated, collecting);
    });
    // Each instance of the property has its own product, so the checks soon use up their ration.
    const report = await check(backlogOf(400, 'Lazy PROPERTY Grows Drains'), { firstLivenessCheck: 1000 });
    expect(reached / report.generated).toBeGreaterThan(10);
    expect(reached / report.generated).toBeLessThan(21);
  });

  it.each([
    [1, 1000, 'invariant'],
    [2, 1000, 'invariant'],
    [1, 10, 'property'],
  ])(
    'only a deep violation of an invariant is hidden by an early check: %i workers, first size %i',
    async (workers, firstLivenessCheck, result) => {
      const model = backlogOf(400, 'Lazy PROPERTY Drains INVARIANT Medium');
      expect((await check(model, { firstLivenessCheck, workers })).result).toBe(result);
    },
  );

  it('a formula that fails is reported at the end', async () => {
    const report = await check(backlogOf(60, 'Eager PROPERTY Fails'), { firstLivenessCheck: 1 });
    expect(report).toMatchObject({ result: 'error', distinct: 1831 });
  });

  it('a step that fails beyond the last expanded state is an error of a property that asks for its fairness', async () => {
    const spec = String.raw`---- MODULE Spec ----
      EXTENDS Naturals
      (* --fair algorithm Spec { variables n = 2; { count: while (TRUE) { n := n - 1 + 0 * (1 \div n) } } } *)
      ====`;
    const report = await check(prepared({ spec, config: 'PROPERTY Spec' }), { maximumDepth: 3 });
    expect(report.result).toBe('error');
  });

  it.each([
    ['the caller keeps the graph', '', { keepGraph: true }],
    ['the spec sets registers', 'INVARIANT Sets', {}],
    ['the spec reads figures of the search', 'PROPERTY Gets', {}],
  ])('there is no early check if %s', async (_, rest, options) => {
    const model = backlogOf(60, `Lazy PROPERTY Drains ${rest}`);
    const report = await check(model, { firstLivenessCheck: 1, ...options });
    expect(report).toMatchObject({ result: 'property', distinct: 1831 });
  });

  it('a search that ends at a violation is not saved', async () => {
    const save = vi.fn(() => Promise.resolve());
    await check(backlogOf(50_000, 'Lazy PROPERTY Drains'), {
      firstLivenessCheck: 1,
      checkpoint: { save, resumed: undefined },
    });
    expect(save).not.toHaveBeenCalled();
  });

  it('the report says how many states were checked before the memory ran out', async () => {
    stopTheClock();
    const spill: Spill = {
      store: { write: () => 0, take: () => new Uint8Array() },
      memoryIsShort: () => false,
      shortage: (visitedBytes, growthBytes) =>
        visitedBytes === undefined && growthBytes > 10_000 ? 'It is full.' : undefined,
    };
    const report = await check(backlogOf(60, 'Eager PROPERTY Drains'), { firstLivenessCheck: 1, spill });
    expect(report).toMatchObject({
      result: 'incomplete',
      ranOutOfRoom: true,
      checked: { skippedProperties: ['Drains'] },
    });
    expect(report.notes).toEqual([
      expect.stringMatching(/only on the behaviours within the first \d{3} expanded states$/),
    ]);
  });

  it('each snapshot of several threads extends the one before', async () => {
    const { model, recipe } = backlogOf(150, 'Eager PROPERTY Drains');
    const snapshots: Snapshot[] = [];
    const monitor: GraphMonitor = {
      get nextSize() {
        return 2 * (snapshots.at(-1)?.statistics.generated ?? 1);
      },
      hasFound: false,
      add: (snapshot) => snapshots.push(snapshot),
      advance: () => false,
    };
    const { graph } = await parallelSearch(
      model,
      recipe,
      { workers: 2, waitsForAll: true, recordGraph: true, monitor },
      { now: () => performance.now(), pause: () => sleep(1) },
    );
    expect(snapshots.length).toBeGreaterThan(2);
    expect(graph?.stateCount).toBe(11_326);
    for (const part of [...snapshots.map((snapshot) => snapshot.graph), graph as Snapshot['graph']]) {
      const textOf = (id: number): string => model.valuesOf(part.stateAt(id)).join();
      const wrong = [...(part.expanded as Uint8Array).keys()].filter((id) => {
        const successors: string[] = [];
        if (part.expanded?.[id] === 1)
          model.successors(part.stateAt(id), (next) => successors.push(model.valuesOf(next).join()));
        const first = part.firstEdge[id] as number;
        const targets = Array.from(
          part.edgeTargets.subarray(first, first + (part.edgeCount[id] as number)),
          textOf,
        );
        return (
          targets.join(' ') !== successors.join(' ') ||
          model.valuesOf(graph?.stateAt(id) ?? []).join() !== textOf(id)
        );
      });
      expect(wrong).toEqual([]);
    }
  });

  it('random specs get the verdicts of a check at the end', async () => {
    const sightings: string[] = [];
    for (let seed = 0; seed < 16; seed += 1) sightings.push(...(await compareEarlyChecks(seed)));
    expect(sightings).toEqual(expect.arrayContaining(['holds', 'early', 'at a stop', 'resumed']));
  });
});

describe('a safety property in another form', () => {
  it.each(['Never', 'Neither'])('gets a finite counterexample that replays: %s', async (name) => {
    const model = backlogOf(5, `Eager PROPERTY ${name}`);
    const report = await check(model);
    expect(report).toMatchObject({ result: 'property', path: { end: undefined, steps: { length: 2 } } });
    expectReplay(model, report);
  });
});

describe('a cycle of merged states in a partial graph', () => {
  const token = String.raw`---- MODULE Spec ----
EXTENDS Naturals, TLC
CONSTANT Ids
VARIABLES holder, isHeld, count
vars == <<holder, isHeld, count>>
Pass == isHeld' = ~isHeld /\ count' = count /\ IF isHeld THEN holder' \in Ids \ {holder} ELSE holder' = holder
Count == count < 400 /\ count' = count + 1 /\ UNCHANGED <<holder, isHeld>>
Spec == holder \in Ids /\ isHeld = FALSE /\ count = 0 /\ [][Pass \/ Count]_vars /\ WF_vars(Pass)
Counts == <>(count > 0)
Visits == \A id \in Ids : []<>(holder = id)
Symmetry == Permutations(Ids)
====`;
  const tokenOf = (property: string): PreparedModel =>
    prepared({
      spec: token,
      config: `SPECIFICATION Spec CONSTANT Ids = {a, b} SYMMETRY Symmetry PROPERTY ${property}`,
    });

  it('is unrolled into a behaviour of the spec', async () => {
    const model = tokenOf('Counts');
    const report = await check(model, { firstLivenessCheck: 1 });
    expect(report).toMatchObject({ result: 'property', notes: [endedEarly], path: { steps: { length: 3 } } });
    expectReplay(model, report);
  });

  it('is not reported if no behaviour matches it', async () => {
    const report = await check(tokenOf('Visits'), { firstLivenessCheck: 1, maximumDepth: 200 });
    expect(report).toMatchObject({ result: 'incomplete', checked: { skippedProperties: ['Visits'] } });
    expect(report.notes.at(-1)).toMatch(
      /no behaviour was found to match it. Check liveness without SYMMETRY$/,
    );
  });
});
