import { describe, expect, it } from 'vitest';
import { notesOf, withSettings } from './specs.ts';
import type { Case } from './specs.ts';

async function doubtsOf(yaml: string | undefined, given: Case): Promise<readonly string[]> {
  const options = yaml === undefined ? undefined : await withSettings(yaml);
  return notesOf('other-program', { ...given, options });
}

describe('a receiver that does not run', () => {
  const queue = `mapping macro Queue {
    read { await $variable # <<>>; with (m = Head($variable)) { $variable := Tail($variable); yield m } }
    write { yield Append($variable, $value) }
  }`;
  const system = (send: string): Case => ({
    algorithm: `archetype AClient(ref net[_]) variables x = 2; { pick: x := x; ask: ${send} := 1 }
      archetype AServer(ref net[_]) variables x = 0; { take: x := net[self] }
      variables network = NewMailboxes({2, 3});
      process (Client = 1) == instance AClient(ref network[_]) mapping @1[_] via TcpMailbox;
      process (Server = 2) == instance AServer(ref network[_]) mapping @1[_] via TcpMailbox;
      process (Spare = 3) == instance AServer(ref network[_]) mapping @1[_] via TcpMailbox;`,
  });

  it.each(['net[2]', 'net[x]'])('is doubted if it is left out, and a process writes %s', async (send) => {
    expect(await doubtsOf('leaveOut: [Server]', system(send))).toEqual([
      'Assumed: Server runs, but these settings do not start it. AClient.net may send to network[2], which no running process reads, and run drops such a message. Remove it from leaveOut. Accept this if your host or another program does its work, or if it only injects faults',
    ]);
  });

  it('is not doubted if all messages go to others', async () => {
    expect(await doubtsOf('leaveOut: [Spare]', system('net[2]'))).toEqual([]);
  });

  it('is doubted if it is an ordinary process', async () => {
    const algorithm = `${queue}
      archetype AClient(ref net[_]) { ask: net[2] := 7 }
      variables network = [id \\in 1..2 |-> <<>>];
      process (Client = 1) == instance AClient(ref network[_]) mapping @1[_] via Queue;
      process (Server = 2) { take: await network[2] # <<>> }`;
    expect(await doubtsOf('macros: { Queue: TcpMailbox }', { algorithm })).toEqual([
      expect.stringMatching(/^Assumed: Server runs.*network\[2\].*Make it an archetype/),
    ]);
    expect(await doubtsOf(undefined, { algorithm })).toEqual([]);
  });
});

describe('a process that does not run, and changes a variable', () => {
  const system = (fairness: string): string => `archetype AWait(ref go) { wait: await go }
    variables isOpen = FALSE;
    fair process (Waiter = 1) == instance AWait(ref isOpen);
    ${fairness} process (Opener \\in {2}) { open: isOpen := TRUE }`;
  const doubt = [expect.stringContaining('AWait.go shares isOpen with it, and may wait for ever')];
  const yaml = 'leaveOut: [Opener]';
  const ends = { units: 'Ends == <>(pc[1] = "Done")', config: 'PROPERTY Ends' };

  it('is doubted in a check of deadlocks', async () => {
    expect(await doubtsOf(yaml, { algorithm: system(''), checksDeadlock: true })).toEqual(doubt);
  });

  it('is doubted in a check of liveness', async () => {
    expect(await doubtsOf(yaml, { algorithm: system('fair'), ...ends })).toEqual([
      expect.stringContaining('The temporal properties may need its steps'),
    ]);
  });

  it('also if only the property says that it is fair', async () => {
    const units = 'Ends == WF_vars(Opener(2)) => <>(pc[1] = "Done")';
    expect(await doubtsOf(yaml, { algorithm: system(''), ...ends, units })).toHaveLength(1);
  });

  it('is not doubted in a check of invariants', async () => {
    expect(await doubtsOf(yaml, { algorithm: system('fair') })).toEqual([]);
  });

  it.each(['Persistent', 'Replicated'])('is not doubted if it only reads a value via %s', async (macro) => {
    const algorithm = `archetype ACount(ref n) { add: n := n + 1 }
      archetype AWatch(ref n) variables x = 0; { look: x := n }
      variables count = 0;
      process (Counter = 1) == instance ACount(ref count) mapping @1 via ${macro};
      process (Watcher = 2) == instance AWatch(ref count) mapping @1 via ${macro};`;
    expect(await doubtsOf('leaveOut: [Watcher]', { algorithm, checksDeadlock: true })).toEqual([]);
  });

  it('is doubted if it plays the host, which need not do the same', async () => {
    const algorithm = `mapping macro Take {
        read { await $variable # <<>>; with (m = Head($variable)) { $variable := Tail($variable); yield m } }
        write { assert FALSE; yield $value }
      }
      archetype AWait(ref in) variables x = 0; { wait: x := in }
      variables inputs = <<>>;
      process (Waiter = 1) == instance AWait(ref inputs) mapping @1 via Take;
      process (Feeder = 2) { feed: inputs := <<1>> }`;
    const settings = '{ leaveOut: [Feeder], macros: { Take: InputChannel } }';
    expect(await doubtsOf(settings, { algorithm, checksDeadlock: true })).toHaveLength(1);
  });
});

describe('a process that does not run, and shares nothing', () => {
  const system = (ticker: string): string => `archetype AWork() { work: skip }
    variables tock = FALSE;
    process (Worker = 1) == instance AWork();
    process (Ticker = 2) { tick: ${ticker} }`;
  const endless = system('while (TRUE) { tock := ~tock }');

  it('is doubted if its loop may hide a deadlock', async () => {
    expect(await doubtsOf('{}', { algorithm: endless, checksDeadlock: true })).toEqual([
      expect.stringContaining('Its loop at tick may hide a deadlock'),
    ]);
  });

  it('is not doubted without a loop, or without a check of deadlocks', async () => {
    expect(await doubtsOf('{}', { algorithm: system('tock := TRUE'), checksDeadlock: true })).toEqual([]);
    expect(await doubtsOf('{}', { algorithm: endless })).toEqual([]);
  });
});
