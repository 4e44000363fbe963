/**
 * Lets the grammar of algorithms continue after a syntax error, so that one mistake gives one diagnostic.
 *
 * A faulty expression, statement or definition is skipped up to a token that must begin something else. Lost braces are
 * harder, because the error shows far from its cause:
 *
 *     if (x > 0)        the `{` is missing
 *       x := 0;
 *     }                 this seems to close the body
 *     y := 1;           but a statement follows, so the `}` is reported and skipped
 *
 * After an error, a body therefore extends to the next section, whatever its braces say. Further mismatches in that
 * section are not reported.
 *
 * These are heuristics. They decide which errors are reported, but never make a faulty algorithm valid. The rules for
 * semicolons are here too, because a missing one is the most common thing to recover from.
 */
import { closest, errorAt, insertAfter } from '../diagnostics/index.ts';
import type { DiagnosticDetails } from '../diagnostics/index.ts';
import { spanText } from '../source/index.ts';
import type { Span } from '../source/index.ts';
import type { Statement } from './algorithms.ts';
import type { IToken, TokenType } from './chevrotain.ts';
import { startsDefinition } from './definition-heads.ts';
import type { Expression } from './expressions.ts';
import { GrammarBase } from './grammar-base.ts';
import { joinedSymbolHint, keywordHint, reservedHint } from './hints.ts';
import type { Token } from './lexer.ts';
import { closers, openers } from './token-classes.ts';
import * as t from './tokens.ts';

/** The keywords that start a section, except the Modular PlusCal ones that may also be names. */
const sectionWords: ReadonlySet<TokenType> = new Set([
  t.VariablesWord,
  t.DefineWord,
  t.MacroWord,
  t.ProcedureWord,
  t.ProcessWord,
  t.FairWord,
  t.BeginWord,
]);
const statementWords: ReadonlySet<TokenType> = new Set([
  t.AssertWord,
  t.AwaitWord,
  t.CallWord,
  t.EitherWord,
  t.GotoWord,
  t.IfStatementWord,
  t.PrintWord,
  t.ReturnWord,
  t.SkipWord,
  t.WhileWord,
  t.WithStatementWord,
  t.YieldWord,
]);
/** Words that end a sequence of statements in P syntax. */
const endWords: ReadonlySet<TokenType> = new Set([t.ElseStatement, t.ElsifWord, t.EndWord, t.OrWord]);
/** The keywords inside or at the end of a compound statement. */
const innerWords: ReadonlySet<TokenType> = new Set([...endWords, t.DoWord, t.ThenStatement]);
/** The keywords that start a compound statement, and follow its `end` in P-syntax. */
export const compoundWords: ReadonlySet<TokenType> = new Set([
  t.IfStatementWord,
  t.WhileWord,
  t.EitherWord,
  t.WithStatementWord,
]);
/** The keywords after `end` that close something larger than a statement. */
export const outerWords: ReadonlySet<TokenType> = new Set([
  t.AlgorithmWord,
  t.ProcessWord,
  t.ProcedureWord,
  t.MacroWord,
  t.DefineWord,
]);
/** The statements that may end in `}`. */
const compound: ReadonlySet<Statement['kind']> = new Set(['block', 'if', 'while', 'with', 'either']);

export abstract class StatementRecovery extends GrammarBase {
  /** C syntax (braces) or P syntax (`begin` and `end`). */
  protected isCSyntax = true;
  /** The number of braces that are open in a body: its own, the algorithm's, and that of a mapping macro. */
  protected openBraces = 2;
  /** True if the text has more `}` than `{`. */
  protected lacksOpeningBrace = false;
  private isAssigning = false;

  protected hintFor(expected: string, token: Token): DiagnosticDetails {
    const joined = joinedSymbolHint(token, this.text.tokens[token.index + 1]);
    if (joined !== undefined) return { hint: joined };
    if (expected === `Expected ${t.Underscore.LABEL ?? ''}`) return { hint: this.wholeVariableHint(token) };
    const { tokens } = this.text;
    const quotedName = /^"([A-Za-z_]\w*)"$/.exec(token.image)?.[1];
    if (quotedName !== undefined && (expected === 'Expected a name' || expected === 'Expected a statement'))
      return { hint: 'Remove the quotes around the name.', fix: quotedName };
    // `end = 0` fails only at the `=`.
    const afterKeyword = t.statementSpellings().includes(tokens[token.index - 1]?.image ?? '');
    const reserved =
      reservedHint(tokens, token.index, expected === 'Expected a name') ??
      (afterKeyword ? reservedHint(tokens, token.index - 1) : undefined);
    if (reserved !== undefined) return reserved;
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

  /** The hint for `ref x[1]`. A reference is always to a whole variable, as in `ref x[_]`. */
  private wholeVariableHint({ index }: Token): string {
    const name = this.text.tokens[index - 2]?.image ?? 'x';
    return `Write \`${name}[_]\` to pass the whole variable, and select the element where it is used, as in \`${name}[self]\`.`;
  }

  /** Replaces a faulty expression by an error node, so that the statement around it survives. */
  protected override readExpression(): Expression {
    if (!this.expressions.inStatement) return super.readExpression();
    const first = this.ahead();
    try {
      this.expressions.isInAssignment = this.isAssigning;
      return super.readExpression();
    } catch (failure) {
      const start = this.ahead();
      this.reportFailure(failure);
      this.skipExpression(this.expressions.openBrackets);
      this.expressions.broken.push(this.spanFrom(start));
      return { kind: 'error', span: this.spanFrom(first) };
    } finally {
      this.expressions.isInAssignment = false;
    }
  }

  /** The bindings of `process` and `with` take parentheses in C-syntax, but not in P-syntax. */
  protected checkParentheses(
    word: 'process' | 'with',
    opened: IToken | undefined,
    parts: readonly { readonly span: Span }[],
  ): void {
    if (this.RECORDING_PHASE || this.isCSyntax === (opened !== undefined)) return;
    const first = parts[0];
    const last = parts.at(-1);
    if (first === undefined || last === undefined) return;
    const at = opened === undefined ? first.span : this.name(opened).span;
    const inside = spanText({ ...first.span, end: last.span.end }).replace(/\s+/g, ' ');
    const example = `${word} ${this.isCSyntax ? `(${inside})` : inside}`;
    this.warnOfTranslator(
      at,
      `pcal.trans expects ${this.isCSyntax ? '' : 'no '}parentheses after \`${word}\` in this syntax.`,
      `Write it as \`${example}\`.`,
    );
  }

  protected atLabel(): boolean {
    return this.at(t.Identifier) && this.at(t.Colon, 1);
  }

  protected atSequenceEnd(): boolean {
    if (this.at(t.EOF) || this.atSection() || this.atWrite()) return true;
    return this.isCSyntax ? this.at(t.RightBrace) : endWords.has(this.LA(1).tokenType);
  }

  /** True on the line after a faulty `if`, `while` or `with`, if a `}` further down is left without its `{`. */
  protected atUnopenedBlock(): boolean {
    if (!this.lacksOpeningBrace || !this.ahead().firstOnLine) return false;
    const lineOf = (offset: number): number => this.text.source.positionAt(offset).line;
    const last = this.diagnostics.findLast(({ severity }) => severity === 'error');
    return last !== undefined && lineOf(last.span.start) >= lineOf(this.ahead(-1).startOffset);
  }

  /** True at the second half of a mapping macro. */
  protected atWrite(distance = 0): boolean {
    return this.at(t.WriteWord, distance) && this.at(t.LeftBrace, distance + 1);
  }

  /**
   * Skips a token that would close or continue a block, where no block is open for it. The statements after it then
   * still belong to their body. Returns false at the real end of a body.
   */
  protected skipStrayCloser(): boolean {
    if (this.at(t.EOF) || this.atSection() || this.atWrite()) return false;
    const endsBody = this.isCSyntax
      ? this.closesBody()
      : this.at(t.EndWord) && outerWords.has(this.ahead(1).tokenType);
    if (endsBody) return false;
    const first = this.ahead();
    if (!this.hasErrorInSection) this.reportStray(first);
    if (this.at(t.EndWord) && compoundWords.has(this.ahead(1).tokenType)) this.SKIP_TOKEN();
    this.SKIP_TOKEN();
    if (this.at(t.Semicolon)) this.SKIP_TOKEN();
    this.expressions.broken.push(this.spanFrom(first));
    return true;
  }

  private reportStray({ image }: Token): void {
    const { span } = this.name(this.ahead());
    const [message, hint] = this.isCSyntax
      ? [
          'This `}` closes the body, but statements follow it.',
          'Add the missing `{` above, or remove the `}`.',
        ]
      : [`This \`${image}\` belongs to no statement.`, 'Add the start of its statement above, or remove it.'];
    this.diagnostics.push(errorAt('MP103', span, message, { hint }));
  }

  /** True unless the next `}` is followed by more of the same body. */
  private closesBody(): boolean {
    const after = this.at(t.Semicolon, 1) ? 2 : 1;
    const { tokenType } = this.ahead(after);
    if (tokenType === t.RightBrace) return !this.hasErrorInSection || !this.hasSpareCloser();
    if (this.at(t.EOF, after) || this.atSection(after) || this.atWrite(after)) return true;
    const isLabelOrAssignment =
      this.at(t.Identifier, after) && [t.Colon, t.Assign].some((type) => this.at(type, after + 1));
    if (isLabelOrAssignment || statementWords.has(tokenType) || endWords.has(tokenType)) return false;
    return !this.hasErrorInSection || !this.hasSpareCloser();
  }

  /** True if the text from the next `}` on closes more braces than the algorithm and its section have open. */
  private hasSpareCloser(): boolean {
    let open = this.openBraces - 1;
    for (let ahead = 1; !this.at(t.EOF, ahead); ahead += 1) {
      if (this.at(t.LeftBrace, ahead)) open += 1;
      if (this.at(t.RightBrace, ahead)) open -= 1;
      if (open < 0) return true;
      if (this.atSection(ahead)) return open === 0;
    }
    return false;
  }

  /** True at a token that can only start a section. */
  protected atSection(distance = 0): boolean {
    const type = this.LA(1 + distance).tokenType;
    if (sectionWords.has(type)) return true;
    if (type === t.ArchetypeWord) return this.at(t.Identifier, distance + 1);
    return type === t.MappingWord && this.at(t.MacroWord, distance + 1);
  }

  /** Consumes the `;` after a statement. It is optional at the end of a sequence and, in C syntax, after `}`. */
  protected separator(statement: Statement): void {
    if (this.at(t.Semicolon)) {
      this.SKIP_TOKEN();
      return;
    }
    if (this.atSequenceEnd()) return;
    const last = this.ahead(-1);
    if (!this.isCSyntax || last.tokenType !== t.RightBrace || !compound.has(statement.kind))
      this.reportMissingSemicolon(last);
    else if (!this.at(t.LeftBrace)) this.warnOfMissingSemicolon('block');
  }

  /** Warns of a semicolon that only pcal.trans needs. */
  protected warnOfMissingSemicolon(what: string): void {
    if (this.hasErrorInSection) return;
    const { span } = this.name(this.ahead(-1));
    const fix = insertAfter(span, ';', 'Insert ;');
    this.warnOfTranslator(span, `pcal.trans requires a \`;\` after this ${what}.`, 'Add the `;`.', fix);
  }

  private reportMissingSemicolon(last: Token): void {
    const found = this.ahead();
    const startsStatement = this.atLabel() || this.at(t.Identifier) || statementWords.has(found.tokenType);
    if (this.isCSyntax && endWords.has(found.tokenType) && this.hasErrorInSection) return;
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
    for (; !this.at(t.EOF); this.SKIP_TOKEN()) {
      const token = this.ahead();
      const type = token.tokenType;
      if (type === t.Semicolon || statementWords.has(type) || innerWords.has(type) || this.atSection())
        return;
      if (token.firstOnLine && (this.atLabel() || this.atWrite() || this.at(t.Assign, 1))) return;
      if (open <= 0 && (closers.has(type) || type === t.Comma || type === t.Parallel)) return;
      if (openers.has(type)) open += 1;
      if (closers.has(type)) open -= 1;
    }
  }

  /** Skips past a malformed statement, or to the start of the next one. */
  protected skipStatement(first: Token): void {
    let open = 0;
    for (; !this.at(t.EOF) && !this.atSection() && !this.atWrite(); this.SKIP_TOKEN()) {
      const token = this.ahead();
      const type = token.tokenType;
      if (open === 0) {
        if (this.isCSyntax ? type === t.RightBrace : endWords.has(type)) return;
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
    for (; !this.at(t.EOF) && !this.at(t.EndWord) && !this.atSection(); this.SKIP_TOKEN()) {
      const token = this.ahead();
      if (token.firstOnLine && token.column <= column && startsDefinition(this.text, token.index)) return;
      if (open <= 0 && token.tokenType === t.RightBrace) return;
      if (openers.has(token.tokenType)) open += 1;
      if (closers.has(token.tokenType)) open -= 1;
    }
  }
}
