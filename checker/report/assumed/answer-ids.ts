/**
 * In the model, each endpoint numbers its calls 1, 2, 3 and so on. So an answer reaches its caller even if its id comes from
 * a counter, or from a call of another endpoint. A real endpoint knows no such id, and drops the answer.
 *
 * An id may travel in any container, also as a key. So the rule takes all that is computed from a call for a possible id,
 * apart from its request. It doubts only an answer whose id has nothing to do with the calls of its endpoint.
 */
import { coreChildren, isExpression, substituted } from '../../../compiler/internals.ts';
import type { Core, CoreArgument } from '../../../compiler/internals.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { allStepsOf, placeTextOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';
import { DataFlow, operatorOf } from './data-flow.ts';

export function answerIdNotes(program: CheckedProgram): readonly Note[] {
  const endpoints = program.parametersWith('Endpoint');
  return [...new Set(endpoints.map(({ variable }) => variable))].flatMap((variable) => {
    const own = endpoints.filter((one) => one.variable === variable);
    const fromCalls = flowOfCalls(program, own, endpoints);
    const answers = own.flatMap((endpoint) =>
      program
        .bodiesOf(endpoint.declaration)
        .flatMap(allStepsOf)
        .filter((step) => step.kind === 'write')
        .filter(({ parameter }) => program.symbolsOf(endpoint).has(parameter)),
    );
    const answer = answers.find(({ value }) => !fromCalls.carries(idOf(program, value)));
    if (answer === undefined) return [];
    const text = `Assumed: the answer at ${placeTextOf(answer.span)} has the id of a call of ${variable.name}, but that id does not come from a read of ${variable.name}. Only the model numbers its calls 1, 2, 3 and so on. Keep the id of the call, and answer with it`;
    return [note('call-id', text)];
  });
}

/** Finds the values that depend on a read of the arguments `own`. */
function flowOfCalls(
  program: CheckedProgram,
  own: readonly ProgramParameter[],
  endpoints: readonly ProgramParameter[],
): DataFlow {
  const readsOneOf = (among: readonly ProgramParameter[], core: Core): boolean =>
    core.kind === 'nestedRead' && among.some((one) => program.symbolsOf(one).has(core.parameter));
  // The flow does not see the code of an ordinary process, which may put an id into any variable.
  const hasOtherCode = program.model.spec.layout.declarations.some((_, declaration) =>
    program.parameters.every((one) => one.declaration !== declaration),
  );
  const calls = new DataFlow(program, { resources: endpoints });
  return new DataFlow(program, {
    resources: hasOtherCode ? program.parameters : own,
    decide(core, flow) {
      if (readsOneOf(endpoints, core)) return readsOneOf(own, core);
      if (['name', 'temporary', 'nestedRead'].includes(core.kind)) return undefined;
      // A message may have a field `request` too, with a whole call in it.
      const isRequest = core.kind === 'field' && core.name === 'request' && calls.carries(core.record);
      if (isRequest && !calls.carries(core)) return false;
      if (['Len', 'Cardinality'].includes(operatorOf(core) ?? '')) return false;
      const depends = (part: CoreArgument): boolean =>
        isExpression(part) ? flow.carries(part) : coreChildren(part).some(depends);
      return (core.kind === 'if' ? [core.then, core.else] : coreChildren(core)).some(depends);
    },
  });
}

/** The field `id` of an answer, also in `Answer(id, reply)`. The whole answer if it has another form. */
function idOf(program: CheckedProgram, answer: Core): Core {
  const definition = program.definitionUsedBy(answer);
  const record =
    answer.kind === 'apply' && definition?.kind === 'operator'
      ? substituted(definition.body, definition.params, answer.args)
      : answer;
  return (
    (record.kind === 'record' ? record.fields.find(({ name }) => name === 'id')?.value : undefined) ?? answer
  );
}
