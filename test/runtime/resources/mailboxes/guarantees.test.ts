/** The guarantees of the manual's page on mailboxes, through their options and in virtual time. */
import { describe, expect, it, vi } from 'vitest';
import * as rt from '../../../../runtime/index.ts';
import { schema } from '../../../../runtime/generated.ts';
import { Harness } from '../../../../runtime/testing/index.ts';
import { HubWorld } from '../../net/hub-world.ts';

type Options = Partial<rt.MailboxesOptions<unknown>>;
type Net = rt.Mailboxes<unknown>;

/** Processes whose mailbox n is at `n<n>:1`, unless `addressOf` says otherwise. */
class World extends HubWorld {
  readonly harness = new Harness();
  readonly warnings: string[] = [];
  private readonly make: (options: rt.MailboxesOptions<unknown>) => Net;

  constructor(make: World['make'] = rt.newTcpMailboxes) {
    super();
    this.make = make;
  }

  start(id: number, options: Partial<rt.HubOptions> = {}): Promise<rt.Hub> {
    const warn = ({ message }: Error): void => void this.warnings.push(message);
    return this.hub(`n${id}:1`, { environment: { ...this.time.environment, warn }, ...options });
  }

  open(hub: rt.Hub, id: number, options: Options = {}): Net {
    return this.make({ hub, local: [id], addressOf: (to) => `n${Number(to)}:1`, ...options });
  }

  async process(id: number, options?: Options): Promise<Net> {
    return this.open(await this.start(id), id, options);
  }

  /** Writes each value in a section of its own, until one blocks. Returns the number of those that commit. */
  send(net: Net, id: number, ...values: readonly rt.Value[]): number {
    const blocked = values.findIndex((value) => {
      const attempt = this.harness.attempt();
      if (net.writeAt(attempt, id, value)) return !attempt.commitNow();
      attempt.abort();
      return true;
    });
    return blocked < 0 ? values.length : blocked;
  }

  /** Reads until nothing has arrived for three seconds. */
  drain(net: Net, id: number): rt.Value[] {
    const values: rt.Value[] = [];
    for (;;) {
      this.time.advance(3_000);
      const attempt = this.harness.attempt();
      const value = net.readAt(attempt, id);
      attempt.commitNow();
      if (value === undefined) return values;
      values.push(value);
    }
  }

  /** Makes the effects of later sections wait for `harness.domain.sync`. */
  holdEffects(): void {
    this.harness.domain.durable({ collect: () => undefined });
  }
}

const times = (count: number, value: rt.Value): rt.Value[] => Array<rt.Value>(count).fill(value);
const minute = 60_000;

describe.each([
  ['TCP', rt.newTcpMailboxes],
  ['relaxed', rt.newRelaxedMailboxes],
] as const)('%s mailboxes', (_, make) => {
  it('skip a message that does not fit the schema, and report that at most once a minute', async () => {
    const world = new World(make);
    const sender = await world.process(1);
    const receiver = await world.process(2, { schema: schema.natural });
    world.send(sender, 2, 1, 'wrong', 'wrong', 2);
    expect([world.drain(receiver, 2), world.warnings.length]).toEqual([[1, 2], 1]);
    world.time.advance(minute);
    world.send(sender, 2, 'wrong');
    expect(world.drain(receiver, 2)).toEqual([]);
    expect(world.warnings.slice(1)).toEqual([expect.stringContaining('refused 2 messages')]);
  });

  it('call addressOf once for each id, and again after readdress', async () => {
    const world = new World(make);
    let address = 'n2:1';
    const sender = await world.process(1, { addressOf: () => address });
    const old = await world.process(2);
    const moved = world.open(await world.start(3), 2);
    world.send(sender, 2, 'first');
    address = 'n3:1';
    world.send(sender, 2, 'second');
    sender.readdress(2);
    world.send(sender, 2, 'third');
    expect([world.drain(old, 2), world.drain(moved, 2)]).toEqual([['first', 'second'], ['third']]);
  });
});

describe('TCP mailboxes', () => {
  it('deliver later messages after more rejected ones than fit into the mailbox', async () => {
    const world = new World();
    const sender = await world.process(1);
    const receiver = await world.process(2, { receiveChanSize: 2, schema: schema.natural });
    world.send(sender, 2, 1, ...times(6, 'wrong'), 2);
    expect(world.drain(receiver, 2)).toEqual([1, 2]);
  });

  it.each<[Options, number]>([
    [{ sendChanSize: 3 }, 3],
    [{ receiveChanSize: 4 }, 4],
    [{ sendChanBytes: 4_500 }, 5],
    [{ receiveChanBytes: 5_500 }, 6],
  ])('block a writer once the send buffer is full: %j', async (options, count) => {
    const world = new World();
    expect(world.send(await world.process(1, options), 2, ...times(9, 'x'.repeat(1_000)))).toBe(count);
  });

  it.each<Options>([{ receiveChanSize: 2 }, { receiveChanBytes: 1_500 }])(
    'count local messages that wait for a sync against the limits: %j',
    async (options) => {
      const world = new World();
      const net = await world.process(1, options);
      world.holdEffects();
      expect(world.send(net, 1, ...times(9, 'x'.repeat(1_000)))).toBe(2);
    },
  );

  it('count the unread bytes of disconnected senders against the others', async () => {
    const world = new World();
    const hub = await world.start(2);
    world.open(hub, 2, { receiveChanBytes: 1_500 });
    for (let life = 0; life < 4; life += 1) {
      const { transport, die } = world.processTransport('n1');
      world.send(world.open(await world.start(1, { transport }), 1), 2, ...times(3, 'x'.repeat(1_000)));
      world.time.advance(500);
      die('n1:1');
    }
    expect(hub.counters.messagesIn).toBe(2);
  });

  it('give a reopened mailbox the unread messages of its own process', async () => {
    const world = new World();
    const hub = await world.start(1);
    const net = world.open(hub, 1);
    world.send(net, 1, 'first', 'second');
    await net.close();
    expect(world.drain(world.open(hub, 1), 1)).toEqual(['first', 'second']);
  });

  it('give a reopened mailbox the message that waited for a sync when it closed', async () => {
    const world = new World();
    const hub = await world.start(1);
    const net = world.open(hub, 1);
    world.holdEffects();
    world.send(net, 1, 'held');
    await net.close();
    await world.harness.domain.sync();
    expect(world.drain(world.open(hub, 1), 1)).toEqual(['held']);
  });

  it('give a reopened mailbox the message that an aborted section had taken', async () => {
    const world = new World();
    const hub = await world.start(1);
    const net = world.open(hub, 1);
    world.send(net, 1, 'taken');
    const attempt = world.harness.attempt();
    net.readAt(attempt, 1);
    await net.close();
    attempt.abort();
    expect(world.drain(world.open(hub, 1), 1)).toEqual(['taken']);
  });

  it.each<[string, number, boolean, Options, boolean]>([
    ['for ever by default', 60, false, {}, true],
    ['until forgetAfterMilliseconds', 1, false, { forgetAfterMilliseconds: 2 * minute }, true],
    ['no longer than forgetAfterMilliseconds', 3, false, { forgetAfterMilliseconds: 2 * minute }, false],
    ['for ten minutes after the set has closed', 9, true, {}, true],
    ['no longer than ten minutes after the set has closed', 12, true, {}, false],
  ])('keep the messages for an unreachable peer %s', async (_, minutes, closes, options, isKept) => {
    const world = new World();
    const sender = await world.process(1, options);
    world.send(sender, 2, 'early');
    if (closes) await sender.close();
    world.time.advance(minutes * minute);
    const receiver = await world.process(2);
    world.time.advance(minute);
    expect(world.drain(receiver, 2)).toEqual(isKept ? ['early'] : []);
  });
});

describe('mailboxes without options', () => {
  it.each([
    [1_024, 'small'],
    [4, 'x'.repeat(4 * 1024 * 1024)],
  ])('are full after 1,024 messages or 16 MiB (%#)', async (count, message) => {
    const world = new World();
    expect(world.send(await world.process(1), 1, ...Array<string>(count + 1).fill(message))).toBe(count);
  });

  it('give a peer 2 s to connect and 10 s of silence, and never forget it', async () => {
    const world = new World();
    const hub = await world.start(1);
    const open = vi.spyOn(hub, 'openReliable');
    world.send(world.open(hub, 1), 2, 'hello');
    expect(open.mock.calls[0]?.[2]).toMatchObject({
      dialTimeoutMilliseconds: 2_000,
      writeTimeoutMilliseconds: 10_000,
      forgetAfterMilliseconds: Infinity,
    });
  });
});

it('onSent does not see the messages of a section that aborts', async () => {
  const world = new World();
  const seen = [] as rt.Value[];
  const sender = await world.process(1, { onSent: (message) => void seen.push(message) });
  const attempt = world.harness.attempt();
  sender.writeAt(attempt, 2, 'aborted');
  attempt.abort();
  world.send(sender, 2, 'sent');
  expect(seen).toEqual(['sent']);
});

describe('relaxed mailboxes', () => {
  it('do not block a writer whose own mailbox is full', async () => {
    const world = new World(rt.newRelaxedMailboxes);
    const net = await world.process(1, { receiveChanSize: 1 });
    expect([world.send(net, 1, 'kept', 'dropped'), world.drain(net, 1)]).toEqual([2, ['kept']]);
  });

  it('send urgent messages to the new address too after readdress', async () => {
    const world = new World(rt.newRelaxedMailboxes);
    let address = 'n2:1';
    const sender = await world.process(1, { addressOf: () => address, isUrgent: () => true });
    const moved = world.open(await world.start(3), 2);
    world.send(sender, 2, 'lost');
    address = 'n3:1';
    sender.readdress(2);
    world.send(sender, 2, 'urgent');
    expect(world.drain(moved, 2)).toEqual(['urgent']);
  });

  it('pause no longer than backoffMilliseconds between attempts to connect', async () => {
    const world = new World(rt.newRelaxedMailboxes);
    const hub = await world.start(1, { backoffMilliseconds: 50 });
    const sender = world.open(hub, 1);
    for (let count = 0; count < 20; count += 1) {
      world.send(sender, 2, count);
      world.time.advance(200);
    }
    expect(hub.counters.dialFailures).toBe(20);
  });
});
