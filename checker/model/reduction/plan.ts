/** Works out what a reduction may do to a model, and what keeps it from doing more. */
import type { LoweredArchetype, ModelVariable } from '../../../compiler/internals.ts';
import type { ExecutableModel } from '../executable-model.ts';
import { Reads } from '../plan/reads.ts';
import { readsStatistics, setsRegisters } from '../tlc-statistics.ts';
import type { DeadVariables } from './dead-variables.ts';
import { deadVariables } from './dead-variables.ts';
import { Mentions } from './mentions.ts';
import type { Sight } from './sight.ts';
import { sightOf } from './sight.ts';

export interface ReductionPlan {
  readonly mentions: Mentions;
  readonly sight: Sight;
  /** The names of the variables that formulas read. */
  readonly visible: ReadonlySet<string>;
  /** Without those that formulas can see. */
  readonly dead: DeadVariables;
  /** Says which dead variables stay, and why. */
  readonly kept: readonly string[];
  /** The reason that no steps can be merged, if it is known before the search. */
  readonly againstMerging: string | undefined;
}

/** Returns the reason if nothing can be reduced. */
export function planReduction(model: ExecutableModel): ReductionPlan | string {
  const { parts } = model;
  const { layout, spec } = parts;
  const { actions, stepFilters } = parts.plan.specification;
  if (layout.pc === undefined) return 'only the processes of PlusCal and Modular PlusCal can be reduced';
  if (model.processes.length === 0) return 'there is no process';
  if (actions.length + stepFilters.length > 0)
    return "the specification adds to the algorithm's steps or restricts them, and so may read any variable";
  if (model.hasView) return 'the VIEW decides which states are equal';
  if (readsStatistics(model) || setsRegisters(model)) return 'TLCGet and TLCSet could see the difference';
  if (model.postconditions.length > 0) return 'a POSTCONDITION can read the counts of states';
  const reads = new Reads(layout, [...spec.operators, ...spec.bound.added]);
  const sight = sightOf(parts, reads);
  const blind = sight.watchers.find(({ variables }) => variables === undefined);
  if (blind !== undefined)
    return `${blind.name} may read any variable, through ENABLED, vars or an action of the algorithm`;
  const mentions = new Mentions(layout, reads);
  const macro = layout.mappingMacros.find((each) => mentions.inMacro(each).length > 0);
  if (macro !== undefined) return `the mapping macro ${macro.name} reads variables through a definition`;
  const all = deadVariables(parts, mentions);
  const watcherOf = ({ name }: ModelVariable): string | undefined =>
    sight.watchers.find(({ variables }) => variables?.has(name) === true)?.name;
  // Calls save the variables of procedures on the stack.
  const observerOf = (variable: ModelVariable, body: LoweredArchetype): string | undefined =>
    watcherOf(variable) ??
    (layout.procedures.includes(body) ? layout.stack && watcherOf(layout.stack) : undefined);
  const kept = new Map<string, Set<string>>();
  const isUnseen = (variable: ModelVariable, body: LoweredArchetype): boolean => {
    const observer = observerOf(variable, body);
    if (observer !== undefined)
      kept.set(observer, (kept.get(observer) ?? new Set<string>()).add(variable.name));
    return observer === undefined;
  };
  const dead: DeadVariables = new Map(
    [...all].map(([body, byLabel]) => [
      body,
      new Map(
        [...byLabel].map(([label, variables]) => [label, variables.filter((each) => isUnseen(each, body))]),
      ),
    ]),
  );
  return {
    mentions,
    sight,
    visible: new Set(sight.watchers.flatMap(({ variables = [] }) => [...variables])),
    dead,
    kept: [...kept].map(([observer, names]) => `${observer} can see ${[...names].join(', ')}`),
    againstMerging: againstMerging(model, watcherOf(layout.pc)),
  };
}

function againstMerging(model: ExecutableModel, watcherOfPc: string | undefined): string | undefined {
  if (model.processes.length < 2) return 'there is only one process';
  if (watcherOfPc !== undefined) return `${watcherOfPc} does more with pc than compare it with fixed labels`;
  const ofSteps = model.possible.find(({ isAction }) => isAction === true);
  if (ofSteps !== undefined) return `possibility ${ofSteps.name} is about single steps`;
  const [impure] = model.impurities.steps;
  return impure && `trying a step would run ${impure.operator} too`;
}
