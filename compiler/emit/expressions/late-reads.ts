/**
 * Emits a value that may be lazy, and whose body reads a `ref` parameter. Such a read may happen after later statements,
 * so it does not go to `iface` directly. runtime/tla/late-reads.ts explains what it does instead.
 * `old := [k \in Nat |-> balance[k]]` becomes:
 *
 *     const reads$ = new LateReads(iface);
 *     try {
 *       const balance = reads$.parameter(frame.balance);
 *       old = reads$.lasting([balance], () => makeFunction(Nat, (k) => balance.read([k])));
 *       ...
 *     } finally {
 *       reads$.expire();
 *     }
 */
import type { Doc } from '../../layout/index.ts';
import { blockOf, callOf, list } from '../../layout/index.ts';
import type { Core } from '../../lower/index.ts';
import { coreNodes } from '../../lower/index.ts';
import type { ModuleContext } from '../program/module-context.ts';
import type { LateReadsBinding } from './block.ts';
import { Block } from './block.ts';
import type { ExpressionEmitting } from './emitted.ts';

const readsName = 'reads$';

/** Emits the statements of one attempt into the block of its function, with a `LateReads` if they need one. */
export function withLateReads(block: Block, module: ModuleContext, emitStatements: () => void): void {
  const binding: LateReadsBinding = { isUsed: false };
  block.lateReads = binding;
  const { statements } = block.capture(emitStatements);
  if (!binding.isUsed) {
    for (const statement of statements) block.add(statement);
    return;
  }
  block.add(`const ${readsName} = new ${module.use('LateReads')}(${block.use('iface')});`);
  block.add(['try ', blockOf(statements), ' finally ', blockOf([`${readsName}.expire();`])]);
}

/** Follows a write. It emits nothing unless the statements so far may have built a lazy value. */
export function expireLateReads(hasIndices: boolean, block: Block): void {
  if (block.lateReads?.isUsed === true)
    block.add(`${readsName}.${hasIndices ? 'expire' : 'expireVariables'}();`);
}

/** Emits a value that outlives its statement. */
export function lastingValue(core: Core, emitter: ExpressionEmitting, block: Block): Doc {
  if (!emitter.module.lazyValues.mayReadLate(core)) return emitter.value(core, block);
  const { lateReads } = block;
  if (lateReads === undefined) throw new Error('emitting: a read outside a section or an initial value');
  lateReads.isUsed = true;
  const reads = coreNodes([core]).filter((node) => node.kind === 'nestedRead');
  const names = new Map<object, string>();
  for (const parameter of new Set(reads.map((read) => read.parameter))) {
    const reference = block.lookup(parameter);
    if (reference === undefined) throw new Error(`emitting: ${parameter.name} is not in scope`);
    // A host may bind a channel to any parameter without indices. A macro applies to the elements, and not to the whole.
    const mayCopy = parameter.arity > 0 && !emitter.module.withMacros.has(parameter);
    const name = block.declare(parameter.name);
    const args = mayCopy ? [reference.text] : [reference.text, 'false'];
    block.add([`const ${name} = `, callOf(`${readsName}.parameter`, args), ';']);
    names.set(parameter, name);
  }
  const inner = new Block(block);
  inner.parametersAsBuilt = names;
  return callOf(`${readsName}.lasting`, [
    list('[', [...names.values()], ']'),
    emitter.closure([], core, inner),
  ]);
}

/** Emits a kept value (kept-values.ts) that may contain a lazy value of an earlier statement. */
export function keptAfterLateReads(core: Core, emitter: ExpressionEmitting, block: Block): Doc {
  return callOf(`${readsName}.kept`, [emitter.closure([], core, block)]);
}
