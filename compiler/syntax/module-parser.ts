/**
 * Parses the units of a module (Specifying Systems, section 17.5). Expressions and definitions are left to the
 * expression parser.
 *
 * One mistake should cost one unit, and not the rest of the file. After an error, the parser skips to the next line
 * that starts like a unit and is indented no further than the faulty one.
 *
 * Proofs are skipped in the same way, without an error. Only the statement of a named theorem is kept.
 */
import type { Diagnostic } from '../diagnostics/index.ts';
import type { Span } from '../source/index.ts';
import type { Algorithm } from './algorithms.ts';
import { SyntaxFailure } from './cursor.ts';
import { startsDefinition } from './definition-heads.ts';
import { ExpressionParser } from './expression-parser.ts';
import type { Expression, Name, OperatorParameter } from './expressions.ts';
import { tokenSpan } from './lexer.ts';
import type { Token, TokenText } from './lexer.ts';
import type { Module, Unit } from './modules.ts';
import { parseTheoremStatement } from './theorems.ts';
import * as t from './tokens.ts';

/** The tokens that start a unit when they come first on a line. */
const unitWords = new Set([
  t.Constant,
  t.VariableWord,
  t.Assume,
  t.Theorem,
  t.UseOrHide,
  t.Local,
  t.InstanceWord,
  t.Recursive,
  t.Extends,
]);

/** A module's algorithm, with the offset that orders it among the units. */
export interface PlacedAlgorithm {
  readonly algorithm: Algorithm;
  readonly start: number;
}

/** A parsed module without its translation spans. `closed` is true if its `====` was found. */
export type ModuleWithoutRegions = Omit<Module, 'translation' | 'pluscalTranslation'> & {
  readonly closed: boolean;
};

export class ModuleParser {
  private readonly text: TokenText;
  private readonly parser: ExpressionParser;
  private readonly diagnostics: Diagnostic[];
  /** Undefined once it has been placed among the units. */
  private algorithm: PlacedAlgorithm | undefined;

  constructor(text: TokenText, diagnostics: Diagnostic[], algorithm: PlacedAlgorithm | undefined) {
    this.text = text;
    this.diagnostics = diagnostics;
    this.parser = new ExpressionParser(text, diagnostics);
    this.algorithm = algorithm;
  }

  /** The spans that failed to parse. */
  get broken(): readonly Span[] {
    return this.parser.broken;
  }

  /** Parses the module whose `----` is at the current position. */
  module(): ModuleWithoutRegions {
    const start = this.parser.startOffset;
    let name: Name = { kind: 'name', text: '', span: tokenSpan(this.text.source, this.parser.peek()) };
    const units: Unit[] = [];
    const extended: Name[] = [];
    this.recovering(() => {
      this.parser.expect(t.Dashes);
      this.parser.expect(t.ModuleWord);
      name = this.parser.name('the name of the module');
      this.parser.expect(t.Dashes);
    });
    this.recovering(() => {
      if (this.parser.accept(t.Extends))
        this.list('the name of a module', extended, (what) => this.parser.name(what));
    });
    while (!this.atEnd()) {
      this.placeAlgorithm(units, this.parser.startOffset);
      this.recovering(() => this.unit(units));
    }
    this.placeAlgorithm(units, this.parser.at(t.ModuleEnd) ? this.parser.startOffset : Infinity);
    const closed = this.parser.accept(t.ModuleEnd) !== undefined;
    // A comment that is never closed has swallowed the end, and has been reported.
    if (!closed && this.text.comments.every((comment) => comment.closed)) {
      this.diagnostics.push(this.parser.unexpected('Expected `====` at the end of the module'));
    }
    return { kind: 'module', name, extends: extended, units, closed, span: this.parser.spanFrom(start) };
  }

  /** Units without a module around them, to the end of the text. */
  units(): readonly Unit[] {
    const units: Unit[] = [];
    while (!this.atEnd()) this.recovering(() => this.unit(units));
    if (this.parser.at(t.ModuleEnd))
      this.diagnostics.push(this.parser.unexpected('There is no module to end here.'));
    return units;
  }

  private atEnd(): boolean {
    return this.parser.at(t.ModuleEnd) || this.text.tokens[this.parser.position] === undefined;
  }

  /** Adds the algorithm to the units, if it belongs before this offset. */
  private placeAlgorithm(units: Unit[], offset: number): void {
    if (this.algorithm === undefined || this.algorithm.start >= offset) return;
    const { algorithm } = this.algorithm;
    this.algorithm = undefined;
    units.push({ kind: 'algorithmUnit', algorithm, span: algorithm.span });
  }

  /** Adds the entries of a list to `list`, so that those before a mistake are kept. */
  private list<T>(purpose: string, list: T[], entry: (purpose: string) => T): void {
    do {
      if (startsDefinition(this.text, this.parser.position)) this.parser.fail(`Expected ${purpose}`);
      list.push(entry(purpose));
    } while (this.parser.accept(t.Comma));
  }

  private unit(units: Unit[]): void {
    const { parser } = this;
    const first = parser.peek();
    const start = first.startOffset;
    switch (first.tokenType) {
      case t.Dashes:
        if (parser.at(t.ModuleWord, 1)) this.nestedModule(units);
        else parser.advance();
        return;
      case t.Constant: {
        parser.advance();
        const constants: OperatorParameter[] = [];
        this.recovering(() => this.list('a name', constants, () => parser.parameter()), first);
        units.push({ kind: 'constants', constants, span: parser.spanFrom(start) });
        return;
      }
      case t.VariableWord: {
        parser.advance();
        const names: Name[] = [];
        this.recovering(() => this.list('the name of a variable', names, (what) => parser.name(what)), first);
        units.push({ kind: 'variables', names, span: parser.spanFrom(start) });
        return;
      }
      case t.Assume:
        parser.advance();
        units.push(this.assumption(start));
        return;
      case t.Theorem:
      case t.UseOrHide:
        this.skipProof(units, first);
        return;
      case t.InstanceWord:
        units.push(parser.read(parser.instance(false, start)));
        return;
      case t.Local:
        parser.advance();
        if (parser.at(t.InstanceWord)) units.push(parser.read(parser.instance(true, start)));
        else units.push(this.definition(true, first));
        return;
      default:
        if (!parser.atDefinition()) parser.fail('Expected a definition or a declaration');
        units.push(this.definition(false, first));
    }
  }

  private nestedModule(units: Unit[]): void {
    const { closed, ...inner } = this.module();
    if (!closed) this.parser.position = this.text.tokens.length;
    const module: Module = { ...inner, translation: undefined, pluscalTranslation: undefined };
    units.push({ kind: 'nestedModule', module, span: module.span });
  }

  private assumption(start: number): Unit {
    const { parser } = this;
    let name: Name | undefined;
    if (parser.atName() && parser.at(t.DefinedAs, 1)) {
      name = parser.name();
      parser.advance();
    }
    const body = parser.read(parser.expression());
    return { kind: 'assume', name, body, span: parser.spanFrom(start) };
  }

  private definition(local: boolean, first: Token): Unit {
    const { parser } = this;
    return parser.read(
      parser.definition(local, first.startOffset, (failure, bodyStart): Expression => {
        this.reportFailure(failure);
        const failedAt = parser.startOffset;
        this.skipUnit(first);
        parser.broken.push(parser.spanFrom(failedAt));
        return { kind: 'error', span: parser.spanFrom(bodyStart) };
      }),
    );
  }

  /** Skips a theorem and its proof, up to the next token that can only start a unit. */
  private skipProof(units: Unit[], first: Token): void {
    const { parser } = this;
    parser.advance();
    const hasName = first.tokenType === t.Theorem && parser.atName() && parser.at(t.DefinedAs, 1);
    const name = hasName ? parser.name() : undefined;
    const start = parser.position + 1;
    this.skipUnit(first);
    const theorem =
      name === undefined
        ? undefined
        : { name, body: parseTheoremStatement(this.text, start, parser.position) };
    units.push({ kind: 'skipped', theorem, span: parser.spanFrom(first.startOffset) });
  }

  /**
   * Skips to the next unit: a separator line, or a line that starts like a unit and is indented no further than this
   * one.
   */
  private skipUnit(first: Token): void {
    for (; this.parser.position < this.text.tokens.length; this.parser.position += 1) {
      const token = this.text.tokens[this.parser.position];
      if (token === undefined || token === first || !token.firstOnLine) continue;
      if (token.tokenType === t.Dashes || token.tokenType === t.ModuleEnd) return;
      if (token.column > first.column) continue;
      if (unitWords.has(token.tokenType) || startsDefinition(this.text, token.index)) return;
    }
  }

  /** Runs a parsing step. On failure it reports the error and skips to the next unit. */
  private recovering(step: () => void, first = this.parser.peek()): void {
    try {
      step();
    } catch (failure) {
      this.reportFailure(failure);
      this.parser.resetNesting();
      if (this.parser.position === first.index) this.parser.position += 1;
      this.skipUnit(first);
      this.parser.broken.push(this.parser.spanFrom(first.startOffset));
    }
  }

  private reportFailure(failure: unknown): void {
    if (!(failure instanceof SyntaxFailure)) throw failure;
    this.diagnostics.push(failure.diagnostic);
  }
}
