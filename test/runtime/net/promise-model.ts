import type { Hub } from '../../../runtime/net/hub.ts';
import type { Registration } from '../../../runtime/net/hub.ts';
import { HubWorld, TextInbox, inboxCalling, sendText } from './hub-world.ts';

/**
 * A model of the guarantee of reliable mailboxes. A sender's messages arrive once and in order, whatever happens to
 * connections, mailboxes and other senders. Only a restart may lose messages: the last ones of a sender, or those that were
 * sent to a receiver before its new life began. The sender knows of that life through a relay, or from its age.
 */

const A = 'a:1';
const B = 'b:1';
const relayAddress = 'relay:1';
const newsBox = 9;
/** An age is exact up to the time of a handshake, which the dial timeout limits, and the allowance for drift. */
const ageErrorMilliseconds = 1_200;
const senders = 3;
const boxes = [1, 2];

/** A sending process, from one start to its crash. */
class Sender {
  readonly name: string;
  readonly address: string;
  readonly hub: Hub;
  readonly die: (address: string) => void;
  /** The next number for each mailbox. */
  readonly next = new Map(boxes.map((id) => [id, 0]));
  /** The latest life of the receiver that the relay has reported. */
  heardOfLife = 0;

  constructor(address: string, life: number, hub: Hub, die: (address: string) => void) {
    this.name = `${address}#${life}`;
    this.address = address;
    this.hub = hub;
    this.die = die;
  }
}

/**
 * Runs a seeded schedule of writes, reads, disconnects, stalls, outages, full and closed mailboxes, and restarts.
 * Throws if a delivery violates the model or a required one is missing.
 */
export async function runSchedule(seed: number, steps: number): Promise<void> {
  const world = new HubWorld(seed);
  const { time, network } = world;
  const below = (limit: number): number => Math.floor(time.random() * limit);
  network.pipeBytes = 500 + below(5_000);
  let receiverProcess = world.processTransport('b');
  let receiver = await world.hub(B, { transport: receiverProcess.transport });
  let receiverLife = 0;
  let restartMilliseconds = -Infinity;
  /** For each sender and mailbox, the number below which a restart of the receiver may have lost messages. */
  const excused = new Map<string, number>();
  const arrived = new Map<string, number>();
  const latestLife = new Map<string, number>();
  const failures: string[] = [];
  const open = new Map<number, { readonly inbox: TextInbox; readonly registration: Registration }>();

  /** Reads messages as an archetype would, and checks them against the model. */
  const read = (id: number, count: number): void => {
    const inbox = open.get(id)?.inbox;
    const texts = inbox?.texts.splice(0, count) ?? [];
    inbox?.consume(texts.length);
    for (const text of texts) {
      const [name = '', number = ''] = text.split(' ');
      const key = `${name} to ${id}`;
      const expected = arrived.get(key) ?? 0;
      const latest = Math.max(expected, excused.get(key) ?? 0);
      if (Number(number) < expected || Number(number) > latest)
        failures.push(`${key}: ${number} instead of ${expected}`);
      arrived.set(key, Number(number) + 1);
      const [address, life] = name.split('#');
      const route = `${address} to ${id}`;
      if (Number(life) < (latestLife.get(route) ?? 0)) failures.push(`${key}: behind a later life`);
      latestLife.set(route, Number(life));
    }
  };
  const openBox = (id: number): void => {
    if (open.has(id)) return;
    const inbox = new TextInbox({ capacityMessages: 5, capacityBytes: 3_000, consumesAtOnce: false });
    open.set(id, { inbox, registration: receiver.register(id, inbox) });
  };
  const closeBox = (id: number): void => {
    const box = open.get(id);
    open.delete(id);
    box?.registration.end(box.inbox.leave());
  };

  let lives = 0;
  const start = async (address = `${A}${lives}`): Promise<Sender> => {
    lives += 1;
    const life = lives;
    const { transport, die } = world.processTransport('a');
    const sender = new Sender(address, life, await world.hub(address, { transport }), (of) => die(of));
    sender.hub.register(
      newsBox,
      inboxCalling((life) => (sender.heardOfLife = Math.max(sender.heardOfLife, Number(life)))),
    );
    return sender;
  };
  const living = await Promise.all(Array.from({ length: senders }, () => start()));
  const relay = await world.hub(relayAddress);
  relay.register(
    newsBox,
    inboxCalling((life) => {
      for (const { address } of living) sendText(world.reliable(relay, address, newsBox), life);
    }),
  );
  const everSent = new Map<string, number>();
  /** The senders' connections to the old life stay open, but carry nothing. */
  const restartReceiver = async (): Promise<void> => {
    for (const id of boxes) read(id, below(6));
    open.clear();
    network.vanish(B);
    receiverProcess.die(B);
    for (const [key, count] of everSent) excused.set(key, count);
    receiverProcess = world.processTransport('b');
    receiver = await world.hub(B, { transport: receiverProcess.transport });
    receiverLife += 1;
    restartMilliseconds = time.nowMilliseconds();
    if (below(2) === 0) sendText(world.reliable(receiver, relayAddress, newsBox), String(receiverLife));
  };
  const write = (sender: Sender, id: number): void => {
    const channel = world.reliable(sender.hub, B, id, { bufferMessages: 6 });
    if (!channel.hasRoom()) return;
    const number = sender.next.get(id) ?? 0;
    sender.next.set(id, number + 1);
    const key = `${sender.name} to ${id}`;
    everSent.set(key, number + 1);
    const isLate = time.nowMilliseconds() - restartMilliseconds > ageErrorMilliseconds;
    if (sender.heardOfLife < receiverLife && !isLate) excused.set(key, number + 1);
    sendText(channel, `${sender.name} ${number} ${'x'.repeat(below(10) === 0 ? below(4_000) : 5)}`);
  };

  for (let step = 0; step < steps; step += 1) {
    const id = boxes[below(boxes.length)] as number;
    const slot = below(senders);
    const sender = living[slot] as Sender;
    const event = below(200);
    if (event < 90) write(sender, id);
    else if (event < 170) read(id, 1 + below(4));
    else if (event < 178) network.cutAll();
    else if (event < 181) network.vanish(B);
    else if (event < 184) network.isFrozen = !network.isFrozen;
    else if (event < 187) network.block(B);
    else if (event < 191) closeBox(id);
    else if (event < 192) {
      sender.die(sender.address);
      living[slot] = await start(below(2) === 0 ? sender.address : undefined);
    } else if (event < 194) await restartReceiver();
    if (event % 7 === 0) network.unblock(B);
    if (event % 5 === 0) openBox(id);
    time.advance(time.random() ** 6 * 3_000);
  }

  // Heal all faults. Every message from a live sender must now arrive.
  network.isFrozen = false;
  network.unblock(B);
  for (const id of boxes) openBox(id);
  const isComplete = (): boolean =>
    living.every(({ name, next }) =>
      boxes.every((id) => {
        const key = `${name} to ${id}`;
        return Math.max(arrived.get(key) ?? 0, excused.get(key) ?? 0) === next.get(id);
      }),
    );
  for (let round = 0; round < 2_000 && !isComplete() && failures.length === 0; round += 1) {
    for (const id of boxes) read(id, 100);
    time.advance(50);
  }
  if (!isComplete()) failures.push(`not everything arrived: ${JSON.stringify([...arrived])}`);
  if (failures.length > 0) throw new Error(`seed ${seed}: ${failures.slice(0, 5).join('; ')}`);
}
