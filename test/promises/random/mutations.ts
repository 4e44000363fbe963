/**
 * Lists the small defects that a source file could have, such as `<=` for `<` or a forgotten assignment.
 *
 * A campaign tries hundreds of them, and compiling the sources again for each would take most of its time. So
 * `withSwitches` writes all of them into one text, and a global function says which one is switched on:
 *
 *     count < limit     becomes     (globalThis.isMutant?.(7) ? (count <= limit) : (count < limit))
 */
import ts from 'typescript';

export interface Mutation {
  /** Relative to the repository. */
  readonly file: string;
  readonly line: number;
  /** The offsets of the original text. */
  readonly start: number;
  readonly end: number;
  /** The expression that replaces the original. Undefined if the original is a statement, which is left out. */
  readonly replacement: string | undefined;
  /** True outside all functions. Tests share their modules, so only the first to load this one is seen to run it. */
  readonly runsAtLoad: boolean;
}

const otherOperator: Readonly<Record<string, string>> = {
  '<': '<=',
  '<=': '<',
  '>': '>=',
  '>=': '>',
  '===': '!==',
  '!==': '===',
  '-': '+',
};

/** In the order of the text. */
export function mutationsOf(file: string, text: string): readonly Mutation[] {
  const source = ts.createSourceFile(file, text, ts.ScriptTarget.Latest, true);
  const found: Mutation[] = [];

  const add = (node: ts.Node, replacement: string | undefined): void => {
    const start = node.getStart();
    const line = source.getLineAndCharacterOfPosition(start).line + 1;
    const runsAtLoad = ts.findAncestor(node, ts.isFunctionLike) === undefined;
    found.push({ file, line, start, end: node.end, replacement, runsAtLoad });
  };

  const visit = (node: ts.Node): void => {
    if (ts.isTypeNode(node) || isAssertion(node)) return;
    if (ts.isExpressionStatement(node) && !isCallOfSuper(node.expression)) add(node, undefined);
    if (ts.isIfStatement(node)) add(node.expression, 'false');
    if (ts.isConditionalExpression(node)) {
      add(node.condition, 'true');
      add(node.condition, 'false');
    }
    for (const replacement of replacementsOf(node)) add(node, replacement);
    ts.forEachChild(node, visit);
  };

  visit(source);
  return found;
}

function replacementsOf(node: ts.Node): readonly string[] {
  if (node.kind === ts.SyntaxKind.TrueKeyword) return ['false'];
  if (node.kind === ts.SyntaxKind.FalseKeyword) return ['true'];
  if (ts.isPrefixUnaryExpression(node) && node.operator === ts.SyntaxKind.ExclamationToken)
    return [`!!${node.operand.getText()}`];
  if (!ts.isBinaryExpression(node)) return [];

  const left = node.left.getText();
  const right = node.right.getText();
  const operator = node.operatorToken.getText();
  if (operator === '&&' || operator === '||') return [left, right];
  if (operator === '+' && ts.isNumericLiteral(node.right)) return [left];
  const other = otherOperator[operator];
  return other === undefined ? [] : [`${left} ${other} ${right}`];
}

function isCallOfSuper(expression: ts.Expression): boolean {
  return ts.isCallExpression(expression) && expression.expression.kind === ts.SyntaxKind.SuperKeyword;
}

/** An invariant holds in every run of right code, so no test can notice that it is weaker or gone. */
function isAssertion(node: ts.Node): boolean {
  const call = ts.isExpressionStatement(node) ? node.expression : undefined;
  return call !== undefined && ts.isCallExpression(call) && call.expression.getText() === 'invariant';
}

/** The text of a file in which each of its mutations is active while `globalThis.isMutant` is true of its number. */
export function withSwitches(text: string, mutations: ReadonlyMap<number, Mutation>): string {
  // A mutation that encloses another must open first. A statement encloses an expression.
  const outermostFirst = [...mutations].sort(
    ([, a], [, b]) =>
      a.start - b.start ||
      b.end - a.end ||
      Number(b.replacement === undefined) - Number(a.replacement === undefined),
  );
  const insertions = new Map<number, string>();
  for (const [number, { start, end, replacement }] of outermostFirst) {
    const isActive = `globalThis.isMutant?.(${number})`;
    const opening =
      replacement === undefined ? `if (${isActive}) {} else ` : `(${isActive} ? (${replacement}) : (`;
    insertions.set(start, (insertions.get(start) ?? '') + opening);
    if (replacement !== undefined) insertions.set(end, '))' + (insertions.get(end) ?? ''));
  }

  let result = text;
  for (const [offset, insertion] of [...insertions].sort(([a], [b]) => b - a))
    result = result.slice(0, offset) + insertion + result.slice(offset);
  return result;
}

/** For example `runtime/kernel/turns.ts:12: count < limit => count <= limit`. */
export function describeMutation({ file, line, start, end, replacement }: Mutation, text: string): string {
  const oneLine = (code: string): string => code.replace(/\s+/gu, ' ').slice(0, 100);
  return `${file}:${line}: ${oneLine(text.slice(start, end))} => ${oneLine(replacement ?? '(left out)')}`;
}
