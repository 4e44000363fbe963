import type { JSX } from 'preact';
import { useLayoutEffect, useMemo, useRef } from 'preact/hooks';
import type { SourceText } from '../../../checker/diagram/diagram.ts';
import type { SourcePosition } from '../../../checker/trace/index.ts';

interface SourceProps {
  readonly sources: readonly SourceText[];
  readonly position: SourcePosition | undefined;
}

/** A file of the spec, scrolled to a marked line. */
export function SourcePanel({ sources, position }: SourceProps): JSX.Element {
  const text = sources.find(({ name }) => name === position?.file)?.text;
  const lines = useMemo(() => text?.split(/\r\n|\n|\r/), [text]);
  const scroller = useRef<HTMLDivElement>(null);
  const mark = useRef<HTMLElement>(null);
  useLayoutEffect(() => {
    scroller.current?.scrollTo(0, (mark.current?.offsetTop ?? 0) - scroller.current.clientHeight / 5);
  }, [lines, position?.line]);
  if (position === undefined) return <p class="faint">Select a step of the spec to see its source.</p>;
  if (lines === undefined) return <p class="faint">The page does not have the text of {position.file}.</p>;
  const at = position.line - 1;
  return (
    <>
      <p class="faint">
        {position.file}:{position.line}
      </p>
      <div class="source" ref={scroller} tabIndex={0} role="region" aria-label={position.file}>
        <pre class="faint" aria-hidden>
          {lines.map((_, line) => line + 1).join('\n')}
        </pre>
        <pre>
          {lines
            .slice(0, at)
            .map((line) => `${line}\n`)
            .join('')}
          <mark ref={mark}>{lines[at]}</mark>
          {lines
            .slice(at + 1)
            .map((line) => `\n${line}`)
            .join('')}
        </pre>
      </div>
    </>
  );
}
