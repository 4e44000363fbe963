/**
 * Visits every node of a syntax tree, and looks through the wrappers around an expression.
 *
 * `walk` finds a node's children by enumerating its fields, so a new kind of node needs no code here. The most common
 * kinds have a faster path. Chains of infix operators are walked in a loop, but other nesting uses the call stack.
 * `compiler/recovery/depth.ts` guards against trees that are too deep for it.
 */
import type { Application, Expression, FieldAccess, FunctionApplication, Infix } from './expressions.ts';

export interface TreeNode {
  readonly kind: string;
}

/** Visits every node of a tree, parents first. Return `skip` to skip a node's children. */
export function walk(tree: unknown, visit: (node: TreeNode) => 'skip' | undefined): void {
  if (typeof tree !== 'object' || tree === null) return;
  if (Array.isArray(tree)) {
    for (let index = 0; index < tree.length; index++) walk(tree[index], visit);
    return;
  }
  const node = tree as TreeNode;
  const { kind } = node as Partial<TreeNode>;
  if (kind !== undefined && visit(node) === 'skip') return;
  // Nine in ten nodes are of these kinds, and enumerating their keys would take most of the time.
  switch (kind) {
    case 'application': {
      const { steps, name, args } = node as Application;
      if (steps.length > 0) break;
      visit(name);
      if (args.length > 0) walk(args, visit);
      return;
    }
    case 'infix':
      return walkChain(node as Infix, visit);
    case 'fieldAccess':
      walk((node as FieldAccess).record, visit);
      visit((node as FieldAccess).field);
      return;
    case 'functionApplication':
      walk((node as FunctionApplication).function, visit);
      return walk((node as FunctionApplication).args, visit);
    case 'name':
    case 'number':
    case 'string':
      return;
    default:
  }
  for (const key in tree) {
    if (key === 'kind' || key === 'span') continue;
    const child = (tree as Readonly<Record<string, unknown>>)[key];
    if (typeof child === 'object' && !isLeafKey(key)) walk(child, visit);
  }
}

/** Every node of a tree, parents first. */
export function nodesIn(tree: unknown): readonly TreeNode[] {
  const nodes: TreeNode[] = [];
  walk(tree, (node) => {
    nodes.push(node);
    return undefined;
  });
  return nodes;
}

/** Long chains such as `1 + 2 + ...` nest to the left, so this iterates over the operands from left to right. */
function walkChain(chain: Infix, visit: (node: TreeNode) => 'skip' | undefined): void {
  let first = chain.left;
  if (first.kind !== 'infix') {
    walk(first, visit);
    return walk(chain.right, visit);
  }
  const links = [chain];
  while (first.kind === 'infix') {
    if (visit(first) === 'skip') break;
    links.push(first);
    first = first.left;
  }
  if (first.kind !== 'infix') walk(first, visit);
  for (const link of links.reverse()) walk(link.right, visit);
}

/** True for the other fields that hold no child nodes: further spans, and the identity of a macro call. */
function isLeafKey(key: string): boolean {
  return key === 'call' || key === 'bullets' || key.endsWith('Span');
}

/** Strips parentheses and macro-argument wrappers. */
export function bare(expression: Expression): Expression {
  return expression.kind === 'parenthesized' || expression.kind === 'macroArgument'
    ? bare(expression.inner)
    : expression;
}

/** Splits `x[i].f` into `x` and the steps that follow it, looking through parentheses. */
export function accessChain(expression: Expression): {
  readonly base: Expression;
  readonly steps: readonly (FunctionApplication | FieldAccess)[];
} {
  const steps: (FunctionApplication | FieldAccess)[] = [];
  let base = bare(expression);
  while (base.kind === 'functionApplication' || base.kind === 'fieldAccess') {
    steps.unshift(base);
    base = bare(base.kind === 'fieldAccess' ? base.record : base.function);
  }
  return { base, steps };
}

/** True for the literal TRUE or FALSE, whichever is `value`. */
export function isBooleanLiteral(expression: Expression, value: boolean): boolean {
  const inner = bare(expression);
  return inner.kind === 'boolean' && inner.value === value;
}
