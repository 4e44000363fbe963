import { closest, errorAt, insertAfter } from '../diagnostics/index.ts';
import type { DiagnosticDetails } from '../diagnostics/index.ts';
import type { Statement } from './algorithms.ts';
import type { Span } from '../source/index.ts';
import { spanText } from '../source/index.ts';
import type { IToken, TokenType } from './chevrotain.ts';
import type { Expression } from './expressions.ts';
import { keywordHint, partedHint } from './cursor.ts';
import { startsDefinition } from './definition-heads.ts';
import { GrammarBase } from './grammar-base.ts';
import type { Token } from './lexer.ts';
import { closers, openers } from './symbols.ts';
import * as t from './tokens.ts';

/** The keywords that start a section, except the Modular PlusCal ones that may also be names. */
const sectionWords: ReadonlySet<TokenType> = new Set([
  ...[t.VariablesWord, t.DefineWord, t.MacroWord, t.ProcedureWord, t.ProcessWord, t.FairWord, t.BeginWord],
]);
const statementWords: ReadonlySet<TokenType> = new Set([
  ...[t.AssertWord, t.AwaitWord, t.CallWord, t.EitherWord, t.GotoWord, t.IfStatementWord, t.PrintWord],
  ...[t.ReturnWord, t.SkipWord, t.WhileWord, t.WithStatementWord, t.YieldWord],
]);
/** Words that end a sequence of statements in P syntax. */
const endWords: ReadonlySet<TokenType> = new Set([t.ElseStatement, t.ElsifWord, t.EndWord, t.OrWord]);
/** The keywords inside or at the end of a compound statement. */
const innerWords: ReadonlySet<TokenType> = new Set([...endWords, t.DoWord, t.ThenStatement]);
/** The keywords that start a compound statement, and follow its `end` in P-syntax. */
export const compoundWords: ReadonlySet<TokenType> = new Set([
  ...[t.IfStatementWord, t.WhileWord, t.EitherWord, t.WithStatementWord],
]);
const compound: ReadonlySet<Statement['kind']> = new Set(['block', 'if', 'while', 'with', 'either']);

/** Error recovery in algorithms, and the rules for statement separators. */
export abstract class StatementRecovery extends GrammarBase {
  /** C syntax (braces) or P syntax (`begin` and `end`). */
  protected braces = true;
  private isAssigning = false;

  protected hintFor(expected: string, token: Token): DiagnosticDetails {
    const parted = partedHint(token, this.text.tokens[token.index + 1]);
    if (parted !== undefined) return { hint: parted };
    if (expected === `Expected ${t.Underscore.LABEL ?? ''}`) return { hint: this.wholeHint(token) };
    const isDeclared = ['=', '\\in', ',', ')'].includes(this.text.tokens[token.index + 1]?.image ?? '');
    if (expected === 'Expected a name' && isDeclared && /^[A-Za-z]+$/.test(token.image))
      return { hint: `Choose another name, because \`${token.image}\` is a reserved word.` };
    const atWord = token.tokenType === t.Identifier && !expected.includes(':=');
    const word = atWord ? token : this.text.tokens[token.index - 1];
    if (!atWord && !expected.includes(':=')) return {};
    const meant = word === undefined ? undefined : closest(word.image, t.statementSpellings());
    if (word !== undefined && meant !== undefined) return keywordHint(meant, this.name(word).span);
    return token.tokenType === t.EqualSign ? { hint: 'Write `:=` to assign; `=` compares.', fix: ':=' } : {};
  }

  /** Runs an assignment's rule, with `@` allowed in its expressions. */
  protected assigning<T>(rule: () => T): T {
    this.isAssigning = true;
    try {
      return rule();
    } finally {
      this.isAssigning = false;
    }
  }

  /** A reference is to a whole variable: `ref x[_]`, not `ref x[1]`. */
  private wholeHint({ index }: Token): string {
    const name = this.text.tokens[index - 2]?.image ?? 'x';
    return `Write \`${name}[_]\` to pass the whole variable, and select the element where it is used, as in \`${name}[self]\`.`;
  }

  protected override readExpression(): Expression {
    if (!this.expressions.inStatement) return super.readExpression();
    const first = this.ahead();
    try {
      this.expressions.isAssigned = this.isAssigning;
      return super.readExpression();
    } catch (failure) {
      const start = this.ahead();
      this.note(failure);
      this.skipExpression(this.expressions.openBrackets);
      this.expressions.broken.push(this.spanFrom(start));
      return { kind: 'error', span: this.spanFrom(first) };
    } finally {
      this.expressions.isAssigned = false;
    }
  }

  /** The bindings of `process` and `with` take parentheses in C-syntax, but not in P-syntax. */
  protected checkParentheses(
    word: 'process' | 'with',
    opened: IToken | undefined,
    parts: readonly { readonly span: Span }[],
  ): void {
    if (this.RECORDING_PHASE || this.braces === (opened !== undefined)) return;
    const [first, last] = [parts[0], parts.at(-1)];
    if (first === undefined || last === undefined) return;
    const at = opened === undefined ? first.span : this.name(opened).span;
    const inside = spanText({ ...first.span, end: last.span.end }).replace(/\s+/g, ' ');
    const example = `${word} ${this.braces ? `(${inside})` : inside}`;
    this.refused(
      at,
      `pcal.trans expects ${this.braces ? '' : 'no '}parentheses after \`${word}\` in this syntax.`,
      `Write it as \`${example}\`.`,
    );
  }

  protected atLabel(): boolean {
    return this.next(t.Identifier) && this.next(t.Colon, 1);
  }

  protected atSequenceEnd(): boolean {
    if (this.next(t.EOF) || this.atSection()) return true;
    return this.braces ? this.next(t.RightBrace) : endWords.has(this.LA(1).tokenType);
  }

  /** True at a token that can only start a section. */
  protected atSection(): boolean {
    const type = this.LA(1).tokenType;
    if (sectionWords.has(type)) return true;
    if (type === t.ArchetypeWord) return this.next(t.Identifier, 1);
    return type === t.MappingWord && this.next(t.MacroWord, 1);
  }

  /** `;` after a statement; it may be left out before the end of a sequence and, in C syntax, after `}`. */
  protected separator(statement: Statement): void {
    if (this.next(t.Semicolon)) {
      this.SKIP_TOKEN();
      return;
    }
    if (this.atSequenceEnd()) return;
    const last = this.ahead(-1);
    if (this.braces && last.tokenType === t.RightBrace && compound.has(statement.kind)) return;
    this.reportMissingSemicolon(last);
  }

  private reportMissingSemicolon(last: Token): void {
    const found = this.ahead();
    const startsStatement = this.atLabel() || this.next(t.Identifier) || statementWords.has(found.tokenType);
    if (!startsStatement) {
      this.report('Expected `;`');
      this.skipStatement(found);
      return;
    }
    const span = { source: this.text.source, start: last.startOffset, end: last.endOffset };
    this.diagnostics.push(
      errorAt('MP103', span, `Expected \`;\` after this, before \`${found.image}\`.`, {
        hint: 'Separate statements with semicolons.',
        fix: insertAfter(span, ';', 'Insert ;'),
      }),
    );
  }

  /** Skips to the end of a malformed expression that has `depth` open brackets. */
  private skipExpression(depth: number): void {
    let open = depth;
    for (; !this.next(t.EOF); this.SKIP_TOKEN()) {
      const token = this.ahead();
      const type = token.tokenType;
      if (type === t.Semicolon || statementWords.has(type) || innerWords.has(type) || this.atSection())
        return;
      if (token.firstOnLine && this.atLabel()) return;
      if (open <= 0 && (closers.has(type) || type === t.Comma || type === t.Parallel)) return;
      if (openers.has(type)) open += 1;
      if (closers.has(type)) open -= 1;
    }
  }

  /** Skips past a malformed statement, or to the start of the next one. */
  protected skipStatement(first: Token): void {
    let open = 0;
    for (; !this.next(t.EOF) && !this.atSection(); this.SKIP_TOKEN()) {
      const token = this.ahead();
      const type = token.tokenType;
      if (open === 0) {
        if (this.braces ? type === t.RightBrace : endWords.has(type)) return;
        const isNew = token.index > first.index && token.firstOnLine;
        if (isNew && (statementWords.has(type) || this.atLabel())) return;
        if (type === t.Semicolon) {
          this.SKIP_TOKEN();
          return;
        }
      }
      if (openers.has(type)) open += 1;
      if (closers.has(type) && open > 0) open -= 1;
    }
  }

  /** Moves to the next definition of a define section, or to the end of the section. */
  protected skipDefinition(column: number): void {
    let open = this.expressions.openBrackets;
    for (; !this.next(t.EOF) && !this.next(t.EndWord) && !this.atSection(); this.SKIP_TOKEN()) {
      const token = this.ahead();
      if (token.firstOnLine && token.column <= column && startsDefinition(this.text, token.index)) return;
      if (open <= 0 && token.tokenType === t.RightBrace) return;
      if (openers.has(token.tokenType)) open += 1;
      if (closers.has(token.tokenType)) open -= 1;
    }
  }
}
