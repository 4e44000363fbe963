/** Converts between the slots of a process and the form in which a program stores its label, variables and stack. */
import type {
  LoweredArchetype,
  ModelDeclaration,
  ModelLayout,
  ModelVariable,
} from '../../../compiler/internals.ts';
import { modelLabel, programCounter, slotOf } from '../../../compiler/internals.ts';
import type { StoredCall, StoredState } from '../../../runtime/kernel/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { TlaTuple, fieldOf, makeRecordFromObject, makeTupleFrom } from '../../../runtime/tla/index.ts';
import type { SlotValues } from '../model.ts';
import type { ProcessPlace } from './machine.ts';
import { partsOfArgument } from './reference.ts';

export type Frames = Pick<StoredState<Value>, 'label' | 'variables' | 'calls'>;

/** The locals and value parameters of a body, or else its `ref` parameters, by their names in it. */
export function variablesOf(
  { bySymbol }: ModelLayout,
  { params, variables }: LoweredArchetype,
  areReferences = false,
): ReadonlyMap<string, ModelVariable> {
  const symbols = [
    ...params.filter(({ ref }) => ref === areReferences),
    ...(areReferences ? [] : variables.map(({ symbol }) => symbol)),
  ];
  return new Map(symbols.map((symbol) => [symbol.name, bySymbol.get(symbol) as ModelVariable]));
}

/** A label of a model as the spec writes it. */
export function writtenLabel({ procedures }: ModelLayout, owner: string, label: string): string {
  const { sections = [] } = procedures.find(({ name }) => name === owner) ?? {};
  return sections.find((section) => section.label === label)?.written ?? label;
}

/** Undefined if a reference points to a variable that a tail call has left behind, which `setFrames` could not restore. */
export function framesIn(state: SlotValues, layout: ModelLayout, place: ProcessPlace): Frames | undefined {
  const { body } = layout.declarations[place.declaration] as ModelDeclaration;
  // Each frame holds the values that its call has replaced, so this returns from one call after the other.
  const replaced = new Map<ModelVariable, Value>();
  const valueOf = (variable: ModelVariable): Value =>
    replaced.get(variable) ?? (state[slotOf(variable, place.base)] as Value);
  const valuesOf = (routine: LoweredArchetype): Frames['variables'] =>
    Object.fromEntries([...variablesOf(layout, routine)].map(([name, each]) => [name, valueOf(each)]));
  const stack = layout.stack === undefined ? [] : (valueOf(layout.stack) as TlaTuple).toArray().toReversed();
  const procedures = stack.map(
    (frame) => layout.procedures.find(({ name }) => name === fieldOf(frame, 'procedure')) as LoweredArchetype,
  );
  const targetOf = (variable: ModelVariable, callers: readonly LoweredArchetype[]): string | undefined => {
    const { target } = partsOfArgument(valueOf(variable));
    if (!(target instanceof TlaTuple))
      return `${variablesOf(layout, body).has(target as string) ? '0.' : ''}${target as string}`;
    const [index, , level = 0, adoptedAt] = target.toArray() as readonly number[];
    const owner = adoptedAt === undefined ? callers[level - 1] : undefined;
    const found = owner && [...variablesOf(layout, owner)].find(([, each]) => each.index === index);
    return found && `${level}.${found[0]}`;
  };
  const calls: StoredCall<Value>[] = [];
  let label = valueOf(programCounter(layout)) as string;
  for (const frame of stack.toReversed()) {
    const procedure = procedures.pop() as LoweredArchetype;
    const references = variablesOf(layout, procedure, true);
    const targets = [...references].map(([name, each]) => [name, targetOf(each, procedures)] as const);
    if (targets.some(([, target]) => target === undefined)) return undefined;
    calls.unshift({
      procedure: procedure.name,
      label: writtenLabel(layout, procedure.name, label),
      variables: valuesOf(procedure),
      references: Object.fromEntries(targets) as Record<string, string>,
    });
    for (const each of [...references.values(), ...variablesOf(layout, procedure).values()])
      replaced.set(each, fieldOf(frame, each.name));
    label = fieldOf(frame, 'pc') as string;
  }
  return { label, variables: valuesOf(body), calls };
}

/** Gives the frames to a process that is in no procedure. Returns the first thing that the spec lacks, such as `the label pay`. */
export function setFrames(
  state: Value[],
  layout: ModelLayout,
  { base, declaration }: ProcessPlace,
  frames: Frames,
): string | undefined {
  const { body } = layout.declarations[declaration] as ModelDeclaration;
  const numbers = frames.calls.map((call) =>
    layout.procedures.findIndex(({ name }) => name === call.procedure),
  );
  if (numbers.includes(-1)) return `a call of ${frames.calls[numbers.indexOf(-1)]?.procedure}`;
  const routines = [body, ...numbers.map((number) => layout.procedures[number] as LoweredArchetype)];
  const argumentFor = (target: string): Value | undefined => {
    const [level = '', name] = target.split('.');
    if (name === undefined || level === '0') return name ?? level;
    const owner = routines[Number(level)];
    const variable = owner && variablesOf(layout, owner).get(name);
    return variable && makeTupleFrom([variable.index, numbers[Number(level) - 1] as number, Number(level)]);
  };
  const stack: Value[] = [];
  let pc = '';
  for (const [level, frame] of [{ ...frames, references: {} }, ...frames.calls].entries()) {
    const routine = routines[level] as LoweredArchetype;
    const references = level === 0 ? new Map<string, ModelVariable>() : variablesOf(layout, routine, true);
    const variables = new Map([...references, ...variablesOf(layout, routine)]);
    const earlier = [...variables.values()].map(
      (each) => [each.name, state[slotOf(each, base)] as Value] as const,
    );
    if (level > 0)
      stack.unshift(makeRecordFromObject({ procedure: routine.name, pc, ...Object.fromEntries(earlier) }));
    // As in a program, the target of a parameter that is gone does no harm.
    const targets = Object.entries<string>(frame.references).flatMap(([name, target]) =>
      references.has(name) ? [[name, argumentFor(target)] as const] : [],
    );
    for (const [name, value] of [...Object.entries(frame.variables), ...targets]) {
      const variable = variables.get(name);
      if (variable === undefined) return `the variable ${routine.name}.${name}`;
      if (value === undefined) return `the target of ${routine.name}.${name}`;
      state[slotOf(variable, base)] = value;
    }
    const label = (pc = modelLabel(layout, routine.name, frame.label));
    if (label !== 'Done' && routine.sections.every((each) => each.label !== label))
      return `the label ${label}`;
  }
  state[slotOf(programCounter(layout), base)] = pc;
  if (layout.stack !== undefined) state[slotOf(layout.stack, base)] = makeTupleFrom(stack);
  return undefined;
}
