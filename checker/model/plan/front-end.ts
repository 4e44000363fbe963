import type {
  BoundSpec as BoundSpecOf,
  ConstantSymbol,
  Diagnostic,
  FindModule,
  LoweredOperator,
  LoweredSpec,
  OperatorDefinition,
  PhaseResult,
  Source,
} from '../../../compiler/internals.ts';
import {
  bindConstants,
  checkWithUnits,
  errorAt,
  hasErrors,
  spanText,
  warningAt,
} from '../../../compiler/internals.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { defaultInitValue, toTlaString } from '../../../runtime/tla/index.ts';
import type { Config } from '../../config/index.ts';
import { clashesWithStrings, misspeltKeyword } from '../../config/index.ts';
import { writtenExpression } from './names.ts';

export type BoundSpec = BoundSpecOf<Value>;

export interface FrontEndOptions {
  readonly source: Source;
  readonly findModule: FindModule;
  readonly config: Pick<Config, 'source' | 'values' | 'replacements' | 'alias'>;
}

/** The compiler's front end for one spec and its constants. Each module is loaded once. */
export class FrontEnd {
  readonly source: Source;
  /** The spec that `bound` last lowered, before the configuration overrode any definition. */
  written: LoweredSpec | undefined = undefined;
  private readonly config: FrontEndOptions['config'];
  private readonly findModule: FindModule;

  constructor({ source, config, findModule }: FrontEndOptions) {
    this.source = source;
    this.config = config;
    const found = new Map<string, Source | undefined>();
    this.findModule = (name) => {
      if (!found.has(name)) found.set(name, findModule(name));
      return found.get(name);
    };
  }

  /** Parses an expression as a definition for `bound`. Only the front end parses, so that workers load no parser. */
  expression(source: Source): PhaseResult<OperatorDefinition | undefined> {
    const { expression, diagnostics } = writtenExpression(source, 0);
    return { value: expression?.unit, diagnostics };
  }

  /** Appends definitions to the spec, and binds its constants. */
  bound(units: readonly OperatorDefinition[]): PhaseResult<BoundSpec | undefined> {
    const { source, findModule } = this;
    const { value, diagnostics } = checkWithUnits(source, { findModule }, units);
    if (value !== undefined) return joined(diagnostics, this.withConstants(value.spec, value.added));
    // Report errors in the constants together with errors in the definitions.
    const alone = checkWithUnits(source, { findModule }, []).value;
    const constants = alone === undefined ? undefined : this.withConstants(alone.spec, []);
    const ofNames = withMisspeltStatements(diagnostics, this.config.source);
    return { value: undefined, diagnostics: [...ofNames, ...(constants?.diagnostics ?? [])] };
  }

  private withConstants(
    spec: LoweredSpec,
    added: readonly LoweredOperator[],
  ): PhaseResult<BoundSpec | undefined> {
    const { config } = this;
    this.written = spec;
    const bound = bindConstants(spec, added, config, {
      defaultInitValue,
      askFor: (missing) => (config.source === undefined ? hintWithoutFile(missing) : hintForFile(missing)),
      namedElsewhere: ['Spec', 'Init', 'Next', config.alias?.text ?? ''],
      // A file may serve several specs, but a command-line setting is meant for this one.
      isStrict: (span) => span.source !== config.source,
    });
    return joined([...typedValueWarnings(config.values), ...clashesWithStrings(spec, config.values)], bound);
  }
}

/** TLC gives `A_1` the type A, and fails if it is compared with `B_1` or 0. Here they are only unequal. */
function typedValueWarnings(values: Config['values']): readonly Diagnostic[] {
  for (const { value, span } of values) {
    const [typed] = /\b\w_\w+/.exec(toTlaString(value).replace(/"(?:[^"\\]|\\.)*"|\w+ \|->/g, '')) ?? [];
    if (typed === undefined) continue;
    const message = `${typed} is a typed model value in TLC, but its type is not checked here.`;
    return [warningAt('MP110', span, message, { hint: 'Remove the underscore, or use --engine tlc.' })];
  }
  return [];
}

function hintForFile(missing: readonly ConstantSymbol[]): string {
  const lines = missing.map(({ name, arity }) => (arity === 0 ? `${name} = ...` : `${name} <- ...`));
  return `Add CONSTANTS ${lines.join(' ')} to the configuration.`;
}

function hintWithoutFile(missing: readonly ConstantSymbol[]): string {
  const options = missing.map(({ name, arity, span }) => {
    if (arity > 0) return `--const '${name}<-Definition'`;
    const asSet = String.raw`(?:\\(?:in|notin|subseteq|cup|cap|X)|SUBSET|Cardinality\(|Seq\()\s*${name}\b(?!\s*[.[+*-])|\b${name}\s*(?:\\(?:cup|cap|X|subseteq)\b|\\ )|\[${name}\s*->`;
    return new RegExp(asSet).test(span?.source.text ?? '') ? `--const '${name}={a, b}'` : `--const ${name}=3`;
  });
  return `Pass ${options.join(' ')}, or run check --init-cfg to create a configuration file.`;
}

/**
 * An unknown name in a configuration may be a misspelt keyword: `INVARIENT Safe` below a PROPERTY parses as two more
 * properties. The rest of such a line is not reported as unknown too.
 */
function withMisspeltStatements(
  diagnostics: readonly Diagnostic[],
  config: Source | undefined,
): readonly Diagnostic[] {
  const statements = new Map<number, Diagnostic>();
  const lineOf = ({ span }: Diagnostic): number => span.source.positionAt(span.start).line;
  for (const diagnostic of diagnostics) {
    const { code, span } = diagnostic;
    if (code !== 'MP201' || span.source !== config || isSuggestion(diagnostic)) continue;
    const word = spanText(span);
    const meant = misspeltKeyword(word);
    if (meant === undefined || statements.has(lineOf(diagnostic))) continue;
    const message = `${word} is not a configuration keyword, and the spec does not define it.`;
    statements.set(
      lineOf(diagnostic),
      errorAt(code, span, message, { hint: `Did you mean ${meant}?`, fix: meant }),
    );
  }
  return diagnostics.flatMap((diagnostic) => {
    const { code, span } = diagnostic;
    if (span.source !== config) return [diagnostic];
    const statement = statements.get(lineOf(diagnostic));
    if (statement !== undefined && span.start >= statement.span.start)
      return span.start === statement.span.start ? [statement] : [];
    if (code !== 'MP201' || isSuggestion(diagnostic)) return [diagnostic];
    return [{ ...diagnostic, hint: `Define ${spanText(span)} in the spec, or remove it here.` }];
  });
}

/** True if the hint points to a definition in the spec. */
function isSuggestion({ hint }: Diagnostic): boolean {
  return /^(?:Did you mean|Move )/.test(hint ?? '');
}

function joined<T>(
  before: readonly Diagnostic[],
  result: PhaseResult<T | undefined>,
): PhaseResult<T | undefined> {
  const diagnostics = [...before, ...result.diagnostics];
  return { value: hasErrors(diagnostics) ? undefined : result.value, diagnostics };
}
