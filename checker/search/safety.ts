import { TlaEvaluationError } from '../../runtime/tla/index.ts';
import type {
  ActionPredicate,
  Formula,
  Model,
  State,
  StatePredicate,
  TemporalProperty,
} from '../model/index.ts';
import { readsUnsent } from '../model/index.ts';

/** A state predicate, with the kind and name under which a violation is reported. */
export interface StateCheck {
  readonly kind: 'invariant' | 'property';
  readonly name: string;
  holds(state: State): boolean;
  readonly reads?: StatePredicate['reads'];
  /** True if the successor has the same truth value as its parent. See StatePredicate. */
  readonly isUntouched?: (() => boolean) | undefined;
}

/** A model's formulas, split into simple safety checks that run during the search, and the rest. */
export interface SafetyChecks {
  /** Checked in every state: the invariants, then `[]P`. */
  readonly always: readonly StateCheck[];
  /** Checked in initial states: properties without a temporal operator. */
  readonly initially: readonly StateCheck[];
  /** Checked on every step: `[][A]_v`. */
  readonly actions: readonly ActionPredicate[];
  /** The remaining conjuncts of each property. They are checked later, on the state graph. */
  readonly temporal: readonly TemporalProperty[];
  /** Collects the names of the checks that passed in some state only because of `readsUnsent`. */
  readonly skipped: Set<string>;
}

/**
 * The test of a formula without action or temporal parts. The planner makes one leaf of such a formula. Compound ones
 * arise later, when the constants switch the temporal parts off, as in `P \/ Q \/ (On /\ <>R)`.
 */
function testOf(formula: Formula): StateCheck['holds'] | undefined {
  switch (formula.kind) {
    case 'constant':
      return () => formula.value;
    case 'state':
      return (state) => formula.holds(state);
    case 'not': {
      const operand = testOf(formula.operand);
      return operand && ((state) => !operand(state));
    }
    case 'and':
    case 'or': {
      const operands = formula.operands.map(testOf);
      if (!operands.every((operand) => operand !== undefined)) return undefined;
      const quantifier = formula.kind === 'and' ? 'every' : 'some';
      return (state) => operands[quantifier]((operand) => operand(state));
    }
    case 'implies':
      return testOf({ kind: 'or', operands: [{ kind: 'not', operand: formula.left }, formula.right] });
    case 'equivalent': {
      const left = testOf(formula.left);
      const right = testOf(formula.right);
      return left && right && ((state) => left(state) === right(state));
    }
    default:
      return undefined;
  }
}

export function isStatePredicate(formula: Formula): boolean {
  return testOf(formula) !== undefined;
}

/** True for `[]P` and `[][A]_v`, which have no memory. */
export function isOfEachStep(formula: Formula): boolean {
  return (
    formula.kind === 'always' && (formula.operand.kind === 'action' || isStatePredicate(formula.operand))
  );
}

/**
 * Conjuncts of the formula, with [] distributed over conjunctions and doubled [] removed. Each keeps the values of the
 * quantifiers around it, because a SYMMETRY is wrong for a conjunct that follows one of its values.
 */
export function conjunctsOf(formula: Formula): Formula[] {
  const { bound = [] } = formula;
  const withBound = (conjunct: Formula): Formula =>
    bound.length === 0 ? conjunct : { ...conjunct, bound: [...bound, ...(conjunct.bound ?? [])] };
  if (formula.kind === 'and') return formula.operands.flatMap(conjunctsOf).map(withBound);
  if (formula.kind !== 'always') return [formula];
  return conjunctsOf(formula.operand).map((operand) =>
    withBound(operand.kind === 'always' ? operand : { kind: 'always', operand }),
  );
}

/** Splits every property into safety checks and a temporal remainder. */
export function safetyChecksOf(model: Model): SafetyChecks {
  const always: StateCheck[] = model.invariants.map((invariant) => ({
    kind: 'invariant',
    name: invariant.name,
    holds: (state) => invariant.holds(state),
    isUntouched: invariant.isUntouched,
    reads: invariant.reads,
  }));
  const initially: StateCheck[] = [];
  const actions: ActionPredicate[] = [];
  const temporal: TemporalProperty[] = [];
  for (const { name, span, formula, whole } of model.properties) {
    const remaining: Formula[] = [];
    for (const conjunct of conjunctsOf(formula)) {
      const body = conjunct.kind === 'always' ? conjunct.operand : conjunct;
      const holds = testOf(body);
      const isUntouched = body.kind === 'state' ? body.isUntouched : undefined;
      if (holds !== undefined)
        (conjunct.kind === 'always' ? always : initially).push({
          kind: 'property',
          name,
          holds,
          isUntouched,
          reads: body.kind === 'state' ? body.reads : undefined,
        });
      else if (conjunct.kind === 'always' && body.kind === 'action')
        actions.push({
          name,
          span,
          holds: (before, after) => body.holds(before, after),
          isUntouched: body.isUntouched,
          reads: body.reads,
        });
      else remaining.push(conjunct);
    }
    const [only, ...others] = remaining;
    if (only !== undefined)
      temporal.push({
        name,
        span,
        formula: others.length === 0 ? only : { kind: 'and', operands: remaining },
        ...(whole && { whole }),
      });
  }
  const skipped = new Set<string>();
  const excused = (check: StateCheck): StateCheck => ({
    ...check,
    holds: (state) => {
      try {
        if (check.holds(state)) return true;
        if (!readsUnsent(model, check, state)) return false;
      } catch (error) {
        if (!(error instanceof TlaEvaluationError && readsUnsent(model, check, state))) throw error;
      }
      skipped.add(check.name);
      return true;
    },
  });
  return {
    always: model.unsentIn === undefined ? always : always.map(excused),
    initially,
    actions,
    temporal,
    skipped,
  };
}

/**
 * True if every predicate holds. Calls `evaluating` before each one, so that the caller can attribute an error.
 * Untouched predicates are skipped, because they held in the parent state.
 */
export function allHold(
  predicates: readonly StatePredicate[],
  state: State,
  evaluating: (name: string) => void,
): boolean {
  for (let index = 0; index < predicates.length; index += 1) {
    const predicate = predicates[index] as StatePredicate;
    if (predicate.isUntouched?.() === true) continue;
    evaluating(predicate.name);
    if (!predicate.holds(state)) return false;
  }
  return true;
}
