import { formatAddress } from '../runtime/net/address.ts';
import type { Address } from '../runtime/net/address.ts';
import { NetworkError } from '../runtime/net/errors.ts';
import type { Connection, Listener, Transport } from '../runtime/net/transport.ts';
import { SimulatedConnection } from './connection.ts';
import type { Medium, Route } from './connection.ts';
import type { VirtualTime } from './virtual-time.ts';

/** A process that uses the network. */
export interface Host {
  /** The name of its machine, which also serves as a host name. */
  readonly name: string;
  /** Runs an event of one of its sockets. */
  dispatch(action: () => void): void;
}

interface Port {
  readonly host: Host;
  readonly address: Address;
  readonly accept: (connection: Connection) => void;
}

const wildcards = ['', '0.0.0.0', '::'];

/** TCP in memory. All hosts share one space of addresses, so a program can keep those that it uses on one machine. */
export class SimulatedNetwork implements Medium {
  readonly time: VirtualTime;
  readonly random: () => number;
  readonly routeOf: (from: string, to: string) => Route;
  readonly ends = new Set<SimulatedConnection>();
  /** By address. One for every interface has the name of its machine in place of the wildcard. */
  readonly ports = new Map<string, Port>();
  private readonly held: (() => void)[] = [];
  private lastPort = 40_000;

  /** @param routeOf The present conditions between two machines. Call `resume` when a cut ends. */
  constructor(time: VirtualTime, random: () => number, routeOf: (from: string, to: string) => Route) {
    this.time = time;
    this.random = random;
    this.routeOf = routeOf;
  }

  transportOf(host: Host): Transport {
    return {
      listen: (address, accept) => this.listen(host, address, accept),
      connect: (address) => this.connect(host, address),
    };
  }

  hold(action: () => void): void {
    this.held.push(action);
  }

  /** Tries again everything that a cut has held up. */
  resume(): void {
    for (const action of this.held.splice(0)) this.time.setTimer(this.random(), action);
  }

  isUsedBy(host: Host): boolean {
    return [...this.ports.values(), ...this.ends].some((socket) => socket.host === host);
  }

  /** Closes the sockets of a process that has died. */
  disconnect(host: Host): void {
    for (const [key, port] of this.ports) if (port.host === host) this.ports.delete(key);
    for (const end of this.ends) if (end.host === host) end.destroy();
  }

  private listen(host: Host, wanted: Address, accept: Port['accept']): Promise<Listener> {
    const address = { host: wanted.host, port: wanted.port === 0 ? (this.lastPort += 1) : wanted.port };
    const key = keyOf(wildcards.includes(address.host) ? { ...address, host: host.name } : address);
    const taken = this.ports.get(key);
    if (taken !== undefined) {
      const message = `cannot listen on ${formatAddress(address)}: ${taken.host.name} listens there`;
      return Promise.reject(new NetworkError('ADDRESS_IN_USE', message));
    }
    const port = { host, address, accept };
    this.ports.set(key, port);
    const close = (): Promise<void> => {
      if (this.ports.get(key) === port) this.ports.delete(key);
      return Promise.resolve();
    };
    return Promise.resolve({ address, close });
  }

  private connect(host: Host, address: Address): Connection {
    const near = new SimulatedConnection(this, host, formatAddress(address));
    const dial = (): void => {
      const port = this.portAt(address);
      if (!this.ends.has(near)) return;
      if (port === undefined) near.finish('reset');
      else if (this.routeOf(host.name, port.host.name).isCut || this.routeOf(port.host.name, host.name).isCut)
        this.hold(dial);
      else near.join(new SimulatedConnection(this, port.host, near.address), port.accept, this.ipOf(host));
    };
    const { latencyMilliseconds } = this.routeOf(host.name, this.portAt(address)?.host.name ?? host.name);
    this.time.setTimer(1 + this.random() + 2 * latencyMilliseconds, dial);
    return near;
  }

  /** A listener on every interface answers to the name of its machine. If it alone has the port, any host will do. */
  private portAt(address: Address): Port | undefined {
    const exact = this.ports.get(keyOf(address));
    if (exact !== undefined) return exact;
    if (!/^[\d.]*$|:|^localhost$/u.test(address.host)) return undefined;
    const open = [...this.ports.values()].filter(
      (port) => port.address.port === address.port && wildcards.includes(port.address.host),
    );
    return open.length === 1 ? open[0] : undefined;
  }

  private ipOf(host: Host): string {
    const own = [...this.ports.values()].find((port) => port.host === host)?.address.host ?? '';
    return wildcards.includes(own) ? host.name : own;
  }
}

function keyOf({ host, port }: Address): string {
  return formatAddress({ host: host === '' || host === 'localhost' ? '127.0.0.1' : host, port });
}
