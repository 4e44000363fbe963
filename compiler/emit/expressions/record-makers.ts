import { Block } from './block.ts';
import type { Doc } from '../../layout/index.ts';
import { callOf, list } from '../../layout/index.ts';
import type { ModuleContext } from '../program/module-context.ts';
import { quote } from '../text/names.ts';

/**
 * The generated function that builds a record from values in the order of `names`. The fields are sorted into the
 * runtime's order at compile time.
 */
export function recordMakerFor(names: readonly string[], module: ModuleContext): string {
  const key = `record ${names.join(', ')}`;
  const known = module.hoisted.get(key);
  if (known !== undefined) return known.name;
  // Names of fields are ASCII, so that this is the runtime's order, by code point.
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
