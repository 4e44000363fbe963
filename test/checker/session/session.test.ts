import { describe, expect, it } from 'vitest';
import { memorySurroundings } from '../../../checker/index.ts';
import type { SessionRequest } from '../../../checker/session/index.ts';
import { Source } from '../../../compiler/index.ts';
import { Client, followAll, textsOf } from './client.ts';

const dial = `VARIABLE x
Init == x \\in {0, 1}
Add(n) == x + n <= 4 /\\ x' = x + n
Reset == x = 4 /\\ x' = 2
Next == (\\E n \\in 1..2 : Add(n)) \\/ Reset
Spec == Init /\\ [][Next]_x /\\ WF_x(Next)
Small == x # 3
Below == x < 4
OnceOne == <>(x = 1)
StartsLow == x < 2
OneThenThree == x = 1 ~> x = 3
Careful == [][x' # x + 2]_x`;
const dialWith = (config = ''): Client => new Client(textsOf(dial, `SPECIFICATION Spec ${config}`));
const valuesOn = async (client: Client, path: readonly number[] = []): Promise<string> =>
  (await client.diagram(path)).boxes.map(({ state }) => state?.[0]?.[1]).join(' ');

describe('the steps of a session', () => {
  const client = dialWith('CONSTRAINT Below');

  it('start with the initial states', async () => {
    expect((await client.steps([])).enabled).toMatchObject([
      { count: 2, moves: [{ changes: [['x', '=', '0']] }, { changes: [['x', '=', '1']] }] },
    ]);
  });

  it('have their arguments and changes, and name the constraint that they leave', async () => {
    const [{ label, moves } = {}] = (await client.steps([0, 1])).enabled;
    expect(label).toBe('Add');
    expect(moves?.map(({ args, changes, excludedBy }) => [args, changes, excludedBy])).toEqual([
      [[['n', '1']], [['x', '=', '3', '2']], undefined],
      [[['n', '2']], [['x', '=', '4', '2']], 'Below'],
    ]);
    expect(await followAll(client)).toEqual({ distinct: 4, depth: 2 });
  });

  it('name the false guard of each disabled instance of an action', async () => {
    expect((await client.steps([1, 1])).blocked).toMatchObject([
      { names: ['Add(2)'], waitsFor: [{ text: 'x + n <= 4' }] },
      { names: ['Reset'], waitsFor: [{ text: 'x = 4', place: { file: 'Toy.tla', line: 6 } }] },
    ]);
  });

  it('show the messages of a mailbox, and not the records of its model', async () => {
    const texts = textsOf('', 'SPECIFICATION Spec');
    const source = new Source(
      'Toy.tla',
      `---- MODULE Toy ----
      EXTENDS Resources
      (* --mpcal Toy {
        archetype AVoter(ref net[_]) { cast: net[2] := [type |-> "vote", term |-> 7] }
        archetype ATeller(ref net[_]) variables m; { count: m := net[self] }
        variables boxes = NewMailboxes({1, 2});
        process (Voter = 1) == instance AVoter(ref boxes[_]) mapping boxes[_] via TcpMailbox;
        process (Teller = 2) == instance ATeller(ref boxes[_]) mapping boxes[_] via TcpMailbox;
      } *)
      ====`,
    );
    const voting = new Client({ ...texts, source });
    const changes = async (path: number[]): Promise<unknown> =>
      (await voting.steps(path)).enabled[0]?.moves[0]?.changes;
    expect(await changes([0])).toContainEqual(['sends', ':', 'vote (term = 7) to boxes[2]']);
    expect(await changes([0, 0])).toContainEqual(['gets', ':', 'vote (term = 7) from 1']);
    expect(String(await changes([0]))).not.toContain('messages');
  });

  it('include a failing process and a waiting one beside an enabled one', async () => {
    const algorithm = `(* --algorithm Toy { variables n = 0;
      process (A = 1) { a: assert n > 0; }  process (B = 2) { b: await n = 1; }  process (C = 3) { c: n := 1; } } *)`;
    const { enabled, blocked } = await new Client(textsOf(algorithm, 'SPECIFICATION Spec')).steps([0]);
    expect(enabled).toMatchObject([
      { process: 'C(3)', label: 'c', count: 1 },
      { process: 'A(1)', count: 0, failure: expect.stringContaining('assertion failed') },
    ]);
    expect(blocked).toMatchObject([
      { names: ['B(2) b'], waitsFor: [{ text: 'n = 1', values: [{ name: 'n', value: '0' }] }] },
    ]);
  });

  it.each([[[0, 9, 0]], [[0, -1]], [[0, 0.5]], [[0, 'length']]])(
    'follow the damaged route %j as far as it fits',
    async (path) => {
      const route = path as number[];
      expect((await client.ask({ kind: 'trace', path: route, expressions: [] })).path).toEqual([0]);
      await expect(client.steps(route)).rejects.toThrow('does not fit');
    },
  );

  it('go on after a request that makes no sense', async () => {
    await expect(client.ask({ kind: 'other' } as unknown as SessionRequest)).rejects.toThrow('does not know');
    expect(await valuesOn(client, [1, 0])).toBe('1 2');
  });
});

describe('a trace in a session', () => {
  it('explains a violated invariant where the user reaches it, and shows a loop', async () => {
    const { boxes, loop } = await dialWith('INVARIANT Small').diagram([0, 1, 0, 0, 0]);
    expect(boxes.map(({ problem }) => problem?.split('\n').length)).toEqual([
      undefined,
      undefined,
      3,
      undefined,
      undefined,
    ]);
    expect(boxes[2]?.problem).toContain('because x # 3 is FALSE');
    expect(loop).toEqual({ from: 4, to: 1 });
  });

  it('evaluates new expressions, and rejects an invalid one with a hint', async () => {
    const client = dialWith();
    const { boxes } = await client.diagram([0, 1], ["x' - x", '4 \\div x']);
    expect(boxes.map(({ expressions }) => expressions?.map(([, value]) => value))).toEqual([
      ['2', expect.stringContaining('no value')],
      ['0', '2'],
    ]);
    await expect(client.diagram([0], ['Smal'])).rejects.toThrow('Did you mean');
  });

  it('lets an expression read only the files that the spec reads, and writes no file', async () => {
    const files = new Map([
      ['own.json', '[1]'],
      ['other.json', '[2]'],
    ]);
    const spec = `VARIABLE x  Own == JsonDeserialize("own.json")
      Init == x = Own  Next == JsonSerialize("out.json", x) /\\ x' = x`;
    const surroundings = memorySurroundings(files, { SECRET: 'yes' });
    const client = new Client(textsOf(spec, 'INIT Init NEXT Next', { surroundings }));
    const expressions = [
      'Own',
      'JsonDeserialize("other.json")',
      'LET f[i \\in 1..2] == IF i = 1 THEN JsonDeserialize("other.json") ELSE f[1] IN f',
      'JsonSerialize("own.json", <<3>>)',
      'DOMAIN IOEnv',
    ];
    const { boxes } = await client.diagram([0, 0], expressions);
    expect(boxes[1]?.expressions?.map(([, value]) => value)).toEqual([
      '<<1>>',
      expect.stringContaining('only the files that the spec reads'),
      expect.stringContaining('only the files that the spec reads'),
      expect.stringContaining('may not write'),
      '{}',
    ]);
    expect([...files.values()]).toEqual(['[1]', '[2]']);
  });
});

describe('a check from a state', () => {
  it('finds a counterexample that begins with the steps so far', async () => {
    const client = dialWith('INVARIANT Small');
    expect(await valuesOn(client, (await client.check([])).path)).toBe('1 3');
    expect(await valuesOn(client, (await client.check([0, 1, 1])).path)).toBe('0 2 4 2 3');
  });

  it.each([
    ['OnceOne', [0, 0, 0], 'ok'],
    ['OnceOne', [0, 1], 'property'],
    ['StartsLow', [0, 1, 1], 'ok'],
    ['OneThenThree', [1, 1, 0], 'ok'],
    ['OneThenThree', [1, 0], 'property'],
    ['Careful', [0, 1], 'property'],
  ])('judges %s on the whole behaviour after the route %j', async (property, path, result) => {
    expect((await dialWith(`PROPERTY ${property}`).check(path)).result).toBe(result);
  });

  it('does not trust fairness to single values of a SYMMETRY after some steps', async () => {
    const token = `CONSTANT Ids VARIABLES holder, stopped
vars == <<holder, stopped>>
Pass(i) == ~stopped /\\ holder = i /\\ holder' \\in Ids \\ {i} /\\ UNCHANGED stopped
Stop(i) == ~stopped /\\ holder = i /\\ stopped' = TRUE /\\ UNCHANGED holder
Next == \\E i \\in Ids : Pass(i) \\/ Stop(i)
Spec == holder \\in Ids /\\ stopped = FALSE /\\ [][Next]_vars /\\ \\A i \\in Ids : WF_vars(Pass(i)) /\\ WF_vars(Stop(i))
Stops == <>stopped
Orders == Permutations(Ids)`;
    const config =
      'SPECIFICATION Spec PROPERTY Stops CONSTANT Ids = {a, b} SYMMETRY Orders CHECK_DEADLOCK FALSE';
    expect((await new Client(textsOf(token, config)).check([0, 0])).result).toBe('property');
  });

  it('does not trust a SYMMETRY for the rest of a property about single values', async () => {
    const token = String.raw`CONSTANT Ids VARIABLES holder, phase
vars == <<holder, phase>>
Next == phase' = 1 - phase /\ (holder' \in Ids \ {holder} \/ UNCHANGED holder)
Spec == holder \in Ids /\ phase = 0 /\ [][Next]_vars /\ WF_vars(Next)
Shared == \A i \in Ids : []<>(holder = i) /\ []<>(phase = 1)
Orders == Permutations(Ids)`;
    const config = 'SPECIFICATION Spec PROPERTY Shared CONSTANT Ids = {a, b} SYMMETRY Orders';
    expect((await new Client(textsOf(token, config)).check([0, 0])).result).toBe('property');
  });

  it('places the loop of a lasso after the steps so far', async () => {
    const client = dialWith('PROPERTY OneThenThree');
    const finding = await client.check([1, 0]);
    expect((await client.diagram(finding.path ?? [], [], finding)).loop).toEqual({ from: 3, to: 1 });
    expect(await valuesOn(client, finding.closedPath)).toBe('1 2 4 2');
  });

  it('names the formulas behind a success', async () => {
    const { verdict, notes } = await dialWith('PROPERTY OnceOne').check([0, 0, 0]);
    expect(notes.join()).not.toContain('vacuously');
    expect(verdict).toContain('Nothing wrong was found from state 3 on\nChecked: property OnceOne');
  });

  it('names what a success assumes of a real run', async () => {
    const source = new Source(
      'Toy.tla',
      `---- MODULE Toy ----
      EXTENDS Resources
      (* --mpcal Toy {
        archetype AJob(ref work) variables result; { start: work := 1; finish: result := work }
        process (Job = 1) == instance AJob(NewTask({Ok(1)})) mapping @1 via Task;
      } *)
      ====`,
    );
    const { verdict } = await new Client({ ...textsOf('', 'SPECIFICATION Spec'), source }).check([]);
    expect(verdict).toMatch(/\nAssumed: .*; each task returns a listed value/u);
  });

  it('gives no verdict outside the constraints', async () => {
    await expect(dialWith('CONSTRAINT Below').check([0, 1, 1])).rejects.toThrow('Below excludes this state');
  });
});

describe('the state graph', () => {
  it('keeps the names of steps off the states', async () => {
    const jugs = `VARIABLES big, small
Init == big = 0 /\\ small = 0
FillTheBigJug == big' = 2 /\\ small' = small
EmptyTheBigJug == big' = 0 /\\ small' = small
FillTheSmallJug == small' = 1 /\\ big' = big
EmptyTheSmallJug == small' = 0 /\\ big' = big
Next == FillTheBigJug \\/ EmptyTheBigJug \\/ FillTheSmallJug \\/ EmptyTheSmallJug`;
    const { graph } = await new Client(textsOf(jugs, 'INIT Init NEXT Next')).ask({ kind: 'graph', path: [] });
    const covering = graph.edges.filter(({ x, y, label }) =>
      graph.nodes.some(
        (node) =>
          2 * Math.abs(node.x - x) < node.width + 6 * label.length &&
          2 * Math.abs(node.y - y) < node.height + 12,
      ),
    );
    expect([graph.edges.length, covering]).toEqual([12, []]);
  });

  it('has every state and transition of a small model, with its violations', async () => {
    const { graph } = await dialWith('INVARIANT Small').ask({ kind: 'graph', path: [] });
    const valueOf = (id: string): string | undefined =>
      graph.nodes.find((node) => node.id === id)?.lines[0]?.slice(4);
    expect(graph.isWhole).toBe(true);
    expect(
      graph.edges
        .map(({ from, to }) => `${valueOf(from)}${valueOf(to)}`)
        .sort()
        .join(' '),
    ).toBe('01 02 12 13 23 24 34 42');
    expect(graph.nodes.filter(({ problem }) => problem).map(({ id }) => valueOf(id))).toEqual(['3']);
  });

  it('shows only the next states of an infinite model', async () => {
    const client = new Client(
      textsOf("VARIABLE x  Init == x = 0  Next == x' = x + 1", 'INIT Init NEXT Next'),
    );
    const { graph } = await client.ask({ kind: 'graph', path: [0, 0] });
    expect([graph.isWhole, graph.nodes[0]?.lines, graph.nodes.at(-1)?.isCut]).toEqual([
      false,
      ['x = 1'],
      true,
    ]);
  });
});
