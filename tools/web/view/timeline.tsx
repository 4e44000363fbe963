import type { JSX } from 'preact';
import { useId, useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { Box, Diagram } from '../../../checker/diagram/diagram.ts';
import { Lanes } from './lanes.tsx';
import { Minimap } from './overview.tsx';
import { rowHeight, useRowHeights } from './row-heights.ts';
import { processOf, variableOf } from './rows.ts';
import type { Filters, Row, Rows, Survey } from './rows.ts';
import { argumentsText, changesText, clipped, counted, timeText } from './words.tsx';

/** In pixels. Narrow lanes have their headings upright. */
const laneWidths = { least: 18, wide: 64, most: 120, perLetter: 8 };
/** Shorter runs need no map. */
const fewRows = 100;
/** The share of the width that the lanes may take. */
const lanesShare = 0.45;
/** The width that the lanes leave to the text, if they can. */
const leastText = 260;

interface TimelineProps {
  readonly diagram: Diagram;
  readonly survey: Survey;
  readonly filters: Filters;
  readonly rows: Rows;
  readonly selected: number;
  readonly select: (box: number) => void;
  readonly setFilters: (changes: Partial<Filters>) => void;
}

/** One row for each step. It draws only the visible rows, so scrolling costs the same for a run of any length. */
export function Timeline(props: TimelineProps): JSX.Element {
  const { diagram, survey, filters, rows, selected, select, setFilters } = props;
  const scroller = useRef<HTMLDivElement>(null);
  const sheet = useRef<HTMLDivElement>(null);
  const [{ top, width, height }, setViewport] = useState({ top: 0, width: 0, height: 0 });
  const id = useId();
  const count = rows.rows.length;
  const selectedRow = rows.rowOf[selected] ?? -1;
  const isAtEnd = useRef(true);
  const heights = useRowHeights(rows.rows);
  const { topOf, rowAt } = heights;
  const first = Math.max(0, rowAt(top) - 2);
  const end = Math.min(count, rowAt(top + height) + 3);

  const measure = (): void => {
    if (scroller.current === null) return;
    const { scrollTop, scrollHeight, clientWidth, clientHeight } = scroller.current;
    isAtEnd.current = scrollTop + clientHeight > scrollHeight - rowHeight;
    setViewport({
      top: scrollTop,
      width: clientWidth,
      height: clientHeight - (sheet.current?.offsetTop ?? 0),
    });
  };
  const scrollTo = (y: number): void => {
    scroller.current?.scrollTo({ top: y });
    measure();
  };
  useLayoutEffect(() => {
    const observer = new ResizeObserver(measure);
    observer.observe(scroller.current as Element);
    return () => observer.disconnect();
  }, []);
  /** The row to bring into view, and the growth of the rows above the view. Both wait until the heights are known. */
  const due = useRef<{ row?: number | undefined; growth: number }>({ growth: 0 }).current;
  // The view follows the end of a live run.
  const length = useRef(diagram.boxes.length);
  useLayoutEffect(() => {
    if (diagram.boxes.length > length.current && isAtEnd.current) due.row = count - 1;
    length.current = diagram.boxes.length;
  }, [diagram]);
  useLayoutEffect(() => {
    if (selectedRow >= 0) due.row = selectedRow;
    measure();
  }, [selected, selectedRow, height]);
  useLayoutEffect(() => {
    const growth = heights.measure(sheet.current?.querySelectorAll<HTMLElement>('.row') ?? [], first, top);
    if (growth !== undefined) return void (due.growth += growth);
    const now = scroller.current?.scrollTop ?? 0;
    const { row, growth: shift } = due;
    due.growth = 0;
    if (shift !== 0) return scrollTo(now + shift);
    if (row === undefined || height <= 0) return;
    const y = topOf(row);
    const bottom = Math.min(topOf(row + 1), y + height);
    const isNear = bottom > now - 2 * rowHeight && y < now + height + rowHeight;
    if (y < now - 1 || bottom > now + height + 1)
      scroller.current?.scrollTo({
        top: isNear ? (y < now ? y : bottom - height) : (y + bottom - height) / 2,
      });
    if (scroller.current?.scrollTop === top) due.row = undefined;
    else measure();
  });

  const unfold = ({ box, run, isFolded }: Row, wantsOpen: boolean): void => {
    if (run === undefined || wantsOpen !== (isFolded === true)) return;
    const others = [...filters.unfolded].filter((other) => !run.includes(other));
    setFilters({ unfolded: new Set(wantsOpen ? [...others, box] : others) });
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    const page = Math.max(1, rowAt(top + height) - rowAt(top) - 1);
    const distance = { ArrowDown: 1, ArrowUp: -1, PageDown: page, PageUp: -page, End: count, Home: -count }[
      event.key
    ];
    const row = rows.rows[Math.max(0, Math.min(count - 1, selectedRow + (distance ?? 0)))];
    const wantsOpen = { ArrowRight: true, ArrowLeft: false, Enter: row?.isFolded === true }[event.key];
    if (row === undefined || (distance === undefined && (wantsOpen === undefined || !row.run))) return;
    event.preventDefault();
    if (wantsOpen === undefined) select(row.box);
    else unfold(row, wantsOpen);
  };

  const gutter = 26 + 7 * String(diagram.boxes.length).length;
  const hasHeadings =
    survey.hasMessages ||
    (survey.hasDependencies && filters.showsDependencies) ||
    filters.laneArgument !== '';
  const room = Math.min(width * lanesShare, width - gutter - leastText);
  const fitting = hasHeadings ? Math.floor(room / rows.columns.length) : 0;
  const laneWidth = Math.max(laneWidths.least, Math.min(laneWidths.most, fitting));
  const headings = rows.columns.map((lane) => heading(diagram, lane, filters.isGrouped));
  const longestWord = Math.max(
    0,
    ...headings.flatMap((text) => text.split(/(?=[( ])/).map(({ length }) => length)),
  );
  const hasWideLanes = laneWidth >= Math.max(laneWidths.wide, longestWord * laneWidths.perLetter);
  const sizes = {
    '--gutter': `${gutter}px`,
    '--lane': `${laneWidth}px`,
    '--lanes': `${rows.columns.length * laneWidth}px`,
  };
  const { loop } = diagram;
  return (
    <div class="timeline">
      <div
        class="scroller"
        ref={scroller}
        style={sizes}
        tabIndex={0}
        role="listbox"
        aria-label="Steps of the run"
        aria-activedescendant={selectedRow >= first && selectedRow < end ? `${id}-${selectedRow}` : undefined}
        onScroll={measure}
        onKeyDown={onKeyDown}
      >
        {hasHeadings && (
          <div class={`headings ${hasWideLanes ? '' : 'upright'}`} aria-hidden>
            {headings.map((text, column) => (
              <div class={`hue${column % 6}`}>{text.replace('(', '\u200b(')}</div>
            ))}
          </div>
        )}
        {count === 0 && diagram.boxes.length > 0 && <p class="empty">No event matches the filters.</p>}
        <div class="sheet" ref={sheet} style={{ height: `${topOf(count)}px` }}>
          {rows.rows.slice(first, end).map((row, offset) => (
            <div
              key={row.box}
              id={`${id}-${first + offset}`}
              class={`row ${loop && row.box >= loop.to && row.box <= loop.from ? 'looping' : ''}`}
              style={{ top: `${topOf(first + offset)}px` }}
              role="option"
              aria-selected={first + offset === selectedRow}
              aria-posinset={first + offset + 1}
              aria-setsize={count}
              onClick={() => {
                unfold(row, true);
                select(row.box);
              }}
            >
              <span class="number">{row.box + 1}</span>
              {row.isFolded ? (
                <FoldedText diagram={diagram} run={row.run ?? []} />
              ) : (
                <StepText {...props} number={row.box} hasWideLanes={hasWideLanes} />
              )}
            </div>
          ))}
          <Lanes {...{ diagram, rows, selected, first, end, gutter, laneWidth, topOf }} />
        </div>
      </div>
      {count > fewRows && (
        <Minimap
          {...{ diagram, rows }}
          from={rowAt(top) / count}
          to={(rowAt(top + height) + 1) / count}
          goTo={(fraction) => scrollTo(topOf(Math.floor(fraction * count)) - height / 2)}
        />
      )}
    </div>
  );
}

function heading({ lanes, nodes = [] }: Diagram, lane: number, isGrouped: boolean): string {
  const others = isGrouped ? nodes.filter((node) => node === lane).length - 1 : 0;
  return `${lanes[lane]}${others > 0 ? ` +${others}` : ''}`;
}

function FoldedText({
  diagram,
  run,
}: {
  readonly diagram: Diagram;
  readonly run: readonly number[];
}): JSX.Element {
  const labels = new Set(run.map((box) => diagram.boxes[box]?.label));
  return (
    <span class="text faint">
      ▸ {counted(run.length, 'local step')}: {clipped([...labels].join(', '))}
    </span>
  );
}

/** Wide lanes name the process and the message, which leaves more room here for the arguments. */
function StepText({
  hasWideLanes,
  diagram,
  survey,
  filters,
  rows,
  number,
}: TimelineProps & { readonly number: number; readonly hasWideLanes: boolean }): JSX.Element {
  const box = diagram.boxes[number] as Box;
  const { label, kind, problem, args, changes, lane } = box;
  const messages = (survey.arrowsAt[number] ?? []).filter(({ isMessage }) => isMessage);
  const received = messages.filter(({ to }) => to === number);
  const sent = new Set(messages.filter(({ from }) => from === number).map(({ name = 'a message' }) => name));
  // The messages say what happened to a mailbox of Resources.
  const hasMail = messages.length > 0 || box.unread !== undefined;
  const shown = changes?.filter(
    ([path]) => !filters.hiddenVariables.has(variableOf(path)) && !(hasMail && path.endsWith('.unread')),
  );
  const process = filters.laneArgument === '' ? processOf(diagram.lanes, box) : '';
  // The choices of a process that receives are mostly the sender and the message.
  const chosen = args?.filter(([name]) => name === '' || received.length === 0 || process === '');
  const hue = `hue${(rows.columnOf[lane] ?? 0) % 6}`;
  const isInSharedLane = filters.isGrouped && survey.hasNodes;
  const before = new Map(diagram.boxes[number - 1]?.expressions);
  return (
    <span class={`text ${kind}`} title={process}>
      {box.time !== undefined && <span class="time faint">{timeText(box.time)} </span>}
      {(!hasWideLanes || isInSharedLane) && <span class={hue}>{process} </span>}
      {box.isWait ? (
        <i>waits at {label}</i>
      ) : (
        <b class={problem !== undefined ? 'failed' : hasWideLanes && kind === 'step' ? hue : ''}>{label}</b>
      )}
      {kind !== 'marker' && argumentsText(chosen)}
      {kind === 'aborted' && ' (aborted)'}
      {box.diesAfter && <span class="badge failed">dies after this step</span>}
      {diagram.loop?.from === number && <span class="badge">back to state {diagram.loop.to + 1}</span>}
      {problem !== undefined && <span class="badge failed">{clipped(problem.split('\n')[0] ?? '')}</span>}
      {box.expressions?.map(([name, value]) => (
        <span class="part">
          {name}: {(before.get(name) ?? value) === value ? clipped(value) : <mark>{clipped(value)}</mark>}
        </span>
      ))}
      {received.map(({ name = 'a message', args = '' }) => (
        <span class="part">
          gets <i>{name}</i> {args}
        </span>
      ))}
      {sent.size > 0 && (
        <span class="part">
          sends <i>{[...sent].join(', ')}</i>
        </span>
      )}
      {box.unread && (
        <span class="part">
          sends <i>{[...new Set(box.unread.map(([name]) => name))].join(', ')}</i> (unread)
        </span>
      )}
      {shown?.[0] && <span class="part faint">{changesText(shown)}</span>}
    </span>
  );
}
