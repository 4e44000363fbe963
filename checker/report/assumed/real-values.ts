/**
 * The search has the model's constants, and the program those of the settings. The rehearsal has compared the two
 * (cli/launching/compared-values.ts). These rules doubt the differences on which a step may depend.
 */
import { operatorUsedBy, programExpressions } from '../../../compiler/internals.ts';
import type { Core } from '../../../compiler/internals.ts';
import type { ComparedValue } from '../../config/index.ts';
import { nodesBehind } from '../../model/plan/time-uses.ts';
import { notesOfKind } from '../notes.ts';
import type { Note } from '../notes.ts';
import { placeTextOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';
import { operandsOf, operatorOf } from './data-flow.ts';
import { isOutsideDirectory } from './file-paths.ts';

export function realValueNotes(program: CheckedProgram): readonly Note[] {
  const values = program.model.lowered.settings?.rehearsal?.comparedValues ?? [];
  const textsOf = (rule: (value: ComparedValue) => readonly string[]): readonly string[] => [
    ...new Set(values.flatMap(rule)),
  ];
  const ofKinds = textsOf((value) => [
    ...(value.kindProblem === undefined ? [] : [value.kindProblem]),
    ...absentFields(program, value),
    ...quotedIds(program, value),
  ]);
  return [
    ...notesOfKind('other-kind', ofKinds),
    ...notesOfKind(
      'file-path',
      textsOf((value) => foreignPaths(program, value)),
    ),
  ];
}

/**
 * With `Limits = [size |-> 2]` in the model and `Limits: { length: 50 }` in the settings, `Limits.size` fails only in the
 * program. But a table such as `Prices` rightly has other keys than its model. So an absent key counts if the code names it.
 */
function absentFields(program: CheckedProgram, value: ComparedValue): readonly string[] {
  if (value.absentFields.length === 0) return [];
  const named = program.expressions.flatMap((node) => {
    if (node.kind === 'field') return node.name;
    return node.kind === 'string' ? node.value : [];
  });
  return value.absentFields
    .filter((field) => named.includes(field))
    .map(
      (field) =>
        `Assumed: no step reads the field ${field} of ${value.name}, which the model has and the setting lacks (${value.place}). Add it there, or check without it`,
    );
}

/**
 * `ToString(s1)` is `s1` in the model. For a string that takes its place, the result has quotes. An id can get there through
 * any variable, message or key, so each operand counts unless it is plainly a number.
 */
function quotedIds(
  { model: { spec } }: CheckedProgram,
  { name, place, hasNewIds }: ComparedValue,
): readonly string[] {
  if (!hasNewIds) return [];
  const text = nodesBehind(spec, programExpressions(spec.bound.spec).evaluated).find(
    (node) => operatorUsedBy(node)?.name === 'ToString' && !operandsOf(node).some(isNumber),
  );
  if (text === undefined) return [];
  return [
    `Assumed: the ToString at ${placeTextOf(text.span)} gets no id from ${name}. It writes a model value without quotes, but a string of ${place} with them. Check with strings, which need no ToString`,
  ];
}

function isNumber(core: Core): boolean {
  return (
    core.kind === 'integer' ||
    ['+', '-', '*', '%', '\\div', 'Len', 'Cardinality'].includes(operatorOf(core) ?? '')
  );
}

/** It does not follow the text, so any use of files counts. */
function foreignPaths(
  program: CheckedProgram,
  { name, place, newStrings }: ComparedValue,
): readonly string[] {
  const path = newStrings.find(isOutsideDirectory);
  if (path === undefined || program.parametersWith('FileSystem').length === 0) return [];
  return [
    `Assumed: the "${path}" of ${name} (${place}) is not the path of a file. It would lead out of the directory, and the step would fail. Give the file system that directory, and write a path inside it`,
  ];
}
