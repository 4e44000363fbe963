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
