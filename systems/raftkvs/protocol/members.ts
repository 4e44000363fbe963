import {
  asSet,
  asTuple,
  emptySet,
  emptyTuple,
  fieldOf,
  interval,
  isRecord,
  makeFunction,
  makeRecordFromObject,
} from 'mpcal-ts/runtime';
import type { Value } from 'mpcal-ts/runtime';
import type { ServerAddresses } from '../config/config.ts';
import { readServerAddresses } from '../config/server-addresses.ts';
import { removedServer } from './requests.ts';

/** `InitialMembers` of the specification. */
function initialMembers(numServers: number): Value {
  const founders = interval(1, numServers);
  return makeRecordFromObject({
    index: 0,
    cluster: '',
    servers: makeFunction(founders, () => ''),
    incarnations: makeFunction(founders, () => makeRecordFromObject({ name: '', index: 0 })),
    voters: founders,
    leaving: emptySet,
  });
}

/** `EmptySnapshot` of the specification. */
export function emptySnapshot(numServers: number): Value {
  return makeRecordFromObject({
    index: 0,
    term: 0,
    start: makeRecordFromObject({ index: 0, term: 0 }),
    members: initialMembers(numServers),
    sm: makeRecordFromObject({ data: emptyTuple, sessions: emptyTuple, opened: 0 }),
  });
}

/** Returns the latest membership in a log, or `known` if the log has none. */
export function membersOf(log: Value, known: Value): Value {
  const entries = asTuple(fieldOf(log, 'entries'));
  for (let position = entries.length - 1; position >= 0; position -= 1) {
    const command = fieldOf(entries.at(position) as Value, 'cmd');
    const members = isRecord(command) ? command.get('members') : undefined;
    if (members !== undefined) return members;
  }
  return known;
}

/** Maps each member's id to its encoded addresses, which are empty for founders. */
export function serversOf(members: Value): Map<number, string> {
  const all = [...asTuple(fieldOf(members, 'servers'))].map(
    (text, index) => [index + 1, text as string] as const,
  );
  return new Map(all.filter(([, text]) => text !== removedServer));
}

/** The ids that have left, and those that an addition has skipped. A larger id has never been a member. */
export function removedIn(members: Value): number[] {
  const servers = [...asTuple(fieldOf(members, 'servers'))];
  return servers.flatMap((text, index) => (text === removedServer ? [index + 1] : []));
}

/** Decodes the field `servers` of a membership. It has addresses only for the members that were added. */
export function addressesIn(servers: Value): Map<number, ServerAddresses> {
  return new Map(
    [...asTuple(servers)].flatMap((text, index) => {
      const addresses = readServerAddresses(text as string);
      return addresses === undefined ? [] : [[index + 1, addresses] as const];
    }),
  );
}

/** `Electorate` of the specification: all servers that may have data. */
export function everybody(members: Value, contacts: readonly number[]): number[] {
  const servers = [...asTuple(fieldOf(members, 'servers'))];
  return [...new Set([...votersOf(members), ...contacts.filter((id) => servers[id - 1] !== removedServer)])];
}

export function votersOf(members: Value): number[] {
  return [...asSet(fieldOf(members, 'voters')).toArray()] as number[];
}
