/** Decides which boxes of a diagram the timeline shows, and which it folds. */
import type { Arrow, Box, Diagram } from '../../../checker/diagram/diagram.ts';

export interface Filters {
  readonly query: string;
  readonly hiddenLanes: ReadonlySet<string>;
  readonly hiddenVariables: ReadonlySet<string>;
  readonly showsAborted: boolean;
  readonly showsDependencies: boolean;
  readonly isGrouped: boolean;
  /** The argument whose values are the lanes. Empty for a lane per process or action. */
  readonly laneArgument: string;
  readonly isFolded: boolean;
  /** A run of local steps is shown in full if one of its boxes is here. */
  readonly unfolded: ReadonlySet<number>;
}

/** Facts about a diagram that no filter changes. */
export interface Survey {
  /** The arrows that begin or end at each box. */
  readonly arrowsAt: readonly (readonly Arrow[] | undefined)[];
  readonly variables: readonly string[];
  readonly hasMessages: boolean;
  readonly hasDependencies: boolean;
  readonly hasAborted: boolean;
  readonly hasNodes: boolean;
}

export interface Row {
  readonly box: number;
  /** The adjacent local steps, if there are several. */
  readonly run?: readonly number[];
  /** True if the row stands for its whole run. */
  readonly isFolded?: boolean;
}

export interface Rows {
  readonly rows: readonly Row[];
  /** The row of each box, or -1. */
  readonly rowOf: Int32Array;
  readonly shownCount: number;
  /** The first lane of each column. */
  readonly columns: readonly number[];
  /** The column of each lane. */
  readonly columnOf: readonly number[];
  readonly arrows: readonly Arrow[];
}

/** Lanes keep their order while a behaviour grows. */
const byName = new Intl.Collator('en', { numeric: true });

/** `log` for `log[1].term`. */
export function variableOf(path: string): string {
  return /^[^.[]*/.exec(path)?.[0] ?? path;
}

/** `Client(1) request`. An action is its own lane, and is named once. */
export function nameOf({ lanes, boxes }: Diagram, number: number): string {
  const box = boxes[number] as Box;
  return [processOf(lanes, box), box.isWait ? `waits at ${box.label}` : box.label].join(' ').trim();
}

export function processOf(lanes: readonly string[], { lane, label, place }: Box): string {
  return lanes[lane] === label || place === '' ? '' : (lanes[lane] ?? '');
}

export function surveyOf({ boxes, arrows, lanes, nodes = [] }: Diagram): Survey {
  const arrowsAt = new Array<Arrow[] | undefined>(boxes.length);
  for (const arrow of arrows) for (const box of [arrow.from, arrow.to]) (arrowsAt[box] ??= []).push(arrow);
  const paths = new Set(boxes[0]?.state?.map(([name]) => name));
  for (const { changes = [] } of boxes) for (const [path] of changes) paths.add(path);
  const nodeCount = new Set(nodes).size;
  return {
    arrowsAt,
    variables: [...new Set([...paths].map(variableOf))],
    hasMessages: arrows.some(({ isMessage }) => isMessage) || boxes.some(({ unread }) => unread),
    hasDependencies: arrows.some(({ isMessage }) => !isMessage),
    hasAborted: boxes.some(({ kind }) => kind === 'aborted'),
    hasNodes: nodeCount > 1 && nodeCount < lanes.length,
  };
}

function matcher(diagram: Diagram, { arrowsAt }: Survey, text: string): (number: number) => boolean {
  const query = text.trim().toLowerCase();
  if (query === '') return () => true;
  const has = (words: string): boolean => words.toLowerCase().includes(query);
  // Boxes share most of their entries.
  const known = new Map<object, boolean>();
  const isIn = (entry: readonly (string | undefined)[]): boolean => {
    const [name] = entry;
    if (!known.has(entry)) known.set(entry, name !== 'next label' && name !== 'time' && has(entry.join(' ')));
    return known.get(entry) === true;
  };
  return (number) => {
    const { details, args = [], changes = [], unread = [], state } = diagram.boxes[number] as Box;
    return (
      has(nameOf(diagram, number)) ||
      arrowsAt[number]?.some(({ name = '', args = '' }) => has(`${name} ${args}`)) === true ||
      [args, changes, unread, state === undefined ? details : []].some((entries) => entries.some(isIn))
    );
  };
}

export function rowsOf(diagram: Diagram, survey: Survey, filters: Filters): Rows {
  const { boxes, lanes, nodes = [], loop, focus } = diagram;
  const { hiddenLanes, hiddenVariables, unfolded } = filters;
  const matches = matcher(diagram, survey, filters.query);
  const isLandmark = ({ kind, problem, diesAfter }: Box, number: number): boolean =>
    kind === 'marker' || diesAfter === true || problem !== undefined || [focus, loop?.to].includes(number);
  const isShown = (box: Box, number: number): boolean => {
    if (hiddenLanes.has(processOf(lanes, box) || box.label)) return false;
    if (isLandmark(box, number)) return matches(number);
    if (box.kind === 'aborted' && !filters.showsAborted) return false;
    const changesShown = (): boolean =>
      box.changes?.some(([path]) => !hiddenVariables.has(variableOf(path))) === true;
    return (hiddenVariables.size === 0 || changesShown()) && matches(number);
  };
  // Someone who looks for certain steps wants to see them.
  const folds = filters.isFolded && survey.hasMessages && filters.query === '' && hiddenVariables.size === 0;
  const rows: Row[] = [];
  const rowOf = new Int32Array(boxes.length).fill(-1);
  const used = new Set<number>();
  let shownCount = 0;
  let run: number[] = [];
  const endRun = (): void => {
    const isFolded = run.length > 1 && !run.some((box) => unfolded.has(box));
    if (isFolded) rows.push({ box: run[0] as number, run, isFolded });
    for (const box of run)
      rowOf[box] = (isFolded ? rows.length : rows.push(run.length > 1 ? { box, run } : { box })) - 1;
    run = [];
  };
  const laneOf = (lane: number): number => (filters.isGrouped ? (nodes[lane] ?? lane) : lane);
  boxes.forEach((box, number) => {
    if (!isShown(box, number)) return;
    shownCount += 1;
    used.add(laneOf(box.lane));
    const isLocal =
      folds &&
      !box.unread &&
      !isLandmark(box, number) &&
      !survey.arrowsAt[number]?.some(({ isMessage }) => isMessage);
    if (!isLocal) endRun();
    if (isLocal) run.push(number);
    else rowOf[number] = rows.push({ box: number }) - 1;
  });
  endRun();
  const columns = [...used].sort((a, b) => byName.compare(lanes[a] ?? '', lanes[b] ?? ''));
  const arrows = diagram.arrows.filter(
    ({ from, to, isMessage }) =>
      (isMessage || filters.showsDependencies) &&
      rowOf[from] !== -1 &&
      rowOf[to] !== -1 &&
      rowOf[from] !== rowOf[to],
  );
  return {
    rows,
    rowOf,
    shownCount,
    columns,
    columnOf: lanes.map((_, lane) => columns.indexOf(laneOf(lane))),
    arrows,
  };
}
