import { describe, expect, it } from 'vitest';
import { branchesOf, conjoined } from '../../../checker/liveness/branches.ts';
import { termOf } from '../../../checker/liveness/term-of.ts';
import { TermTable } from '../../../checker/liveness/terms.ts';
import type { Term } from '../../../checker/liveness/terms.ts';
import type { Formula } from '../../../checker/model/index.ts';
import { always, and, equivalent, eventually, implies, leadsTo, not, or } from './toy.ts';

const named = (text: string): Formula => ({ kind: 'state', text, holds: () => true });
const p = named('p');
const q = named('q');
const r = named('r');

function text(term: Term): string {
  switch (term.kind) {
    case 'constant':
      return String(term.value);
    case 'leaf':
      return `${term.positive ? '' : '~'}${term.leaf.text}`;
    case 'and':
    case 'or':
      return `(${term.operands.map(text).join(term.kind === 'and' ? ' & ' : ' | ')})`;
    default:
      return `${term.kind}(${text(term.operand)})`;
  }
}

function normal(formula: Formula): string {
  return text(termOf(new TermTable(), formula));
}

describe('a formula as a term', () => {
  it.each([
    ['negations move to the leaves', not(leadsTo(p, q)), 'eventually((p & always(~q)))'],
    ['repeated operators collapse', always(always(eventually(eventually(p)))), 'recurs(p)'],
    ['[]<>[]p is <>[]p', always(eventually(always(p))), 'persists(p)'],
    ['<>[]<>p is []<>p', eventually(always(eventually(p))), 'recurs(p)'],
    ['[] of a conjunction keeps one []', and(always(p), always(q)), 'always((p & q))'],
    ['<> of a disjunction is one <>', or(eventually(p), eventually(q)), 'eventually((p | q))'],
    ['[]<> takes conjuncts apart', always(eventually(and(p, eventually(q)))), '(recurs(p) & recurs(q))'],
    ['[]<> keeps what has to coincide', always(eventually(and(p, q))), 'recurs((p & q))'],
    ['limits leave []', always(or(p, always(eventually(q)))), '(always(p) | recurs(q))'],
    ['limits leave <>', eventually(and(p, eventually(always(q)))), '(eventually(p) & persists(q))'],
    [
      'strong fairness is a pair',
      implies(always(eventually(p)), always(eventually(q))),
      '(recurs(q) | persists(~p))',
    ],
    [
      'weak fairness is one condition',
      or(always(eventually(not(p))), always(eventually(q))),
      'recurs((~p | q))',
    ],
    ['contradictions are FALSE', and(eventually(p), not(eventually(p))), 'false'],
    ['a tautology becomes TRUE', implies(leadsTo(p, q), leadsTo(p, q)), 'true'],
    ['p <=> p is TRUE', equivalent(p, p), 'true'],
  ] as const)('%s', (_, formula, expected) => {
    // The order of operands that are not propositional does not matter.
    const parts = (each: string): string => [...each].sort().join('');
    expect(parts(normal(formula))).toBe(parts(expected));
  });

  it('predicates keep their order, because one may guard the next', () => {
    expect(normal(implies(p, or(q, r)))).toBe('(~p | q | r)');
    expect(normal(not(implies(p, or(q, r))))).toBe('(p & ~q & ~r)');
  });
});

describe('branches', () => {
  function branches(formula: Formula, maximum?: number): string[] {
    const table = new TermTable();
    return [...branchesOf(table, conjoined(table, termOf(table, formula)), maximum)].map((branch) =>
      [
        branch.startsAnywhere ? 'anywhere' : 'initially',
        ...branch.obligations.map(text),
        ...branch.limits.flatMap(({ recurring }) => recurring).map((each) => `recurs ${text(each)}`),
        ...(branch.persisting === table.true ? [] : [`persists ${text(branch.persisting)}`]),
        ...branch.limits
          .flatMap(({ streett }) => streett)
          .map(({ given, then }) => `${text(given)} -> ${text(then)}`),
      ].join(', '),
    );
  }
  const often = (each: Formula): Formula => always(eventually(each));

  it('a prefix-independent branch may start in any state', () => {
    expect(branches(often(p))).toEqual(['anywhere, recurs p']);
    expect(branches(not(leadsTo(p, q)))).toEqual(['anywhere, (p & always(~q))']);
    expect(branches(always(p))).toEqual(['initially, always(p)']);
    expect(branches(and(eventually(p), always(q)))[0]).toMatch(/^initially/);
  });

  it('an implication between limits becomes a Streett pair', () => {
    expect(branches(implies(often(p), often(q)))).toEqual(['anywhere, p -> q']);
  });

  it('each disjunct becomes a branch', () => {
    expect(branches(or(often(p), always(q)))).toHaveLength(2);
    expect(branches(and(or(often(p), always(q)), or(often(q), always(r))))).toHaveLength(4);
  });

  it('each instance of a quantifier becomes a branch, also below <> and beside a premise', () => {
    const instances = and(leadsTo(p, q), leadsTo(q, r));
    expect(branches(not(instances))).toEqual(['anywhere, (p & always(~q))', 'anywhere, (q & always(~r))']);
    expect(branches(not(implies(r, instances)))).toHaveLength(2);
  });

  it('disjuncts beyond the branch limit are left to the automaton', () => {
    expect(branches(and(or(often(p), always(q)), or(often(q), always(r))), 0)).toHaveLength(1);
  });
});
