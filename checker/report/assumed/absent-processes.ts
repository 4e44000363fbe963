/**
 * Some processes take their steps in the model, but do not run with `run`: ordinary PlusCal processes, those of `leaveOut`, and
 * those whose set of ids the settings make empty. A client that asks such a server gets its answer only in the model.
 *
 * A program without them has some of the model's behaviours, so it keeps the invariants. But it may deadlock where the model
 * does not, and its behaviours need not be fair ones.
 */
import { hasBehaviour, isMailbox, isReplica, variableUses } from '../../../compiler/internals.ts';
import type { ModelDeclaration, Section, VariableUse } from '../../../compiler/internals.ts';
import { sameValue, toTlaString } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import type { ProgramSettings } from '../../config/index.ts';
import { isLeftOut } from '../../model/plan/program-plan.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { idsOf, writesOf } from './addressees.ts';
import type { CheckedProgram } from './checked-program.ts';
import { ControlFlow } from './control-flow.ts';

/** A declaration whose processes run elsewhere, if at all. */
export interface AbsentDeclaration {
  readonly declaration: ModelDeclaration;
  /** Its index in the layout. */
  readonly position: number;
  /** Never empty. */
  readonly processes: readonly number[];
  readonly uses: readonly VariableUse[];
  /** How to let it run. */
  readonly remedy: string;
}

/** Empty without settings, since only those say what runs. */
export function absentDeclarationsOf(program: CheckedProgram): readonly AbsentDeclaration[] {
  const { spec, lowered } = program.model;
  const { settings } = lowered;
  if (settings === undefined) return [];
  return spec.layout.declarations.flatMap((declaration, position) => {
    const processes = program.processesOf(position);
    if (processes.length === 0 || runs(program, declaration)) return [];
    const remedy = remedyFor(declaration, settings);
    const uses = variableUses(declaration, spec.layout, () => false);
    return [{ declaration, position, processes, uses, remedy }];
  });
}

function remedyFor({ name, instance }: ModelDeclaration, settings: ProgramSettings): string {
  if (instance === undefined) return 'Make it an archetype';
  return isLeftOut(name, settings) ? 'Remove it from leaveOut' : 'Give it ids under constants';
}

export function readsVariable({ uses }: AbsentDeclaration, variable: ProgramParameter['variable']): boolean {
  return uses.some((use) => use.variable === variable && !use.isWrite);
}

export function writesVariable({ uses }: AbsentDeclaration, variable: ProgramParameter['variable']): boolean {
  return uses.some((use) => use.variable === variable && use.isWrite);
}

/** At most one note for each declaration. */
export function absentProcessNotes(program: CheckedProgram): readonly Note[] {
  return absentDeclarationsOf(program).flatMap((absent) => {
    const risk = droppedMessagesText(program, absent) ?? missingStepsText(program, absent);
    if (risk === undefined) return [];
    const text =
      `Assumed: ${absent.declaration.name} runs, but these settings do not start it. ${risk}. ${absent.remedy}. ` +
      'Accept this if your host or another program does its work, or if it only injects faults';
    return [note('other-program', text)];
  });
}

/** A node opens only the mailboxes that its processes read. */
function droppedMessagesText(program: CheckedProgram, absent: AbsentDeclaration): string | undefined {
  for (const sender of program.parameters) {
    if (
      !isMailbox(sender.model) ||
      !runs(program, sender.instance) ||
      !readsVariable(absent, sender.variable)
    )
      continue;
    const addressed = writesOf(program, sender).flatMap(
      (send) => idsOf(program, sender, send) ?? program.keysOf(sender),
    );
    const id = addressed.find((one) => !hasRunningReader(program, sender, one));
    if (id !== undefined)
      return `${sender.name} may send to ${sender.variable.name}[${toTlaString(id)}], which no running process reads, and run drops such a message`;
  }
  return undefined;
}

/** True if the program has a process of the declaration. */
function runs({ startedNodes }: CheckedProgram, { name }: { readonly name: string }): boolean {
  return startedNodes.some((node) => node.includes(name));
}

function hasRunningReader(program: CheckedProgram, { variable }: ProgramParameter, id: Value): boolean {
  return (program.model.placement?.resources ?? []).some(
    ({ parameter, indices }) =>
      parameter.variable === variable &&
      runs(program, parameter.instance) &&
      isMailbox(parameter.model) &&
      parameter.mapping.uses.includes('r') &&
      (indices?.some((index) => sameValue(index, id)) ?? true),
  );
}

function missingStepsText(program: CheckedProgram, absent: AbsentDeclaration): string | undefined {
  const { lowered, parts } = program.model;
  if (parts.waiting.checksLiveness === true) return 'The temporal properties may need its steps';
  if (!lowered.checksDeadlock) return undefined;
  const dependent = program.parameters.find(
    (one) => runs(program, one.instance) && absent.uses.some((use) => mayAffect(use, one)),
  );
  if (dependent !== undefined)
    return `${dependent.name} shares ${dependent.variable.name} with it, and may wait for ever without its steps`;
  // A model in which one process always has a step never deadlocks, whatever the others wait for.
  const looping = loopingSectionOf(program, absent);
  return looping && `Its loop at ${looping.label} may hide a deadlock of the other processes`;
}

/** True if an access of the absent process may change what an access of the argument does. */
function mayAffect(use: VariableUse, { model, mapping, variable }: ProgramParameter): boolean {
  if (use.variable !== variable) return false;
  if (hasBehaviour(model, 'holdsValue') || isReplica(model)) return use.isWrite && mapping.uses.includes('r');
  // A read through a macro may take something out, and so make room for a writer.
  return mapping.uses !== '' && (use.isWrite || use.macro !== undefined);
}

function loopingSectionOf(program: CheckedProgram, { position }: AbsentDeclaration): Section | undefined {
  const bodies = program.bodiesOf(position);
  const flow = new ControlFlow(bodies);
  return bodies.flatMap(({ sections }) => sections).find((one) => flow.loopThrough(one).length > 0);
}
