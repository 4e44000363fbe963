import type { Term, TermTable } from './terms.ts';

/** One way for a step to meet the obligations of an automaton state. */
export interface Transition {
  /** Index into `Automaton.transitions`. */
  readonly id: number;
  /** The automaton's state after the step. */
  readonly target: number;
  /** The ids of the eventualities that this transition postpones. */
  readonly postponed: ReadonlySet<number>;
}

/**
 * A decision tree that selects the transitions for a step. Inner nodes test a propositional term, and leaves hold
 * transitions.
 */
interface Decision {
  /** Undefined in a leaf. */
  readonly ask: Term | undefined;
  yes: Decision | undefined;
  no: Decision | undefined;
  readonly transitions: readonly Transition[];
}

/** A persistent list. Tableau nodes share their tails, so a long formula is never copied. */
type List = { readonly term: Term; readonly rest: List } | undefined;

/** A partly expanded tableau node. */
interface Partial {
  readonly open: List;
  readonly next: List;
  readonly postponed: List;
}

/** A fully expanded one. */
interface Expansion {
  readonly next: ReadonlySet<Term>;
  readonly postponed: List;
}

function prepended(terms: readonly Term[], rest: List): List {
  return terms.reduceRight<List>((list, term) => ({ term, rest: list }), rest);
}

function termsOf(list: List): Term[] {
  const terms: Term[] = [];
  for (let at = list; at !== undefined; at = at.rest) terms.push(at.term);
  return terms;
}

/**
 * A generalised Büchi automaton for a conjunction of terms, built on demand. It follows Gerth, Peled, Vardi and Wolper,
 * "Simple on-the-fly automatic verification of linear temporal logic", with acceptance on transitions.
 *
 * A state is the set of terms that the rest of the behaviour must satisfy. A run is accepting if no eventuality is
 * postponed for ever. Transitions are built only for steps that occur, so a conjunction of n formulas P ~> Q has one
 * transition per step instead of 3^n.
 */
export class Automaton {
  private readonly table: TermTable;
  private readonly states: (readonly Term[])[] = [];
  private readonly numbers = new Map<string, number>();
  private readonly decisions: (Decision | undefined)[] = [];
  private readonly eventualityNumbers = new Map<Term, number>();
  readonly transitions: Transition[] = [];
  readonly initial: number;

  constructor(table: TermTable, obligations: readonly Term[]) {
    this.table = table;
    this.initial = this.stateOf(new Set(obligations.filter((each) => each !== table.true)));
  }

  /** The number of eventualities seen so far. */
  get eventualityCount(): number {
    return this.eventualityNumbers.size;
  }

  /**
   * Returns the transitions for a step. `holds` evaluates a propositional term on that step, and is called only when
   * the result matters.
   */
  transitionsOn(state: number, holds: (term: Term) => boolean): readonly Transition[] {
    let decision = this.decisions[state];
    while (decision?.ask !== undefined) decision = holds(decision.ask) ? decision.yes : decision.no;
    return decision === undefined ? this.decide(state, holds) : decision.transitions;
  }

  private stateOf(terms: ReadonlySet<Term>): number {
    const sorted = [...terms].sort((left, right) => left.id - right.id);
    const key = sorted.map((each) => each.id).join(',');
    const known = this.numbers.get(key);
    if (known !== undefined) return known;
    const number = this.states.length;
    this.states.push(sorted);
    this.numbers.set(key, number);
    return number;
  }

  private eventuality(term: Term): number {
    const known = this.eventualityNumbers.get(term);
    if (known !== undefined) return known;
    const number = this.eventualityNumbers.size;
    this.eventualityNumbers.set(term, number);
    return number;
  }

  /** Builds the transitions for a new kind of step, and adds the tests that led to them to the state's tree. */
  private decide(state: number, holds: (term: Term) => boolean): readonly Transition[] {
    const answers = new Map<Term, boolean>();
    const answerTo = (term: Term): boolean => {
      if (term.kind === 'constant') return term.value;
      const negated = answers.get(this.table.not(term));
      if (negated !== undefined) return !negated;
      if (!answers.has(term)) answers.set(term, holds(term));
      return answers.get(term) === true;
    };
    const transitions = leastDemanding(this.expansionsOf(state, answerTo)).map(({ next, postponed }) => {
      const eventualities = new Set(
        termsOf(postponed)
          .reverse()
          .map((term) => this.eventuality(term)),
      );
      const transition = {
        id: this.transitions.length,
        target: this.stateOf(next),
        postponed: eventualities,
      };
      this.transitions.push(transition);
      return transition;
    });
    const asks = [...answers.keys()];
    const decisionAt = (depth: number): Decision => ({
      ask: asks[depth],
      yes: undefined,
      no: undefined,
      transitions,
    });
    let decision = (this.decisions[state] ??= decisionAt(0));
    for (const [depth, ask] of asks.entries())
      decision = decision[answers.get(ask) === true ? 'yes' : 'no'] ??= decisionAt(depth + 1);
    return transitions;
  }

  private expansionsOf(state: number, answerTo: (term: Term) => boolean): readonly Expansion[] {
    const finished: Expansion[] = [];
    // The terms that have been expanded on the way to a node. Formulas share terms, and each needs to be met only once.
    const met = new Set<Term>();
    const trail: Term[] = [];
    const first: Partial = {
      open: prepended(this.states[state] ?? [], undefined),
      next: undefined,
      postponed: undefined,
    };
    const work = [{ partial: first, metCount: 0 }];
    for (let item = work.pop(); item !== undefined; item = work.pop()) {
      while (trail.length > item.metCount) met.delete(trail.pop() as Term);
      const { open, next, postponed } = item.partial;
      if (open === undefined) {
        finished.push({ next: new Set(termsOf(next)), postponed });
        continue;
      }
      const { term } = open;
      if (met.has(this.table.not(term))) continue;
      const rest: Partial = { open: open.rest, next, postponed };
      const ways = met.has(term) ? [rest] : this.waysToMeet(term, rest, answerTo);
      if (!met.has(term)) trail.push(term);
      met.add(term);
      for (const partial of ways.toReversed()) work.push({ partial, metCount: trail.length });
    }
    return finished;
  }

  /** Expands one obligation into the ways to meet it, now or later. */
  private waysToMeet(term: Term, partial: Partial, answerTo: (term: Term) => boolean): readonly Partial[] {
    if (term.isPropositional) return answerTo(term) ? [partial] : [];
    const now = (obligation: Term): Partial => ({
      ...partial,
      open: { term: obligation, rest: partial.open },
    });
    const next: List = { term, rest: partial.next };
    const later: Partial = { open: partial.open, next, postponed: { term, rest: partial.postponed } };
    switch (term.kind) {
      case 'and':
        return [{ ...partial, open: prepended(term.operands, partial.open) }];
      case 'or': {
        // A true propositional disjunct is the best choice, because it adds no obligation.
        if (term.operands.some((each) => each.isPropositional && answerTo(each))) return [partial];
        const temporal = term.operands.filter((each) => !each.isPropositional);
        const undecided = this.undecided(temporal, answerTo);
        if (undecided === undefined) return temporal.map(now);
        return [
          undecided === this.table.true
            ? partial
            : { ...partial, next: { term: undecided, rest: partial.next } },
        ];
      }
      case 'always':
        return [{ ...now(term.operand), next }];
      case 'eventually':
        if (!term.operand.isPropositional) return [now(term.operand), later];
        return [answerTo(term.operand) ? partial : later];
      case 'persists':
        return [now(this.table.always(term.operand)), later];
      case 'recurs':
        // []<>p: <>p, and the same again later.
        return [answerTo(term.operand) ? { ...partial, next } : later];
      default:
        throw new Error(`${term.kind} is propositional`);
    }
  }

  /**
   * A disjunction such as `[]p \/ <>q` needs no guess while p holds, and is true if that lasts. Returns what remains of it
   * after this step, or undefined if a disjunct must be chosen now. Guessing for n instances would take 2^n states.
   */
  private undecided(disjuncts: readonly Term[], answerTo: (term: Term) => boolean): Term | undefined {
    const remaining: Term[] = [];
    for (const each of disjuncts) {
      if (each.isLimit) remaining.push(each);
      else if ((each.kind !== 'always' && each.kind !== 'eventually') || !each.operand.isPropositional)
        return undefined;
      else if (answerTo(each.operand) === (each.kind === 'always')) remaining.push(each);
      else if (each.kind === 'eventually') return this.table.true;
    }
    return remaining.some(({ kind }) => kind === 'always') ? this.table.or(remaining) : undefined;
  }
}

/**
 * Drops each alternative whose obligations include those of another. Comparing `next` is enough, because it contains
 * the postponed terms.
 */
function leastDemanding(expansions: readonly Expansion[]): readonly Expansion[] {
  const kept: Expansion[] = [];
  for (const each of expansions) {
    if (kept.some((other) => isSubset(other.next, each.next))) continue;
    for (let at = kept.length - 1; at >= 0; at -= 1) {
      const other = kept[at];
      if (other !== undefined && isSubset(each.next, other.next)) kept.splice(at, 1);
    }
    kept.push(each);
  }
  return kept;
}

function isSubset<T>(one: ReadonlySet<T>, other: ReadonlySet<T>): boolean {
  if (one.size > other.size) return false;
  for (const each of one) if (!other.has(each)) return false;
  return true;
}
