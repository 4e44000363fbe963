/** Selects the claims, and the conjuncts of claims, that host-views.ts must test. */
import type { Core } from '../../../compiler/internals.ts';
import { conjunctsByClaim } from '../../claim-conjuncts.ts';
import type { Claim } from '../../claim-conjuncts.ts';
import type { State } from '../../model/index.ts';
import { Reads } from '../../model/plan/reads.ts';
import { safetyChecksOf } from '../../search/index.ts';
import type { CheckedProgram } from './checked-program.ts';
import { operandsOf, operatorOf } from './data-flow.ts';
import { readsOnly } from './host-views.ts';
import type { Claims, Output } from './host-views.ts';

/** The slots that are outputs. An output that an instance passes as an expression has one for each process. */
export function outputsOf(program: CheckedProgram): readonly Output[] {
  const outputs = program.parametersWith('OutputChannel').flatMap((one) =>
    program.slotsOf(one).map((slot) => ({
      name: one.variable.name,
      arity: one.parameter.arity,
      slot,
      writerCount: program.writersOf(one).length,
    })),
  );
  return [...new Map(outputs.map((one) => [one.slot, one])).values()];
}

/**
 * The claims that read the writes of several queues, or an output and one of the variables of `answers`. A property of steps
 * must read nothing but outputs, since an arrival changes nothing else.
 */
export function wholeClaimsOf(program: CheckedProgram, answers: readonly string[]): Claims {
  const { always, actions } = safetyChecksOf(program.model);
  const outputs = outputsOf(program).map(({ name }) => name);
  const isRelevant = (claim: Claim): boolean => readsSeveralQueues(program, answers, claim);
  return {
    invariants: always.filter(isRelevant),
    actions: actions.filter((action) => isRelevant(action) && readsOnly(outputs, action)),
  };
}

/**
 * In `TypeOk /\ Len(shipped) <= Len(paid)`, the second conjunct speaks of what the hosts see, although the whole does not.
 * This gives such conjuncts, under the names of their claims.
 */
export function hostConjunctsOf(program: CheckedProgram, answers: readonly string[]): Claims {
  const { always, actions } = safetyChecksOf(program.model);
  const outputs = outputsOf(program).map(({ name }) => name);
  const isRelevant = (claim: Claim): boolean => readsSeveralQueues(program, answers, claim);
  const partsOf = (claims: readonly Claim[], stateCount: number): readonly Claim[] =>
    [...new Set(claims.filter(isRelevant).map(({ name }) => name))]
      .flatMap((name) => conjunctsOf(program, name, stateCount))
      .filter(isRelevant);
  return {
    invariants: partsOf(always, 1).filter((part) => readsOnly([...outputs, ...answers], part)),
    actions: partsOf(actions, 2).filter((part) => readsOnly(outputs, part)),
  };
}

function conjunctsOf({ model }: CheckedProgram, name: string, stateCount: number): readonly Claim[] {
  const { layout, bound } = model.spec;
  const reads = new Reads(layout, [...bound.spec.operators, ...bound.added]);
  return conjunctsByClaim(model)(name, stateCount)
    .filter(({ core }) => !isType(core, reads))
    .map(({ core, holds }) => ({
      name,
      reads: reads.ofBody(core),
      holds: (...states: readonly State[]) => holds(...states.map((state) => model.valuesOf(state).slice())),
    }));
}

/** True for `lines \in Seq(Nat)` and `\A i \in DOMAIN lines : lines[i] \in Nat`. */
function isType(core: Core, reads: Reads): boolean {
  if (core.kind === 'quantifier') return core.quantifier === '\\A' && isType(core.body, reads);
  if (operatorOf(core) !== '\\in') return false;
  const [value, set] = operandsOf(core) as readonly [Core, Core];
  return (value.kind === 'name' || value.kind === 'functionApplication') && reads.of(set)?.size === 0;
}

function readsSeveralQueues(program: CheckedProgram, answers: readonly string[], { reads }: Claim): boolean {
  const read = outputsOf(program).filter(({ name }) => reads?.has(name) ?? true);
  const readsAnswers = answers.some((name) => reads?.has(name) === true);
  return (
    read.length > (readsAnswers ? 0 : 1) ||
    read.some(({ arity, writerCount }) => arity > 0 || writerCount > 1)
  );
}
