/** Syntax of other languages that people write in configuration files, with TLC's equivalent. */

export interface ForeignText {
  readonly length: number;
  readonly code: 'MP101' | 'MP102';
  readonly message: string;
  readonly hint: string;
  /** The token to read instead, so that the rest of the statement still parses; undefined for comments. */
  readonly meant?: { readonly kind: 'number' | 'string'; readonly text: string };
}

/**
 * Matches `// text`, `# text`, `-- text` and `/* text *\/`. It excludes two uses of these symbols as operators: a
 * replacement (`# <- Differs`) and a misplaced comparison (`INVARIANT x # 0`).
 */
const comment = /\/\*[^]*?(?:\*\/|(?![^]))|(?:\/\/+|#+|--+)(?!\s*(?:=|<-|\())(?!\s*-?\d+\s*$)[^\n]*/my;
const quoted = /'([^'\n]*)'|[‘’]([^‘’\n]*)[‘’]|[“”„]([^“”\n]*)[“”]/y;
const fraction = /(-?\d+)\.\d+(?![\w.])/y;

/** Recognises foreign syntax that starts at this offset. */
export function foreignAt(text: string, at: number): ForeignText | undefined {
  const match = (pattern: RegExp): RegExpExecArray | null => {
    pattern.lastIndex = at;
    return pattern.exec(text);
  };
  const note = match(comment);
  if (note !== null) {
    const sign = /^(?:\/\*|\/\/|#|--)/.exec(note[0])?.[0] ?? '';
    return {
      length: note[0].length,
      code: 'MP102',
      message: `\`${sign}\` does not start a comment in a configuration.`,
      hint: 'Start a comment with `\\*`, or enclose it in `(*` and `*)`.',
    };
  }
  const words = match(quoted);
  if (words !== null) {
    const inside = words[1] ?? words[2] ?? words[3] ?? '';
    return {
      length: words[0].length,
      code: 'MP101',
      message: 'These quotation marks do not delimit a string.',
      hint: `Write a string in straight double quotes: "${inside}".`,
      meant: { kind: 'string', text: inside },
    };
  }
  const part = match(fraction);
  if (part === null) return undefined;
  return {
    length: part[0].length,
    code: 'MP101',
    message: 'Only integers are supported.',
    hint: 'Use a smaller unit, so that the value is an integer.',
    meant: { kind: 'number', text: part[1] ?? '0' },
  };
}

/** A hint for a character that is never valid in a configuration. */
export function characterHint(character: string): string {
  if (character === ';') return 'Remove it. Statements in a configuration need no terminator.';
  return 'Remove it, or write the string in double quotes.';
}

/** A hint for INVARIANT and similar statements followed by something other than a name. */
export function nameHint(keyword: string, found: string, next: string): string {
  if (/^(?::|=|:=|==|<-)$/.test(found)) return `Write ${keyword} ${/^\w+$/.test(next) ? next : 'Name'}.`;
  if (/^\w*[A-Za-z_]\w*$/.test(found)) return `Write ${keyword} ${found}, without quotes.`;
  return `Define the formula in the spec as Name == ..., and write ${keyword} Name.`;
}

/** A hint for square brackets that do not enclose a record. */
export const sequenceHint = 'Write a sequence as <<1, 2>>, a set as {1, 2} and a record as [name |-> 1].';

/** A hint for CHECK_DEADLOCK followed by neither TRUE nor FALSE. */
export function truthHint(found: string): string {
  const capitals = found.toUpperCase();
  if (capitals === 'TRUE' || capitals === 'FALSE') return `Write CHECK_DEADLOCK ${capitals}.`;
  return 'Write CHECK_DEADLOCK TRUE or CHECK_DEADLOCK FALSE.';
}
