/**
 * A check proves something only for constants that satisfy the spec's ASSUMEs. So a module carries those, and the
 * runtime tests them against the constants that a host gives. Log validation applies the same list.
 *
 * `ASSUME N > 0 /\ MaxCrashes < N` becomes two assumptions. A host that gives no `MaxCrashes`, which only the model
 * needs, still has the first one tested.
 */
import type { Assumption } from '../../../catalogue/resource-models.ts';
import { conjunctsOf, coreNodes, definitionChildren, definitionUsedBy } from '../../lower/index.ts';
import type { Core, CoreArgument, LoweredSpec } from '../../lower/index.ts';
import { spanText } from '../../source/index.ts';
import { constantNamesIn } from '../program/needed-constants.ts';
import { placeOf } from '../text/spans.ts';
import { reachableOperators } from '../reachable-operators.ts';
import type { Computable } from './computable.ts';

export interface AssumptionCode {
  readonly assumption: Assumption;
  readonly core: Core;
}

/**
 * The conjuncts of the ASSUMEs. A conjunct that only names a definition is replaced by the conjuncts of that
 * definition.
 */
export function assumptionsOf(spec: LoweredSpec, computable: Computable): readonly AssumptionCode[] {
  const split = (core: Core, name: string | undefined, outer: readonly unknown[]): AssumptionCode[] =>
    conjunctsOf(core).flatMap((part) => {
      const used = definitionUsedBy(part);
      const { definition } = spec.operators.find(({ symbol }) => symbol === used) ?? {};
      if (definition?.kind === 'operator' && definition.params.length === 0 && !outer.includes(used))
        return split(definition.body, name ?? used?.name, [...outer, used]);
      const definitions = reachableOperators([part], spec.operators).flatMap((one) =>
        definitionChildren(one.definition),
      );
      const nodes = coreNodes([part, ...definitions]);
      // Lowering drops the body of a quantifier without a set, which may read any constant.
      const read = constantNamesIn([part], spec);
      const isOpaque = read.length === 0 && nodes.some(({ kind }) => kind === 'unbounded');
      const constants = isOpaque ? spec.constants.map((constant) => constant.name) : read;
      const obstacle = computable.obstacleIn(part);
      const assumption: Assumption = {
        place: placeOf(part.span),
        ...(name !== undefined && { name }),
        text: spanText(part.span).replace(/\s+/g, ' '),
        constants,
        ...(part.kind === 'primitive' &&
          ['\\in', '\\subseteq'].includes(part.operator) &&
          isOfOneKind(part.args[1]) && { isMembership: true }),
        ...(nodes.some(mayLoop) && { hasLoop: true }),
        ...(obstacle !== undefined && { obstacle }),
      };
      return [{ assumption, core: part }];
    });
  return spec.assumptions.flatMap((core, position) =>
    split(core, spec.outline.assumptionNames[position], []),
  );
}

function operatorOf(node: CoreArgument): string {
  if (node.kind === 'primitive') return node.operator;
  return node.kind === 'apply' && node.operator.kind === 'standard' ? node.operator.name : '';
}

/**
 * True if the set has elements of one kind, as `Nat` and `1..N` have, so that a test of membership means the same in a
 * program as in the model. A union such as `Nat \cup {Nil}` would reject values that the model allows, if a string
 * stands for the model value.
 */
function isOfOneKind(set: CoreArgument | undefined): boolean {
  if (set === undefined || !('args' in set)) return set?.kind === 'builtinSet';
  const operator = operatorOf(set);
  const isLiteral = (one: CoreArgument): boolean =>
    one.kind === 'set' && one.elements.every(({ kind }) => kind === 'integer');
  if (['SUBSET', 'Seq', '\\'].includes(operator))
    return isOfOneKind(set.args[0]) && set.args.slice(1).every(isLiteral);
  return ['Nat', 'Int', '..'].includes(operator);
}

/** True if the node may iterate or recurse, which can make the assumption slow to evaluate. */
function mayLoop(node: CoreArgument): boolean {
  if (node.kind === 'apply' && node.operator.kind === 'operator') return node.args.length > 0;
  return 'bounds' in node || 'predicate' in node || ['SUBSET', 'Permutations'].includes(operatorOf(node));
}
