/**
 * In a check, `ToString(s1)` is a string, and differs from the model value `s1`. In a program both are `"s1"`, so that text
 * sorts and prints as the id does. A text that only becomes part of a longer one, or leaves the program, shows no difference.
 */
import { stepsWithin } from './emit/index.ts';
import { boundSymbols, coreChildren, coreNodes } from './lower/index.ts';
import type { Core, CoreArgument, LoweredSpec } from './lower/index.ts';
import type { Span } from './source/index.ts';

/**
 * The place of a `ToString` that may give the bare name of an id, and whose result the program keeps.
 * @param nodes All parts of the expressions that the program evaluates.
 * @param isOfIds Tells the names that stand for ids, or for sets of them.
 */
export function keptTextOfId(
  { algorithm }: LoweredSpec,
  nodes: readonly CoreArgument[],
  isOfIds: (symbol: { readonly kind: string; readonly name: string }) => boolean,
): Span | undefined {
  const texts = nodes.filter((node) => node.kind === 'apply' && node.operator.name === 'ToString');
  if (texts.length === 0) return undefined;
  const bodies = [...(algorithm?.archetypes ?? []), ...(algorithm?.procedures ?? [])];
  const steps = stepsWithin(bodies.flatMap(({ sections }) => sections.flatMap(({ body }) => body)));
  const mentionsIds = (core: Core): boolean =>
    coreNodes([core]).some((node) => node.kind === 'name' && isOfIds(node.symbol));
  const boundToIds = new Set<object>([
    ...steps.flatMap((step) => (step.kind === 'choose' && mentionsIds(step.set) ? [step.symbol] : [])),
    ...nodes.flatMap((node) =>
      'bounds' in node ? boundSymbols(node.bounds.filter(({ set }) => mentionsIds(set))) : [],
    ),
  ]);
  const harmless = new Set<CoreArgument>([
    ...steps.flatMap((step) => (step.kind === 'print' || step.kind === 'write' ? leavesOf(step.value) : [])),
    ...nodes.flatMap((node) => (node.kind === 'apply' && node.operator.name === '\\o' ? node.args : [])),
  ]);
  const sorted = new Set<CoreArgument>(nodes.flatMap(elementsOfSet));
  return texts.find((text) => {
    const [operand] = coreChildren(text);
    if (operand === undefined || harmless.has(text)) return false;
    const isId = operand.kind === 'name' && (isOfIds(operand.symbol) || boundToIds.has(operand.symbol));
    const mayBeId = ['name', 'temporary', 'field', 'functionApplication'].includes(operand.kind);
    return isId || (mayBeId && sorted.has(text));
  })?.span;
}

/** An expression, or the parts of the record or the tuple that it builds. */
function leavesOf(core: Core): readonly Core[] {
  if (core.kind === 'record') return core.fields.flatMap(({ value }) => leavesOf(value));
  return core.kind === 'tuple' ? core.elements.flatMap(leavesOf) : [core];
}

function elementsOfSet(node: CoreArgument): readonly Core[] {
  if (node.kind === 'setMap') return [node.body];
  return node.kind === 'set' ? node.elements : [];
}
