/** Describes, for the note of real-load.ts, the ways in which a program may have more to do than its model. */
import { grouped } from '../../../compiler/internals.ts';
import { abbreviate } from '../../../runtime/tla/errors.ts';
import { isModelValue, isSet } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { isListable, textOf } from '../../../runtime/tla/value.ts';
import type { ProgramSettings, RealValue } from '../../config/index.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { replacedValues } from '../../model/plan/replaced-values.ts';
import { constantOf } from '../../model/plan/time-uses.ts';
import { placeTextOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';
import { operatorOf } from './data-flow.ts';

/** The values that the search did not have, such as `Window = 5000 (2 in the model)`. */
export function uncheckedValues(program: CheckedProgram, settings: ProgramSettings): readonly string[] {
  return [...valuesOfFile(program, settings), ...valuesOfModule(settings)];
}

function valuesOfFile(program: CheckedProgram, settings: ProgramSettings): readonly string[] {
  if (settings.rehearsal === undefined)
    return replacedValues(program.model.spec.layout, settings).map(
      (name) => `the ${name} of ${settings.file}`,
    );
  return program.givenValues
    .filter((given) => given.checked === undefined || !isAsChecked(given, given.checked))
    .map(
      ({ name, text, checked }) =>
        `${name} = ${text}${checked === undefined ? '' : ` (${abbreviate(checked)} in the model)`}`,
    );
}

/** A set of model values stands for any set of as many names. */
function isAsChecked({ wholeText, nameCount }: RealValue, checked: Value): boolean {
  const isOfModelValues = isSet(checked) && isListable(checked) && checked.toArray().every(isModelValue);
  return wholeText === textOf(checked) || (isOfModelValues && checked.size === nameCount);
}

/** A check does not load the user's module, which can give any constant or value parameter. */
function valuesOfModule({ modulePlace }: ProgramSettings): readonly string[] {
  return modulePlace === undefined ? [] : [`any values that the module of ${modulePlace} gives`];
}

/** The program's values that have a larger integer or size than `room`, such as `Window = 5000`. */
export function valuesAbove(room: number, { rehearsal }: ProgramSettings): readonly string[] {
  return (rehearsal?.values ?? [])
    .filter(({ largest }) => largest > room)
    .map(({ name, text }) => `${name} = ${text}`);
}

/**
 * The first number in the code that is larger than `room`, such as `2,000 at s.tla:7:24`. The code may have no constant for its
 * window or batch. Any power counts, since this evaluates none.
 */
export function numbersAbove(room: number, { expressions, model }: CheckedProgram): readonly string[] {
  for (const node of expressions) {
    const value = constantOf(model.spec, node);
    if (typeof value === 'number' && value > room) return [`${grouped(value)} at ${placeTextOf(node.span)}`];
    if (operatorOf(node) === '^') return [`the power at ${placeTextOf(node.span)}`];
  }
  return [];
}

/** A model lists a few small inputs, calls, results, files and ticks. The real ones can be many or large, or name a large count. */
export function foreignLoad({ parameters }: CheckedProgram): readonly string[] {
  const sources: readonly ProgramParameter['model'][] = [
    'InputChannel',
    'Endpoint',
    'Task',
    'FileSystem',
    'Clock',
  ];
  return parameters
    .filter(({ model, mapping }) => sources.includes(model) && mapping.uses.includes('r'))
    .map(({ name }) => `any load from ${name}`);
}
