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

/** A compiled module as CommonJS, to be run in this process. It needs ts-morph. */
export function commonJsOf(typescript: string): string {
  const ts = loadTsMorph()?.ts;
  if (ts === undefined)
    throw Object.assign(new Error('Running a compiled spec needs Node and the installed ts-morph.'), {
      code: 'NEEDS_NODE',
    });
  const compilerOptions = { module: ts.ModuleKind.CommonJS, target: ts.ScriptTarget.ES2022 };
  return ts.transpileModule(typescript, { compilerOptions }).outputText;
}

/** Throws if generated TypeScript has a syntax error, which means a bug in the emitter. It needs ts-morph to tell. */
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
