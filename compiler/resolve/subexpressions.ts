/**
 * Subexpression names (TLA+2, section 6), such as `Op(a)!2!(b)!lab(c)`. Each path becomes a derived operator beside
 * `Op`, so later phases see an ordinary application. Given
 *
 *     Op(a) == a > 0 /\ \A x \in S : x > a
 *
 * `Op(1)!2!(5)` selects the second conjunct and then the quantifier's body. It applies this operator to 1 and 5:
 *
 *     Op!2!()(a, x) == x > a
 *
 * `PathWalker` follows the path, collecting the bound names as parameters and the LETs that must wrap the body. The body is
 * a copy and is resolved again. That is done silently, because its errors were reported for the original.
 */
import { errorAt, relatedAt } from '../diagnostics/index.ts';
import type { Span } from '../source/index.ts';
import { plainDefinition } from '../syntax/index.ts';
import type { Definition, Expression, LetExpression, Name, OperatorParameter } from '../syntax/index.ts';
import { arityOf } from './arity.ts';
import { copyTree } from './copy.ts';
import { parameterSymbol } from './expressions.ts';
import type { ExpressionResolver, ResolveLet, Subexpression } from './expressions.ts';
import { useOfName } from './instance-copies.ts';
import { declare } from './names.ts';
import type { Resolution } from './resolution.ts';
import { Scope } from './scope.ts';
import type { InstanceEntry } from './scope.ts';
import { findLabel } from './subexpression-labels.ts';
import {
  boundPart,
  describePart,
  operatorPart,
  partCount,
  positionedPart,
  unwrapped,
} from './subexpression-parts.ts';
import type { Part } from './subexpression-parts.ts';
import type { DefinitionSymbol, OperatorDefinitionSymbol, OperatorParameterSymbol } from './symbols.ts';

/** The context of a definition, which its derived operators share. */
export interface DefinitionSite {
  readonly scope: Scope;
  readonly level: 'top' | 'let';
  /** Called for every operator derived in this context. */
  readonly derived: (base: DefinitionSymbol, symbol: OperatorDefinitionSymbol) => void;
}

/** The context of a fully resolved definition, and the operators derived from it so far, by path. */
interface DefinitionRecord {
  readonly context: DefinitionSite;
  readonly found: Map<string, Subexpression>;
  /** The paths being looked up, to stop on a part that names itself. That error was reported for the original. */
  readonly inProgress: Set<string>;
}

/** Creates and caches the derived operators. */
export class SubexpressionNames {
  private readonly resolution: Resolution;
  private readonly expressions: ExpressionResolver;
  private readonly resolveLet: ResolveLet;
  private readonly records = new Map<DefinitionSymbol, DefinitionRecord>();

  constructor(resolution: Resolution, expressions: ExpressionResolver, resolveLet: ResolveLet) {
    this.resolution = resolution;
    this.expressions = expressions;
    this.resolveLet = resolveLet;
  }

  /** Registers a definition once it is fully resolved. */
  completed(symbol: DefinitionSymbol, context: DefinitionSite): void {
    this.records.set(symbol, { context, found: new Map(), inProgress: new Set() });
  }

  /** Selects the subexpression at `path`, or reports MP212. `at` is the occurrence of the definition's name. */
  select(base: DefinitionSymbol, at: Name, path: readonly Name[]): Subexpression | undefined {
    const record = this.records.get(base);
    if (record === undefined) {
      this.resolution.report(
        errorAt(
          'MP212',
          at.span,
          `The parts of ${base.name} cannot be selected inside or before its definition.`,
          {
            related: relatedAt(base.span, 'defined here'),
            hint: 'Select them after the definition.',
          },
        ),
      );
      return undefined;
    }
    const key = path.map(({ text }) => (text === '@' || text === '' ? '()' : text)).join('!');
    const known = record.found.get(key);
    if (known !== undefined) return known;
    if (record.inProgress.has(key)) return undefined;
    record.inProgress.add(key);
    const found = this.derive(base, record, at, path, key);
    record.inProgress.delete(key);
    return found;
  }

  /** Follows a path for the first time, and defines its operator. */
  private derive(
    base: DefinitionSymbol,
    record: DefinitionRecord,
    at: Name,
    path: readonly Name[],
    key: string,
  ): Subexpression | undefined {
    const { walker, reached } = this.resolution.silently(() => {
      const walker = new PathWalker(
        this.resolution,
        this.resolveLet,
        this.records,
        base,
        record.context.scope,
      );
      return { walker, reached: walker.along(at, path) };
    });
    if ('message' in reached) {
      this.resolution.report(
        errorAt('MP212', reached.span, reached.message, {
          related: relatedAt(base.span, `${base.name} is defined here`),
          hint: reached.hint ?? 'Select a part by its label, or by its position counting from 1.',
        }),
      );
      return undefined;
    }
    const found = this.define(base, record, key, walker, reached.body);
    record.found.set(key, found);
    return found;
  }

  private define(
    base: DefinitionSymbol,
    { context }: DefinitionRecord,
    key: string,
    walker: PathWalker,
    part: Expression,
  ): Subexpression {
    const inner = copyTree(part);
    this.resolution.silently(() => {
      this.expressions.expression(inner, walker.scope);
    });
    const body = walker.lets.reduceRight<Expression>(
      (around, definitions) => ({ kind: 'let', definitions, body: around, span: part.span }),
      inner,
    );
    const name: Name = { kind: 'name', text: `${base.name}!${key}`, span: part.span };
    const symbol: OperatorDefinitionSymbol = {
      kind: 'operator',
      name: name.text,
      span: part.span,
      definition: { ...plainDefinition(name, body, part.span), local: true, params: walker.params },
      params: walker.symbols,
      level: context.level,
      recursive: false,
    };
    this.resolution.declarations.set(name, symbol);
    context.derived(base, symbol);
    return { symbol, counts: walker.counts };
  }
}

/** The reason why a path is invalid. */
interface InvalidPath {
  readonly span: Span;
  readonly message: string;
  readonly hint?: string | undefined;
}

/** Follows a path from a definition to one of its parts. */
class PathWalker {
  /** The scope of the current part. */
  scope: Scope;
  readonly params: OperatorParameter[] = [];
  readonly symbols: OperatorParameterSymbol[] = [];
  /** Resolved copies of the LET definitions along the path, outermost first. */
  readonly lets: (readonly Definition[])[] = [];
  /** The number of parameters that each step of the path adds, starting with the definition's own. */
  readonly counts: number[] = [];
  private readonly resolution: Resolution;
  private readonly resolveLet: ResolveLet;
  private readonly records: ReadonlyMap<DefinitionSymbol, DefinitionRecord>;
  /** The current part. Undefined while the path is at an `instance` that a LET defines. */
  private part: Part | undefined;
  private instance: InstanceEntry | undefined;
  /** True if the current part is the whole body of a definition. */
  private isBody = true;

  constructor(
    resolution: Resolution,
    resolveLet: ResolveLet,
    records: ReadonlyMap<DefinitionSymbol, DefinitionRecord>,
    base: DefinitionSymbol,
    scope: Scope,
  ) {
    this.resolution = resolution;
    this.resolveLet = resolveLet;
    this.records = records;
    this.scope = scope;
    this.enter(base, scope);
    this.counts.push(this.params.length);
  }

  along(at: Name, path: readonly Name[]): { readonly body: Expression } | InvalidPath {
    let last = at;
    for (const step of path) {
      const before = this.params.length;
      const failure = this.step(step);
      if (failure !== undefined) return failure;
      this.counts.push(this.params.length - before);
      last = step;
    }
    return this.end(last);
  }

  /** Returns the part as an expression. An operator argument is applied to new parameters. */
  private end(last: Name): { readonly body: Expression } | InvalidPath {
    const { part } = this;
    if (part === undefined)
      return { span: last.span, message: `${last.text} is an instance of a module, not a value.` };
    if (part.kind === 'caseArm' || part.kind === 'otherArm') {
      return {
        span: last.span,
        message: 'A CASE arm is not an expression.',
        hint: 'Select its condition with `!1` or its value with `!2`.',
      };
    }
    const operator = operatorPart(part, (application) => {
      const symbol = this.resolution.references.get(application);
      return symbol === undefined ? 0 : arityOf(symbol);
    });
    if (operator === undefined) return { body: part as Expression };
    const before = this.params.length;
    this.bind(operator.names);
    const final = this.counts.length - 1;
    this.counts[final] = (this.counts[final] ?? 0) + this.params.length - before;
    return { body: operator.body };
  }

  private step(step: Name): InvalidPath | undefined {
    if (this.instance !== undefined) return this.member(step, this.instance);
    const { text } = step;
    if (text === ':') {
      if (this.isBody) return undefined;
      return { span: step.span, message: '`!:` can only follow the name of an operator.' };
    }
    this.isBody = false;
    const part = this.part === undefined ? undefined : unwrapped(this.part);
    if (part === undefined) return { span: step.span, message: 'There is nothing to select from.' };
    if (text === '' || text === '@') return this.bound(part, step);
    if (/^[0-9]+$/.test(text) || text === '<<' || text === '>>') return this.position(part, step);
    return this.named(part, this.part ?? part, step);
  }

  /** `!(a, b)` or `!@`: selects the body of a construct that binds names. */
  private bound(part: Part, step: Name): InvalidPath | undefined {
    const found = boundPart(part);
    if (found === undefined) {
      return {
        span: step.span,
        message: `\`!${step.text === '' ? '(...)' : step.text}\` needs bound names, but ${describePart(part)} binds none.`,
      };
    }
    this.bind(found.names);
    this.part = found.body;
    return undefined;
  }

  /** `!2`, `!<<` or `!>>`: selects a part by its position. */
  private position(part: Part, step: Name): InvalidPath | undefined {
    const count = partCount(part);
    const { text } = step;
    if ((text === '<<' || text === '>>') && (count < 1 || count > 2)) {
      return {
        span: step.span,
        message: `\`!${text}\` needs one or two operands, but ${describePart(part)} has ${count}.`,
        hint: count > 2 ? 'Select it by its number: `!1`, `!2`, ...' : undefined,
      };
    }
    const position = text === '<<' ? 1 : text === '>>' ? count : Number(text);
    if (position < 1 || position > count) {
      const range =
        count === 0 ? 'has no numbered parts' : count === 1 ? 'has only one part' : `has parts 1 to ${count}`;
      return { span: step.span, message: `There is no part ${text}: ${describePart(part)} ${range}.` };
    }
    if (part.kind === 'let') this.enterLet(part);
    this.part = positionedPart(part, position);
    if (this.part === undefined) return { span: step.span, message: 'OTHER has no condition.' };
    return undefined;
  }

  /** Selects a part by its label or LET name. */
  private named(part: Part, labelled: Part, step: Name): InvalidPath | undefined {
    for (let around: Part = part; around.kind === 'let'; around = unwrapped(around.body)) {
      const found = around.definitions.some(
        (definition) => definition.kind !== 'recursive' && definition.name.text === step.text,
      );
      const scope = this.enterLet(around);
      if (found) return this.local(scope, step);
      if (unwrapped(around.body).kind !== 'let') {
        return this.label(around.body, step);
      }
    }
    return this.label(labelled, step);
  }

  private label(part: Part, step: Name): InvalidPath | undefined {
    const { found, labels, isTwice } = findLabel(part, step.text);
    if (found === undefined) {
      return {
        span: step.span,
        message: `There is no label ${step.text} in the definition, and no LET of that part defines it.`,
        hint: labels.length === 0 ? undefined : `Use one of its labels: ${labels.join(', ')}.`,
      };
    }
    if (isTwice)
      return { span: step.span, message: `The label ${step.text} occurs twice in the definition.` };
    const wanted = found.frames.flatMap((frame) => (frame.kind === 'names' ? frame.names : []));
    const { params } = found.labelled;
    const isComplete =
      params.length === wanted.length &&
      wanted.every((name) => params.some(({ text }) => text === name.text));
    if (!isComplete) {
      const text =
        wanted.length === 0 ? step.text : `${step.text}(${wanted.map((name) => name.text).join(', ')})`;
      return {
        span: step.span,
        message: `The label ${step.text} does not list the names that are bound around it.`,
        hint: `Write it as ${text} ::.`,
      };
    }
    // The label's parameters in its own order; each is looked up in the scope of the frame that binds it.
    const bound = new Map(params.map((name) => [name.text, this.parameter({ ...name })] as const));
    for (const frame of found.frames) {
      if (frame.kind === 'let') this.enterLet(frame.node);
      else {
        this.scope = new Scope(this.scope);
        for (const name of frame.names) {
          const symbol = bound.get(name.text);
          if (symbol !== undefined) this.scope.define(name.text, symbol);
        }
      }
    }
    this.part = found.labelled.body;
    return undefined;
  }

  /** Selects a definition of a LET. */
  private local(scope: Scope, step: Name): InvalidPath | undefined {
    const entry = scope.own(step.text)?.entry;
    if (entry?.kind === 'instance') {
      this.part = undefined;
      this.instance = entry;
      return undefined;
    }
    if (entry?.kind !== 'operator' && entry?.kind !== 'function')
      return { span: step.span, message: `${step.text} is not a definition.` };
    this.enter(entry, scope);
    return undefined;
  }

  private member(step: Name, instance: InstanceEntry): InvalidPath | undefined {
    const entry = instance.members.get(step.text)?.entry;
    if (entry?.kind === 'instance') {
      this.instance = entry;
      return undefined;
    }
    const symbol = entry?.kind === 'operator' || entry?.kind === 'function' ? entry : undefined;
    const record = symbol && this.records.get(symbol);
    if (symbol === undefined || record === undefined)
      return { span: step.span, message: `Instance ${instance.name} has no definition ${step.text}.` };
    this.instance = undefined;
    this.enter(symbol, record.context.scope);
    return undefined;
  }

  /** Enters the body of a definition. */
  private enter(symbol: DefinitionSymbol, scope: Scope): void {
    this.isBody = true;
    this.scope = new Scope(scope, { fresh: true });
    if (symbol.kind === 'function') {
      const { bounds, body, span } = symbol.definition;
      this.part = { kind: 'functionConstructor', bounds, body, span };
      return;
    }
    const { params, body } = symbol.definition;
    for (const { name, arity } of params) {
      const own = { ...name };
      declare(own, this.parameter(own, arity), this.scope, this.resolution);
    }
    this.part = body;
  }

  /** Turns the names bound around the part into parameters. */
  private bind(names: readonly Name[]): void {
    this.scope = new Scope(this.scope);
    for (const name of names) {
      const own = { ...name };
      declare(own, this.parameter(own), this.scope, this.resolution);
    }
  }

  /** Adds a parameter to the derived operator. */
  private parameter(name: Name, arity = 0): OperatorParameterSymbol {
    const symbol = parameterSymbol(name, arity);
    this.resolution.declarations.set(name, symbol);
    this.params.push({ kind: 'operatorParameter', name, arity, span: name.span });
    this.symbols.push(symbol);
    return symbol;
  }

  /** Wraps the rest of the path in copies of a LET's definitions. */
  private enterLet(node: LetExpression): Scope {
    const definitions = copyTree(node.definitions);
    this.lets.push(definitions);
    const scope = this.resolveLet({ ...node, definitions, body: useOfName(noName(node)) }, this.scope);
    this.scope = scope;
    return scope;
  }
}

function noName({ span }: LetExpression): Name {
  return { kind: 'name', text: '', span };
}
