/**
 * Connects chevrotain, which parses algorithms, with the hand-written parser of the expressions inside them. Both read
 * the same tokens, and `read` passes the position back and forth.
 *
 * The grammar is one object, split into a chain of classes:
 *
 *     GrammarBase <- StatementRecovery <- SimpleStatementGrammar <- StatementGrammar <- AlgorithmGrammar
 *
 * chevrotain learns a grammar by running each rule once with dummy tokens, while `RECORDING_PHASE` is true. A rule must
 * then do nothing but call chevrotain's own methods. So a hand-written part declares only its first tokens in that
 * phase. Within one rule, repeated calls need distinct numbers, as in `SUBRULE` and `SUBRULE2`.
 *
 * chevrotain's own error recovery is off. A rule fails by throwing, and a caller that can resume uses `tryRule`.
 */
import { errorAt, warningAt } from '../diagnostics/index.ts';
import type { Diagnostic, DiagnosticDetails, Fix, RelatedSpan } from '../diagnostics/index.ts';
import { Source } from '../source/index.ts';
import type { Span } from '../source/index.ts';
import {
  EmbeddedActionsParser,
  isRecognitionException,
  LLkLookaheadStrategy,
  tokenMatcher,
} from './chevrotain.ts';
import type { ILookaheadStrategy, IParserErrorMessageProvider, IToken, TokenType } from './chevrotain.ts';
import { SyntaxFailure } from './cursor.ts';
import { ExpressionParser } from './expression-parser.ts';
import type { Definition, Expression, Name } from './expressions.ts';
import { FairMarks } from './fair-marks.ts';
import type { Token, TokenText } from './lexer.ts';
import { allTokenTypes, EOF, ExpressionStart, Identifier, OperatorToken, Recursive } from './tokens.ts';
import type { Rule } from './trampoline.ts';

/** Our wording of chevrotain's messages. They omit the position, which the span carries. */
const messages: IParserErrorMessageProvider = {
  buildMismatchTokenMessage: ({ expected }) => `Expected ${expected.LABEL ?? expected.name}`,
  buildNotAllInputParsedMessage: () => 'Expected the end of the text',
  buildNoViableAltMessage: ({ ruleName }) => `Expected ${choices[ruleName] ?? ruleName}`,
  buildEarlyExitMessage: ({ ruleName }) => `Expected ${choices[ruleName] ?? ruleName}`,
};

/** By rule name, the text for "Expected ..." when no alternative of that rule fits. */
const choices: Readonly<Record<string, string>> = {
  label: '`+` or `-`',
  statement: 'a statement',
  jumpTarget: 'a name',
  singleAssignment: 'a variable to assign to',
  body: '`{` or `begin`',
  relation: '`=` or `\\in`',
  callArgument: 'an argument',
  definition: 'a definition',
  section: 'a section of the algorithm, such as variables, a macro, a process or the body',
  algorithmEnd: 'the end of the algorithm',
  define: 'a definition, or the end of the define section',
  process: '`== instance`, variables or the body of the process',
  mappingClause: 'the variable to map, by name or by position as in `@1`',
};

/** Without this option chevrotain builds tables, which cannot be filled in later. */
const asFunctions = { dynamicTokensEnabled: true };

/** Analyses each choice of the grammar when a parse first reaches it. Most algorithms use few of them. */
class LookaheadOnDemand extends LLkLookaheadStrategy {
  override buildLookaheadForAlternation: ILookaheadStrategy['buildLookaheadForAlternation'] = (options) =>
    onDemand(() => super.buildLookaheadForAlternation({ ...options, ...asFunctions }));
  override buildLookaheadForOptional: ILookaheadStrategy['buildLookaheadForOptional'] = (options) =>
    onDemand(() => super.buildLookaheadForOptional({ ...options, ...asFunctions }));
}

function onDemand<A extends unknown[], R>(
  build: () => ((...args: A) => R) | object | number,
): (...args: A) => R {
  let built: ((...args: A) => R) | undefined;
  return function (this: unknown, ...args) {
    built ??= build() as (...args: A) => R;
    return built.apply(this, args);
  };
}

export abstract class GrammarBase extends EmbeddedActionsParser {
  protected text: TokenText;
  protected expressions: ExpressionParser;
  protected diagnostics: Diagnostic[] = [];
  protected fairMarks = new FairMarks(emptyText);
  /** True for plain PlusCal, where pcal.trans is stricter than this parser. */
  protected isPlainPlusCal = false;
  /** The index of the token at the last error. Another failure there is a consequence, and is not reported. */
  private lastErrorPosition = -1;
  /** The offset at which the current section starts. */
  protected sectionStart = 0;

  /** With `validate`, chevrotain checks the grammar for ambiguities, which takes longer than parsing. */
  constructor(validate: boolean) {
    super(allTokenTypes, {
      recoveryEnabled: false,
      maxLookahead: 1,
      lookaheadStrategy: new LookaheadOnDemand({ maxLookahead: 1 }),
      skipValidations: !validate,
      errorMessageProvider: messages,
    });
    this.text = emptyText;
    this.expressions = new ExpressionParser(emptyText, this.diagnostics);
  }

  /** Resets the parser for a new text. */
  protected begin(text: TokenText, inStatement: boolean): void {
    this.text = text;
    this.diagnostics = [];
    this.fairMarks = new FairMarks(text);
    this.lastErrorPosition = -1;
    this.sectionStart = 0;
    this.expressions = new ExpressionParser(text, this.diagnostics);
    this.expressions.inStatement = inStatement;
    this.input = [...text.tokens];
  }

  /** Index of the next token. */
  protected get position(): number {
    const token = this.LA(1);
    return token.tokenType === EOF ? this.text.tokens.length : (token as Token).index;
  }

  /** The token `distance` positions after the next one. Never undefined. */
  protected ahead(distance = 0): Token {
    return this.text.tokens[this.position + distance] ?? this.text.endToken;
  }

  /** True if the token `distance` positions after the next one has this type or category. */
  protected at(type: TokenType, distance = 0): boolean {
    return tokenMatcher(this.LA(1 + distance), type);
  }

  /** Skips forward to the token with this index. */
  protected moveTo(position: number): void {
    while (this.position < position && !this.at(EOF)) this.SKIP_TOKEN();
  }

  /** Runs the expression parser from the current position. */
  protected read<T>(rule: (parser: ExpressionParser) => Rule<T>): T {
    this.expressions.position = this.position;
    try {
      return this.expressions.read(rule(this.expressions));
    } finally {
      this.moveTo(this.expressions.position);
    }
  }

  protected name(token: IToken): Name {
    const { startOffset: start, image } = token;
    return {
      kind: 'name',
      text: image,
      span: { source: this.text.source, start, end: start + image.length },
    };
  }

  /** The span from a token to the last consumed one. */
  protected spanFrom(first: IToken): Span {
    const last = this.text.tokens[this.position - 1];
    const start = Math.min(this.RECORDING_PHASE ? 0 : first.startOffset, this.text.endToken.startOffset);
    return { source: this.text.source, start, end: Math.max(start, last?.endOffset ?? start) };
  }

  protected readonly identifier = this.RULE('identifier', (): Name => this.name(this.CONSUME(Identifier)));

  protected readonly expression = this.RULE('expression', (): Expression => {
    if (this.RECORDING_PHASE) return recorded(this.CONSUME(ExpressionStart));
    return this.readExpression();
  });

  protected readExpression(): Expression {
    return this.read((parser) => parser.expression());
  }

  protected readonly definition = this.RULE('definition', (local: boolean, first: Token): Definition => {
    if (this.RECORDING_PHASE)
      return recorded(this.OR(definitionStarts.map((type) => ({ ALT: () => this.CONSUME(type) }))));
    return this.read((parser) =>
      parser.definition(local, first.startOffset, (failure, bodyStart) => {
        this.moveTo(this.expressions.position);
        this.reportFailure(failure);
        const start = this.expressions.spanFrom(this.ahead().startOffset).start;
        this.skipDefinition(first.column);
        this.expressions.position = this.position;
        const span = { source: this.text.source, start, end: this.ahead(-1).endOffset };
        this.expressions.broken.push(span);
        return { kind: 'error', span: this.expressions.spanFrom(bodyStart) };
      }),
    );
  });

  /** Skips the rest of a definition that starts in the given column. */
  protected abstract skipDefinition(column: number): void;

  /**
   * Runs a rule. If it fails, this reports the error, calls `resync` to skip the faulty text, and returns the result of
   * `otherwise`. With `mustAdvance`, it skips at least one token, so that a loop around it ends.
   */
  protected tryRule<T>(
    rule: () => T,
    resync: (first: Token) => void,
    otherwise: (first: Token) => T,
    mustAdvance = true,
  ): T {
    const first = this.ahead();
    try {
      return rule();
    } catch (error) {
      this.reportFailure(error);
      resync(first);
      if (mustAdvance && this.position <= first.index) this.SKIP_TOKEN();
      this.lastErrorPosition = this.position;
      this.expressions.broken.push(this.spanFrom(first));
      return otherwise(first);
    }
  }

  /** Reports a rule's failure, unless nothing was consumed since the last one. Rethrows any other error. */
  protected reportFailure(error: unknown): void {
    if (error instanceof SyntaxFailure) this.reportHere(() => error.diagnostic);
    else if (error instanceof Error && isRecognitionException(error)) this.report(error.message);
    else throw error;
  }

  /** Reports that something else was expected here. */
  protected report(expected: string, related: readonly RelatedSpan[] = []): void {
    this.reportHere(() => this.unexpected(expected, related));
  }

  /** Warns about syntax that this parser accepts and pcal.trans rejects. It does nothing in Modular PlusCal. */
  protected warnOfTranslator(at: Token | Span, message: string, hint: string, fix?: Fix): void {
    const span = 'image' in at ? this.name(at).span : at;
    if (this.isPlainPlusCal) this.diagnostics.push(warningAt('MP908', span, message, { hint, fix }));
  }

  private reportHere(diagnostic: () => Diagnostic): void {
    if (this.position !== this.lastErrorPosition) this.diagnostics.push(diagnostic());
    this.lastErrorPosition = this.position;
  }

  /**
   * True after a syntax error in the current section. That error may have lost a brace or a keyword, so blocks that do
   * not match are not reported.
   */
  protected get hasErrorInSection(): boolean {
    const { startOffset } = this.ahead();
    const isHere = ({ severity, span }: Diagnostic): boolean =>
      severity === 'error' && this.sectionStart <= span.start && span.start <= startOffset;
    return this.diagnostics.some(isHere) || this.text.diagnostics.some(isHere);
  }

  /** Like `reportIfMissing`, for a token that closes a block. After an earlier error in the section it is silent. */
  protected reportIfCloserMissing(type: TokenType, opened?: IToken): boolean {
    return (
      !this.RECORDING_PHASE &&
      !this.at(type) &&
      (this.hasErrorInSection || this.reportIfMissing(type, opened))
    );
  }

  /**
   * Reports a missing token and returns true, so that the rule can continue as if the token were there. `opened` is the
   * bracket that it would close.
   */
  protected reportIfMissing(type: TokenType, opened?: IToken): boolean {
    if (this.RECORDING_PHASE || this.at(type)) return false;
    const related =
      opened === undefined
        ? []
        : [{ span: this.name(opened).span, message: `\`${opened.image}\` is opened here` }];
    this.report(`Expected ${type.LABEL ?? type.name}`, related);
    return true;
  }

  /** Builds an "expected X" diagnostic that names the actual token. */
  private unexpected(expected: string, related: readonly RelatedSpan[]): Diagnostic {
    const token = this.text.tokens[this.position];
    if (token !== undefined) {
      const span = { source: this.text.source, start: token.startOffset, end: token.endOffset };
      return errorAt('MP103', span, `${expected}, but found \`${token.image}\`.`, {
        related,
        hint: `Add the missing syntax before \`${token.image}\`, or remove that token.`,
        ...this.hintFor(expected, token),
      });
    }
    const end = this.text.tokens.at(-1) ?? this.text.endToken;
    const span = { source: this.text.source, start: end.startOffset, end: end.endOffset };
    return errorAt('MP103', span, `${expected}, but the text ends here.`, {
      related,
      hint: 'Add the missing syntax at the end.',
    });
  }

  /** Guesses the user's intent from an unexpected token. */
  protected abstract hintFor(expected: string, token: Token): DiagnosticDetails;
}

/** A definition begins with a name, with RECURSIVE or with `-.`. */
const definitionStarts = [Identifier, Recursive, OperatorToken];

/** The parser is built before it has a text, and records its grammar with this one. */
const noSource = new Source('', '');
const emptyText: TokenText = {
  source: noSource,
  tokens: [],
  comments: [],
  diagnostics: [],
  endToken: {
    image: '',
    startOffset: 0,
    endOffset: 0,
    index: 0,
    column: 0,
    firstOnLine: true,
    tokenType: EOF,
    tokenTypeIdx: EOF.tokenTypeIdx ?? 0,
  },
};

/** The dummy result of a rule while chevrotain records the grammar. */
export function recorded<T>(token: IToken): T {
  return token as unknown as T;
}
