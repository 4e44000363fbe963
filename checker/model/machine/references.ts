import type { ModelLayout, ModelVariable } from '../../../compiler/internals.ts';
import { slotOf } from '../../../compiler/internals.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import {
  TlaEvaluationError,
  elements,
  makeRecordFromObject,
  makeTupleFrom,
  toTlaString,
} from '../../../runtime/tla/index.ts';
import { siteOf } from '../sites.ts';
import type { Machine, ProcessPlace } from './machine.ts';
import type { Program } from './program.ts';
import type { Reference } from './reference.ts';
import { MappedReference, PlainReference } from './reference.ts';
import { SlotTarget } from './target.ts';

/** The targets of the ref parameters of a process's archetype. */
export interface ProcessReferences {
  /** By the parameter's position. */
  readonly references: readonly (Reference | undefined)[];
  /** Keyed by the name passed to procedures: a parameter or variable of the archetype. */
  readonly referencesByName: ReadonlyMap<Value, Reference>;
}

export function referencesOf(place: ProcessPlace, layout: ModelLayout, program: Program): ProcessReferences {
  const declaration = layout.declarations[place.declaration];
  const byName = new Map<Value, Reference>();
  const { body, instance } = declaration ?? {};
  for (const symbol of [
    ...(body?.params ?? []),
    ...(body?.variables.map((variable) => variable.symbol) ?? []),
  ]) {
    const variable = layout.bySymbol.get(symbol);
    if (variable !== undefined)
      byName.set(symbol.name, new PlainReference(new SlotTarget(slotOf(variable, place.base))));
  }
  const references = (body?.params ?? []).map((parameter, position) => {
    const argument = instance?.args[position];
    if (!parameter.ref || argument === undefined) return undefined;
    const variable = layout.bySymbol.get(argument.kind === 'variable' ? argument.variable : parameter);
    if (variable === undefined) throw new Error(`model: ${parameter.name} has no place`);
    const target = new SlotTarget(slotOf(variable, place.base));
    const macro = instance?.mappings[position];
    const number = layout.mappingMacros.findIndex(({ name }) => name === macro);
    const bodies = program.mappings[number];
    const owner = variable.place.kind === 'own' ? place.self : undefined;
    const reference =
      bodies === undefined
        ? new PlainReference(target)
        : new MappedReference(target, bodies, variable.name, owner, layout.mappingMacros[number]);
    byName.set(parameter.name, reference);
    return reference;
  });
  for (const [name, reference] of byName) reference.parameter = `${body?.name}.${String(name)}`;
  return { references, referencesByName: byName };
}

/** The record that a restart operator gets for one element, without its `index`. See docs/resources/your-own.md. */
export interface Crash {
  readonly ids: Value;
  readonly others: Value;
  readonly users: Value;
  readonly readers: Value;
  readonly durable: boolean;
  readonly backup?: Value;
}

/** A variable that a process maps through a macro with a restart operator. */
export interface MappedRestart {
  readonly variable: ModelVariable;
  readonly slot: number;
  /** The number of indices that select one element. */
  readonly arity: number;
  readonly macro: string;
  /** The values that one element may have after the restart. There is at least one. Throws TlaEvaluationError. */
  after(machine: Machine, value: Value, indices: readonly Value[], crash: Crash): readonly Value[];
}

export function restartsOf(
  place: ProcessPlace,
  layout: ModelLayout,
  program: Program,
): readonly MappedRestart[] {
  const { body, instance } = layout.declarations[place.declaration] ?? {};
  return (body?.params ?? []).flatMap((parameter, position) => {
    const argument = instance?.args[position];
    const number = layout.mappingMacros.findIndex(({ name }) => name === instance?.mappings[position]);
    const macro = layout.mappingMacros[number];
    const restart = program.mappings[number]?.[3];
    const variable = layout.bySymbol.get(argument?.kind === 'variable' ? argument.variable : parameter);
    if (macro === undefined || restart === undefined || variable === undefined) return [];
    const site = siteOf(macro.restart?.[0]?.span ?? macro.span);
    const after: MappedRestart['after'] = (machine, value, indices, crash) => {
      const record = makeRecordFromObject({ ...crash, index: makeTupleFrom([...indices]) });
      const values = elements(restart(machine, { get: () => value }, record), site);
      if (values.length > 0) return values;
      const message = `${macro.name}_Restart gives the empty set for ${toTlaString(value)}. It needs at least one value.`;
      throw new TlaEvaluationError('no-such-element', message, [value], site);
    };
    return [
      { variable, slot: slotOf(variable, place.base), arity: parameter.arity, macro: macro.name, after },
    ];
  });
}
