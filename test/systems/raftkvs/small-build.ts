import * as generated from '../../../generated/raftkvs/raftkvs.ts';
import { edited, loadCompiled } from '../../specs/compiled-spec.ts';

export const receiptsPerGeneration = 2;

/** The history has at least this many of the latest changes, if their keys and values are short. */
export const keptChanges = 14;

/** The two parts of a snapshot each have half of the rows of the tables that revisions need. */
const smallPart = `
HalfOf(table, n) == [k \\in {row \\in DOMAIN table : Rank(DOMAIN table, row) % 2 = n} |-> table[k]]
SmallPart(xsm, after) ==
  LET n == Len(after)
  IN IF ~HasRevisions(xsm) THEN ModelPart(xsm, after)
     ELSE [store |-> [StoreOf(xsm) EXCEPT
             !.created = HalfOf(@, n), !.updated = HalfOf(@, n), !.history.changes = HalfOf(@, n),
             !.leases.granted = HalfOf(@, n), !.leases.renewals = HalfOf(@, n), !.leases.attached = HalfOf(@, n),
             !.results.recent = HalfOf(@, n), !.results.earlier = HalfOf(@, n)]] @@ ModelPart(xsm, after)
`;

/**
 * With the real limits, no short run would split a message, a snapshot or a batch, trim the history, or let a session, a
 * receipt or a result expire.
 */
const smallLimits = [
  ['fit  == Fitting(next)', 'fit  == Lesser(2, Fitting(next))'],
  ['content = SnapshotPart(', 'content = SmallPart('],
  ['ModelWithoutKey(f, key) ==', `${smallPart}ModelWithoutKey(f, key) ==`],
  ['1 ELSE MaxApply', '1 ELSE 2'],
  ['Lesser(newCommitIndex, from + MaxApply)', 'Lesser(newCommitIndex, from + 2)'],
  ['Lesser(idx - 1, from + MaxApply)', 'Lesser(idx - 1, from + 2)'],
  ['now.sessions) > MaxSessions', 'now.sessions) > 2'],
  ['MaxReceipts == 100000', `MaxReceipts == ${receiptsPerGeneration}`],
  ['MaxHistory   == 33554432', 'MaxHistory   == 8000'],
  ['MaxAnswer == 1048576', 'MaxAnswer == 1200'],
  ['KeptResults(xsm) == xsm.history.room \\div 4', 'KeptResults(xsm) == 600'],
  ['Stride == 512', 'Stride == 3'],
  ['MaxScan == 16 * Stride', 'MaxScan == 5'],
  ['before.history.size > after.history.room \\div 2', 'before.history.size > 1500'],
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
