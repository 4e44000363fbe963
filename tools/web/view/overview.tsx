/** A whole run at a glance: a map beside the timeline, and a summary. */
import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import type { Box, Diagram } from '../../../checker/diagram/diagram.ts';
import { nameOf } from './rows.ts';
import type { Rows } from './rows.ts';
import { counted } from './words.tsx';

const bands = 150;
const mostListed = 40;

interface MinimapProps {
  readonly diagram: Diagram;
  readonly rows: Rows;
  /** The visible part, as fractions of all rows. */
  readonly from: number;
  readonly to: number;
  readonly goTo: (fraction: number) => void;
}

/** Shows where each lane is active, with lines at restarts and failures. The keyboard has the summary instead. */
export function Minimap({ diagram, rows, from, to, goTo }: MinimapProps): JSX.Element {
  const width = rows.columns.length;
  const marks = useMemo(() => {
    const cells = rows.columns.map(() => new Set<number>());
    const lines = new Map<number, string>();
    diagram.boxes.forEach(({ lane, kind, problem }, box) => {
      const band = Math.floor(((rows.rowOf[box] ?? -1) * bands) / rows.rows.length);
      if (band < 0) return;
      cells[rows.columnOf[lane] ?? 0]?.add(band);
      if (problem !== undefined) lines.set(band, 'failed');
      else if (kind === 'marker' && !lines.has(band)) lines.set(band, 'marker');
    });
    return [
      ...cells.map((active, x) => (
        <path class={`hue${x % 6}`} d={[...active].map((y) => `M${x + 0.15} ${y}h.7v1h-.7z`).join('')} />
      )),
      ...[...lines].map(([y, kind]) => <rect class={kind} y={y} width={width} height={1} />),
    ];
  }, [diagram, rows]);
  const follow = ({ buttons, clientY, currentTarget }: PointerEvent): void => {
    const { top, height } = (currentTarget as Element).getBoundingClientRect();
    if (buttons === 1) goTo((clientY - top) / height);
  };
  return (
    <svg
      class="minimap"
      viewBox={`0 0 ${width} ${bands}`}
      preserveAspectRatio="none"
      aria-hidden
      onPointerDown={follow}
      onPointerMove={follow}
    >
      {marks}
      <rect class="window" y={from * bands} width={width} height={Math.max(1, (to - from) * bands)} />
    </svg>
  );
}

interface SummaryProps {
  readonly diagram: Diagram;
  readonly reveal: (box: number) => void;
  readonly search: (query: string) => void;
}

/** Lists restarts and failures, and counts messages, labels and processes. Each entry leads to its steps. */
export function Summary({ diagram, reveal, search }: SummaryProps): JSX.Element {
  const { boxes, arrows, lanes } = diagram;
  const { landmarks, tables } = useMemo(() => {
    const steps = boxes.filter(({ kind }) => kind === 'step');
    const isLandmark = ({ kind, problem }: Box): boolean => kind === 'marker' || problem !== undefined;
    return {
      landmarks: boxes.flatMap((box, number) => (isLandmark(box) ? [number] : [])),
      tables: Object.entries({
        Messages: tally(arrows.flatMap(({ name }) => name ?? [])),
        Steps: tally(steps.map(({ label }) => label)),
        Processes: tally(
          steps.flatMap(({ lane, label }) => (lanes[lane] === label ? [] : (lanes[lane] ?? []))),
        ),
      }).filter(([, counts]) => counts.length > 0),
    };
  }, [diagram]);
  return (
    <>
      <h2>
        {counted(boxes.length, 'event')},{' '}
        {counted(arrows.filter(({ isMessage }) => isMessage).length, 'message')}
      </h2>
      {landmarks.slice(-mostListed).map((box) => (
        <p>
          <button
            class={`link ${boxes[box]?.problem === undefined ? '' : 'failed'}`}
            onClick={() => reveal(box)}
          >
            {box + 1}. {nameOf(diagram, box)}
          </button>
        </p>
      ))}
      {tables.map(([title, counts]) => (
        <section aria-label={title}>
          <h3>{title}</h3>
          {counts.slice(0, mostListed).map(([name, count]) => (
            <button
              class="bar"
              style={{ '--share': `${(100 * count) / (counts[0]?.[1] ?? 1)}%` }}
              onClick={() => search(name)}
            >
              <span>{name}</span> {count.toLocaleString('en')}
            </button>
          ))}
          {counts.length > mostListed && <p class="faint">and {counts.length - mostListed} more</p>}
        </section>
      ))}
    </>
  );
}

/** The most frequent first. */
function tally(names: readonly string[]): readonly (readonly [name: string, count: number])[] {
  const counts = new Map<string, number>();
  for (const name of names) counts.set(name, (counts.get(name) ?? 0) + 1);
  return [...counts].sort((a, b) => b[1] - a[1]);
}
