import { errorAt } from './diagnostics/index.ts';
import type { Diagnostic } from './diagnostics/index.ts';
import { Source } from './source/index.ts';
import type { Span } from './source/index.ts';
import type { Module, WithStatement } from './syntax/index.ts';

/**
 * The maximum depth of a syntax tree. The parser does not use the call stack, but resolving, lowering and emitting
 * recurse. At this depth they use less than half of the stack.
 */
const treeDepthLimit = 400;

/** Parentheses use little stack and vanish on lowering. They count in full only when the tree itself is printed. */
const weightOfParentheses = { whenLowered: 0.1, whenWritten: 1 };

interface Node {
  readonly kind: string;
  readonly span: Span;
}

function isNode(value: object): value is Node {
  return 'kind' in value && 'span' in value;
}

/** False for primitives, sources and spans. */
function mayHoldNodes(value: unknown): value is object {
  return (
    typeof value === 'object' &&
    value !== null &&
    !(value instanceof Source) &&
    (value as Partial<Span>).end === undefined
  );
}

/** A `with` nests once for each name that it binds. */
function levelsOf(node: Node): number {
  return node.kind === 'with' ? (node as WithStatement).bindings.length : 1;
}

/** Generated code nests once for each item of these lists. */
const longestLists: Readonly<Record<string, readonly [field: string, name: string, most: number]>> = {
  case: ['arms', 'CASE', 2000],
  except: ['updates', 'EXCEPT', 1000],
  quantifier: ['bounds', 'quantifier', 400],
};

function lengthProblem(node: Node): Diagnostic | undefined {
  const list = longestLists[node.kind];
  if (list === undefined) return undefined;
  const [field, name, most] = list;
  const { length } = Reflect.get(node, field) as readonly unknown[];
  if (length <= most) return undefined;
  const [has, limit] = [length, most].map((count) => count.toLocaleString('en'));
  return errorAt('MP109', node.span, `This ${name} has ${has} ${field}, and the limit is ${limit}.`, {
    hint: 'Split it up with operators or LET.',
  });
}

/** Reports the first node that is nested too deeply. The operands of a long chain `a + b + ...` count as nested. */
export function depthProblem(
  module: Module,
  use: keyof typeof weightOfParentheses = 'whenLowered',
): Diagnostic | undefined {
  const pending: { readonly value: object; readonly depth: number }[] = [{ value: module, depth: 0 }];
  for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
    const { value, depth } = next;
    const weight = !isNode(value)
      ? 0
      : value.kind === 'parenthesized'
        ? weightOfParentheses[use]
        : levelsOf(value);
    const inside = depth + weight;
    if (isNode(value) && inside > treeDepthLimit)
      return errorAt(
        'MP109',
        value.span,
        `This is nested in more than ${treeDepthLimit} expressions or statements.`,
        {
          hint: 'Split it up with operators or LET.',
        },
      );
    const tooLong = isNode(value) ? lengthProblem(value) : undefined;
    if (tooLong !== undefined) return tooLong;
    for (const child of Object.values(value))
      if (mayHoldNodes(child)) pending.push({ value: child, depth: inside });
  }
  return undefined;
}
