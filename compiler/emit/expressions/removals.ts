/**
 * TLA+ has no operator that removes a key from a function, so specs rebuild the function without it:
 *
 *     [k \in {j \in DOMAIN f : j # x} |-> f[k]]
 *
 * Taken literally, that visits every key, however large a server's table is. This file recognises such idioms, and
 * emits calls that let the runtime share the unchanged rest:
 *
 * | idiom | call |
 * | --- | --- |
 * | `[k \in S \|-> f[k]]` | `makeRestriction` |
 * | `{k \in S : k # x}` and `{k \in S : k \notin T}` | `filterWithout` |
 * | `RestrictDomain` with such a test | `restrict` of `filterWithout` |
 *
 * Each call also gets the literal body, so that the runtime can fall back on it. Models have small values, and do not
 * use these calls.
 */
import type { Core, CoreLambda, CorePattern } from '../../lower/index.ts';
import { anyCore, isPatternTuple, passesOn } from '../../lower/index.ts';
import { callOf } from '../../layout/index.ts';
import type { Block } from './block.ts';
import { atom } from './emitted.ts';
import type { Emitted, ExpressionEmitting } from './emitted.ts';
import { standardUsedBy } from './standard-operators.ts';

/** Emits an expression that is one of the idioms. Undefined for everything else. */
export function removal(core: Core, emitter: ExpressionEmitting, block: Block): Emitted | undefined {
  const { module } = emitter;
  if (!module.typed || core.onDemand === true) return undefined;
  // `fixed` is the function that is copied, or the set that is removed. It is evaluated once instead of once per
  // element, so it must be pure and must not mention the element.
  const call = (
    name: 'makeRestriction' | 'filterWithout',
    set: Core,
    pattern: CorePattern,
    fixed: Core | undefined,
    body: Core,
  ): Emitted | undefined => {
    if (fixed === undefined || module.hasEffects(fixed)) return undefined;
    if (anyCore(fixed, (node) => node.kind === 'nestedRead' || passesOn(node, pattern))) return undefined;
    const range = emitter.value(set, block);
    const closures = [emitter.closure([], fixed, block), emitter.keyClosure([pattern], body, block)];
    return atom(callOf(module.use(name), [range, ...closures, module.site(core.span)]));
  };
  if (core.kind === 'setFilter')
    return call(
      'filterWithout',
      core.set,
      core.pattern,
      excludedBy(core.predicate, core.pattern),
      core.predicate,
    );
  if (core.kind === 'function') {
    const { body, bounds } = core;
    const [pattern, ...others] = bounds.flatMap(({ patterns }) => patterns);
    if (pattern === undefined || others.length > 0 || body.kind !== 'functionApplication') return undefined;
    const isCopy = body.args.length === 1 && passesOn(body.args[0], pattern);
    return call('makeRestriction', bounds[0]?.set as Core, pattern, isCopy ? body.function : undefined, body);
  }
  if (core.kind !== 'apply' || standardUsedBy(core)?.function !== 'restrictDomain') return undefined;
  const [whole, test] = core.args as readonly [Core, CoreLambda | Core];
  if (test.kind !== 'lambda' || !emitter.isSafe(whole, block)) return undefined;
  const { span } = core;
  // Only the identity and the name of the symbol matter here.
  const pattern = test.params[0] as unknown as CorePattern;
  const set: Core = { kind: 'primitive', operator: 'DOMAIN', args: [whole], span };
  const kept = call('filterWithout', set, pattern, excludedBy(test.body, pattern), test.body);
  return (
    kept &&
    atom(callOf(module.useStandard('restrict'), [emitter.value(whole, block), kept.doc, module.site(span)]))
  );
}

/** The set of the elements that the predicate rejects, if it names them. */
function excludedBy(predicate: Core, pattern: CorePattern): Core | undefined {
  if (predicate.kind !== 'primitive' || isPatternTuple(pattern)) return undefined;
  // A comparison with the time must run, because it reports when its result changes.
  if (predicate.rates !== undefined) return undefined;
  const { operator, args, span } = predicate;
  if (operator === '\\notin') return passesOn(args[0], pattern) ? args[1] : undefined;
  const side = args.findIndex((operand) => passesOn(operand, pattern));
  if (side < 0 || (operator !== '#' && operator !== '/=')) return undefined;
  return { kind: 'set', elements: [args[1 - side] as Core], span };
}
