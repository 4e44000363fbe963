import type {
  Core,
  CoreArgument,
  CoreBound,
  CoreDefinition,
  LoweredOperator,
  ModelExpression,
} from '../../../compiler/internals.ts';
import { isPatternTuple, patternSymbols, spanText } from '../../../compiler/internals.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { applyFunction, elements } from '../../../runtime/tla/index.ts';
import type { DecisivePart, NamedValue } from '../machine/explanation.ts';
import { subjectsOf } from './subjects.ts';
import type { Unfolding } from '../plan/unfold.ts';

/** The values of the names around a part of a formula. */
export interface Scope {
  readonly names: readonly object[];
  readonly values: readonly unknown[];
  /** Definitions of the LETs around. */
  readonly lets: readonly CoreDefinition[];
  /** Elements that quantifiers around have found. */
  readonly found: readonly NamedValue[];
}

export const emptyScope: Scope = { names: [], values: [], lets: [], found: [] };

/** Makes code of expressions, which gives their values where the formula was evaluated: undefined where there is none. */
export type Compile = (
  expressions: readonly ModelExpression[],
) => (bound: readonly unknown[]) => readonly (Value | undefined)[];

/** A part of a formula, what it is, and where. */
interface Part {
  readonly core: Core;
  readonly value: boolean;
  readonly scope: Scope;
}

/** The place where a formula is FALSE: the first state of a behaviour, a later one, or a step. */
export type FormulaPlace = 'initial' | 'later' | 'step';

/** Recursive definitions are followed no deeper. */
const deepest = 200;

/**
 * Finds out why a formula is TRUE or FALSE, from the outside in: the conjunct that is FALSE, the element for which a quantified formula is, through the
 * definitions that it names. Each level is compiled and evaluated when it is reached, which is no matter for the one state that is explained.
 */
export class Explainer {
  private readonly compile: Compile;
  private readonly definitions: ReadonlyMap<object, CoreDefinition>;
  private readonly unfolding: Unfolding;
  private readonly place: FormulaPlace;

  constructor(
    compile: Compile,
    operators: readonly LoweredOperator[],
    unfolding: Unfolding,
    place: FormulaPlace = 'initial',
  ) {
    this.compile = compile;
    this.place = place;
    this.definitions = new Map(operators.map(({ symbol, definition }) => [symbol, definition]));
    this.unfolding = unfolding;
  }

  /**
   * Explains why `core` is what it is, which is `value`. Of `[]P`, the state (or the step) is one where P is FALSE. Undefined if the part that decides is
   * about behaviours, or about steps where there is none.
   */
  explain(core: Core, value: boolean, scope: Scope = emptyScope): DecisivePart | undefined {
    let part: Part = { core, value, scope };
    for (let depth = 0; depth < deepest; depth += 1) {
      const inner = this.inside(part);
      if (inner === undefined) break;
      part = inner;
    }
    // A formula about steps has no value, or a different one, in a single state.
    return this.evaluate([part.core], part.scope)[0] === part.value ? this.described(part) : undefined;
  }

  /** The names that an expression reads, with their values. */
  valuesIn(core: Core, scope: Scope): readonly NamedValue[] {
    const subjects = subjectsOf(core);
    const values = this.evaluate(subjects, scope);
    return subjects.flatMap((subject, position): readonly NamedValue[] => {
      const value = values[position];
      return value === undefined ? [] : [{ name: textOf(subject), value }];
    });
  }

  private described({ core, value, scope }: Part): DecisivePart {
    const read = this.valuesIn(core, scope);
    const found = new Set(scope.found.map(({ name }) => name));
    const others = read.filter(({ name }) => !found.has(name));
    return { span: core.span, value, values: [...scope.found, ...others] };
  }

  private evaluate(cores: readonly Core[], scope: Scope): readonly (Value | undefined)[] {
    if (cores.length === 0) return [];
    const expressions = cores.map((core) => ({ core: within(scope.lets, core), bound: scope.names }));
    return this.compile(expressions)(scope.values);
  }

  /** The place of the first of the expressions that has the value. */
  private firstThatIs(value: boolean, cores: readonly Core[], scope: Scope): number | undefined {
    // One after the other, as they were evaluated: what follows may have no value.
    const place = cores.findIndex((core) => {
      // A conjunct []P of a property is FALSE where P is.
      return this.evaluate([isAlways(core) ? (core.args[0] as Core) : core], scope)[0] === value;
    });
    return place < 0 ? undefined : place;
  }

  /** The one part on which the value depends; undefined if there is none, or more than one. */
  private inside({ core, value, scope }: Part): Part | undefined {
    switch (core.kind) {
      case 'primitive':
        return this.insideOperation(core, value, scope);
      case 'quantifier':
        return (core.quantifier === '\\E') === value ? this.element(core, value, scope) : undefined;
      case 'if': {
        const [condition] = this.evaluate([core.condition], scope);
        if (typeof condition !== 'boolean') return undefined;
        return branch(condition ? core.then : core.else, value, scope);
      }
      case 'case': {
        const arm = this.firstThatIs(
          true,
          core.arms.map(({ condition }) => condition),
          scope,
        );
        const chosen = arm === undefined ? core.other : core.arms[arm]?.value;
        return chosen && branch(chosen, value, scope);
      }
      case 'let':
        return { core: core.body, value, scope: { ...scope, lets: [...scope.lets, ...core.definitions] } };
      case 'apply':
        return this.definition(core, value, scope);
      case 'action':
        // A step violates [A]_v by not being an A.
        return this.place === 'step' && core.box && !value ? { core: core.action, value, scope } : undefined;
      default:
        return undefined;
    }
  }

  private insideOperation(
    { operator, args }: Extract<Core, { kind: 'primitive' }>,
    value: boolean,
    scope: Scope,
  ): Part | undefined {
    const [left, right] = args;
    if (left === undefined) return undefined;
    if (operator === '[]' && !value) return { core: left, value, scope };
    if (operator === '~') return { core: left, value: !value, scope };
    if (operator === '=>') return value || right === undefined ? undefined : { core: right, value, scope };
    if (operator !== (value ? '\\/' : '/\\')) return undefined;
    // Conjuncts about the first state do not matter in later states.
    const always = this.place === 'initial' || value ? [] : args.filter(isAlways);
    const parts = always.length === 0 ? args : always;
    const place = this.firstThatIs(value, parts, scope);
    const decisive = place === undefined ? undefined : parts[place];
    return decisive && { core: decisive, value, scope };
  }

  /** The body of a quantified formula, for the first elements for which it is `value`. */
  private element(
    { bounds, body }: Extract<Core, { kind: 'quantifier' }>,
    value: boolean,
    scope: Scope,
  ): Part | undefined {
    const sets = this.evaluate(
      bounds.map(({ set }) => set),
      scope,
    );
    const symbols = bounds.flatMap(({ patterns }) => patterns.flatMap(patternSymbols));
    const names = [...scope.names, ...symbols];
    const evaluate = this.compile([{ core: within(scope.lets, body), bound: names }]);
    for (const chosen of combinations(bounds, sets)) {
      const values = [...scope.values, ...chosen];
      if (evaluate(values)[0] !== value) continue;
      const found = symbols.map(({ name }, position) => ({ name, value: chosen[position] as Value }));
      const hidden = new Set(found.map(({ name }) => name));
      const outer = scope.found.filter(({ name }) => !hidden.has(name));
      const inner = { ...scope, names, values, found: [...outer, ...found] };
      return { core: body, value, scope: inner };
    }
    return undefined;
  }

  /** The body of the definition that is named or applied, with the values of its arguments. */
  private definition(core: Extract<Core, { kind: 'apply' }>, value: boolean, scope: Scope): Part | undefined {
    const { operator, args } = core;
    const definition = scope.lets.find(({ symbol }) => symbol === operator) ?? this.definitions.get(operator);
    if (definition?.kind !== 'operator') return undefined;
    if (!args.every(isExpression)) {
      const unfolded = this.unfolding.once(core);
      return unfolded && { core: unfolded, value, scope };
    }
    const values = this.evaluate(args, scope);
    if (values.includes(undefined)) return undefined;
    return {
      core: definition.body,
      value,
      scope: {
        ...scope,
        names: [...scope.names, ...definition.params],
        values: [...scope.values, ...values],
      },
    };
  }
}

function isAlways(core: Core): core is Extract<Core, { kind: 'primitive' }> {
  return core.kind === 'primitive' && core.operator === '[]';
}

/** TRUE and FALSE explain nothing: the condition in front of them does. */
function branch(core: Core, value: boolean, scope: Scope): Part | undefined {
  return core.kind === 'boolean' ? undefined : { core, value, scope };
}

function isExpression(argument: CoreArgument): argument is Core {
  return argument.kind !== 'lambda' && argument.kind !== 'operatorReference';
}

function within(lets: readonly CoreDefinition[], core: Core): Core {
  return lets.length === 0 ? core : { kind: 'let', definitions: lets, body: core, span: core.span };
}

export function textOf({ span }: Core): string {
  return spanText(span).replace(/\s+/g, ' ');
}

/** The values of all names that the bounds introduce, for each choice of elements, in the order in which they are tried. */
function* combinations(
  bounds: readonly CoreBound[],
  sets: readonly (Value | undefined)[],
): Generator<readonly Value[]> {
  const patterns = bounds.flatMap((bound, place) =>
    bound.patterns.map((pattern) => ({ pattern, set: sets[place] })),
  );
  function* from(position: number, chosen: readonly Value[]): Generator<readonly Value[]> {
    const next = patterns[position];
    if (next === undefined) {
      yield chosen;
      return;
    }
    if (next.set === undefined) return;
    const { pattern } = next;
    for (const element of elements(next.set)) {
      const values = isPatternTuple(pattern)
        ? pattern.map((_, place) => applyFunction(element, place + 1))
        : [element];
      yield* from(position + 1, [...chosen, ...values]);
    }
  }
  yield* from(0, []);
}
