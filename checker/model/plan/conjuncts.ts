import { withNeededDefinitions } from '../../../compiler/internals.ts';
import type { Core } from '../../../compiler/internals.ts';
import type { Unfolding } from './unfold.ts';

/**
 * The conjuncts of a predicate on states or steps, also under definitions, `\A`, `=>`, a prime and `[A]_v`. Throws
 * UnfoldingTooLarge.
 */
export function conjunctsOfPredicate(core: Core, unfolding: Unfolding): readonly Core[] {
  if (core.kind === 'primitive' && core.operator === '/\\')
    return (core.args as readonly Core[]).flatMap((operand) => conjunctsOfPredicate(operand, unfolding));
  if (core.kind === 'primitive' && core.operator === '=>') {
    const [premise, conclusion] = core.args as readonly [Core, Core];
    return conjunctsOfPredicate(conclusion, unfolding).map((part) => ({ ...core, args: [premise, part] }));
  }
  if (core.kind === 'quantifier' && core.quantifier === '\\A')
    return conjunctsOfPredicate(core.body, unfolding).map((body) => ({ ...core, body }));
  if (core.kind === 'primitive' && core.operator === "'")
    return conjunctsOfPredicate(core.args[0] as Core, unfolding).map((part) => ({ ...core, args: [part] }));
  if (core.kind === 'action' && core.box)
    return conjunctsOfPredicate(core.action, unfolding).map((action) => ({ ...core, action }));
  if (core.kind === 'let') {
    const inlined = unfolding.withoutLet(core);
    if (inlined.kind !== 'let') return conjunctsOfPredicate(inlined, unfolding);
    return conjunctsOfPredicate(inlined.body, unfolding).map((part) =>
      withNeededDefinitions(part, [inlined.definitions]),
    );
  }
  const unfolded = unfolding.once(core);
  return unfolded === undefined ? [core] : conjunctsOfPredicate(unfolded, unfolding);
}
