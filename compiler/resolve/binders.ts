/**
 * Says which names each kind of node binds, and where. In `\A x \in S : P`, x is bound in P, but not in S. Passes that
 * copy or search trees use this, so they need no case for each construct.
 */
import type {
  Bound,
  Choose,
  Definition,
  FunctionConstructor,
  FunctionDefinition,
  LabelledExpression,
  Lambda,
  LetExpression,
  Name,
  OperatorDefinition,
  Pattern,
  Quantifier,
  SetFilter,
  SetMap,
  TreeNode,
} from '../syntax/index.ts';

/** The names that a node binds, and the fields that lie outside their scope. */
export interface Binder {
  readonly names: readonly Name[];
  readonly outside: readonly string[];
}

type BinderNode =
  | Quantifier
  | SetMap
  | FunctionConstructor
  | SetFilter
  | Choose
  | Lambda
  | LabelledExpression
  | LetExpression
  | OperatorDefinition
  | FunctionDefinition;

/** The names of a pattern, left to right. */
export function patternNames(pattern: Pattern): readonly Name[] {
  return pattern.kind === 'name' ? [pattern] : pattern.names;
}

export function boundNames(bounds: readonly Bound[]): readonly Name[] {
  return bounds.flatMap((bound) => bound.patterns.flatMap(patternNames));
}

/** The name a definition introduces; several for RECURSIVE. */
export function definedNames(definition: Definition): readonly Name[] {
  return definition.kind === 'recursive'
    ? definition.operators.map((operator) => operator.name)
    : [definition.name];
}

/**
 * The names that an expression or definition binds, or undefined if none. This does not cover `with`, which binds its
 * names one at a time.
 */
export function binderOf(node: TreeNode): Binder | undefined {
  const binder = node as BinderNode;
  switch (binder.kind) {
    case 'quantifier':
      return { names: [...boundNames(binder.bounds), ...binder.names], outside: ['bounds'] };
    case 'setMap':
    case 'functionConstructor':
      return { names: boundNames(binder.bounds), outside: ['bounds'] };
    case 'setFilter':
    case 'choose':
      return { names: patternNames(binder.pattern), outside: ['set'] };
    case 'lambda':
    case 'labelled':
      return { names: binder.params, outside: [] };
    case 'let':
      return { names: binder.definitions.flatMap(definedNames), outside: [] };
    case 'operatorDefinition':
      return { names: binder.params.map((param) => param.name), outside: [] };
    case 'functionDefinition':
      return { names: [binder.name, ...boundNames(binder.bounds)], outside: ['bounds'] };
    default:
      return undefined;
  }
}
