import { getHeapStatistics } from 'node:v8';
import { processSurroundings } from '../../checker/parallel/process-surroundings.ts';
import {
  check,
  checkDefinitions,
  compileExpression,
  definedNames,
  parseUnits,
  renderBriefly,
  Source,
} from '../../compiler/internals.ts';
import type {
  Diagnostic,
  ExpressionScope,
  GivenConstants,
  ScopedExpression,
  Span,
} from '../../compiler/internals.ts';
import * as runtime from '../../runtime/tla/index.ts';
import type { Site, TlaEvaluationError, Value } from '../../runtime/tla/index.ts';
import { findModules, pathOf, readSource } from '../inputs.ts';
import type { Terminal } from '../terminal.ts';

/** The scope in which expressions are evaluated. */
export interface SessionOptions {
  /** The spec file, as the user named it. */
  readonly spec: string | undefined;
  readonly extends: readonly string[];
  readonly modulePath: readonly string[];
  /** The constants and definitions that a configuration sets. */
  readonly constants: GivenConstants<Value>;
}

export type EvaluationResult =
  | { readonly kind: 'value'; readonly value: Value }
  | { readonly kind: 'problems'; readonly diagnostics: readonly Diagnostic[] }
  | { readonly kind: 'failed'; readonly failure: Failure };

/** An evaluation error. */
export interface Failure {
  /** The runtime's stable error code. */
  readonly code: string;
  readonly message: string;
  /** The failing expression, if known. */
  readonly span: Span | undefined;
}

/** The result of adding a definition. */
export type Defined =
  | { readonly kind: 'defined'; readonly names: readonly string[] }
  | { readonly kind: 'problems'; readonly diagnostics: readonly Diagnostic[] };

/** A text with definitions, and the names they define. */
interface Definitions {
  readonly source: Source;
  readonly names: readonly string[];
}

/** Evaluates expressions in the scope of a spec and of the definitions added so far. */
export class ExpressionSession {
  private readonly options: SessionOptions;
  private readonly terminal: Terminal;
  private readonly spec: Source | undefined;
  /** All sources that an error can point to, keyed by the file name in the runtime's sites. */
  private readonly sources = new Map<string, Source>();
  private readonly shownWarnings = new Set<string>();
  private definitions: readonly Definitions[] = [];
  private readonly findModule: (name: string) => Source | undefined;

  /** Reads the spec. Throws InputProblem if it cannot. */
  constructor(options: SessionOptions, terminal: Terminal) {
    this.options = options;
    this.terminal = terminal;
    runtime.setSurroundings(processSurroundings());
    runtime.setHeapLimit(getHeapStatistics().heap_size_limit);
    const specPath = options.spec === undefined ? undefined : pathOf(options.spec, terminal);
    const find = findModules(specPath, options.modulePath, terminal);
    this.findModule = (name) => {
      const source = find(name);
      return source && this.remember(source);
    };
    this.spec = specPath === undefined ? undefined : this.remember(readSource(specPath, terminal));
  }

  /** Returns the spec's errors. Any error prevents evaluation. */
  problemsOfSpec(): readonly Diagnostic[] {
    if (this.spec === undefined) return [];
    const { diagnostics } = check(this.spec, { findModule: this.findModule });
    return diagnostics.filter(({ severity }) => severity === 'error');
  }

  /** Registers a text for evaluation. Messages refer to it by `name`. */
  source(name: string, text: string): Source {
    return this.remember(new Source(name, text));
  }

  evaluate(source: Source): EvaluationResult {
    const compiled = compileExpression(source, this.scope(this.definitions));
    if (compiled.value === undefined) return { kind: 'problems', diagnostics: compiled.diagnostics };
    this.warnOnce(compiled.diagnostics);
    const missing = this.constantsWithoutValue(compiled.value);
    if (missing.length > 0) {
      const [what, has] = missing.length === 1 ? ['constant', 'has'] : ['constants', 'have'];
      const message = `the ${what} ${missing.join(', ')} ${has} no value: pass a configuration with -c`;
      return { kind: 'failed', failure: { code: 'constant-without-value', message, span: undefined } };
    }
    return this.attempt(compiled.value);
  }

  /**
   * Adds definitions and returns their names. A redefinition moves to the end, so that it can use all other
   * definitions. If others depend on it, it keeps the position of the definition it replaces.
   */
  define(source: Source): Defined {
    const names = parseUnits(source).value.flatMap((unit) => definedNames(unit) ?? []);
    const isReplaced = (other: Definitions): boolean => other.names.some((name) => names.includes(name));
    const entry = { source, names };
    const place = this.definitions.findIndex(isReplaced);
    const before = this.definitions.slice(0, Math.max(place, 0)).filter((other) => !isReplaced(other));
    const after = this.definitions.slice(Math.max(place, 0)).filter((other) => !isReplaced(other));
    const candidates = [
      [...before, ...after, entry],
      [...before, entry, ...after],
    ];
    const found = candidates.map((definitions) => ({ definitions, problems: this.problemsOf(definitions) }));
    const sound = found.find(({ problems }) => problems.length === 0);
    if (sound === undefined) {
      // Prefer errors in the text itself to errors caused by its position.
      const own = found.map(({ problems }) => problems.filter(({ span }) => span.source === source));
      const diagnostics = own.find((problems) => problems.length > 0) ?? found[1]?.problems ?? [];
      return { kind: 'problems', diagnostics };
    }
    this.definitions = sound.definitions;
    return { kind: 'defined', names };
  }

  /** Texts of the definitions so far. */
  get definitionTexts(): readonly string[] {
    return this.definitions.map(({ source }) => source.text.trim());
  }

  private problemsOf(definitions: readonly Definitions[]): readonly Diagnostic[] {
    const last = definitions.at(-1);
    if (last === undefined) return [];
    const scope = this.scope(definitions.slice(0, -1));
    return checkDefinitions(last.source, scope).diagnostics;
  }

  /** The configuration is bound for every expression, so a REPL would otherwise repeat its warnings. */
  private warnOnce(warnings: readonly Diagnostic[]): void {
    for (const warning of warnings) {
      const text = renderBriefly([warning], { color: this.terminal.color });
      if (!this.shownWarnings.has(text)) this.terminal.error(text);
      this.shownWarnings.add(text);
    }
  }

  private scope(definitions: readonly Definitions[]): ExpressionScope<Value> {
    return {
      ...(this.spec === undefined ? {} : { spec: this.spec }),
      extends: this.options.extends,
      definitions: definitions.map(({ source }) => source),
      findModule: this.findModule,
      constants: this.options.constants,
      defaultInitValue: runtime.defaultInitValue,
    };
  }

  private constantsWithoutValue({
    constants,
    constantOperators,
    values,
  }: ScopedExpression<Value>): readonly string[] {
    return [...constants.filter(({ symbol }) => !values.has(symbol)), ...constantOperators].map(
      ({ name }) => name,
    );
  }

  private attempt(compiled: ScopedExpression<Value>): EvaluationResult {
    runtime.setOutputHook((line) => {
      this.terminal.out(`${line}\n`);
    });
    runtime.setWarningHook((message) => {
      this.terminal.error(`warning: ${message}\n`);
    });
    try {
      return { kind: 'value', value: this.run(compiled) };
    } catch (thrown) {
      const error = runtime.asEvaluationError(thrown);
      if (error instanceof runtime.TlaEvaluationError)
        return { kind: 'failed', failure: this.failure(error) };
      throw error;
    } finally {
      runtime.setOutputHook(undefined);
      runtime.setWarningHook(undefined);
    }
  }

  private run(compiled: ScopedExpression<Value>): Value {
    const iface = { constants: [] as Value[], constantOperators: [], memo: [] };
    for (const { symbol, place } of compiled.constants)
      iface.constants[place] = compiled.values.get(symbol) as Value;
    // The cast is safe, because the runtime and the compiler come from the same package.
    const evaluation = new Function('runtime', compiled.source) as (
      operators: typeof runtime,
    ) => (iface: object) => Value;
    const value = evaluation(runtime)(iface);
    // Force lazy values here, where failures are caught.
    runtime.toTlaString(value);
    return value;
  }

  private failure(error: TlaEvaluationError): Failure {
    const { code, message, site } = error;
    return {
      code,
      message: site === undefined ? message : message.slice(0, message.lastIndexOf('\n')),
      span: site === undefined ? undefined : this.spanOf(site),
    };
  }

  /**
   * Converts a runtime site to a span. A site's text has collapsed whitespace and may be truncated, so the end is only
   * accurate within one line.
   */
  private spanOf({ file, line, column, text }: Site): Span | undefined {
    const source = this.sources.get(file);
    const lineStart = source?.starts()[line - 1];
    if (source === undefined || lineStart === undefined) return undefined;
    const start = lineStart + column - 1;
    return { source, start, end: Math.min(start + text.length, source.text.length) };
  }

  private remember(source: Source): Source {
    this.sources.set(source.name.replace(/^.*[\\/]/, ''), source);
    return source;
  }
}
