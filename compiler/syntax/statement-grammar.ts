/**
 * The grammar of compound statements and sequences (PlusCal manual, appendix A), in both syntaxes:
 *
 *     while (x > 0) { x := x - 1 }              C syntax
 *     while x > 0 do x := x - 1; end while      P syntax
 *
 * One token of lookahead cannot tell these apart, because a condition in P syntax may begin with a parenthesis too. But
 * an algorithm has only one syntax, which is known at its start. So the rules branch on `isCSyntax`, and show
 * chevrotain their alternatives only while it records the grammar (see grammar-base.ts).
 *
 * These rules use the call stack, so their nesting is limited.
 */
import { errorAt } from '../diagnostics/index.ts';
import type { Label, Statement, WithBinding } from './algorithms.ts';
import type { IToken, TokenType } from './chevrotain.ts';
import { SyntaxFailure } from './cursor.ts';
import type { Expression } from './expressions.ts';
import type { Token } from './lexer.ts';
import { SimpleStatementGrammar } from './simple-statement-grammar.ts';
import { compoundWords, outerWords } from './statement-recovery.ts';
import * as t from './tokens.ts';

/** The maximum nesting of statements. It is far above real use, and within the limits of the call stack. */
export const statementDepthLimit = 100;

/** `if` or `elsif` with its condition and branch. */
interface Arm {
  readonly first: IToken;
  readonly condition: Expression;
  readonly then: readonly Statement[];
}

export abstract class StatementGrammar extends SimpleStatementGrammar {
  private depth = 0;

  protected readonly statement = this.RULE('statement', (): Statement => {
    if (this.depth >= statementDepthLimit) this.failTooDeep();
    const first = this.LA(1);
    this.depth += 1;
    try {
      const label = this.OPTION({ GATE: () => this.atLabel(), DEF: () => this.SUBRULE(this.label) });
      const args = { ARGS: [first, label] as [IToken, Label | undefined] };
      // `@fair` may stand above the label, or between the label and its statement.
      const marks = [first, this.LA(1)].filter(({ startOffset }) => this.fairMarks.claim(startOffset));
      const statement = this.OR([
        { GATE: () => this.at(t.LeftParenthesis, 1), ALT: () => this.SUBRULE(this.macroCall, args) },
        { ALT: () => this.assigning(() => this.SUBRULE(this.assignment, args)) },
        { GATE: () => this.isCSyntax, ALT: () => this.SUBRULE(this.blockStatement, args) },
        { ALT: () => this.SUBRULE(this.ifStatement, args) },
        { ALT: () => this.SUBRULE(this.whileStatement, args) },
        { ALT: () => this.SUBRULE(this.eitherStatement, args) },
        { ALT: () => this.SUBRULE(this.withStatement, args) },
        { ALT: () => this.SUBRULE(this.expressionStatement, args) },
        { ALT: () => this.SUBRULE(this.jumpStatement, args) },
        { ALT: () => this.SUBRULE(this.callStatement, args) },
      ]);
      return marks.length === 0 ? statement : { ...statement, isFair: true };
    } finally {
      this.depth -= 1;
    }
  });

  private failTooDeep(): never {
    const token = this.ahead();
    const span = { source: this.text.source, start: token.startOffset, end: token.endOffset };
    const message = `Statements are nested more than ${statementDepthLimit} deep.`;
    throw new SyntaxFailure(errorAt('MP109', span, message, { hint: 'Move the inner part to a macro.' }));
  }

  private readonly blockStatement = this.RULE(
    'blockStatement',
    (first: IToken, label: Label | undefined): Statement => {
      const body = this.SUBRULE(this.block);
      return { kind: 'block', body, label, span: this.spanFrom(first) };
    },
  );

  /** `{ ... }` */
  protected readonly block = this.RULE('block', (isBody?: boolean): Statement[] => {
    const opened =
      isBody === true && this.reportIfCloserMissing(t.LeftBrace) ? undefined : this.CONSUME(t.LeftBrace);
    const body = this.SUBRULE(this.sequence, { ARGS: [isBody] });
    if (this.reportIfCloserMissing(t.RightBrace, opened)) return body;
    this.CONSUME(t.RightBrace);
    return body;
  });

  /** The body of a macro, procedure or process: `{ ... }`, or `begin ...` up to `end`. */
  protected readonly body = this.RULE('body', (): Statement[] => {
    const asBody = { ARGS: [true] as [boolean] };
    if (!this.RECORDING_PHASE && !this.at(t.LeftBrace) && !this.at(t.BeginWord)) {
      if (!this.hasErrorInSection) this.report('Expected `{` or `begin`');
      if (this.isCSyntax) return this.SUBRULE1(this.block, asBody);
      const first = this.ahead();
      while (!this.at(t.EOF) && !this.atSection() && !this.atLabel()) this.SKIP_TOKEN();
      this.expressions.broken.push(this.spanFrom(first));
      if (!this.at(t.BeginWord)) return this.SUBRULE1(this.sequence, asBody);
    }
    return this.OR([
      { GATE: () => this.isCSyntax, ALT: () => this.SUBRULE(this.block, asBody) },
      {
        ALT: () => {
          this.CONSUME(t.BeginWord);
          return this.SUBRULE(this.sequence, asBody);
        },
      },
    ]);
  });

  /** Statements up to the end of the enclosing construct. */
  protected readonly sequence = this.RULE('sequence', (isBody?: boolean): Statement[] => {
    const statements: Statement[] = [];
    if (this.RECORDING_PHASE) {
      this.MANY(() => {
        this.SUBRULE(this.statement);
        this.OPTION(() => this.CONSUME(t.Semicolon));
      });
      return statements;
    }
    for (;;) {
      if (this.atSequenceEnd()) {
        if (isBody === true && this.skipStrayCloser()) continue;
        break;
      }
      // In C syntax, `else` and `or` appear here only after the `}` of a block whose `{` is missing.
      const isContinuation = this.at(t.ElseStatement) || this.at(t.OrWord);
      if (isContinuation && this.lacksOpeningBrace && this.hasErrorInSection) {
        this.SKIP_TOKEN();
        continue;
      }
      const name = this.atLabel() ? this.name(this.ahead()) : undefined;
      const statement = this.tryRule(
        () => this.SUBRULE1(this.statement),
        (first) => this.skipStatement(first),
        (first): Statement => ({
          kind: 'errorStatement',
          label: name && { kind: 'label', name, fairness: 'none', span: name.span },
          span: this.spanFrom(first),
        }),
      );
      statements.push(statement);
      if (statement.kind !== 'errorStatement') this.separator(statement);
    }
    if (statements.length === 0)
      this.warnOfTranslator(
        this.ahead(-1),
        'pcal.trans requires a statement after this.',
        'Write `skip` to do nothing.',
      );
    return statements;
  });

  /** In C-syntax, a branch is one statement or a braced list. Those braces do not create a block node. */
  private readonly branch = this.RULE('branch', (): readonly Statement[] => {
    if (!this.RECORDING_PHASE && this.at(t.LeftBrace)) return this.SUBRULE1(this.block);
    if (!this.RECORDING_PHASE && this.atUnopenedBlock()) {
      const body = this.SUBRULE1(this.sequence);
      if (this.at(t.RightBrace)) this.SKIP_TOKEN();
      return body;
    }
    return [this.SUBRULE2(this.statement)];
  });

  private readonly ifStatement = this.RULE(
    'ifStatement',
    (first: IToken, label: Label | undefined): Statement => {
      const start = this.LA(1);
      this.CONSUME(t.IfStatementWord);
      const args = { ARGS: [start, first, label] as [IToken, IToken, Label | undefined] };
      if (!this.RECORDING_PHASE)
        return this.isCSyntax ? this.SUBRULE1(this.cSyntaxIf, args) : this.SUBRULE2(this.pSyntaxIf, args);
      const either = [
        { ALT: () => this.SUBRULE3(this.pSyntaxIf, args) },
        { ALT: () => this.SUBRULE4(this.cSyntaxIf, args) },
      ];
      return this.OR({ DEF: either, IGNORE_AMBIGUITIES: true });
    },
  );

  private readonly cSyntaxIf = this.RULE(
    'cSyntaxIf',
    (start: IToken, first: IToken, label: Label | undefined): Statement => {
      const arms = [this.SUBRULE(this.cSyntaxArm, { ARGS: [start] })];
      this.MANY({
        GATE: () =>
          this.elseDistance() !== undefined && this.at(t.IfStatementWord, (this.elseDistance() ?? 0) + 1),
        DEF: () => {
          this.OPTION(() => this.CONSUME(t.Semicolon));
          this.CONSUME(t.ElseStatement);
          arms.push(this.SUBRULE2(this.cSyntaxArm, { ARGS: [this.CONSUME(t.IfStatementWord)] }));
        },
      });
      const otherwise = this.OPTION2({
        GATE: () => this.elseDistance() !== undefined,
        DEF: () => {
          this.OPTION3(() => this.CONSUME2(t.Semicolon));
          this.CONSUME2(t.ElseStatement);
          return this.SUBRULE(this.branch);
        },
      });
      return this.ACTION(() => this.ifOf(arms, otherwise, first, label));
    },
  );

  /** The lookahead distance to this statement's `else`, which a semicolon may precede. */
  private elseDistance(): number | undefined {
    if (this.at(t.ElseStatement)) return 0;
    return this.at(t.Semicolon) && this.at(t.ElseStatement, 1) ? 1 : undefined;
  }

  private readonly cSyntaxArm = this.RULE('cSyntaxArm', (first: IToken): Arm => {
    const condition = this.SUBRULE(this.parenthesized);
    const then = this.SUBRULE(this.branch);
    return { first, condition, then };
  });

  private readonly parenthesized = this.RULE('parenthesized', (): Expression => {
    const opened = this.reportIfMissing(t.LeftParenthesis) ? undefined : this.CONSUME(t.LeftParenthesis);
    const expression = this.SUBRULE(this.expression);
    // If `(` is missing, that has been reported, and `)` is optional.
    const isClosed =
      opened === undefined ? this.at(t.RightParenthesis) : !this.reportIfMissing(t.RightParenthesis, opened);
    if (isClosed) this.CONSUME(t.RightParenthesis);
    return expression;
  });

  private readonly pSyntaxIf = this.RULE(
    'pSyntaxIf',
    (start: IToken, first: IToken, label: Label | undefined): Statement => {
      const arms = [this.SUBRULE(this.pSyntaxArm, { ARGS: [start] })];
      this.MANY(() => arms.push(this.SUBRULE2(this.pSyntaxArm, { ARGS: [this.CONSUME(t.ElsifWord)] })));
      const otherwise = this.OPTION(() => {
        this.CONSUME(t.ElseStatement);
        return this.SUBRULE(this.sequence);
      });
      this.SUBRULE2(this.endOf, { ARGS: [t.IfStatementWord] });
      return this.ACTION(() => this.ifOf(arms, otherwise, first, label));
    },
  );

  private readonly pSyntaxArm = this.RULE('pSyntaxArm', (first: IToken): Arm => {
    const condition = this.SUBRULE(this.expression);
    if (!this.reportIfMissing(t.ThenStatement)) this.CONSUME(t.ThenStatement);
    const then = this.SUBRULE(this.sequence);
    return { first, condition, then };
  });

  /** Nests the arms, of which there is at least one. `elsif` and `else if` become an `if` inside `else`. */
  private ifOf(
    arms: readonly Arm[],
    otherwise: readonly Statement[] | undefined,
    first: IToken,
    label: Label | undefined,
  ): Statement {
    let rest = otherwise;
    for (let index = arms.length - 1; index > 0; index--) {
      const { first: start, condition, then } = arms[index] as Arm;
      rest = [{ kind: 'if', condition, then, else: rest, label: undefined, span: this.spanFrom(start) }];
    }
    const { condition, then } = arms[0] as Arm;
    return { kind: 'if', condition, then, else: rest, label, span: this.spanFrom(first) };
  }

  private readonly whileStatement = this.RULE(
    'whileStatement',
    (first: IToken, label: Label | undefined): Statement => {
      this.CONSUME(t.WhileWord);
      if (!this.RECORDING_PHASE && this.isCSyntax) {
        const condition = this.SUBRULE(this.parenthesized);
        const body = this.SUBRULE(this.branch);
        return { kind: 'while', condition, body, label, span: this.spanFrom(first) };
      }
      const condition = this.SUBRULE(this.expression);
      const body = this.SUBRULE(this.doBody, { ARGS: [t.WhileWord] });
      return { kind: 'while', condition, body, label, span: this.spanFrom(first) };
    },
  );

  private readonly eitherStatement = this.RULE(
    'eitherStatement',
    (first: IToken, label: Label | undefined): Statement => {
      this.CONSUME(t.EitherWord);
      const branches: (readonly Statement[])[] = [];
      this.OR([
        {
          GATE: () => this.isCSyntax,
          ALT: () => {
            branches.push(this.SUBRULE(this.branch));
            this.MANY({
              GATE: () => this.at(t.OrWord) || this.at(t.OrWord, 1),
              DEF: () => {
                this.OPTION(() => this.CONSUME(t.Semicolon));
                this.CONSUME(t.OrWord);
                branches.push(this.SUBRULE2(this.branch));
              },
            });
          },
        },
        {
          ALT: () => {
            branches.push(this.SUBRULE(this.sequence));
            this.MANY2(() => {
              this.CONSUME2(t.OrWord);
              branches.push(this.SUBRULE2(this.sequence));
            });
            this.SUBRULE(this.endOf, { ARGS: [t.EitherWord] });
          },
        },
      ]);
      return { kind: 'either', branches, label, span: this.spanFrom(first) };
    },
  );

  private readonly withStatement = this.RULE(
    'withStatement',
    (first: IToken, label: Label | undefined): Statement => {
      this.CONSUME(t.WithStatementWord);
      const opened = this.OPTION(() => this.CONSUME(t.LeftParenthesis));
      const bindings = this.SUBRULE(this.bindings);
      if (opened !== undefined && !this.reportIfMissing(t.RightParenthesis, opened))
        this.CONSUME(t.RightParenthesis);
      this.checkParentheses('with', opened, bindings);
      const body = this.SUBRULE(this.withBody);
      return { kind: 'with', bindings, body, label, span: this.spanFrom(first) };
    },
  );

  private readonly withBody = this.RULE('withBody', (): readonly Statement[] => {
    const word = { ARGS: [t.WithStatementWord] as [TokenType] };
    if (!this.RECORDING_PHASE)
      return this.isCSyntax ? this.SUBRULE1(this.branch) : this.SUBRULE2(this.doBody, word);
    return this.OR([
      { ALT: () => this.SUBRULE3(this.doBody, word) },
      { ALT: () => this.SUBRULE4(this.branch) },
    ]);
  });

  /** `do ... end while` or `do ... end with` */
  private readonly doBody = this.RULE('doBody', (word: TokenType): readonly Statement[] => {
    if (!this.reportIfMissing(t.DoWord)) this.CONSUME(t.DoWord);
    const body = this.SUBRULE(this.sequence);
    this.SUBRULE(this.endOf, { ARGS: [word] });
    return body;
  });

  /** `end if`, `end while` and so on in P-syntax. A wrong keyword is reported and then accepted. */
  private readonly endOf = this.RULE('endOf', (word: TokenType): void => {
    // `end algorithm` and the like close an outer construct.
    if (!this.RECORDING_PHASE && this.at(t.EndWord) && outerWords.has(this.ahead(1).tokenType)) {
      if (!this.hasErrorInSection)
        this.report(`Expected \`end ${(word.LABEL ?? word.name).replaceAll('`', '')}\``);
      return;
    }
    if (this.reportIfCloserMissing(t.EndWord)) return;
    // If `end` shares a line with its statement, no earlier error explains a wrong keyword, so it is always reported.
    const { firstOnLine } = this.CONSUME(t.EndWord) as Token;
    const isWordMissing = firstOnLine ? this.reportIfCloserMissing(word) : this.reportIfMissing(word);
    if (!isWordMissing) this.consume(0, this.RECORDING_PHASE ? t.IfStatementWord : word);
    else if (compoundWords.has(this.ahead().tokenType)) this.SKIP_TOKEN();
  });

  private readonly bindings = this.RULE('bindings', (): WithBinding[] => {
    const bindings = [this.SUBRULE(this.binding)];
    this.MANY(() => {
      this.OR([{ ALT: () => this.CONSUME(t.Comma) }, { ALT: () => this.CONSUME(t.Semicolon) }]);
      this.OPTION(() => bindings.push(this.SUBRULE2(this.binding)));
    });
    return bindings;
  });

  private readonly binding = this.RULE('binding', (): WithBinding => {
    const first = this.LA(1);
    const name = this.SUBRULE(this.identifier);
    const relation = this.SUBRULE(this.relation);
    const value = this.SUBRULE(this.expression);
    return { kind: 'withBinding', name, relation, value, span: this.spanFrom(first) };
  });
}
