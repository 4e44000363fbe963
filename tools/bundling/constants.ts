import ts from 'typescript';

/**
 * Rewrites a bundled module so that V8 can fold its constants and inline its calls without checks. esbuild turns
 * `const` into `var`, and V8 assumes that any `var`, function, import or export of a module may change. Inside a function
 * it sees that they do not. So the body moves into one:
 *
 *     import { a } from './x.js';        import { a } from './x.js';
 *                                        const { f } = (function (a) {
 *     var N = 3;                         const N=3;
 *     function f() { return a(N); }      function f() { return a(N); }
 *     export { f };                      return { f }; })(a); export { f };
 *
 * Lines and columns stay, so the source map remains valid.
 */
export function withConstantBindings(path: string, text: string): string {
  const file = ts.createSourceFile(path, text, ts.ScriptTarget.ES2023);
  const imports = file.statements.filter(ts.isImportDeclaration);
  const exports = file.statements.find(ts.isExportDeclaration);
  const body = file.statements.filter(
    (statement) => !ts.isImportDeclaration(statement) && statement !== exports,
  );
  const [first] = body;
  if (first === undefined || exports === undefined) return text;
  const assigned = assignedNames(file);
  const imported = imports.flatMap(importedNames);
  const exported = new Set(
    (exports.exportClause as ts.NamedExports).elements.map(
      ({ name, propertyName }) => (propertyName ?? name).text,
    ),
  );
  const results = [...exported].filter((name) => !imported.includes(name));
  const live = results.find((name) => assigned.has(name));
  if (live !== undefined) throw new Error(`${path}: the export ${live} changes, so importers cannot copy it`);

  const isAsync = body.some(awaits);
  const opening = `const { ${results.join(', ')} } = ${isAsync ? 'await (async ' : '('}function (${imported.join(', ')}) {`;
  let result = text.slice(0, first.pos) + opening;
  let moved = '';
  for (const statement of file.statements.filter(({ pos }) => pos >= first.pos && pos < exports.pos)) {
    const own = statement.getText(file);
    result += text.slice(statement.pos, statement.getStart(file));
    if (ts.isImportDeclaration(statement)) {
      moved += `\n${own}`;
      result += own.replace(/[^\n]/gu, '');
    } else
      result += own.replace(/^var ([\w$]+) = /u, (whole, name: string) =>
        isSingle(statement) && !assigned.has(name) ? `const ${name}=` : whole,
      );
  }
  return `${result}\nreturn { ${results.join(', ')} }; })(${imported.join(', ')});${moved}${text.slice(exports.pos)}`;
}

function isSingle(statement: ts.Statement): boolean {
  return ts.isVariableStatement(statement) && statement.declarationList.declarations.length === 1;
}

function importedNames({ importClause }: ts.ImportDeclaration): readonly string[] {
  const bindings = importClause?.namedBindings;
  const named = bindings === undefined ? [] : ts.isNamespaceImport(bindings) ? [bindings] : bindings.elements;
  return [importClause, ...named].flatMap((binding) => binding?.name?.text ?? []);
}

/** esbuild renames locals that would shadow a top-level name, so names need no scopes. */
function assignedNames(file: ts.SourceFile): ReadonlySet<string> {
  const { FirstAssignment, LastAssignment, PlusPlusToken, MinusMinusToken } = ts.SyntaxKind;
  const names = new Set<string>();
  const addTarget = (target: ts.Node): void => {
    if (ts.isIdentifier(target)) names.add(target.text);
    else if (ts.isPropertyAssignment(target)) addTarget(target.initializer);
    else if (!ts.isPropertyAccessExpression(target) && !ts.isElementAccessExpression(target))
      target.forEachChild(addTarget);
  };
  const visit = (node: ts.Node): void => {
    if (ts.isBinaryExpression(node)) {
      if (node.operatorToken.kind >= FirstAssignment && node.operatorToken.kind <= LastAssignment)
        addTarget(node.left);
    } else if (ts.isPrefixUnaryExpression(node) || ts.isPostfixUnaryExpression(node)) {
      if (node.operator === PlusPlusToken || node.operator === MinusMinusToken) addTarget(node.operand);
    }
    node.forEachChild(visit);
  };
  visit(file);
  return names;
}

/** True if the node has an `await` outside of functions. */
function awaits(node: ts.Node): boolean {
  return ts.isAwaitExpression(node) || (!ts.isFunctionLike(node) && node.forEachChild(awaits) === true);
}
