/** Edits that an editor can offer as quick fixes. Each replaces one span, so a remedy that needs more stays a hint. */
import type { Span } from '../source/index.ts';

/** An edit that follows a hint. It replaces `span`, which may be empty, with `text`. */
export interface Fix {
  /** A caption for a menu, such as "Change to Append". */
  readonly title: string;
  readonly span: Span;
  readonly text: string;
}

export function changeTo(text: string, span: Span): Fix {
  return { title: `Change to ${text}`, span, text };
}

export function insertAfter({ source, end }: Span, text: string, title: string): Fix {
  return { title, span: { source, start: end, end }, text };
}

/** Labels the statement at `span`, with a name that its file does not use. */
export function addLabel(span: Span): Fix {
  const taken = new Set(span.source.text.match(/\bstep\d*\b/g));
  let label = 'step';
  for (let number = 2; taken.has(label); number += 1) label = `step${number}`;
  return insertAfter({ ...span, end: span.start }, `${label}: `, `Add the label ${label}`);
}
