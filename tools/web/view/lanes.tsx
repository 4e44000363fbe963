import type { JSX } from 'preact';
import type { Arrow, Box, Diagram } from '../../../checker/diagram/diagram.ts';
import { rowHeight } from './row-heights.ts';
import type { Rows } from './rows.ts';

/** The width of a letter in the name of an arrow. */
const letterWidth = 6;

interface LanesProps {
  readonly diagram: Diagram;
  readonly rows: Rows;
  readonly selected: number;
  /** The visible rows. */
  readonly first: number;
  readonly end: number;
  /** The space for the numbers of the rows. */
  readonly gutter: number;
  readonly laneWidth: number;
  readonly topOf: (row: number) => number;
}

/** The space-time diagram of the visible rows: a line for each lane, a dot for each step, the messages, and the loop. */
export function Lanes(props: LanesProps): JSX.Element {
  const { diagram, rows, selected, first, end, gutter, laneWidth, topOf } = props;
  const { boxes, loop } = diagram;
  const width = gutter + rows.columns.length * laneWidth;
  const height = topOf(end) - topOf(first);
  const rowOf = (box: number): number => rows.rowOf[box] ?? -1;
  const columnOf = (box: number): number => rows.columnOf[(boxes[box] as Box).lane] ?? 0;
  const xOf = (column: number): number => gutter + (column + 0.5) * laneWidth;
  // Coordinates start at the first visible row, because SVG is imprecise at millions of pixels.
  const yOf = (box: number): number => topOf(rowOf(box)) - topOf(first) + rowHeight / 2;
  const arrows = rows.arrows.filter(({ from, to }) => rowOf(from) < end && rowOf(to) >= first);

  const arrow = ({ from, to, isMessage }: Arrow, part: 'line' | 'head'): JSX.Element => {
    const x1 = xOf(columnOf(from));
    const y1 = yOf(from);
    const x2 = xOf(columnOf(to));
    const y2 = yOf(to);
    const degrees = (Math.atan2(y2 - y1, x2 - x1) * 180) / Math.PI;
    return (
      <g
        class={`${isMessage ? 'message' : 'dependency'} ${from === selected || to === selected ? 'selected' : ''}`}
      >
        {part === 'line' && <line x1={x1} y1={y1} x2={x2} y2={y2} />}
        {part === 'head' && (
          <path d="M-5 0l-7 -3.5v7z" transform={`translate(${x2} ${y2}) rotate(${degrees})`} />
        )}
      </g>
    );
  };
  const mostLetters = Math.max(6, Math.floor((width - gutter) / letterWidth));
  const fitted = (text: string): string =>
    text.length <= mostLetters ? text : `${text.slice(0, mostLetters - 1)}…`;
  // A name sits on its arrow, half a row above the receiver. So names cover neither dots nor each other.
  const named = new Map(
    arrows.filter(({ name, to }) => name !== undefined && rowOf(to) < end).map((one) => [one.to, one]),
  );
  const caption = ({ from, to, name = '', args = '' }: Arrow): JSX.Element => {
    const text = fitted(
      args.length <= 8 && name.length + args.length < mostLetters ? `${name} ${args}` : name,
    );
    const x1 = xOf(columnOf(from));
    const x2 = xOf(columnOf(to));
    const half = (text.length * letterWidth) / 2;
    const onLine = x2 + ((x1 - x2) * rowHeight) / (2 * Math.max(rowHeight, yOf(to) - yOf(from)));
    return (
      <text x={Math.max(gutter + half, Math.min(width - half, onLine))} y={yOf(to) - rowHeight / 2 - 2}>
        {text}
      </text>
    );
  };
  const dots = rows.rows.slice(first, end).flatMap(({ box, run = [], isFolded }) => {
    const { kind, problem, isWait } = boxes[box] as Box;
    const style = isFolded ? 'folded' : `${isWait ? 'wait' : kind} ${problem === undefined ? '' : 'failed'}`;
    return [...new Set((isFolded ? run : [box]).map(columnOf))].map((column) => (
      <circle
        class={`dot ${style} hue${column % 6}`}
        cx={xOf(column)}
        cy={yOf(box)}
        r={isFolded ? 2.5 : 4.5}
      />
    ));
  });
  // An unread message points inwards, and ends in the air.
  const stubs = rows.rows.slice(first, end).flatMap(({ box }) => {
    const [name] = boxes[box]?.unread?.[0] ?? [];
    const x = xOf(columnOf(box));
    const y = yOf(box);
    const side = 2 * columnOf(box) < rows.columns.length ? 1 : -1;
    if (name === undefined) return [];
    // The row names the message too.
    const fits = 30 + name.length * letterWidth <= (side > 0 ? width - x : x - gutter);
    return (
      <g class="unread">
        <path
          d="M0 0h26m-5 -3.5l5 3.5l-5 3.5"
          transform={`translate(${x} ${y}) scale(${side} 1) rotate(18)`}
        />
        {fits && (
          <text x={x + side * (30 + (name.length * letterWidth) / 2)} y={y + 6}>
            {name}
          </text>
        )}
      </g>
    );
  });
  const hasLoop = loop !== undefined && rowOf(loop.from) >= 0 && rowOf(loop.to) >= 0;
  return (
    <svg width={width} height={height} style={{ top: `${topOf(first)}px` }} aria-hidden>
      {rows.columns.map((_, column) => (
        <line class={`life hue${column % 6}`} x1={xOf(column)} x2={xOf(column)} y2={height} />
      ))}
      {hasLoop && (
        <path
          class="loop"
          d={`M16 ${yOf(loop.from)}h-5q-6 0 -6 -6V${yOf(loop.to) + 6}q0 -6 6 -6h6m-5 -4l5 4l-5 4`}
        />
      )}
      {arrows.map((one) => arrow(one, 'line'))}
      {[...named.values()].map(caption)}
      {arrows.map((one) => arrow(one, 'head'))}
      {stubs}
      {dots}
    </svg>
  );
}
