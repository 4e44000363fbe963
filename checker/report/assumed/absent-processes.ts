/**
 * Two kinds of process take their steps in the model, but do not run with `run`: those of `leaveOut`, and ordinary PlusCal
 * processes. The verdict may depend on them. A client that asks a left-out server gets its answer only in the model.
 */
import { isMailbox, variableUses } from '../../../compiler/internals.ts';
import type { ModelDeclaration, VariableUse } from '../../../compiler/internals.ts';
import { sameValue, toTlaString } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { isLeftOut } from '../../model/plan/program-plan.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { idsOf, writesOf } from './addressees.ts';
import type { CheckedProgram } from './checked-program.ts';

/** A declaration whose processes run elsewhere, if at all. */
export interface AbsentDeclaration {
  readonly declaration: ModelDeclaration;
  /** Never empty. */
  readonly processes: readonly number[];
  readonly uses: readonly VariableUse[];
}

/** The host or the runtime is at the other end of these resources. An ordinary process there only plays their part. */
const servedFromOutside: readonly ProgramParameter['model'][] = [
  'Clock',
  'ElectionTimer',
  'Endpoint',
  'FailureDetector',
  'InputChannel',
  'OutputChannel',
  'SingleOutputChannel',
  'Task',
  'Timer',
];

/** Empty without settings, since only those say what runs. */
export function absentDeclarationsOf(program: CheckedProgram): readonly AbsentDeclaration[] {
  const { spec, lowered } = program.model;
  if (lowered.settings === undefined) return [];
  return spec.layout.declarations.flatMap((declaration, position) => {
    const runs = declaration.instance !== undefined && !isLeftOut(declaration.name, lowered.settings);
    const processes = program.processesOf(position);
    if (runs || processes.length === 0) return [];
    return [{ declaration, processes, uses: variableUses(declaration, spec.layout, () => false) }];
  });
}

export function readsVariable({ uses }: AbsentDeclaration, variable: ProgramParameter['variable']): boolean {
  return uses.some((use) => use.variable === variable && !use.isWrite);
}

/** At most one note for each declaration. */
export function absentProcessNotes(program: CheckedProgram): readonly Note[] {
  return absentDeclarationsOf(program).flatMap((absent) => {
    const cause = droppedMessagesText(program, absent) ?? missingStepsText(program, absent);
    if (cause === undefined) return [];
    const { name, instance } = absent.declaration;
    const remedy = instance === undefined ? 'Make it an archetype' : 'Remove it from leaveOut';
    const text = `Assumed: ${name} runs, but these settings do not start it. ${cause}. ${remedy}, or accept this if another program does its work`;
    return [note('other-program', text)];
  });
}

/** A node opens only the mailboxes that its processes read. */
function droppedMessagesText(program: CheckedProgram, absent: AbsentDeclaration): string | undefined {
  for (const sender of program.parameters) {
    if (!isMailbox(sender.model) || !readsVariable(absent, sender.variable)) continue;
    const addressed = writesOf(program, sender).flatMap(
      (send) => idsOf(program, sender, send) ?? program.keysOf(sender),
    );
    const id = addressed.find((one) => !hasRunningReader(program, sender, one));
    if (id !== undefined)
      return `${sender.name} may send to ${sender.variable.name}[${toTlaString(id)}], which no running process reads, and run drops such a message`;
  }
  return undefined;
}

function hasRunningReader({ model }: CheckedProgram, { variable }: ProgramParameter, id: Value): boolean {
  return (model.placement?.resources ?? []).some(
    ({ parameter, indices }) =>
      parameter.variable === variable &&
      isMailbox(parameter.model) &&
      parameter.mapping.uses.includes('r') &&
      (indices?.some((index) => sameValue(index, id)) ?? true),
  );
}

/**
 * A program without the process has some of the model's behaviours, so it keeps the invariants. It also keeps the temporal
 * properties if the process may stop at any time. But a state in which only that process has a step is no deadlock of the model.
 */
function missingStepsText(program: CheckedProgram, absent: AbsentDeclaration): string | undefined {
  const { lowered, parts } = program.model;
  const needsItsSteps =
    lowered.checksDeadlock || (parts.waiting.checksLiveness === true && mustTakeSteps(program, absent));
  if (!needsItsSteps) return undefined;
  // A read through a macro may change the variable too.
  const changed = absent.uses.filter(({ isWrite, macro }) => isWrite || macro !== undefined);
  const dependent = program.parameters.find(
    ({ model, mapping, variable }) =>
      !servedFromOutside.includes(model) &&
      mapping.uses !== '' &&
      changed.some((use) => use.variable === variable),
  );
  if (dependent === undefined) return undefined;
  return `${dependent.name} shares ${dependent.variable.name} with it, and may wait for ever without its steps`;
}

/** True for a fair process. A further assumption of the specification, such as `<>(pc[1] = "Done")`, may force any process to move. */
function mustTakeSteps(program: CheckedProgram, { processes }: AbsentDeclaration): boolean {
  const { steps, parts } = program.model;
  if (parts.plan.specification.assumptions.some(({ kind }) => kind !== 'algorithmFairness')) return true;
  const fairSteps = program.fairness.flatMap((condition) => [...condition.steps]);
  return fairSteps.some((step) => processes.includes(steps[step]?.process ?? -1));
}
