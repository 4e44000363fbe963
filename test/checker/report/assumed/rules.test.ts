import { describe, expect, it } from 'vitest';
import { parseSettings } from '../../../../checker/index.ts';
import { notesOf, reportOf } from './specs.ts';
import type { Case } from './specs.ts';

const tla = String.raw;
const withSettings = async (yaml: string): Promise<Case['options']> => ({
  settings: await parseSettings('app.yaml', yaml),
});
const claimingSold = await withSettings('macros: { sold: Replicated }');

describe('two replicated variables', () => {
  const using = (code: string, procedures = '', second = 'mapping sold via Replicated'): Case => ({
    algorithm: `${procedures} archetype A(ref from, ref to) { ${code} } variables stock = 1, sold = 0;
      process (P = 1) == instance A(ref stock, ref sold) mapping stock via Replicated ${second};`,
  });
  const set = 'procedure Set(ref x) { set: x := 1; return; }';

  it.each<[string, Case]>([
    ['one after the other', using('a: from := 0; to := 1;')],
    ['in a test and its branch', using('a: if (from > 0) { to := 1 };')],
    ['in one branch and after it', using('a: either { from := 0 } or { skip }; to := 1;')],
    ['inside an expression', using(tla`a: await \E n \in {0, 1} : from = n /\ to = 0;`)],
    [
      'in a procedure',
      using('a: call Move(ref from, ref to);', 'procedure Move(ref x, ref y) { m: y := x; return; }'),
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

  it("is named behind a macro of the user's if the settings claim a resource that may be empty", async () => {
    const algorithm = `mapping macro Own { read { yield $variable; } write { yield $value; } }
      archetype A(ref r) variables seen = r; { a: skip; } variables v = 0;
      process (P = 1) == instance A(ref v) mapping v via Own;`;
    const queued = { algorithm, options: await withSettings('macros: { Own: InputChannel }') };
    expect(await notesOf('late-start', queued)).toEqual([expect.stringContaining('fails to start')]);
    const options = await withSettings('macros: { Own: SharedVariable }');
    expect(await notesOf('late-start', { algorithm, options })).toEqual([]);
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
});

describe('a clock of several nodes', () => {
  const sending = (code: string, clock = 'ref time'): Case => ({
    algorithm: tla`procedure Send(ref net[_], value) { send: net[3 - self] := value; return; }
      archetype A(ref net[_], ref clock) variables due = 0; { ${code} }
      variables network = NewMailboxes(1..2), time = NewClock(1);
      process (P \in 1..2) == instance A(ref network[_], ${clock}) mapping @1[_] via TcpMailbox mapping @2 via Clock;`,
  });

  it.each([
    'a: net[3 - self] := [until |-> clock + 1];',
    'a: with (now = clock) { due := now + 1 }; b: net[3 - self] := due;',
    'a: call Send(ref net[_], clock);',
  ])('is doubted if a time travels: %s', async (code) => {
    expect(await notesOf('clock-skew', sending(code))).toEqual([
      expect.stringContaining('same time from time'),
    ]);
  });

  it.each(['a: net[3 - self] := clock - due;', 'a: net[3 - self] := [isLate |-> clock >= due];'])(
    'needs no note for a duration or a test: %s',
    async (code) => {
      expect(await notesOf('clock-skew', sending(`first: due := clock; ${code}`))).toEqual([]);
    },
  );

  it.each([
    'a: await clock >= 1;',
    'a: due := self - 1; b: await clock % 2 = due;',
    'a: await (clock \\div 2) % 2 = self - 1;',
    'a: due := clock \\div 2; b: await <<1, 2>>[(due % 2) + 1] = self;',
  ])('is doubted if they act at an agreed time: %s', async (code) => {
    expect(await notesOf('clock-skew', sending(code))).toEqual([expect.stringContaining('at a fixed time')]);
  });

  it.each(['await clock - due >= 1;', 'await due > 0 /\\ clock >= due + 1;'])(
    'needs no note for a timeout: %s',
    async (code) => {
      expect(await notesOf('clock-skew', sending(`a: due := clock; b: ${code}`))).toEqual([]);
    },
  );

  it.each([
    'a: due := clock \\div 1000;',
    'a: due := clock + (clock % 2); b: await due # 0 /\\ clock >= due;',
  ])('needs no note for a time in seconds, or for a jitter: %s', async (code) => {
    expect(await notesOf('clock-skew', sending(code))).toEqual([]);
  });

  it('is doubted if a real time would overflow', async () => {
    expect(await notesOf('short-clock', sending('a: due := clock * 1000000;'))).toEqual([
      expect.stringContaining('2^53'),
    ]);
  });

  it('needs no note if each node keeps its times, or has a clock of its own', async () => {
    expect(
      await notesOf('clock-skew', sending('a: due := clock; b: await clock >= due; net[3 - self] := 1;')),
    ).toEqual([]);
    expect(await notesOf('clock-skew', sending('a: net[3 - self] := clock;', 'NewClock(1)'))).toEqual([]);
  });
});

describe('a step with a clock and a replicated variable', () => {
  const stamping = (code: string, clock: string): Case => ({
    algorithm: tla`archetype A(ref clock, ref count) variables seen = 0; { ${code} } variables time = NewClock(1), total = 0;
      process (P \in 1..2) == instance A(${clock}, ref total) mapping @1 via Clock mapping @2 via Replicated;`,
  });

  it('is doubted only if it uses both, and the nodes share that clock', async () => {
    const together = 'a: seen := clock; count := count + 1;';
    expect(await notesOf('late-decision', stamping(together, 'ref time'))).toEqual([
      expect.stringContaining('may overtake it'),
    ]);
    expect(await notesOf('late-decision', stamping(together, 'NewClock(1)'))).toEqual([]);
    expect(await notesOf('late-decision', stamping('a: seen := clock; b: count := 1;', 'ref time'))).toEqual(
      [],
    );
  });
});

describe('the end of a clock', () => {
  const testing = (test: string): Case => ({
    algorithm: `archetype A(ref clock) variables start = 0, isLate = FALSE; { a: start := clock; b: isLate := ${test} }
      process (P = 1) == instance A(NewClock(2)) mapping @1 via Clock;`,
  });

  it.each([
    'clock - start > 2',
    'clock >= start + 3',
    'start + 2 < clock',
    'start + 3 > clock',
    'clock - 2 <= start',
    'LET Since(time) == time - start IN Since(clock) > 1 + 1',
  ])('is doubted if it comes before %s changes', async (test) => {
    expect(await notesOf('short-clock', testing(test))).toEqual([
      expect.stringContaining('needs the time 3, but the clock ends at 2'),
    ]);
  });

  it.each([
    'clock - start >= 2',
    'start + 1 < clock',
    'start + 2 > clock',
    '(clock - start) * 1000 > 1500',
    'self + 1 > 5',
  ])('needs no note for %s', async (test) => {
    expect(await notesOf('short-clock', testing(test))).toEqual([]);
  });

  it.each(['until - clock <= 3', 'clock + 3 >= until', 'tokens + (clock - start) > 5'])(
    'needs no note if a variable makes %s change in time',
    async (test) => {
      const algorithm = `archetype A(ref clock) variables start = 0, until = 0, tokens = 3, isLate = FALSE; {
          a: start := clock; until := clock + 4; tokens := tokens + 1; b: isLate := ${test} }
        process (P = 1) == instance A(NewClock(2)) mapping @1 via Clock;`;
      expect(await notesOf('short-clock', { algorithm })).toEqual([]);
    },
  );
});

describe('the ids of calls', () => {
  const serving = (code: string): Case => ({
    algorithm: tla`archetype A(ref api) variables c, id = 0, n = 0, waiting = <<>>; { a: c := api; b: ${code}; }
      process (P = 1) == instance A(NewEndpoint({[id |-> 5]}, 1)) mapping @1 via Endpoint;`,
  });

  it.each([
    'waiting := (c.id :> c.request) @@ waiting; d: n := Len(waiting)',
    'waiting := Append(waiting, c); d: n := waiting[Head(waiting).id].request.id',
    'id := c.id; d: n := id - 1',
    'if (c.id = 1) { n := 1 }',
    'assert c.id <= 2',
    'n := n + 1; d: await c.id = n',
    'n := LET Previous(one) == one - 1 IN Previous(c.id)',
  ])('are doubted as numbers in %s', async (code) => {
    expect(await notesOf('call-id', serving(code))).toEqual([
      expect.stringContaining('calls have the ids 1, 2'),
    ]);
  });

  it.each([
    'waiting := (c.id :> c.request) @@ waiting; d: n := Cardinality(DOMAIN waiting) + waiting[c.id].id',
    'waiting := Append(waiting, c); d: api := [id |-> Head(waiting).id, reply |-> Len(waiting)]',
    'waiting := <<[id |-> 7, from |-> c]>>; d: n := Head(waiting).id + 1',
    'id := c.id; d: if (id # 0 /\\ id = c.id) { n := c.request.id + 1 }',
  ])('may be stored and compared: %s', async (code) => {
    expect(await notesOf('call-id', serving(code))).toEqual([]);
  });
});

describe('the id of a call as its reply', () => {
  const claiming = (invariant: string): Case => ({
    algorithm: `archetype A(ref api) { a: while (TRUE) with (c = api) { api := [id |-> c.id, reply |-> c.id] } }
      variables calls = NewEndpoint({0}, 2); process (P = 1) == instance A(ref calls) mapping @1 via Endpoint;`,
    units: tla`Tickets == {c.reply : c \in AnsweredCalls(calls)}`,
    options: { invariants: [invariant] },
  });

  it('is doubted if a formula counts with it', async () => {
    expect(await notesOf('call-id', claiming('Tickets = 1..Cardinality(Tickets)'))).toHaveLength(1);
    expect(
      await notesOf('call-id', claiming(tla`\A c \in AnsweredCalls(calls) : c.reply <= 2`)),
    ).toHaveLength(1);
  });

  it('may have a bound in a type invariant if no reply has it', async () => {
    const notes = await notesOf('call-id', {
      algorithm: `archetype A(ref api) variables current = 0; { a: current := api.id; b: api := [id |-> current, reply |-> 0] }
        process (P = 1) == instance A(NewEndpoint({0}, 2)) mapping @1 via Endpoint;`,
      options: { invariants: [tla`current \in 0..2`] },
    });
    expect(notes).toEqual([]);
  });

  it('is doubted if a formula equates it with a reply that counts the calls', async () => {
    const given = claiming(tla`\A c \in AnsweredCalls(calls) : c.reply = c.id`);
    const algorithm = given.algorithm
      .replace('{ a:', 'variables n = 0; { a:')
      .replace('api := [id |-> c.id, reply |-> c.id]', 'n := n + 1; api := [id |-> c.id, reply |-> n]');
    expect(await notesOf('call-id', { ...given, algorithm })).toHaveLength(1);
    expect(await notesOf('call-id', given)).toEqual([]);
  });

  it('may be said to be unique', async () => {
    const unique = 'Cardinality(Tickets) = Cardinality(AnsweredCalls(calls))';
    expect(await notesOf('call-id', claiming(unique))).toEqual([]);
  });
});

describe('the content of a file', () => {
  const writing = (value: string): Case => ({
    algorithm: `archetype A(ref files[_]) { a: files["f"] := ${value} }
      process (P = Id) == instance A(NewFiles({"f"})) mapping @1[_] via FileSystem;`,
    constants: 'Id, Nil',
    config: 'CONSTANTS Id = n1 Nil = Nil',
  });

  it.each([
    ['1 + 1', 'the value at Spec.tla:4:'],
    ['<<"a">>', 'the value at Spec.tla:4:'],
    ['CHOOSE n \\in {5} : TRUE', '5.'],
    ['Nil', 'Nil.'],
  ])('is doubted if it is %s', async (value, content) => {
    expect(await notesOf('file-content', writing(value))).toEqual([
      expect.stringContaining(`can hold ${content}`),
    ]);
  });

  it.each(['"text"', 'ToString(5)', 'self'])('may be %s', async (value) => {
    expect(await notesOf('file-content', writing(value))).toEqual([]);
  });
});

describe('the paths of files', () => {
  const having = (paths: string): Case => ({
    algorithm: tla`archetype A(ref files[_]) { a: with (path \in ${paths}) { files[path] := "" } } variables disk = NewFiles(${paths});
      process (P = 1) == instance A(ref disk[_]) mapping disk[_] via FileSystem;`,
  });

  it.each([
    ['{"a", "a/b"}', '"a" is also the folder of "a/b"'],
    ['{"./a", "a"}', 'are one file'],
    ['{"A", "a"}', 'are one file'],
    ['{"a/../../b"}', 'names no file'],
    ['{"/etc/motd"}', 'names no file'],
    ['{7}', 'names no file'],
    ['{""}', 'names no file'],
  ])('%s are doubted', async (paths, problem) => {
    expect(await notesOf('file-path', having(paths))).toEqual([expect.stringContaining(problem)]);
  });

  it('may lie in folders', async () => {
    expect(await notesOf('file-path', having('{"reports/today", "reports/old/1", "./b"}'))).toEqual([]);
  });
});

describe('a loop that sends', () => {
  const sending = (send: string, worker: string): Case => ({
    algorithm: tla`archetype Boss(ref jobs[_], ref orders[_]) variables sent = 0; {
        send: while (sent < 2) { sent := sent + 1; ${send} }; go: orders[2] := "go"; }
      archetype Worker(ref jobs[_], ref orders[_]) variables m; { ${worker} }
      variables first = NewMailboxes(1..2), second = NewMailboxes(1..2);
      fair process (B = 0) == instance Boss(ref first[_], ref second[_]) mapping @1[_] via TcpMailbox mapping @2[_] via TcpMailbox;
      fair process (W = 2) == instance Worker(ref first[_], ref second[_]) mapping @1[_] via TcpMailbox mapping @2[_] via TcpMailbox;`,
    options: { properties: ['<>(pc[0] = "Done")'] },
  });
  const waitsFirst = 'wait: m := orders[self]; work: m := jobs[self];';

  it('is doubted if its reader first waits for the end of that loop', async () => {
    expect(await notesOf('backlog', sending('jobs[2] := sent', waitsFirst))).toEqual([
      expect.stringMatching(/first holds all that the loop at Boss.send .* waits at Worker.wait/),
    ]);
  });

  const collecting = (boss: string, target = '"boss"'): Case => ({
    algorithm: tla`archetype Boss(ref net[_]) variables sent = 0, m; { ${boss} }
      archetype Relay(ref net[_], next) { pass: while (TRUE) { net[next] := net[self] } }
      archetype Worker(ref net[_]) { work: while (TRUE) { net[${target}] := net[self] } }
      archetype Sink(ref net[_]) variables m; { drop: while (TRUE) { m := net[self] } }
      variables network = NewMailboxes({"boss", "worker", "relay", "sink"});
      fair process (B = "boss") == instance Boss(ref network[_]) mapping @1[_] via TcpMailbox;
      fair process (W = "worker") == instance Worker(ref network[_]) mapping @1[_] via TcpMailbox;
      fair process (R = "relay") == instance Relay(ref network[_], "boss") mapping @1[_] via TcpMailbox;
      fair process (S = "sink") == instance Sink(ref network[_]) mapping @1[_] via TcpMailbox;`,
    options: { properties: ['<>(sent = 2)'] },
  });
  const sendsAll =
    'send: while (sent < 2) { sent := sent + 1; net["worker"] := sent }; collect: m := net[self];';

  it.each(['"boss"', '"relay"'])('is doubted if the answers, sent to %s, stay unread', async (target) => {
    expect(await notesOf('backlog', collecting(sendsAll, target))).toEqual([
      expect.stringMatching(/Boss.send .* the messages from (Worker.work|Relay.pass) stay unread/),
    ]);
  });

  it('needs no note in a pipeline, or if it reads each answer', async () => {
    const inTurn =
      'send: while (sent < 2) { sent := sent + 1; net["worker"] := sent; collect: m := net[self] };';
    expect(await notesOf('backlog', collecting(sendsAll, '"sink"'))).toEqual([]);
    expect(await notesOf('backlog', collecting(inTurn))).toEqual([]);
  });

  it('needs no note for a broadcast, or if the reader takes either', async () => {
    const takesEither = 'wait: while (TRUE) { either { m := orders[self] } or { m := jobs[self] } };';
    const waitsLast = 'work: m := jobs[self]; more: m := jobs[self]; wait: m := orders[self];';
    expect(await notesOf('backlog', sending('jobs[2] := sent', waitsLast))).toEqual([]);
    expect(await notesOf('backlog', sending('jobs[sent] := 1', waitsFirst))).toEqual([]);
    expect(await notesOf('backlog', sending('jobs[2] := sent', takesEither))).toEqual([]);
  });
});

describe('a reader that stops', () => {
  const reading = (code: string, mailboxes = 'NewMailboxes({2})', ending = ''): Case => ({
    algorithm: tla`archetype Scan(ref net[_]) variables sent = 0; { send: while (sent < 3) { sent := sent + 1; net[2] := sent }; ${ending} }
      archetype Find(ref net[_]) variables m = 0; { ${code} } variables network = ${mailboxes};
      fair process (S = 1) == instance Scan(ref network[_]) mapping @1[_] via TcpMailbox;
      fair process (F = 2) == instance Find(ref network[_]) mapping @1[_] via TcpMailbox;`,
    options: { properties: ['<>(sent = 3)'] },
  });
  const upTo = (last: number): string => `look: while (m < ${last}) { m := net[self] };`;

  it.each([
    ['finishes', upTo(2)],
    ['waits for ever', 'look: m := net[self]; wait: await m = 0; goto look;'],
    ['spins', 'look: m := net[self]; spin: while (TRUE) { m := 1 - m };'],
  ])('is doubted if it %s before it has read all that a loop sends', async (_, code) => {
    expect(await notesOf('backlog', reading(code))).toEqual([
      expect.stringContaining('the reader of network[2] has stopped reading'),
    ]);
  });

  it('may leave a message from after the loop unread', async () => {
    const ending = 'done: net[2] := 0';
    expect(await notesOf('backlog', reading(upTo(3), undefined, ending))).toEqual([]);
    expect(await notesOf('backlog', reading(upTo(2), undefined, ending))).toHaveLength(1);
  });

  it('is found under a VIEW, without following a hidden variable further than the check has', async () => {
    const { algorithm } = reading(upTo(2));
    const notes = await notesOf('backlog', {
      algorithm: `${algorithm} process (G = 3) variables ghost = 2; { grow: while (TRUE) { ghost := ghost * 2 } }`,
      config: 'VIEW Visible PROPERTY AllSent',
      units: 'Visible == <<network, pc, sent, m>> AllSent == <>(sent = 3)',
    });
    expect(notes).toHaveLength(1);
  });

  it('is doubted if it finishes while a constraint cuts the sender short', async () => {
    const { algorithm } = reading(upTo(2));
    const endless = { algorithm: algorithm.replace('sent < 3', 'TRUE'), units: 'Few == sent <= 5' };
    const given = { ...endless, config: 'CONSTRAINT Few', options: { properties: ['[](m <= 2)'] } };
    expect(await notesOf('backlog', given)).toHaveLength(1);
  });

  it('needs no note if it reads all, or if the model has a bound too', async () => {
    expect(await notesOf('backlog', reading(upTo(3)))).toEqual([]);
    expect(await notesOf('backlog', reading(upTo(2), 'NewBoundedMailboxes({2}, 1)'))).toEqual([]);
  });
});

describe('a capacity in the settings', () => {
  const sendingWith = async (yaml: string): Promise<Case> => ({
    algorithm: tla`archetype A(ref net[_]) { a: net[3] := self } archetype B(ref net[_]) variables m; { b: m := net[self] }
      variables network = NewMailboxes({3});
      fair process (P \in 1..2) == instance A(ref network[_]) mapping @1[_] via TcpMailbox;
      fair process (Q = 3) == instance B(ref network[_]) mapping @1[_] via TcpMailbox;`,
    options: { ...(await withSettings(yaml)), properties: ['Termination'] },
  });
  const small = 'archetypes: { B: { params: { net: { receiveChanSize: 1 } } } }';
  const together = 'nodes: { home: { processes: [P] } }';

  it('is doubted only if its senders share a node', async () => {
    expect(await notesOf('backlog', await sendingWith(`${small}\n${together}`))).toEqual([
      expect.stringContaining('P(1), P(2) run on one node'),
    ]);
    expect(await notesOf('backlog', await sendingWith(small))).toEqual([]);
    expect(await notesOf('backlog', await sendingWith(together))).toEqual([]);
  });
});

describe('a mailbox that no process reads', () => {
  const sendingTo = (target: string, macro = 'TcpMailbox', environment = ''): Case => ({
    algorithm: tla`archetype A(ref net[_]) variables to = ${target}; { a: net[to] := 1 }
      archetype B(ref net[_]) variables m; { b: m := net[self] } variables network = NewMailboxes(1..3);
      process (P = 1) == instance A(ref network[_]) mapping @1[_] via ${macro};
      process (Q = 2) == instance B(ref network[_]) mapping @1[_] via ${macro}; ${environment}`,
  });

  it.each(['TcpMailbox', 'RelaxedMailbox'])('is doubted if a %s gets a message', async (macro) => {
    expect(await notesOf('no-reader', sendingTo('3', macro))).toEqual([
      expect.stringContaining('network[3] keeps the messages from process 1'),
    ]);
  });

  it('needs no note without a message, or if an ordinary process may read it', async () => {
    expect(await notesOf('no-reader', sendingTo('2'))).toEqual([]);
    const environment = 'process (E = 3) { e: await Unread(network[3]) # {} }';
    expect(await notesOf('no-reader', sendingTo('3', 'TcpMailbox', environment))).toEqual([]);
  });
});

describe('a claimed macro', () => {
  const anyMessage = tla`with (m \in $variable) { $variable := $variable \ {m}; yield m }`;
  const receiving = async (code: string, read = anyMessage, claim = 'TcpMailbox'): Promise<Case> => ({
    algorithm: tla`mapping macro Soup { read { ${read} } write { yield $variable \cup {$value} } }
      archetype A(ref net[_]) variables got = 0; { a: net[self] := 1; net[self] := 2; b: ${code} }
      variables network = [id \in {1} |-> {}];
      fair process (P = 1) == instance A(ref network[_]) mapping network[_] via Soup;`,
    options: { ...(await withSettings(`macros: { Soup: ${claim} }`)), properties: ['Termination'] },
  });

  it.each([
    'with (m = net[self]) { await m = 2 }',
    'got := net[self]; await got > 1;',
    'if (net[self] = 1) { await FALSE }',
    'either { await net[self] = 2 } or { await FALSE }',
  ])('is doubted if a guard chooses its message: %s', async (code) => {
    expect(await notesOf('claim', await receiving(code))).toEqual([
      expect.stringMatching(/the guard at Spec.tla:5:\d+ can choose what Soup reads from network/),
    ]);
  });

  it('needs no note for a test, for a guard on something else, or for a read without a choice', async () => {
    const largest = tla`yield CHOOSE m \in $variable : m = 2`;
    expect(await notesOf('claim', await receiving('if (net[self] = 2) { got := 1 }'))).toEqual([]);
    expect(await notesOf('claim', await receiving('await got = 0; got := net[self];'))).toEqual([]);
    expect(await notesOf('claim', await receiving('await net[self] = 2;', largest))).toEqual([]);
  });

  it('is doubted with restarts if it does not say what a crash loses', async () => {
    const given = await receiving('got := net[self];');
    expect(await notesOf('claim', { ...given, options: { ...given.options, restarts: 1 } })).toEqual([
      expect.stringContaining('does not say what a crash does to network'),
    ]);
  });

  it('keeps its outputs across a crash, so that a repeated one shows', async () => {
    const { result } = await reportOf({
      algorithm: `mapping macro Out { read { assert FALSE; } write { yield Append($variable, $value) } }
        archetype A(ref out) { a: out := 1 } variables lines = <<>>;
        process (P = 1) == instance A(ref lines) mapping lines via Out;`,
      options: {
        ...(await withSettings('macros: { Out: OutputChannel }')),
        restarts: 1,
        invariants: ['Len(lines) <= 1'],
      },
    });
    expect(result).toBe('invariant');
  });
});

describe('the capacity of a mailbox', () => {
  const claiming = (invariant: string): Case => ({
    algorithm: tla`archetype Producer(ref net[_]) variables sent = 0; { p: while (sent < 4) { sent := sent + 1; net[2] := sent } }
      archetype Consumer(ref net[_]) variables got = 0; { c: while (got < 4) { got := net[self] } }
      variables network = NewBoundedMailboxes({2}, 2);
      process (P = 1) == instance Producer(ref network[_]) mapping @1[_] via TcpMailbox;
      process (C = 2) == instance Consumer(ref network[_]) mapping @1[_] via TcpMailbox;`,
    options: { invariants: [invariant] },
  });

  it('is doubted if an invariant needs it', async () => {
    expect(await notesOf('small-mailbox', claiming('sent - got <= 2'))).toEqual([
      expect.stringMatching(/^Never reached, cut off by the capacity of `network`/),
    ]);
  });

  it.each(['got <= sent', 'UnreadCount(network[2]) <= 2'])('needs no note for %s', async (invariant) => {
    expect(await notesOf('small-mailbox', claiming(invariant))).toEqual([]);
  });
});
