/** An instance that passes an expression, as in `instance A(NewTimer)`, gives each of its processes a resource of its own. */
import { describe, expect, it } from 'vitest';
import { notesOf, reportOf, withSettings } from './specs.ts';

const tla = String.raw;

/** Two ways to start two processes of the archetype A, each with its own argument. */
const forms = {
  'two instances': (first: string, second: string, mappings: string): string =>
    `fair process (P = 1) == instance A(${first}) ${mappings};
     fair process (Q = 2) == instance A(${second}) ${mappings};`,
  'a set of processes': (first: string, second: string, mappings: string): string =>
    tla`fair process (P \in 1..2) == instance A(IF self = 1 THEN ${first} ELSE ${second}) ${mappings};`,
};

describe.each(Object.entries(forms))('with %s', (_, instances) => {
  /** The counts of notes if only the first process gets `suspect`, only the second, or neither. */
  async function countsOf(
    kind: Parameters<typeof notesOf>[0],
    archetype: string,
    [suspect, harmless]: readonly [string, string],
    mappings: string,
  ): Promise<readonly number[]> {
    const counts: number[] = [];
    for (const [first, second] of [
      [suspect, harmless],
      [harmless, suspect],
      [harmless, harmless],
    ] as const) {
      const algorithm = `${archetype} ${instances(first, second, mappings)}`;
      counts.push((await notesOf(kind, { algorithm, options: await withSettings('{}') })).length);
    }
    return counts;
  }

  const writer = 'archetype A(ref files[_]) { a: files["conf"] := "new" }';

  it('an initial file of any process is doubted', async () => {
    const seeded = tla`[path \in {"conf"} |-> [exists |-> TRUE, content |-> "old"]]`;
    expect(
      await countsOf('initial-file', writer, [seeded, 'NewFiles({"conf"})'], 'mapping @1[_] via FileSystem'),
    ).toEqual([1, 1, 0]);
  });

  it('an invalid path of any process is doubted', async () => {
    const values = ['NewFiles({"conf", "../up"})', 'NewFiles({"conf"})'] as const;
    expect(await countsOf('file-path', writer, values, 'mapping @1[_] via FileSystem')).toEqual([1, 1, 0]);
  });

  it('the listed errors of any process are doubted', async () => {
    const payer = `archetype A(ref work) variables result, status = "open"; {
      a: work := 1;
      b: result := work;
      if (result.ok) { status := "paid" } else if (result.error = "declined") { status := "refused" } }`;
    const values = ['NewTask({Ok(1), Failed("declined")})', 'NewTask({Ok(1)})'] as const;
    expect(await countsOf('task-error', payer, values, 'mapping @1 via Task')).toEqual([1, 1, 0]);
  });

  it('the outputs of the two processes have no order', async () => {
    const algorithm = `archetype A(ref out, ref turn) { a: await turn = self; out := self; turn := turn + 1 }
      variables next = 1;
      ${instances('<<>>', '<<>>', 'mapping @1 via OutputChannel').replaceAll(') mapping', ', ref next) mapping')}`;
    const notesOn = (claim: string): Promise<readonly string[]> =>
      notesOf('output-order', { algorithm, units: `Claim == ${claim}`, config: 'INVARIANT Claim' });
    expect(await notesOn('Len(out[2]) <= Len(out[1])')).toEqual([expect.stringContaining('Claim fails')]);
    expect(await notesOn(tla`\A id \in 1..2 : out[id] \in {<<>>, <<id>>}`)).toEqual([]);
  });
});

describe.each([
  ['ref shared', '0'],
  ['0', 'ref shared'],
])('instances that pass %s and %s to one parameter', (first, second) => {
  const algorithm = `archetype A(ref total, step) { a: total := total + step }
    variables shared = 0;
    fair process (P = 1) == instance A(${first}, 1) mapping @1 via Persistent;
    fair process (Q = 2) == instance A(${second}, 10) mapping @1 via Persistent;`;

  it('are checked with settings', async () => {
    const report = await reportOf({ algorithm, options: await withSettings('{}') });
    expect(report).toMatchObject({ result: 'ok', distinct: 4 });
  });

  it('are checked with restarts', async () => {
    const report = await reportOf({ algorithm, options: { restarts: 1 } });
    expect(report.result).toBe('ok');
  });
});

it('what one step writes to the output of its process arrives together', async () => {
  const algorithm = tla`archetype A(ref out) { a: out := "header"; out := "body" }
    process (P \in 1..2) == instance A(<<>>) mapping @1 via OutputChannel;`;
  const units = tla`Whole == \A id \in 1..2 : out[id] \in {<<>>, <<"header", "body">>}`;
  expect(await notesOf('output-order', { algorithm, units, config: 'INVARIANT Whole' })).toEqual([]);
});

describe('a global variable that an instance passes by value', () => {
  const booting = (code: string, mapping: string): string =>
    `archetype ABoot(ref disk, last) { boot: ${code} }
     variables epoch = 0;
     process (Boot = 1) == instance ABoot(ref epoch, epoch) ${mapping};`;
  const notesWithSettings = async (algorithm: string, restarts?: number): Promise<readonly string[]> =>
    notesOf('late-start', {
      algorithm,
      options: { ...(await withSettings('{}')), ...(restarts && { restarts }) },
    });
  const stored = booting('disk := last + 1', 'mapping epoch via Persistent');
  const named = expect.stringContaining('Boot is passed the value that epoch has then');

  it('is doubted with settings if a restart finds it changed, and named without', async () => {
    expect(await notesWithSettings(stored, 1)).toEqual([named]);
    expect(await notesOf('host', { algorithm: stored, options: { restarts: 1 } })).toContainEqual(named);
  });

  it.each([
    ['DOMAIN table', 'mapping table[_] via Persistent', 0],
    ['table[self]', 'mapping table[_] via Persistent', 1],
    ['table[self]', '', 0],
    ['table[3 - self]', '', 1],
  ])('is judged by the part in %s %s', async (argument, mapping, count) => {
    const algorithm = tla`archetype A(ref own[_], first) { a: own[self] := 1 }
      variables table = [id \in 1..2 |-> 0];
      process (P \in 1..2) == instance A(ref table[_], ${argument}) ${mapping};`;
    expect(await notesWithSettings(algorithm, 1)).toHaveLength(count);
  });

  it('needs no note without restarts, if a crash resets it, or if nothing changes it', async () => {
    expect(await notesWithSettings(stored)).toEqual([]);
    expect(await notesWithSettings(booting('disk := last + 1', ''), 1)).toEqual([]);
    expect(await notesWithSettings(booting('assert disk = last', 'mapping epoch via Persistent'), 1)).toEqual(
      [],
    );
  });
});

it('outputs that no claim reads do not keep the search of orders from its end', async () => {
  const algorithm = tla`archetype A(ref log, ref lines, ref turn) {
      a: await turn = self; log := self; if (self <= 2) { lines := self }; turn := turn + 1 }
    variables all = <<>>, next = 1;
    process (P \in 1..20) == instance A(<<>>, ref all, ref next) mapping @1 via OutputChannel mapping @2 via OutputChannel;`;
  const options = { invariants: ['Len(all) = 2 => all[1] # all[2]'] };
  expect(await notesOf('output-order', { algorithm, options })).toEqual([]);
});
