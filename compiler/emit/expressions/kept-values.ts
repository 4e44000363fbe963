import type { Core } from '../../lower/index.ts';
import { anyCore, definitionUsedBy } from '../../lower/index.ts';
import type { Block } from './block.ts';
import { atLeast, level } from './emitted.ts';
import type { ExpressionEmitting } from './emitted.ts';
import type { Doc } from '../../layout/index.ts';
import { callOf } from '../../layout/index.ts';

const builders: ReadonlySet<string> = new Set(['setFilter', 'setMap', 'function', 'primitive']);

/**
 * Emits a value that comes before a choice. Code runs once for each combination of choices that is tried, so it keeps a
 * costly value from one run to the next.
 */
export function keptValue(core: Core, emitter: ExpressionEmitting, block: Block): Doc {
  const isCostly = anyCore(core, (node) => builders.has(node.kind) || definitionUsedBy(node) !== undefined);
  // A nested read may go through a mapping macro that makes choices.
  if (!isCostly || anyCore(core, ({ kind }) => kind === 'nestedRead')) return emitter.value(core, block);
  const choices = `${block.use('iface')}.choices`;
  const value = atLeast(emitter.emitApart(core, block), level.conditional);
  return [`${choices}.recall() ?? `, callOf(`${choices}.keep`, [value])];
}
