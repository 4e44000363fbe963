/**
 * The function of a task can always throw, and with any message. The macro Task adds a failure if the spec lists none. If it
 * lists some, those stand for all others, unless the code treats each of them specially, as in `r.error = "declined"`.
 */
import { anyTaskError, definitionUsedBy, stepExpressions } from '../../../compiler/internals.ts';
import type { CoreArgument } from '../../../compiler/internals.ts';
import { elements, fieldOf, isFunctionLike, isSet, toTlaString } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { elementsOf } from '../../model/machine/callers.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { constantOf, nodesBehind } from '../../model/plan/time-uses.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { allStepsOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';

const comparisons: readonly string[] = ['=', '/=', '\\in', '\\notin'];

export function errorTextNotes(program: CheckedProgram): readonly Note[] {
  const texts = new Set<string>();
  for (const [task, errors] of listedErrors(program)) {
    const tested = testedErrors(program, task.declaration);
    if (errors.length === 0 || !errors.every((error) => tested.includes(error))) continue;
    texts.add(
      `Assumed: ${task.name} fails only with ${errors.map((error) => toTlaString(error)).join(' or ')}, which the code tests for. Its function may throw any error. Add Failed("other") to the results of the task`,
    );
  }
  return [...texts].map((text) => note('task-error', text));
}

export function addedFailureNotes(program: CheckedProgram): readonly Note[] {
  const infallible = [...listedErrors(program)].filter(([, errors]) => errors.length === 0);
  if (infallible.length === 0) return [];
  const names = [...new Set(infallible.map(([task]) => task.name))].join(', ');
  const text = `The results of ${names} list no failure. Any function can throw, so the check also tried Failed("${anyTaskError}")`;
  return [note('counterexample', text)];
}

/** The errors among the results of each task. A task without results never ends, and is left out. */
function listedErrors(program: CheckedProgram): ReadonlyMap<ProgramParameter, readonly Value[]> {
  const found = new Map<ProgramParameter, readonly Value[]>();
  for (const task of program.parametersWith('Task').filter(({ mapping }) => mapping.claim === undefined)) {
    const results = elementsOf(program.initialValueOf(task) ?? false, task.parameter.arity).flatMap(
      ([, one]) => {
        const listed = isFunctionLike(one) ? one.get('results') : undefined;
        return listed !== undefined && isSet(listed) ? elements(listed) : [];
      },
    );
    const failures = results.filter((result) => isFunctionLike(result) && result.get('ok') === false);
    if (results.length > 0) found.set(task, [...new Set(failures.map((one) => fieldOf(one, 'error')))]);
  }
  return found;
}

/** The constants that the code of a declaration compares with something, if it looks at errors at all. */
function testedErrors(program: CheckedProgram, declaration: number): readonly Value[] {
  const { spec } = program.model;
  const code = program.bodiesOf(declaration).flatMap(allStepsOf).flatMap(stepExpressions);
  const nodes = nodesBehind(spec, code);
  const compared = nodesBehind(
    spec,
    nodes.flatMap((node) =>
      node.kind === 'primitive' && comparisons.includes(node.operator) ? node.args : [],
    ),
  );
  const readsError = (node: CoreArgument): boolean => node.kind === 'field' && node.name === 'error';
  const buildsFailure = (node: CoreArgument): boolean => definitionUsedBy(node)?.name === 'Failed';
  if (!nodes.some(readsError) && !compared.some(buildsFailure)) return [];
  return compared.flatMap((node) => {
    if (node.kind === 'string') return [node.value];
    const value = constantOf(spec, node);
    return value === undefined ? [] : [value];
  });
}
