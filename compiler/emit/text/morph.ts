/**
 * All calls of ts-morph, a wrapper around the TypeScript compiler. It builds the files that users edit, checks the
 * syntax of a generated module, and removes a module's types.
 *
 * The module itself is not built with it, but as documents of compiler/layout. So compiling also works where ts-morph
 * cannot be loaded, such as in a browser.
 */
import type * as TsMorph from 'ts-morph';

/**
 * Loads ts-morph on demand, because that takes longer than most specs take to compile. Bundlers cannot follow this, so
 * its 12 MB stay out of bundles. Returns undefined in browsers and in bundles without node_modules.
 */
function loadTsMorph(): typeof TsMorph | undefined {
  const modules = globalThis.process?.getBuiltinModule?.('node:module');
  if (modules === undefined || import.meta.url === undefined) return undefined;
  try {
    return modules.createRequire(import.meta.url)('ts-morph') as typeof TsMorph;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'MODULE_NOT_FOUND') return undefined;
    throw error;
  }
}

function requireTsMorph(purpose: string): typeof TsMorph {
  const morph = loadTsMorph();
  if (morph !== undefined) return morph;
  throw Object.assign(new Error(`${purpose} needs Node and the installed ts-morph.`), { code: 'NEEDS_NODE' });
}

/** The text of a new file, which `build` fills. `heading` has the lines of its opening comment. It needs ts-morph. */
export function builtText(heading: readonly string[], build: (file: TsMorph.SourceFile) => void): string {
  const { IndentationText, NewLineKind, Project, QuoteKind } = requireTsMorph('Writing a program');
  const project = new Project({
    useInMemoryFileSystem: true,
    skipLoadingLibFiles: true,
    manipulationSettings: {
      indentationText: IndentationText.TwoSpaces,
      newLineKind: NewLineKind.LineFeed,
      quoteKind: QuoteKind.Single,
    },
  });
  const file = project.createSourceFile('built.ts');
  build(file);
  file.insertText(0, (writer) => {
    for (const line of heading) writer.writeLine(`// ${line}`);
  });
  file.formatText({ indentSize: 2 });
  return file.getFullText();
}

/** Adds a `const` statement to a file from `builtText`. */
export function addConstant(
  file: TsMorph.SourceFile,
  declaration: TsMorph.OptionalKind<TsMorph.VariableDeclarationStructure>,
  isExported = false,
): void {
  const { VariableDeclarationKind } = requireTsMorph('Writing a program');
  file.addVariableStatement({
    declarationKind: VariableDeclarationKind.Const,
    declarations: [declaration],
    isExported,
  });
}

/** A compiled module as CommonJS, to be run in this process. It needs ts-morph. */
export function commonJsOf(typescript: string): string {
  const { ts } = requireTsMorph('Running a compiled spec');
  const compilerOptions = { module: ts.ModuleKind.CommonJS, target: ts.ScriptTarget.ES2022 };
  return ts.transpileModule(typescript, { compilerOptions }).outputText;
}

/**
 * Throws if generated TypeScript has a syntax error, which means a bug in the emitter. Without ts-morph it checks
 * nothing, and throws only if the check `isRequired`.
 */
export function assertSyntax(fileName: string, text: string, isRequired = false): void {
  const ts = loadTsMorph()?.ts;
  if (ts === undefined) {
    const message = 'checksSyntax needs Node and the installed ts-morph. In a bundle, leave it out.';
    if (isRequired) throw Object.assign(new Error(message), { code: 'NEEDS_NODE' });
    return;
  }
  const file = ts.createSourceFile(fileName, text, ts.ScriptTarget.ES2023) as TsMorph.ts.SourceFile & {
    readonly parseDiagnostics: readonly TsMorph.ts.Diagnostic[];
  };
  const [first] = file.parseDiagnostics;
  if (first === undefined) return;
  const { line } = file.getLineAndCharacterOfPosition(first.start ?? 0);
  const message = ts.flattenDiagnosticMessageText(first.messageText, ' ');
  throw new Error(`emitting: ${fileName} is not valid TypeScript: line ${line + 1}: ${message}`);
}
