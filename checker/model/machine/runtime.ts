import { builtInModules } from '../../../compiler/internals.ts';
import { BLOCKED, DONE } from '../../../runtime/kernel/index.ts';
import type { EvaluationContext } from '../../../runtime/tla/hooks.ts';
import * as tla from '../../../runtime/tla/index.ts';

/** The part of the runtime that models use. It omits the resources and their libraries, which are slow to load. */
export type Runtime = typeof tla & { readonly BLOCKED: typeof BLOCKED; readonly DONE: typeof DONE };

/** Their pure operators read files or the environment. */
const modulesOfHost: ReadonlySet<string> = new Set(['Json', 'CSV', 'IOUtils']);

/** The runtime of one model. Its operators print, draw, read files and keep registers in `context`. */
export function runtimeIn(context: EvaluationContext): Runtime {
  const names = Object.entries(builtInModules).flatMap(([module, { operators }]) =>
    operators
      .filter(({ impurity, isValue }) => !isValue && (impurity !== undefined || modulesOfHost.has(module)))
      .map((operator) => operator.function),
  );
  const bound = [...names, 'environmentVariable', 'printValue'].map((name): [string, unknown] => [
    name,
    context.bind(tla[name as keyof typeof tla] as () => unknown),
  ]);
  return { ...tla, BLOCKED, DONE, ...Object.fromEntries(bound) };
}
