/** Works out what a reduction may do to a model, and what keeps it from doing more. */
import type { LoweredArchetype, ModelLayout, ModelVariable } from '../../../compiler/internals.ts';
import type { ExecutableModel } from '../executable-model.ts';
import { Reads } from '../plan/reads.ts';
import { readsStatistics, setsRegisters } from '../tlc-statistics.ts';
import type { DeadVariables } from './dead-variables.ts';
import { deadVariables } from './dead-variables.ts';
import type { Mailbox } from './mailboxes.ts';
import { mailboxesOf } from './mailboxes.ts';
import { Mentions } from './mentions.ts';
import type { Watcher } from './sight.ts';
import { isReadBy, watchersOf } from './sight.ts';

export interface ReductionPlan {
  readonly mentions: Mentions;
  readonly watchers: readonly Watcher[];
  /** Without those that must stay because formulas can see them. */
  readonly dead: DeadVariables;
  /** The dead variables that invariants read, but each value alone. A value is checked before it is reset. */
  readonly checked: ReadonlySet<ModelVariable>;
  /** Says which dead variables stay, and why. */
  readonly kept: readonly string[];
  /** Those that only references use, and no formula reads. */
  readonly mailboxes: ReadonlyMap<ModelVariable, Mailbox>;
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
  const reads = new Reads(layout, [...spec.bound.spec.operators, ...spec.bound.added]);
  const watchers = watchersOf(parts, reads);
  const blind = watchers.find(({ seesAll }) => seesAll);
  if (blind !== undefined)
    return `${blind.name} may read any variable, through ENABLED, vars or an action of the algorithm`;
  const mentions = new Mentions(layout, reads);
  const macro = layout.mappingMacros.find((each) => mentions.inMacro(each).length > 0);
  if (macro !== undefined) return `the mapping macro ${macro.name} reads variables through a definition`;
  const isMailbox = ([variable]: readonly [ModelVariable, Mailbox]): boolean =>
    !mentions.isInCode(variable) && !watchers.some((watcher) => isReadBy(watcher, variable.name));
  return {
    mentions,
    watchers,
    ...unseenAmong(deadVariables(parts, mentions), layout, watchers),
    mailboxes: new Map([...mailboxesOf(layout)].filter(isMailbox)),
    againstMerging: againstMerging(model, watchers),
  };
}

function unseenAmong(
  all: DeadVariables,
  { procedures }: ModelLayout,
  watchers: readonly Watcher[],
): Pick<ReductionPlan, 'dead' | 'checked' | 'kept'> {
  const checked = new Set<ModelVariable>();
  const kept = new Map<string, Set<string>>();
  const mayReset = (variable: ModelVariable, body: LoweredArchetype): boolean => {
    const { name } = variable;
    const readers = watchers.filter((watcher) => isReadBy(watcher, name));
    // Calls save the variables of procedures on the stack.
    const observer =
      readers.find((watcher) => !readsAlone(watcher, variable)) ??
      watchers.find((watcher) => procedures.includes(body) && isReadBy(watcher, 'stack'));
    if (observer !== undefined)
      kept.set(observer.name, (kept.get(observer.name) ?? new Set<string>()).add(name));
    else if (readers.length > 0) checked.add(variable);
    return observer === undefined;
  };
  const dead: DeadVariables = new Map(
    [...all].map(([body, byLabel]) => {
      const unseen = [...new Set([...byLabel.values()].flat())].filter((each) => mayReset(each, body));
      const labels = [...byLabel].map(
        ([label, some]) => [label, some.filter((each) => unseen.includes(each))] as const,
      );
      return [body, new Map(labels)];
    }),
  );
  return {
    dead,
    checked,
    kept: [...kept].map(([name, names]) => `${name} can see ${[...names].join(', ')}`),
  };
}

/** True if each instance reads only this variable, and only that of one process. */
function readsAlone({ isCheckable, whole, indexed }: Watcher, { name, place }: ModelVariable): boolean {
  const isAlone = [...whole, ...indexed].every((each) => each === name);
  return isCheckable && isAlone && (place.kind === 'shared' || whole.size === 0);
}

function againstMerging(model: ExecutableModel, watchers: readonly Watcher[]): string | undefined {
  if (model.processes.length < 2) return 'there is only one process';
  const ofPc = watchers.find(
    ({ labelSets, isCheckable, whole }) => labelSets === undefined && (!isCheckable || whole.has('pc')),
  );
  if (ofPc !== undefined) return `${ofPc.name} does more with pc than compare it with fixed labels`;
  if (model.symmetry !== undefined && model.symmetry.targets === undefined)
    return 'the SYMMETRY changes the domain of a variable';
  const ofSteps = model.possible.find(({ isAction }) => isAction === true);
  if (ofSteps !== undefined) return `possibility ${ofSteps.name} is about single steps`;
  const [impure] = model.impurities.steps;
  return impure && `trying a step would run ${impure.operator} too`;
}
