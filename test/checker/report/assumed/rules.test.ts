import { describe, expect, it } from 'vitest';
import { notesOf, withSettings } from './specs.ts';
import type { Case } from './specs.ts';

const tla = String.raw;
const claimingSold = await withSettings('macros: { sold: Replicated }');

describe('two replicated variables', () => {
  const using = (code: string, procedures = '', second = 'mapping sold via Replicated'): Case => ({
    algorithm: `${procedures} archetype A(ref from, ref to) { ${code} } variables stock = 1, sold = 0;
      process (P = 1) == instance A(ref stock, ref sold) mapping stock via Replicated ${second};`,
  });
  const set = 'procedure Set(ref x) { set: x := 1; return; }';
  const move = 'procedure Move(ref x, ref y) { m: y := x; return; }';
  const pass = 'procedure Pass(ref u, ref v) { p: call Move(ref u, ref v); return; }';

  it.each<[string, Case]>([
    ['one after the other', using('a: from := 0; to := 1;')],
    ['in a test and its branch', using('a: if (from > 0) { to := 1 };')],
    ['in one branch and after it', using('a: either { from := 0 } or { skip }; to := 1;')],
    ['inside an expression', using(tla`a: await \E n \in {0, 1} : from = n /\ to = 0;`)],
    ['in a procedure', using('a: call Move(ref from, ref to);', move)],
    [
      'in the second call',
      using('a: call Pass(ref from, ref from); b: call Pass(ref from, ref to);', `${move} ${pass}`),
    ],
    ['by a claim', { ...using('a: to := from;', '', ''), options: claimingSold }],
  ])('are named if a step uses them %s', async (_, given) => {
    expect(await notesOf('two-deciders', given)).toEqual([
      expect.stringMatching(/^Cannot run: .* stock and sold in one step \(Spec.tla:4:\d+\).* Put a label/),
    ]);
  });

  it.each<[string, Case]>([
    ['in two steps', using('a: from := 0; b: to := 1;')],
    ['in two branches', using('a: either { from := from - 1 } or { to := 1 };')],
    ['in two calls of a procedure', using('a: call Set(ref from); b: call Set(ref to);', set)],
    [
      'for both parameters in turn',
      using('a: call Move(ref from, ref from); b: call Move(ref to, ref to);', move),
    ],
    [
      'through a copy in a local',
      {
        algorithm: using(
          'a: call Move(ref from, ref copy); b: call Move(ref copy, ref to);',
          move,
        ).algorithm.replace('ref to) {', 'ref to) variables copy = 0; {'),
      },
    ],
    ['beside a stored one', using('a: to := from;', '', 'mapping sold via Persistent')],
  ])('may be used %s', async (_, given) => {
    expect(await notesOf('two-deciders', given)).toEqual([]);
  });
});

describe('an initial value that reads a variable', () => {
  const reader = (macro: string, writerCode: string): Case => ({
    algorithm: `archetype Writer(ref v) variables own = v; { w: ${writerCode}; }
      archetype Reader(ref v) variables seen = v + 1; { r: skip; } variables version = 0;
      process (W = 1) == instance Writer(ref version) mapping version via ${macro};
      process (R = 2) == instance Reader(ref version) mapping version via ${macro};`,
  });
  const pair = (index: string): Case => ({
    algorithm: tla`archetype A(ref v[_]) variables seen = v[${index}]; { a: v[self] := 1; }
      variables all = [id \in 1..2 |-> 0]; process (P \in 1..2) == instance A(ref all[_]);`,
  });

  it.each(['SharedVariable', 'Persistent'])('is named if another process writes its %s', async (macro) => {
    expect(await notesOf('late-start', reader(macro, 'v := 1'))).toEqual([
      expect.stringMatching(/Reader.seen reads version \(Spec.tla:5:\d+\) before W\(1\) takes a step/),
    ]);
  });

  it.each([
    ['Replicated', '0', 'r', 1, 'may be stale'],
    ['IntervalChannel', 'NewIntervalChannel(1, 0)', 'r', 1, 'fails to start'],
  ])('is named for a %s that no process writes', async (macro, initial, read, count, cause) => {
    const index = read === 'r' ? '' : '[_]';
    const algorithm = tla`archetype A(ref r${index}) variables seen = ${read}; { a: skip; } variables v = ${initial};
      process (P \in 1..${count}) == instance A(ref v${index}) mapping v${index} via ${macro};`;
    expect(await notesOf('late-start', { algorithm })).toEqual([expect.stringContaining(cause)]);
  });

  it('is named for a resource that only a host program can create', async () => {
    const algorithm = tla`archetype A(ref r) variables seen = r; { a: skip; }
      variables v \in {NewIntervalChannel(1, 0), NewIntervalChannel(1, 1)};
      process (P = 1) == instance A(ref v) mapping v via IntervalChannel;`;
    expect(await notesOf('late-start', { algorithm })).toEqual([expect.stringContaining('fails to start')]);
  });

  it("is named behind a macro of the user's if the settings claim a resource that may be empty", async () => {
    const algorithm = `mapping macro Own { read { yield $variable; } write { yield $value; } }
      archetype A(ref r) variables seen = r; { a: skip; } variables v = 0;
      process (P = 1) == instance A(ref v) mapping v via Own;`;
    const queued = { algorithm, options: await withSettings('macros: { Own: InputChannel }') };
    expect(await notesOf('late-start', queued)).toEqual([expect.stringContaining('fails to start')]);
    const options = await withSettings('macros: { Own: SharedVariable }');
    expect(await notesOf('late-start', { algorithm, options })).toEqual([]);
  });

  const viaOwnMacro = (read: string, writerCode: string): Case => {
    const { algorithm } = reader('Own', writerCode);
    return { algorithm: `mapping macro Own { read { ${read} } write { yield $value; } } ${algorithm}` };
  };
  const hosted = async (given: Case): Promise<Case> => ({
    ...given,
    options: await withSettings('module: host.js'),
  });

  it.each([
    ['writes it', 'yield $variable;', 'v := 1'],
    ['changes it by a read', '$variable := $variable + 1; yield $variable;', 'skip'],
  ])("is named behind a macro of the user's if another process %s", async (_, read, writerCode) => {
    const given = viaOwnMacro(read, writerCode);
    const named = expect.stringMatching(/Reader.seen reads version .* before W\(1\) takes a step/);
    expect(await notesOf('late-start', await hosted(given))).toContainEqual(named);
    expect(await notesOf('late-start', given)).toEqual([]);
    expect(await notesOf('scope', given)).toContainEqual(named);
  });

  it.each([
    'await $variable < 9; $variable := $variable + 1; yield 1;',
    tla`with (next \in ($variable + 1)..9) { $variable := next; yield next }`,
  ])("is named behind a macro of the user's whose read waits for a value and takes it: %s", async (read) => {
    const given = viaOwnMacro(read, 'skip');
    expect(await notesOf('late-start', await hosted(given))).toContainEqual(
      expect.stringContaining('A real read may have to wait'),
    );
    expect(await notesOf('late-start', given)).toEqual([]);
  });

  it("needs no note behind a macro of the user's if nothing changes the variable", async () => {
    expect(await notesOf('late-start', await hosted(viaOwnMacro('yield $variable;', 'skip')))).toEqual([]);
  });

  it('is named if a process of the same archetype writes it', async () => {
    expect(await notesOf('late-start', pair('3 - self'))).toHaveLength(1);
  });

  it('needs no note if no other process writes it', async () => {
    expect(await notesOf('late-start', reader('SharedVariable', 'skip'))).toEqual([]);
    expect(await notesOf('late-start', pair('self'))).toEqual([]);
  });
});

describe('a task of several processes', () => {
  const calling = (task: string, durable: readonly string[]): Case => ({
    algorithm: tla`archetype A(ref work) variables result; { a: work := 1; b: result := work; } variables task = NewTask({Ok(1)});
      process (P \in 1..2) == instance A(${task}) mapping @1 via Task;`,
    options: { restarts: 1, durable },
  });

  it('is doubted only if they share it, and resume after a crash', async () => {
    expect(await notesOf('late-start', calling('ref task', ['A']))).toEqual([
      expect.stringContaining('share the task task'),
    ]);
    expect(await notesOf('late-start', calling('ref task', []))).toEqual([]);
    expect(await notesOf('late-start', calling('NewTask({Ok(1)})', ['A']))).toEqual([]);
  });
});

describe('the majority of a replicated variable', () => {
  const replicas = (fair: number, unfair: number, property = '<>(pc[1] = "Done")'): Case => ({
    algorithm: tla`archetype A(ref v) { a: v := 1; } variables leader = 0;
      fair process (F \in 1..${fair}) == instance A(ref leader) mapping leader via Replicated;
      process (U \in 11..${10 + unfair}) == instance A(ref leader) mapping leader via Replicated;`,
    options: { properties: [property] },
  });

  it.each([
    [1, 1],
    [1, 2],
    [2, 2],
  ])('is doubted with %i fair and %i unfair replicas', async (fair, unfair) => {
    expect(await notesOf('majority', replicas(fair, unfair))).toEqual([
      expect.stringContaining(`leader keeps a majority of its ${fair + unfair} replicas, although U(11)`),
    ]);
  });

  it('is safe if most replicas are fair, or only safety is checked', async () => {
    expect(await notesOf('majority', replicas(2, 1))).toEqual([]);
    expect(await notesOf('majority', replicas(1, 1, '[](leader < 2)'))).toEqual([]);
  });

  it('is left to the host if the processes of most replicas finish', async () => {
    const { algorithm, options } = replicas(3, 0, '<>(leader = 1)');
    const endless = algorithm.replace('v := 1;', 'while (TRUE) { v := 1 }');
    expect(await notesOf('host', { algorithm, options })).toEqual([
      expect.stringContaining('lingerMilliseconds'),
    ]);
    expect(await notesOf('host', { algorithm: endless, options })).toEqual([]);
    expect(await notesOf('host', replicas(1, 0))).toEqual([]);
  });

  it('expects the death of a fair process that a detector watches', async () => {
    const { algorithm, options } = replicas(2, 0);
    const watching = algorithm
      .replace('A(ref v) { a:', 'A(ref v, ref fd[_]) variables isDead = FALSE; { a: isDead := fd[1];')
      .replace('leader = 0', 'leader = 0, detector = NewFailureDetector({1})')
      .replaceAll('A(ref leader)', 'A(ref leader, ref detector[_]) mapping detector[_] via FailureDetector');
    expect(await notesOf('majority', { algorithm: watching, options })).toHaveLength(1);
  });

  it('counts nodes, and not processes', async () => {
    const { options, ...rest } = replicas(2, 1);
    const together = await withSettings('nodes: { one: { processes: [F] } }');
    expect(await notesOf('majority', { ...rest, options: { ...options, ...together } })).toHaveLength(1);
  });
});

describe('strong fairness', () => {
  const lock = (fairness: string, mark: string, macro: string): Case => ({
    algorithm: tla`archetype A(ref lock) { take:${mark} await lock = 0; lock := self; give: lock := 0; goto take; }
      variables owner = 0; ${fairness} process (P \in 1..2) == instance A(ref owner) mapping owner via ${macro};`,
    units: tla`Strong == Spec /\ \A id \in 1..2 : SF_vars(P(id))
      Partly == Spec /\ \A id \in 1..2 : SF_vars(P(id) /\ owner' = id)`,
    options: { properties: ['[]<>(owner = 1)'] },
  });

  it.each<[string, Case]>([
    ['fair+ on a replicated lock', lock('fair+', '', 'Replicated')],
    ['fair+ on a lock in memory', lock('fair+', '', 'SharedVariable')],
    ['a label with +', lock('fair', '+', 'Persistent')],
    ['SF in the specification', { ...lock('fair', '', 'SharedVariable'), config: 'SPECIFICATION Strong' }],
    ['SF of a part of a step', { ...lock('fair', '', 'SharedVariable'), config: 'SPECIFICATION Partly' }],
  ])('is doubted for %s', async (_, given) => {
    expect(await notesOf('strong-fairness', given)).toEqual([expect.stringContaining('only weak fairness')]);
  });

  it.each(['while (lock # 0) { skip }; lock := self', 'if (lock # 0) { goto take } else { lock := self }'])(
    'is doubted for a lock that is polled: %s',
    async (poll) => {
      const given = lock('fair+', '', 'SharedVariable');
      const algorithm = given.algorithm.replace('await lock = 0; lock := self', poll);
      expect(await notesOf('strong-fairness', { ...given, algorithm })).toHaveLength(1);
    },
  );

  it('is doubted for two readers of one mailbox', async () => {
    const algorithm = tla`archetype Boss(ref jobs[_]) { give: while (TRUE) { jobs[0] := 1 } }
      archetype Worker(ref jobs[_]) variables job = 0; { take: job := jobs[0]; work: job := 0; goto take; }
      variables pool = NewBoundedMailboxes({0}, 1);
      fair process (B = 3) == instance Boss(ref pool[_]) mapping @1[_] via TcpMailbox;
      fair+ process (W \in 1..2) == instance Worker(ref pool[_]) mapping @1[_] via TcpMailbox;`;
    const eachWorks = { properties: ['[]<>(pc[1] = "work")'] };
    const someWorks = { properties: [tla`[]<>(\E id \in 1..2 : pc[id] = "work")`] };
    expect(await notesOf('strong-fairness', { algorithm, options: eachWorks })).toEqual([
      expect.stringContaining('although pool may let it pass only now and then'),
    ]);
    expect(await notesOf('strong-fairness', { algorithm, options: someWorks })).toEqual([]);

    const assuming = { units: tla`Live == Spec /\ []<>(pc[3] = "give")`, config: 'SPECIFICATION Live' };
    const withOwn = { ...eachWorks, ...(await withSettings('{}')) };
    expect(await notesOf('strong-fairness', { algorithm, ...assuming, options: withOwn })).toHaveLength(1);
    expect(await notesOf('strong-fairness', { algorithm, ...assuming, options: someWorks })).toEqual([]);

    const symmetric = {
      algorithm: algorithm.replace('1..2', 'Ids'),
      constants: 'Ids',
      units: tla`Swaps == Permutations(Ids)  Some == []<>(\E id \in Ids : pc[id] = "work")`,
      config: 'CONSTANT Ids = {a, b} SYMMETRY Swaps PROPERTY Some',
    };
    expect(await notesOf('strong-fairness', symmetric)).toEqual([]);
  });

  it('is doubted in a spec with a variable beside the algorithm', async () => {
    const units = tla`VARIABLE g
      Both == Spec /\ g = 0 /\ [][Next /\ g' = 1 - g]_<<vars, g>>`;
    const given = { ...lock('fair+', '', 'SharedVariable'), units, config: 'SPECIFICATION Both' };
    expect(await notesOf('strong-fairness', given)).toHaveLength(1);
  });

  it('needs no note if the property also holds with weak fairness', async () => {
    const options = { properties: ['[]<>(owner # 0)'] };
    expect(await notesOf('strong-fairness', { ...lock('fair+', '', 'Replicated'), options })).toEqual([]);
  });

  it('needs no note for a loop that only counts its rounds', async () => {
    const algorithm = tla`archetype A(ref x) variables i = 0; { look: while (i < 2) { x := 1 - x; i := i + 1 } }
      variables shared = 0; fair+ process (P \in 1..2) == instance A(ref shared) mapping shared via SharedVariable;`;
    const units = tla`Own == Spec /\ []<>(shared >= 0)`;
    const given = { algorithm, units, config: 'SPECIFICATION Own', options: { properties: ['Termination'] } };
    expect(await notesOf('strong-fairness', given)).toEqual([]);
  });

  it.each([
    ['SF_vars(P(1)) => []<>(owner = 1)', 1],
    ['WF_vars(P(1)) => []<>(owner # 0)', 0],
  ])('as a premise is named for %s in %i notes', async (property, count) => {
    const options = { properties: [property] };
    const notes = await notesOf('scope', { ...lock('fair', '', 'SharedVariable'), options });
    expect(notes.filter((text) => text.includes('strong fairness as a premise'))).toHaveLength(count);
  });

  it('needs no note without liveness', async () => {
    expect(await notesOf('strong-fairness', { ...lock('fair+', '', 'Replicated'), options: {} })).toEqual([]);
  });

  it('needs no note for steps that stay enabled, or for the environment', async () => {
    const algorithm = tla`archetype A(ref net[_], ref count) { send: net[3 - self] := 1; count := count + 1; get: await net[self] = 1; }
      variables network = NewMailboxes(1..2), total = 0;
      fair+ process (P \in 1..2) == instance A(ref network[_], ref total) mapping network[_] via TcpMailbox;
      fair+ process (Watcher = 3) { watch: await total = 2; }`;
    expect(await notesOf('strong-fairness', { algorithm, options: { properties: ['Termination'] } })).toEqual(
      [],
    );
  });
});

describe('an input without a type', () => {
  const counter = async (annotation: string, yaml: string): Promise<Case> => ({
    algorithm: `${annotation}\narchetype A(ref in) variables sum = 0; { a: sum := in; }
      process (P = 1) == instance A(NewInputChannel({1}, 1)) mapping @1 via InputChannel;`,
    options: await withSettings(yaml),
  });
  const durable = 'archetypes: { A: { durable: true } }';

  it('is doubted only if the settings store data', async () => {
    expect(await notesOf('untyped-input', await counter('', durable))).toEqual([
      expect.stringContaining('A.in'),
    ]);
    expect(await notesOf('untyped-input', await counter('', '{}'))).toEqual([]);
    expect(await notesOf('untyped-input', await counter(tla`\* @reads A.in: Nat`, durable))).toEqual([]);
  });

  it.each([
    ['DurableCrdt(NewAddWinsSet)', 1],
    ['NewAddWinsSet', 0],
  ])('beside the CRDT %s gets %i doubts', async (initial, count) => {
    const algorithm = `archetype A(ref in, ref items) { a: items := AddElement(in); } variables basket = ${initial};
      process (P = 1) == instance A(NewInputChannel({1}, 1), ref basket) mapping @1 via InputChannel mapping @2 via Crdt;`;
    expect(await notesOf('untyped-input', { algorithm, options: await withSettings('{}') })).toHaveLength(
      count,
    );
  });
});

it.each([
  ['timer := FALSE', 1],
  ['if (batch = {}) { timer := FALSE }', 0],
])('names a timer that a steady load would hold off: `%s` gets %i notes', async (restart, count) => {
  const notes = await notesOf('scope', {
    algorithm: tla`archetype A(ref api, ref timer) variables batch = {}; {
        gather: while (TRUE) {
          either with (c = api) { ${restart}; batch := batch \cup {c.id} } or { await batch # {} /\ timer; goto Done }
        }
      }
      fair process (P = 1) == instance A(NewEndpoint({0}, 2), NewTimer) mapping @1 via Endpoint mapping @2 via Timer;`,
    options: { properties: ['Termination'] },
  });
  expect(notes.filter((text) => text.startsWith('Each call restarts A.timer'))).toHaveLength(count);
});

describe('calls that stay open', () => {
  const serving = (answers: string, claim: Case['options']): Case => ({
    algorithm: tla`archetype A(ref api) variables waiting = <<>>, isOpen = FALSE; {
        serve: while (TRUE) {
          either with (c = api) { waiting := Append(waiting, c.id); isOpen := isOpen \/ c.request = "open" }
          or { await ${answers} /\ waiting # <<>>; api := [id |-> Head(waiting), reply |-> 0]; waiting := Tail(waiting) }
        }
      }
      fair process (P = 1) == instance A(NewEndpoint({"wait", "open"}, 3)) mapping @1 via Endpoint;`,
    options: claim,
  });
  const liveness = { properties: ['isOpen ~> waiting = <<>>'] };
  const heldNotesOf = async (given: Case): Promise<readonly string[]> =>
    (await notesOf('scope', given)).filter((text) => text.includes('keeps calls open'));

  it('are named with the limits of a program if only a later call releases them', async () => {
    expect(await heldNotesOf(serving('isOpen', liveness))).toEqual([
      expect.stringMatching(/^A.api keeps.* 16,384 .* 4,096 /),
    ]);
  });

  it('are named in any check with settings, because run fails at its limit', async () => {
    const options = { invariants: ['Len(waiting) <= 3'], ...(await withSettings('{}')) };
    expect(await heldNotesOf(serving('isOpen', options))).toHaveLength(1);
  });

  it('need no note if they are answered anyway, or if no liveness is checked', async () => {
    expect(await heldNotesOf(serving('TRUE', liveness))).toEqual([]);
    expect(await heldNotesOf(serving('isOpen', { invariants: ['Len(waiting) <= 3'] }))).toEqual([]);
  });
});

it('names a timer that each input restarts', async () => {
  const notes = await notesOf('scope', {
    algorithm: tla`archetype A(ref input, ref timer) variables n = 0; {
        a: while (TRUE) either { n := input; timer := FALSE } or { await n > 0 /\ timer; n := 0 } }
      fair process (P = 1) == instance A(NewInputChannel({1}, 2), NewTimer) mapping @1 via InputChannel mapping @2 via Timer;`,
    options: { properties: ['n > 0 ~> n = 0'] },
  });
  expect(notes).toEqual([expect.stringContaining('Each input restarts A.timer')]);
});

it('names the inputs that run takes from one stream, if progress is checked', async () => {
  const algorithm = `archetype A(ref left, ref right) variables n = 0; { a: n := left; b: n := right }
    process (P = 1) == instance A(NewInputChannel({1}, 1), NewInputChannel({1}, 1))
      mapping @1 via InputChannel mapping @2 via InputChannel;`;
  expect(await notesOf('scope', { algorithm, checksDeadlock: true })).toEqual([
    expect.stringMatching(/inputs A.left, A.right do not hold each other up.* 4,096/),
  ]);
  expect(await notesOf('scope', { algorithm })).toEqual([]);
});
