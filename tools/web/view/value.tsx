import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { Detail } from '../../../checker/diagram/diagram.ts';
import { collectionOf, split } from '../../../checker/trace/fold.ts';
import { clipped, counted } from './words.tsx';

/** Shorter values are not folded. */
const shortText = 40;
const partsAtOnce = 100;

/** The fields or elements of a value. The elements of a set have no name. */
function partsOf(text: string): readonly Detail[] | undefined {
  const collection = collectionOf(text);
  return collection?.elements.map((element, index): Detail => {
    const bare = element.replace(/(?:,| @@)$/, '');
    const [key = '', ...rest] = split(bare, /^(?: \|-> | :> |:)$/);
    if (rest.length > 0) return [key.replace(/ ?(?:\|->|:>|:)$/, ''), bare.slice(key.length).trimStart()];
    return [collection.opening === '<<' ? String(index + 1) : '', bare];
  });
}

interface ValueProps {
  readonly name: string;
  readonly text: string;
  /** The value before the step. Null if the step added it, and undefined if that is not known. */
  readonly before?: string | null | undefined;
  readonly sign?: string;
}

/** A value as a tree. Parts that the step changed are marked, and start unfolded. */
export function Value({ name, text, before, sign = ' = ' }: ValueProps): JSX.Element {
  const [choice, choose] = useState<boolean>();
  const isChanged = before !== undefined && before !== text;
  const hasParts = text.length > shortText && /^(?:<<|[[{(]).*(?:>>|[\]})])$/s.test(text);
  const isOpen = hasParts && (choice ?? (isChanged && before !== null));
  const Mark = isChanged && !isOpen ? 'mark' : 'span';
  const heading = name !== '' && <b>{name}</b>;
  if (!hasParts)
    return (
      <li class={isChanged ? 'changed' : ''}>
        {heading}
        {heading && sign}
        <Mark>{text}</Mark>
        {isChanged && before !== null && <span class="faint"> was {clipped(before)}</span>}
      </li>
    );
  return (
    <li class={isChanged ? 'changed' : ''}>
      <button class="fold" aria-expanded={isOpen} onClick={() => choose(!isOpen)}>
        {heading}
        {heading && sign}
        <Mark class={isOpen ? 'faint' : ''}>{clipped(text)}</Mark>
      </button>
      <Copy name={name} text={text} />
      {isOpen && <Parts text={text} before={isChanged && before !== null ? before : undefined} />}
    </li>
  );
}

/** If the page may not use the clipboard, it shows the whole value, which one click selects. */
function Copy({ name, text }: Pick<ValueProps, 'name' | 'text'>): JSX.Element {
  const [outcome, setOutcome] = useState<'copied' | 'refused'>();
  const copy = async (): Promise<void> => navigator.clipboard.writeText(text);
  return (
    <>
      <button
        class={`link copy ${outcome}`}
        aria-label={`${outcome === 'copied' ? 'Copied' : 'Copy'} ${name || 'the element'}`}
        onClick={() =>
          void copy().then(
            () => setOutcome('copied'),
            () => setOutcome('refused'),
          )
        }
        onBlur={() => outcome === 'copied' && setOutcome(undefined)}
      />
      {outcome === 'refused' && <code class="selectable">{text}</code>}
    </>
  );
}

function Parts({
  text,
  before,
}: {
  readonly text: string;
  readonly before: string | undefined;
}): JSX.Element {
  const [most, setMost] = useState(partsAtOnce);
  const parts = partsOf(text) ?? [];
  const old = before === undefined ? undefined : (partsOf(before) ?? []);
  const byName = new Map(old);
  const texts = new Set(old?.map(([, value]) => value));
  // The elements of a set have no position, and those of a sequence shift when its length changes.
  const isPositional = text.startsWith('<<') ? old?.length === parts.length : !text.startsWith('{');
  const beforeOf = ([name, value]: Detail): string | null | undefined =>
    old && (isPositional ? (byName.get(name) ?? null) : texts.has(value) ? value : null);
  return (
    <ul>
      {parts.slice(0, most).map((part) => (
        <Value key={part[0] || part[1]} name={part[0]} text={part[1]} before={beforeOf(part)} sign=": " />
      ))}
      {parts.length > most && (
        <li>
          <button class="link" onClick={() => setMost(most * 4)}>
            Show more of {counted(parts.length, 'element')}
          </button>
        </li>
      )}
    </ul>
  );
}
