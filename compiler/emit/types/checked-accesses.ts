/** In a model, the accesses to annotated parameters go through the machine's `TypeChecks`. */
import type { Doc } from '../../layout/index.ts';
import { callOf } from '../../layout/index.ts';
import type { Span } from '../../source/index.ts';
import type { Block } from '../expressions/block.ts';
import type { ModuleContext } from '../program/module-context.ts';
import { quote } from '../text/names.ts';

/** TLA+ names contain no `$`, so this name is always free. */
export const typesFunction = 'type$sets';

/** A call of a method of the machine's checks. */
export function checkedCall(
  method: string,
  args: readonly Doc[],
  span: Span,
  block: Block,
  module: ModuleContext,
): Doc {
  return callOf(`${block.use('iface')}.typeChecks(${typesFunction}).${method}`, [...args, module.site(span)]);
}

/** The value of a variable, checked if it is an annotated value parameter. */
export function checkedValue(
  symbol: object,
  value: Doc,
  span: Span,
  block: Block,
  module: ModuleContext,
): Doc {
  const name = module.checked.get(symbol);
  return name === undefined ? value : checkedCall('assigned', [quote(name), value], span, block, module);
}
