/**
 * Copies a syntax tree, optionally replacing some of its nodes.
 *
 * Bindings are keyed by node, so text that is used twice needs two trees. Macro expansion, instances and subexpression
 * names are all such copies. A copy keeps the original spans, so its errors point at the user's text.
 */
import { Source } from '../source/index.ts';
import type { Infix, TreeNode } from '../syntax/index.ts';

/** Returns a replacement for a node, or undefined to copy the node and its children. */
export type Replace = (node: TreeNode, copy: <T>(tree: T) => T) => object | undefined;

/** Spans and the identities of macro calls are shared, and not copied. `replace` sees each node before its children. */
export function copyTree<T>(tree: T, replace: Replace = () => undefined): T {
  const copy = (value: unknown): unknown => {
    if (Array.isArray(value)) {
      const items: unknown[] = [];
      for (let index = 0; index < value.length; index++) items.push(copy(value[index]));
      return items;
    }
    if (typeof value !== 'object' || value === null || isSpan(value)) return value;
    if (isNode(value)) {
      const replacement = replaced(value);
      if (replacement !== undefined) return replacement;
      if (value.kind === 'infix') return copyChain(value as Infix);
    }
    const result: Record<string, unknown> = { ...value };
    for (const key in result) {
      const child = result[key];
      if (typeof child !== 'object' || key === 'span' || key === 'call') continue;
      if (Array.isArray(child)) {
        // Inlined instead of calling `copy`, because stack depth limits nesting.
        const items: unknown[] = [];
        for (let index = 0; index < child.length; index++) items.push(copy(child[index]));
        result[key] = items;
      } else result[key] = copy(child);
    }
    return result;
  };
  const replaced = (node: TreeNode): object | undefined => replace(node, copy as <U>(tree: U) => U);
  /** Long chains such as `1 + 2 + ...` nest to the left, so they are copied iteratively. */
  const copyChain = (chain: Infix): Infix => {
    const links = [chain];
    let first = chain.left;
    let replacement = replaced(first);
    while (first.kind === 'infix' && replacement === undefined) {
      links.push(first);
      first = first.left;
      replacement = replaced(first);
    }
    let left = (replacement ?? copy(first)) as Infix['left'];
    for (const link of links.reverse()) {
      left = { ...link, left, right: copy(link.right) as Infix['right'] };
    }
    return left as Infix;
  };
  return copy(tree) as T;
}

function isNode(value: object): value is TreeNode {
  return 'kind' in value;
}

function isSpan(value: object): boolean {
  return 'source' in value && value.source instanceof Source;
}
