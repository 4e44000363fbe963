/** A call names a procedure and passes one argument per parameter. A `ref` parameter gets a reference of the same arity. */
import { errorAt, fewSearches, nameHint, relatedAt } from '../../diagnostics/index.ts';
import type { Diagnostic } from '../../diagnostics/index.ts';
import { libraryModuleWith } from '../../resolve/index.ts';
import type { CallArgument, Parameter } from '../../syntax/index.ts';
import { headOf } from '../analysis.ts';
import type { Analysis, Rule } from '../analysis.ts';
import { argumentProblems, arityProblem, countOfIndices } from '../arguments.ts';
import { callsIn, withPlaceholders } from '../references.ts';

export const callsFitProcedures: Rule = (analysis) => {
  const procedures = new Map(
    analysis.algorithm.procedures.map((procedure) => [procedure.name.text, procedure]),
  );
  const closest = fewSearches();
  return analysis.bodies.flatMap((body) =>
    callsIn(body).flatMap((call) => {
      const procedure = procedures.get(call.procedure.text);
      if (procedure !== undefined)
        return argumentProblems(procedure, call.args, headOf(call), (argument, param, what) =>
          argumentProblem(argument, param, what, analysis),
        );
      const near = closest(call.procedure.text, () => procedures.keys());
      const library = libraryModuleWith(`procedure ${call.procedure.text}`);
      const orLibrary =
        library === undefined ? '' : ` In Modular PlusCal, you can also add ${library} to EXTENDS.`;
      return [
        errorAt('MP703', call.procedure.span, `There is no procedure ${call.procedure.text}.`, {
          ...nameHint(
            near,
            `Define it: procedure ${call.procedure.text}(...) { ... }, before it is called.${orLibrary}`,
          ),
        }),
      ];
    }),
  );
};

function argumentProblem(
  argument: CallArgument,
  param: Parameter,
  what: string,
  { symbolOf }: Analysis,
): Diagnostic | undefined {
  const related = [{ span: param.span, message: 'the parameter' }];
  if (argument.kind === 'valueArgument') {
    if (!param.ref) return undefined;
    return errorAt('MP604', argument.span, `${what} is a reference, but a value is given.`, {
      related,
      hint: `Pass a variable: ref ${withPlaceholders('x', param.arity)}.`,
    });
  }
  const symbol = symbolOf(argument);
  if (symbol === undefined) return undefined;
  if (symbol.kind !== 'variable' && symbol.kind !== 'archetypeParameter') {
    return errorAt(
      'MP604',
      argument.span,
      `${argument.name.text} is not a variable, so it cannot be passed by reference.`,
      {
        related: relatedAt(symbol.span, 'declared here'),
        hint: 'Store the value in a variable, and pass a reference to that variable.',
      },
    );
  }
  const isReference = symbol.kind === 'archetypeParameter' && symbol.ref;
  if (isReference && symbol.arity !== argument.arity) {
    return errorAt(
      'MP603',
      argument.span,
      `${argument.name.text} is a reference with ${countOfIndices(symbol.arity)}, but it is passed on with ${countOfIndices(argument.arity)}.`,
      { related, hint: `Write ref ${withPlaceholders(argument.name.text, symbol.arity)}.` },
    );
  }
  return arityProblem(argument, param, what);
}
