import { describe, expect, it } from 'vitest';
import { notesOf, reportOf, withSettings } from './specs.ts';
import type { Case } from './specs.ts';

const tla = String.raw;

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

  it('is named without a doubt if the check claims no progress', async () => {
    const { noteDetails } = await reportOf({
      ...collecting(sendsAll),
      options: { invariants: ['sent < 3'] },
    });
    expect(noteDetails.filter(({ text }) => text.includes('stay unread'))).toMatchObject([{ kind: 'scope' }]);
  });

  it('needs no note in a pipeline, or if it reads each answer', async () => {
    const inTurn =
      'send: while (sent < 2) { sent := sent + 1; net["worker"] := sent; collect: m := net[self] };';
    expect(await notesOf('backlog', collecting(sendsAll, '"sink"'))).toEqual([]);
    expect(await notesOf('backlog', collecting(inTurn))).toEqual([]);
  });

  it.each([
    tla`with (w \in {"worker"}) { net[w] := sent }`,
    'net[IF sent > 0 THEN "worker" ELSE "sink"] := sent',
    tla`net[LET Shard(n) == <<"worker", "worker">>[1 + (n % 2)] IN Shard(sent)] := sent`,
  ])('is doubted if it sends to a pool: %s', async (send) => {
    const boss = sendsAll.replace('net["worker"] := sent', send);
    expect(await notesOf('backlog', collecting(boss))).toHaveLength(1);
  });

  it.each([
    ['after each answer', 'collect: m := net[self]; open := open - 1; goto send', 0],
    ['after all answers', 'collect: while (open > 0) { m := net[self]; open := open - 1 }; goto send', 1],
    ['from the start', 'collect: m := net[self]; open := 0; goto send', 1],
  ])('is a window only if a single answer makes room. It sends again %s', async (_, collect, count) => {
    const given = collecting(
      tla`send: while (sent < 2 /\ open < 2) { sent := sent + 1; open := open + 1; net["worker"] := sent };
        ${collect}`,
    );
    const algorithm = given.algorithm.replace('sent = 0,', 'sent = 0, open = 0,');
    const options = { properties: ['<>(sent = 2)'] };
    const constrained = { algorithm, options, units: 'Few == open >= 0', config: 'CONSTRAINT Few' };
    expect(await notesOf('backlog', constrained)).toHaveLength(count);
  });

  it.each([
    ['sent < total', 'sent := sent + 1', 'total := total + m - m', 1],
    ['total >= 1', 'total := total - 1; sent := sent + 1', 'total := total + m - m', 1],
    [tla`sent < 2 /\ sent < got + 2`, 'sent := sent + 1', 'got := got + 1', 0],
  ])(
    'while `%s` is told from a window, although an answer changes the test',
    async (test, send, answer, count) => {
      const given = collecting(
        `send: while (${test}) { ${send}; net["worker"] := sent }; collect: m := net[self]; ${answer}; goto send`,
      );
      const algorithm = given.algorithm.replace('sent = 0,', 'sent = 0, got = 0, total = 2,');
      expect(await notesOf('backlog', { ...given, algorithm })).toHaveLength(count);
    },
  );

  it('is doubted if each answer adds one to its work, since a job may get several', async () => {
    const given = collecting(
      tla`send: while (sent < 2 /\ sent < found) { sent := sent + 1; net["worker"] := sent };
        collect: m := net[self]; found := found + 1; goto send`,
    );
    const algorithm = given.algorithm.replace('sent = 0,', 'sent = 0, found = 1,');
    expect(await notesOf('backlog', { ...given, algorithm })).toHaveLength(1);
  });

  it.each([
    ['while (got < 2) { got := got + 1; sent := 0; each: ROUND }', 1],
    ['sent := 0; each: ROUND', 0],
    ['ROUND; sent := 0', 0],
  ])('to each peer in turn is a broadcast only if it has one round: %s', async (rounds, count) => {
    const round = 'while (sent < 2) { sent := sent + 1; net[sent] := 0 }';
    const code = `go: ${rounds.replace('ROUND', round)}; take: m := net[self]; more: m := net[self]; rest: while (got > 0) { got := got - 1; m := net[self] }`;
    expect(await notesOf('backlog', systemOf({ peer: code }, { peer: '1..2' }))).toHaveLength(count);
  });

  it.each([
    'send: while (sent < 2) { sent := sent + 1 }; net["worker"] := sent',
    'send: while (TRUE) { sent := sent + 1; if (sent = 2) { net["worker"] := sent; goto collect } }',
  ])('only once, as it ends, needs no note: %s', async (code) => {
    expect(await notesOf('backlog', collecting(`${code}; collect: m := net[self]`))).toEqual([]);
  });

  it.each([
    ['await sent < 2; sent := sent + 1', 'if (m = "put") { net[3 - self] := "ack" }', 1],
    ['await sent < 2; sent := sent + 1', 'skip', 0],
    [
      'await got = sent; await sent < 2; sent := sent + 1',
      'got := sent; if (m = "put") { net[3 - self] := "ack" }',
      0,
    ],
    [
      'await sent < 2; sent := sent + 1; await got < 9',
      'got := got + 1; if (m = "put") { net[3 - self] := "ack" }',
      1,
    ],
    ['await sent = 0; sent := 1', 'if (m = "put") { net[3 - self] := "ack" }', 0],
    [
      tla`await sent < 2 /\ sent - got < 1; sent := sent + 1`,
      'got := got + 1; if (m = "put") { net[3 - self] := "ack" }',
      0,
    ],
  ])(
    'in a branch behind `%s`, beside one that reads and runs `%s`, gets %i notes',
    async (guard, handler, count) => {
      const notes = await notesOf('backlog', {
        algorithm: tla`archetype Peer(ref net[_]) variables sent = 0, got = 0; {
          run: while (TRUE) { either { ${guard}; net[3 - self] := "put" } or { with (m = net[self]) { ${handler} } } }
        }
        variables network = NewMailboxes(1..2);
        fair process (P \in 1..2) == instance Peer(ref network[_]) mapping @1[_] via TcpMailbox;`,
        options: { properties: ['<>(sent[1] > 0)'] },
      });
      expect(notes).toHaveLength(count);
    },
  );

  it.each([
    ['if (n < 2) { net[self] := n + 1 }; if (n < 2) { net[self] := n + 1 }', 1],
    ['if (n = 0) { net[self] := 1 } else if (n = 1) { net[self] := 2 }', 0],
  ])('to itself with `%s` gets %i notes', async (sends, count) => {
    const notes = await notesOf('backlog', {
      algorithm: `archetype Crawl(ref net[_]) { seed: net[self] := 0; visit: while (TRUE) with (n = net[self]) { ${sends} } }
        variables network = NewMailboxes({1});
        fair process (P = 1) == instance Crawl(ref network[_]) mapping @1[_] via TcpMailbox;`,
      options: { properties: ['<>(pc[1] = "visit")'] },
    });
    expect(notes).toHaveLength(count);
  });

  it.each([
    ['Batch', 1],
    ['1', 0],
  ])('to a reader that waits for %s messages gets %i notes', async (wanted, count) => {
    const notes = await notesOf('backlog', {
      algorithm: `archetype Source(ref net[_]) variables sent = 0; { send: while (sent < Batch) { sent := sent + 1; net[2] := sent } }
        archetype Sink(ref net[_], ref length[_]) variables m; { wait: await length[self] >= ${wanted}; drain: while (TRUE) { m := net[self] } }
        variables network = NewMailboxes({2});
        fair process (P = 1) == instance Source(ref network[_]) mapping @1[_] via TcpMailbox;
        fair process (Q = 2) == instance Sink(ref network[_], ref network[_]) mapping @1[_] via TcpMailbox mapping @2[_] via MailboxLength;`,
      constants: 'Batch',
      config: 'CONSTANT Batch = 2',
      options: { properties: ['<>(sent = 2)'] },
    });
    expect(notes).toHaveLength(count);
  });

  it.each([
    [
      'reads only after its last send',
      'a: while (TRUE) { if (sent < 2) { sent := sent + 1; net["worker"] := sent } else { m := net[self] } }',
      1,
    ],
    [
      'may read instead',
      'a: while (TRUE) { either { await sent < 2; sent := sent + 1; net["worker"] := sent } or { m := net[self] } }',
      0,
    ],
    [
      'answers in a step of its own',
      'a: while (TRUE) { either { await sent < 2; sent := sent + 1; net["worker"] := sent } or { m := net[self]; b: if (m = 1) { net["worker"] := 0 } } }',
      1,
    ],
    [
      'sends again what has failed',
      'a: while (todo > 0) { todo := todo - 1; sent := 2; net["worker"] := todo }; b: if (net[self] = 7) { todo := todo + 1 }; goto a',
      1,
    ],
    [
      'asks each mailbox once',
      tla`a: while (sent < 2) with (to \in {"worker", "sink"}) { await to \notin asked; asked := asked \cup {to}; sent := sent + 1; net[to] := 1 }; b: m := net[self]`,
      0,
    ],
  ])('is judged by whether it can block for ever, if it %s', async (_, boss, count) => {
    const given = collecting(boss);
    const algorithm = given.algorithm.replace('sent = 0,', 'sent = 0, todo = 2, asked = {},');
    expect(await notesOf('backlog', { algorithm, options: { properties: ['<>(sent > 0)'] } })).toHaveLength(
      count,
    );
  });

  it('is doubted also if only a host can create its mailboxes', async () => {
    const given = collecting(sendsAll);
    const algorithm = given.algorithm.replace(
      /network = (NewMailboxes\(.*\));/,
      'network = [$1 EXCEPT !["sink"].unread = {}];',
    );
    expect(algorithm).toContain('EXCEPT');
    expect(await notesOf('backlog', { ...given, algorithm })).toHaveLength(1);
  });

  it('needs no note for a broadcast, or if the reader takes either', async () => {
    const takesEither = 'wait: while (TRUE) { either { m := orders[self] } or { m := jobs[self] } };';
    const waitsLast = 'work: m := jobs[self]; more: m := jobs[self]; wait: m := orders[self];';
    expect(await notesOf('backlog', sending('jobs[2] := sent', waitsLast))).toEqual([]);
    expect(await notesOf('backlog', sending('jobs[sent] := 1', waitsFirst))).toEqual([]);
    expect(await notesOf('backlog', sending('with (to = sent) { jobs[to] := 1 }', waitsFirst))).toEqual([]);
    expect(await notesOf('backlog', sending('jobs[2] := sent', takesEither))).toEqual([]);
  });
});

/** Each archetype has one process, or those of `ids`. All get the mailboxes `net` and `ctl`, a channel and a flag. */
function systemOf(codes: Readonly<Record<string, string>>, ids: Readonly<Record<string, string>> = {}): Case {
  const names = Object.keys(codes);
  const all = names.map((name) => ids[name] ?? `{"${name}"}`);
  const archetypes = names.map(
    (name) =>
      `archetype A${name}(ref net[_], ref ctl[_], ref queue, ref flag) variables sent = 0, got = 0, m = 0; { ${codes[name]} }`,
  );
  const instances = names.map(
    (
      name,
      at,
    ) => tla`fair process (P${name} \in ${all[at]}) == instance A${name}(ref data[_], ref control[_], ref jobs, ref isSet)
      mapping @1[_] via TcpMailbox mapping @2[_] via TcpMailbox mapping @3 via Channel;`,
  );
  const mailboxes = `NewMailboxes(${all.join(tla` \cup `)})`;
  return {
    algorithm: `${archetypes.join('\n')}
      variables data = ${mailboxes}, control = ${mailboxes}, jobs = NewChannel(1), isSet = FALSE; ${instances.join('\n')}`,
    options: { properties: [tla`<>(\E id \in DOMAIN pc : pc[id] = "Done")`] },
  };
}

const sendAll = (target: string): string => `send: while (sent < 2) { sent := sent + 1; ${target} := sent };`;
const takeAll = 'take: while (got < 2) { got := got + 1; m := net[self] };';

describe('a reader that sends before it reads', () => {
  it.each([
    ['two peers', systemOf({ p: `${sendAll('net[3 - self]')} ${takeAll}` }, { p: '1..2' })],
    ['a ring', systemOf({ p: `${sendAll('net[1 + (self % 3)]')} ${takeAll}` }, { p: '1..3' })],
    ['one process', systemOf({ p: `${sendAll('net[self]')} ${takeAll}` })],
    [
      'two archetypes',
      systemOf({ a: `${sendAll('net["b"]')} ${takeAll}`, b: `${sendAll('net["a"]')} ${takeAll}` }),
    ],
  ])('is doubted in a circle of %s', async (_, given) => {
    expect(await notesOf('backlog', given)).toContainEqual(
      expect.stringMatching(/its reader still sends at A\w.send/),
    );
  });

  it.each([
    [
      'peers that take turns',
      systemOf({ a: `${sendAll('net["b"]')} ${takeAll}`, b: `${takeAll} ${sendAll('net["a"]')}` }),
    ],
    [
      'turns and a farewell',
      systemOf({
        a: `${sendAll('net["b"]')} ${takeAll} bye: net["b"] := 0`,
        b: `${takeAll} ${sendAll('net["a"]')} bye: m := net[self]`,
      }),
    ],
    ['a chain', systemOf({ a: sendAll('net["b"]'), b: `${sendAll('net["c"]')} ${takeAll}`, c: takeAll })],
    [
      'a root that runs the code of its readers',
      systemOf(
        { p: `role: if (self = 1) { ${sendAll('net[self + 1]')} got := 2 }; ${takeAll}` },
        { p: '1..2' },
      ),
    ],
    [
      'a pool that answers once',
      systemOf({
        boss: tla`send: while (sent < 2) with (w \in {"w"}) { sent := sent + 1; net[w] := sent };
          collect: while (got < 1) { got := got + 1; m := net[self] }`,
        w: `${takeAll} sum: net["boss"] := m`,
      }),
    ],
  ])('needs no note for %s', async (_, given) => {
    expect(await notesOf('backlog', given)).toEqual([]);
  });
});

describe('a channel on the way of a burst', () => {
  const intake = 'pass: while (TRUE) { queue := net[self] }';
  const working = (target: string): string => `work: while (TRUE) { net["${target}"] := queue }`;

  it.each([
    ['in the middle', { boss: `${sendAll('net["in"]')} ${takeAll}`, in: intake, w: working('boss') }],
    ['at the start', { boss: `${sendAll('queue')} ${takeAll}`, w: working('boss') }],
    ['at the end', { boss: `${sendAll('net["in"]')} ${takeAll.replace('net[self]', 'queue')}`, in: intake }],
  ])('is doubted %s of a circle', async (_, codes) => {
    expect(await notesOf('backlog', systemOf(codes))).toHaveLength(1);
  });

  it.each([
    ['a pipeline', { boss: sendAll('net["in"]'), in: intake, w: working('sink'), sink: takeAll }],
    ['a pipeline that it starts', { boss: sendAll('queue'), w: working('sink'), sink: takeAll }],
    [
      'a sender that reads each answer',
      {
        boss: 'ask: while (sent < 2) { sent := sent + 1; queue := sent; hear: m := net[self] }',
        w: working('boss'),
      },
    ],
  ])('needs no note in %s', async (_, codes) => {
    expect(await notesOf('backlog', systemOf(codes))).toEqual([]);
  });
});

describe('a loop that sends only through channels', () => {
  const notesOn = (boss: string): Promise<readonly string[]> =>
    notesOf('scope', {
      algorithm: `archetype Boss(ref jobs, ref results) variables sent = 0, got = 0, m; { ${boss} }
        archetype Worker(ref jobs, ref results) { work: while (TRUE) { results := jobs } }
        variables there = NewChannel(2), back = NewChannel(2);
        fair process (B = 1) == instance Boss(ref there, ref back) mapping @1 via Channel mapping @2 via Channel;
        fair process (W = 2) == instance Worker(ref there, ref back) mapping @1 via Channel mapping @2 via Channel;`,
      options: { properties: ['<>(pc[1] = "Done")'] },
    });

  it('is named if it reads the answers only after its end', async () => {
    expect(await notesOn(`${sendAll('jobs')} ${takeAll.replace('net[self]', 'results')}`)).toEqual([
      expect.stringMatching(
        /Boss.send .* full channel there, while the messages from Worker.work stay unread/,
      ),
    ]);
  });

  it('needs no note if it reads each answer', async () => {
    const inTurn = 'ask: while (sent < 2) { sent := sent + 1; jobs := sent; hear: m := results }';
    expect(await notesOn(inTurn)).toEqual([]);
  });
});

describe('a reader that waits for a third process', () => {
  const map = `${sendAll('net["reduce"]')} ctl["master"] := "mapped"`;
  const hear = (label: string): string => `${label}: m := ctl[self];`;
  const tell = (label: string): string => `${label}: ctl["reduce"] := 0;`;
  const reduce = `${hear('wait')} ${takeAll}`;
  const master = `${hear('a')} ${tell('b')}`;

  it.each([
    ['a message', { map, master, reduce }],
    ['a flag', { map, master: `${hear('a')} flag := TRUE`, reduce: `wait: await flag; ${takeAll}` }],
    ['a second message', { map, master: `${tell('first')} ${master}`, reduce: `${hear('first')} ${reduce}` }],
    [
      'a message, and reports back',
      { map, master: `${master} ${hear('c')}`, reduce: `${reduce} ctl["master"] := 0` },
    ],
    [
      'a message, behind a relay',
      {
        map: map.replace('"reduce"', '"in"'),
        in: 'pass: while (TRUE) { net["reduce"] := net[self] }',
        master,
        reduce,
      },
    ],
  ])('is doubted if the end of the loop reaches it as %s', async (_, codes) => {
    expect(await notesOf('backlog', systemOf(codes))).toEqual([
      expect.stringContaining('waits at Areduce.wait'),
    ]);
  });

  it.each([
    ['is started at once', { map, master: `${tell('a')} ${hear('b')}`, reduce }],
    ['is stopped later', { map, master: `${tell('first')} ${master}`, reduce: `${reduce} ${hear('stop')}` }],
    [
      'is started before the loop',
      { map: `first: ctl["master"] := 0; ${map}`, master: `${master} ${hear('c')}`, reduce },
    ],
    [
      'registers first',
      {
        map,
        master: `serve: while (TRUE) { if (ctl[self] = "hello") { ctl["reduce"] := 0 } }`,
        reduce: `hello: ctl["master"] := "hello"; ${reduce}`,
      },
    ],
  ])('needs no note if it %s', async (_, codes) => {
    expect(await notesOf('backlog', systemOf(codes))).toEqual([]);
  });
});

describe('a reader that first waits at a failure detector', () => {
  const standby = (condition: string, options: Case['options']): Case => ({
    algorithm: tla`archetype Primary(ref net[_]) variables sent = 0; { ${sendAll('net[2]')} }
      archetype Standby(ref net[_], ref fd[_]) variables m; {
        wait: await ${condition};
        take: while (TRUE) { m := net[self] }
      }
      variables network = NewMailboxes(1..2), detector = NewFailureDetector(1..2);
      fair process (P = 1) == instance Primary(ref network[_]) mapping @1[_] via TcpMailbox;
      fair process (S = 2) == instance Standby(ref network[_], ref detector[_])
        mapping @1[_] via TcpMailbox mapping @2[_] via FailureDetector;`,
    options: { properties: ['<>(pc[1] = "Done")'], ...options },
  });

  it('is doubted with settings, if it waits for a suspicion', async () => {
    const settings = await withSettings('{}');
    expect(await notesOf('backlog', standby('fd[1]', settings))).toEqual([
      expect.stringContaining('its reader waits at Standby.wait'),
    ]);
    expect(await notesOf('backlog', standby('fd[1] \\in BOOLEAN', settings))).toEqual([]);
  });

  it('leaves a note on the loop without settings', async () => {
    expect(await notesOf('backlog', standby('fd[1]', {}))).toEqual([]);
    expect(await notesOf('scope', standby('fd[1]', {}))).toContainEqual(
      expect.stringContaining('Primary.send'),
    );
  });
});

describe('a loop that reads before each send', () => {
  const source = sendAll('net["boss"]');
  const forwarding = (rest = ''): string =>
    `deal: while (sent < 2) { sent := sent + 1; net["w"] := net[self]; ${rest} };`;
  const collect = 'collect: while (got < 2) { got := got + 1; m := ctl[self] };';
  const answering = (send: string): string =>
    `work: while (got < 2) { got := got + 1; m := net[self]; ${send} };`;
  const answer = 'ctl["boss"] := m';
  const waitsFirst = `wait: m := ctl[self]; ${takeAll}`;

  it.each([
    ['the messages from Aw.work stay unread', `${forwarding()} ${collect}`, answering(answer)],
    ['its reader waits at Aw.wait', `${forwarding()} go: ctl["w"] := 0`, waitsFirst],
  ])('is doubted if %s until it ends', async (obstacle, boss, w) => {
    expect(await notesOf('backlog', systemOf({ source, boss, w }))).toContainEqual(
      expect.stringMatching(`Aboss.deal .* ${obstacle}`),
    );
  });

  it.each([
    ['reads each answer', `${forwarding('hear: m := ctl[self]')} last: skip`, answering(answer)],
    ['gets one summary', `${forwarding()} sum: m := ctl[self]`, answering(`if (got = 2) { ${answer} }`)],
    ['starts its reader first', `go: ctl["w"] := 0; ${forwarding()} last: skip`, waitsFirst],
    ['stops its reader afterwards', `${forwarding()} stop: ctl["w"] := 0`, `${takeAll} stop: m := ctl[self]`],
    [
      'gets answers only in a later phase',
      `${forwarding()} ask: net["w"] := 0; net["w"] := 0; ${collect}`,
      `${takeAll} again: got := 0; ${answering(answer)}`,
    ],
  ])('needs no note if it %s', async (_, boss, w) => {
    const notes = await notesOf('backlog', systemOf({ source, boss, w }));
    expect(notes.filter((text) => text.includes('the loop at Aboss.deal'))).toEqual([]);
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

  it.each([
    [2, 1],
    [3, 0],
  ])('is found behind a relay: one that reads %i of 3 messages gets %i notes', async (last, count) => {
    const direct = reading(upTo(last), 'NewMailboxes({2, 3})');
    const relay = 'archetype Pass(ref net[_]) { pass: while (TRUE) { net[2] := net[self] } }';
    const instance = 'fair process (P = 3) == instance Pass(ref network[_]) mapping @1[_] via TcpMailbox;';
    const algorithm = `${relay} ${direct.algorithm.replace('net[2]', 'net[3]')} ${instance}`;
    expect(await notesOf('backlog', { ...direct, algorithm })).toHaveLength(count);
  });

  it.each([
    ['Jobs', 'look: m := net[self];', 1],
    ['Jobs', upTo(1), 0],
    ['1', 'look: m := net[self];', 0],
  ])('needs a loop if a larger constant can send more: up to %s, with `%s`', async (limit, code, count) => {
    const algorithm = reading(code).algorithm.replace('sent < 3', `sent < ${limit}`);
    const given = { algorithm, constants: 'Jobs', config: 'CONSTANT Jobs = 1' };
    const notes = await notesOf('backlog', { ...given, options: { properties: ['Termination'] } });
    expect(notes).toEqual(Array.from({ length: count }, () => expect.stringContaining('has no loop')));
  });

  it('is doubted with settings if it passes the messages on to a channel that nobody reads', async () => {
    const algorithm = reading('look: while (m < 3) { m := net[self]; found := m };')
      .algorithm.replace('Find(ref net[_])', 'Find(ref net[_], ref found)')
      .replace('variables network =', 'variables results = NewChannel(3), network =')
      .replace('Find(ref network[_])', 'Find(ref network[_], ref results) mapping @2 via Channel');
    const options = { properties: ['<>(sent = 3)'] };
    const withOwn = { ...options, ...(await withSettings('{}')) };
    expect(await notesOf('backlog', { algorithm, options })).toEqual([]);
    expect(await notesOf('backlog', { algorithm, options: withOwn })).toEqual([
      expect.stringContaining('Find.look fills results, which no archetype reads'),
    ]);

    const reader = 'archetype Show(ref found) variables n = 0; { show: while (TRUE) { n := found } }';
    const instance = 'fair process (R = 3) == instance Show(ref results) mapping @1 via Channel;';
    const whole = `${reader} ${algorithm} ${instance}`;
    expect(await notesOf('backlog', { algorithm: whole, options: withOwn })).toEqual([]);
    const withTicks = whole
      .replace('NewChannel(3)', 'NewIntervalChannel(3, 0)')
      .replace('@1 via Channel', '@1 via IntervalChannel');
    expect(await notesOf('backlog', { algorithm: withTicks, options: withOwn })).toEqual([]);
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
      expect.stringContaining('2 processes of P run on one node'),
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

  it.each([
    ["[][sent' - got <= 2]_sent", 'small-mailbox', 'a step in which the property'],
    ["[][UnreadCount(network'[2]) <= 2]_network", 'scope', 'holds only because of the capacity'],
    ["[][(UnreadCount(network[2]))' <= 2]_network", 'scope', 'holds only because of the capacity'],
    ["[][<<0, 0, 0>>[sent' - got' + 1] = 0]_sent", 'scope', 'cannot be evaluated there'],
  ] as const)('is needed by %s, which gets a note of the kind %s', async (property, kind, text) => {
    const { noteDetails } = await reportOf({ ...claiming('TRUE'), options: { properties: [property] } });
    expect(noteDetails.filter((note) => note.text.includes('the capacity of'))).toMatchObject([
      { kind, text: expect.stringContaining(text) },
    ]);
  });

  it.each([
    "[][got' = got + 1]_got",
    "[][network'[2].capacity = 2]_vars",
    '[][Next]_vars',
    tla`[][Next /\ UnreadCount(network[2]) >= 0]_vars`,
    "[][sent' # sent => ENABLED P]_vars",
  ])('is not needed by %s', async (property) => {
    const { notes } = await reportOf({ ...claiming('TRUE'), options: { properties: [property] } });
    expect(notes.join()).not.toContain('the capacity of');
  });

  it.each([
    ['DOMAIN q.messages', 'TRUE'],
    ['1..Len(q.messages)', 'TRUE'],
    ['DOMAIN q.messages', 'UnreadCount(network[2]) = sent - got'],
  ])('is doubted if a claim about the messages at %s needs it, beside %s', async (positions, other) => {
    const close = tla`\A q \in network[2].unread : \A i, j \in ${positions} : q.messages[i] - q.messages[j] < 2`;
    expect(await notesOf('small-mailbox', claiming(tla`${other} /\ ${close}`))).toHaveLength(1);
  });

  it.each([
    'UnreadCount(network[2]) <= 2',
    tla`\A q \in network[2].unread : Len(q.messages) <= 2`,
    'Cardinality(Unread(network[2])) <= 2',
  ])('is only named if %s repeats it', async (invariant) => {
    expect(await notesOf('scope', claiming(invariant))).toEqual([
      expect.stringMatching(/^The invariant .* holds only because of the capacity of `network`/su),
    ]);
  });

  it.each([
    ['await ~flag;', true, 1],
    ['await ~flag;', false, 0],
    ['skip;', true, 0],
  ])(
    'may hide a deadlock at `%s`. With deadlocks checked: %s, it gets %i notes',
    async (guard, checksDeadlock, count) => {
      const { algorithm } = systemOf({
        sender: 'a: net["printer"] := 1; b: net["printer"] := 2; c: flag := TRUE',
        printer: `on: ${guard} ${takeAll}`,
      });
      const bounded = algorithm.replace(
        /data = NewMailboxes\((.*?)\),/,
        'data = NewBoundedMailboxes($1, 1),',
      );
      expect(await notesOf('small-mailbox', { algorithm: bounded, checksDeadlock })).toEqual(
        Array.from({ length: count }, () => expect.stringContaining('`data`: a deadlock')),
      );
    },
  );

  it.each([
    [tla`UnreadCount(network[2]) > 0 => sent - got < 4`, 1],
    [tla`UnreadCount(network[2]) <= 2`, 0],
    [tla`UnreadCount(network[2]) <= 2 /\ sent = got + UnreadCount(network[2])`, 0],
  ])('is doubted with settings if a claim also fails without the surplus: %s', async (invariant, count) => {
    const given = claiming(invariant);
    const options = { ...given.options, ...(await withSettings('{}')) };
    expect(await notesOf('small-mailbox', { ...given, options })).toHaveLength(count);
    expect(await notesOf('small-mailbox', given)).toEqual([]);
  });

  it.each([
    ['NewBoundedMailboxes({2}, 2)', 1],
    ['NewBoundedMailboxes({2}, 1024)', 0],
    ['NewMailboxes({2})', 0],
    ['NewBoundedMailboxes({2}, 2) @@ NewMailboxes({1})', 1],
  ])('is among the assumptions of a verdict, unless it is the real one: %s', async (mailboxes, count) => {
    const algorithm = claiming('TRUE').algorithm.replace('NewBoundedMailboxes({2}, 2)', mailboxes);
    for (const options of [{}, await withSettings('{}')]) {
      const { assumptions } = await reportOf({ algorithm, options });
      expect(assumptions?.filter((text) => text.includes('further ahead in network'))).toHaveLength(count);
    }
  });

  it('is not named for a count that holds beyond it', async () => {
    expect(await notesOf('scope', claiming('sent = got + UnreadCount(network[2])'))).toEqual([]);
  });

  it('is doubted if an invariant that also reads the mailbox needs it', async () => {
    const algorithm = tla`archetype Producer(ref net[_], ref taken) variables sent = 0, wasAhead = FALSE; {
        p: while (sent < 4) { sent := sent + 1; net[2] := sent; wasAhead := wasAhead \/ sent > taken + 2 }
      }
      archetype Consumer(ref net[_], ref taken) { c: while (taken < 4) { taken := net[self] } }
      variables network = NewBoundedMailboxes({2}, 2), got = 0;
      process (P = 1) == instance Producer(ref network[_], ref got) mapping @1[_] via TcpMailbox;
      process (C = 2) == instance Consumer(ref network[_], ref got) mapping @1[_] via TcpMailbox;`;
    const options = { invariants: [tla`UnreadCount(network[2]) <= 2 /\ ~wasAhead`] };
    expect(await notesOf('small-mailbox', { algorithm, options })).toHaveLength(1);
  });

  it.each([
    'got <= sent',
    'UnreadCount(network[2]) <= 2',
    tla`UnreadCount(network[2]) <= 2 /\ sent = got + UnreadCount(network[2])`,
    'network[2].capacity = 2',
  ])('is not doubted for %s', async (invariant) => {
    expect(await notesOf('small-mailbox', claiming(invariant))).toEqual([]);
  });
});
