import type { Diagnostic, DiagnosticDetails, PhaseResult, Span } from '../../compiler/internals.ts';
import type { Source } from '../../compiler/internals.ts';
import { closest, errorAt, inSourceOrder, warningAt } from '../../compiler/internals.ts';
import type { Value } from '../../runtime/tla/index.ts';
import {
  TlaEvaluationError,
  interval,
  makeRecordFromObject,
  makeSet,
  makeTupleFrom,
  mergeFunctions,
  modelValue,
  singletonFunction,
} from '../../runtime/tla/index.ts';
import type { Config, ConfigName, ConfigReplacement, ConfigValue } from './config.ts';
import { nameHint, sequenceHint, truthHint } from './foreign.ts';
import type { ConfigToken } from './tokens.ts';
import { configTokens } from './tokens.ts';

/**
 * Parses a TLC configuration file. It recovers from errors, so it reports all of them and returns the statements that
 * parsed.
 */
export function parseConfig(source: Source): PhaseResult<Config> {
  const { tokens, diagnostics } = configTokens(source);
  const parser = new ConfigParser(tokens);
  const value = parser.config();
  return { value, diagnostics: inSourceOrder([...diagnostics, ...parser.diagnostics]) };
}

/** Reads one `N = 3` or `N <- M`, as on the command line. */
export function parseConstant(source: Source): PhaseResult<Pick<Config, 'values' | 'replacements'>> {
  const { tokens, diagnostics } = configTokens(source);
  const parser = new ConfigParser(tokens);
  const value = parser.constant();
  return { value, diagnostics: inSourceOrder([...diagnostics, ...parser.diagnostics]) };
}

export const keywords = [
  'CONSTANT', 'CONSTANTS', 'SPECIFICATION', 'INIT', 'NEXT', 'INVARIANT', 'INVARIANTS', 'PROPERTY', 'PROPERTIES', 'CONSTRAINT',
  'CONSTRAINTS', 'ACTION_CONSTRAINT', 'ACTION_CONSTRAINTS', 'SYMMETRY', 'VIEW', 'ALIAS', 'POSTCONDITION', 'POSTCONDITIONS',
  'CHECK_DEADLOCK', 'TYPE', 'TYPE_CONSTRAINT', '_POSSIBLE', '_POSSIBLES', '_PERIODIC', '_RL_REWARD',
] as const; // prettier-ignore
type Keyword = (typeof keywords)[number];

/** The keywords that may be suggested for a misspelt word. */
const offered = keywords.filter((keyword) => !keyword.startsWith('TYPE'));

/** TLC statements that do not affect the result of a check. */
const withoutEffect: ReadonlyMap<Keyword, string> = new Map([
  ['_PERIODIC', 'TLC evaluates it periodically during its search'],
  ['_RL_REWARD', 'TLC uses it to guide its simulation'],
]);

const takesOneName: ReadonlySet<Keyword> = new Set(['SPECIFICATION', 'INIT', 'NEXT', 'VIEW', 'ALIAS']);

/** Abandons a statement whose problem has been reported. */
class Abandoned extends Error {}

class ConfigParser {
  readonly diagnostics: Diagnostic[] = [];
  private readonly tokens: readonly ConfigToken[];
  private position = 0;

  private readonly values: ConfigValue[] = [];
  private readonly replacements: ConfigReplacement[] = [];
  private readonly names = new Map<Keyword, ConfigName[]>();
  private checkDeadlock: boolean | undefined;

  constructor(tokens: readonly ConfigToken[]) {
    this.tokens = tokens;
  }

  config(): Config {
    while (this.present.kind !== 'end')
      this.guarded(() => {
        this.statement();
      });
    return {
      source: this.tokens[0]?.span.source,
      values: this.values,
      replacements: this.replacements,
      specification: this.single('SPECIFICATION'),
      init: this.single('INIT'),
      next: this.single('NEXT'),
      invariants: this.all('INVARIANT', 'INVARIANTS'),
      properties: this.all('PROPERTY', 'PROPERTIES'),
      constraints: this.all('CONSTRAINT', 'CONSTRAINTS'),
      actionConstraints: this.all('ACTION_CONSTRAINT', 'ACTION_CONSTRAINTS'),
      symmetry: this.all('SYMMETRY'),
      view: this.single('VIEW'),
      alias: this.single('ALIAS'),
      postconditions: this.all('POSTCONDITION', 'POSTCONDITIONS'),
      possible: this.all('_POSSIBLE', '_POSSIBLES'),
      checkDeadlock: this.checkDeadlock,
    };
  }

  constant(): Pick<Config, 'values' | 'replacements'> {
    this.guarded(() => {
      this.assignment();
      if (this.present.kind !== 'end')
        this.fail(`Expected the end of the input, but found ${shown(this.present)}.`);
    });
    return { values: this.values, replacements: this.replacements };
  }

  // --- statements ---

  private statement(): void {
    const token = this.present;
    if (token.kind !== 'name' || !isKeyword(token.text)) {
      this.advance();
      this.report(
        token.span,
        `Expected a statement such as CONSTANTS or INVARIANT, but found ${shown(token)}.`,
        /^(?:=|<-|:=|==)$/.test(this.present.text)
          ? `Write CONSTANT before it: CONSTANT ${token.text} = ...`
          : (keywordHint(token.text) ?? 'Write a statement such as CONSTANT N = 3.'),
      );
      throw new Abandoned();
    }
    this.advance();
    switch (token.text) {
      case 'CONSTANT':
      case 'CONSTANTS':
        while (!this.atStatement()) this.assignment();
        return;
      case 'CHECK_DEADLOCK':
        this.deadlock();
        return;
      case 'TYPE':
      case 'TYPE_CONSTRAINT':
        this.report(token.span, `${token.text} is not supported.`, 'Use INVARIANT or CONSTRAINT.');
        throw new Abandoned();
      default:
        this.named(token.text);
        this.warnWithoutEffect(token);
    }
  }

  private warnWithoutEffect({ text, span }: ConfigToken): void {
    const why = withoutEffect.get(text as Keyword);
    if (why !== undefined)
      this.diagnostics.push(
        warningAt('MP110', span, `${text} has no effect here: ${why}.`, {
          hint: 'Remove it, or use --engine tlc.',
        }),
      );
  }

  /** As in TLC, a statement that takes several names may have none, when all of them are commented out. */
  private named(keyword: Keyword): void {
    if (this.atStatement() && takesOneName.has(keyword))
      this.fail(`Expected a name after ${keyword}, but found ${shown(this.present)}.`);
    const list = this.names.get(keyword) ?? [];
    this.names.set(keyword, list);
    while (!this.atStatement()) {
      if (this.present.text === ',') this.advance();
      const { kind, text } = this.present;
      if (kind !== 'name')
        this.fail(
          `Expected a name, but found ${shown(this.present)}.`,
          nameHint(keyword, text, this.following.text),
        );
      list.push(this.name('a name'));
    }
  }

  private deadlock(): void {
    const token = this.present;
    if (token.text !== 'TRUE' && token.text !== 'FALSE')
      this.fail(
        `Expected TRUE or FALSE after CHECK_DEADLOCK, but found ${shown(token)}.`,
        truthHint(token.text),
      );
    if (this.checkDeadlock === (token.text !== 'TRUE'))
      this.diagnostics.push(
        warningAt('MP110', token.span, 'An earlier CHECK_DEADLOCK says the opposite, and has no effect.', {
          hint: 'Remove one of them.',
        }),
      );
    this.checkDeadlock = token.text === 'TRUE';
    this.advance();
  }

  private assignment(): void {
    if (this.present.text === ',') this.advance();
    const start = this.present.span;
    const name = this.constantName();
    const params = this.present.text === '(' ? this.point() : undefined;
    if (this.accept('<-')) {
      const module = this.scope();
      if (!['name', 'end', 'operator'].includes(this.present.kind))
        this.fail(
          `Expected the name of a definition, but found ${shown(this.present)}.`,
          `Write ${name.text} = ... to assign a value. Use <- only with a name from the spec.`,
        );
      const by =
        this.present.kind === 'operator' ? this.constantName() : this.name('the name of a definition');
      this.replacements.push({ name, by, module, span: between(start, by.span) });
      return;
    }
    if (!this.accept('=')) {
      if (params === undefined && this.values.length > 0 && /^[-+*/^%]$/.test(name.text))
        this.failAt(
          name.span,
          `A configuration cannot evaluate operators such as \`${name.text}\`.`,
          'Write the result, or define it in the spec and write N <- Definition.',
        );
      const hint = keywordHint(name.text);
      const { span, text } = hint === undefined ? this.present : name;
      const isOtherSign = /^(?::=|<=|:|==)$/.test(text);
      this.report(
        span,
        `Expected = or <- after ${name.text}, but found ${shown(this.present)}.`,
        hint === undefined || isOtherSign ? `Write ${name.text} = 3, or ${name.text} <- Definition.` : hint,
      );
      throw new Abandoned();
    }
    const module = this.scope();
    this.warnOfTruth(name);
    const value = this.value();
    const span = between(start, this.previous.span);
    const args = params?.map((key) => (key === modelValue('_') ? undefined : key));
    this.values.push({ name, value, module, span, ...(args === undefined ? {} : { args }) });
  }

  /** As in TLC, `N = true` assigns a model value named true. */
  private warnOfTruth(name: ConfigName): void {
    const { kind, text, span } = this.present;
    if (kind !== 'name' || !/^(?:true|false)$/i.test(text) || /^(?:TRUE|FALSE)$/.test(text)) return;
    if (text === name.text) return;
    this.diagnostics.push(
      warningAt('MP110', span, `${text} is a model value here, not a boolean.`, {
        hint: `Write ${text.toUpperCase()}, in capitals.`,
      }),
    );
  }

  /** The name of a constant or definition, which may be an infix operator such as `\prec`. */
  private constantName(): ConfigName {
    const { kind, text, span } = this.present;
    if (kind !== 'operator' && (kind !== 'symbol' || !/^(?:@@|:>|\.\.)$/.test(text)))
      return this.name('the name of a constant');
    this.advance();
    return { text, span };
  }

  /** `(1, 2)` after the name of a constant operator. */
  private point(): readonly Value[] {
    this.expect('(');
    return this.list(')');
  }

  /** `[M]` */
  private scope(): ConfigName | undefined {
    const [bracket, name, close, after] = this.tokens.slice(this.position, this.position + 4);
    if (bracket?.text !== '[' || bracket.kind !== 'symbol' || name?.kind !== 'name' || close?.text !== ']')
      return undefined;
    if (after === undefined || after.kind === 'end') return undefined;
    this.position += 3;
    return { text: name.text, span: name.span };
  }

  // --- values ---

  /** Parses a value. A bare name is a model value. */
  private value(): Value {
    let value = this.joined();
    while (this.accept('@@')) {
      const right = this.joined();
      value = this.evaluated(() => mergeFunctions(value, right));
    }
    return value;
  }

  private joined(): Value {
    const first = this.atom();
    if (this.accept(':>')) {
      const result = this.atom();
      return singletonFunction(first, result);
    }
    if (this.accept('..')) {
      const high = this.atom();
      return this.evaluated(() => interval(first, high));
    }
    return first;
  }

  private atom(): Value {
    const token = this.present;
    switch (token.kind) {
      case 'number':
        this.advance();
        if (!Number.isSafeInteger(Number(token.text))) this.failAt(token.span, 'This number is too large.');
        return Number(token.text);
      case 'string':
        this.advance();
        return token.text;
      case 'name':
        if (isKeyword(token.text)) break;
        this.advance();
        if (token.text === 'TRUE' || token.text === 'FALSE') return token.text === 'TRUE';
        return modelValue(token.text);
      case 'symbol':
        if (this.accept('{')) {
          const elements = this.list('}');
          return this.evaluated(() => makeSet(elements));
        }
        if (this.accept('<<')) return makeTupleFrom(this.list('>>'));
        if (this.accept('(')) {
          const value = this.value();
          this.expect(')');
          return value;
        }
        if (this.accept('[')) return this.record();
        break;
      case 'end':
        break;
    }
    return this.fail(`Expected a value, but found ${shown(token)}.`);
  }

  private record(): Value {
    const fields: Record<string, Value> = Object.create(null) as Record<string, Value>;
    do {
      const { kind } = this.present;
      if (kind !== 'name' || this.following.text !== '|->')
        this.fail(`Expected a field such as name |-> 1, but found ${shown(this.present)}.`, sequenceHint);
      const name = this.name('the name of a field');
      this.expect('|->');
      fields[name.text] = this.value();
    } while (this.accept(','));
    this.expect(']');
    return makeRecordFromObject(fields);
  }

  private list(close: string): readonly Value[] {
    const elements: Value[] = [];
    if (this.accept(close)) return elements;
    do elements.push(this.value());
    while (this.accept(','));
    this.expect(close);
    return elements;
  }

  /** Combines values, and reports an evaluation error as a diagnostic. */
  private evaluated<T>(compute: () => T): T {
    try {
      return compute();
    } catch (error) {
      if (!(error instanceof TlaEvaluationError)) throw error;
      return this.failAt(this.previous.span, error.message);
    }
  }

  // --- tokens ---

  private get present(): ConfigToken {
    return this.tokens[Math.min(this.position, this.tokens.length - 1)] as ConfigToken;
  }

  private get following(): ConfigToken {
    return this.tokens[Math.min(this.position + 1, this.tokens.length - 1)] as ConfigToken;
  }

  private get previous(): ConfigToken {
    return this.tokens[Math.max(0, this.position - 1)] as ConfigToken;
  }

  private advance(): void {
    if (this.present.kind !== 'end') this.position += 1;
  }

  private accept(symbol: string): boolean {
    const { kind, text } = this.present;
    if (kind !== 'symbol' || text !== symbol) return false;
    this.advance();
    return true;
  }

  private expect(symbol: string): void {
    if (!this.accept(symbol)) this.fail(`Expected ${symbol}, but found ${shown(this.present)}.`);
  }

  private name(what: string): ConfigName {
    const { kind, text, span } = this.present;
    if (kind !== 'name' || isKeyword(text))
      return this.fail(`Expected ${what}, but found ${shown(this.present)}.`);
    this.advance();
    return { text, span };
  }

  /** True at the start of a statement or at the end of the file. */
  private atStatement(): boolean {
    const { kind, text } = this.present;
    return kind === 'end' || (kind === 'name' && isKeyword(text));
  }

  // --- problems ---

  private guarded(read: () => void): void {
    try {
      read();
    } catch (error) {
      if (!(error instanceof Abandoned)) throw error;
      while (!this.atStatement()) this.advance();
    }
  }

  private report(span: Span, message: string, hint?: string | DiagnosticDetails): void {
    this.diagnostics.push(errorAt('MP110', span, message, typeof hint === 'string' ? { hint } : hint));
  }

  private fail(message: string, hint?: string): never {
    return this.failAt(this.present.span, message, hint);
  }

  private failAt(span: Span, message: string, hint?: string): never {
    this.report(span, message, hint);
    throw new Abandoned();
  }

  private all(...these: readonly Keyword[]): readonly ConfigName[] {
    return these
      .flatMap((keyword) => this.names.get(keyword) ?? [])
      .sort((one, other) => one.span.start - other.span.start);
  }

  private single(keyword: Keyword): ConfigName | undefined {
    const [first, second] = this.names.get(keyword) ?? [];
    if (second !== undefined)
      this.report(second.span, `${keyword} takes only one name.`, keywordHint(second.text));
    return first;
  }
}

/**
 * Returns the keyword that an undefined name probably misspells. It matches `Invariant` and `INVARIENT`, but not
 * `Invarient`, which looks like a definition.
 */
export function misspeltKeyword(text: string): string | undefined {
  const upper = text.toUpperCase();
  return isKeyword(upper) || upper === text ? meantKeyword(text) : undefined;
}

export function isKeyword(text: string): text is Keyword {
  return (keywords as readonly string[]).includes(text);
}

function meantKeyword(text: string): string | undefined {
  const upper = text.toUpperCase();
  return isKeyword(upper) ? upper : closest(upper, offered);
}

/** Suggests the keyword that a word may misspell. */
function keywordHint(text: string): DiagnosticDetails | undefined {
  const near = meantKeyword(text);
  return near === undefined ? undefined : { hint: `Did you mean ${near}?`, fix: near };
}

function shown(token: ConfigToken): string {
  return token.kind === 'end'
    ? token.text
    : token.kind === 'string'
      ? JSON.stringify(token.text)
      : token.text;
}

function between(first: Span, last: Span): Span {
  return { source: first.source, start: first.start, end: last.end };
}
