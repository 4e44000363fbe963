/**
 * A recovery may lose committed entries. A directory that still has them can come back later, and the spec would keep
 * them, because it trusts whatever a server has committed. That server's data would then differ from the cluster's.
 *
 * A recovery skips terms (`RecoveryTerm` in RaftSkips.tla), so the leader's entries show such a directory.
 */
import { asTuple, fieldOf } from 'mpcal-ts/runtime';
import type { TlaFunctionLike, Value } from 'mpcal-ts/runtime';

/** True if a leader's AppendEntries request contradicts an entry that this server has committed. */
export function contradictsCommitted(request: TlaFunctionLike, log: Value, commitIndex: number): boolean {
  const previous = request.get('mprevLogIndex') as number | undefined;
  const entries = request.get('mentries');
  if (previous === undefined || entries === undefined || previous > commitIndex) return false;
  const offered = { index: previous, term: request.get('mprevLogTerm') as Value, entries };
  const index = Math.min(commitIndex, previous + asTuple(entries).length);
  const theirs = termAt(offered, index);
  const own = {
    index: fieldOf(log, 'index') as number,
    term: fieldOf(log, 'term'),
    entries: fieldOf(log, 'entries'),
  };
  const ours = termAt(own, commitIndex);
  // The terms in a log never go down. So this works even if a snapshot has replaced our entry at `index`.
  return index === commitIndex ? theirs !== ours : theirs > ours;
}

/** The entries that follow the one with this index and this term. */
interface Stretch {
  readonly index: number;
  readonly term: Value;
  readonly entries: Value;
}

function termAt({ index, term, entries }: Stretch, wanted: number): number {
  return (wanted === index ? term : fieldOf(asTuple(entries).valueAt(wanted - index - 1), 'term')) as number;
}
