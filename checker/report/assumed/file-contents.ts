/**
 * The model of a file holds any value, but a real one only a string. A wrong content is a doubt and no error, because the
 * configuration may have `Values = {1, 2}` where the program has strings.
 */
import { isFunctionLike, isModelValue } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { abbreviate } from '../../../runtime/tla/errors.ts';
import { modelValueNamesIn } from '../../../runtime/tla/leaves.ts';
import type { ExecutableModel } from '../../model/executable-model.ts';
import { elementsOf } from '../../model/machine/callers.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { constantsOf, standInsIn } from '../../model/program-constants.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { allStepsOf, placeTextOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';
import { operatorOf } from './data-flow.ts';

const otherKinds: readonly unknown[] = ['integer', 'boolean', 'tuple', 'set', 'record', 'function'];
const givingNumbers: readonly unknown[] = ['+', '-', '*', '%', '\\div', 'Len', 'Cardinality'];

export function fileContentNotes(program: CheckedProgram): readonly Note[] {
  const texts = new Set<string>();
  for (const files of program.parametersWith('FileSystem')) {
    if (files.mapping.claim !== undefined || !files.mapping.uses.includes('w')) continue;
    const content = wrongInCode(program, files) ?? wrongInStates(program, files);
    if (content !== undefined)
      texts.add(
        `Assumed: a file of ${files.variable.name} can hold ${content}. A real file holds only a string, and the write fails. Write a string, for example with ToString`,
      );
  }
  return [...texts].map((text) => note('file-content', text));
}

function wrongInCode(program: CheckedProgram, files: ProgramParameter): string | undefined {
  const write = program
    .bodiesOf(files.declaration)
    .flatMap(allStepsOf)
    .filter((step) => step.kind === 'write')
    .filter((step) => program.writtenBy([step], files.declaration).every((target) => target === files))
    .filter((step) => program.symbolsOf(files).has(step.parameter))
    .find(({ value }) => otherKinds.includes(value.kind) || givingNumbers.includes(operatorOf(value)));
  return write && `the value at ${placeTextOf(write.value.span)}`;
}

function wrongInStates(program: CheckedProgram, files: ProgramParameter): string | undefined {
  const slots = program.slotsOf(files);
  const texts = modelValuesForTexts(program.model);
  const isText = (content: Value): boolean =>
    typeof content === 'string' || (isModelValue(content) && texts.has(content.name));
  for (const { values } of program.firstStates(slots[0]))
    for (const [, file] of slots.flatMap((slot) =>
      elementsOf(values[slot] as Value, files.parameter.arity),
    )) {
      const content = isFunctionLike(file) ? file.get('content') : undefined;
      if (content !== undefined && !isText(content)) return abbreviate(content);
    }
  return undefined;
}

/** The names of the model values in whose place the program has strings, or whatever its settings give. */
function modelValuesForTexts(model: ExecutableModel): ReadonlySet<string> {
  const { settings } = model.lowered;
  const values = constantsOf(model);
  const replaced = (settings?.constants ?? []).flatMap(({ name }) =>
    modelValueNamesIn(values[name] ?? false),
  );
  const ids = model.processes.map(({ self }) => self ?? false);
  return new Set([...replaced, ...(settings?.keepsModelValues === true ? [] : standInsIn(model, ids))]);
}
