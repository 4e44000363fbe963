/**
 * A mapping clause names an existing mapping macro and a reference argument, by name or position, with a matching
 * number of `[_]`. No argument is mapped twice, and each built-in resource is mapped.
 */
import { errorAt, fewSearches, nameHint, warningAt } from '../../diagnostics/index.ts';
import type { Diagnostic } from '../../diagnostics/index.ts';
import { libraryModuleWith, resourceStates } from '../../resolve/index.ts';
import type { ArchetypeDefinition, InstanceDeclaration, MappingClause } from '../../syntax/index.ts';
import type { Analysis, Rule } from '../analysis.ts';
import { countOfIndices } from '../arguments.ts';
import { withPlaceholders } from '../references.ts';

export const mappingsApplyToReferences: Rule = (analysis) => {
  const { algorithm, spec } = analysis;
  const archetypes = new Map(algorithm.archetypes.map((archetype) => [archetype.name.text, archetype]));
  const macros = new Set([...algorithm.mappingMacros.map((macro) => macro.name.text), ...spec.offeredMacros]);
  const closest = fewSearches();
  return algorithm.instances.flatMap((instance) => [
    ...instance.mappings.flatMap((mapping) => unknownMacro(mapping, macros, closest)),
    ...targetProblems(instance, archetypes.get(instance.archetype.text)),
    ...unmappedResources(instance, archetypes.get(instance.archetype.text), analysis),
  ]);
};

/** Finds the references that start as a built-in model, such as `NewTimer`, and have no mapping. */
function unmappedResources(
  instance: InstanceDeclaration,
  archetype: ArchetypeDefinition | undefined,
  { spec, symbolOf }: Analysis,
): readonly Diagnostic[] {
  const mapped = instance.mappings.flatMap((mapping) => mappedPositions(mapping, instance));
  return instance.args.flatMap((argument, position) => {
    const param = archetype?.params[position];
    const given = symbolOf(argument);
    if (param?.ref !== true || mapped.includes(position)) return [];
    const declared = given?.kind === 'variable' ? given.declaration?.initial?.value : undefined;
    let initial = argument.kind === 'valueArgument' ? argument.value : declared;
    while (initial?.kind === 'functionConstructor') initial = initial.body;
    const maker = initial && symbolOf(initial);
    if (maker?.name.startsWith('New') !== true || maker.span?.source === instance.span.source) return [];
    const name = maker.name.replace('Bounded', '');
    const macros = spec.offeredMacros.filter((macro) =>
      resourceStates[macro]?.[1].split(/\W/).includes(name),
    );
    if (macros.length === 0) return [];
    const message = `This argument starts as ${maker.name}, but the instance does not map it.`;
    const hint = `Add mapping ${withPlaceholders(`@${position + 1}`, param.arity)} via ${macros.slice(0, 2).join(' or ')}.`;
    return [warningAt('MP918', argument.span, message, { hint })];
  });
}

function unknownMacro(
  mapping: MappingClause,
  macros: ReadonlySet<string>,
  closest: ReturnType<typeof fewSearches>,
): readonly Diagnostic[] {
  if (macros.has(mapping.macro.text)) return [];
  const library = libraryModuleWith(`mapping macro ${mapping.macro.text}`);
  const near = library === undefined ? closest(mapping.macro.text, () => macros) : undefined;
  const remedy =
    library === undefined
      ? `Define it: mapping macro ${mapping.macro.text} { read { ... } write { ... } }.`
      : `Add ${library} to EXTENDS. A file ${library}.tla of your own hides that module.`;
  return [
    errorAt('MP702', mapping.macro.span, `There is no mapping macro ${mapping.macro.text}.`, {
      ...nameHint(near, remedy),
    }),
  ];
}

function targetProblems(
  instance: InstanceDeclaration,
  archetype: ArchetypeDefinition | undefined,
): readonly Diagnostic[] {
  if (archetype === undefined) return [];
  const mapped = new Map<number, MappingClause>();
  return instance.mappings.flatMap((mapping) => {
    const positions = mappedPositions(mapping, instance);
    const problem = positionProblem(mapping, positions, instance, archetype);
    if (problem !== undefined) return [problem];
    return positions.flatMap((position) => {
      const earlier = mapped.get(position);
      mapped.set(position, mapping);
      if (earlier !== undefined) {
        return [
          errorAt('MP606', spanOfTarget(mapping), `Argument ${position + 1} is mapped twice.`, {
            related: [{ span: spanOfTarget(earlier), message: 'first mapped here' }],
            hint: 'Remove one mapping, or combine the two in one mapping macro.',
          }),
        ];
      }
      const param = archetype.params[position];
      if (param === undefined || param.arity === mapping.arity) return [];
      return [
        errorAt(
          'MP607',
          spanOfTarget(mapping),
          `Parameter ${param.name.text} of archetype ${archetype.name.text} has ${countOfIndices(param.arity)}, but the mapping has ${countOfIndices(mapping.arity)}.`,
          {
            related: [{ span: param.span, message: 'the parameter' }],
            hint: `Write mapping ${withPlaceholders(textOfTarget(mapping), param.arity)} via ${mapping.macro.text}.`,
          },
        ),
      ];
    });
  });
}

/** The zero-based positions of the arguments that a clause maps. A variable that is passed twice is mapped at both. */
export function mappedPositions(mapping: MappingClause, instance: InstanceDeclaration): readonly number[] {
  const { target } = mapping;
  if (target.kind === 'byPosition') {
    const index = target.position - 1;
    return instance.args[index] === undefined ? [] : [index];
  }
  return instance.args.flatMap((argument, index) =>
    argument.kind === 'refArgument' && argument.name.text === target.name.text ? [index] : [],
  );
}

function positionProblem(
  mapping: MappingClause,
  positions: readonly number[],
  instance: InstanceDeclaration,
  archetype: ArchetypeDefinition,
): Diagnostic | undefined {
  const span = spanOfTarget(mapping);
  const text = textOfTarget(mapping);
  if (positions.length === 0) {
    const count = instance.args.length;
    return mapping.target.kind === 'byPosition'
      ? errorAt('MP605', span, `There is no argument ${text}: the instance has ${count}.`, {
          hint: 'Use the position of an argument, counting from 1.',
        })
      : errorAt('MP605', span, `${text} is not a reference argument of this instance.`, {
          hint: `Pass it as ref ${withPlaceholders(text, mapping.arity)}, or give the position of the argument.`,
        });
  }
  const value = positions.find((position) => archetype.params[position]?.ref === false);
  if (value === undefined) return undefined;
  const param = archetype.params[value];
  return errorAt('MP605', span, `Parameter ${param?.name.text ?? ''} is a value, which cannot be mapped.`, {
    ...(param === undefined ? {} : { related: [{ span: param.span, message: 'the parameter' }] }),
    hint: 'Remove the mapping, or declare the parameter as ref and pass a variable.',
  });
}

function spanOfTarget({ target }: MappingClause): Diagnostic['span'] {
  return target.kind === 'byName' ? target.name.span : target.span;
}

function textOfTarget({ target }: MappingClause): string {
  return target.kind === 'byName' ? target.name.text : `@${target.position}`;
}
