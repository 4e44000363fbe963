import type { Diagnostic, Span } from '../../compiler/internals.ts';
import type { Source } from '../../compiler/internals.ts';
import { errorAt } from '../../compiler/internals.ts';
import { configText } from './block.ts';
import { characterHint, foreignAt } from './foreign.ts';

export interface ConfigToken {
  readonly kind: 'number' | 'string' | 'name' | 'symbol' | 'operator' | 'end';
  /** For a string, the text between the quotes. As in TLC, backslashes are literal: `"C:\temp"` has 7 characters. */
  readonly text: string;
  readonly span: Span;
}

const blank = /\s+|\\\*[^\n\r]*/y;
const number = /-?\d+(?![\w!])/y;
// A quote after a backslash is part of the string if another quote follows on the line.
const string = /"((?:[^"\\\n]|\\.)*)"|"([^"\n]*)"/y;
const name =
  /[A-Za-z0-9_]*[A-Za-z_][A-Za-z0-9_]*(?:![A-Za-z0-9_]*[A-Za-z_][A-Za-z0-9_]*)*(?:!(?:\\[A-Za-z]+|[-+*/^&|<>#%$~?]+=?))?/y;
const symbol = /<-|<<|>>|\|->|:>|@@|->|\.\.|=(?!=)|[[\]{}(),]/y;
/** An infix operator that the spec declares or defines. Also matches common mistakes for `=`. */
const operator = /\\[A-Za-z]+|==|[-+*/^&|<>#%$~?!:]+=?/y;

/** Splits a configuration into tokens, ending with an `end` token. Skips `\*` line comments and nested `(* *)` comments. */
export function configTokens(source: Source): {
  readonly tokens: readonly ConfigToken[];
  readonly diagnostics: readonly Diagnostic[];
} {
  const { text, problem } = configText(source);
  const tokens: ConfigToken[] = [];
  const diagnostics: Diagnostic[] = problem === undefined ? [] : [problem];
  const spanOf = (start: number, end: number): Span => ({ source, start, end });
  const match = (pattern: RegExp, at: number): RegExpExecArray | null => {
    pattern.lastIndex = at;
    return pattern.exec(text);
  };
  for (let at = 0; ;) {
    const skipped = match(blank, at);
    if (skipped !== null) {
      at += skipped[0].length;
      continue;
    }
    if (at >= text.length) {
      tokens.push({ kind: 'end', text: 'the end of the file', span: spanOf(text.length, text.length) });
      return { tokens, diagnostics };
    }
    if (text.startsWith('(*', at)) {
      const end = commentEnd(text, at);
      if (end === undefined)
        diagnostics.push(
          errorAt('MP102', spanOf(at, at + 2), 'This comment is never closed.', {
            hint: 'Close every `(*` with its own `*)`. Comments nest.',
          }),
        );
      at = end ?? text.length;
      continue;
    }
    const foreign = foreignAt(text, at);
    if (foreign !== undefined) {
      const { code, message, hint, meant, length } = foreign;
      const span = spanOf(at, at + length);
      diagnostics.push(errorAt(code, span, message, { hint }));
      if (meant !== undefined) tokens.push({ ...meant, span });
      at += length;
      continue;
    }
    const found =
      token('string', match(string, at)) ??
      token('number', match(number, at)) ??
      token('name', match(name, at)) ??
      token('symbol', match(symbol, at)) ??
      token('operator', match(operator, at));
    if (found === undefined) {
      diagnostics.push(
        errorAt('MP101', spanOf(at, at + 1), `Unexpected character ${JSON.stringify(text[at])}.`, {
          hint: characterHint(text.charAt(at)),
        }),
      );
      at += 1;
      continue;
    }
    tokens.push({ kind: found.kind, text: found.text, span: spanOf(at, at + found.length) });
    at += found.length;
  }
}

function token(
  kind: ConfigToken['kind'],
  match: RegExpExecArray | null,
): { readonly kind: ConfigToken['kind']; readonly text: string; readonly length: number } | undefined {
  if (match === null) return undefined;
  const [whole, inside, plain] = match;
  const text = kind === 'string' ? (inside ?? plain ?? '') : whole;
  return { kind, text, length: whole.length };
}

function commentEnd(text: string, start: number): number | undefined {
  const mark = /\(\*|\*\)/g;
  mark.lastIndex = start;
  let depth = 0;
  for (let match = mark.exec(text); match !== null; match = mark.exec(text)) {
    depth += match[0] === '(*' ? 1 : -1;
    if (depth === 0) return mark.lastIndex;
  }
  return undefined;
}
