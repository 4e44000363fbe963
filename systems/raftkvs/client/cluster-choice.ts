import type { ServerAddresses } from '../config/config.ts';
import type { Sighting } from '../protocol/inquirer.ts';

/** An address that a client watches. */
export interface Contact extends ServerAddresses, Sighting {
  /** The id that the server gave, or else the one that we expect there. */
  readonly id: number;
  /** True if the user gave this address. */
  readonly isListed: boolean;
}

/** Empty if the server has not named a cluster. */
export function clusterOf({ description }: Contact): string {
  return description?.cluster ?? '';
}

/** Tells when another cluster has taken the place of the one that a client has chosen. */
export class Succession {
  /** The members' addresses and the revision, as the chosen cluster last reported them. */
  private addresses: ReadonlySet<string> = new Set();
  private revision = 0;

  /** Call with all news. Returns true if the client would wait for `cluster` in vain. */
  isReplaced(cluster: string, contacts: readonly Contact[]): boolean {
    const current = contacts.filter(({ isCurrent }) => isCurrent);
    const own = current.filter((contact) => clusterOf(contact) === cluster);
    if (own.length > 0) {
      const members = own.flatMap((contact) => [contact, ...(contact.description?.members ?? [])]);
      this.addresses = new Set(members.map(({ mailboxAddr }) => mailboxAddr));
      this.revision = Math.max(this.revision, ...own.map(revisionOf));
    }
    const foreign = current.filter((contact) => ![cluster, ''].includes(clusterOf(contact)));
    if (current.some((contact) => !foreign.includes(contact) && contact.description?.hasLeader !== false))
      return false;
    // A recovery may leave one server, whose revisions jump. One that has founded a cluster by mistake starts at 1.
    const isHeir = (contact: Contact): boolean =>
      this.addresses.has(contact.mailboxAddr) && revisionOf(contact) > this.revision + leastJump;
    return 2 * foreign.length > contacts.length || (own.length === 0 && foreign.some(isHeir));
  }
}

/** Revisions jump by this much even if the last recovery was only a second ago. */
const leastJump = 100_000;

function revisionOf({ description }: Contact): number {
  return description?.progress?.revision ?? 0;
}

export interface ClusterChoice {
  /** The cluster that most addresses belong to. Empty if no server has named one. */
  readonly name: string;
  /** `undecided`: wait for more news. `tied`: another cluster has as many addresses, and all have answered. */
  readonly outcome: 'chosen' | 'undecided' | 'tied';
}

/**
 * Chooses the cluster of a new client. It must have a leader, and more of the user's addresses than any other.
 * @param awaitsSilent True while silent addresses may still change the result.
 */
export function chooseCluster(contacts: readonly Contact[], awaitsSilent: boolean): ClusterChoice {
  const current = contacts.filter(({ isCurrent }) => isCurrent);
  const named = current.filter((contact) => clusterOf(contact) !== '');
  const listed = named.filter(({ isListed }) => isListed);
  const votes = new Map<string, number>();
  for (const vote of (listed.length > 0 ? listed : named).map(clusterOf))
    votes.set(vote, (votes.get(vote) ?? 0) + 1);
  const [[name, most] = ['', 0], [, next] = ['', 0]] = [...votes].sort(([, a], [, b]) => b - a);
  const listedWithout = (has: readonly Contact[]): number =>
    contacts.filter((contact) => contact.isListed && !has.includes(contact)).length;
  if (most === next) return { name, outcome: most > 0 && listedWithout(named) === 0 ? 'tied' : 'undecided' };
  const hasLeader = named.some(({ description }) => description?.cluster === name && description.hasLeader);
  const isAhead = most > next + (awaitsSilent ? listedWithout(current) : 0);
  return { name, outcome: hasLeader && isAhead ? 'chosen' : 'undecided' };
}
