import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import type { AddressInfo, Server, Socket } from 'node:net';

/** A proxy for the connections that one server opens to another. An unplugged cable delays bytes and loses none. */
export class Cable {
  private readonly listener: Server;
  private readonly ends = new Set<Socket>();
  private isPlugged = true;

  private constructor(target: string) {
    const { hostname, port } = new URL(`tcp://${target}`);
    this.listener = createServer({ noDelay: true }, (caller) => {
      const callee = connect({ host: hostname, port: Number(port), noDelay: true });
      this.forward(caller, callee);
      this.forward(callee, caller);
    });
  }

  static async to(target: string): Promise<Cable> {
    const cable = new Cable(target);
    await once(cable.listener.listen(0, '127.0.0.1'), 'listening');
    return cable;
  }

  get address(): string {
    return `127.0.0.1:${(this.listener.address() as AddressInfo).port}`;
  }

  plug(isPlugged: boolean): void {
    this.isPlugged = isPlugged;
    for (const end of this.ends) {
      if (isPlugged) end.resume();
      else end.pause();
    }
  }

  close(): void {
    this.listener.close();
    for (const end of this.ends) end.destroy();
  }

  private forward(from: Socket, to: Socket): void {
    this.ends.add(from);
    from.on('data', (bytes) => to.write(bytes));
    from.on('error', () => to.destroy());
    from.on('close', () => {
      this.ends.delete(from);
      to.destroy();
    });
    if (!this.isPlugged) from.pause();
  }
}
