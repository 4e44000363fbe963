import { mutants } from '../raftkvs/mutants.ts';
import type { SpecMutant } from './mutant.ts';

/** The configuration that catches a mutant, and the violations that it may report first. */
type Found = Pick<SpecMutant, 'model' | 'constants' | 'properties' | 'caughtBy'>;

const elections = { model: 'MC_election.cfg', caughtBy: ['ElectionSafety'] } as const;
const sessions = { model: 'MC_sessions.cfg' } as const;

/** A second message may overtake the first. */
const overtaking = { model: 'MC_two.cfg', constants: { BufferSize: '2' } } as const;
const diverged = { model: 'MC_diverged.cfg' } as const;
const followed = { model: 'LIVE_follow.cfg', caughtBy: ['FollowersFollow'] } as const;

/**
 * The mutants that model checking catches. The others need longer behaviours or an outside observer, so the simulation
 * of the compiled servers catches them.
 */
const found: Readonly<Record<string, Found>> = {
  'cut-always': { ...overtaking, caughtBy: ['LeaderStateOK', 'CommittedOnQuorum'] },
  'no-sessions': { ...sessions, caughtBy: ['AppliedOnce'] },
  'merge-order': { ...sessions, caughtBy: ['LastPutWins', 'ReadsOK'] },
  'no-step-down': elections,
  'vote-twice': elections,
  'vote-forgotten': elections,
  'stale-log-vote': { model: 'MC_three.cfg', caughtBy: ['LeaderCompleteness'] },
  'commit-old-term': { ...diverged, caughtBy: ['LeaderCompleteness'] },
  'half-quorum': { ...elections, constants: { NumServers: '2' } },
  'conflict-kept': { ...diverged, caughtBy: ['LeaderStateOK', 'LogMatching'] },
  'commit-ahead': {
    ...diverged,
    constants: { NumRequests: '1', BufferSize: '1', MaxAppendEntries: '1' },
    caughtBy: ['error', 'StateMachineSafety'],
  },
  'hint-as-match': { ...diverged, caughtBy: ['LeaderStateOK'] },
  'match-shrinks': { ...overtaking, caughtBy: ['MatchIndexGrows'] },
  'any-match': { ...diverged, caughtBy: ['LeaderStateOK', 'LogMatching'] },
  'stale-votes': { ...elections, constants: { MaxElections: '3' } },
  'log-not-cut-on-disk': { ...diverged, caughtBy: ['plogOK'] },
  'answer-early': { ...overtaking, caughtBy: ['AnswersOK'] },
  'read-too-early': { model: 'MC_reads.cfg', caughtBy: ['ReadsOK'] },
  'leader-not-written': { model: 'MC_two.cfg', caughtBy: ['plogOK'] },
  'not-written-in-the-end': {
    model: 'MC_two.cfg',
    constants: { MaxElections: '2', MaxTerm: '2' },
    caughtBy: ['plogOK'],
  },
  'heartbeat-silent': followed,
  'lost-for-ever': followed,
  'learner-votes': { model: 'MC_lost.cfg', caughtBy: ['KeptOK'] },
  'learner-founds-anew': { model: 'MC_lost.cfg', caughtBy: ['KeptOK'] },
  'learner-commits': { model: 'MC_lost.cfg', caughtBy: ['AcceptedByOthers'] },
  'changes-overlap': { model: 'MC_members.cfg', caughtBy: ['OneChangeAtATime'] },
  'second-cluster': { model: 'MC_grown.cfg', caughtBy: ['OneCluster'] },
  'promoted-too-early': { model: 'MC_members.cfg', caughtBy: ['NewVotersCount'] },
  'never-in-doubt': { model: 'MC_failures.cfg', caughtBy: ['FailuresOK'] },
  'members-ignored': { model: 'MC_members.cfg', caughtBy: ['MembersOK'] },
  'snapshot-loses-parts': { model: 'MC_snapshot.cfg', caughtBy: ['SnapshotsOK'] },
  'snapshot-loses-sessions': { model: 'MC_snapshot.cfg', caughtBy: ['SnapshotsOK'] },
};

/** The users of the simulation send no idempotency keys, so only models catch these. */
const ofReceipts: readonly SpecMutant[] = [
  {
    name: 'receipt_ignored',
    defect: 'a repeated keyed write takes effect again',
    edits: [['ELSE IF IsRepeated(cmd, xsm)', 'ELSE IF FALSE']],
    model: 'MC_keys.cfg',
    caughtBy: ['KeyedOnce'],
  },
  {
    name: 'receipt_expires_early',
    defect: 'a new generation of receipts discards the recent one',
    edits: [['earlier |-> had.recent]', 'earlier |-> <<>>]']],
    model: 'MC_keys.cfg',
    caughtBy: ['KeyedOnce'],
  },
  {
    name: 'reuse_unnoticed',
    defect: 'another request with a used idempotency key is reported as done',
    edits: [['ReceiptFor(cmd, xsm)[1].digest # cmd.once.digest', 'FALSE']],
    model: 'MC_keys.cfg',
    caughtBy: ['KeyedOnce'],
  },
  {
    name: 'snapshot_loses_receipts',
    defect: 'a snapshot is installed without receipts',
    edits: [['IF ~HasReceipts(content) THEN xsm', 'IF TRUE THEN xsm']],
    model: 'MC_snapshot.cfg',
    caughtBy: ['SnapshotsOK'],
  },
];

const handedOver = { model: 'MC_handover.cfg', caughtBy: ['HandOverOK'] } as const;

/** These cost an election timeout or a retry, which the simulation tolerates. */
const ofHandOver: readonly SpecMutant[] = [
  {
    name: 'successor_behind',
    defect: 'a leader nominates a follower that lacks entries',
    edits: [['m.mmatchIndex = last /\\ commitIndex[srvId] = last', 'commitIndex[srvId] = last']],
    ...handedOver,
    constants: { BufferSize: '2' },
  },
  {
    name: 'successor_outdated',
    defect: 'a leader sends TimeoutNow to a server that does not know it',
    edits: [[' /\\ j \\in versions.current) {', ') {']],
    ...handedOver,
  },
  {
    name: 'leaving_leader_appends',
    defect: 'a leader accepts requests while it hands over',
    edits: [['state[srvId] # Leader \\/ isHandingOver[srvId]', 'state[srvId] # Leader']],
    ...handedOver,
  },
  {
    name: 'nomination_ignored',
    defect: 'a successor waits for its election timer',
    edits: [['nomination[srvId] := m.mterm + 1;', 'skip;']],
    model: 'LIVE_handover.cfg',
    caughtBy: ['HandOverEnds'],
  },
];

const simulated = mutants.map(({ name, defect, edits, caughtBy }) => ({
  name: name.replaceAll('-', '_'),
  defect,
  edits,
  ...(found[name] ?? { model: 'SIM.cfg', caughtBy, isCaughtElsewhere: true }),
}));

export const raftkvsMutants: readonly SpecMutant[] = [...simulated, ...ofReceipts, ...ofHandOver];
