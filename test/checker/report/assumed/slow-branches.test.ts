/** Fairness forces a branch if the other choices change nothing. A program gives a slow one its turn only with `@fair`. */
import { describe, expect, it } from 'vitest';
import { reportOf, withSettings } from './specs.ts';
import type { Case } from './specs.ts';

const tla = String.raw;

const writing = 'either { goto poll } or { r["a"] := "text" }';

function poller(body: string, macro = 'FileSystem', property = 'Termination'): Case {
  return {
    algorithm: tla`mapping macro Remote { read { yield $variable } write { yield $value } }
      archetype A(ref r[_], ref flag) variables n = 0; { poll: ${body} }
      variables files = NewFiles({"a"}), seen = TRUE;
      fair process (P = 1) == instance A(ref files[_], ref seen) mapping @1[_] via ${macro};`,
    options: { properties: [property] },
  };
}

async function kindsOf(given: Case, settings?: string): Promise<readonly string[]> {
  const options = { ...given.options, ...(settings !== undefined && (await withSettings(settings))) };
  const { result, noteDetails } = await reportOf({ ...given, options });
  expect(result).toBe('ok');
  return noteDetails.filter(({ text }) => text.includes('If that resource is slow')).map(({ kind }) => kind);
}

describe('a property that needs a slow branch', () => {
  it('is doubted, until its either is fair', async () => {
    const { noteDetails } = await reportOf(poller(writing));
    expect(noteDetails.find(({ kind }) => kind === 'slow-branch')?.text ?? 'no doubt').toMatch(
      /^Assumed: a choice that uses r in A\.poll \(Spec\.tla:5:\d+\) gets its turn\..* `\\\* @fair`/u,
    );
    expect(await kindsOf(poller(`(* @fair *) ${writing}`))).toEqual([]);
  });

  it.each([
    'either { flag := TRUE; goto poll } or { r["a"] := "text" }',
    'either { await n = 0 } or { n := 1 }; if (n = 0) { goto poll } else { r["a"] := "text" }',
    tla`with (one \in {0, 1}) { if (one = 0) { goto poll } else { r["a"] := "text" } }`,
  ])('is doubted in `%s`', async (body) => {
    expect(await kindsOf(poller(body))).toEqual(['slow-branch']);
  });

  it('is doubted in a procedure with several callers', async () => {
    const given = poller('call Save(ref r[_]); again: call Save(ref r[_]);');
    const save = 'procedure Save(ref f[_]) { save: either { goto save } or { f["a"] := "x"; return } }';
    expect(await kindsOf({ ...given, algorithm: `${save} ${given.algorithm}` })).toEqual(['slow-branch']);
  });

  it('is doubted untested if the fairness is not that of whole steps', async () => {
    const units = tla`Own == Init /\ [][Next]_vars /\ WF_pc(P)`;
    const { notes } = await reportOf({ ...poller(writing), units, config: 'SPECIFICATION Own' });
    expect(notes.join()).toContain('The check could not test whether a property depends on that');
  });

  it('is doubted under a VIEW', async () => {
    const given = { ...poller(writing), units: 'Shown == <<pc, files>>', config: 'VIEW Shown' };
    expect(await kindsOf(given)).toEqual(['slow-branch']);
  });

  it("is named for a macro of the user's own, and doubted once a module binds it", async () => {
    expect(await kindsOf(poller(writing, 'Remote'))).toEqual(['host']);
    expect(await kindsOf(poller(writing, 'Remote'), 'module: ./host.js')).toEqual(['slow-branch']);
  });

  it('is only named for a mailbox, although a module could replace that', async () => {
    const { algorithm, options } = poller(
      'r[1] := 0; take: either { goto take } or { n := r[1] }',
      'TcpMailbox',
    );
    const given = { algorithm: algorithm.replace('NewFiles({"a"})', 'NewMailboxes({1})'), options };
    expect(await kindsOf(given, 'module: ./host.js')).toEqual(['host']);
  });

  it('is only named for a timer too', async () => {
    const algorithm = `archetype A(ref timer) { poll: either { goto poll } or { await timer } }
      fair process (P = 1) == instance A(NewTimer) mapping @1 via Timer;`;
    const given = { algorithm, options: { properties: ['Termination'] } };
    expect(await kindsOf(given, 'module: ./host.js')).toEqual(['host']);
  });

  it.each([
    [undefined, ['host']],
    ['{}', []],
    ['module: ./host.js', ['slow-branch']],
  ])('depends on who creates a shared variable. The settings %s give %j', async (settings, kinds) => {
    expect(await kindsOf(poller(writing, 'SharedVariable'), settings)).toEqual(kinds);
  });
});

describe('no note is about', () => {
  it('a property that holds while the process idles', async () => {
    expect(await kindsOf(poller(writing, 'FileSystem', '[]<>(n = 0)'))).toEqual([]);
  });

  it('a choice whose branches all change something', async () => {
    expect(await kindsOf(poller('either { n := 1 } or { r["a"] := "text" }'))).toEqual([]);
  });

  it('a slow branch that is itself the one that changes nothing', async () => {
    const body = 'r["a"] := "x"; wait: either { await r["a"] = "x"; goto wait } or { n := 1 }';
    expect(await kindsOf(poller(body))).toEqual([]);
  });

  it('an unrelated property under a specification with a further conjunct', async () => {
    const given = poller(writing, 'FileSystem', '[]<>(n = 0)');
    expect(
      await kindsOf({ ...given, units: tla`Own == Spec /\ []<>seen`, config: 'SPECIFICATION Own' }),
    ).toEqual([]);
  });

  it('a slow access that comes before the choice', async () => {
    const body = 'r["a"] := "text"; either { goto poll } or { n := 1 }';
    expect(await kindsOf(poller(body))).toEqual([]);
  });
});
