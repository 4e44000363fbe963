/** `trace validate --settings`, on logs as `run --record` writes them. */
import { describe, expect, it } from 'vitest';
import { specOf } from '../launch/specs.ts';
import { folderWith } from './check-spec.ts';
import { runIn } from './harness.ts';

type Access = readonly [kind: string, parameter: string, indices: readonly string[], value: string];

/** The log of one life of a process, which stays at its label `a`. Each event may follow one of another log. */
function logOf(
  archetype: string,
  self: number,
  life: number,
  events: readonly (readonly [accesses: readonly Access[], cause?: Readonly<Record<string, number>>])[],
): Record<string, string> {
  const context = `${archetype}(${self})@life${life}`;
  const lines = [
    {
      format: 'mpcal-trace',
      version: 1,
      context,
      node: `${self}`,
      origin: 1000 * life,
      start: 0,
      constants: {},
    },
    ...events.map(([accesses, cause], index) => ({
      archetype,
      self: `${self}`,
      label: `${archetype}.a`,
      next: `${archetype}.a`,
      choices: [],
      accesses: accesses.map(([kind, parameter, ...rest]) => [kind, `${archetype}.${parameter}`, ...rest]),
      clock: { [context]: index + 1, ...cause },
      start: 2 * index,
      end: 2 * index + 1,
    })),
    { stopped: 'end' },
  ];
  return { [`${archetype}-${self}-${life}.log`]: lines.map((line) => `${JSON.stringify(line)}\n`).join('') };
}

async function validated(files: Record<string, string>): Promise<{ code: number; text: string }> {
  const logs = Object.keys(files).filter((name) => name.endsWith('.log'));
  const words = ['trace', 'validate', 's.tla', ...logs, '--settings', 's.yaml'];
  const { code, out, error } = await runIn(folderWith(files), ...words);
  return { code, text: `${out} ${error}`.replace(/\s+/gu, ' ') };
}

describe('a mailbox that loses messages in a crash', () => {
  const pair = (macro: string, initial: string, definitions = ''): Record<string, string> => ({
    ...specOf(
      String.raw`mapping macro Fifo {
        read { await $variable # <<>>; with (m = Head($variable)) { $variable := Tail($variable); yield m } }
        write { yield Append($variable, $value) } }
      archetype S(ref net[_], ref in) { a: while (TRUE) { net[2] := in } }
      archetype R(ref net[_]) { a: while (TRUE) { await net[self] > 0 } }
      variables net = ${initial};
      process (P = 1) == instance S(ref net[_], 1) mapping net[_] via ${macro};
      process (Q = 2) == instance R(ref net[_]) mapping net[_] via ${macro};`,
      definitions,
    ),
    's.yaml': `macros: { S.in: InputChannel${macro === 'Fifo' ? ', Fifo: TcpMailbox' : ''} }`,
  });
  const own = pair('Fifo', String.raw`[id \in 1..2 |-> <<>>]`);
  /** The sender sends 1, 2 and 3. Each list has the messages that one life of the receiver gets. */
  const run = (...lives: readonly (readonly number[])[]): Record<string, string> => {
    const sends = ['1', '2', '3'].map((value): [Access[]] => [
      [
        ['read', 'in', [], value],
        ['write', 'net', ['2'], value],
      ],
    ]);
    const receivers = lives.map((values, life) =>
      logOf(
        'R',
        2,
        life + 1,
        values.map((value, index) => [
          [['receive', 'net', ['2'], `${value}`]],
          { 'S(1)@life0': Math.max(...values.slice(0, index + 1)) },
        ]),
      ),
    );
    return Object.assign(logOf('S', 1, 0, sends), ...receivers) as Record<string, string>;
  };

  it('is named as the cause of the rejection, and the built-in macro explains the run', async () => {
    const { code, text } = await validated({ ...own, ...run([1], [3]) });
    expect(code, text).toBe(12);
    expect(text).toMatch(
      /lost messages in a crash\. S\(1\) sent 2 to S.net\[2\] .* R\(2\) restarted.* Fifo does not allow that\. Map the variable via the built-in TcpMailbox/u,
    );
    const mended = await validated({ ...pair('TcpMailbox', 'NewMailboxes(1..2)'), ...run([1], [3]) });
    expect(mended.code, mended.text).toBe(0);
  });

  it('is also named if the restart operator of the macro keeps the message', async () => {
    const keeping = pair('Fifo', String.raw`[id \in 1..2 |-> <<>>]`, 'Fifo_Restart(queue, crash) == {queue}');
    expect((await validated({ ...keeping, ...run([1], [3]) })).text).toContain(
      'in which Fifo_Restart allows',
    );
  });

  it('conforms if the restart has lost nothing', async () => {
    const { code, text } = await validated({ ...own, ...run([1], [2, 3]) });
    expect(code, text).toBe(0);
  });

  it.each([[[[1, 3]]], [[[1], [3, 2]]]])('is not blamed for the receipts %j', async (lives) => {
    const { code, text } = await validated({ ...own, ...run(...lives) });
    expect([code, text.includes('crash')], text).toEqual([12, false]);
  });
});

describe('the reads of a claimed Crdt', () => {
  const counter = (merger: string): Record<string, string> => ({
    ...specOf(String.raw`mapping macro Own { read { yield $variable } write { yield $variable + $value } }
      archetype A(ref count[_], ref in) { a: while (TRUE) { await count[self] >= in } }
      variables counts = [id \in 1..2 |-> 0];
      process (P \in 1..2) == instance A(ref counts[_], 0) mapping @1[_] via Own; ${merger}`),
    's.yaml': 'macros: { Own: { via: Crdt, type: counter }, A.in: InputChannel }',
    ...logOf('A', 1, 0, [
      [
        [
          ['read', 'count', ['1'], '99'],
          ['read', 'in', [], '5'],
        ],
      ],
    ]),
  });

  it('are accepted if an ordinary process merges, and the verdict names them with the inputs', async () => {
    const { code, text } = await validated(counter('process (Merger = 0) { m: counts[1] := counts[2] }'));
    expect(code, text).toBe(0);
    expect(text).toContain('; the reads of A.count, A.in were not tested');
  });

  it('are tested if the spec has no ordinary process', async () => {
    const { code, text } = await validated(counter(''));
    expect([code, text], text).toEqual([12, expect.stringContaining('the log has 99')]);
  });
});
