/**
 * The function of a task can always throw, and with any message. The macro Task adds a failure if the spec lists none. If it
 * lists some, those stand for all others, unless the code treats each of them specially, as in `r.error = "declined"`.
 */
import {
  anyTaskError,
  coreNodes,
  definitionUsedBy,
  isExpression,
  isOfLibrary,
  stepExpressions,
  stepsWithin,
} from '../../../compiler/internals.ts';
import type { Core } from '../../../compiler/internals.ts';
import { elements, isFunctionLike, isSet, toTlaString } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { constantOf, nodesBehind } from '../../model/plan/time-uses.ts';
import { safetyChecksOf } from '../../search/index.ts';
import { fieldIn } from '../../task-results.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import type { CheckedProgram } from './checked-program.ts';
import { DataFlow, isComparison, operandsOf, operatorOf } from './data-flow.ts';

export function errorTextNotes(program: CheckedProgram): readonly Note[] {
  const texts = new Set<string>();
  for (const [task, results] of listedResults(program)) {
    const errors = [...new Set(results.flatMap((result) => fieldIn(result, 'error') ?? []))];
    const coded = errors.find(
      (error) => ['number', 'boolean'].includes(typeof error) || isFunctionLike(error),
    );
    if (coded !== undefined && examinesError(program, task)) {
      texts.add(
        `Assumed: ${task.name} can fail with ${toTlaString(coded)}. A real error is always a string. Let the function return other data, and list them as Ok(...)`,
      );
      continue;
    }
    if (errors.length === 0 || !treatsEachSpecially(program, task, errors)) continue;
    texts.add(
      `Assumed: ${task.name} fails only with ${errors.map((error) => toTlaString(error)).join(' or ')}, which the code tests for. Its function may throw any error. Add Failed("other") to the results of the task`,
    );
  }
  for (const task of program.parametersWith('Task'))
    if (task.mapping.claim !== undefined && !mentionsFailure(program, task))
      texts.add(
        `Assumed: ${task.name} never fails, since its macro has no failure. Its function may throw. Let the macro also yield Failed("other")`,
      );
  return [...texts].map((text) => note('task-error', text));
}

/** True if the user's macro for a claimed task, or the initial value of its variable, can build a failure. */
function mentionsFailure(
  program: CheckedProgram,
  { instance, position, argument }: ProgramParameter,
): boolean {
  const { spec } = program.model;
  const macro = spec.layout.mappingMacros.find(({ name }) => name === instance.mappings[position]);
  const code = stepsWithin([...(macro?.read ?? []), ...(macro?.write ?? [])]).flatMap(stepExpressions);
  const global = spec.layout.globals.find(
    ({ symbol }) => argument.kind === 'name' && symbol === argument.symbol,
  );
  return nodesBehind(spec, [...code, global?.initial?.value ?? argument]).some(
    (node) =>
      (node.kind === 'record' || node.kind === 'recordSet') &&
      node.fields.some(({ name }) => name === 'error'),
  );
}

export function addedFailureNotes(program: CheckedProgram): readonly Note[] {
  const texts = new Set<string>();
  for (const [{ name }, results] of listedResults(program)) {
    const plain = results.find((result) => fieldIn(result, 'ok') === undefined);
    if (plain !== undefined)
      texts.add(
        `A task gives a record, so write the result ${toTlaString(plain)} of ${name} as Ok(${toTlaString(plain)})`,
      );
    else if (results.length > 0 && results.every((result) => fieldIn(result, 'ok') === true))
      texts.add(
        `The results of ${name} list no failure. Any function can throw, so the check also tried Failed("${anyTaskError}")`,
      );
  }
  return [...texts].map((text) => note('counterexample', text));
}

export function tasksWithErrors(program: CheckedProgram): readonly ProgramParameter[] {
  return [...listedResults(program)]
    .filter(([, results]) => results.some((result) => fieldIn(result, 'ok') === false))
    .map(([task]) => task);
}

/** The texts that the code expects as errors, as in `r.error \in {"busy", "timeout"}`, and that no task lists. */
export function unlistedErrorsInCode(program: CheckedProgram): readonly string[] {
  const listed = [...listedResults(program).values()].flat().map((result) => fieldIn(result, 'error'));
  const results = new DataFlow(program, { resources: program.parametersWith('Task') });
  const isError = (core: Core): boolean =>
    core.kind === 'field' && core.name === 'error' && results.carries(core.record);
  const expected = program.expressions
    .filter(isComparison)
    .map(operandsOf)
    .flatMap((operands) => (operands.some(isError) ? operands.filter((one) => !isError(one)) : []));
  const texts = nodesBehind(program.model.spec, expected).flatMap((node) =>
    node.kind === 'string' ? node.value : [],
  );
  // No real error is empty.
  return [...new Set(texts)].filter((text) => text !== '' && !listed.includes(text));
}

/** True if the code takes a part of an error's text, which may be too short for that. */
export function cutsErrors(program: CheckedProgram): boolean {
  return program.parametersWith('Task').some((task) => {
    const { texts } = flowsFrom(program, task);
    return program.expressions.some(
      (node) => operatorOf(node) === 'SubSeq' && operandsOf(node).some((one) => texts.carries(one)),
    );
  });
}

/** A loop that goes on while each error is new ends in the model, because the list does. */
export function collectedErrorNotes(program: CheckedProgram): readonly Note[] {
  if (safetyChecksOf(program.model).temporal.length === 0) return [];
  const names = program
    .parametersWith('Task')
    .filter((task) => {
      const { texts } = flowsFrom(program, task);
      return program.expressions.some(
        (node) =>
          ['\\in', '\\notin'].includes(operatorOf(node) ?? '') &&
          operandsOf(node).every((one) => texts.carries(one)),
      );
    })
    .map(({ name }) => name);
  return [...new Set(names)].map((name) =>
    note(
      'scope',
      `Assumed: ${name} has only a few different errors, and the code looks them up among earlier ones. Real ones may differ each time, for example by an id. Limit the attempts by a counter too`,
    ),
  );
}

function listedResults(program: CheckedProgram): ReadonlyMap<ProgramParameter, readonly Value[]> {
  const tasks = program.parametersWith('Task').filter(({ mapping }) => mapping.claim === undefined);
  const resultsOf = (task: ProgramParameter): readonly Value[] =>
    program.initialElementsOf(task, task.parameter.arity).flatMap(([, state]) => {
      const listed = fieldIn(state, 'results');
      return listed !== undefined && isSet(listed) ? elements(listed) : [];
    });
  return new Map(tasks.map((task) => [task, resultsOf(task)]));
}

/** Follows the results of a task, and the errors in them. */
function flowsFrom(program: CheckedProgram, task: ProgramParameter): { results: DataFlow; texts: DataFlow } {
  const results = new DataFlow(program, { resources: [task] });
  const texts = new DataFlow(program, {
    decide: (core) =>
      (core.kind === 'field' && core.name === 'error' && results.carries(core.record)) || undefined,
  });
  return { results, texts };
}

/** True if the code compares the task's error, computes with it or takes a field of it. Passing it on works for any type. */
function examinesError(program: CheckedProgram, task: ProgramParameter): boolean {
  const { results, texts } = flowsFrom(program, task);
  return program.expressions.some((node) => {
    if (node.kind === 'field') return texts.carries(node.record);
    // A list of errors carries them too, and the code may index that list, or test whether it is empty.
    if (node.kind === 'functionApplication')
      return node.function.kind === 'field' && node.function.name === 'error' && texts.carries(node.function);
    if (!isComparison(node) && !['+', '-', '*', '%', '\\div'].includes(operatorOf(node) ?? '')) return false;
    const operands = operandsOf(node);
    if (operands.some((one) => results.carries(one)) && operands.some(isFailure)) return true;
    return !operands.some(isEmpty) && operands.filter((one) => texts.carries(one)).length === 1;
  });
}

function isEmpty(core: Core): boolean {
  return (core.kind === 'tuple' || core.kind === 'set') && core.elements.length === 0;
}

function isFailure(core: Core): boolean {
  return coreNodes([core]).some((node) => definitionUsedBy(node)?.name === 'Failed');
}

/** True if the code compares the task's error with each of these, or uses it as an index. */
function treatsEachSpecially(
  program: CheckedProgram,
  task: ProgramParameter,
  errors: readonly Value[],
): boolean {
  const { spec } = program.model;
  const { results, texts } = flowsFrom(program, task);
  // `result \in Outcomes` tests for each error too. It may well have a right `else`, and released checks must still pass.
  const hasFailure = (operands: readonly Core[]): boolean =>
    (program.hasSettings ? nodesBehind(spec, operands).filter(isExpression) : operands).some(isFailure);
  const compared = program.expressions.filter(isComparison).flatMap((node) => {
    const operands = operandsOf(node);
    const isOfResult = operands.some((one) => results.carries(one)) && hasFailure(operands);
    return isOfResult || operands.some((one) => texts.carries(one)) ? operands : [];
  });
  // The body of `Failed` does not count, because an invariant may pass every listed error to it.
  const parts = nodesBehind(spec, compared)
    .filter(isExpression)
    .filter(({ span }) => !isOfLibrary(span.source));
  // A parameter of a definition stands for the constants that are passed to it.
  const tested = errors.filter((error) => {
    const isError = (core: Core): boolean =>
      (core.kind === 'string' ? core.value : constantOf(spec, core)) === error;
    const flow = new DataFlow(program, {
      // `r.error` is what the code tests, and not the constant against which it does so.
      decide: (core) => (core.kind === 'field' && texts.carries(core) ? false : isError(core) || undefined),
    });
    return parts.some((part) => flow.carries(part));
  });
  const isIndex = program.expressions.some(
    (node) => node.kind === 'functionApplication' && node.args.some((index) => texts.carries(index)),
  );
  // A test such as `r.error \in DOMAIN Advice` guards an index.
  return tested.length === errors.length || (isIndex && compared.length === 0);
}
