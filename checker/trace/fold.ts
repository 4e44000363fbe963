/** Lines are wrapped to the standard terminal width. */
export const columns = 80;

const brackets: readonly (readonly [opening: string, closing: string])[] = [
  ['<<', '>>'],
  ['{', '}'],
  ['[', ']'],
  ['(', ')'],
];

/**
 * Wraps the text of a long value between its elements. `before` is the number of columns already used on the first
 * line, and later lines are indented to match.
 *
 *   log = << [term |-> 1, command |-> "put"],
 *            [term |-> 2, command |-> "get"] >>
 */
export function folded(text: string, before: number): string {
  if (before + text.length <= columns) return text;
  const collection = collectionOf(text);
  if (collection === undefined) return text;
  const { opening, closing, elements } = collection;
  const first = before + opening.length + 1;
  const lines = elements.every(({ length }) => length <= shortElement)
    ? packed(elements, columns - first)
    : elements.map((element) => foldedElement(element, first));
  return `${opening} ${lines.join(`\n${' '.repeat(first)}`)} ${closing}`;
}

/** Splits the text of a set, sequence, record or function. Each element keeps its trailing separator. */
export function collectionOf(
  text: string,
): { readonly opening: string; readonly closing: string; readonly elements: readonly string[] } | undefined {
  const bracket = brackets.find(([opening, closing]) => text.startsWith(opening) && text.endsWith(closing));
  if (bracket === undefined) return undefined;
  const [opening, closing] = bracket;
  return { opening, closing, elements: split(text.slice(opening.length, -closing.length), /^(?:,| @@)/) };
}

/** Elements up to this length share lines. */
const shortElement = 30;

function packed(elements: readonly string[], room: number): readonly string[] {
  const lines: string[] = [];
  for (const element of elements) {
    const last = lines.at(-1);
    if (last !== undefined && last.length + 1 + element.length <= room)
      lines[lines.length - 1] = `${last} ${element}`;
    else lines.push(element);
  }
  return lines;
}

/** Wraps prose between words. The first line begins with `prefix`, and the others are indented to match. */
export function wrapped(prefix: string, text: string): readonly string[] {
  const indent = ' '.repeat(prefix.length);
  return packed(text.split(' '), columns - prefix.length).map(
    (line, index) => (index === 0 ? prefix : indent) + line,
  );
}

/** Wraps an element, including its trailing separator. In `key |-> value` and `key :> value`, it wraps the value. */
function foldedElement(element: string, before: number): string {
  if (before + element.length <= columns) return element;
  const [, separator = ''] = /(,| @@)$/.exec(element) ?? [];
  const bare = element.slice(0, element.length - separator.length);
  // A bag of messages has long keys and short values.
  const count = /(?<=[\]>})]) :> \w+$/.exec(bare)?.[0];
  if (count !== undefined) return folded(bare.slice(0, -count.length), before) + count + separator;
  const key = /^(?:"[^"]*"|[\w.-]+) (?:\|->|:>) /.exec(bare)?.[0] ?? '';
  return key + folded(bare.slice(key.length), before + key.length) + separator;
}

/** Splits the text of a value after each top-level separator that `isWanted` matches. JSON works too. */
export function split(text: string, isWanted: RegExp): readonly string[] {
  const elements: string[] = [];
  let depth = 0;
  let start = 0;
  for (const { 0: token, index } of text.matchAll(
    /"(?:[^"\\]|\\.)*"|<<|>>|[{}[\]()]|, ?| @@ | \|-> | :> |:/g,
  )) {
    if (/^(?:<<|[{[(])$/.test(token)) depth += 1;
    else if (/^(?:>>|[}\])])$/.test(token)) depth -= 1;
    else if (depth === 0 && isWanted.test(token)) {
      const end = index + token.length;
      elements.push(text.slice(start, end).trimEnd());
      start = end;
    }
  }
  return [...elements, text.slice(start)];
}
