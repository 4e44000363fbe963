/** A configuration under specs/<system>/models/ and its expected result. */
export interface CheckedModel {
  readonly system: string;
  readonly config: string;
  readonly result: 'ok' | 'property' | 'incomplete';
  readonly violated?: string;
  /** Check it with specs/<system>/settings.yaml. */
  readonly hasSettings?: boolean;
  /** Allow one restart. */
  readonly mayRestart?: boolean;
  /** Check it with `--reduce`. */
  readonly isReduced?: boolean;
  /** Simulate instead of searching exhaustively. */
  readonly walks?: { readonly num: number; readonly depth: number; readonly seed: number };
  /** Finishes within seconds, so the test suite runs it. */
  readonly isQuick: boolean;
}

export const checkedModels: readonly CheckedModel[] = [
  { system: 'jobqueue', config: 'MC.cfg', result: 'ok', mayRestart: true, hasSettings: true, isQuick: false },
  {
    system: 'jobqueue',
    config: 'LIVE.cfg',
    result: 'ok',
    mayRestart: true,
    hasSettings: true,
    isQuick: true,
  },
  { system: 'orders', config: 'MC.cfg', result: 'ok', mayRestart: true, hasSettings: true, isQuick: false },
  { system: 'orders', config: 'LIVE.cfg', result: 'ok', mayRestart: true, hasSettings: true, isQuick: true },
  { system: 'cart', config: 'MC.cfg', result: 'ok', mayRestart: true, isQuick: false },
  { system: 'counter', config: 'MC.cfg', result: 'ok', mayRestart: true, isQuick: true },
  { system: 'pbstore', config: 'MC.cfg', result: 'ok', mayRestart: true, isQuick: false },
  { system: 'replication', config: 'MC.cfg', result: 'ok', isQuick: false },
  { system: 'replication', config: 'MC_withdrawal.cfg', result: 'ok', isQuick: false },
  { system: 'replication', config: 'LIVE.cfg', result: 'ok', isQuick: false },
  { system: 'replication', config: 'LIVE_death.cfg', result: 'ok', isQuick: false },
  { system: 'replication', config: 'LIVE_restart.cfg', result: 'ok', mayRestart: true, isQuick: false },
  { system: 'replication', config: 'LIVE_founding.cfg', result: 'ok', isQuick: false },
  { system: 'replication', config: 'LIVE_closing.cfg', result: 'ok', isQuick: false },
  { system: 'replication', config: 'LIVE_slow.cfg', result: 'ok', isQuick: false },
  { system: 'handover', config: 'MC.cfg', result: 'ok', isQuick: false },
  { system: 'handover', config: 'MC_versions.cfg', result: 'ok', isQuick: false },
  { system: 'handover', config: 'MC_specs.cfg', result: 'ok', isQuick: false },
  { system: 'handover', config: 'LIVE_versions.cfg', result: 'ok', isQuick: true },
  { system: 'handover', config: 'LIVE_migration.cfg', result: 'ok', isQuick: false },
  { system: 'handover', config: 'LIVE_specs.cfg', result: 'ok', isQuick: false },
  { system: 'handover', config: 'LIVE.cfg', result: 'ok', isQuick: true },
  { system: 'gossip', config: 'LIVE.cfg', result: 'ok', isQuick: true },
  { system: 'gossip', config: 'LIVE_relay.cfg', result: 'ok', isQuick: false },
  { system: 'gossip', config: 'MC.cfg', result: 'ok', isQuick: false },
  { system: 'leaselock', config: 'MC.cfg', result: 'ok', isQuick: false },
  { system: 'raftstore', config: 'MC.cfg', result: 'ok', isQuick: false },
  { system: 'raftstore', config: 'MC_batches.cfg', result: 'ok', isQuick: false },
  { system: 'raftstore', config: 'MC_leader.cfg', result: 'ok', isQuick: false },
  { system: 'raftstore', config: 'LIVE.cfg', result: 'ok', isQuick: false },
  { system: 'locksvc', config: 'MC.cfg', result: 'ok', isQuick: true },
  { system: 'locksvc', config: 'MC_safety.cfg', result: 'ok', isQuick: true },
  { system: 'locksvc', config: 'MC_zero.cfg', result: 'ok', isQuick: true },
  { system: 'dqueue', config: 'MC.cfg', result: 'ok', isQuick: true },
  { system: 'dqueue', config: 'MC_wide.cfg', result: 'ok', isQuick: true },
  {
    system: 'dqueue',
    config: 'MC_no_consumer.cfg',
    result: 'property',
    violated: 'EverythingArrives',
    isQuick: true,
  },
  { system: 'raftkvs', config: 'MC_small.cfg', result: 'ok', isQuick: false },
  { system: 'raftkvs', config: 'MC_two.cfg', result: 'ok', isQuick: true },
  { system: 'raftkvs', config: 'MC_sessions.cfg', result: 'ok', isQuick: false },
  { system: 'raftkvs', config: 'MC_reads.cfg', result: 'ok', isReduced: true, isQuick: false },
  { system: 'raftkvs', config: 'MC_three.cfg', result: 'ok', isQuick: false },
  { system: 'raftkvs', config: 'MC_diverged.cfg', result: 'ok', isQuick: false },
  { system: 'raftkvs', config: 'MC_commands.cfg', result: 'ok', isQuick: false },
  { system: 'raftkvs', config: 'MC_keys.cfg', result: 'ok', isReduced: true, isQuick: false },
  { system: 'raftkvs', config: 'MC_level.cfg', result: 'ok', isReduced: true, isQuick: false },
  { system: 'raftkvs', config: 'MC_level_outdated.cfg', result: 'ok', isReduced: true, isQuick: false },
  { system: 'raftkvs', config: 'MC_level_revisions.cfg', result: 'ok', isReduced: true, isQuick: false },
  { system: 'raftkvs', config: 'MC_watches.cfg', result: 'ok', isReduced: true, isQuick: false },
  { system: 'raftkvs', config: 'MC_snapshot.cfg', result: 'ok', isQuick: true },
  { system: 'raftkvs', config: 'MC_lost.cfg', result: 'ok', isQuick: false },
  { system: 'raftkvs', config: 'MC_trusted.cfg', result: 'ok', isQuick: false },
  { system: 'raftkvs', config: 'MC_paused.cfg', result: 'ok', isQuick: false },
  { system: 'raftkvs', config: 'MC_paused_trusted.cfg', result: 'ok', isQuick: false },
  { system: 'raftkvs', config: 'MC_alone.cfg', result: 'ok', isQuick: false },
  { system: 'raftkvs', config: 'MC_jumped.cfg', result: 'ok', isQuick: false },
  { system: 'raftkvs', config: 'MC_members.cfg', result: 'ok', isReduced: true, isQuick: false },
  { system: 'raftkvs', config: 'MC_founding.cfg', result: 'ok', isQuick: false },
  { system: 'raftkvs', config: 'MC_late.cfg', result: 'ok', isReduced: true, isQuick: false },
  { system: 'raftkvs', config: 'MC_grown.cfg', result: 'ok', isQuick: false },
  { system: 'raftkvs', config: 'MC_failures.cfg', result: 'ok', isQuick: false },
  { system: 'raftkvs', config: 'MC_handover.cfg', result: 'ok', isQuick: false },
  { system: 'raftkvs', config: 'MC_handover_members.cfg', result: 'ok', isQuick: false },
  { system: 'raftkvs', config: 'LIVE_handover.cfg', result: 'ok', isQuick: true },
  { system: 'raftkvs', config: 'LIVE_follow.cfg', result: 'ok', isQuick: true },
  { system: 'raftkvs', config: 'LIVE.cfg', result: 'ok', isQuick: false },
  { system: 'raftkvs', config: 'LIVE_fail.cfg', result: 'property', violated: 'ClientsOK', isQuick: true },
  {
    system: 'raftkvs',
    config: 'LIVE_election.cfg',
    result: 'property',
    violated: 'ElectionLiveness',
    isQuick: true,
  },
];

export const walkedModels: readonly CheckedModel[] = [
  {
    system: 'replication',
    config: 'SIM.cfg',
    result: 'incomplete',
    mayRestart: true,
    walks: { num: 200, depth: 400, seed: 1 },
    isQuick: false,
  },
  {
    system: 'raftkvs',
    config: 'SIM.cfg',
    result: 'incomplete',
    walks: { num: 1000, depth: 400, seed: 1 },
    isQuick: false,
  },
  {
    system: 'raftkvs',
    config: 'SIM_five.cfg',
    result: 'incomplete',
    walks: { num: 300, depth: 400, seed: 1 },
    isQuick: false,
  },
];
