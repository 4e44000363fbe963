import type { JSX } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import type { Diagram } from '../../../checker/diagram/diagram.ts';
import type { Route } from '../../../checker/session/protocol.ts';
import { Exploration } from './exploration.ts';
import type { ExplorerOptions } from './exploration.ts';
import { NextSteps } from './next-steps.tsx';
import { StateGraph } from './state-graph.tsx';
import { renderStyled } from './style.ts';
import { TraceView } from './trace-view.tsx';
import type { TraceOptions } from './trace-view.tsx';
import { Value } from './value.tsx';

export interface ShownExplorer {
  /** Checks the whole model. */
  check(): void;
  /** Shows another behaviour. */
  open(path: Route): void;
  /** Call it when `connect` has begun to give sessions for an edited spec. */
  reload(): void;
  stop(): void;
  close(): void;
}

/** Shows the explorer in an element that has a height. */
export function showExplorer(element: HTMLElement, options: ExplorerOptions & TraceOptions): ShownExplorer {
  let isDue = false;
  const exploration: Exploration = new Exploration(options, () => {
    if (isDue) return;
    isDue = true;
    queueMicrotask(() => {
      if (isDue) renderStyled(<Explorer exploration={exploration} onSource={options.onSource} />, element);
      isDue = false;
    });
  });
  exploration.start();
  return {
    check: () => exploration.check([]),
    open: (path) => exploration.open(path),
    reload: () => exploration.reload(),
    stop: () => exploration.stop(),
    close: () => {
      isDue = false;
      exploration.close();
      renderStyled(null, element);
    },
  };
}

interface Props {
  readonly exploration: Exploration;
}

function Explorer({ exploration, onSource }: Props & TraceOptions): JSX.Element {
  const { spec, diagram: drawn, selected, finding, showsGraph, graph } = exploration.state;
  const diagram = useMemo(
    (): Diagram => ({
      ...drawn,
      title: spec?.name ?? '',
      sources: spec?.sources,
      verdict: finding?.verdict ?? '',
      notes: finding?.notes ?? [],
    }),
    [drawn, spec, finding],
  );
  const { result = 'incomplete' } = finding ?? {};
  return (
    <TraceView
      {...{ diagram, selected, onSource }}
      select={(box) => exploration.select(box)}
      tone={result === 'ok' ? 'ok' : result === 'incomplete' ? '' : 'failed'}
      explorer={{
        isEmpty: spec === undefined,
        controls: <Controls exploration={exploration} />,
        steps: (openSource) => <NextSteps {...{ exploration, openSource }} />,
        expressions: <Expressions exploration={exploration} />,
        graph: showsGraph && graph && <StateGraph {...{ exploration, graph }} />,
      }}
    />
  );
}

function Controls({ exploration }: Props): JSX.Element {
  const { activity, notice, finding, counterexample, showsGraph } = exploration.state;
  const { here } = exploration;
  const isChecking = activity?.kind === 'check';
  // A button that is really disabled would lose the focus.
  const button = (text: string, isEnabled: boolean, act: () => void): JSX.Element => (
    <button aria-disabled={!isEnabled} onClick={() => isEnabled && act()}>
      {text}
    </button>
  );
  return (
    <>
      <div class="controls">
        {button('Back', here.length > 0, () => exploration.back())}
        {button('Start again', !isChecking, () => exploration.open([]))}
        {button('Check', !isChecking, () => exploration.check([]))}
        {button('Check from here', !isChecking && here.length > 0, () => exploration.check(here))}
        {button('Stop', activity !== undefined, () => exploration.stop())}
        <button aria-pressed={showsGraph} onClick={() => exploration.load({ showsGraph: !showsGraph })}>
          State graph
        </button>
        {counterexample && counterexample !== finding && (
          <button class="link" onClick={() => exploration.showCounterexample()}>
            Return to the counterexample
          </button>
        )}
        <span role="status">{activity && <span class="activity faint">{activity.text}…</span>}</span>
      </div>
      <div role="alert">
        {notice !== undefined && (
          <pre class="problem notice" tabIndex={0}>
            {notice}
          </pre>
        )}
      </div>
    </>
  );
}

function Expressions({ exploration }: Props): JSX.Element {
  const { diagram, selected, expressions } = exploration.state;
  const [text, setText] = useState('');
  const before = new Map(diagram.boxes[selected - 1]?.expressions);
  const onSubmit = (event: Event): void => {
    event.preventDefault();
    if (text.trim() !== '')
      exploration.evaluate([...new Set([...expressions, text.trim()])], () => setText(''));
  };
  return (
    <section aria-label="Expressions">
      <h3>Expressions</h3>
      {diagram.boxes[selected]?.expressions?.map(([name, value]) => (
        <div class="expression" key={name}>
          <ul class="values">
            <Value name={name} text={value} before={before.get(name)} />
          </ul>
          {expressions.includes(name) && (
            <button
              class="link"
              aria-label={`Remove ${name}`}
              onClick={() => exploration.evaluate(expressions.filter((other) => other !== name))}
            >
              Remove
            </button>
          )}
        </div>
      ))}
      <div class="expression">
        <input
          aria-label="New expression"
          placeholder="A TLA+ expression"
          spellcheck={false}
          value={text}
          onInput={({ currentTarget }) => setText(currentTarget.value)}
          onKeyDown={(event) => event.key === 'Enter' && onSubmit(event)}
        />
        <button onClick={onSubmit}>Add</button>
      </div>
    </section>
  );
}
