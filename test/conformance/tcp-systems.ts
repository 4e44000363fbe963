import { setTimeout as sleep } from 'node:timers/promises';
import type { Log } from '../../checker/index.ts';
import { Source } from '../../compiler/index.ts';
import * as dqueue from '../../generated/dqueue/dqueue.ts';
import * as locksvc from '../../generated/locksvc/locksvc.ts';
import {
  Resource,
  ensureArchetypeRefParam,
  ensureArchetypeValueParam,
  interval,
  makeTuple,
  newHashMap,
  newInputChannel,
  newMPCalContext,
  newTcpMailboxes,
  nodeEnvironment,
  startHub,
} from '../../runtime/index.ts';
import type { MPCalArchetype, MPCalContextConfig, Value } from '../../runtime/index.ts';
import type { Recording } from './recording.ts';
import { recorded, validated } from './recording.ts';

/** Accepts a number of writes and then blocks, which brings a run to rest. */
class Quota extends Resource {
  left: number;
  private isWritten = false;

  constructor(writes: number) {
    super();
    this.left = writes;
  }

  protected override writeValue(): boolean {
    this.isWritten = this.left > 0;
    return this.isWritten;
  }

  override commit(): void {
    if (this.isWritten) this.left -= 1;
    this.abort();
  }

  override abort(): void {
    this.isWritten = false;
  }
}

interface Node {
  readonly self: number;
  readonly archetype: MPCalArchetype;
  readonly configs: readonly MPCalContextConfig[];
}

/** A defective system may never use up its quota. */
const longestRunMilliseconds = 5000;
const channelSize = 2;

/** Gives each node its own hub on loopback, and runs until the quota is used up. */
function overTcp(nodes: readonly Node[], quota: Quota): Promise<readonly Log[]> {
  return recorded(async () => {
    // Each run ends with unread messages, which hubs warn of.
    const environment = { ...nodeEnvironment(), warn: (): void => undefined };
    const placed = await Promise.all(
      nodes.map(async (node) => ({
        ...node,
        hub: await startHub({ environment, listenAddress: '127.0.0.1:0' }),
      })),
    );
    const addressOf = (id: Value): string | undefined => placed.find(({ self }) => self === id)?.hub.address;
    const contexts = placed.map(({ self, archetype, configs, hub }) => {
      const mailboxes = newTcpMailboxes({
        hub,
        local: [self],
        addressOf,
        sendChanSize: channelSize,
        receiveChanSize: channelSize,
      });
      return newMPCalContext(self, archetype, ensureArchetypeRefParam('net', mailboxes), ...configs);
    });
    let end = performance.now() + longestRunMilliseconds;
    // The log records a failure, and the report lists it.
    for (const context of contexts) context.run().catch(() => (end = 0));
    while (quota.left > 0 && performance.now() < end) await sleep(20);
    await Promise.allSettled([
      ...contexts.map((context) => context.stop()),
      ...placed.map(({ hub }) => hub.close()),
    ]);
  });
}

function recording(name: string, constants: string, logs: readonly Log[]): Recording {
  const config = new Source(`${name}.cfg`, `CONSTANTS ${constants}`);
  return (text) =>
    validated({ source: new Source(`${name}.tla`, text), findModule: () => undefined, config }, logs, {});
}

/** Five clients take the lock `rounds` times in all. */
export async function recordLocksvc(
  rounds: number,
  { AServer, AClient }: typeof locksvc = locksvc,
): Promise<Recording> {
  const quota = new Quota(2 * rounds);
  const clients = [1, 2, 3, 4, 5].map((self) => ({
    self,
    archetype: AClient,
    configs: [
      ensureArchetypeRefParam('hasLock', newHashMap([[self, quota]])),
      ensureArchetypeValueParam('server', 0),
    ],
  }));
  return recording(
    'locksvc',
    'NumClients = 5 INVARIANTS MutualExclusion HolderIsFirst NobodyWaitsTwice',
    await overTcp([{ self: 0, archetype: AServer, configs: [] }, ...clients], quota),
  );
}

/** Two producers have `items` each. Two consumers take half of them, so the buffers end up full. */
export async function recordDqueue(items: number): Promise<Recording> {
  const quota = new Quota(items);
  const producers = [1, 2].map((self) => {
    const stream = newInputChannel({ capacity: items });
    for (let item = 1; item <= items; item += 1) stream.push(makeTuple(self, item));
    const configs = [
      ensureArchetypeRefParam('stream', newHashMap([[self, stream]])),
      ensureArchetypeValueParam('consumers', interval(3, 4)),
    ];
    return { self, archetype: dqueue.AProducer, configs };
  });
  const consumers = [3, 4].map((self) => ({
    self,
    archetype: dqueue.AConsumer,
    configs: [ensureArchetypeRefParam('out', newHashMap([[self, quota]]))],
  }));
  // A link of the spec is the sender's buffer and the receiver's together.
  const constants = `NumProducers = 2 NumConsumers = 2 NumItems = ${items} BufferSize = ${2 * channelSize}`;
  return recording(
    'dqueue',
    `${constants} INVARIANT BufferBounded`,
    await overTcp([...producers, ...consumers], quota),
  );
}
