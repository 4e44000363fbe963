/** Finds the strings that mean labels, as in `pc[p] = "cs"`. */
import { bare, labelsIn } from '../../compiler/internals.ts';
import type {
  Algorithm,
  Expression,
  Source,
  Span,
  StringLiteral,
  TreeNode,
} from '../../compiler/internals.ts';
import { bodiesOf } from './algorithm-names.ts';
import type { NameTable } from './name-table.ts';

const comparisons: ReadonlySet<string> = new Set(['=', '#', '/=', '\\in', '\\notin']);

/**
 * A string is a label if it is compared with `pc`. If `pc` is also used in other ways, as in `At(l) == pc = l`, any
 * string may reach it. Those below the algorithm are then labels, unless the algorithm can use the same string as data.
 * Returns the strings that remain in doubt.
 */
export function addLabelStrings(
  algorithm: Algorithm,
  written: readonly TreeNode[],
  root: Source,
  table: NameTable,
): readonly Span[] {
  const nodes = written as readonly Expression[];
  const labelled = new Set<Expression>();
  /** The mentions of `pc` that reach no string but those in `labelled`. */
  const explained = new Set<Expression>();
  for (const node of nodes) {
    if (node.kind === 'tuple') for (const element of node.elements) explained.add(element);
    if (node.kind === 'prefix' && node.operator === 'UNCHANGED') explained.add(node.operand);
    if (node.kind !== 'infix' || !comparisons.has(node.operator)) continue;
    for (const [side, other] of [
      [node.left, node.right],
      [node.right, node.left],
    ] as const) {
      const access = pcIn(side);
      if (access === undefined) continue;
      const values = valuesOf(other);
      for (const value of values) labelled.add(value);
      if (values.every((value) => value.kind === 'string' || pcIn(value) !== undefined))
        explained.add(access);
    }
  }
  const escapes = nodes.some((node) => isPc(node) && !explained.has(node));
  const isBelow = ({ source, start }: Span): boolean =>
    source === algorithm.span.source ? start >= algorithm.span.end : source === root;
  const strings = nodes.filter((node): node is StringLiteral => node.kind === 'string');
  return bodiesOf(algorithm)
    .flatMap(labelsIn)
    .flatMap((label) => {
      const equal = strings.filter(({ value }) => value === label.text);
      const others = escapes ? equal.filter((string) => !labelled.has(string)) : [];
      const areLabels = others.every(({ span }) => isBelow(span));
      for (const string of equal)
        if (labelled.has(string) || (escapes && areLabels))
          table.use(inside(string), table.declaredAt(label.span));
      return areLabels ? [] : others.map(inside);
    });
}

function inside({ span }: StringLiteral): Span {
  return { ...span, start: span.start + 1, end: span.end - 1 };
}

function isPc(node: Expression): boolean {
  return (
    (node.kind === 'application' && node.name.text === 'pc') ||
    (node.kind === 'fieldAccess' && node.field.text === 'pc')
  );
}

/** The mention of `pc` in `pc`, `pc'[p]` or `Head(stack).pc`. */
function pcIn(expression: Expression): Expression | undefined {
  const inner = bare(expression);
  if (inner.kind === 'postfix') return pcIn(inner.operand);
  if (inner.kind === 'functionApplication') return pcIn(inner.function);
  return isPc(inner) ? inner : undefined;
}

/** The parts that supply the elements of `{"a", "b"}`, `[S -> {"a"}]` and the like. */
function valuesOf(expression: Expression): readonly Expression[] {
  const inner = bare(expression);
  switch (inner.kind) {
    case 'setEnumeration':
    case 'tuple':
      return inner.elements.flatMap(valuesOf);
    case 'functionSet':
      return valuesOf(inner.range);
    case 'functionConstructor':
      return valuesOf(inner.body);
    case 'ifExpression':
      return [inner.then, inner.else].flatMap(valuesOf);
    case 'case':
      return [...inner.arms.map(({ value }) => value), ...(inner.other ? [inner.other] : [])].flatMap(
        valuesOf,
      );
    case 'except':
      return inner.updates.flatMap(({ value }) => valuesOf(value));
    case 'infix':
      return inner.operator === '\\cup' ? [inner.left, inner.right].flatMap(valuesOf) : [inner];
    default:
      return [inner];
  }
}
