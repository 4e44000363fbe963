/**
 * Explains errors that come from the habits of other languages.
 *
 * A newcomer writes `x != 1` or `x++`. The parser can only say which token it did not expect, and that rarely names the
 * mistake. Teaching the grammar every foreign form would complicate it. So this file looks at the text around an error
 * afterwards. If it recognises a habit, it replaces the hint, and often the message.
 *
 * The patterns are guesses. They only change or merge existing errors, so they cannot reject a valid spec. Some match
 * the parser's messages, and must change when those are reworded.
 */
import type { Span } from '../source/index.ts';
import { spanText } from '../source/index.ts';
import type { DiagnosticCode } from './codes.ts';
import type { Diagnostic } from './diagnostic.ts';
import { changeTo } from './fixes.ts';

/** The codes that syntax from another language may trigger. */
const causedByHabits: ReadonlySet<DiagnosticCode> = new Set([
  'MP101',
  'MP103',
  'MP104',
  'MP201',
  'MP202',
  'MP207',
  'MP401',
]);

/** The text around a problem. */
interface ErrorContext {
  readonly code: DiagnosticCode;
  /** The text from the start of the span to the end of its line. */
  readonly from: string;
  readonly after: string;
  /** The text before the span. `line` has only the current line, and `before` has earlier lines too. */
  readonly line: string;
  readonly before: string;
  /** The diagnostic's message. */
  readonly message: string;
}

/** A foreign word or symbol: its range relative to the diagnostic's start, and the suggested replacement. */
interface Habit {
  readonly start: number;
  readonly text: string;
  readonly hint: string;
  /** Replaces a misleading message. For example, `!=` is lexed as two symbols. */
  readonly message?: string;
  /** True if the mistake makes the next line parse as part of this one. */
  readonly hidesLineEnd?: boolean;
}

/** A word or symbol from another language, and its TLA+ equivalent. */
interface ForeignSymbol {
  readonly pattern: string;
  /** The part of the message after the symbol. */
  readonly message: string;
  readonly hint: string;
  /** True if it lexes as names or several symbols, so that the error may point to a neighbouring token. */
  readonly isReadApart?: boolean;
}

const foreignSymbols: readonly ForeignSymbol[] = [
  { pattern: '!==?', message: 'is not TLA+', hint: 'Write `#` or `/=` for "not equal".', isReadApart: true },
  {
    pattern: '<>',
    message: 'is not a comparison operator',
    hint: 'Write `#` or `/=`; `<>` is "eventually".',
  },
  { pattern: '===?', message: 'is not a comparison operator', hint: 'Write `=` to compare; `==` defines.' },
  { pattern: '&&?', message: 'is not defined', hint: 'Write `/\\` for "and".' },
  { pattern: '\\|\\|?(?!->)', message: 'is not a logical operator', hint: 'Write `\\/` for "or".' },
  { pattern: 'and\\b', message: 'is not TLA+', hint: 'Write `/\\`.', isReadApart: true },
  { pattern: 'or\\b', message: 'is not a logical operator', hint: 'Write `\\/`.', isReadApart: true },
  { pattern: 'not\\b', message: 'is not TLA+', hint: 'Write `~`.', isReadApart: true },
  { pattern: 'in\\b', message: 'is not TLA+', hint: 'Write `\\in`.', isReadApart: true },
  { pattern: '\\*\\*', message: 'is not defined', hint: 'Write `^` for powers.' },
  { pattern: '\\?', message: 'is not TLA+', hint: 'Write IF condition THEN this ELSE that.' },
  { pattern: '[“”„‘’]', message: 'is not a TLA+ quotation mark', hint: 'Write straight quotes: "text".' },
  { pattern: '`', message: 'is not a TLA+ quotation mark', hint: 'Write a string in double quotes: "text".' },
  { pattern: '[–—−]', message: 'is not the TLA+ minus sign', hint: 'Write a plain hyphen: `-`.' },
];

/** The words and symbols that can be replaced in place. */
const equivalents: ReadonlyMap<string, string> = new Map(
  Object.entries({
    '!=': '#',
    '!==': '#',
    '<>': '#',
    '==': '=',
    '===': '=',
    '**': '^',
    '/': '\\div',
    '//': '\\*',
    '&&': '/\\',
    '&': '/\\',
    and: '/\\',
    '||': '\\/',
    '|': '\\/',
    or: '\\/',
    not: '~',
    in: '\\in',
    true: 'TRUE',
    false: 'FALSE',
    True: 'TRUE',
    False: 'FALSE',
    '–': '-',
    '—': '-',
    '−': '-',
  }),
);

const nothing = 'Declare CONSTANT NULL, and add NULL = NULL to the configuration.';
const temporal = 'Write []P for "always P", and <>P for "eventually P".';
const aFunction = 'Write a function as [i \\in S |-> value].';
const foreignNames: ReadonlyMap<string, string> = new Map(
  Object.entries({
    true: 'Write TRUE, in capitals.',
    false: 'Write FALSE, in capitals.',
    null: nothing,
    nil: nothing,
    none: nothing,
    undefined: nothing,
    int: 'Write Int for the set of integers; variables have no types.',
    string: 'Write STRING for the set of strings; variables have no types.',
    bool: 'Write BOOLEAN for {TRUE, FALSE}; variables have no types.',
    boolean: 'Write BOOLEAN for {TRUE, FALSE}; variables have no types.',
    always: temporal,
    eventually: temporal,
  }),
);

/**
 * Adds a fix to diagnostics caused by syntax from other languages, such as `!=` and `true`. Drops follow-on
 * diagnostics, since the rest of the line was misparsed.
 */
export function withRemedies(diagnostics: readonly Diagnostic[]): readonly Diagnostic[] {
  /** The ranges in which follow-on diagnostics are dropped. */
  const foreign: Span[] = [];
  const remedied = new Set<Diagnostic>();
  const improved = diagnostics.map((diagnostic): Diagnostic => {
    const habit = habitIn(diagnostic);
    if (habit === undefined) return diagnostic;
    const start = diagnostic.span.start + habit.start;
    const span = { source: diagnostic.span.source, start, end: start + habit.text.length };
    foreign.push({
      ...span,
      end: endOfLine(span.source.text, span.end, habit.hidesLineEnd === true ? 2 : 1),
    });
    const { hint, message } = habit;
    const { fix: _, ...plain } = diagnostic;
    const meant = equivalents.get(habit.text);
    const remedy =
      meant !== undefined && hint.includes(meant) ? { hint, fix: changeTo(meant, span) } : { hint };
    const better =
      message === undefined
        ? { ...plain, ...remedy }
        : { ...plain, code: 'MP103' as const, message, span, related: [], ...remedy };
    remedied.add(better);
    return better;
  });
  if (foreign.length === 0) return diagnostics;
  return improved.filter(
    (diagnostic) =>
      !['MP101', 'MP103'].includes(diagnostic.code) ||
      !foreign.some(({ source, start, end }) => {
        const { span } = diagnostic;
        const isAfter = remedied.has(diagnostic) ? start < span.start : start <= span.start;
        return source === span.source && isAfter && span.start <= end;
      }),
  );
}

function endOfLine(text: string, from: number, lines: number): number {
  const end = text.indexOf('\n', from);
  if (end < 0) return text.length;
  return lines === 1 ? end : endOfLine(text, end + 1, lines - 1);
}

function habitIn({ code, severity, message, span }: Diagnostic): Habit | undefined {
  if (severity !== 'error' || !causedByHabits.has(code) || message.includes(' until line ')) return undefined;
  const { text } = span.source;
  const lineStart = text.lastIndexOf('\n', span.start - 1) + 1;
  const lineEnd = text.indexOf('\n', span.start);
  const end = lineEnd < 0 ? text.length : lineEnd;
  const around: ErrorContext = {
    code,
    from: text.slice(span.start, end),
    after: text.slice(span.end, Math.max(span.end, end)),
    line: text.slice(lineStart, span.start),
    before: text.slice(0, span.start),
    message,
  };
  return (
    commentIn(around) ??
    loopIn(around) ??
    nameIn(around, spanText(span)) ??
    constructIn(around) ??
    assignmentIn(around) ??
    symbolIn(around, span)
  );
}

/** Recognises `//`, `/*` and `#` used as comments. */
function commentIn({ line, from, after }: ErrorContext): Habit | undefined {
  const hint = 'Start a comment with `\\*`, or enclose it in `(*` and `*)`.';
  const message = 'This is not a TLA+ comment.';
  const whole = line + from;
  const inLine = /^(?:[^"/]|"[^"]*"|\/(?![/*]))*?(\/\/|\/\*)/.exec(whole);
  if (inLine !== null) {
    const text = inLine[1] ?? '';
    const start = inLine[0].length - text.length;
    const isHere = start <= line.length || /^\s*\/[/*]/.test(after);
    if (isHere) return { start: start - line.length, text, hint, message, hidesLineEnd: true };
  }
  const beginsStatement = /(^|[:;{}]|\b(begin|do|then|else|or))\s*$/.test(line);
  const alone = beginsStatement ? /^(#|--)(?=\s)/.exec(from)?.[1] : undefined;
  return alone === undefined ? undefined : { start: 0, text: alone, hint, message };
}

/** Recognises a `for` loop, whose head may parse as the call of a macro. */
function loopIn({ code, from, before, message }: ErrorContext): Habit | undefined {
  // The brace may stand on the line below the head.
  const line = before.slice((from.startsWith('{') ? before.trimEnd() : before).lastIndexOf('\n') + 1);
  const loop = /(?<=(?:^|[:;{}]|\b(?:begin|do|then|else))\s*)(for(?:[eE]ach)?)(?:\s*\(|\s+(?=\w))/.exec(
    line + from,
  );
  if (loop === null || loop.index > line.length || !/--(?:fair\s+)?(?:algorithm|mpcal)\b/.test(before))
    return undefined;
  const [head, text = ''] = loop;
  // A spec may define the word, and a comment or a string may contain it.
  if (new RegExp(`\\bmacro\\s+${text}\\b|\\b${text}\\s*(?:\\([^()]*\\)\\s*)?==`).test(before))
    return undefined;
  if (/^[^"]*(?:"[^"]*"[^"]*)*"[^"]*$|\(\*(?!\s*--)/.test(line.slice(0, loop.index))) return undefined;
  const name = /^\s*(?:(?:const|let|var)\s+)?(\w+)\s*(?:\\in|∈|\bin\b|\bof\b)/.exec(
    (line + from).slice(loop.index + head.length),
  )?.[1];
  if (code === 'MP201' && !message.startsWith(`${name} `)) return undefined;
  return {
    start: loop.index - line.length,
    text,
    message: `PlusCal has no \`${text}\`.`,
    hint:
      name === undefined
        ? 'Use `while` with a counter variable.'
        : `Assign the set to a variable \`rest\`, and write \`loop: while (rest # {}) { with (${name} \\in rest) { ...; rest := rest \\ {${name}} } }\`.`,
    hidesLineEnd: true,
  };
}

/** Recognises names common in other languages, and operators applied like functions or vice versa. */
function nameIn({ code, line, after, message }: ErrorContext, name: string): Habit | undefined {
  const hint = foreignNames.get(name.toLowerCase());
  if (code === 'MP201' && hint !== undefined && name !== 'NULL') return { start: 0, text: name, hint };
  if (code === 'MP201' && name === '/')
    return { start: 0, text: name, hint: 'Write `\\div` to divide integers; `/` is in module Reals.' };
  if (code === 'MP201' && /(?:\[|,)\s*$/.test(line) && /^\s*->/.test(after))
    return { start: 0, text: name, hint: `Write a record with a bar before the arrow: [${name} |-> value].` };
  if (code === 'MP201' && /\[\s*$/.test(line) && /^\s*\\in[^\]|]*->/.test(after))
    return { start: 0, text: name, hint: aFunction };
  if (code === 'MP401' && /^(?:Append|Tail|Head|SubSeq|SelectSeq)$/.test(name))
    return {
      start: 0,
      text: name,
      hint: `Write x := ${name}(...). An operator returns a value, and changes nothing.`,
    };
  if (code !== 'MP202') return undefined;
  const element = /^(\w+)\s*\(([^()]*)\)/.exec(name + after);
  if (element !== null && message.startsWith('Variable '))
    return { start: 0, text: name, hint: `Write ${element[1]}[${element[2]}] to select an element.` };
  const inBrackets = /^\s*\[([^\]]*)\]/.exec(after)?.[1];
  if (inBrackets !== undefined && !name.includes('('))
    return {
      start: 0,
      text: name,
      hint: `Put the arguments of an operator in parentheses: ${name}(${inBrackets}).`,
    };
  return undefined;
}

/** Recognises `x++`, `x += 1`, and `:=` used for a comparison or a definition. */
function assignmentIn({ code, line, from, before, message: said }: ErrorContext): Habit | undefined {
  const target = /([\w.]+(?:\[[^\]]*\])*)\s*$/.exec(line)?.[1];
  const change = /^(\+\+|--|([-+*/%])=)\s*([^;}\s]*)/.exec(from);
  // In a precedence conflict, `/=` may be the real inequality operator.
  if (target !== undefined && change !== null && code !== 'MP104') {
    const [, text = '', operator = text.charAt(0), operand = ''] = change;
    const by = operator === text.charAt(0) && text.endsWith('=') ? operand || '1' : '1';
    return {
      start: 0,
      text,
      message: `\`${text}\` is not a PlusCal assignment.`,
      hint: `Write \`${target} := ${target} ${operator === '/' ? '\\div' : operator} ${by}\`.`,
    };
  }
  if (!from.startsWith(':=') || (code !== 'MP201' && !said.endsWith('found `:=`.'))) return undefined;
  const habit = (problem: string, hint: string): Habit => ({
    start: 0,
    text: ':=',
    message: `\`:=\` ${problem}.`,
    hint,
  });
  if (/^\s*\w+\s*(\([^()]*\))?\s*$/.test(line))
    return habit('cannot be used in a definition', 'Write `==` in a definition.');
  if (/\b(?:variables?|with)\b(?:[^;:{]*,)?[\s(]*\w+\s*$/.test(line))
    return habit('cannot be used in a declaration', 'Write `=` before the value.');
  return /--(?:fair\s+)?(?:algorithm|mpcal)\b/.test(before)
    ? habit('is not a comparison operator', 'Write `=` to compare; `:=` assigns.')
    : habit('assigns only in PlusCal', "Write `=` to compare, and `x' = e` for the next value of x.");
}

/** A construct that TLA+ and PlusCal spell differently or lack. */
interface ForeignConstruct {
  /** Matches the line before the error. With `isLong`, it sees earlier lines too. */
  readonly before: RegExp;
  /** Matches from the error on. A capture group marks the culprit, which defaults to the first word or character. */
  readonly from: RegExp;
  readonly message: string;
  readonly hint: string;
  readonly isLong?: boolean;
}

const capitals = 'Write IF condition THEN this ELSE that, in capitals.';
const aRecord = {
  message: 'This is not a TLA+ record.',
  hint: 'Write a record as [name |-> value, other |-> value].',
};
const aSequence = {
  message: 'Square brackets do not make a sequence.',
  hint: 'Write a sequence as <<1, 2, 3>>, and the empty one as <<>>.',
};
const anUpdate = {
  message: 'This is not a TLA+ update.',
  hint: 'Write [f EXCEPT ![i] = value] or [r EXCEPT !.field = value], with the brackets.',
};
const foreignConstructs: readonly ForeignConstruct[] = [
  { before: /[\w\])]\s*$/, from: /^EXCEPT\b/, ...anUpdate },
  { before: /\bEXCEPT\s*$/, from: /^[[.\w]/, ...anUpdate },
  {
    before: /\[\s*\w+\s*\\in[^[\]|:]*$/,
    from: /^(:|=>?)/,
    message: 'This is not a TLA+ function.',
    hint: aFunction,
  },
  {
    before: /\bUNCHANGED[\s(]+\w+\s*$/,
    from: /^,/,
    message: 'UNCHANGED takes one expression.',
    hint: 'Write UNCHANGED <<x, y>>.',
  },
  { before: /[\w\]]$/, from: /^'\s*:?=/, message: 'An assignment has no prime.', hint: 'Write `x := e`.' },
  {
    before: /[^\s,]\s*,\s*$/,
    isLong: true,
    from: /^(>>|[)}\]])/,
    message: 'A list cannot end with a comma.',
    hint: 'Remove the last `,`.',
  },
  {
    before: /\b(?:always|eventually)\s+\w*\s*$/,
    from: /^\S/,
    message: 'This is not a temporal formula.',
    hint: temporal,
  },
  { before: /(?:=|\\in|[(,]|<<|\|->)\s*\{\s*"?\w+"?\s*:[^{}\\]*$/, from: /^[^}\\]*\}/, ...aRecord },
  { before: /\{\s*\w+\s*$/, from: /^\|->/, ...aRecord },
  { before: /(?<![\w\])'])\[\s*\w+\s*=[^[\]|]*$/, from: /^[,\]]/, ...aRecord },
  {
    before: /(?<![\w\])'])\[[^[\],|]*\.\.[^[\],|]*$/,
    from: /^\]/,
    message: 'A range has no brackets.',
    hint: 'Write the set of the numbers from 0 to 2 as 0..2.',
  },
  { before: /(?<![\w\])'])\[\s*(?:\w+|"[^"]*")\s*$/, from: /^\]/, ...aSequence },
  { before: /(?:=|#|\|->|[(,])\s*\[\]\s*$/, from: /^(?:[;,)}\]]|\/\\|\\\/)/, ...aSequence },
  { before: /(?:=|#|\|->)\s*$/, from: /^\[\]\s*$/, ...aSequence },
  {
    before: /(?:<<|[[{,])\s*$/,
    from: /^(\.\.\.)\w/,
    message: 'TLA+ has no spread syntax.',
    hint: 'Write Append(q, 1) or q \\o r for a sequence, S \\cup {1} for a set, and [r EXCEPT !.a = 1] for a record.',
  },
  {
    before: /^(?:export\s+)?(?:function|def|const|let)\s+$/,
    from: /^\w/,
    message: 'A definition has no keyword.',
    hint: 'Write `Limit == 3` or `Double(n) == 2 * n`. Declare state with `VARIABLE x`.',
  },
  {
    before: /^\s*(?:import|extends)\s+$/,
    from: /^\S/,
    message: 'This does not import a module.',
    hint: 'Write `EXTENDS Naturals, Sequences` directly below the header of the module.',
  },
  {
    before: /\w\($/,
    from: /^\)/,
    message: 'An operator without parameters has no parentheses.',
    hint: 'Remove the `()`.',
  },
  {
    before: /\b(?:variables?|VARIABLES?|CONSTANTS?)\s+(?:[^;:]*,\s*)?(?:\w+\s*)?$/,
    from: /^(?:\w+\s*)?(:)\s*\w+(?:\[\])?\s*(?:[=,;]|$)/,
    message: 'A declaration has no type.',
    hint: 'Remove the type. To check it, write an invariant such as `TypeOK == x \\in Nat`.',
  },
  {
    before: /\bswitch\s*\(.*\)\s*$/,
    from: /^\{/,
    message: 'PlusCal has no `switch`.',
    hint: 'Use `if` and `else if`, or a CASE expression.',
  },
  {
    before: /\bthrow\s+$/,
    from: /^[^:\s]/,
    message: 'PlusCal has no exceptions.',
    hint: 'Write `assert condition` for something that must not happen.',
  },
  { before: /\bconsole\.\w+\s*$/, from: /^\(/, message: 'TLA+ has no methods.', hint: 'Write `print x`.' },
  {
    before: /\bMath\.\w+\s*$/,
    from: /^\(/,
    message: 'TLA+ has no methods.',
    hint: 'Define the operator yourself: `Max(a, b) == IF a > b THEN a ELSE b`.',
  },
  {
    before: /\}\s*$/,
    isLong: true,
    from: /^(?:elsif|elif|elseif)\b/,
    message: 'After a `}`, the next condition begins with `else if`.',
    hint: 'Write `else if (condition) { ... }`.',
  },
  {
    before: /\belse\s+if\b/,
    isLong: true,
    from: /^end\b/,
    message: 'An `end if` is missing: the `if` of `else if` needs one of its own.',
    hint: 'Write `elsif` instead of `else if`.',
  },
  {
    before: /(?:)/,
    from: /^:=\s*(if)\b/,
    message: '`if` starts a statement, but an expression is expected here.',
    hint: capitals,
  },
  {
    before: /(:=|==|=|\()\s*$/,
    from: /^if\b/,
    message: '`if` starts a statement, but an expression is expected here.',
    hint: capitals,
  },
  {
    before: /\bif\b[^;]*$/,
    from: /^then\b/,
    message: '`then` cannot be used in an expression.',
    hint: capitals,
  },
  {
    before: /\breturn\s+$/,
    from: /^[^;\s]/,
    message: '`return` takes no value.',
    hint: 'Assign the result to a variable before returning.',
  },
  {
    before: /\[[^[\]|]*$/,
    from: /^,[^[\]|]*\]/,
    ...aSequence,
  },
  {
    before: /(?:^|[:;{])\s*(var|let|const|int|bool|string|local)\s+$/,
    from: /^\w/,
    message: 'Variables cannot be declared here.',
    hint: 'Declare them before the statements: `variables x = 0;`.',
  },
  {
    before: /\b(forall|exists)\s+\w+\s*$/,
    from: /^(?:\\?in\b|:)/,
    message: 'This is not a TLA+ quantifier.',
    hint: 'Write `\\A x \\in S : P` or `\\E x \\in S : P`.',
  },
  {
    before: /\w\.\w+\s*$/,
    from: /^\(/,
    message: 'TLA+ has no methods.',
    hint: 'Apply an operator to the value: Len(q), Append(q, 1).',
  },
  {
    before: /\b(break|continue)\s*$/,
    from: /^[;}]/,
    message: 'PlusCal has no `break` or `continue`.',
    hint: 'Use `goto` with a label.',
  },
  {
    before: /:=[^;]*\|\|\s*[^;|]*$/,
    from: /^=/,
    message: '`||` begins another assignment here.',
    hint: 'Write `\\/` for "or".',
  },
  {
    before: /\}\s*$/,
    from: /^\|\|/,
    message: '`||` does not separate branches.',
    hint: 'Write `or` between them.',
  },
];

/** Recognises statements and expressions from other languages. */
function constructIn({ code, line, from, before, message }: ErrorContext): Habit | undefined {
  const arrow = code === 'MP207' ? /^\(?([\w, ]+?)\)?\s*=>/.exec(from) : null;
  if (arrow !== null)
    return {
      start: 0,
      text: arrow[0],
      message: '`=>` means "implies".',
      hint: `Write \`LAMBDA ${arrow[1]} : ...\`.`,
    };
  const filter = /\{[^:{}|]*\\in[^:{}|]*\|(?![-|])|\{[^:{}|]*\|(?=\s*\w+\s*\\in)/.exec(line + from);
  if (filter !== null && filter.index < line.length && !/[:}]/.test(line.slice(filter.index)))
    return {
      start: filter.index + filter[0].length - 1 - line.length,
      text: '|',
      message: '`|` does not build a set.',
      hint: 'Write {x \\in S : condition} to filter, and {e : x \\in S} to map.',
    };
  if (code !== 'MP103') return undefined;
  const style = styleHint(message);
  if (style !== undefined) return { start: 0, text: firstWord(from), hint: style };
  for (const construct of foreignConstructs) {
    const found = construct.from.exec(from);
    const around = construct.isLong === true ? before.slice(-2000) : line;
    if (found === null || !construct.before.test(around)) continue;
    const text = found[1] ?? firstWord(from);
    return { start: from.indexOf(text), text, message: construct.message, hint: construct.hint };
  }
  return undefined;
}

function firstWord(text: string): string {
  return /^(\w+|.)/.exec(text)?.[0] ?? '';
}

/** A hint for mixing the brace syntax with the begin/end syntax. */
function styleHint(message: string): string | undefined {
  if (/^Expected `(then|do)`, but found `[{:]`/.test(message))
    return 'Write `if ... then ... end if` or `while ... do ... end while`. This algorithm uses the begin/end syntax.';
  if (/^Expected `\(`, but found/.test(message))
    return 'Put the condition in parentheses. This algorithm uses the brace syntax.';
  if (/^Expected a statement, but found `(then|do|begin)`/.test(message))
    return 'Write `if (condition) { ... }`. This algorithm uses the brace syntax.';
  if (/^Expected `:` after the (?:bound names|name bound)/.test(message))
    return 'Put `:` before the condition, as in `\\A x \\in S : P` and `CHOOSE x \\in S : P`.';
  if (/^Expected a definition or a declaration, but found `;`/.test(message))
    return 'Remove the `;`. Definitions need no terminator.';
  return message === 'Expected a statement, but found `;`.' ? 'Remove the extra `;`.' : undefined;
}

function symbolIn({ code, line, from, after, message: told }: ErrorContext, span: Span): Habit | undefined {
  if (told === 'Expected an expression after this.') return comparisonBelow(span);
  if (code === 'MP104') {
    // In `x < 3 && y < 3`, `&&` binds tighter than `<`.
    const and = /(&&?)[^&;]*$/.exec(line);
    if (and === null) return undefined;
    const hint = 'Write `/\\` for "and".';
    return { start: and.index - line.length, text: and[1] ?? '', hint, message: '`&&` is not defined.' };
  }
  for (const { pattern, message: said, hint, isReadApart } of foreignSymbols) {
    const here = new RegExp(`^(${pattern})`).exec(from)?.[1];
    if (here !== undefined && (code === 'MP201' || code === 'MP101')) return { start: 0, text: here, hint };
    const message = (text: string): string => `\`${text}\` ${said}.`;
    if (here !== undefined) return { start: 0, text: here, hint, message: message(here) };
    // `x ==` looks like the start of a definition where an expression is expected.
    const isHead = pattern === '===?' && /^\w/.test(from) && told.startsWith('Expected an expression');
    if (isReadApart !== true && !isHead) continue;
    const [, space = '', next] = new RegExp(`^(\\s*)(${pattern})`).exec(after) ?? [];
    if (next !== undefined)
      return { start: span.end - span.start + space.length, text: next, hint, message: message(next) };
    if (isHead) continue;
    const boundary = /^\w/.test(pattern) ? '(?:^|[^\\w\\\\])' : '';
    const last = new RegExp(`${boundary}(${pattern})\\s*$`).exec(line)?.[1];
    if (last !== undefined)
      return { start: line.lastIndexOf(last) - line.length, text: last, hint, message: message(last) };
  }
  return undefined;
}

/** Recognises `x == 1` indented below `Inv ==`, which parses as a definition of x. */
function comparisonBelow({ source, start, end }: Span): Habit | undefined {
  if (source.text.slice(start, end) !== '==') return undefined;
  const margin = /[^\n]*$/.exec(source.text.slice(0, start))?.[0].search(/\S/) ?? 0;
  const found = /^\s*\n([ \t]+)[^=\n]*?(===?)/.exec(source.text.slice(end, end + 500));
  const [whole = '', indentation = '', text = ''] = found ?? [];
  if (indentation.length <= margin) return undefined;
  return {
    start: end - start + whole.length - text.length,
    text,
    message: `\`${text}\` is not a comparison operator.`,
    hint: 'Write `=` to compare; `==` defines.',
  };
}
