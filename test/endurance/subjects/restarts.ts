/** A process that opens and closes its node again and again, with a port, a directory and a peer that stays. */
import { openNode } from '../../../runtime/index.ts';
import { chooseSize, repeat } from '../load.ts';
import { compile, serve } from '../specs.ts';
import type { Subject } from '../subject.ts';

const { newAKeeper, newAnEcho } = await compile<'newAKeeper' | 'newAnEcho'>(`
  archetype AKeeper(ref api, ref net[_], ref kept) variables c; {
    ask: while (TRUE) {
      c := api; net[2] := c.request;
    keep:
      kept := net[self]; api := [id |-> c.id, reply |-> TRUE];
    }
  }
  archetype AnEcho(ref net[_]) { echo: while (TRUE) with (message = net[self]) net[1] := message }
  variables network = [id \\in 1..2 |-> <<>>];
  process (Keeper = 1) == instance AKeeper(NewEndpoint({1}, 1), ref network[_], 0)
    mapping @1 via Endpoint mapping network[_] via TcpMailbox mapping @3 via Persistent;
  process (Echo = 2) == instance AnEcho(ref network[_]) mapping network[_] via TcpMailbox;`);

export const start: Subject = async (site) => {
  const { values: lives, valueBytes } = chooseSize(site, { values: 10, bytes: 1e6 });
  let listen = '127.0.0.1:0';
  const peer = await openNode({ self: 2, listen, peers: () => listen });
  site.atEnd(() => peer.close());
  await peer.start(newAnEcho, { params: {} });

  async function live(): Promise<void> {
    const node = await openNode({ self: 1, listen, peers: () => peer.address, directory: site.directory });
    listen = node.address as string;
    const api = await serve(node, newAKeeper, { durable: true });
    await api.call(site.noise(valueBytes));
    await node.close();
  }

  return { turnOver: () => repeat(lives, 1, live), dataDirectory: site.directory };
};
