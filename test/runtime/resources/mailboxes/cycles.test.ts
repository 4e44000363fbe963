/** The default buffers hold 1,024 messages on each side, so 5,000 jobs fill every cycle here. */
import { openNode } from 'mpcal-ts/runtime';
import type { Plain, SystemNode } from 'mpcal-ts/runtime';
import { describe, expect, it } from 'vitest';
import { loadCompiled } from '../../../specs/compiled-spec.ts';
import { settle } from '../../../waiting.ts';
import { HubWorld } from '../../net/hub-world.ts';
import type { Factory } from '../../node/fixtures.ts';

/** Process 1 sends all jobs around a ring, and then collects them. No mailbox has the id of its reader. */
const textOf = (network: string): string => String.raw`---- MODULE ring ----
EXTENDS Resources
CONSTANTS Jobs, Size
Box(id) == <<"box", id>>
Network == ${network}
(* --mpcal ring {
  archetype ABoss(ref net[_], ref out) variables sent = 0, got = 0; {
    send: while (sent < Jobs) { sent := sent + 1; net[Box(1 + (1 % Size))] := sent; };
    collect: while (got < Jobs) { got := got + 1; with (job = net[Box(self)]) { assert job = got } };
    report: out := got;
  }
  archetype ARelay(ref net[_]) { pass: while (TRUE) { net[Box(1 + (self % Size))] := net[Box(self)] } }
  variables network = Network;
  process (Boss = 1) == instance ABoss(ref network[_], <<>>) mapping @1[_] via TcpMailbox mapping @2 via OutputChannel;
  process (Relay \in 2..Size) == instance ARelay(ref network[_]) mapping @1[_] via TcpMailbox;
} *)
====`;
type Spec = Record<'newABoss' | 'newARelay', Factory>;
const unbounded = (await loadCompiled('ring', textOf('NewMailboxes({Box(id) : id \\in 1..Size})'))) as Spec;
const bounded = (await loadCompiled(
  'ring',
  textOf('NewBoundedMailboxes({Box(id) : id \\in 1..Size}, 2)'),
)) as Spec;

interface Ring {
  /** The node of each process. */
  readonly nodes: string;
  readonly spec?: Spec;
  readonly jobs?: number;
  /** The options of the mailboxes, by node. */
  readonly options?: Readonly<Record<string, object>>;
  /** A process that never starts. */
  readonly missing?: number;
  readonly meanwhile?: (world: HubWorld) => void;
}

interface Outcome {
  readonly collected: Plain[];
  readonly warnings: string[];
  /** The messages that the boss's node holds for other nodes at the end. */
  undelivered: number;
}

async function runRing(ring: Ring): Promise<Outcome> {
  const { nodes, spec = unbounded, jobs = 5_000, options = {}, missing, meanwhile } = ring;
  const outcome: Outcome = { collected: [], warnings: [], undelivered: 0 };
  const constants = { Jobs: jobs, Size: nodes.length };
  const peers = (box: Plain): string => `${nodes[Number((box as Plain[])[1]) - 1]}:7000`;
  const world = new HubWorld();
  const environment = {
    ...world.time.environment,
    print: () => undefined,
    warn: ({ message }: Error) => void outcome.warnings.push(message),
  };
  const out = (count: Plain): void => void outcome.collected.push(count);
  const opened = new Map<string, SystemNode>();
  for (const name of new Set(nodes)) {
    const transport = world.network.from(name);
    opened.set(name, await openNode({ self: name, listen: `${name}:7000`, peers, environment, transport }));
  }
  for (const [position, name] of [...nodes].entries()) {
    const self = position + 1;
    const net = options[name] ?? {};
    const node = opened.get(name) as SystemNode;
    if (self === 1) await node.start(spec.newABoss, { self, constants, params: { net, out } } as never);
    else if (self !== missing)
      await node.start(spec.newARelay, { self, constants, params: { net } } as never);
  }
  meanwhile?.(world);
  world.time.advance(60_000);
  await settle();
  outcome.undelivered = opened.get('a')?.hub.undelivered ?? 0;
  return outcome;
}

describe('writers that wait for each other at full TCP mailboxes', () => {
  it.each(['a', 'aa', 'aaa', 'ab', 'aab', 'aba'])('finish on the nodes %s', async (nodes) => {
    expect(await runRing({ nodes })).toMatchObject({ collected: [5_000], warnings: [] });
  });

  it('finish on three nodes, although their connections break', async () => {
    const { collected } = await runRing({
      nodes: 'abc',
      jobs: 8_000,
      meanwhile({ network, time }) {
        network.faults = { cut: 0.1 };
        time.advance(20_000);
        network.faults = {};
      },
    });
    expect(collected).toEqual([8_000]);
  });

  it.each(['a', 'b'])('finish if only the node %s has a bound', async (name) => {
    const { collected } = await runRing({ nodes: 'ab', options: { [name]: { receiveChanSize: 50 } } });
    expect(collected).toEqual([5_000]);
  });

  it('are warned of when a buffer grows large', async () => {
    const { warnings } = await runRing({ nodes: 'a', jobs: 33_000 });
    expect(warnings).toEqual([expect.stringContaining('<<"box", 1>> has grown to 64 times its size')]);
  });

  it('stay blocked at the sizes that the host has given', async () => {
    const sizes = { sendChanSize: 10, receiveChanSize: 10 };
    const outcome = await runRing({ nodes: 'ab', options: { a: sizes, b: sizes } });
    expect(outcome).toMatchObject({ collected: [], undelivered: 10 });
  });

  it('stay blocked if the mailboxes of the spec have a capacity', async () => {
    expect(await runRing({ nodes: 'ab', spec: bounded })).toMatchObject({
      collected: [],
      undelivered: 1_024,
    });
  });
});

it('a pipeline keeps its back-pressure while its last stage does not read', async () => {
  const outcome = await runRing({ nodes: 'abc', missing: 3, jobs: 20_000 });
  expect(outcome).toMatchObject({ collected: [], undelivered: 1_024 });
});
