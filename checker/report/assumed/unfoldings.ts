/**
 * The flows of data merge all applications of a definition. That is too coarse for a helper that takes an operator or works
 * on tables, since a spec uses it for unrelated things:
 *
 *     Filter(P(_), S) == {x \in S : P(x)}
 *     Filter(LAMBDA id : id # c.id, open)        unfolds to    {x \in open : x # c.id}
 *     Filter(LAMBDA n : n > 2, sizes)            unfolds to    {x \in sizes : x > 2}
 *
 * The rules read the unfolded forms. Each has bound names of its own, so no id of the first reaches the test of the second.
 */
import {
  coreChildren,
  isExpression,
  isOfLibrary,
  operatorUsedBy,
  substituted,
} from '../../../compiler/internals.ts';
import type {
  Core,
  CoreArgument,
  CoreDefinition,
  CoreOperatorDefinition,
} from '../../../compiler/internals.ts';
import type { ExecutableModel } from '../../model/executable-model.ts';
import { bodyUsedBy, nodesBehind } from '../../model/plan/time-uses.ts';

type Spec = ExecutableModel['spec'];

/** An application inside this many unfoldings stays as it is written. That also ends a recursion. */
const deepestUnfolding = 3;

export class Unfoldings {
  private readonly spec: Spec;
  private readonly definitions: Map<object, CoreDefinition>;
  /** For each node that was met, the number of unfoldings around it. */
  private readonly depths = new Map<CoreArgument, number>();
  private readonly unfolded = new Map<CoreArgument, Core>();
  private readonly tableHelpers = new Map<CoreDefinition, boolean>();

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

  /** All parts of the expressions and of the definitions that they use, and the unfolded forms of those helpers. */
  nodesBehind(cores: readonly Core[]): readonly CoreArgument[] {
    const nodes = new Set<CoreArgument>();
    const reach = (parts: readonly CoreArgument[], depth: number): void => {
      for (const part of parts) {
        if (!this.depths.has(part)) this.depths.set(part, depth);
        nodes.add(part);
      }
    };
    reach(cores, 0);
    for (const node of nodes) {
      if (node.kind === 'let') for (const one of node.definitions) this.definitions.set(one.symbol, one);
      const depth = this.depths.get(node) as number;
      const unfolded = depth < deepestUnfolding ? this.unfold(node) : undefined;
      const children = coreChildren(node);
      // As they are written, a LAMBDA and the helper that calls it know nothing of each other's values.
      const isReplaced = unfolded !== undefined && !children.every(isExpression);
      reach(isReplaced ? children.filter(isExpression) : children, depth);
      if (!isReplaced) reach(bodyUsedBy(this.spec, node), 0);
      if (unfolded !== undefined) reach([unfolded], depth + 1);
    }
    return [...nodes];
  }

  private unfold(node: CoreArgument): Core | undefined {
    if (node.kind !== 'apply' || node.args.length === 0) return undefined;
    const helper = this.definitions.get(node.operator);
    if (helper?.kind !== 'operator') return undefined;
    if (!this.unfolded.has(node) && (!node.args.every(isExpression) || this.worksOnTables(helper)))
      this.unfolded.set(node, substituted(helper.body, helper.params, node.args));
    return this.of(node);
  }

  /** True for `Put(f, k, v) == (k :> v) @@ f`, and for each other helper of the spec that makes a table or reads its keys. */
  private worksOnTables(helper: CoreOperatorDefinition): boolean {
    const known =
      this.tableHelpers.get(helper) ??
      (!isOfLibrary(helper.body.span.source) && nodesBehind(this.spec, [helper.body]).some(isOnTable));
    this.tableHelpers.set(helper, known);
    return known;
  }
}

function isOnTable(node: CoreArgument): boolean {
  if (node.kind === 'function' || node.kind === 'except') return true;
  const operator = node.kind === 'primitive' ? node.operator : operatorUsedBy(node)?.name;
  return operator === ':>' || operator === '@@' || operator === 'DOMAIN';
}
