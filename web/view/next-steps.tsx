import type { ComponentChildren, JSX } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import type { BlockedStep, EnabledStep, Route } from '../../checker/session/protocol.ts';
import { startsWith } from './exploration.ts';
import type { Exploration } from './exploration.ts';
import { SourceLink, argumentsText, changesText, clipped } from './words.tsx';
import type { OpenSource } from './words.tsx';

interface NextStepsProps {
  readonly exploration: Exploration;
  readonly openSource: OpenSource;
}

/** The enabled steps of the selected state, and the false guards of the others. */
export function NextSteps({ exploration, openSource }: NextStepsProps): JSX.Element {
  const { steps, activity, spec } = exploration.state;
  const panel = useRef<HTMLElement>(null);
  const moves = (): HTMLElement[] => [...(panel.current?.querySelectorAll<HTMLElement>('.move') ?? [])];
  // After a step, the keyboard is at the first move of the new state.
  const hadFocus = panel.current?.contains(document.activeElement) === true;
  useLayoutEffect(() => {
    panel.current?.scrollTo(0, 0);
    if (hadFocus) (moves()[0] ?? panel.current)?.focus({ preventScroll: true });
  }, [steps?.path.join()]);
  const onKeyDown = (event: KeyboardEvent): void => {
    const distance = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    const all = moves();
    const next = distance && all[all.indexOf(event.target as HTMLElement) + distance];
    if (event.key === 'Backspace') exploration.back();
    else if (next) next.focus();
    else return;
    event.preventDefault();
  };
  const { path = [], enabled = [], blocked = [], isTerminated } = steps ?? {};
  const none =
    path.length === 0
      ? 'The spec has no initial state.'
      : isTerminated
        ? 'Every process is done.'
        : 'No step is enabled.';
  return (
    <section
      class="steps"
      ref={panel}
      tabIndex={-1}
      aria-label="Next steps"
      aria-busy={activity !== undefined}
      onKeyDown={onKeyDown}
    >
      {steps && <h2>{path.length === 0 ? 'Initial states' : `Steps from state ${path.length}`}</h2>}
      {steps && enabled.length === 0 && <p>{none}</p>}
      {!steps && spec && activity === undefined && (
        <button onClick={() => exploration.load({})}>List the steps</button>
      )}
      {enabled.map((step) => (
        <Enabled {...{ step, path, exploration, openSource }} />
      ))}
      {blocked.length > 0 && <h3>Not enabled</h3>}
      {blocked.map((step) => (
        <Blocked {...{ step, exploration, openSource }} />
      ))}
    </section>
  );
}

function Enabled({
  step,
  path,
  exploration,
  openSource,
}: NextStepsProps & { readonly step: EnabledStep; readonly path: Route }): JSX.Element {
  const { process, label, source, moves, count, failure } = step;
  const name = (
    <>
      {process} <b>{label}</b>
    </>
  );
  return (
    <div class="step">
      <div>
        {moves.map(({ index, args, changes, excludedBy }) => (
          <button
            class="move"
            title={changesText(changes)}
            onClick={() => exploration.goTo([...path, index])}
          >
            {name}
            {startsWith(exploration.state.path, [...path, index]) && <span class="badge">taken</span>}
            {excludedBy !== undefined && <span class="badge">outside {excludedBy}</span>}{' '}
            {argumentsText(args)}
            <span class="part faint">{changesText(changes) || (path.length > 0 && 'changes nothing')}</span>
          </button>
        ))}
        {count > moves.length && (
          <button class="link more" onClick={() => exploration.load({ mostMoves: moves.length * 4 })}>
            Show more of {count.toLocaleString('en')}
          </button>
        )}
        {failure !== undefined && (
          <pre class="problem">
            {name} fails: {failure}
          </pre>
        )}
      </div>
      {source && <SourceLink position={source} open={openSource} />}
    </div>
  );
}

type Wait = BlockedStep['waitsFor'][number];

const mostNames = 4;

function Blocked({
  step,
  exploration,
  openSource,
}: NextStepsProps & { readonly step: BlockedStep }): JSX.Element {
  const { names, place, waitsFor } = step;
  const others = names.length > mostNames ? ` and ${names.length - mostNames} more` : '';
  const line = (
    position: BlockedStep['place'],
    reason: ComponentChildren,
    values: Wait['values'] = [],
  ): JSX.Element => (
    <div class="step blocked">
      <p>
        {names.slice(0, mostNames).join(', ') + others}: {reason}
        <span class="reads faint">
          {clipped(values.map(({ name, value }) => `${name} = ${value}`).join('; '))}
        </span>
      </p>
      <SourceLink position={position} open={openSource} />
    </div>
  );
  const lineOf = ({ kind, text, value, values, place: position }: Wait): JSX.Element => {
    // The guard of a built-in mapping macro means little to the user. The first value is the mapped variable.
    if (!exploration.state.spec?.sources.some(({ name }) => name === position.file))
      return line(
        place,
        <>
          waits for <code>{values[0]?.name ?? text}</code>
        </>,
        values.slice(0, 1),
      );
    const verdict = kind === 'with' ? 'is empty' : value ? 'is TRUE' : 'is FALSE';
    return line(
      position,
      <>
        <code>{clipped(text)}</code> {verdict}
      </>,
      values.filter(({ name }) => !name.startsWith('$')),
    );
  };
  return <>{waitsFor.length > 0 ? waitsFor.map(lineOf) : line(place, 'the spec allows no such step here')}</>;
}
