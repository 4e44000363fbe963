/** A `migrate` moves a process whose task is under way, and leaves the list of tasks as it is. */
import { describe, expect, it } from 'vitest';
import * as rt from '../../../runtime/index.ts';
import { loadCompiled } from '../../specs/compiled-spec.ts';
import { outputTo, settle, testNode } from './fixtures.ts';
import type { Factory } from './fixtures.ts';

const tla = String.raw;
const succeeded = { ok: true, value: 7 };
const interrupted = { ok: false, error: 'interrupted' };

type Move = (stored: rt.StoredState) => rt.StoredState;

const moveTo =
  (label: string): Move =>
  (stored) => ({ ...stored, label, calls: [] });

/** @param declarations The archetype `A`, and the instance lines that map its tasks. */
async function compiled(declarations: string): Promise<Factory> {
  const text = tla`---- MODULE moves ----
    EXTENDS Resources
    (* --mpcal moves {
      procedure Use(ref job, ref results) { open: job := 1; shut: results := job; return; }
      ${declarations}
    } *)
    ====`;
  return ((await loadCompiled('moves', text)) as { newA: Factory }).newA;
}

function withOneTask(body: string): string {
  return `archetype A(ref work, ref out) { ${body} }
    process (P = 1) == instance A(NewTask({Ok(7)}), <<>>) mapping @1 via Task mapping @2 via OutputChannel;`;
}

/** Crashes the archetype while its first call runs, and resumes it through `migrate`. */
async function deployed(
  declarations: string,
  migrate: Move,
  paramsWith = (work: () => rt.Resource): object => ({ work: work() }),
): Promise<{ readonly results: rt.Plain[]; readonly warnings: string[] }> {
  const factory = await compiled(declarations);
  const results: rt.Plain[] = [];
  const storage = rt.newMemoryStorage();
  const endless = paramsWith(() => rt.newTask(() => new Promise<never>(() => undefined)));
  const first = await testNode({ storage });
  void first.run(factory, { durable: true, params: { ...endless, out: outputTo(results) } });
  await settle();
  const second = await testNode({ storage: storage.crash() });
  const params = { ...paramsWith(() => rt.newTask(() => 7)), out: outputTo(results) };
  void second.run(factory, { durable: { version: 2, migrate }, params });
  await settle();
  return { results, warnings: second.warnings.map(({ message }) => message) };
}

describe('a task whose result no step can read after migrate', () => {
  it.each([
    ['back to its start', 'a: work := 1; b: out := work', 'a'],
    ['forward to a later start', 'a: work := 1; b: out := work; c: skip; d: work := 2; e: out := work', 'c'],
    ['out of the procedure that reads it', 'a: call Use(ref work, ref out)', 'a'],
  ])('starts again if the process has moved %s', async (_, body, label) => {
    expect(await deployed(withOneTask(body), moveTo(label))).toEqual({ results: [succeeded], warnings: [] });
  });

  it('starts again in a map', async () => {
    const declarations = tla`archetype A(ref work[_], ref out) { a: work["x"] := 1; b: out := work["x"] }
      variables tasks = [key \in {"x"} |-> NewTask({Ok(7)})];
      process (P = 1) == instance A(ref tasks[_], <<>>) mapping tasks[_] via Task mapping @2 via OutputChannel;`;
    const { results } = await deployed(declarations, moveTo('a'), (work) => ({
      work: rt.newIncrementalMap(work),
    }));
    expect(results).toEqual([succeeded]);
  });

  it('starts again in an instance', async () => {
    const factory = await compiled(withOneTask('a: work := 1; b: out := work'));
    const results: rt.Plain[] = [];
    const storage = rt.newMemoryStorage();
    const first = await testNode({ storage });
    const before = await first.instances('a', factory, {
      params: () => ({ work: rt.newTask(() => new Promise<never>(() => undefined)), out: outputTo(results) }),
    });
    await before.start(1);
    await settle();
    const second = await testNode({ storage: storage.crash() });
    const after = await second.instances('a', factory, {
      params: () => ({ work: rt.newTask(() => 7), out: outputTo(results) }),
      version: 2,
      migrate: moveTo('a'),
    });
    await after.wait(1);
    await settle();
    expect(results).toEqual([succeeded]);
  });
});

describe('a task stays interrupted after migrate', () => {
  it.each([
    ['a later label reads it', 'a: work := 1; b: out := work; c: skip; d: out := work'],
    ['a procedure reads it', 'a: work := 1; b: out := work; c: call Take(ref work, ref out)'],
    ["a procedure's initial value reads it", 'a: work := 1; b: out := work; c: call Peek(ref work, ref out)'],
  ])('if %s', async (_, body) => {
    const procedures = `procedure Take(ref job, ref results) { take: results := job; return; }
      procedure Peek(ref job, ref results) variables got = job; { peek: results := got; return; }`;
    const declarations = `${procedures} ${withOneTask(body)}`;
    expect(await deployed(declarations, moveTo('c'))).toEqual({ results: [interrupted], warnings: [] });
  });

  it('if another parameter reads the same task', async () => {
    const declarations = `archetype A(ref other, ref work, ref out) { a: work := 1; b: await FALSE; c: out := other }
      variables task = NewTask({Ok(7)});
      process (P = 1) == instance A(ref task, ref task, <<>>) mapping task via Task mapping @3 via OutputChannel;`;
    const { results } = await deployed(declarations, moveTo('c'), (create) => {
      const work = create();
      return { other: work, work };
    });
    expect(results).toEqual([interrupted]);
  });

  it('if the process has not moved, so a blocked start stays blocked', async () => {
    const body = 'a: while (TRUE) { work := 1; out := "started" }';
    expect((await deployed(withOneTask(body), (stored) => stored)).results).toEqual(['started']);
  });

  it('inside a procedure that has the task, and the node names the step that cannot start it', async () => {
    const migrate: Move = (stored) => ({
      ...stored,
      calls: stored.calls.map((call) => ({ ...call, label: 'open' })),
    });
    const { warnings } = await deployed(withOneTask('a: call Use(ref work, ref out)'), migrate);
    expect(warnings).toEqual([
      expect.stringMatching(
        /Use\.open \(moves\.tla:4\) cannot write job.*task work is unread\n.*drop the task/,
      ),
    ]);
  });
});
