import { placeText } from '../../checker/index.ts';
import type { Painter, Profile, SpecCost } from '../../checker/index.ts';
import { counted } from '../../checker/internals.ts';
import { wrapped } from '../../checker/trace/fold.ts';
import { duration, grouped } from './amounts.ts';

/** Cheaper steps and formulas share one row, unless they are among the first few. */
const LEAST_SHARE = 0.01;
const FEWEST_ROWS = 5;

type Row = readonly [share: string, calls: string, name: string, place: string];

/** The table of `--profile`, and then the causes of slow calls. */
export function profileLines(profile: Profile, workers: number, painter: Painter): readonly string[] {
  const { seconds, spec, checker, pauseSeconds } = profile;
  const shown = spec.filter(({ share }, index) => index < FEWEST_ROWS || share >= LEAST_SHARE);
  const others = spec.slice(shown.length);
  const total = (field: 'share' | 'calls'): number => others.reduce((sum, cost) => sum + cost[field], 0);
  const rows: Row[] = [
    ['time', 'calls', '', ''],
    ...shown.map((cost): Row => [
      percent(cost.share),
      grouped(cost.calls),
      titleOf(cost),
      cost.place === null ? '' : placeText(cost.place),
    ]),
  ];
  if (others.length > 0)
    rows.push([percent(total('share')), grouped(total('calls')), `${grouped(others.length)} more`, '']);
  rows.push(...checker.map(({ name, share }): Row => [percent(share), '', name, '']));
  const width = (column: number): number => Math.max(...rows.map((row) => row[column]?.length ?? 0));
  const threads = workers === 1 ? '' : ` in ${workers} threads together`;
  return [
    `${painter.heading('Profile:')} ${duration(seconds)}${threads}`,
    ...rows.map(([share, calls, name, place]) =>
      `  ${share.padStart(width(0))}  ${calls.padStart(width(1))}  ${name.padEnd(width(2))}  ${place}`.trimEnd(),
    ),
    ...(pauseSeconds === null
      ? []
      : [`  Node's own garbage collector took ${percent(pauseSeconds / seconds)}, within these rows.`]),
    '',
    ...slowLines(shown, others, painter),
  ];
}

function slowLines(
  shown: readonly SpecCost[],
  others: readonly SpecCost[],
  painter: Painter,
): readonly string[] {
  const isSlow = ({ slowCalls }: SpecCost): boolean => slowCalls > 0;
  const byCause = new Map<string, SpecCost[]>();
  for (const cost of shown.filter(isSlow)) {
    const cause = JSON.stringify(cost.slowPath);
    byCause.set(cause, [...(byCause.get(cause) ?? []), cost]);
  }
  const rest = others.filter(isSlow).length;
  if (byCause.size + rest === 0) return ['No call left the fast path.'];
  return [
    painter.heading('Left the fast path:'),
    ...[...byCause.values()].flatMap((costs) => [
      ...costs.map(
        (cost) => `  ${titleOf(cost)}, in ${grouped(cost.slowCalls)} of ${counted(cost.calls, 'call')}`,
      ),
      ...causeLines(costs[0]?.slowPath ?? null),
    ]),
    ...(rest === 0 ? [] : [`  ${grouped(rest)} more with under 1 % of the time each; --json lists them`]),
  ];
}

function causeLines(cause: SpecCost['slowPath']): readonly string[] {
  if (cause === null) return [];
  const { message, hint, place, text } = cause;
  return [
    ...(place === null ? [] : [`    at ${text} (${placeText(place)})`]),
    ...wrapped('    ', message),
    ...(hint === null ? [] : wrapped('    hint: ', hint)),
  ];
}

function titleOf({ kind, name }: SpecCost): string {
  return kind === 'initial' ? name : `${kind} ${name}`;
}

function percent(share: number): string {
  return `${(100 * share).toFixed(1)} %`;
}
