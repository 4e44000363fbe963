/**
 * Finds a `ToString` whose result a program could confuse with the id of a process.
 *
 * In a check, `ToString(s1)` is a string, and differs from the model value `s1`. In a program both are `"s1"`, so that
 * text sorts and prints as the id does. This is harmless if the text only becomes part of a longer one, or leaves the
 * program.
 *
 * An id can reach `ToString` through any variable or message. So an operand counts as an id unless its form rules that
 * out, or that of every expression assigned to it. The result may be a false alarm, which is why it is only a warning.
 */
import { hasBehaviour } from '../../catalogue/resource-behaviours.ts';
import { stepsWithin } from '../emit/index.ts';
import { boundSymbols, coreChildren, isExpression, operatorUsedBy } from '../lower/index.ts';
import type { Core, CoreArgument, LoweredAlgorithm, Step } from '../lower/index.ts';
import type { Span } from '../source/index.ts';

/** Returns false for a constant, or for `self`, that is known not to hold an id. */
export type MayNameId = (symbol: { readonly kind: string; readonly name: string }) => boolean;

/** Operators whose result is a number, a sequence or a longer text. */
const operatorsWithoutIds: readonly string[] = [
  '+',
  '-',
  '*',
  '^',
  '%',
  '\\div',
  '\\o',
  'Len',
  'Cardinality',
];

/**
 * The place of a `ToString` that may give the bare name of an id, and whose result the program keeps.
 * @param nodes All parts of the expressions that the program evaluates.
 */
export function keptTextOfId(
  algorithm: LoweredAlgorithm,
  nodes: readonly CoreArgument[],
  mayNameId: MayNameId,
): Span | undefined {
  const texts = nodes.filter((node) => operatorNameOf(node) === 'ToString');
  if (texts.length === 0) return undefined;
  const bodies = [...algorithm.archetypes, ...algorithm.procedures];
  const steps = stepsWithin(bodies.flatMap(({ sections }) => sections.flatMap(({ body }) => body)));
  const harmless = new Set<CoreArgument>([
    ...steps.flatMap((step) => valuesLeavingIn(step, algorithm)),
    ...nodes.flatMap((node) => (operatorNameOf(node) === '\\o' ? coreChildren(node) : [])),
  ]);
  const sources = sourcesOfNames(algorithm, steps, nodes);

  const mayBeId = (core: CoreArgument | undefined, seen: Set<object>): boolean => {
    if (core === undefined || !isExpression(core)) return true;
    if (core.kind !== 'name' && core.kind !== 'temporary') return !cannotBeId(core);
    if (core.kind === 'name' && !mayNameId(core.symbol)) return false;
    const name = core.kind === 'name' ? core.symbol : core.temporary;
    if (seen.has(name)) return false;
    seen.add(name);
    return sources.get(name)?.some((source) => mayBeId(source, seen)) ?? true;
  };
  return texts.find((text) => !harmless.has(text) && mayBeId(coreChildren(text)[0], new Set()))?.span;
}

function operatorNameOf(node: CoreArgument): string | undefined {
  return operatorUsedBy(node)?.name;
}

function cannotBeId(core: Core): boolean {
  const literals = ['integer', 'string', 'boolean', 'tuple', 'set', 'record', 'function'];
  const others = ['setMap', 'setFilter', 'except', 'quantifier', 'primitive'];
  return (
    [...literals, ...others].includes(core.kind) || operatorsWithoutIds.includes(operatorNameOf(core) ?? '')
  );
}

/** The values that a statement prints or hands to the host. */
function valuesLeavingIn(step: Step, { archetypes, instances }: LoweredAlgorithm): readonly Core[] {
  if (step.kind === 'print') return leavesOf(step.value);
  if (step.kind !== 'write') return [];
  const owner = archetypes.find(({ params }) => params.includes(step.parameter));
  if (owner === undefined) return [];
  const position = owner.params.indexOf(step.parameter);
  const macros = instances
    .filter(({ archetype }) => archetype === owner.name)
    .map(({ claims, mappings }) => claims?.[position] ?? mappings[position]);
  return macros.every((macro) => hasBehaviour(macro, 'writesToHost')) ? leavesOf(step.value) : [];
}

/** An expression, or the parts of the record or the tuple that it builds. */
function leavesOf(core: Core): readonly Core[] {
  if (core.kind === 'record') return core.fields.flatMap(({ value }) => leavesOf(value));
  return core.kind === 'tuple' ? core.elements.flatMap(leavesOf) : [core];
}

/**
 * For locals, temporaries and bound names, all expressions that give them a value. `undefined` stands for a value that may
 * be anything. A name that is missing may have any value too.
 */
function sourcesOfNames(
  { archetypes, procedures }: LoweredAlgorithm,
  steps: readonly Step[],
  nodes: readonly CoreArgument[],
): ReadonlyMap<object, readonly (Core | undefined)[]> {
  const sources = new Map<object, (Core | undefined)[]>();
  // The elements of `a..b` are numbers, so they contribute no source that could be an id.
  const anyElementOf = (set: Core): (Core | undefined)[] => (operatorNameOf(set) === '..' ? [] : [undefined]);
  for (const { symbol, initial } of [...archetypes, ...procedures].flatMap(({ variables }) => variables)) {
    if (initial === undefined) sources.set(symbol, []);
    else sources.set(symbol, initial.relation === '=' ? [initial.value] : anyElementOf(initial.value));
  }
  for (const step of steps) {
    if (step.kind === 'set') sources.get(step.target)?.push(step.value);
    else if (step.kind === 'evaluate') sources.set(step.temporary, [step.value]);
    else if (step.kind === 'bind') sources.set(step.symbol, [step.value]);
    else if (step.kind === 'choose') sources.set(step.symbol, anyElementOf(step.set));
    else if (step.kind === 'call')
      for (const argument of step.args)
        if (argument.kind === 'variable') sources.get(argument.variable)?.push(undefined);
  }
  for (const bound of nodes.flatMap((node) => ('bounds' in node ? node.bounds : [])))
    for (const symbol of boundSymbols([bound])) sources.set(symbol, anyElementOf(bound.set));
  return sources;
}
