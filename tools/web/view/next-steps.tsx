import type { ComponentChildren, JSX } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import type { BlockedStep, EnabledStep, OfferedMove, Route } from '../../../checker/session/protocol.ts';
import { startsWith } from './exploration.ts';
import type { Exploration } from './exploration.ts';
import { SourceLink, argumentsText, changeText, changesText, clipped, counted } from './words.tsx';
import type { OpenSource } from './words.tsx';

interface NextStepsProps {
  readonly exploration: Exploration;
  readonly openSource: OpenSource;
}

/** The enabled steps of the selected state, and the false guards of the others. */
export function NextSteps({ exploration, openSource }: NextStepsProps): JSX.Element {
  const { steps, activity, spec } = exploration.state;
  const panel = useRef<HTMLElement>(null);
  const moves = (): HTMLElement[] =>
    [...(panel.current?.querySelectorAll<HTMLElement>('.move') ?? [])].filter(
      (move) => !move.closest('details:not([open])'),
    );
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
  const isIdle = ({ changes }: OfferedMove): boolean => path.length > 0 && changes.length === 0;
  const idle = enabled.flatMap((step) => step.moves.filter(isIdle));
  const listed = (wantsIdle: boolean): readonly JSX.Element[] =>
    enabled.flatMap((step) => {
      const shown = step.moves.filter((move) => isIdle(move) === wantsIdle);
      const entry = wantsIdle ? { ...step, count: 0, failure: undefined } : step;
      const isEmpty = shown.length === 0 && entry.failure === undefined && entry.count <= step.moves.length;
      return isEmpty ? [] : <Enabled step={entry} {...{ shown, path, exploration, openSource }} />;
    });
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
      {listed(false)}
      {idle.length > 0 && (
        <details class="idle" open={idle.length === enabled.flatMap((step) => step.moves).length}>
          <summary class="faint">{counted(idle.length, 'step')} without a change</summary>
          {listed(true)}
        </details>
      )}
      {blocked.length > 0 && <h3>Not enabled</h3>}
      {blocked.map((step) => (
        <Blocked {...{ step, exploration, openSource }} />
      ))}
    </section>
  );
}

function Enabled({
  step,
  shown,
  path,
  exploration,
  openSource,
}: NextStepsProps & {
  readonly step: EnabledStep;
  readonly shown: readonly OfferedMove[];
  readonly path: Route;
}): JSX.Element {
  const { process, label, source, moves, count, failure } = step;
  const name = (
    <>
      {process} <b>{label}</b>
    </>
  );
  /** Splits the arguments or changes of a move into those that another move lacks, and those that all have. */
  const parted = <Field extends 'args' | 'changes'>(
    move: OfferedMove,
    field: Field,
  ): OfferedMove[Field][number][][] => {
    const isCommon = (part: unknown): boolean =>
      moves.every((other) => other[field].some((one) => String(one) === String(part)));
    return [false, true].map((wanted) => [...move[field]].filter((part) => isCommon(part) === wanted));
  };
  const described = (move: OfferedMove): JSX.Element => {
    const [own = [], common = []] = parted(move, 'changes');
    // If the arguments are those of another move too, only the changes differ, and none of them may be cut off.
    const isAmbiguous = moves.some((other) => other !== move && String(other.args) === String(move.args));
    return (
      <>
        {argumentsText(parted(move, 'args').flat())}
        {isAmbiguous && own.map((change) => <span class="part whole">{changeText(change)}</span>)}
        <span class="part faint">
          {[isAmbiguous ? '' : changesText(own), changesText(common)].filter(Boolean).join('; ')}
        </span>
      </>
    );
  };
  return (
    <div class="step">
      <div>
        {shown.map((move) => (
          <button
            class="move"
            title={changesText(move.changes)}
            onClick={() => exploration.goTo([...path, move.index])}
          >
            {move.isWait ? (
              <>
                {process} <i>waits at {label}</i>
              </>
            ) : (
              name
            )}
            {startsWith(exploration.state.path, [...path, move.index]) && <span class="badge">taken</span>}
            {move.excludedBy !== undefined && <span class="badge">outside {move.excludedBy}</span>}{' '}
            {described(move)}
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
  const lineOf = ({ kind, text, value, values, access, place: position }: Wait): JSX.Element => {
    const isShown = exploration.state.spec?.sources.some(({ name }) => name === position.file) === true;
    // A built-in guard means little to the user. For an access, the first value is the mapped variable.
    if (access !== undefined || !isShown)
      return line(
        isShown ? position : place,
        <>
          waits for <code>{values[0]?.name ?? text}</code>
          {access?.earlier.includes(access.verb) === true && `, to ${access.verb} it once more in this step`}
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
