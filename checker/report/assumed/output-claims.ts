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
 *
 * In `TypeOk /\ Len(shipped) <= Len(paid)`, the second conjunct speaks of what the hosts see, although the whole does not.
 * So such a conjunct is a claim of its own.
 */
export function claimsForViews(program: CheckedProgram, answers: readonly string[]): Claims {
  const outputs = globalOutputsOf(program).map(({ variable }) => variable.name);
  const isRelevant = (claim: Claim): boolean => readsSeveralQueues(program, answers, claim);
  const partsOf = (
    wholes: readonly Claim[],
    stateCount: number,
    seen: readonly string[],
  ): readonly Claim[] => {
    const mixed = wholes.filter((whole) => !readsOnly(outputs, whole));
    return [...new Set(mixed.map(({ name }) => name))]
      .flatMap((name) => conjunctsOf(program, name, stateCount))
      .filter((part) => readsOnly(seen, part) && isRelevant(part));
  };
  const checks = safetyChecksOf(program.model);
  const invariants = checks.always.filter(isRelevant);
  const actions = checks.actions.filter(isRelevant);
  return {
    invariants: [...invariants, ...partsOf(invariants, 1, [...outputs, ...answers])],
    actions: [...actions.filter((whole) => readsOnly(outputs, whole)), ...partsOf(actions, 2, outputs)],
  };
}

/** Leaves out a type such as `lines \in Seq(Nat)`. */
function conjunctsOf({ model }: CheckedProgram, name: string, stateCount: number): readonly Claim[] {
  const { layout, bound } = model.spec;
  const reads = new Reads(layout, [...bound.spec.operators, ...bound.added]);
  const isType = (core: Core): boolean =>
    operatorOf(core) === '\\in' && operatorOf(operandsOf(core)[1] as Core) === 'Seq';
  return conjunctsByClaim(model)(name, stateCount)
    .filter(({ core }) => !isType(core))
    .map(({ core, holds }) => ({
      name,
      reads: reads.ofBody(core),
      holds: (...states: readonly State[]) => holds(...states.map((state) => model.valuesOf(state).slice())),
    }));
}

function readsSeveralQueues(program: CheckedProgram, answers: readonly string[], { reads }: Claim): boolean {
  const read = globalOutputsOf(program).filter(({ variable }) => reads?.has(variable.name) ?? true);
  const readsAnswers = answers.some((name) => reads?.has(name) === true);
  return (
    read.length > (readsAnswers ? 0 : 1) ||
    read.some((one) => one.parameter.arity > 0 || program.writersOf(one).length > 1)
  );
}
