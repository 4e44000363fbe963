/**
 * Makes mapping macros follow the log, where trying all their choices would be too slow or would not find the logged
 * value.
 *
 * Three hooks wrap the compiled macros:
 *
 * - Many macros read as `with (m \in S) { ...; yield m }`. The log names m, so the other elements need no run. Without
 *   this shortcut, every read would try every message that a network has lost so far. To learn S, the spec is compiled
 *   with a further *range macro* that only yields S.
 * - The operator `M_Validate` of a macro M runs before each logged access. It gets the logged value, and gives the
 *   values that the variable may have taken since. A clock, for example, has no step of the spec that moves it to the
 *   logged time.
 * - The operator `M_Unsent` replaces the effect of a write that a crash kept from leaving its node.
 */
import type { ModelLayout } from '../../../compiler/internals.ts';
import { stepsWithin } from '../../../compiler/internals.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { Any, elements, makeRecordFromObject, setFilter } from '../../../runtime/tla/index.ts';
import type { MappingBodies, Program, ReferenceMachine } from '../../model/internals.ts';
import { Digest, isLogged } from '../logs/log.ts';
import type { ScriptedMachine } from './scripted-machine.ts';

type MappingMacro = ModelLayout['mappingMacros'][number];
type Target = Parameters<MappingBodies[0]>[1];

/** For a macro that reads as `with (m \in S) { ...; yield m }`, a macro that yields S. */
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

/** Adds all three hooks to a program that was compiled from `withRangeMacros(layout)`. */
export function withMacroHooks(program: Program, { mappingMacros }: ModelLayout): Program {
  const ranges = program.mappings.slice(mappingMacros.length);
  const mappings = mappingMacros.map((macro, number): MappingBodies => {
    const [read, ...others] = program.mappings[number] as MappingBodies;
    if (rangeMacro(macro) === undefined) return [read, ...others];
    const [range] = ranges.shift() as MappingBodies;
    return [
      (machine, target) =>
        (machine as ScriptedMachine).script.narrow(range(machine, target) as Value)
          ? read(machine, target)
          : undefined,
      ...others,
    ];
  });
  return withValidateOperators({ ...program, mappings });
}

/** Before a logged access, sets the variable to a value that `M_Validate` gives. If it gives none, the value stays. */
export function withValidateOperators(program: Program): Program {
  const mappings = program.mappings.map(withUnsentOperator).map((bodies): MappingBodies => {
    const [read, write, ...operators] = bodies;
    const validate = bodies[4];
    if (validate === undefined) return bodies;
    const prepare = (machine: ReferenceMachine, target: Target, written?: Value): void => {
      const { script, choices } = machine as ScriptedMachine;
      const access = script.running;
      if (access === undefined) return;
      const value = written ?? access.value;
      const fields = {
        kind: access.kind,
        self: machine.self,
        ...access.facts,
        ...(value instanceof Digest ? { candidates: valuesWith(value) } : { value }),
      };
      const values = elements(validate(machine, target, makeRecordFromObject(fields)));
      if (values.length > 0) target.set(machine, values[choices.choose(values.length)] as Value);
    };
    return [
      (machine, target) => {
        prepare(machine, target);
        return read(machine, target);
      },
      (machine, target, value) => {
        prepare(machine, target, value);
        return write(machine, target, value);
      },
      ...operators,
    ];
  });
  return { ...program, mappings };
}

/** The infinite set of the values that have a digest. */
function valuesWith(digest: Digest): Value {
  return setFilter(Any, (value) => isLogged(value, digest));
}

/** As in the checker, a write that a crash loses blocks or fails like any other, and then has the effect of `M_Unsent`. */
function withUnsentOperator(bodies: MappingBodies): MappingBodies {
  const [read, write, ...operators] = bodies;
  const unsent = bodies[6];
  if (unsent === undefined) return bodies;
  const send: typeof write = (machine, target, value) => {
    const { script, losesUnsent } = machine as ScriptedMachine;
    if (!losesUnsent || script.running?.isUnsent !== true) return write(machine, target, value);
    const before = target.get(machine);
    if (!write(machine, target, value)) return false;
    target.set(machine, unsent(machine, { get: () => before }, value));
    return true;
  };
  return [read, send, ...operators];
}
