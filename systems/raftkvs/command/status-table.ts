import type { ClusterStatus, MemberStatus } from '../client/cluster-status.ts';
import { shippedName } from '../protocol/rules-names.ts';

const columns = 80;
const gap = '  ';
const usualHeadings = ['ID', 'ROLE', 'TERM', 'COMMIT', 'LAG', 'KEYS', 'VERSION'];

/** Formats the status of a cluster for 80 columns. An address that does not fit gets a line of its own. */
export function statusTable({ cluster, leader, members }: ClusterStatus): string {
  const showsModules = members.some(({ module = shippedName }) => module !== shippedName);
  const headings = showsModules ? [...usualHeadings, 'MODULE', 'RULES'] : usualHeadings;
  const rows = [headings, ...members.map((member) => cellsOf(member).slice(0, headings.length))];
  const addresses = ['ADDRESS', ...members.map(({ mailboxAddr }) => mailboxAddr)];
  const widths = headings.map((_, column) => Math.max(...rows.map((row) => row[column]?.length ?? 0)));
  const lines = rows.map((row, position) => {
    const cells = row.map((cell, column) =>
      headings[column] === 'ROLE' ? cell.padEnd(widths[column] ?? 0) : cell.padStart(widths[column] ?? 0),
    );
    const line = [...cells, addresses[position]].join(gap);
    return line.length <= columns ? line : `${cells.join(gap)}\n${gap}${gap}${addresses[position]}`;
  });
  const revision = Math.max(...members.map((member) => member.revision ?? 0));
  const title = [
    `cluster ${cluster ?? 'without a name'}`,
    leader === null ? 'no leader' : `led by server ${leader}`,
    ...(revision > 0 ? [`at revision ${revision}`] : []),
  ];
  return [title.join(', '), ...lines].join('\n');
}

function cellsOf({
  id,
  role,
  isLearner,
  term,
  commitIndex,
  lagEntries,
  keys,
  version,
  module,
  rules,
}: MemberStatus): readonly string[] {
  const figures = [term, commitIndex, lagEntries, keys, version, module, rules].map((figure) =>
    String(figure ?? '-'),
  );
  return [String(id), isLearner === true ? 'learner' : role, ...figures];
}
