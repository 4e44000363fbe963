/** Plain TLA+ has no processes. The values of an argument, such as the `a` of `\E a \in Acceptor`, can stand for them. */
import type { Box, Diagram } from '../../../checker/diagram/diagram.ts';

const firstArgument = 'first argument';
/** More lanes are drawn only on request. A longer value is data, and no id. */
const fewLanes = 8;
const longestId = 24;

function laneOf({ args = [] }: Box, argument: string): string | undefined {
  const [, value] =
    args.find(([name]) => (argument === firstArgument ? name !== '' : name === argument)) ?? [];
  if (value === undefined || value.length > longestId) return undefined;
  return argument === firstArgument ? value : `${argument} = ${value}`;
}

/** The arguments that can make lanes, and the one to start with: empty unless half of the steps have it. */
export function laneArgumentsOf({ boxes, lanes }: Diagram): {
  readonly names: readonly string[];
  readonly best: string;
} {
  const steps = boxes.filter(({ kind }) => kind === 'step');
  if (steps.some(({ lane, label }) => lanes[lane] !== label)) return { names: [], best: '' };
  const given = new Set(steps.flatMap(({ args = [] }) => args.flatMap(([name]) => name || [])));
  const ranked = [...given]
    .map((name) => ({ name, values: steps.flatMap((box) => laneOf(box, name) ?? []) }))
    .filter(({ values }) => values.length > 0)
    .sort((a, b) => b.values.length - a.values.length);
  const best = ranked.find(({ values }) => {
    const { size } = new Set(values);
    return 2 * values.length >= steps.length && size > 1 && size <= fewLanes;
  });
  const names = ranked.map(({ name }) => name);
  return { names: names.length > 1 ? [...names, firstArgument] : names, best: best?.name ?? '' };
}

/** Gives each value of an argument a lane. The steps without it share one. */
export function withLanesBy(diagram: Diagram, argument: string): Diagram {
  if (argument === '') return diagram;
  // The initial state and stuttering need no lane of their own.
  const first = diagram.boxes.find(({ kind }) => kind === 'step');
  const names = diagram.boxes.map(
    (box) => laneOf(box.kind === 'step' ? box : (first ?? box), argument) ?? 'other',
  );
  const lanes = [...new Set(names)];
  return {
    ...diagram,
    lanes,
    boxes: diagram.boxes.map((box, at) => ({ ...box, lane: lanes.indexOf(names[at] as string) })),
  };
}
