/**
 * An annotation promises that a parameter or a local only ever has values of some type. The checker tests that promise,
 * so in a model each such access becomes a call of the machine's `TypeChecks`, which names the annotation and the site.
 *
 * Accesses without an annotation stay as they are and cost nothing extra. A program's sections never contain these
 * calls.
 */
import type { Doc } from '../../layout/index.ts';
import { callOf } from '../../layout/index.ts';
import type { Span } from '../../source/index.ts';
import type { Block } from '../expressions/block.ts';
import type { ModuleContext } from '../program/module-context.ts';
import { quote } from '../text/names.ts';

/** The name of the model's function that builds the schemas. See `emitTypeSets`. */
export const typesFunction = 'type$sets';

/** A call of a method of the machine's checks, for a symbol in `module.checked`. */
export function checkedCall(
  method: string,
  symbol: object,
  args: readonly Doc[],
  span: Span,
  block: Block,
  module: ModuleContext,
): Doc {
  const all = [quote(module.checked.get(symbol) as string), ...args, module.site(span)];
  return callOf(`${block.use('iface')}.typeChecks(${typesFunction}).${method}`, all);
}

/** The value of a variable, checked if it is annotated. */
export function checkedValue(
  symbol: object,
  value: Doc,
  span: Span,
  block: Block,
  module: ModuleContext,
): Doc {
  return module.checked.has(symbol) ? checkedCall('assigned', symbol, [value], span, block, module) : value;
}
