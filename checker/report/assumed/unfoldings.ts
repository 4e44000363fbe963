/**
 * A helper that takes an operator does something else at each of its applications:
 *
 *     Filter(P(_), S) == {x \in S : P(x)}
 *     Filter(LAMBDA id : id # c.id, open)        unfolds to    {x \in open : x # c.id}
 *     Filter(LAMBDA n : n > 2, sizes)            unfolds to    {x \in sizes : x > 2}
 *
 * The rules read the unfolded forms. Each has bound names of its own, so no id of the first reaches the test of the second.
 */
import { coreChildren, isExpression, substituted } from '../../../compiler/internals.ts';
import type { Core, CoreArgument, CoreDefinition } from '../../../compiler/internals.ts';
import type { ExecutableModel } from '../../model/executable-model.ts';
import { bodyUsedBy } from '../../model/plan/time-uses.ts';

type Spec = ExecutableModel['spec'];

/** Helpers that call helpers can double their size at each level. Further applications stay as they are written. */
const mostUnfoldings = 2000;

export class Unfoldings {
  private readonly spec: Spec;
  private readonly definitions: Map<object, CoreDefinition>;
  private readonly unfolded = new Map<CoreArgument, Core>();

  constructor(spec: Spec) {
    this.spec = spec;
    this.definitions = new Map(
      spec.bound.spec.operators.map(({ symbol, definition }) => [symbol, definition]),
    );
  }

  /** Undefined unless the node applies such a helper, and `nodesBehind` has met it. */
  of(node: CoreArgument): Core | undefined {
    return this.unfolded.get(node);
  }

  /** All parts of the expressions and of the definitions that they use, with each such helper in its unfolded forms. */
  nodesBehind(cores: readonly Core[]): readonly CoreArgument[] {
    const nodes = new Set<CoreArgument>(cores);
    for (const node of nodes) {
      if (node.kind === 'let') for (const one of node.definitions) this.definitions.set(one.symbol, one);
      const unfolded = this.unfold(node);
      const parts =
        unfolded === undefined
          ? [...coreChildren(node), ...bodyUsedBy(this.spec, node)]
          : [...coreChildren(node).filter(isExpression), unfolded];
      for (const part of parts) nodes.add(part);
    }
    return [...nodes];
  }

  private unfold(node: CoreArgument): Core | undefined {
    if (node.kind !== 'apply' || node.args.every(isExpression)) return undefined;
    const helper = this.definitions.get(node.operator);
    if (helper?.kind === 'operator' && !this.unfolded.has(node) && this.unfolded.size < mostUnfoldings)
      this.unfolded.set(node, substituted(helper.body, helper.params, node.args));
    return this.of(node);
  }
}
