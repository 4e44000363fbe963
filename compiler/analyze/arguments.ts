/** The checks that `call P(...)` and `instance A(...)` share, since both pass values and references to parameters. */
import { countHint, errorAt } from '../diagnostics/index.ts';
import type { Diagnostic } from '../diagnostics/index.ts';
import type { Span } from '../source/index.ts';
import type { ArchetypeDefinition, CallArgument, Parameter, ProcedureDefinition } from '../syntax/index.ts';
import { withPlaceholders } from './references.ts';

type RefArgument = Extract<CallArgument, { kind: 'refArgument' }>;

/**
 * Checks the number of arguments, and that `ref` is written only for `ref` parameters. `check` examines the remaining
 * arguments. Its `what` names the parameter, as in "Parameter x of procedure P".
 */
export function argumentProblems(
  { kind, name, params }: ProcedureDefinition | ArchetypeDefinition,
  args: readonly CallArgument[],
  span: Span,
  check: (argument: CallArgument, param: Parameter, what: string) => Diagnostic | undefined,
): readonly Diagnostic[] {
  if (args.length !== params.length) {
    const takes = `${params.length} ${params.length === 1 ? 'argument' : 'arguments'}`;
    const message = `${kind === 'procedure' ? 'Procedure' : 'Archetype'} ${name.text} takes ${takes}, but ${args.length} ${args.length === 1 ? 'is' : 'are'} given.`;
    const related = [{ span: name.span, message: 'defined here' }];
    return [errorAt('MP202', span, message, { related, hint: countHint(params.length) })];
  }
  return args.flatMap((argument, index) => {
    const param = params[index] as Parameter;
    const what = `Parameter ${param.name.text} of ${kind} ${name.text}`;
    if (argument.kind === 'valueArgument' || param.ref) return check(argument, param, what) ?? [];
    return errorAt('MP604', argument.span, `${what} is a value, but a reference is given.`, {
      related: [{ span: param.span, message: 'the parameter' }],
      hint: 'Remove ref.',
    });
  });
}

/** Reports a reference whose number of `[_]` differs from the parameter's. */
export function arityProblem(argument: RefArgument, param: Parameter, what: string): Diagnostic | undefined {
  if (argument.arity === param.arity) return undefined;
  const message = `${what} is a reference with ${countOfIndices(param.arity)}, but one with ${countOfIndices(argument.arity)} is given.`;
  return errorAt('MP603', argument.span, message, {
    related: [{ span: param.span, message: 'the parameter' }],
    hint: `Write ref ${withPlaceholders(argument.name.text, param.arity)}.`,
  });
}

export function countOfIndices(arity: number): string {
  return arity === 0 ? 'no index' : arity === 1 ? '1 index' : `${arity} indices`;
}
