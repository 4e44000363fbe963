import type { Core } from '../../../compiler/internals.ts';
import type { Unfolding } from './unfold.ts';

/** The conjuncts of a state predicate, also under definitions, `\A` and `=>`. Throws UnfoldingTooLarge. */
export function conjunctsOfPredicate(core: Core, unfolding: Unfolding): readonly Core[] {
  if (core.kind === 'primitive' && core.operator === '/\\')
    return (core.args as readonly Core[]).flatMap((operand) => conjunctsOfPredicate(operand, unfolding));
  if (core.kind === 'primitive' && core.operator === '=>') {
    const [premise, conclusion] = core.args as readonly [Core, Core];
    return conjunctsOfPredicate(conclusion, unfolding).map((part) => ({ ...core, args: [premise, part] }));
  }
  if (core.kind === 'quantifier' && core.quantifier === '\\A')
    return conjunctsOfPredicate(core.body, unfolding).map((body) => ({ ...core, body }));
  const unfolded = core.kind === 'let' ? unfolding.withoutLet(core) : unfolding.once(core);
  return unfolded === undefined || unfolded.kind === 'let'
    ? [core]
    : conjunctsOfPredicate(unfolded, unfolding);
}
