import type {
  Core,
  CoreArgument,
  CoreDefinition,
  DefinitionSymbol,
  ImpureUse,
  Levels,
  LoweredOperator,
  ModelLayout,
  Section,
  Span,
  Step,
} from '../../../compiler/internals.ts';
import {
  beginningRoots,
  boundSymbols,
  coreChildren,
  coreNodes,
  definitionChildren,
  definitionUsedBy,
  isExpression,
  levelOf,
  operatorUsedBy,
  patternSymbols,
  referencesIn,
  stepExpressions,
  substituted,
  withNeededDefinitions,
} from '../../../compiler/internals.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import type { Expressions } from './expressions.ts';
import type { Unfolding } from './unfold.ts';

interface Spec {
  readonly layout: ModelLayout;
  readonly levels: Levels;
  readonly unfolding: Unfolding;
  readonly bound: { readonly spec: { readonly operators: readonly LoweredOperator[] } };
  /** Undefined if the evaluation fails. */
  constantValue(core: Core): Value | undefined;
}

/** The definitions of the enclosing LETs, innermost last. */
type Lets = readonly CoreDefinition[];

/** Calls with constant arguments are followed one by one. After this many, a definition counts for all its calls. */
const mostCalls = 2000;

/**
 * Finds the code that a model can run, given its constants. In `IF Sampling THEN RandomElement(S) ELSE 1`, the draw is
 * dead if Sampling is FALSE. Code counts as live in case of doubt.
 */
export class LiveCode {
  private readonly spec: Spec;
  private readonly definitions: ReadonlyMap<object, CoreDefinition>;
  /** The definitions that are worth evaluating a guard for: those with effects or drawn values, and their users. */
  private readonly notable: Set<object>;
  private readonly places = new Set<string>();
  private readonly symbols = new Set<object>();
  private readonly seen = new Set<CoreDefinition | Section>();
  private readonly pending: (() => void)[] = [];
  private readonly truths = new Map<Core, boolean | undefined>();
  private callCount = 0;

  /** `startsAnywhere` is true if the specification can set `pc` by itself. */
  constructor(
    spec: Spec,
    { all, transitions }: Expressions,
    drawn: readonly DefinitionSymbol[],
    startsAnywhere: boolean,
  ) {
    const { layout } = spec;
    const { operators } = spec.bound.spec;
    this.spec = spec;
    this.definitions = new Map(operators.map(({ symbol, definition }) => [symbol, definition]));
    this.notable = new Set(drawn);
    for (const { symbol, definition } of operators)
      if (this.isNotable(definitionChildren(definition))) this.notable.add(symbol);
    const taken = transitions.filter(({ ranges }) => !ranges.some(({ set }) => this.isEmpty(set, [])));
    const ranges = transitions.flatMap((one) => one.ranges.map(({ set }) => set));
    for (const root of [...[...all, ...taken].map(({ core }) => core), ...ranges, ...beginningRoots(layout)])
      this.expression(root, []);
    for (const { read, write, commit, restart, validate, fair } of layout.mappingMacros)
      for (const steps of [read, write, commit, restart, validate, fair]) this.steps(steps ?? [], []);
    const bodies = layout.declarations.map(({ body }) => body);
    for (const { sections } of startsAnywhere ? [...bodies, ...layout.procedures] : bodies)
      for (const section of startsAnywhere ? sections : sections.slice(0, 1)) this.section(section, sections);
    for (const visit of this.pending) visit();
  }

  has({ span }: ImpureUse): boolean {
    return this.places.has(placeOf(span));
  }

  uses(symbol: DefinitionSymbol): boolean {
    return this.symbols.has(symbol);
  }

  private once(part: CoreDefinition | Section, visit: () => void): void {
    if (!this.seen.has(part)) this.pending.push(visit);
    this.seen.add(part);
  }

  private section(section: Section | undefined, siblings: readonly Section[]): void {
    if (section !== undefined) this.once(section, () => this.steps(section.body, siblings));
  }

  private steps(steps: readonly Step[], sections: readonly Section[]): void {
    for (const step of steps) {
      for (const core of stepExpressions(step)) this.expression(core, []);
      if (step.kind === 'await' && this.truthOf(step.condition, []) === false) return;
      if (step.kind === 'choose' && this.isEmpty(step.set, [])) return;
      for (const inner of this.liveBranches(step)) this.steps(inner, sections);
      const target = step.kind === 'jump' ? step.target : step.kind === 'call' ? step.returnTo : undefined;
      if (target?.kind === 'section')
        this.section(
          sections.find(({ label }) => label === target.label),
          sections,
        );
      if (step.kind !== 'call') continue;
      const called = this.spec.layout.procedures.find(({ name }) => name === step.procedure)?.sections ?? [];
      this.section(called[0], called);
    }
  }

  private liveBranches(step: Step): readonly (readonly Step[])[] {
    if (step.kind === 'either') return step.branches;
    if (step.kind === 'choose' || step.kind === 'bind') return [step.body];
    return step.kind === 'if' ? chosen(this.truthOf(step.condition, []), step.then, step.else) : [];
  }

  private expression(core: CoreArgument, lets: Lets): void {
    if (operatorUsedBy(core)?.kind === 'standard') this.places.add(placeOf(core.span));
    const symbol = definitionUsedBy(core);
    if (symbol !== undefined) this.call(core, symbol, lets);
    if (core.kind === 'let') return this.expression(core.body, [...lets, ...core.definitions]);
    for (const child of this.liveChildren(core, lets)) this.expression(child, lets);
  }

  private call(core: CoreArgument, symbol: DefinitionSymbol, lets: Lets): void {
    this.symbols.add(symbol);
    const local = lets.findLast((one) => one.symbol === symbol);
    const definition = local ?? this.definitions.get(symbol);
    if (definition === undefined) return;
    const visit = (cores: readonly Core[]): void => cores.forEach((one) => this.expression(one, lets));
    if (definition.kind === 'operator' && core.kind === 'apply' && this.notable.has(symbol)) {
      const isKnown = core.args.map((one) => isExpression(one) && this.closed(one, lets) !== undefined);
      if (isKnown.includes(true) && !definition.symbol.recursive && (this.callCount += 1) <= mostCalls) {
        const known = <T>(all: readonly T[]): readonly T[] => all.filter((_, at) => isKnown[at]);
        this.pending.push(() =>
          visit([substituted(definition.body, known(definition.params), known(core.args))]),
        );
        return;
      }
    }
    this.once(definition, () => visit(definitionChildren(definition)));
  }

  private liveChildren(core: CoreArgument, lets: Lets): readonly CoreArgument[] {
    const all = coreChildren(core);
    const truthBefore = (guard: Core, guarded: readonly CoreArgument[]): boolean | undefined =>
      this.isNotable(guarded, lets) ? this.truthOf(guard, lets) : undefined;
    switch (core.kind) {
      case 'if':
        return [
          core.condition,
          ...chosen(truthBefore(core.condition, [core.then, core.else]), core.then, core.else),
        ];
      case 'case': {
        const truths = core.arms.map(({ condition }) => truthBefore(condition, all));
        const arms = core.arms.flatMap((arm, at) =>
          truths[at] === false ? [arm.condition] : [arm.condition, arm.value],
        );
        return core.other === undefined || truths.includes(true) ? arms : [...arms, core.other];
      }
      case 'quantifier':
        return this.isNotable([core.body], lets) && core.bounds.some(({ set }) => this.isEmpty(set, lets))
          ? core.bounds.map(({ set }) => set)
          : all;
      case 'primitive': {
        const { operator, args } = core;
        if (!['/\\', '\\/', '=>'].includes(operator)) return all;
        // An action takes every disjunct, whatever the others say.
        if (operator === '\\/' && this.spec.levels.of(core) > levelOf.state) return all;
        const guards = args.slice(
          0,
          Math.max(
            0,
            args.findLastIndex((one) => this.isNotable([one], lets)),
          ),
        );
        const last = guards.findIndex((guard) => this.truthOf(guard, lets) === (operator === '\\/'));
        return last < 0 ? all : args.slice(0, last + 1);
      }
      default:
        return all;
    }
  }

  private isNotable(cores: readonly CoreArgument[], lets: Lets = []): boolean {
    return [...cores, ...lets.flatMap(definitionChildren)].some(
      (core) => this.spec.unfolding.hasEffects(core) || this.usesNotable(core),
    );
  }

  private usesNotable(core: CoreArgument): boolean {
    return referencesIn([core]).some((node) => this.notable.has(definitionUsedBy(node) ?? node));
  }

  private isEmpty(set: Core, lets: Lets): boolean {
    const { span } = set;
    const args = [set, { kind: 'set', elements: [], span } as const];
    return this.truthOf({ kind: 'primitive', operator: '=', args, span }, lets) === true;
  }

  /** The value that a condition has in every state, if the constants decide it. */
  private truthOf(core: Core, lets: Lets): boolean | undefined {
    if (core.kind === 'boolean') return core.value;
    if (core.kind === 'primitive' && (core.operator === '/\\' || core.operator === '\\/')) {
      const decisive = core.operator === '\\/';
      if (core.args.some((part) => this.truthOf(part, lets) === decisive)) return decisive;
      return core.args.every((part) => this.truthOf(part, lets) !== undefined) ? !decisive : undefined;
    }
    if (!this.truths.has(core)) {
      const closed = this.closed(core, lets);
      const value = closed && this.spec.constantValue(closed);
      // The same node may stand under other LETs.
      if (lets.length > 0) return typeof value === 'boolean' ? value : undefined;
      this.truths.set(core, typeof value === 'boolean' ? value : undefined);
    }
    return this.truths.get(core);
  }

  /** The expression with the LET definitions that it needs. Undefined unless that is a constant without effects. */
  private closed(core: Core, lets: Lets): Core | undefined {
    const whole = withNeededDefinitions(core, [lets]);
    const nodes = coreNodes([whole]);
    const bound = new Set(nodes.flatMap(boundBy));
    const isKnown = (node: CoreArgument): boolean => {
      const symbol = node.kind === 'name' ? node.symbol : operatorUsedBy(node);
      if (symbol === undefined) return !['temporary', 'special', 'nestedRead', 'atSign'].includes(node.kind);
      return (
        symbol.kind === 'constant' ||
        symbol.kind === 'standard' ||
        bound.has(symbol) ||
        this.definitions.has(symbol)
      );
    };
    const isClosed = nodes.every(isKnown) && this.spec.levels.of(whole) === levelOf.constant;
    return isClosed && !this.isNotable([whole]) ? whole : undefined;
  }
}

function chosen<T>(truth: boolean | undefined, then: T, otherwise: T): readonly T[] {
  return truth === undefined ? [then, otherwise] : [truth ? then : otherwise];
}

function boundBy(node: CoreArgument): readonly object[] {
  if ('bounds' in node) return boundSymbols(node.bounds);
  if ('pattern' in node) return patternSymbols(node.pattern);
  if (node.kind === 'lambda') return node.params;
  if (node.kind !== 'let') return [];
  return node.definitions.flatMap((one) => [
    one.symbol,
    ...(one.kind === 'operator' ? one.params : boundSymbols(one.bounds)),
  ]);
}

function placeOf({ source, start, end }: Span): string {
  return `${source.name}:${start}:${end}`;
}
