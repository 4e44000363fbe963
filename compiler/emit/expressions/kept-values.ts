/**
 * A section runs again from its start for each combination of choices that is tried. In `with (j \in Nodes \ {self})`,
 * it would build the same set once for each `j`.
 *
 * So a costly value that precedes a choice is kept from one attempt to the next:
 *
 *     const j_set = iface.choices.recall() ?? iface.choices.keep(differenceWith(nodes(iface), iface.self));
 *
 * The runtime decides whether the kept value is still valid. The emitter only decides which values are worth keeping.
 */
import type { Core } from '../../lower/index.ts';
import { anyCore, definitionUsedBy, hasNestedRead } from '../../lower/index.ts';
import type { Block } from './block.ts';
import { atLeast, level } from './emitted.ts';
import type { ExpressionEmitting } from './emitted.ts';
import { keptAfterLateReads, lastingValue } from './late-reads.ts';
import type { Doc } from '../../layout/index.ts';
import { callOf } from '../../layout/index.ts';

/** The kinds of expression that count as costly, besides the uses of definitions. */
const builders: ReadonlySet<string> = new Set(['setFilter', 'setMap', 'function', 'primitive']);

/** Emits a value that precedes a choice. It is kept if it is costly. */
export function keptValue(core: Core, emitter: ExpressionEmitting, block: Block): Doc {
  const isCostly = anyCore(core, (node) => builders.has(node.kind) || definitionUsedBy(node) !== undefined);
  // A nested read may go through a mapping macro that makes choices.
  if (!isCostly || hasNestedRead(core)) return lastingValue(core, emitter, block);
  if (block.lateReads?.isUsed === true) return keptAfterLateReads(core, emitter, block);
  const choices = `${block.use('iface')}.choices`;
  const value = atLeast(emitter.emitSelfContained(core, block), level.conditional);
  return [`${choices}.recall() ?? `, callOf(`${choices}.keep`, [value])];
}
