import type { RaftkvsConfig, ServerAddresses } from '../config/config.ts';
import { serverAddressesText } from '../config/server-addresses.ts';
import { RaftkvsError } from '../errors.ts';
import { removedServer } from '../protocol/requests.ts';
import type { Answer, Request } from '../protocol/requests.ts';

/** The cause and remedy for each result of the spec's `Refusal`. */
const refusals: Readonly<Record<string, string>> = {
  id: 'ids go up to six times numServers; use the id of a removed server',
  member: 'it is a member already; to replace it, start it with an empty data directory',
  stranger: 'it is not a member; /status of a server lists the members',
  quorum: 'no majority of the remaining voters would be running; start or remove the failed servers first',
};

/** Adds a server, or removes it if there are no addresses. Rejects with RAFTKVS_BAD_REQUEST if the cluster refuses. */
export async function changeServer(
  configured: RaftkvsConfig['servers'],
  server: number,
  addresses: ServerAddresses | undefined,
  ask: (request: Request) => Promise<Answer>,
): Promise<void> {
  const value = addresses === undefined ? removedServer : serverAddressesText(addresses);
  const refused = (reason: string): RaftkvsError =>
    new RaftkvsError(
      'RAFTKVS_BAD_REQUEST',
      `server ${server} was not ${addresses === undefined ? 'removed' : 'added'}: ${reason}`,
    );
  const listed = configured.get(server)?.mailboxAddr;
  if (addresses !== undefined && listed !== undefined && listed !== addresses.mailboxAddr) {
    throw refused(`the configuration has it at ${listed}; correct the file, or use that address`);
  }
  const answer = await ask({ type: 'server', key: '', server, value });
  if (!answer.ok) throw refused(refusals[answer.value] ?? 'the cluster was changing; try again');
}
