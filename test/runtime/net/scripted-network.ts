import { formatAddress } from '../../../runtime/net/address.ts';
import type { Address } from '../../../runtime/net/address.ts';
import type { Connection, Listener, NetEnvironment, Transport } from '../../../runtime/net/transport.ts';
import { epochMilliseconds } from '../../../simulation/clocks.ts';
import { soundRoute } from '../../../simulation/connection.ts';
import type { Route, SimulatedConnection } from '../../../simulation/connection.ts';
import { SimulatedNetwork } from '../../../simulation/network.ts';
import { VirtualTime } from '../../../simulation/virtual-time.ts';
import { seededRandom } from '../../seeded-random.ts';

/** The simulation's time, for a test that advances it by hand. */
export class ScriptedTime extends VirtualTime {
  readonly random: () => number;
  readonly environment: NetEnvironment;
  /** The number of timers that the code under test has set. */
  timersSet = 0;

  constructor(seed: number) {
    super();
    this.random = seededRandom(seed);
    this.environment = {
      clock: {
        nowMilliseconds: () => this.nowMilliseconds(),
        unixMilliseconds: () => Math.floor(epochMilliseconds + this.nowMilliseconds()),
        setTimer: (delayMilliseconds, action) => {
          this.timersSet += 1;
          return this.setTimer(delayMilliseconds, action);
        },
      },
      random: this.random,
      defer: (action) => void this.setTimer(0, action),
    };
  }

  /** Runs events until `condition` holds. Throws after a simulated hour, or if no events are left. */
  run(condition: () => boolean): void {
    const end = this.nowMilliseconds() + 3_600_000;
    while (!condition()) if (!this.step(end)) throw new Error('the condition did not come to hold');
  }

  /** Runs the events due within the given time. */
  advance(milliseconds: number): void {
    const end = this.nowMilliseconds() + milliseconds;
    while (this.step(end));
  }
}

/** The simulation's network, with faults that a test sets by hand. Every piece ends at an arbitrary byte. */
export class ScriptedNetwork implements Transport {
  /** The chances that a connection breaks partway through a piece, and that a byte of a piece changes. */
  faults: { cut?: number; garble?: number } = {};
  pipeBytes = soundRoute.bufferBytes;
  pieceMilliseconds = soundRoute.pieceMilliseconds;
  distanceMilliseconds = 0;
  dials = 0;
  private readonly time: ScriptedTime;
  private readonly network: SimulatedNetwork;
  private readonly blocked = new Set<string>();
  private frozen = false;

  constructor(time: ScriptedTime) {
    this.time = time;
    this.network = new SimulatedNetwork(time, time.random, () => this.route());
  }

  /** While true, nothing is delivered. */
  get isFrozen(): boolean {
    return this.frozen;
  }

  set isFrozen(isFrozen: boolean) {
    this.frozen = isFrozen;
    this.network.resume();
  }

  listen(address: Address, onConnection: (connection: Connection) => void): Promise<Listener> {
    return this.transportOf(address.host).listen(address, onConnection);
  }

  connect(address: Address, from = 'stranger'): Connection {
    this.dials += 1;
    const isBlocked = this.blocked.has(formatAddress(address));
    return this.transportOf(from).connect(isBlocked ? { host: 'nowhere', port: 1 } : address);
  }

  /** A transport whose connections appear to come from `host`. */
  from(host: string): Transport {
    return {
      listen: (address, onConnection) => this.listen(address, onConnection),
      connect: (address) => this.connect(address, host),
    };
  }

  /** Breaks every connection to `address`, or all connections. */
  cutAll(address?: string): void {
    for (const end of this.endsAt(address)) end.finish('reset');
  }

  /** Breaks every connection, but only the side that dialled notices. Bytes under way still arrive. */
  cutDiallingEnds(): void {
    for (const end of this.endsAt(undefined)) if (end.remoteHost === undefined) end.finish('reset');
  }

  /** Silently replaces the machine at `address`. Its old connections stay open but carry nothing. */
  vanish(address: string): void {
    for (const end of this.endsAt(address)) this.network.ends.delete(end);
  }

  /** Refuses connections to `address` from now on. */
  block(address: string): void {
    this.blocked.add(address);
    this.cutAll(address);
  }

  unblock(address: string): void {
    this.blocked.delete(address);
  }

  /** Lets another process listen at the same address, as if on another machine. */
  forgetListener(address: string): void {
    const { ports } = this.network;
    for (const [key, port] of ports) if (formatAddress(port.address) === address) ports.delete(key);
  }

  /** Simulates a crash: removes the listener at `address` and breaks its connections. */
  kill(address: string): void {
    this.forgetListener(address);
    this.cutAll(address);
  }

  private endsAt(address: string | undefined): SimulatedConnection[] {
    return [...this.network.ends].filter((end) => end.other && (address ?? end.address) === end.address);
  }

  private transportOf(name: string): Transport {
    return this.network.transportOf({ name, dispatch: (action) => action() });
  }

  private route(): Route {
    const { random } = this.time;
    const { cut = 0, garble = 0 } = this.faults;
    return {
      isCut: this.frozen,
      latencyMilliseconds: this.distanceMilliseconds,
      pieceMilliseconds: this.pieceMilliseconds,
      bufferBytes: this.pipeBytes,
      splitChance: 1,
      breakChance: cut,
      tamper: (piece) => {
        if (random() >= garble) return;
        const slot = Math.floor(random() * piece.length);
        piece.writeUInt8(piece.readUInt8(slot) ^ (1 + Math.floor(random() * 255)), slot);
      },
    };
  }
}
