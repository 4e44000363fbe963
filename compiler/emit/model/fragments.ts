// Pieces of JavaScript shared by the emitters of a model's program and of its algorithm.
import type { Core } from '../../lower/index.ts';
import { Block } from '../expressions/block.ts';
import type { ExpressionEmitter } from '../expressions/expressions.ts';
import type { Doc } from '../../layout/index.ts';
import { blockOf, hardLine, indent } from '../../layout/index.ts';
import { quote } from '../text/names.ts';

/** `(iface) => value` */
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
  emitter.emitTo(core, block, returnLeaf, { leaves: true });
  return [`(${block.parameterName('iface')}) => `, blockOf(block.statements)];
}

export function objectOf(properties: readonly (readonly [name: string, value: Doc])[]): Doc {
  return blockOf(properties.map(([name, value]): Doc => [`${quote(name)}: `, value, ',']));
}

export function lines(items: readonly Doc[]): Doc {
  return ['[', indent(items.map((item): Doc => [hardLine, item, ','])), hardLine, ']'];
}
