import type { Term, TermTable } from './terms.ts';

/** If `given` is true infinitely often, so is `then`. */
export interface Streett {
  readonly given: Term;
  readonly then: Term;
}

/** Conjuncts that only the cycle of a behaviour decides. */
export interface Limits {
  /** Propositional terms, each true infinitely often. */
  readonly recurring: readonly Term[];
  readonly streett: readonly Streett[];
}

/** One disjunct of a formula. A behaviour satisfies it by satisfying all its fields. */
export interface Branch {
  /** The terms that need an automaton. */
  readonly obligations: readonly Term[];
  /** True if the obligations need only hold for some suffix of the behaviour. */
  readonly startsAnywhere: boolean;
  /** A propositional term that is eventually always true. */
  readonly persisting: Term;
  /** Branches share these objects. */
  readonly limits: readonly Limits[];
}

const MAX_BRANCHES = 256;

/** A conjunction, in which the limits that need no further splitting are set apart. */
export interface Conjunction {
  readonly limits: readonly Limits[];
  readonly rest: Term;
}

/** Adds a formula to a conjunction. The limits of that are not looked at again, so there may be many. */
export function conjoined(table: TermTable, formula: Term, given?: Conjunction): Conjunction {
  const whole = table.and([formula, given?.rest ?? table.true]);
  const recurring: Term[] = [];
  const streett: Streett[] = [];
  const rest: Term[] = [];
  for (const each of conjunctsOf(whole)) {
    const pair = streettOf(each);
    if (pair !== undefined) streett.push({ given: table.not(pair.persists), then: pair.recurs });
    else if (each.kind === 'recurs') recurring.push(each.operand);
    else rest.push(each);
  }
  return { limits: [{ recurring, streett }, ...(given?.limits ?? [])], rest: table.and(rest) };
}

function conjunctsOf(term: Term): readonly Term[] {
  return term.kind === 'and' ? term.operands : [term];
}

/**
 * Splits a conjunction into a disjunction of branches. Multiplying out several disjunctions stops at `maximum` branches.
 * The automaton handles the remaining ones, at the cost of more states.
 */
export function* branchesOf(
  table: TermTable,
  formula: Conjunction,
  maximum: number = MAX_BRANCHES,
): Generator<Branch> {
  const open: Conjunction[] = [formula];
  let multiplied = 1;
  for (let next = open.pop(); next !== undefined; next = open.pop()) {
    const { limits, rest } = next;
    if (rest === table.false) continue;
    const conjuncts = conjunctsOf(rest);
    const [chosen, another] = conjuncts.filter(mustBranch);
    let disjuncts: readonly Term[] | undefined;
    if (chosen?.kind === 'or' && (another === undefined ? maximum > 0 : multiplied < maximum)) {
      const others = conjuncts.filter((each) => each !== chosen);
      disjuncts = choicesOf(table, chosen.operands).map((choice) => table.and([...others, choice]));
      if (another !== undefined) multiplied += disjuncts.length;
    } else if (maximum > 0) disjuncts = disjunctsOf(table, rest);
    if (disjuncts === undefined) yield branchOf(table, conjuncts, limits);
    // Popped from the end, so that branches come in the order of the operands.
    else
      for (const each of disjuncts.toReversed())
        open.push(conjoined(table, each, { limits, rest: table.true }));
  }
}

/**
 * Splits a term at a disjunction of temporal terms, such as the instances of a quantifier. One automaton for them all would
 * need the memory of all their products at once. Undefined if there is none, or if several would have to be multiplied out.
 */
function disjunctsOf(table: TermTable, term: Term): readonly Term[] | undefined {
  if (term.isPropositional) return undefined;
  if (term.kind === 'eventually')
    return disjunctsOf(table, term.operand)?.map((each) => table.eventually(each));
  if (term.kind === 'and') {
    const parts = term.operands.map((each) => disjunctsOf(table, each));
    const [only, another] = parts.filter((each) => each !== undefined);
    if (another !== undefined) return undefined;
    return only?.map((one) => table.and(term.operands.map((each, at) => (parts[at] === only ? one : each))));
  }
  if (term.kind !== 'or' || term.isLimit) return undefined;
  // A propositional disjunct may guard the others, so each part keeps it.
  const guards = term.operands.filter((each) => each.isPropositional);
  const parts = term.operands.flatMap((each) =>
    each.isPropositional ? [] : (disjunctsOf(table, each) ?? [each]),
  );
  return parts.length < 2 ? undefined : parts.map((each) => table.or([...guards, each]));
}

/** True for a disjunction that contains limits and is not a single Streett pair. */
function mustBranch(term: Term): boolean {
  return term.kind === 'or' && term.containsLimit && streettOf(term) === undefined;
}

/** Matches `recurs(p) \/ persists(q)` and returns p and q. */
function streettOf(term: Term): { readonly recurs: Term; readonly persists: Term } | undefined {
  if (term.kind !== 'or' || term.operands.length !== 2) return undefined;
  const recurs = term.operands.find((each) => each.kind === 'recurs');
  const persists = term.operands.find((each) => each.kind === 'persists');
  if (recurs?.kind !== 'recurs' || persists?.kind !== 'persists') return undefined;
  return { recurs: recurs.operand, persists: persists.operand };
}

/**
 * Groups disjuncts into branches. Those without limits stay together. There is at most one `recurs`, and it pairs with
 * one `persists`.
 */
function choicesOf(table: TermTable, operands: readonly Term[]): Term[] {
  const others = operands.filter((each) => !each.containsLimit);
  const recurs = operands.filter((each) => each.kind === 'recurs');
  const persists = operands.filter((each) => each.kind === 'persists');
  const rest = operands.filter(
    (each) => each.containsLimit && each.kind !== 'recurs' && each.kind !== 'persists',
  );
  const pair = recurs.length > 0 ? [table.or([...recurs, ...persists.slice(0, 1)])] : persists.slice(0, 1);
  return [...(others.length > 0 ? [table.or(others)] : []), ...pair, ...persists.slice(1), ...rest];
}

function branchOf(table: TermTable, conjuncts: readonly Term[], limits: readonly Limits[]): Branch {
  const obligations = conjuncts.filter((each) => each.kind !== 'persists' && each !== table.true);
  const persisting = table.and(conjuncts.flatMap((each) => (each.kind === 'persists' ? [each.operand] : [])));
  const [only] = obligations;
  // Limits and <>f hold for a behaviour if they hold for a suffix, and every state of the graph is reachable.
  if (only === undefined) return { obligations: [], startsAnywhere: true, persisting, limits };
  if (only.kind === 'eventually' && obligations.length === 1) {
    return { obligations: [only.operand], startsAnywhere: true, persisting, limits };
  }
  return { obligations, startsAnywhere: false, persisting, limits };
}
