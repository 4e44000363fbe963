/**
 * The notes on a run that begins with stored data.
 *
 * Validation takes such data from the logs, although nothing shows that the spec can reach that state. The report must
 * say so. If some data could not be taken, a rejection proves nothing, and neither does a false invariant on the
 * unknown variables.
 */
import type { History } from '../logs/history.ts';
import { accessName, placeText } from '../logs/log.ts';
import type { Explanation } from '../search/explanation.ts';
import { counted } from './report.ts';

const mostNames = 3;

/** Says which stored data the spec was given instead of computing them. */
export function assumptionNotes(explanations: readonly Explanation[]): readonly string[] {
  const histories = explanations.flatMap(({ bound }) => [...bound.lives.values()].flat());
  const those = (kind: 'assumed' | 'migrated'): readonly string[] =>
    histories.flatMap(({ start, context, place }) =>
      start?.entry?.kind === kind
        ? `${context.name} at ${(start.entry.state.calls.at(-1) ?? start.entry.state).label} (${placeText(place)})`
        : [],
    );
  const variables = explanations.flatMap(({ restarts }) =>
    [...restarts.entries.adopted].map(({ access }) => accessName(access)),
  );
  const ignored = ignoredVariables(explanations);
  const assumed = those('assumed');
  const migrated = those('migrated');
  const widened = [...new Set(explanations.flatMap((one) => [...one.widened]))];
  const finished = histories.flatMap(({ start, context }) =>
    start?.entry?.kind === 'assumed' &&
    start.entry.state.label === 'Done' &&
    start.entry.state.calls.length === 0
      ? context.name
      : [],
  );
  const anew = histories.flatMap(({ starts, context }) =>
    starts.some(({ isAnew }) => isAnew === true) ? context.name : [],
  );
  return [
    anew.length > 0 &&
      `Assumed: --start-anew has returned ${listOf(anew)} to the initial values. The spec has no such step.`,
    finished.length > 0 &&
      `${listOf(finished)} had finished in an earlier run, and so took no step. To run again, use an empty data directory.`,
    widened.length > 0 &&
      `Assumed: the elements of ${listOf(widened)} that the model lacks start like those that it has, or else idle.`,
    assumed.length > 0 &&
      `Assumed: ${counted(assumed.length, 'state')} stored before these logs begin: ${listOf(assumed)}. Nothing shows that the spec can reach such a state.`,
    migrated.length > 0 &&
      `Assumed: ${counted(migrated.length, 'state')} that migrate returned: ${listOf(migrated)}.`,
    variables.length > 0 &&
      `Assumed: the values stored before these logs begin in ${listOf([...new Set(variables)])}.`,
    ignored.length > 0 &&
      `Not judged: the invariants on the stored values of ${listOf(ignored)}. Their macro keeps them in another form, so validation started from the initial values.`,
  ].filter((note) => note !== false);
}

/** The variables that had stored values, and yet have their initial ones in the spec. */
export function ignoredVariables(explanations: readonly Explanation[]): readonly string[] {
  const all = explanations.flatMap(({ restarts }) => [...restarts.entries.ignored]);
  return [...new Set(all.map(({ access }) => accessName(access)))];
}

/** Names a process that started from stored data which the spec could not be given. A rejection is then `undecided`. */
export function resumptionNotes({ bound, replayer, restarts: { entries } }: Explanation): readonly string[] {
  const { lives, histories, parts } = bound;
  // Older logs do not say which resources had data. A process that first runs after a restart finds what its node has stored during the run.
  const isLate = ({ node, context }: History): boolean =>
    node !== undefined && histories.find((history) => history.node === node)?.context.boot !== context.boot;
  const adopted = new Set([...entries.adopted].map(({ variable }) => variable.slot));
  const lacksData = (history: History | undefined, process: number): boolean => {
    if (history?.start?.isResumed !== true) return false;
    const { isDurable, isFresh, entry, recovered } = history.start;
    const hasState = isFresh === true || entry?.kind === 'assumed' || entry?.kind === 'started';
    if (isDurable === true && !hasState) return true;
    const slots = recovered?.map((name) => replayer.variables[process]?.get(name)?.slot ?? -1);
    return slots?.some((slot) => parts.isPart(slot) && !adopted.has(slot)) ?? !isLate(history);
  };
  const first = [...lives].find(([process, [oldest]]) => lacksData(oldest, process))?.[1][0];
  const [lacking = first] = entries.incomplete;
  if (lacking === undefined) return [];
  return [
    `${lacking.context.name} started from data that was stored before these logs begin, and that validation cannot take from them. Record a run that starts with empty data directories, and keep the logs of all its restarts.`,
  ];
}

/**
 * The slots whose values are known although the run has an unlogged past. The other slots may lack that past, such as
 * the earlier calls of an endpoint. Undefined if the run has no such past.
 */
export function knownSlots({
  bound,
  replayer,
  restarts: { entries },
}: Explanation): ReadonlySet<number> | undefined {
  const starts = bound.histories.flatMap(({ start }) => start ?? []);
  if (entries.adopted.size === 0 && !starts.some(({ entry }) => entry !== undefined && 'state' in entry))
    return undefined;
  // Instances that have no log may have had their share in a stored variable.
  const stored = starts.some(({ stay }) => stay !== undefined) ? [] : [...entries.adopted];
  return new Set([
    ...[...bound.lives.keys()].flatMap((process) => replayer.localsOf(process)),
    ...stored.map(({ variable }) => variable.slot),
  ]);
}

function listOf(names: readonly string[]): string {
  return [...names.slice(0, mostNames), ...(names.length > mostNames ? ['…'] : [])].join(', ');
}
