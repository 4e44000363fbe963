/**
 * The runtime stores a record's fields sorted by name, but a spec writes them in any order, and they must be evaluated
 * in that order. To avoid sorting at run time, the module gets one function for each order in which fields are written:
 *
 *     const shape$349e = recordShape(['x', 'y']);
 *     const record$5f42 = (x: Value, y: Value): Value => makeRecord(shape$349e, [x, y]);
 *
 * `[y |-> 1, x |-> 2]` would get a second function, which takes `y` first and shares the shape.
 */
import { Block } from './block.ts';
import type { Doc } from '../../layout/index.ts';
import { callOf, list } from '../../layout/index.ts';
import type { ModuleContext } from '../program/module-context.ts';
import { quote } from '../text/names.ts';

/** The name of the generated function that builds a record from values in the order of `names`. */
export function recordMakerFor(names: readonly string[], module: ModuleContext): string {
  const key = `record ${names.join(', ')}`;
  const known = module.hoisted.get(key);
  if (known !== undefined) return known.name;
  // Field names are ASCII, so this is the runtime's order, which is by code point.
  const sorted = [...names].sort();
  const shapeNames = sorted.map(quote);
  const shape = module.hoist('shape', `shape ${shapeNames.join(', ')}`, [
    module.use('recordShape'),
    list('([', shapeNames, '])'),
  ]);
  const block = new Block(undefined, module.isTaken);
  const values = new Map(names.map((name) => [name, block.declare(name)]));
  const parameters = [...values.values()].map((value): Doc => [value, module.valueAnnotation()]);
  const made = callOf(module.use('makeRecord'), [
    shape,
    list(
      '[',
      sorted.map((name) => values.get(name) ?? ''),
      ']',
    ),
  ]);
  return module.hoist('record', key, [list('(', parameters, ')'), module.valueAnnotation(), ' => ', made]);
}
