import type { ComponentChildren, JSX } from 'preact';
import type { Box, Detail, Diagram } from '../../../checker/diagram/diagram.ts';
import { nameOf, variableOf } from './rows.ts';
import type { Survey } from './rows.ts';
import { Value } from './value.tsx';
import { SourceLink, signs } from './words.tsx';
import type { OpenSource } from './words.tsx';

interface InspectorProps {
  readonly diagram: Diagram;
  readonly survey: Survey;
  readonly selected: number;
  readonly hiddenVariables: ReadonlySet<string>;
  readonly reveal: (box: number) => void;
  readonly openSource: OpenSource;
  /** Replaces the list of expressions. */
  readonly expressions: ComponentChildren;
}

/** Everything about the selected step. */
export function Inspector(props: InspectorProps): JSX.Element {
  const { diagram, survey, selected, hiddenVariables, reveal, openSource } = props;
  const box = diagram.boxes[selected];
  if (box === undefined)
    return <p class="faint">Select a step to see its values. The arrow keys move between steps.</p>;
  const { kind, place, source, problem, state, changes = [] } = box;
  const previous: Partial<Box> = diagram.boxes[selected - 1] ?? {};
  const isShown = ([path]: readonly [string, ...unknown[]]): boolean =>
    !hiddenVariables.has(variableOf(path));
  const arrows = (survey.arrowsAt[selected] ?? []).filter(
    ({ to, isMessage }) => isMessage || to === selected,
  );
  return (
    <>
      <h2>
        {selected + 1}. {nameOf(diagram, selected)}
        {kind === 'aborted' && ' (aborted)'}
      </h2>
      <p class="faint">
        {source && <SourceLink position={source} open={openSource} sources={diagram.sources} />}{' '}
        {(!source || !state) && place}
      </p>
      {box.isWait && <p>The label did not run. A resource changed while the process was waiting there.</p>}
      {problem !== undefined && <pre class="problem">{problem}</pre>}
      {arrows.map(({ from, to, isMessage, name = 'Message', args }) => {
        const other = to === selected ? from : to;
        const words = isMessage ? `${name} ${to === selected ? 'from' : 'to'}` : 'After';
        return (
          <p>
            <button class="link" onClick={() => reveal(other)}>
              {words} {nameOf(diagram, other)} ({other + 1})
            </button>
            {args && <code class="fields">{args}</code>}
          </p>
        );
      })}
      <Section title="Sent, but not received">
        {box.unread?.map(([name, args]) => (
          <li>
            <b>{name}</b> {args}
          </li>
        )) ?? []}
      </Section>
      <Section title={kind === 'marker' ? 'Effects' : 'Arguments'}>{valuesOf(box.args)}</Section>
      <Section title="Changes">
        {changes.filter(isShown).map(([path, sign, text, before = null]) => (
          <Value key={path + text} name={path} sign={signs[sign]} text={text} before={before} />
        ))}
      </Section>
      {props.expressions ?? (
        <Section title="Expressions">{valuesOf(box.expressions, previous.expressions)}</Section>
      )}
      <Section title={state ? 'State' : 'Logged'}>
        {state ? valuesOf(state.filter(isShown), previous.state) : valuesOf(box.details)}
      </Section>
    </>
  );
}

function valuesOf(entries: readonly Detail[] = [], before?: readonly Detail[]): readonly JSX.Element[] {
  const old = new Map(before);
  return entries.map(([name, text], at) => (
    <Value key={`${at} ${name}`} name={name} text={text} before={old.get(name)} />
  ));
}

function Section({
  title,
  children,
}: {
  readonly title: string;
  readonly children: readonly JSX.Element[];
}): JSX.Element | null {
  if (children.length === 0) return null;
  return (
    <section aria-label={title}>
      <h3>{title}</h3>
      <ul class="values">{children}</ul>
    </section>
  );
}
