import { countHint, errorAt, fewSearches, nameHint } from '../../diagnostics/index.ts';
import type { Diagnostic } from '../../diagnostics/index.ts';
import type {
  ArchetypeDefinition,
  CallArgument,
  InstanceDeclaration,
  Parameter,
} from '../../syntax/index.ts';
import type { Analysis, Rule } from '../analysis.ts';
import { countOfIndices } from './calls-fit-procedures.ts';
import { withPlaceholders } from '../references.ts';

/**
 * An instance names an archetype and passes one argument per parameter. A value parameter gets a value. A `ref`
 * parameter gets a global variable with the same arity, or an expression, which becomes a local of the process.
 */
export const instancesFitArchetypes: Rule = (analysis) => {
  const archetypes = new Map(
    analysis.algorithm.archetypes.map((archetype) => [archetype.name.text, archetype]),
  );
  const closest = fewSearches();
  return analysis.algorithm.instances.flatMap((instance) => {
    const archetype = archetypes.get(instance.archetype.text);
    if (archetype !== undefined) return instanceProblems(instance, archetype, analysis);
    const near = closest(instance.archetype.text, () => archetypes.keys());
    return [
      errorAt('MP701', instance.archetype.span, `There is no archetype ${instance.archetype.text}.`, {
        ...nameHint(near, `Define it: archetype ${instance.archetype.text}(...) { ... }.`),
      }),
    ];
  });
};

function instanceProblems(
  instance: InstanceDeclaration,
  archetype: ArchetypeDefinition,
  analysis: Analysis,
): readonly Diagnostic[] {
  const { params } = archetype;
  if (instance.args.length !== params.length) {
    const given = instance.args.length;
    return [
      errorAt(
        'MP202',
        instance.archetype.span,
        `Archetype ${archetype.name.text} takes ${params.length} ${params.length === 1 ? 'argument' : 'arguments'}, but ${given} ${given === 1 ? 'is' : 'are'} given.`,
        { related: [{ span: archetype.name.span, message: 'defined here' }], hint: countHint(params.length) },
      ),
    ];
  }
  return instance.args.flatMap((argument, index) => {
    const param = params[index];
    return param === undefined ? [] : argumentProblems(argument, param, archetype, analysis);
  });
}

function argumentProblems(
  argument: CallArgument,
  param: Parameter,
  archetype: ArchetypeDefinition,
  { symbolOf }: Analysis,
): readonly Diagnostic[] {
  if (argument.kind === 'valueArgument') return [];
  const related = [{ span: param.span, message: 'the parameter' }];
  if (!param.ref) {
    return [
      errorAt(
        'MP604',
        argument.span,
        `Parameter ${param.name.text} of archetype ${archetype.name.text} is a value, but a reference is given.`,
        { related, hint: 'Remove ref.' },
      ),
    ];
  }
  const symbol = symbolOf(argument);
  if (symbol === undefined) return [];
  if (symbol.kind === 'variable' && symbol.scope === 'module') {
    return [
      errorAt(
        'MP604',
        argument.span,
        `${argument.name.text} is a VARIABLE of the module, so the algorithm cannot assign to it or pass it by reference.`,
        {
          ...(symbol.span === undefined
            ? {}
            : { related: [{ span: symbol.span, message: 'declared here' }] }),
          hint: 'Declare it among the variables of the algorithm.',
        },
      ),
    ];
  }
  if (symbol.kind !== 'variable') {
    return [
      errorAt(
        'MP604',
        argument.span,
        `${argument.name.text} is not a global variable, so it cannot be passed by reference.`,
        {
          ...(symbol.span === undefined
            ? {}
            : { related: [{ span: symbol.span, message: 'declared here' }] }),
          hint: 'Remove ref to pass the value, which the process keeps in a local variable.',
        },
      ),
    ];
  }
  if (argument.arity === param.arity) return [];
  return [
    errorAt(
      'MP603',
      argument.span,
      `Parameter ${param.name.text} of archetype ${archetype.name.text} is a reference with ${countOfIndices(param.arity)}, but one with ${countOfIndices(argument.arity)} is given.`,
      { related, hint: `Write ref ${withPlaceholders(argument.name.text, param.arity)}.` },
    ),
  ];
}
