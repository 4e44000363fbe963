/**
 * The search has the model's constants, and the program those of the settings. The rehearsal has compared the two
 * (cli/launching/compared-values.ts). These rules doubt the differences on which a step may depend.
 */
import type { Core } from '../../../compiler/internals.ts';
import type { ComparedValue } from '../../config/index.ts';
import { nodesBehind } from '../../model/plan/time-uses.ts';
import { notesOfKind } from '../notes.ts';
import type { Note } from '../notes.ts';
import { placeTextOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';
import { DataFlow, operandsOf, operatorOf } from './data-flow.ts';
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

/** `ToString(s1)` is `s1` in the model. For a string that takes its place, the result has quotes. */
function quotedIds(program: CheckedProgram, { name, place, hasNewIds }: ComparedValue): readonly string[] {
  const texts = hasNewIds ? program.expressions.filter((node) => operatorOf(node) === 'ToString') : [];
  if (texts.length === 0) return [];
  const ids = flowOf(program, name);
  const text = texts.find((node) =>
    operandsOf(node).some((one) => ids.carries(one) || ids.carriesInField(one)),
  );
  if (text === undefined) return [];
  return [
    `Assumed: the ToString at ${placeTextOf(text.span)} may give quotes. It gives none for the model values of ${name}, but does for the strings of ${place}. Check with strings, which need no ToString`,
  ];
}

/** Follows a constant, or a value parameter such as `AShop.city`. The ids of processes may come from it too. */
function flowOf(program: CheckedProgram, title: string): DataFlow {
  const { spec } = program.model;
  const name = title.split('.').at(-1);
  const isUse = (node: { readonly kind: string } | Core): boolean =>
    'symbol' in node && node.symbol.name === name;
  const ids = spec.layout.declarations.flatMap(({ id }) => id ?? []);
  const args = spec.layout.declarations.flatMap(({ instance }) => instance?.args ?? []);
  const givesIds = nodesBehind(spec, ids).some(isUse);
  // An argument may pass it on, to a value parameter or as the inputs of a resource.
  const isPassed = nodesBehind(
    spec,
    args.flatMap((one) => (one.kind === 'value' ? one.value : [])),
  ).some(isUse);
  const valueParameters: readonly object[] = spec.layout.declarations.flatMap(({ body }) =>
    body.params.filter(({ ref }) => !ref),
  );
  return new DataFlow(program, {
    decide: (core) => {
      if (core.kind !== 'name') return undefined;
      const isId = core.symbol.kind === 'self' && givesIds;
      return (
        isUse(core) || isId || ((isPassed || givesIds) && valueParameters.includes(core.symbol)) || undefined
      );
    },
  });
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
