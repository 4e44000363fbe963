/** Pieces of plain JavaScript that the emitters of models and of single expressions share. */
import type { Core } from '../../lower/index.ts';
import { Block } from '../expressions/block.ts';
import type { ExpressionEmitter } from '../expressions/expressions.ts';
import type { Doc } from '../../layout/index.ts';
import { blockOf, hardLine, indent, list } from '../../layout/index.ts';
import type { ModuleContext } from '../program/module-context.ts';
import { quote } from '../text/names.ts';

/**
 * The code `(iface) => { return value; }`. The symbols in `bound` take their values from `iface.bound`, in that order.
 */
export function expressionFunction(
  emitter: ExpressionEmitter,
  core: Core,
  bound: readonly object[] = [],
): Doc {
  const block = new Block(undefined, emitter.module.isTaken);
  bound.forEach((symbol, position) => block.bind(symbol, `${block.use('iface')}.bound[${position}]`));
  const returnLeaf = (leaf: Core, place: Block): void => {
    place.add(['return ', emitter.value(leaf, place), ';']);
  };
  emitter.emitTo(core, block, returnLeaf, { leafReturns: true });
  return [`(${block.parameterName('iface')}) => `, blockOf(block.statements)];
}

/** An object literal whose keys are all quoted. */
export function quotedObjectOf(properties: readonly (readonly [name: string, value: Doc])[]): Doc {
  return blockOf(properties.map(([name, value]): Doc => [`${quote(name)}: `, value, ',']));
}

/** An array literal with one item per line. */
export function arrayOf(items: readonly Doc[]): Doc {
  return ['[', indent(items.map((item): Doc => [hardLine, item, ','])), hardLine, ']'];
}

/** Declares the runtime's names, the sites and the hoisted values. Call it after emitting the code that uses them. */
export function preamble(module: ModuleContext): readonly Doc[] {
  const sites = module.sites.isEmpty ? [] : module.sites.declarations(module.use('site'));
  const names = [...module.imports].map(([name, local]) => (name === local ? name : `${name}: ${local}`));
  const hoisted = [...module.hoisted.values()].map(({ name, initializer }): Doc => [
    `const ${name} = `,
    initializer,
    ';',
  ]);
  return [list('const { ', names, ' } = runtime;'), ...sites, ...hoisted];
}
