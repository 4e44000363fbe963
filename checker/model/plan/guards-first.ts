import type { Levels, Core, Replace } from '../../../compiler/internals.ts';
import { boundSymbols, levelOf, mapChildren, mapCore, mentionsAny } from '../../../compiler/internals.ts';

/**
 * Speeds up an unfolded action that is tested on a given step, as in refinement and fairness. Before an `\E` tries its elements, it tests the
 * conjuncts of its body that do not depend on them: the UNCHANGED variables, and the leading guards. Most steps fail these at once.
 */
export function guardsFirst(action: Core, levels: Levels): Core {
  const replace: Replace = (node) => {
    // ENABLED and composition enumerate, so the order of their conjuncts matters.
    if (levels.of(node) !== levelOf.action || (node.kind === 'primitive' && node.operator === '\\cdot'))
      return node;
    if (node.kind === 'let') return { ...node, body: mapCore(node.body, replace) };
    if (node.kind !== 'quantifier' || node.quantifier !== '\\E') return undefined;
    const { span } = node;
    const local = new Set<object>(boundSymbols(node.bounds));
    const conjuncts = conjunctsOf(node.body, local);
    const guards = conjuncts.slice(
      0,
      Math.max(
        0,
        conjuncts.findIndex((part) => mentionsAny(part, local)),
      ),
    );
    const isNotEmpty: Core = { ...node, body: { kind: 'boolean', value: true, span } };
    const first = [
      ...conjuncts.filter(keepsVariables),
      ...(guards.length > 0 ? [isNotEmpty, ...guards] : []),
    ];
    return { kind: 'primitive', operator: '/\\', args: [...first, mapChildren(node, replace) as Core], span };
  };
  return mapCore(action, replace);
}

/** Looks through LETs, and adds what they define to `local`. */
function conjunctsOf(core: Core, local: Set<object>): readonly Core[] {
  if (core.kind === 'primitive' && core.operator === '/\\')
    return core.args.flatMap((part) => conjunctsOf(part, local));
  if (core.kind !== 'let') return [core];
  for (const { symbol } of core.definitions) local.add(symbol);
  return conjunctsOf(core.body, local);
}

function keepsVariables(core: Core): boolean {
  const isVariables = (part: Core): boolean =>
    part.kind === 'tuple'
      ? part.elements.every(isVariables)
      : part.kind === 'name' && part.symbol.kind === 'variable';
  return core.kind === 'primitive' && core.operator === 'UNCHANGED' && core.args.every(isVariables);
}
