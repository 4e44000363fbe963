import * as generated from '../../../generated/raftkvs/raftkvs.ts';
import { edited, loadCompiled } from '../../specs/compiled-spec.ts';

export const receiptsPerGeneration = 2;

/** With the real limits, no short run would split a batch or a snapshot, or let a session or a receipt expire. */
const smallLimits = [
  ['fit  == Fitting(next)', 'fit  == Lesser(2, Fitting(next))'],
  ['content = SnapshotPart(', 'content = ModelPart('],
  ['1 ELSE MaxApply', '1 ELSE 2'],
  ['Lesser(newCommitIndex, from + MaxApply)', 'Lesser(newCommitIndex, from + 2)'],
  ['Lesser(idx - 1, from + MaxApply)', 'Lesser(idx - 1, from + 2)'],
  ['now.sessions) > MaxSessions', 'now.sessions) > 2'],
  ['MaxReceipts == 100000', `MaxReceipts == ${receiptsPerGeneration}`],
] as const;

/** @param text All modules of raftkvs, perhaps with a planted defect. */
export function withSmallLimits(text: string): string {
  return smallLimits.reduce((result, [find, replace]) => edited(result, find, replace), text);
}

/** Compiles a text of raftkvs with small limits. Until the returned function is called, all hosts run that code. */
export async function installSmallBuild(text: string): Promise<() => void> {
  const build = (await loadCompiled('raftkvs', withSmallLimits(text))) as Record<string, object>;
  const archetypes = Object.entries(generated as Record<string, object>)
    .filter(([name]) => /^A[A-Z]/u.test(name))
    .map(([name, archetype]) => ({ name, archetype, original: { ...archetype } }));
  for (const { name, archetype } of archetypes) Object.assign(archetype, build[name]);
  return () => archetypes.forEach(({ archetype, original }) => Object.assign(archetype, original));
}
