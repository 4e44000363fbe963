import type { ModelLayout } from '../../../compiler/internals.ts';
import { stepsWithin, slotOf } from '../../../compiler/internals.ts';
import type { ProcessPlace } from '../../model/internals.ts';

/** The variable behind a reference parameter. */
export interface SharedVariable {
  readonly kind: 'shared';
  readonly slot: number;
  /** The parameter (`AClient.net`), then the global variable (`network`). */
  readonly names: readonly [string, ...string[]];
  readonly macro?: ModelLayout['mappingMacros'][number] | undefined;
  /** True if a read changes the variable, for example by taking a message. */
  readonly isChangedByReads: boolean;
}

/** A variable that only its process has. */
export interface PrivateVariable {
  readonly kind: 'private';
  readonly slot: number;
}

/** A reference parameter of a procedure. */
export interface HandedVariable {
  readonly kind: 'handed';
  readonly slot: number;
}

export type ProcessVariable = SharedVariable | PrivateVariable | HandedVariable;

/** The variables that a process can name, by the names that logs use: `AClient.net`, `report.box`. */
export function variablesOf(place: ProcessPlace, layout: ModelLayout): ReadonlyMap<string, ProcessVariable> {
  const found = new Map<string, ProcessVariable>();
  const declaration = layout.declarations[place.declaration];
  if (declaration === undefined) return found;
  const { body, instance } = declaration;
  for (const owner of [body, ...layout.procedures]) {
    for (const symbol of [...owner.params, ...owner.variables.map((variable) => variable.symbol)]) {
      const variable = layout.bySymbol.get(symbol);
      if (variable === undefined) continue;
      const isHanded = owner !== body && symbol.kind === 'archetypeParameter' && symbol.ref;
      const kind = isHanded ? 'handed' : 'private';
      found.set(`${owner.name}.${symbol.name}`, { kind, slot: slotOf(variable, place.base) });
    }
  }
  body.params.forEach((parameter, position) => {
    const argument = instance?.args[position];
    if (!parameter.ref || argument === undefined) return;
    const variable = layout.bySymbol.get(argument.kind === 'variable' ? argument.variable : parameter);
    if (variable === undefined) return;
    const macro = layout.mappingMacros.find(({ name }) => name === instance?.mappings[position]);
    const isChangedByReads = stepsWithin(macro?.read ?? []).some(({ kind }) => kind === 'setMapped');
    const names = [`${body.name}.${parameter.name}`, variable.name] as const;
    found.set(names[0], {
      kind: 'shared',
      names,
      macro,
      slot: slotOf(variable, place.base),
      isChangedByReads,
    });
  });
  return found;
}
