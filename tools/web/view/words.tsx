/** Small pieces of text that several parts of the view show. */
import type { JSX } from 'preact';
import type { BoxChange, Detail, SourceText } from '../../../checker/diagram/diagram.ts';
import type { SourcePosition } from '../../../checker/trace/index.ts';

export type OpenSource = (position: SourcePosition) => void;

/** One line never shows more, and long texts make the layout slow. */
const longestLine = 300;

export function counted(count: number, noun: string): string {
  return `${count.toLocaleString('en')} ${noun}${count === 1 ? '' : 's'}`;
}

export function clipped(text: string): string {
  return text.length <= longestLine ? text : `${text.slice(0, longestLine)}…`;
}

export function timeText(milliseconds: number): string {
  return Math.abs(milliseconds) < 1000
    ? `${milliseconds.toFixed(1)} ms`
    : `${(milliseconds / 1000).toFixed(3)} s`;
}

/** `(m = 1, await ready)`, or nothing. */
export function argumentsText(args: readonly Detail[] = []): string {
  const texts = args.map(([name, value]) => (name === '' ? value : `${name} = ${value}`));
  return texts.length === 0 ? '' : `(${texts.map(clipped).join(', ')})`;
}

export const signs = { '=': ' = ', '+': ' gains ', '-': ' loses ', ':': ' ' } as const;

export function changeText([path, sign, value]: BoxChange): string {
  return path + signs[sign] + value;
}

/** The changes in one line. Long values, such as mailboxes, come late. The program counter comes last. */
export function changesText(changes: readonly BoxChange[] = []): string {
  const rank = ([path, sign, value, before = '']: BoxChange): number => {
    if (/^\.?pc\b/.test(path) || value === 'defaultInitValue') return 2;
    return Number(sign !== ':' && Math.max(value.length, before.length) > 24);
  };
  const sorted = changes.toSorted((a, b) => rank(a) - rank(b));
  return clipped(sorted.map(changeText).join('; '));
}

export function SourceLink({
  position,
  open,
  sources = [],
}: {
  readonly position: SourcePosition;
  readonly open: OpenSource;
  /** If another has the same base name, as the two specs of a deployment do, the link shows the path. */
  readonly sources?: readonly SourceText[] | undefined;
}): JSX.Element {
  const { file, line } = position;
  const baseOf = (path: string): string | undefined => path.split(/[\\/]/).at(-1);
  const isAmbiguous = sources.some(({ name }) => name !== file && baseOf(name) === baseOf(file));
  return (
    <button class="link" title={`Show line ${line} of ${file}`} onClick={() => open(position)}>
      <span class="file">{isAmbiguous ? file : baseOf(file)}</span>:{line}
    </button>
  );
}
