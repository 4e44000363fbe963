import { describe, expect, it } from 'vitest';
import { notesOf, reportOf, withSettings } from './specs.ts';
import type { Case } from './specs.ts';

const tla = String.raw;

const seats = (initial: string, macro: string): string => tla`
  mapping macro Add { read { yield $variable } write { yield $variable + $value } }
  archetype A(ref taken) { a: if (taken < 1) { taken := 1 } }
  variables seats = ${initial};
  process (P \in 1..2) == instance A(ref seats) mapping seats via ${macro};`;

it('a claimed CRDT is doubted, and a built-in one is not', async () => {
  const claimed = await withSettings('macros: { Add: { via: Crdt, type: counter } }');
  expect(await notesOf('claim', { algorithm: seats('0', 'Add'), options: claimed })).toEqual([
    expect.stringContaining('the spec lets seats start empty'),
  ]);
  const options = await withSettings('{}');
  expect(await notesOf('claim', { algorithm: seats('NewGrowOnlyCounter', 'Crdt'), options })).toEqual([]);
});

const keeps = 'Out_Restart(lines_, crash) == {lines_}';
const loses = `${keeps}\nOut_Unsent(lines_, line) == lines_`;

it.each([
  ['without M_Unsent', keeps, '{}', ['does not let a crash lose the latest writes to lines']],
  ['with M_Unsent', loses, '{}', []],
  ['of two processes on one node', loses, '{ both: { processes: [P] } }', ['each process has its own queue']],
])('a claimed output %s gets these doubts about its crashes', async (_name, units, nodes, doubts) => {
  const algorithm = `
    mapping macro Out { read { assert FALSE; } write { yield Append($variable, $value) } }
    archetype A(ref out) { a: out := self }
    variables lines = <<>>;
    process (P \\in 1..2) == instance A(ref lines) mapping lines via Out;`;
  const settings = await withSettings(`{ macros: { Out: OutputChannel }, nodes: ${nodes} }`);
  expect(await notesOf('claim', { algorithm, units, options: { ...settings, restarts: 1 } })).toEqual(
    doubts.map((text) => expect.stringContaining(text)),
  );
});

it('a claimed output has no doubt if each process of a node writes its own element', async () => {
  const algorithm = tla`
    mapping macro Out { read { assert FALSE; } write { yield Append($variable, $value) } }
    archetype A(ref out[_]) { a: out[self] := 1 }
    variables lines = [id \in 1..2 |-> <<>>];
    process (P \in 1..2) == instance A(ref lines[_]) mapping lines[_] via Out;`;
  const settings = await withSettings(
    '{ macros: { Out: OutputChannel }, nodes: { both: { processes: [P] } } }',
  );
  expect(await notesOf('claim', { algorithm, units: loses, options: { ...settings, restarts: 1 } })).toEqual(
    [],
  );
});

it.each([
  ['reads', 'assert files["config"] = "default"', 1],
  ['only writes', 'files["config"] := "mine"', 0],
])(
  'the files of a claimed file system are named if a step needs them: one that %s',
  async (_name, step, count) => {
    const algorithm = tla`
    archetype A(ref files[_]) { a: ${step} }
    variables disk = [path \in {"config"} |-> "default"];
    process (P = 1) == instance A(ref disk[_]);`;
    const options = await withSettings('macros: { disk: { via: FileSystem, directory: files } }');
    const notes = await notesOf('initial-file', { algorithm, options });
    expect(notes.filter((text) => text.includes('disk has "config" at the start'))).toHaveLength(count);
  },
);

describe('a claim that no rule refutes', () => {
  const passing = (mapping: string): string => tla`
    mapping macro OnePlace { read { await $variable # 0; with (v = $variable) { $variable := 0; yield v } } write { await $variable = 0; yield $value } }
    archetype A(ref box, ref spare) variables got; { put: box := 1; take: got := box }
    variables slot = 0;
    process (P = 1) == instance A(ref slot, 0) ${mapping};`;
  const optionsWith = async (claims: string): Promise<Case['options']> => ({
    ...(await withSettings(`macros: { ${claims} }`)),
    requireCoverage: true,
  });

  it('fails a check that requires coverage, unless it is accepted', async () => {
    const algorithm = passing('mapping slot via OnePlace');
    const options = await optionsWith('OnePlace: Channel');
    const { result, message } = await reportOf({ algorithm, options });
    expect(result).toBe('incomplete');
    expect(message).toContain('claims built-in resources for OnePlace (Channel)');
    const accepted = await reportOf({ algorithm, options: { ...options, accept: ['untested-claim'] } });
    expect(accepted.result).toBe('ok');
  });

  it('is no doubt for a plain variable that is stored, or for one that no step touches', async () => {
    const options = await optionsWith('slot: Persistent, A.spare: Timer');
    expect(await notesOf('untested-claim', { algorithm: passing(''), options })).toEqual([]);
    expect(await notesOf('host', { algorithm: passing(''), options })).toContainEqual(
      expect.stringContaining('slot (Persistent) and A.spare (Timer). Each is a plain variable'),
    );
  });

  it('is a doubt for a plain variable that stands for an output, which may lose its last values', async () => {
    const algorithm = `archetype A(ref out) { a: out := 1 }
      variables shown = 0;
      process (P = 1) == instance A(ref shown);`;
    const options = await withSettings('macros: { shown: OutputChannel }');
    expect(await notesOf('untested-claim', { algorithm, options })).toEqual([
      expect.stringContaining('shown (OutputChannel)'),
    ]);
  });
});

describe('a claimed mailbox', () => {
  const oldest =
    'await $variable # <<>>; with (m = Head($variable)) { $variable := Tail($variable); yield m }';
  const any = tla`with (i \in DOMAIN $variable, m = $variable[i]) { $variable := SelectSeq($variable, LAMBDA n : n # m); yield m }`;
  const append = 'yield Append($variable, $value)';
  const link = (read: string, write = append): string =>
    `mapping macro Link { read { ${read} } write { ${write} } }`;
  const reordered = [
    expect.stringContaining('network delivers the messages of different senders in the order'),
  ];

  /** Process 1 serves the others. */
  const clients = (ids: string, request: string, macro = link(oldest)): string => tla`${macro}
    archetype Server(ref net[_]) { serve: while (TRUE) with (from = net[self]) { net[from] := 0 } }
    archetype Client(ref net[_], ref flag) variables m; { ask: ${request}; wait: m := net[self] }
    variables network = [id \in 1..3 |-> <<>>], isSet = FALSE;
    process (S = 1) == instance Server(ref network[_]) mapping @1[_] via Link;
    process (C \in ${ids}) == instance Client(ref network[_], ref isSet) mapping @1[_] via Link;`;

  const claimsOf = async (algorithm: string, claim = 'TcpMailbox'): Promise<readonly string[]> =>
    notesOf('claim', { algorithm, options: await withSettings(`macros: { Link: ${claim} }`) });

  it('is doubted if one queue hides a message that overtakes another', async () => {
    const store = (macro: string, network: string): string => tla`
      archetype Store(ref net[_]) variables m; { first: m := net[self]; assert m = "put"; second: m := net[self] }
      archetype Writer(ref net[_]) { put: net[1] := "put"; tell: net[3] := "go" }
      archetype Reader(ref net[_]) variables m; { get: m := net[self]; net[1] := "get" }
      variables network = ${network};
      process (S = 1) == instance Store(ref network[_]) mapping @1[_] via ${macro};
      process (W = 2) == instance Writer(ref network[_]) mapping @1[_] via ${macro};
      process (R = 3) == instance Reader(ref network[_]) mapping @1[_] via ${macro};`;
    const real = await reportOf({ algorithm: store('TcpMailbox', 'NewMailboxes(1..3)') });
    expect(real.message).toMatch(/assert/i);
    expect(await claimsOf(link(oldest) + store('Link', tla`[id \in 1..3 |-> <<>>]`))).toEqual(reordered);
  });

  it.each([
    ['write to each other', 'net[1] := self; net[5 - self] := 0'],
    ['share a variable', 'net[1] := self; flag := ~flag'],
  ])('is doubted if its clients %s', async (_, request) => {
    expect(await claimsOf(clients('2..3', request))).toEqual(reordered);
    expect(await claimsOf(clients('2..3', request, link(any)))).toEqual([]);
  });

  it('needs no note if the clients know only their server, or if there is one client', async () => {
    expect(await claimsOf(clients('2..3', 'net[1] := self'))).toEqual([]);
    expect(await claimsOf(clients('{2}', 'net[self - 1] := self; flag := ~flag'))).toEqual([]);
  });

  it('is doubted if it is relaxed, and its macro loses nothing', async () => {
    expect(await claimsOf(clients('{2}', 'net[1] := self'), 'RelaxedMailbox')).toEqual([
      expect.stringContaining('network loses no message'),
    ]);
    const lossy = link(oldest, `either { ${append} } or { yield $variable }`);
    expect(await claimsOf(clients('{2}', 'net[1] := self', lossy), 'RelaxedMailbox')).toEqual([]);
  });
});

describe('a claimed resource whose reads depend on the timing', () => {
  const claimsOf = async (claim: string, read: string, environment = ''): Promise<readonly string[]> => {
    const index = /Timer|Channel/.test(claim) ? '' : '[_]';
    const algorithm = tla`mapping macro Own { read { ${read} } write { yield $value } }
      archetype A(ref source${index}) variables seen; { a: seen := source${index.replace('_', 'self')} }
      variables v = ${index === '' ? 'FALSE' : '<<FALSE>>'};
      process (P = 1) == instance A(ref v${index}) mapping v${index} via Own; ${environment}`;
    return notesOf('claim', { algorithm, options: await withSettings(`macros: { Own: ${claim} }`) });
  };

  it.each(['FailureDetector', 'MailboxLength', 'IntervalChannel', 'Timer', 'ElectionTimer'])(
    'is doubted unless its macro makes a choice: %s',
    async (claim) => {
      expect(await claimsOf(claim, 'yield $variable')).toEqual([
        expect.stringContaining(`a read of v has only one possible value. A real ${claim} `),
      ]);
      expect(await claimsOf(claim, 'either { yield $variable } or { yield TRUE }')).toEqual([]);
    },
  );

  it('may be a timer that the environment lets expire, but no detector that it sets after a crash', async () => {
    expect(await claimsOf('Timer', 'yield $variable', 'process (E = 2) { e: v := TRUE }')).toEqual([]);
    const crasher = 'process (E = 2) { e: v[1] := TRUE }';
    expect(await claimsOf('FailureDetector', 'yield $variable', crasher)).toHaveLength(1);
  });
});
