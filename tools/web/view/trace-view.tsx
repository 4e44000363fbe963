import type { ComponentChildren, JSX } from 'preact';
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import type { Diagram } from '../../../checker/diagram/diagram.ts';
import type { SourcePosition } from '../../../checker/trace/index.ts';
import { splitAt } from '../dom.ts';
import { laneArgumentsOf, withLanesBy } from './argument-lanes.ts';
import { FilterBar } from './filter-bar.tsx';
import { Inspector } from './inspector.tsx';
import { Summary } from './overview.tsx';
import { rowsOf, surveyOf } from './rows.ts';
import type { Filters } from './rows.ts';
import { SourcePanel } from './source.tsx';
import { renderStyled } from './style.ts';
import { Timeline } from './timeline.tsx';
import type { OpenSource } from './words.tsx';

export interface TraceOptions {
  /** Shows a place in the host's editor. Without it, the view shows the source itself. */
  readonly onSource?: OpenSource | undefined;
}

export interface ShownTrace {
  /** Shows a longer version of the run. Filters and selection stay. */
  update(diagram: Diagram): void;
  close(): void;
}

/** Shows a run or a counterexample in an element that has a height. */
export function showTrace(element: HTMLElement, diagram: Diagram, options: TraceOptions = {}): ShownTrace {
  const update = (next: Diagram): void => renderStyled(<Recording diagram={next} {...options} />, element);
  update(diagram);
  return { update, close: () => renderStyled(null, element) };
}

function Recording({ diagram, onSource }: TraceOptions & { readonly diagram: Diagram }): JSX.Element {
  // The selection follows the focus of a live run, until the user chooses a step.
  const [selected = diagram.focus ?? -1, select] = useState<number>();
  const isFailure = diagram.boxes[diagram.focus ?? -1]?.problem !== undefined;
  return <TraceView {...{ diagram, selected, select, onSource }} tone={isFailure ? 'failed' : ''} />;
}

interface TraceViewProps extends TraceOptions {
  readonly diagram: Diagram;
  readonly selected: number;
  readonly select: (box: number) => void;
  /** The colour of the verdict. */
  readonly tone: 'ok' | 'failed' | '';
  /** The explorer's additions. `graph` replaces the timeline. */
  readonly explorer?: {
    readonly controls: ComponentChildren;
    readonly steps: (openSource: OpenSource) => ComponentChildren;
    readonly expressions: ComponentChildren;
    readonly graph: ComponentChildren;
    /** True until the spec has compiled. */
    readonly isEmpty: boolean;
  };
}

type Tab = 'Step' | 'Source' | 'Overview';

/** Runs with more events open folded, and runs with more processes open with one lane per node. */
const fewEvents = 60;
const fewLanes = 8;

export function TraceView({
  diagram,
  selected,
  select,
  tone,
  onSource,
  explorer,
}: TraceViewProps): JSX.Element {
  const { title, verdict, notes, boxes, lanes, focus, sources = [] } = diagram;
  const survey = useMemo(() => surveyOf(diagram), [diagram]);
  const [chosen, choose] = useState<Partial<Filters>>({});
  const laneArguments = useMemo(() => laneArgumentsOf(diagram), [diagram]);
  const filters = useMemo(
    (): Filters => ({
      query: '',
      hiddenLanes: new Set(),
      hiddenVariables: new Set(),
      unfolded: new Set(),
      showsAborted: false,
      showsDependencies: !survey.hasMessages,
      isGrouped: survey.hasNodes && lanes.length > fewLanes,
      isFolded: explorer === undefined && boxes.length > fewEvents,
      ...chosen,
      laneArgument: [chosen.laneArgument, laneArguments.best].find(
        (name) => name === '' || laneArguments.names.includes(name ?? ''),
      ) as string,
    }),
    [chosen, survey],
  );
  const drawn = useMemo(() => withLanesBy(diagram, filters.laneArgument), [diagram, filters.laneArgument]);
  const rows = useMemo(() => rowsOf(drawn, survey, filters), [filters]);
  const [tab, setTab] = useState<Tab>(selected < 0 && explorer === undefined ? 'Overview' : 'Step');
  const [place, setPlace] = useState<SourcePosition>();
  useLayoutEffect(() => {
    setPlace(undefined);
    if (selected >= 0 && tab === 'Overview') setTab('Step');
  }, [selected]);

  const setFilters = (changes: Partial<Filters>): void => choose((old) => ({ ...old, ...changes }));
  /** Selects a box, and lifts any filter that hides it. */
  const reveal = (box: number): void => {
    const showsAborted = filters.showsAborted || boxes[box]?.kind === 'aborted';
    if (rows.rowOf[box] === -1)
      setFilters({ query: '', hiddenLanes: new Set(), hiddenVariables: new Set(), showsAborted });
    setFilters({ unfolded: new Set([...filters.unfolded, box]) });
    select(box);
    setTab('Step');
  };
  const openSource: OpenSource = (position) => {
    if (onSource !== undefined) return onSource(position);
    setPlace(position);
    setTab('Source');
  };
  const tabs: readonly Tab[] =
    onSource || sources.length === 0 ? ['Step', 'Overview'] : ['Step', 'Source', 'Overview'];
  const hasFailure = !explorer?.isEmpty && boxes[focus ?? -1]?.problem !== undefined;
  return (
    <div class={`trace-view ${explorer ? 'explorer' : ''}`}>
      <header>
        <div class="controls">
          <h1>{title}</h1>
          <p class={`verdict ${tone}`} role="status">
            {hasFailure ? verdict.split('\n')[0] : verdict}
          </p>
          {hasFailure && (
            <button class="link" onClick={() => reveal(focus ?? 0)}>
              Go to failure
            </button>
          )}
        </div>
        <Notes notes={notes} />
        {explorer?.controls}
        {!explorer?.graph && !explorer?.isEmpty && boxes.length > 0 && (
          <FilterBar
            {...{ survey, filters, setFilters }}
            diagram={drawn}
            laneArguments={laneArguments.names}
            shownCount={rows.shownCount}
          />
        )}
      </header>
      <div
        class={`panes ${explorer && !explorer.graph && boxes.length === 0 ? 'no-trace' : ''}`}
        style={{ visibility: explorer?.isEmpty ? 'hidden' : '' }}
      >
        {explorer?.graph || (
          <Timeline diagram={drawn} {...{ survey, filters, rows, selected, select, setFilters }} />
        )}
        {explorer && <Splitter name="upper" label="Size of the trace" />}
        {explorer?.steps(openSource)}
        <Splitter name="side" label="Size of the steps" />
        <aside aria-label="Details">
          <div class="tabs">
            {tabs.map((name) => (
              <button aria-pressed={name === tab} onClick={() => setTab(name)}>
                {name}
              </button>
            ))}
          </div>
          <div class="panel" tabIndex={0} role="region" aria-label={tab} onClick={keepFocus}>
            {tab === 'Step' && (
              <Inspector
                {...{ diagram, survey, selected, reveal, openSource }}
                hiddenVariables={filters.hiddenVariables}
                expressions={explorer?.expressions}
              />
            )}
            {tab === 'Source' && (
              <SourcePanel sources={sources} position={place ?? boxes[selected]?.source} />
            )}
            {tab === 'Overview' && (
              <Summary {...{ diagram, reveal }} search={(query) => setFilters({ query })} />
            )}
          </div>
        </aside>
      </div>
    </div>
  );
}

function Splitter({ name, label }: { readonly name: string; readonly label: string }): JSX.Element {
  const separator = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => splitAt(separator.current as HTMLElement, name), []);
  return <div class={`splitter ${name}`} ref={separator} aria-label={label} />;
}

/** A link may replace the contents of its panel. The keyboard then goes on from the panel, and not from the page's top. */
function keepFocus({ currentTarget }: MouseEvent): void {
  setTimeout(() => {
    if (document.activeElement === document.body)
      (currentTarget as HTMLElement).focus({ preventScroll: true });
  });
}

function Notes({ notes: [first, ...others] }: { readonly notes: readonly string[] }): JSX.Element | null {
  if (others.length === 0) return first === undefined ? null : <p class="notes faint">{first}</p>;
  return (
    <details class="notes faint">
      <summary>
        {first} (and {others.length} more)
      </summary>
      <ul tabIndex={0}>
        {others.map((note) => (
          <li>{note}</li>
        ))}
      </ul>
    </details>
  );
}
