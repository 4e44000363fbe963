/**
 * Emits a function definition, `f[x \in S] == e`, at the top level or in a LET.
 *
 * Without recursion it is just `[x \in S |-> e]`. With recursion, the body needs the function before that exists. It
 * then becomes `makeRecursiveFunction(S, (f) => (x) => e)`, and the runtime supplies `f`.
 */
import type { Core, CoreFunctionDefinition } from '../../lower/index.ts';
import { anyCore } from '../../lower/index.ts';
import { Block } from './block.ts';
import type { ExpressionEmitting } from './emitted.ts';
import type { Doc } from '../../layout/index.ts';
import { blockOf, callOf } from '../../layout/index.ts';

/** The value of `f[x \in S] == e`. */
export function functionValue(
  definition: CoreFunctionDefinition,
  emitter: ExpressionEmitting,
  block: Block,
): Doc {
  const { module } = emitter;
  const { symbol, bounds, body, span } = definition;
  const plain: Core = { kind: 'function', bounds, body, span, onDemand: definition.onDemand === true };
  const isRecursive = anyCore(body, (node) => node.kind === 'apply' && node.operator === symbol);
  if (!isRecursive) return emitter.value(plain, block);
  const patterns = bounds.flatMap((bound) => bound.patterns);
  const sets = bounds.flatMap((bound) => bound.patterns.map(() => bound.set));
  const [only] = sets;
  const domain: Core =
    sets.length === 1 && only !== undefined ? only : { kind: 'product', factors: sets, span };
  // With several arguments the keys are tuples, which one pattern destructures. A nested pattern destructures a
  // component.
  const domainDoc = emitter.value(domain, block);
  const inner = new Block(block);
  const name = inner.declare(symbol.name);
  inner.bind(symbol, name);
  const closure = emitter.keyClosure(patterns, body, inner);
  const result: Doc =
    inner.statements.length === 0 ? closure : blockOf([...inner.statements, ['return ', closure, ';']]);
  return callOf(module.use('makeRecursiveFunction'), [
    domainDoc,
    [`(${name}) => `, result],
    module.site(span),
  ]);
}
