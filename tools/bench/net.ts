/**
 * `npx tsx tools/bench/net.ts` measures the network layer with two processes on loopback and 100-byte messages.
 *
 * The parent sends, and the child consumes (bursts) or replies (ping-pong). `raw` is the ping-pong over plain sockets.
 * The kinds of ping-pong take turns, so that other load affects them alike, and medians are reported. The argument
 * `trips` runs only these. CPU times are the parent's. The idle cluster has five monitors.
 */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { createConnection, createServer } from 'node:net';
import type { AddressInfo } from 'node:net';
import { fileURLToPath } from 'node:url';
import { nodeEnvironment } from '../../runtime/kernel/node-environment.ts';
import type { Attempt, CommitScope, Resource } from '../../runtime/kernel/resource.ts';
import type { Waiter } from '../../runtime/kernel/index.ts';
import { startHub } from '../../runtime/net/index.ts';
import type { Hub, Inbox, MessageOrigin, OutgoingChannel } from '../../runtime/net/index.ts';
import { newFailureDetector } from '../../runtime/resources/mailboxes/failure-detector.ts';
import { newTcpMailboxes } from '../../runtime/resources/mailboxes/mailboxes.ts';
import type { Mailboxes } from '../../runtime/resources/mailboxes/mailboxes.ts';
import { newMonitor } from '../../runtime/resources/mailboxes/monitor.ts';
import { makeRecordFromObject } from '../../runtime/tla/index.ts';

type Kind = 'reliable' | 'relaxed';

const kinds: readonly Kind[] = ['reliable', 'relaxed'];
const messageCount = 400_000;
const roundTripCount = 2_000;
const roundCount = 15;
const chanSize = 4096;
const { defer } = nodeEnvironment();
const payload = Buffer.alloc(100, 7);
const record = makeRecordFromObject({ mtype: 'apq', mterm: 3, msource: 1, mdest: 2, text: 'x'.repeat(30) });

function open(hub: Hub, kind: Kind, address: string, id: string): OutgoingChannel {
  const options = {
    bufferMessages: chanSize,
    bufferBytes: 16 * 1024 * 1024,
    dialTimeoutMilliseconds: 2_000,
    writeTimeoutMilliseconds: 10_000,
  };
  return kind === 'reliable' ? hub.openReliable(address, id, options) : hub.openRelaxed(address, id, options);
}

function send(channel: OutgoingChannel): void {
  channel.reserve(payload.length);
  channel.send(payload);
}

/** An inbox that consumes at once. */
function inbox(onMessage: () => void): Inbox {
  return {
    capacityMessages: chanSize,
    capacityBytes: 16 * 1024 * 1024,
    accept(bytes: Uint8Array, origin: MessageOrigin | undefined) {
      origin?.consumed(bytes.length);
      onMessage();
      return 'taken';
    },
  };
}

/** Runs sections without a kernel. It repeats `body` while that returns true, then parks on the last resource touched. */
class Loop implements Attempt, Waiter {
  readonly self = 0;
  private readonly body: (attempt: Attempt) => boolean;
  private readonly touched = new Set<Resource>();
  private readonly scope: CommitScope = { durable: () => undefined, release: (effect) => effect() };

  constructor(body: (attempt: Attempt) => boolean) {
    this.body = body;
    this.run();
  }

  touch(resource: Resource): void {
    this.touched.add(resource);
  }

  wake(): void {
    for (const resource of this.touched) resource.unpark(this);
    this.touched.clear();
    defer(() => this.run());
  }

  private run(): void {
    while (this.body(this)) {
      for (const resource of this.touched) void resource.commit(this.scope);
      this.touched.clear();
    }
    for (const resource of this.touched) resource.abort();
    for (const resource of this.touched) resource.park(this);
  }
}

/** Consumes all messages of mailbox `id`. */
function takeAll(mailboxes: Mailboxes, id: string, onMessage: () => void): void {
  new Loop((attempt) => {
    if (mailboxes.readAt(attempt, id) === undefined) return false;
    onMessage();
    return true;
  });
}

async function child(parentAddress: string): Promise<void> {
  const hub = await startHub({ listenAddress: '127.0.0.1:0', environment: nodeEnvironment() });
  for (const kind of kinds) {
    const pong = open(hub, kind, parentAddress, `pong ${kind}`);
    hub.register(
      `echo ${kind}`,
      inbox(() => send(pong)),
    );
    hub.register(`sink ${kind}`, inbox(counter(open(hub, 'reliable', parentAddress, `done ${kind}`))));
  }
  const mailboxes = newTcpMailboxes({
    hub,
    local: ['mailbox', 'request'],
    addressOf: () => parentAddress,
    receiveChanSize: chanSize,
  });
  takeAll(mailboxes, 'mailbox', counter(open(hub, 'reliable', parentAddress, 'done mailbox')));
  new Loop((attempt) => {
    const request = mailboxes.readAt(attempt, 'request');
    return request !== undefined && mailboxes.writeAt(attempt, 'reply', request);
  });
  const raw = createServer({ noDelay: true }, (socket) => socket.on('data', (bytes) => socket.write(bytes)));
  raw.listen(0, '127.0.0.1', () => {
    process.send?.({ address: hub.address, rawPort: (raw.address() as AddressInfo).port });
  });
}

/** Reports on `done` when all messages have arrived. */
function counter(done: OutgoingChannel): () => void {
  let count = 0;
  return () => {
    count += 1;
    if (count === messageCount) send(done);
  };
}

/** Seconds, and seconds of CPU, until the promise resolves. */
async function measure(work: Promise<unknown>): Promise<readonly [elapsed: number, cpu: number]> {
  const start = performance.now();
  const cpuBefore = process.cpuUsage();
  await work;
  const cpu = process.cpuUsage(cpuBefore);
  return [(performance.now() - start) / 1e3, (cpu.user + cpu.system) / 1e6];
}

function registered(hub: Hub, id: string): Promise<void> {
  return new Promise((resolve) => void hub.register(id, inbox(resolve)));
}

function row(name: string, value: string, cpu: string): void {
  console.log(`${name.padEnd(44)}${value.padStart(18)}${cpu.padStart(22)}`);
}

async function bursts(hub: Hub, address: string, kind: Kind): Promise<void> {
  const channel = open(hub, kind, address, `sink ${kind}`);
  const before = hub.counters.messagesOut;
  let sent = 0;
  // A relaxed link drops what comes too fast, so it is fed only as fast as its messages leave.
  const mayWrite = (): boolean => channel.hasRoom() && sent - (hub.counters.messagesOut - before) < chanSize;
  const fill = (): void => {
    for (let count = 0; count < 1000 && sent < messageCount && mayWrite(); count += 1) {
      send(channel);
      sent += 1;
    }
    if (sent < messageCount) setImmediate(fill);
  };
  const done = registered(hub, `done ${kind}`);
  fill();
  const [elapsed, cpu] = await measure(done);
  row(`burst, ${kind}`, `${rate(elapsed)}/s`, perMessage(cpu));
}

async function mailboxBurst(hub: Hub, address: string): Promise<void> {
  const mailboxes = newTcpMailboxes({ hub, local: [], addressOf: () => address, receiveChanSize: chanSize });
  let sent = 0;
  const done = registered(hub, 'done mailbox');
  new Loop((attempt) => {
    if (sent === messageCount || !mailboxes.writeAt(attempt, 'mailbox', record)) return false;
    sent += 1;
    return true;
  });
  const [elapsed, cpu] = await measure(done);
  row('burst, TCP mailboxes, with the codec', `${rate(elapsed)}/s`, perMessage(cpu));
}

const rate = (elapsed: number): string => Math.round(messageCount / elapsed).toLocaleString('en');
const perMessage = (cpu: number): string => `${((cpu / messageCount) * 1e6).toFixed(2)} us CPU/message`;

/** One round of ping-pong: resolves when `roundTripCount` answers have come. */
type PingPong = () => Promise<void>;

function pingPong(hub: Hub, address: string, kind: Kind): PingPong {
  const channel = open(hub, kind, address, `echo ${kind}`);
  let count = 0;
  let resolve = (): void => undefined;
  hub.register(
    `pong ${kind}`,
    inbox(() => {
      count += 1;
      if (count < roundTripCount) send(channel);
      else resolve();
    }),
  );
  return () =>
    new Promise((done) => {
      count = 0;
      resolve = done;
      send(channel);
    });
}

function mailboxPingPong(hub: Hub, address: string): PingPong {
  const mailboxes = newTcpMailboxes({ hub, local: ['reply'], addressOf: () => address });
  return () =>
    new Promise((resolve) => {
      let sent = 0;
      let received = 0;
      new Loop((attempt) => {
        if (received === sent && sent < roundTripCount) {
          sent += 1;
          return mailboxes.writeAt(attempt, 'request', record);
        }
        if (received === roundTripCount || mailboxes.readAt(attempt, 'reply') === undefined) return false;
        received += 1;
        if (received === roundTripCount) resolve();
        return true;
      });
    });
}

async function rawPingPong(port: number): Promise<PingPong> {
  const socket = createConnection({ port, host: '127.0.0.1', noDelay: true });
  await once(socket, 'connect');
  socket.unref();
  let count = 0;
  let resolve = (): void => undefined;
  socket.on('data', () => {
    count += 1;
    if (count < roundTripCount) socket.write(payload);
    else resolve();
  });
  return () =>
    new Promise((done) => {
      count = 0;
      resolve = done;
      socket.write(payload);
    });
}

async function roundTrips(kindsOfTrip: Readonly<Record<string, PingPong>>): Promise<void> {
  const results = Object.entries(kindsOfTrip).map(([name, run]) => ({
    name,
    run,
    elapsed: [] as number[],
    cpu: [] as number[],
  }));
  // The first round lets V8 optimise the code.
  for (let round = 0; round <= roundCount; round += 1) {
    for (const { run, elapsed, cpu } of results) {
      const measured = await measure(run());
      if (round === 0) continue;
      elapsed.push(measured[0]);
      cpu.push(measured[1]);
    }
  }
  const micros = (seconds: readonly number[]): string =>
    ((median(seconds) / roundTripCount) * 1e6).toFixed(1);
  for (const { name, elapsed, cpu } of results) {
    row(`ping-pong, ${name}`, `${micros(elapsed)} us/trip`, `${micros(cpu)} us CPU/trip`);
  }
}

function median(values: readonly number[]): number {
  return [...values].sort((left, right) => left - right)[values.length >> 1] ?? NaN;
}

async function idleCluster(): Promise<void> {
  const environment = nodeEnvironment();
  const nodes = [1, 2, 3, 4, 5];
  const monitors = await Promise.all(nodes.map(() => newMonitor('127.0.0.1:0', { environment })));
  const addressOf = (id: unknown): string | undefined => monitors[Number(id) - 1]?.address;
  const detectors = nodes.map(() => newFailureDetector(addressOf, { environment }));
  const attempt: Attempt = { self: 0, touch: () => undefined };
  nodes.forEach((self, index) => {
    monitors[index]?.register(self);
    for (const other of nodes) if (other !== self) detectors[index]?.readAt(attempt, other);
  });
  await new Promise((resolve) => setTimeout(resolve, 1_000));
  const [elapsed, cpu] = await measure(new Promise((resolve) => setTimeout(resolve, 5_000)));
  row('idle cluster of 5, all nodes together', '', `${((cpu / elapsed) * 100).toFixed(2)} % of a core`);
  await Promise.all([...monitors, ...detectors].map((part) => part.close()));
}

async function main(): Promise<void> {
  const hub = await startHub({ listenAddress: '127.0.0.1:0', environment: nodeEnvironment() });
  const peer = fork(fileURLToPath(import.meta.url), ['child', hub.address ?? '']);
  const [{ address, rawPort }] = (await once(peer, 'message')) as [{ address: string; rawPort: number }];
  await roundTrips({
    raw: await rawPingPong(rawPort),
    relaxed: pingPong(hub, address, 'relaxed'),
    reliable: pingPong(hub, address, 'reliable'),
    'TCP mailboxes, with the codec': mailboxPingPong(hub, address),
  });
  if (role !== 'trips') {
    for (const kind of kinds) await bursts(hub, address, kind);
    await mailboxBurst(hub, address);
    await idleCluster();
  }
  await hub.close();
  peer.kill();
}

const [, , role, parentAddress] = process.argv;
await (role === 'child' ? child(parentAddress ?? '') : main());
