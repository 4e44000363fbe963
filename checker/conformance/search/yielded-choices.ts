import type { ModelLayout } from '../../../compiler/internals.ts';
import { stepsWithin } from '../../../compiler/internals.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import type { MappingBodies, Program } from '../../model/internals.ts';
import type { ScriptedMachine } from './scripted-machine.ts';

// Many mapping macros read as `with (m \in S) { ...; yield m }`. The log names m, so the other elements need no run.
// Without this shortcut every read would try every message that a network has lost so far.

type MappingMacro = ModelLayout['mappingMacros'][number];

/** For a macro of that form, a macro that yields S. */
function rangeMacro(macro: MappingMacro): MappingMacro | undefined {
  const [first] = macro.read;
  if (first?.kind !== 'choose') return undefined;
  const yields = stepsWithin(macro.read).filter((step) => step.kind === 'yield');
  if (
    yields[0] === undefined ||
    !yields.every(({ value }) => value.kind === 'name' && value.symbol === first.symbol)
  )
    return undefined;
  return { ...macro, name: `${macro.name}_range`, read: [{ ...yields[0], value: first.set }] };
}

/** Appends the macros that yield ranges. */
export function withRangeMacros(layout: ModelLayout): ModelLayout {
  const { mappingMacros } = layout;
  return {
    ...layout,
    mappingMacros: [...mappingMacros, ...mappingMacros.flatMap((macro) => rangeMacro(macro) ?? [])],
  };
}

/** Makes the reads of a program choose only the logged element. The program was compiled from `withRangeMacros(layout)`. */
export function withNarrowedReads(program: Program, { mappingMacros }: ModelLayout): Program {
  const ranges = program.mappings.slice(mappingMacros.length);
  const mappings = mappingMacros.map((macro, number): MappingBodies => {
    const [read, write] = program.mappings[number] as MappingBodies;
    if (rangeMacro(macro) === undefined) return [read, write];
    const [range] = ranges.shift() as MappingBodies;
    return [
      (machine, target) =>
        (machine as ScriptedMachine).script.narrow(range(machine, target) as Value)
          ? read(machine, target)
          : undefined,
      write,
    ];
  });
  return { ...program, mappings };
}
