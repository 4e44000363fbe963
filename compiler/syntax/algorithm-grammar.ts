/**
 * The grammar of a whole algorithm, in PlusCal (its manual, appendix A) and in Modular PlusCal. grammar-base.ts
 * explains chevrotain's conventions.
 *
 * An algorithm is a list of *sections*: variables, `define`, macros, procedures, archetypes, mapping macros, processes
 * and the main body. These are not the critical sections of later phases. Here a section is also the largest unit of recovery. After an error that no inner rule handles, parsing
 * resumes at the next line that begins one.
 *
 * The grammar is more lenient than pcal.trans. It takes the sections in any order, for example. In plain PlusCal each
 * such liberty gets the warning MP908, because the file would not translate.
 */
import { errorAt, hasErrors } from '../diagnostics/index.ts';
import type { Diagnostic } from '../diagnostics/index.ts';
import type { Span } from '../source/index.ts';
import type {
  Algorithm,
  ArchetypeDefinition,
  FairnessKind,
  InstanceDeclaration,
  MacroDefinition,
  MappingClause,
  MappingMacroDefinition,
  Parameter,
  ProcedureDefinition,
  ProcessDefinition,
  Statement,
  StateVariable,
} from './algorithms.ts';
import type { IToken, TokenType } from './chevrotain.ts';
import type { Definition, Expression, Name } from './expressions.ts';
import type { Token, TokenText } from './lexer.ts';
import type { AlgorithmStart } from './locate.ts';
import { SectionOrder } from './section-order.ts';
import { StatementGrammar } from './statement-grammar.ts';
import * as t from './tokens.ts';

const doNothing = (): void => undefined;

/** An algorithm under construction. */
interface Sections {
  readonly variables: StateVariable[];
  readonly define: Definition[];
  readonly macros: MacroDefinition[];
  readonly procedures: ProcedureDefinition[];
  readonly mappingMacros: MappingMacroDefinition[];
  readonly archetypes: ArchetypeDefinition[];
  readonly processes: ProcessDefinition[];
  readonly instances: InstanceDeclaration[];
  body: readonly Statement[] | undefined;
  hasFairBody: boolean;
}

/** `(P \in S)` or `(P = e)` */
interface ProcessHead {
  readonly name: Name;
  readonly relation: '=' | '\\in';
  readonly id: Expression;
}

/** One instance can parse any number of algorithms, one at a time. */
export class AlgorithmGrammar extends StatementGrammar {
  constructor(validate = false) {
    super(validate);
    this.performSelfAnalysis();
  }

  /** Parses an algorithm, starting after the keyword `algorithm` or `mpcal`. */
  parseAlgorithm(text: TokenText, start: AlgorithmStart, options: readonly string[]): Algorithm {
    this.begin(text, true);
    const types = text.tokens.map(({ tokenType }) => tokenType);
    const count = (type: TokenType): number => {
      let found = 0;
      for (let at = types.indexOf(type); at >= 0; at = types.indexOf(type, at + 1)) found += 1;
      return found;
    };
    const hasBeginOrEnd = count(t.BeginWord) + count(t.EndWord) > 0;
    this.lacksOpeningBrace = count(t.RightBrace) > count(t.LeftBrace);
    // The `{` after the name may be the very mistake, so P syntax also needs a `begin` or an `end`.
    this.isCSyntax = this.at(t.LeftBrace, 1) || start.dialect === 'mpcal' || !hasBeginOrEnd;
    this.isPlainPlusCal = start.dialect === 'pluscal';
    return this.algorithm(start, options);
  }

  /** The diagnostics of the last parse, and the end offset of its last token. */
  get result(): {
    readonly diagnostics: readonly Diagnostic[];
    readonly broken: readonly Span[];
    readonly end: number;
  } {
    const end = this.ahead(-1).endOffset;
    return {
      diagnostics: [...this.diagnostics, ...this.fairMarks.warnings(end)],
      broken: this.expressions.broken,
      end,
    };
  }

  private readonly algorithm = this.RULE(
    'algorithm',
    (start: AlgorithmStart, options: readonly string[]): Algorithm => {
      const sections = emptySections();
      let name: Name | undefined;
      const all = (): void => {
        name = this.SUBRULE(this.identifier);
        const needsBrace = this.isCSyntax && this.isPlainPlusCal;
        if (!needsBrace || !this.reportIfMissing(t.LeftBrace)) this.OPTION(() => this.CONSUME(t.LeftBrace));
        this.SUBRULE(this.sections, { ARGS: [sections, options] });
        if (this.RECORDING_PHASE || !this.at(t.EOF) || !this.hasErrorInSection)
          this.SUBRULE(this.algorithmEnd);
      };
      if (this.RECORDING_PHASE) all();
      else this.tryRule(all, doNothing, doNothing);
      return this.ACTION(() => {
        this.reportBodyBesideProcesses(sections);
        const hasNoErrors = !hasErrors(this.diagnostics);
        if (
          hasNoErrors &&
          name !== undefined &&
          sections.body === undefined &&
          sections.processes.length === 0
        )
          this.warnOfTranslator(
            name.span,
            'pcal.trans requires an algorithm to have a body or a process.',
            'Add a body or a process.',
          );
        const span = { source: this.text.source, start: start.start, end: this.ahead(-1).endOffset };
        const missing: Name = { kind: 'name', text: '', span: start.head };
        const { dialect } = start;
        const { hasFairBody, ...rest } = sections;
        const fair = start.fair || hasFairBody;
        const syntax = this.isCSyntax ? 'c' : 'p';
        return {
          kind: 'algorithm',
          dialect,
          syntax,
          fair,
          options,
          name: name ?? missing,
          ...rest,
          span,
        };
      });
    },
  );

  private readonly algorithmEnd = this.RULE('algorithmEnd', () =>
    this.OR([
      { ALT: () => this.CONSUME(t.RightBrace) },
      {
        ALT: () => {
          this.CONSUME(t.EndWord);
          this.CONSUME(t.AlgorithmWord);
          this.OPTION(() => this.CONSUME(t.Semicolon));
        },
      },
    ]),
  );

  private readonly sections = this.RULE('sections', (into: Sections, options: readonly string[]): void => {
    if (this.RECORDING_PHASE) {
      this.MANY(() => this.SUBRULE(this.section, { ARGS: [into] }));
      return;
    }
    const order = new SectionOrder();
    while (!this.atAlgorithmEnd()) {
      this.sectionStart = this.ahead().startOffset;
      this.openBraces = 2;
      const problem = order.problemWith(this.ahead());
      if (problem !== undefined) this.warnOfTranslator(this.ahead(), problem.message, problem.hint);
      this.tryRule(
        () => {
          this.fairBody(into, options);
          this.SUBRULE1(this.section, { ARGS: [into] });
        },
        (first) => this.skipSection(first),
        doNothing,
      );
    }
  });

  /** After a syntax error, a closer that further sections follow is stray. */
  private atAlgorithmEnd(): boolean {
    if (!this.at(t.RightBrace) && !this.at(t.EndWord)) return this.at(t.EOF);
    if (this.at(t.AlgorithmWord, 1) || !this.hasErrorInSection) return true;
    return !this.hasSectionAhead();
  }

  private hasSectionAhead(): boolean {
    for (let distance = 0; !this.at(t.EOF, distance); distance += 1) {
      const token = this.ahead(distance);
      if (token.firstOnLine && this.atSection(distance)) return true;
    }
    return false;
  }

  /** Moves to the next section. The locals and the body of the faulty section are skipped with it. */
  private skipSection(first: Token): void {
    if (this.position === first.index) this.SKIP_TOKEN();
    for (; !this.at(t.EOF); this.SKIP_TOKEN())
      if (this.atSection() && this.ahead().firstOnLine && !this.atLocals()) return;
  }

  /** True at a `begin`, or at a `variables` that a body follows. Neither starts a section after an error. */
  private atLocals(): boolean {
    if (!this.at(t.VariablesWord)) return this.at(t.BeginWord);
    let distance = 1;
    for (; !this.at(t.EOF, distance) && !this.atSection(distance); distance += 1)
      if (this.at(t.Colon, distance + 1) && this.at(t.LeftBrace, distance - 1)) return true;
    return this.at(t.BeginWord, distance);
  }

  /** Runs a rule for a part of a section. After a failure, the section resumes at a token that `isNext` accepts. */
  private recovering(rule: () => unknown, isNext: () => boolean): void {
    const skip = (): void => {
      while (!this.at(t.EOF) && !this.atSection() && !isNext()) this.SKIP_TOKEN();
    };
    if (this.RECORDING_PHASE) rule();
    else this.tryRule(rule, skip, doNothing, false);
  }

  private readonly section = this.RULE('section', (into: Sections): void => {
    this.OR([
      { ALT: () => addAll(into?.variables, this.SUBRULE(this.variables)) },
      { ALT: () => this.SUBRULE(this.define, { ARGS: [into] }) },
      { ALT: () => addAll(into?.macros, [this.SUBRULE(this.macro)]) },
      { ALT: () => addAll(into?.procedures, [this.SUBRULE(this.procedure)]) },
      { ALT: () => addAll(into?.archetypes, [this.SUBRULE(this.archetype)]) },
      { ALT: () => addAll(into?.mappingMacros, [this.SUBRULE(this.mappingMacro)]) },
      { ALT: () => this.SUBRULE(this.process, { ARGS: [into] }) },
      { ALT: () => this.SUBRULE(this.mainBody, { ARGS: [into] }) },
    ]);
    this.OPTION(() => this.CONSUME(t.Semicolon));
  });

  /** Skips the `fair` of `fair {`, which could start the body of a single-process algorithm in PlusCal 1.5. */
  private fairBody(into: Sections, options: readonly string[]): void {
    const length = this.at(t.Plus, 1) ? 2 : 1;
    if (!this.at(t.FairWord) || this.at(t.ProcessWord, length)) return;
    into.hasFairBody = true;
    if (!options.includes('version 1.5'))
      this.warnOfTranslator(
        this.ahead(),
        'pcal.trans accepts `fair` before a body only with the option `version 1.5`.',
        'Write `--fair algorithm` instead.',
      );
    for (let count = 0; count < length; count += 1) this.SKIP_TOKEN();
  }

  private readonly mainBody = this.RULE('mainBody', (into: Sections): void => {
    const first = this.LA(1);
    const body = this.SUBRULE(this.body);
    if (this.RECORDING_PHASE) return;
    if (into.body !== undefined)
      this.diagnostics.push(errorAt('MP103', this.name(first).span, 'An algorithm can have only one body.'));
    into.body = body;
  });

  /** An algorithm cannot have both a body and processes. */
  private reportBodyBesideProcesses({ body, processes, instances }: Sections): void {
    const [process] = [...processes, ...instances];
    if (body === undefined || process === undefined) return;
    const related = body.slice(0, 1).map(({ span }) => ({ span, message: 'the body begins here' }));
    const message = 'An algorithm cannot have both a body and processes.';
    this.diagnostics.push(errorAt('MP103', process.name.span, message, { related }));
  }

  /** `variables x = 1, y \in S; z;` */
  private readonly variables = this.RULE('variables', (): StateVariable[] => {
    const list: StateVariable[] = [];
    this.CONSUME(t.VariablesWord);
    this.MANY({
      GATE: () => !this.atSection() && !this.atLabel(),
      DEF: () => {
        const variable = this.SUBRULE(this.stateVariable);
        list.push(variable);
        // To pcal.trans, `{` and `macro` continue an expression.
        const continuesExpression =
          variable.initial !== undefined && (this.at(t.LeftBrace) || this.at(t.MacroWord));
        const isJoined = continuesExpression || (this.at(t.Identifier) && !this.atLabel());
        if (!this.RECORDING_PHASE && isJoined) this.warnOfMissingSemicolon('variable');
        this.OPTION(() =>
          this.OR([{ ALT: () => this.CONSUME(t.Semicolon) }, { ALT: () => this.CONSUME(t.Comma) }]),
        );
      },
    });
    if (!this.RECORDING_PHASE) this.checkSeparators();
    return list;
  });

  /** Warns of a second separator after the last variable, as in `x = 1;;`. */
  private checkSeparators(): void {
    const last = this.ahead(-1);
    if (this.at(t.Semicolon))
      this.warnOfTranslator(
        this.ahead(),
        `pcal.trans expects another variable after \`${last.image}\`.`,
        'End the declarations with a single semicolon.',
      );
  }

  private readonly stateVariable = this.RULE('stateVariable', (): StateVariable => {
    const first = this.LA(1);
    const name = this.SUBRULE(this.identifier);
    const initial = this.SUBRULE(this.initialValue);
    return { kind: 'stateVariable', name, initial, span: this.spanFrom(first) };
  });

  private readonly initialValue = this.RULE('initialValue', (): StateVariable['initial'] =>
    this.OPTION(() => {
      const relation = this.SUBRULE(this.relation);
      const value = this.SUBRULE(this.expression);
      return { relation, value };
    }),
  );

  /** `define { ... }` or `define ... end define` */
  private readonly define = this.RULE('define', (into: Sections): void => {
    this.CONSUME(t.DefineWord);
    this.OPTION(() => this.CONSUME(t.LeftBrace));
    this.MANY({
      GATE: () => !this.at(t.RightBrace) && !this.at(t.EndWord),
      DEF: () => {
        const first = this.LA(1) as Token;
        const local = this.OPTION2(() => this.CONSUME(t.Local)) !== undefined;
        const definition = this.SUBRULE(this.definition, { ARGS: [local, first] });
        into?.define.push(definition);
      },
    });
    this.OR([
      { ALT: () => this.CONSUME(t.RightBrace) },
      {
        ALT: () => {
          this.CONSUME(t.EndWord);
          this.CONSUME2(t.DefineWord);
        },
      },
    ]);
  });

  private readonly macro = this.RULE('macro', (): MacroDefinition => {
    const first = this.CONSUME(t.MacroWord);
    const name = this.SUBRULE(this.identifier);
    const params = this.SUBRULE(this.parameters);
    const body = this.SUBRULE(this.body);
    this.SUBRULE(this.bodyEnd, { ARGS: [t.MacroWord] });
    this.checkInitials(params, 'a macro parameter', () => false);
    return { kind: 'macro', name, params, body, span: this.spanFrom(first) };
  });

  /** `end macro`, `end procedure` or `end process`, in P syntax. */
  private readonly bodyEnd = this.RULE('bodyEnd', (word: typeof t.MacroWord): void => {
    this.OPTION({
      GATE: () => !this.isCSyntax,
      DEF: () => {
        this.CONSUME(t.EndWord);
        if (this.RECORDING_PHASE) this.CONSUME(t.MacroWord);
        else this.CONSUME1(word);
      },
    });
  });

  private readonly procedure = this.RULE('procedure', (): ProcedureDefinition => {
    const first = this.CONSUME(t.ProcedureWord);
    const name = this.SUBRULE(this.identifier);
    const params = this.SUBRULE(this.parameters);
    const variables = this.SUBRULE(this.localVariables);
    const body = this.SUBRULE(this.body);
    this.SUBRULE(this.bodyEnd, { ARGS: [t.ProcedureWord] });
    this.checkInitials(
      [...arrayOrEmpty(params), ...arrayOrEmpty(variables)],
      'a parameter or variable of a procedure',
      (relation) => relation === '=',
    );
    return { kind: 'procedure', name, params, variables, body, span: this.spanFrom(first) };
  });

  /** Reports initialisers that pcal.trans cannot parse. */
  private checkInitials(
    declared: readonly (Parameter | StateVariable)[],
    what: string,
    isAccepted: (relation: '=' | '\\in') => boolean,
  ): void {
    if (this.RECORDING_PHASE) return;
    for (const { initial, span } of declared)
      if (initial !== undefined && !isAccepted(initial.relation))
        this.warnOfTranslator(
          span,
          `pcal.trans does not accept \`${initial.relation}\` after ${what}.`,
          'Assign the value in the body.',
        );
  }

  private readonly archetype = this.RULE('archetype', (): ArchetypeDefinition => {
    const first = this.CONSUME(t.ArchetypeWord);
    const name = this.SUBRULE(this.identifier);
    const params = this.SUBRULE(this.parameters);
    const variables = this.SUBRULE(this.localVariables);
    const body = this.SUBRULE(this.body);
    return { kind: 'archetype', name, params, variables, body, span: this.spanFrom(first) };
  });

  private readonly localVariables = this.RULE('localVariables', (): readonly StateVariable[] => {
    const list: StateVariable[] = [];
    this.MANY(() => {
      if (list.length > 0)
        this.warnOfTranslator(
          this.ahead(),
          'pcal.trans requires the variables to be in one section.',
          'Merge the two sections.',
        );
      list.push(...arrayOrEmpty(this.SUBRULE(this.variables)));
    });
    return list;
  });

  /** `(a, ref b[_], c = 1)` */
  private readonly parameters = this.RULE('parameters', (): Parameter[] => {
    const params: Parameter[] = [];
    const list = (): void => {
      this.CONSUME(t.LeftParenthesis);
      this.MANY_SEP({ SEP: t.Comma, DEF: () => params.push(this.SUBRULE(this.parameter)) });
      this.CONSUME(t.RightParenthesis);
    };
    this.recovering(list, () => this.at(t.LeftBrace) || this.atLabel());
    return params;
  });

  private readonly parameter = this.RULE('parameter', (): Parameter => {
    const first = this.LA(1);
    const ref = this.OPTION(() => this.CONSUME(t.RefWord)) !== undefined;
    const name = this.SUBRULE(this.identifier);
    const arity = this.SUBRULE(this.mappingArity);
    const initial = this.SUBRULE(this.initialValue);
    return { kind: 'parameter', ref, name, arity, initial, span: this.spanFrom(first) };
  });

  /** `mapping macro M { read { ... } write { ... } }` */
  private readonly mappingMacro = this.RULE('mappingMacro', (): MappingMacroDefinition => {
    const first = this.CONSUME(t.MappingWord);
    this.CONSUME(t.MacroWord);
    const name = this.SUBRULE(this.identifier);
    this.CONSUME(t.LeftBrace);
    this.openBraces = 3;
    const readWord = this.CONSUME(t.ReadWord);
    const read = this.SUBRULE(this.block, { ARGS: [true] });
    const readSpan = this.spanFrom(readWord);
    const writeWord = this.CONSUME(t.WriteWord);
    const write = this.SUBRULE2(this.block, { ARGS: [true] });
    const writeSpan = this.spanFrom(writeWord);
    if (!this.reportIfCloserMissing(t.RightBrace)) this.CONSUME(t.RightBrace);
    return { kind: 'mappingMacro', name, read, readSpan, write, writeSpan, span: this.spanFrom(first) };
  });

  /** `fair+ process (P \in S)` with a body, or `== instance A(...)`. */
  private readonly process = this.RULE('process', (into: Sections): void => {
    const first = this.LA(1);
    const fairness = this.SUBRULE(this.fairness);
    this.CONSUME(t.ProcessWord);
    const head = this.SUBRULE(this.processHead);
    this.OR([
      {
        ALT: () => {
          const instance = this.SUBRULE(this.instance, { ARGS: [first, fairness, head] });
          into?.instances.push(instance);
        },
      },
      {
        ALT: () => {
          const variables = this.SUBRULE(this.localVariables);
          const body = this.SUBRULE(this.body);
          this.SUBRULE(this.bodyEnd, { ARGS: [t.ProcessWord] });
          into?.processes.push({
            kind: 'process',
            fairness,
            ...head,
            variables,
            body,
            span: this.spanFrom(first),
          });
        },
      },
    ]);
  });

  private readonly fairness = this.RULE('fairness', (): FairnessKind => {
    let fairness: FairnessKind = 'unfair';
    this.OPTION(() => {
      this.CONSUME(t.FairWord);
      fairness = this.OPTION2(() => this.CONSUME(t.Plus)) === undefined ? 'weak' : 'strong';
    });
    return fairness;
  });

  private readonly processHead = this.RULE('processHead', (): ProcessHead => {
    const bracket = this.OPTION(() => this.CONSUME(t.LeftParenthesis));
    const name = this.SUBRULE(this.identifier);
    const relation = this.SUBRULE(this.relation);
    const id = this.SUBRULE(this.expression);
    if (bracket !== undefined && !this.reportIfMissing(t.RightParenthesis, bracket))
      this.CONSUME(t.RightParenthesis);
    this.checkParentheses('process', bracket, [name, id]);
    return { name, relation, id };
  });

  private readonly instance = this.RULE(
    'instance',
    (first: IToken, fairness: FairnessKind, head: ProcessHead): InstanceDeclaration => {
      this.CONSUME(t.DefinedAs);
      this.CONSUME(t.InstanceOfWord);
      const archetype = this.SUBRULE(this.identifier);
      const args = this.SUBRULE(this.callArguments);
      const mappings: MappingClause[] = [];
      this.MANY({
        GATE: () => !this.at(t.MacroWord, 1),
        DEF: () =>
          this.recovering(
            () => mappings.push(this.SUBRULE(this.mappingClause)),
            () => this.at(t.MappingWord) || this.at(t.Semicolon) || this.at(t.RightBrace),
          ),
      });
      return {
        kind: 'archetypeInstance',
        fairness,
        ...head,
        archetype,
        args,
        mappings,
        span: this.spanFrom(first),
      };
    },
  );

  /** `mapping x[_] via M` or `mapping @2[_] via M` */
  private readonly mappingClause = this.RULE('mappingClause', (): MappingClause => {
    const first = this.CONSUME(t.MappingWord);
    const target = this.OR([
      { ALT: (): MappingClause['target'] => ({ kind: 'byName', name: this.SUBRULE(this.identifier) }) },
      {
        ALT: (): MappingClause['target'] => {
          const sign = this.CONSUME(t.AtSign);
          const position = this.CONSUME(t.WholeNumber);
          return { kind: 'byPosition', position: Number(position.image), span: this.spanFrom(sign) };
        },
      },
    ]);
    const arity = this.SUBRULE(this.mappingArity);
    this.CONSUME(t.ViaWord);
    const macro = this.SUBRULE2(this.identifier);
    return { kind: 'mappingClause', target, arity, macro, span: this.spanFrom(first) };
  });
}

/**
 * Appends a rule's results. While chevrotain records the grammar there is no list, and `list?.push(rule())` would skip
 * the rule. As an argument of this function, the rule always runs.
 */
function addAll<T>(list: T[] | undefined, items: readonly T[]): void {
  list?.push(...arrayOrEmpty(items));
}

/** A rule's results, or an empty list while chevrotain records the grammar. */
function arrayOrEmpty<T>(items: readonly T[]): readonly T[] {
  return Array.isArray(items) ? items : [];
}

function emptySections(): Sections {
  return {
    variables: [],
    define: [],
    macros: [],
    procedures: [],
    mappingMacros: [],
    archetypes: [],
    processes: [],
    instances: [],
    body: undefined,
    hasFairBody: false,
  };
}
