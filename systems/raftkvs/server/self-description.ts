/** What a server tells clients and other servers about itself. protocol/descriptions.ts explains the fields. */
import { asSet } from 'mpcal-ts/runtime';
import { model } from '../../../generated/raftkvs/raftkvs.ts';
import { packageVersion } from '../../shared/version.ts';
import { shippedSpec } from '../module/compiled-spec.ts';
import type { CompiledSpec } from '../module/compiled-spec.ts';
import type { Description } from '../protocol/descriptions.ts';
import { serversOf } from '../protocol/members.ts';
import { shippedName } from '../protocol/rules-names.ts';
import { nil, revisionOf } from '../protocol/server-variables.ts';
import type { ServerVariables } from '../protocol/server-variables.ts';
import { acceptanceOf, bindingAcceptances } from './acceptances.ts';
import type { AddressBook } from './address-book.ts';
import { candidacyOf } from './candidacy.ts';
import type { Health } from './health.ts';
import type { Rules } from './rules-guard.ts';
import type { ServerStatus } from './status.ts';
import type { ServerStorage } from './storage.ts';

const { IsMember, MayStandOutside } = model().operators;

export interface DescribedParts {
  readonly id: number;
  readonly spec: CompiledSpec;
  readonly rules: Rules;
  /** The spec's `Contacts`. */
  readonly contacts: readonly number[];
  readonly storage: ServerStorage;
  readonly variables: ServerVariables;
  readonly addresses: Pick<AddressBook, 'locate'>;
  readonly health: Health;
}

export function describeServer(parts: DescribedParts, etcdUrl: string | undefined): Description {
  const { id, storage, variables, addresses, health } = parts;
  const members = variables.members.value;
  const progress = progressOf(parts);
  return {
    ...candidacyOf(parts),
    incarnation: storage.incarnation,
    hasLeader: variables.leader.value !== nil,
    acceptanceIndex: storage.isLearner.value === true ? undefined : acceptanceOf(members, id).index,
    members: addresses.locate([...serversOf(members).keys()]),
    isRetired: isRetired(parts),
    accepted: bindingAcceptances(members, storage.acceptances.index),
    etcdUrl,
    progress: health.isStalled ? { ...progress, role: 'candidate' } : progress,
  };
}

function isRetired({ id, storage, variables }: DescribedParts): boolean {
  const members = variables.members.value;
  if (IsMember(members, id) === true) return false;
  return MayStandOutside(members, id, variables.commitIndex.value, storage.isLearner.value) !== true;
}

/** The part of a description that `/status` has too. */
export function progressOf(parts: DescribedParts): NonNullable<Description['progress']> {
  const { spec, rules, storage, health } = parts;
  const { state, commitIndex, sm, smDomain } = parts.variables;
  const revision = revisionOf(sm.value);
  return {
    version: packageVersion,
    module: spec === shippedSpec ? shippedName : spec.mpcalModule.digest,
    rules: rules.name,
    role: state.value as ServerStatus['role'],
    isLearner: health.isLearner,
    term: Number(storage.currentTerm.value),
    commitIndex: Number(commitIndex.value),
    keys: asSet(smDomain.value).size,
    ...(revision === undefined ? {} : { revision }),
    followers: health.followers(),
  };
}
