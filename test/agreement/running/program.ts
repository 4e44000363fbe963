/** Compiles a spec and loads it, without a file. */
import { transform } from 'sucrase';
import { exportsOf } from '../../../cli/launching/compiled-module.ts';
import { compile, renderDiagnostics, Source } from '../../../compiler/index.ts';
import type { MPCalContext } from '../../../runtime/index.ts';

export type Factory = (bindings: { self: number; params: object; constants?: object }) => MPCalContext;

/** The exports of a compiled module, such as the factory `newA1`. */
export type Program = Readonly<Record<string, Factory>>;

/** Throws if the spec has errors. */
export function programOf(name: string, text: string): Program {
  const options = { fileName: `${name}.ts`, findModule: () => undefined, checksSyntax: false };
  const { value, diagnostics } = compile(new Source(`${name}.tla`, text), options);
  if (value === undefined) throw new Error(renderDiagnostics(diagnostics, { color: false }));
  return exportsOf(transform(value.typescript, { transforms: ['typescript', 'imports'] }).code) as Program;
}
