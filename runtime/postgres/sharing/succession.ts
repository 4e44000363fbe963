/**
 * Decides which members own the shards when they run different programs. A *program* is a version together with a spec.
 *
 * One program has all shards, so rebalancing never gives an instance to another. Its members are *active*, and all
 * others *stand by*. One of those takes over only if a trial shows that it can run every instance that the owners can,
 * and if it has a higher version or can run an instance that they cannot. specs/handover models this.
 */
import type { VersionHistory } from './version-history.ts';
import type { Peer } from './roster.ts';
import type { TrialTerms } from './trial.ts';

/** Releases before 0.4.0 announce no spec, never stand by, and know only the order of versions. */
export function isOfEarlierRelease({ takesShare, spec }: Peer): boolean {
  return takesShare && spec === undefined;
}

/** The members that should divide the shards. */
export function ownersAmong(peers: readonly Peer[], versions: VersionHistory): Peer[] {
  const active = peers.filter(({ isActive }) => isActive);
  return bestAmong(active, versions);
}

/** Decides whether a member that stands by may become active: not yet, at once, or after a trial. */
export function admissionOf(
  self: Peer,
  peers: readonly Peer[],
  versions: VersionHistory,
): 'refused' | 'granted' | TrialTerms {
  const active = peers.filter(({ isActive }) => isActive);
  if (active.length === 0) return admissionWithoutOwners(self, peers, versions);
  const afterTrial = { ...self, isTroubled: false };
  if (!bestAmong([...active, afterTrial], versions).includes(afterTrial)) return 'refused';
  if (!self.isTroubled && isOnlyProgram(self, peers))
    return { isBrief: true, excusesUnfit: true, mustRescue: false };
  const owners = bestAmong(active, versions);
  // An earlier release does not say so when it parks an instance.
  const excusesUnfit = owners.some((owner) => owner.isTroubled || isOfEarlierRelease(owner));
  const mustRescue = owners.some((owner) => isRivalOf(self, owner));
  return mustRescue && !excusesUnfit ? 'refused' : { isBrief: false, excusesUnfit, mustRescue };
}

/** The best program is tried first. If all have failed, the best of those takes over: somebody must. */
function admissionWithoutOwners(
  self: Peer,
  peers: readonly Peer[],
  versions: VersionHistory,
): ReturnType<typeof admissionOf> {
  const willing = peers.filter(({ takesShare }) => takesShare);
  if (!bestAmong(willing, versions).includes(self)) return 'refused';
  if (self.isTroubled || isOnlyProgram(self, peers)) return 'granted';
  return { isBrief: false, excusesUnfit: true, mustRescue: false };
}

/** A program without trouble comes first, then the higher version, and then the spec that has more shards. */
function bestAmong(members: readonly Peer[], versions: VersionHistory): Peer[] {
  const fellowsOf = (member: Peer): Peer[] => members.filter((other) => haveSameProgram(other, member));
  const shardsOf = (member: Peer): number => fellowsOf(member).flatMap(({ shards }) => shards).length;
  const untroubled = members.filter((member) => !fellowsOf(member).some(({ isTroubled }) => isTroubled));
  const doesTroubleCount = untroubled.length > 0 && !members.some(isOfEarlierRelease);
  const newest = versions.newestAmong(doesTroubleCount ? untroubled : members);
  const [first] = newest
    .filter((member) => !isOfEarlierRelease(member))
    .sort((a, b) => shardsOf(b) - shardsOf(a) || Number(b.spec) - Number(a.spec));
  return newest.filter((member) => isOfEarlierRelease(member) || member.spec === first?.spec);
}

/** While another program is there, instances may still need a `migrate`, which can differ within one program. */
function isOnlyProgram(self: Peer, peers: readonly Peer[]): boolean {
  return peers.every((peer) => !peer.takesShare || haveSameProgram(peer, self));
}

export function haveSameProgram(a: Peer, b: Peer): boolean {
  return a.version === b.version && a.spec === b.spec;
}

/** True if `owner` is known to run another program, which the version of `self` does not outrank. */
function isRivalOf(self: Peer, owner: Peer): boolean {
  if (isOfEarlierRelease(owner) || haveSameProgram(self, owner)) return false;
  return Number(owner.version) >= Number(self.version);
}
