/**
 * Turns a spec that is too deep for the call stack into a diagnostic (MP109) instead of a crash.
 *
 * The phases after the parser recurse, and so does generated code. There are two defences:
 *
 * - `depthProblem` runs before those phases. It enforces fixed limits on the depth of the tree, on the lists that
 *   generated code nests, and on chains of definitions. It uses a stack of its own.
 * - `withinStack` catches the overflows that no fixed limit prevents. It cannot see where the stack ran out, so it
 *   blames the longest chain of definitions or the longest list.
 */
import { errorAt, grouped } from '../diagnostics/index.ts';
import type { Diagnostic, PhaseResult } from '../diagnostics/index.ts';
import type { FindModule } from '../resolve/index.ts';
import { Source } from '../source/index.ts';
import type { Span } from '../source/index.ts';
import type { Junction, Module, Name, WithStatement } from '../syntax/index.ts';
import { parseModule } from '../syntax/index.ts';

/**
 * The maximum depth of a syntax tree. The parser does not use the call stack, but resolving, lowering and emitting
 * recurse. At this depth they use less than half of the stack.
 */
const treeDepthLimit = 400;

/** A longer chain of definitions compiles, but evaluating it overflows the stack. */
const longestChain = 6000;

/** Parentheses use little stack and vanish on lowering. They count in full only when the tree itself is printed. */
const weightOfParentheses = { whenLowered: 0.1, whenWritten: 1 };

/** Any node of a syntax tree. The walks here find children by reflection, so they need no table of node kinds. */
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

const commonExpressions: ReadonlySet<string> = new Set([
  'application',
  'infix',
  'record',
  'functionApplication',
]);

/**
 * An upper bound on the depth of a node, which lets the walk skip most expressions. In a common expression, each
 * character adds at most three levels: a node, a wrapper and a name.
 */
function mostLevelsIn({ kind, span }: Node): number {
  return commonExpressions.has(kind) ? 3 * (span.end - span.start) : Infinity;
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
  const message = `This ${name} has ${grouped(length)} ${field}, and the limit is ${grouped(most)}.`;
  return errorAt('MP109', node.span, message, { hint: 'Split it up with operators or LET.' });
}

/** Reports the first node that is nested too deeply. The operands of a long chain `a + b + ...` count as nested. */
export function depthProblem(
  module: Module,
  use: keyof typeof weightOfParentheses = 'whenLowered',
): Diagnostic | undefined {
  const pending: object[] = [module];
  // For each pending value, the depth of its parent.
  const depths = [0];
  for (let value = pending.pop(); value !== undefined; value = pending.pop()) {
    const node = isNode(value) ? value : undefined;
    let depth = depths.pop() ?? 0;
    if (node?.kind === 'parenthesized') depth += weightOfParentheses[use];
    else if (node !== undefined) depth += levelsOf(node);
    if (node !== undefined && depth > treeDepthLimit) {
      const message = `This is nested in more than ${treeDepthLimit} expressions or statements.`;
      const hint = 'Split it up with operators or LET. Write a long /\\ or \\/ as a list with bullets.';
      return errorAt('MP109', node.span, message, { hint });
    }
    if (node !== undefined && depth + mostLevelsIn(node) <= treeDepthLimit) continue;
    const tooLong = node && lengthProblem(node);
    if (tooLong !== undefined) return tooLong;
    const children: readonly unknown[] = Array.isArray(value) ? value : Object.values(value);
    for (let index = 0; index < children.length; index++) {
      const child = children[index];
      if (!mayHoldNodes(child)) continue;
      pending.push(child);
      depths.push(depth);
    }
  }
  return module.units.length > longestChain ? longestChainOrList([module], longestChain, false) : undefined;
}

/**
 * Runs phases that recurse through definitions and lists, which have no fixed limit. If the stack overflows, the result
 * is an error at the longest chain of definitions or the longest list.
 */
export function withinStack<T>(
  source: Source,
  findModule: FindModule,
  run: (findModule: FindModule) => PhaseResult<T | undefined>,
): PhaseResult<T | undefined> {
  const sources = new Set([source]);
  try {
    return run((name) => {
      const found = findModule(name);
      if (found !== undefined) sources.add(found);
      return found;
    });
  } catch (error) {
    if (!(error instanceof RangeError && error.message.includes('call stack'))) throw error;
    const longest = longestChainOrList(
      [...sources].reverse().map((each) => parseModule(each).value),
      1,
      true,
    );
    if (longest === undefined) throw error;
    return { value: undefined, diagnostics: [longest] };
  }
}

/**
 * An error at the longest chain of definitions that use each other, if its length exceeds `above`. With `withLists`, a
 * longer `/\` or `\/` list takes its place. Definitions are matched by name, which is close enough for a message. Each
 * module must come after those that it uses.
 */
function longestChainOrList(
  modules: readonly Module[],
  above: number,
  withLists: boolean,
): Diagnostic | undefined {
  const chains = new Map<string, number>();
  let longest: { readonly length: number; readonly diagnostic?: Diagnostic } = { length: above };
  const note = (length: number, span: Span, what: string, hint: string): void => {
    if (length <= longest.length) return;
    const message = `${what.replace('%', grouped(length))}, which overflows the stack.`;
    longest = { length, diagnostic: errorAt('MP109', span, message, { hint }) };
  };
  /** Returns the length of the longest chain that the node uses. */
  const visit = (value: object): number => {
    if (isNode(value) && value.kind === 'name') return chains.get((value as Name).text) ?? 0;
    const children = Object.values(value).filter(mayHoldNodes);
    const length = children.reduce((most, child) => Math.max(most, visit(child)), 0);
    if (!isNode(value)) return length;
    if (value.kind === 'junction' && withLists) {
      const { items, bullets } = value as Junction;
      note(
        items.length,
        bullets[0] ?? value.span,
        'This list has % items',
        'Use \\A or \\E over a set instead.',
      );
    } else if (value.kind === 'operatorDefinition' || value.kind === 'functionDefinition') {
      const { text, span } = Reflect.get(value, 'name') as Name;
      chains.set(text, length + 1);
      note(
        length + 1,
        span,
        `${text} ends a chain of % definitions`,
        'Shorten it, or use a fold or a quantifier.',
      );
    }
    return length;
  };
  modules.forEach(visit);
  return longest.diagnostic;
}
