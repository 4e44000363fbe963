import {
  asFunction,
  asTuple,
  domain,
  emptySet,
  makeRecordFromObject,
  emptyTuple,
  fieldOf,
  interval,
  makeFunction,
  newLocalSharedVariable,
} from 'mpcal-ts/runtime';
import type { LocalSharedVariable, TlaFunctionLike, Value } from 'mpcal-ts/runtime';
import { newObservedVariable } from '../../shared/observed-variable.ts';
import { membersOf } from './members.ts';

/** `Nil` of the specification. */
export const nil = 0;

type VariableName =
  | 'state'
  | 'log'
  | 'commitIndex'
  | 'nextIndex'
  | 'matchIndex'
  | 'votesResponded'
  | 'votesGranted'
  | 'preVotes'
  | 'learnerVotes'
  | 'nomination'
  | 'leader'
  | 'sm'
  | 'smDomain'
  | 'members'
  | 'joining'
  | 'origins'
  | 'spare'
  | 'isAnswering'
  | 'heard'
  | 'reachable'
  | 'transfers';

/** The volatile variables shared by one server's archetypes. */
export type ServerVariables = Readonly<Record<VariableName, LocalSharedVariable>>;

/** Callbacks by variable name. Each receives every newly committed value. */
export type VariableObservers = Readonly<
  Partial<Record<VariableName, (value: Value, before: Value) => void>>
>;

/** The index of the last entry of a log. */
export function lastIndexOf(log: Value): number {
  return (fieldOf(log, 'index') as number) + asTuple(fieldOf(log, 'entries')).length;
}

/** The term of the last entry of a log, also if a snapshot has replaced that entry. */
export function lastTermOf(log: Value): number {
  const entries = asTuple(fieldOf(log, 'entries'));
  return fieldOf(entries.length === 0 ? log : entries.valueAt(entries.length - 1), 'term') as number;
}

/** Undefined until a state machine has revisions. */
export function revisionOf(stateMachine: Value): number | undefined {
  return asFunction(stateMachine).get('revision') as number | undefined;
}

/**
 * A state machine without its tables, for the spec's operators on its revision. An operator that the host calls
 * first inspects its whole argument, which takes a second for a million pairs.
 */
export function withoutTables(stateMachine: Value): Value {
  const fields: Record<string, Value> = {};
  for (const name of ['revision', 'sure']) {
    const value = asFunction(stateMachine).get(name);
    if (value !== undefined) fields[name] = value;
  }
  return makeRecordFromObject(fields);
}

/** A history has all changes from `oldest` to `revision`. `size` is the weight that it has ever got, and `room` what it keeps. */
export type HistoryExtent = Readonly<Record<'oldest' | 'revision' | 'size' | 'room', number>>;

/** Undefined until a state machine has revisions. */
export function historyExtentOf(stateMachine: Value): HistoryExtent | undefined {
  const revision = revisionOf(stateMachine);
  if (revision === undefined) return undefined;
  const read = (name: string): number => fieldOf(fieldOf(stateMachine, 'history'), name) as number;
  return { revision, oldest: read('oldest'), size: read('size'), room: read('room') };
}

/** The leases of a state machine by their ids. */
export function leasesOf(stateMachine: Value): TlaFunctionLike {
  const leases = asFunction(stateMachine).get('leases');
  return asFunction(leases === undefined ? emptyTuple : fieldOf(leases, 'granted'));
}

/** The number of keys that have a lease. */
export function countLeasedKeys(stateMachine: Value): number {
  const leases = asFunction(stateMachine).get('leases');
  return leases === undefined ? 0 : asFunction(fieldOf(leases, 'attached')).size;
}

/** Creates a server's variables from its recovered log and snapshot, both in the spec's representation. */
export function newServerVariables(
  log: Value,
  snapshot: Value,
  observers: VariableObservers = {},
): ServerVariables {
  const members = membersOf(log, fieldOf(snapshot, 'members'));
  const servers = interval(1, asTuple(fieldOf(members, 'servers')).length);
  const sm = fieldOf(snapshot, 'sm');
  const initial: Record<VariableName, Value> = {
    state: 'follower',
    log,
    commitIndex: fieldOf(snapshot, 'index'),
    nextIndex: makeFunction(servers, () => 1),
    matchIndex: makeFunction(servers, () => 0),
    votesResponded: emptySet,
    votesGranted: emptySet,
    preVotes: emptySet,
    learnerVotes: emptySet,
    nomination: 0,
    leader: nil,
    sm,
    smDomain: domain(fieldOf(sm, 'data')),
    members,
    joining: emptyTuple,
    origins: emptyTuple,
    spare: emptySet,
    isAnswering: false,
    heard: emptySet,
    reachable: fieldOf(members, 'voters'),
    transfers: emptyTuple,
  };
  const variables = Object.entries(initial).map(([name, value]) => {
    const observer = observers[name as VariableName];
    return [
      name,
      observer === undefined ? newLocalSharedVariable(value) : newObservedVariable(value, observer),
    ];
  });
  return Object.fromEntries(variables) as ServerVariables;
}
