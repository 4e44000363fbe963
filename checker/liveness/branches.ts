import type { Term, TermTable } from './terms.ts';

/** If `given` is true infinitely often, so is `then`. */
export interface Streett {
  readonly given: Term;
  readonly then: Term;
}

/** One disjunct of a formula. A behaviour satisfies it by satisfying all its fields. */
export interface Branch {
  /** The terms that need an automaton. */
  readonly obligations: readonly Term[];
  /** True if the obligations need only hold for some suffix of the behaviour. */
  readonly startsAnywhere: boolean;
  /** Propositional terms, each true infinitely often. */
  readonly recurring: readonly Term[];
  /** A propositional term that is eventually always true. */
  readonly persisting: Term;
  readonly streett: readonly Streett[];
}

const MAX_BRANCHES = 256;

/**
 * Splits a formula into a disjunction of branches. Splitting stops at `maximum`. The automaton handles the remaining
 * disjunctions, at the cost of more states.
 */
export function branchesOf(
  table: TermTable,
  formula: Term,
  maximum: number = MAX_BRANCHES,
): readonly Branch[] {
  const branches: Branch[] = [];
  const open: Term[] = [formula];
  for (let term = open.pop(); term !== undefined; term = open.pop()) {
    if (term === table.false) continue;
    const conjuncts = term.kind === 'and' ? term.operands : [term];
    const chosen = conjuncts.find((each) => mustBranch(each));
    if (chosen?.kind === 'or' && open.length + branches.length + 1 < maximum) {
      const rest = conjuncts.filter((each) => each !== chosen);
      // Popped from the end, so that branches come in the order of the operands.
      for (const choice of choicesOf(table, chosen.operands).reverse())
        open.push(table.and([...rest, choice]));
    } else {
      branches.push(branchOf(table, conjuncts));
    }
  }
  return branches;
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

function branchOf(table: TermTable, conjuncts: readonly Term[]): Branch {
  const obligations: Term[] = [];
  const recurring: Term[] = [];
  const persisting: Term[] = [];
  const streett: Streett[] = [];
  for (const each of conjuncts) {
    const pair = streettOf(each);
    if (pair !== undefined) streett.push({ given: table.not(pair.persists), then: pair.recurs });
    else if (each.kind === 'recurs') recurring.push(each.operand);
    else if (each.kind === 'persists') persisting.push(each.operand);
    else if (each !== table.true) obligations.push(each);
  }
  const limits = { recurring, persisting: table.and(persisting), streett };
  const [only] = obligations;
  // Limits and <>f hold for a behaviour if they hold for a suffix, and every state of the graph is reachable.
  if (only === undefined) return { obligations: [], startsAnywhere: true, ...limits };
  if (only.kind === 'eventually' && obligations.length === 1) {
    return { obligations: [only.operand], startsAnywhere: true, ...limits };
  }
  return { obligations, startsAnywhere: false, ...limits };
}
