import type {
  ActionPredicate,
  Formula,
  Model,
  State,
  StatePredicate,
  TemporalProperty,
} from '../model/index.ts';
import { awaitsCrash } from '../model/index.ts';

/** A state predicate, with the kind and name under which a violation is reported. */
export interface StateCheck {
  readonly kind: 'invariant' | 'property';
  readonly name: string;
  holds(state: State): boolean;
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
}

/** An unnamed state predicate. */
type Judgement = Pick<StatePredicate, 'holds' | 'isUntouched'>;

/** Converts a formula to a state predicate. Returns undefined if it has action or temporal parts. */
function judgementOf(formula: Formula): Judgement | undefined {
  switch (formula.kind) {
    case 'constant':
      return { holds: () => formula.value };
    case 'state':
      return { holds: (state) => formula.holds(state), isUntouched: formula.isUntouched };
    case 'not': {
      const operand = judgementOf(formula.operand);
      return operand && { holds: (state) => !operand.holds(state), isUntouched: operand.isUntouched };
    }
    case 'and':
    case 'or': {
      const operands = formula.operands.map(judgementOf);
      if (!operands.every((operand) => operand !== undefined)) return undefined;
      const isUntouched = untouchedAll(operands);
      return formula.kind === 'and'
        ? { holds: (state) => operands.every((operand) => operand.holds(state)), isUntouched }
        : { holds: (state) => operands.some((operand) => operand.holds(state)), isUntouched };
    }
    case 'implies':
    case 'equivalent': {
      const left = judgementOf(formula.left);
      const right = judgementOf(formula.right);
      if (left === undefined || right === undefined) return undefined;
      const isUntouched = untouchedAll([left, right]);
      return formula.kind === 'implies'
        ? { holds: (state) => !left.holds(state) || right.holds(state), isUntouched }
        : { holds: (state) => left.holds(state) === right.holds(state), isUntouched };
    }
    default:
      return undefined;
  }
}

export function isStatePredicate(formula: Formula): boolean {
  return judgementOf(formula) !== undefined;
}

/** A compound predicate is untouched if all its operands are. One without operands has yet to be evaluated. */
function untouchedAll(operands: readonly Judgement[]): () => boolean {
  return () => operands.length > 0 && operands.every(({ isUntouched }) => isUntouched?.() === true);
}

/** Conjuncts of the formula, with [] distributed over conjunctions and doubled [] removed. */
export function conjunctsOf(formula: Formula): Formula[] {
  if (formula.kind === 'and') return formula.operands.flatMap(conjunctsOf);
  if (formula.kind !== 'always') return [formula];
  return conjunctsOf(formula.operand).map((operand) =>
    operand.kind === 'always' ? operand : { kind: 'always', operand },
  );
}

/** Splits every property into safety checks and a temporal remainder. */
export function safetyChecksOf(model: Model): SafetyChecks {
  const always: StateCheck[] = model.invariants.map((invariant) => ({
    kind: 'invariant',
    name: invariant.name,
    holds: (state) => invariant.holds(state),
    isUntouched: invariant.isUntouched,
  }));
  const initially: StateCheck[] = [];
  const actions: ActionPredicate[] = [];
  const temporal: TemporalProperty[] = [];
  for (const { name, span, formula } of model.properties) {
    const remaining: Formula[] = [];
    for (const conjunct of conjunctsOf(formula)) {
      const body = conjunct.kind === 'always' ? conjunct.operand : conjunct;
      const judgement = judgementOf(body);
      if (judgement !== undefined)
        (conjunct.kind === 'always' ? always : initially).push({ kind: 'property', name, ...judgement });
      else if (conjunct.kind === 'always' && body.kind === 'action')
        actions.push({
          name,
          span,
          holds: (before, after) => body.holds(before, after),
          isUntouched: body.isUntouched,
        });
      else remaining.push(conjunct);
    }
    const [only, ...others] = remaining;
    if (only !== undefined)
      temporal.push({
        name,
        span,
        formula: others.length === 0 ? only : { kind: 'and', operands: remaining },
      });
  }
  const excused = (check: StateCheck): StateCheck => ({
    ...check,
    holds: (state) => awaitsCrash(model, state) || check.holds(state),
  });
  return {
    always: model.unsentIn === undefined ? always : always.map(excused),
    initially,
    actions,
    temporal,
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
