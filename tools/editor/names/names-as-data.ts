/**
 * Finds the names that the translation of an algorithm turns into data: labels in `pc[p] = "cs"`, and procedures and
 * their variables in `Head(stack).procedure = "Send"` and `Head(stack).count`.
 */
import { bare, labelsIn, nodesIn } from '../../../compiler/internals.ts';
import type { Algorithm, Expression, Name, Source, Span, TreeNode } from '../../../compiler/internals.ts';
import { bodiesOf } from './algorithm-names.ts';
import type { NameTable } from './name-table.ts';
import type { Declaration } from './outline.ts';

/** A string or field that may or may not mean a declaration. */
export interface Doubt {
  readonly span: Span;
  readonly declaration: Declaration | undefined;
}

/** A string or a field, and whether it surely means a name. */
interface Mention {
  readonly text: string;
  readonly span: Span;
  readonly isSure: boolean;
}

const comparisons: ReadonlySet<string> = new Set(['=', '#', '/=', '\\in', '\\notin']);

/** `written` has the nodes of all modules as parsed. Returns the mentions that remain in doubt. */
export function addNamesAsData(
  algorithm: Algorithm,
  written: readonly TreeNode[],
  root: Source,
  table: NameTable,
): readonly Doubt[] {
  const nodes = written as readonly Expression[];
  const isBelow = ({ span: { source, start } }: Mention): boolean =>
    source === algorithm.span.source ? start >= algorithm.span.end : source === root;
  const add = (names: readonly Name[], mentions: readonly Mention[], areStrings: boolean): readonly Doubt[] =>
    names.flatMap(({ text, span }) => {
      const declaration = table.declaredAt(span);
      const equal = mentions.filter((mention) => mention.text === text);
      const unsure = equal.filter(({ isSure }) => !isSure);
      // A string that only formulas have cannot be the algorithm's own data.
      const doubtful = areStrings && unsure.every(isBelow) ? [] : unsure;
      for (const mention of equal) if (!doubtful.includes(mention)) table.use(mention.span, declaration);
      return doubtful.map((mention) => ({ span: mention.span, declaration }));
    });
  const { procedures } = algorithm;
  const saved = procedures
    .flatMap(({ params, variables }) => [...params, ...variables])
    .map(({ name }) => name);
  return [
    ...add(bodiesOf(algorithm).flatMap(labelsIn), stringsThatReach('pc', nodes), true),
    ...add(
      procedures.map(({ name }) => name),
      stringsThatReach('procedure', nodes),
      true,
    ),
    ...add(saved, fieldsOfStack(nodes), false),
  ];
}

/**
 * The strings that are compared with a variable or field. If that is also used in other ways, as in `At(l) == pc = l`,
 * any string may reach it.
 */
function stringsThatReach(holder: string, nodes: readonly Expression[]): readonly Mention[] {
  const compared = new Set<Expression>();
  /** The mentions of the holder that reach no other strings. */
  const explained = new Set<Expression>();
  for (const node of nodes) {
    if (node.kind === 'tuple') for (const element of node.elements) explained.add(element);
    if (node.kind === 'prefix' && node.operator === 'UNCHANGED') explained.add(node.operand);
    if (node.kind !== 'infix' || !comparisons.has(node.operator)) continue;
    for (const [side, other] of [
      [node.left, node.right],
      [node.right, node.left],
    ] as const) {
      const access = accessTo(holder, side);
      if (access === undefined) continue;
      const values = valuesOf(other);
      for (const value of values) compared.add(value);
      if (values.every((value) => value.kind === 'string' || accessTo(holder, value))) explained.add(access);
    }
  }
  const escapes = nodes.some((node) => isNamed(holder, node) && !explained.has(node));
  return nodes.flatMap((node) => {
    if (node.kind !== 'string' || !(escapes || compared.has(node))) return [];
    const span = { ...node.span, start: node.span.start + 1, end: node.span.end - 1 };
    return [{ text: node.value, span, isSure: compared.has(node) }];
  });
}

/** The fields that are selected from `stack`. A spec that mentions `stack` may select any field from it. */
function fieldsOfStack(nodes: readonly Expression[]): readonly Mention[] {
  const hasStack = (within: readonly TreeNode[]): boolean =>
    within.some((node) => isNamed('stack', node as Expression));
  if (!hasStack(nodes)) return [];
  return nodes.flatMap((node) =>
    node.kind === 'fieldAccess'
      ? [{ ...node.field, isSure: node.record.kind !== 'fieldAccess' && hasStack(nodesIn(node.record)) }]
      : [],
  );
}

function isNamed(text: string, node: Expression): boolean {
  return (
    (node.kind === 'application' ? node.name : node.kind === 'fieldAccess' ? node.field : undefined)?.text ===
    text
  );
}

/** The mention of `pc` in `pc`, `pc'[p]` or `Head(stack).pc`. */
function accessTo(holder: string, expression: Expression): Expression | undefined {
  const inner = bare(expression);
  if (inner.kind === 'postfix') return accessTo(holder, inner.operand);
  if (inner.kind === 'functionApplication') return accessTo(holder, inner.function);
  return isNamed(holder, inner) ? inner : undefined;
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
