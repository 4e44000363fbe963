/** Describes, for the note of real-load.ts, the ways in which a program may have more to do than its model. */
import { grouped } from '../../../compiler/internals.ts';
import { abbreviate } from '../../../runtime/tla/errors.ts';
import { isModelValue, isSet } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { isListable, textOf } from '../../../runtime/tla/value.ts';
import type { ProgramSettings, RealValue } from '../../config/index.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { replacedValues } from '../../model/plan/replaced-values.ts';
import type { CheckedProgram } from './checked-program.ts';

/** How far the search has gone. */
export interface SearchExtent {
  /** The number of states on the longest of the paths by which it has reached them. */
  readonly depth: number;
  readonly generated: number;
  readonly isReduced: boolean;
}

/** The values that the search did not have, such as `Window = 5000 (2 in the model)`. */
export function uncheckedValues(program: CheckedProgram, settings: ProgramSettings): readonly string[] {
  return [...valuesOfFile(program, settings), ...valuesOfModule(settings)];
}

function valuesOfFile(program: CheckedProgram, settings: ProgramSettings): readonly string[] {
  if (settings.rehearsal === undefined)
    return replacedValues(program.model.spec.layout, settings).map(
      (name) => `the ${name} of ${settings.file}`,
    );
  return differingValues(program).map(
    ({ name, text, checked }) =>
      `${name} = ${text}${checked === undefined ? '' : ` (${abbreviate(checked)} in the model)`}`,
  );
}

/** Those of the settings' values that may differ from the model's. */
export function differingValues({ givenValues }: CheckedProgram): CheckedProgram['givenValues'] {
  return givenValues.filter((given) => given.checked === undefined || !isAsChecked(given, given.checked));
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
 * The code can name a large count without any constant, as in `count[self] >= 40 * 50`. Then the search has had that load, but in
 * mailboxes without a limit. They have stayed within `room` if it has taken too few steps to send more.
 */
export function searchAbove(
  room: number,
  program: CheckedProgram,
  { variable }: ProgramParameter,
  { depth, generated, isReduced }: SearchExtent,
): readonly string[] {
  const sendCounts = program.parameters
    .filter((one) => one.variable === variable)
    .flatMap(({ declaration }) =>
      program
        .bodiesOf(declaration)
        .flatMap(({ sections }) => sections)
        .map(
          ({ body }) =>
            program.writtenBy(body, declaration).filter((one) => one.variable === variable).length,
        ),
    );
  // The depth of a reduced search counts merged steps as one, but each of them generates a state.
  const stepCount = isReduced ? generated : depth - 1;
  if (stepCount * Math.max(0, ...sendCounts) <= room) return [];
  const remedy = isReduced ? ' (a check without --reduce counts fewer)' : '';
  return [`all that ${grouped(stepCount)} steps of the search may send${remedy}`];
}

/** A loop of the program goes on where a constraint ends the search, and may get any input. */
export function outsideLoad(program: CheckedProgram): readonly string[] {
  const { constraints, actionConstraints } = program.model;
  const isCut = constraints.length + actionConstraints.length > 0;
  return [...foreignLoad(program), ...(isCut ? ["any load beyond the model's constraint"] : [])];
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
