/** The settings may replace the argument of a value parameter. A run and a check both compare the two. */
import type { Value } from '../../tla/index.ts';
import type { BoundProcess } from './parameters.ts';
import type { Setting, Settings } from './settings.ts';

interface GivenParameter {
  /** Such as `ABatch.size`. */
  readonly title: string;
  readonly setting: Setting;
  readonly value: Value;
  /** That of the process declaration. Undefined if only the model can compute it. */
  readonly argument: Value | undefined;
}

export function givenParametersOf(process: BoundProcess, settings: Settings): readonly GivenParameter[] {
  const { archetype, node, values } = process;
  return Object.entries(values).flatMap(([name, value]) => {
    const setting =
      settings.get('nodes', node, 'params', name) ??
      settings.get('archetypes', archetype.name, 'params', name);
    if (setting === undefined) return [];
    return { title: `${archetype.name}.${name}`, setting, value, argument: argumentOf(process, name) };
  });
}

function argumentOf({ declaration, iface }: BoundProcess, parameter: string): Value | undefined {
  try {
    return declaration.values[parameter]?.value?.(iface);
  } catch {
    // It depends on a constant that only the model has.
    return undefined;
  }
}
