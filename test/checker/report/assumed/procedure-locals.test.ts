/** The initial values of a procedure's locals belong to the step that calls it, and so do their reads. */
import { describe, expect, it } from 'vitest';
import { notesOf, reportOf } from './specs.ts';

const tla = String.raw;

describe('an initial value that has to wait', () => {
  const receiving = (sending: string, local = 'message = net[self]'): string =>
    `procedure Take(ref net[_]) variables ${local}; { take: assert message = 1; return; }
     archetype ASend(ref net[_]) { send: ${sending} }
     archetype AReceive(ref net[_]) { receive: call Take(ref net[_]); }
     variables network = NewMailboxes(1..2);
     fair process (Send = 1) == instance ASend(ref network[_]) mapping network[_] via TcpMailbox;
     fair process (Receive = 2) == instance AReceive(ref network[_]) mapping network[_] via TcpMailbox;`;

  it('lets the call go on once the message is there', async () => {
    const report = await reportOf({ algorithm: receiving('net[2] := 1'), config: 'PROPERTY Termination' });
    expect(report).toMatchObject({ result: 'ok', distinct: 4 });
  });

  it.each(['message = net[self]', tla`message \in {}`])('blocks the call for ever: %s', async (local) => {
    const report = await reportOf({ algorithm: receiving('skip', local), checksDeadlock: true });
    expect(report.result).toBe('deadlock');
  });
});

describe('an initial value that reads a resource', () => {
  const calling = (code: string, second: string, macro: string): string =>
    tla`procedure Look(ref source) variables seen = source; { look: return; }
      archetype A(ref a, ref b) { ${code} }
      variables x = 0, y = ${second};
      process (P \in 1..2) == instance A(ref x, ref y) mapping x via Replicated mapping y via ${macro};`;

  it('counts as a second replicated variable of the calling step', async () => {
    const algorithm = calling('both: a := 1; call Look(ref b);', '0', 'Replicated');
    expect(await notesOf('two-deciders', { algorithm })).toEqual([expect.stringContaining('A.both uses')]);
  });

  it('counts only for the argument of that call', async () => {
    const algorithm = calling('one: a := 1; call Look(ref a); other: call Look(ref b);', '0', 'Replicated');
    expect(await notesOf('two-deciders', { algorithm })).toEqual([]);
  });

  it('counts as a time at which the calling step decides', async () => {
    const algorithm = calling('both: a := 1; call Look(ref b);', 'NewClock(1)', 'Clock');
    expect(await notesOf('late-decision', { algorithm })).toHaveLength(1);
  });
});

it('an initial value that tests a shared clock against a fixed time is doubted', async () => {
  const algorithm = tla`procedure Look(ref clock) variables isLate = clock >= 1; { look: return; }
    archetype A(ref clock) { a: call Look(ref clock); }
    variables time = NewClock(2);
    process (P \in 1..2) == instance A(ref time) mapping time via Clock;`;
  expect(await notesOf('clock-skew', { algorithm })).toHaveLength(1);
});
