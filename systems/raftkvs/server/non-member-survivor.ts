/**
 * A recovery elects the server with the latest log. But a server does not stand if it is no member as far as it knows,
 * because it was removed, or was still being added. The recovery then waits for an operator, who must be told.
 */
import { isLater } from '../protocol/log-ends.ts';
import type { AddressBook } from './address-book.ts';
import type { Candidacy } from './candidacy.ts';

/** The contact with the latest log, if it does not stand. Undefined while a server of the electorate is silent. */
export function findNonMemberSurvivor(
  own: Candidacy,
  contacts: readonly number[],
  addresses: Pick<AddressBook, 'descriptionOf' | 'presenceOf'>,
): number | undefined {
  if (own.electorate.some((id) => id !== own.id && addresses.presenceOf(id) !== 'answers')) return undefined;
  const descriptions = contacts
    .flatMap((id) => addresses.descriptionOf(id) ?? [])
    .filter((description) => own.cluster === '' || description.cluster === own.cluster);
  let latest = own.logEnd;
  let found: number | undefined = undefined;
  for (const description of descriptions) {
    if (description.logEnd === undefined || !isLater(description.logEnd, latest)) continue;
    latest = description.logEnd;
    found = description.isRetired === true ? description.id : undefined;
  }
  return found;
}
