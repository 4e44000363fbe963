/** Compiles a spec and loads it, without a file. */
import { transform } from 'sucrase';
import { exportsOf } from '../../cli/launching/compiled-module.ts';
import { compile, renderDiagnostics, Source } from '../../compiler/index.ts';
import type { MPCalContext } from '../../runtime/index.ts';

export type Factory = (bindings: { self: number; params: object; constants?: object }) => MPCalContext;

/** Gives the factory of an archetype. */
export type Program = (archetype: string) => Factory;

export function programOf(name: string, text: string): Program {
  const options = { fileName: `${name}.ts`, findModule: () => undefined, checksSyntax: false };
  const { value, diagnostics } = compile(new Source(`${name}.tla`, text), options);
  if (value === undefined) throw new Error(renderDiagnostics(diagnostics, { color: false }));
  const exported = exportsOf(transform(value.typescript, { transforms: ['typescript', 'imports'] }).code);
  return (archetype) => (exported as Record<string, Factory>)[`new${archetype}`] as Factory;
}
