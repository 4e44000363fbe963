/** Selects the claims, and the conjuncts of claims, that host-views.ts must test. */
import type { Core } from '../../../compiler/internals.ts';
import { conjunctsByClaim } from '../../claim-conjuncts.ts';
import type { Claim } from '../../claim-conjuncts.ts';
import type { State } from '../../model/index.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { Reads } from '../../model/plan/reads.ts';
import { safetyChecksOf } from '../../search/index.ts';
import type { CheckedProgram } from './checked-program.ts';
import { operandsOf, operatorOf } from './data-flow.ts';
import { readsOnly } from './host-views.ts';
import type { Claims } from './host-views.ts';

/** One argument for each global variable that is an output. */
export function globalOutputsOf(program: CheckedProgram): readonly ProgramParameter[] {
  const global = program
    .parametersWith('OutputChannel')
    .filter(({ mapping }) => mapping.variable !== undefined);
  return [...new Map(global.map((one) => [one.variable, one])).values()];
}

/**
 * The claims that read the writes of several queues, or an output and one of the variables of `answers`. A property of steps
 * must read nothing but outputs, since an arrival changes nothing else.
 */
export function wholeClaimsOf(program: CheckedProgram, answers: readonly string[]): Claims {
  const { always, actions } = safetyChecksOf(program.model);
  const outputs = globalOutputsOf(program).map(({ variable }) => variable.name);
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
  const outputs = globalOutputsOf(program).map(({ variable }) => variable.name);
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
  const read = globalOutputsOf(program).filter(({ variable }) => reads?.has(variable.name) ?? true);
  const readsAnswers = answers.some((name) => reads?.has(name) === true);
  return (
    read.length > (readsAnswers ? 0 : 1) ||
    read.some((one) => one.parameter.arity > 0 || program.writersOf(one).length > 1)
  );
}
