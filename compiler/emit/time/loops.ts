/**
 * A server may wait for the first of a million leases to expire:
 *
 *     with (id \in DOMAIN leases) { await leases[id].deadline <= clock; ... }
 *
 * Marked comparisons give that section its deadline, but each evaluation would still visit every lease.
 * runtime/kernel/deadlines/timed-selection.ts avoids that by remembering the results for the parts of the set that have not
 * changed.
 *
 * A remembered result is valid only while everything else that the condition reads is the same. So this file finds
 * those *inputs* for each filter, quantifier and `with` whose condition depends on the time. If it cannot list them,
 * the loop stays an ordinary one.
 */
import type { ArchetypeParameterSymbol, BoundNameSymbol } from '../../resolve/index.ts';
import type { ChooseStep, Core, CoreArgument, Step, TimedLoop } from '../../lower/index.ts';
import {
  anyCore,
  boundSymbols,
  conjunctsOf,
  coreChildren,
  coreNodes,
  isPatternTuple,
  mapChildren,
  mapCore,
  operatorUsedBy,
  patternSymbols,
  substituted,
} from '../../lower/index.ts';
import type { Replace } from '../../lower/index.ts';
import { exactRate } from './growth.ts';
import type { Growth } from './growth.ts';

/** The facts about the names that are in scope at a loop. */
interface LoopScope {
  readonly growthOf: (symbol: object) => Growth;
  /** True for a definition of a LET. */
  readonly isLocal: (symbol: object) => boolean;
  /** True if a definition of a LET reads a resource when it is first used. */
  readonly hasLazyReads: boolean;
}

/** The parts of a filter, or of a quantifier with one pattern. Undefined for any other expression. */
export function loopParts(core: Core) {
  if (core.kind === 'setFilter') return { pattern: core.pattern, set: core.set, condition: core.predicate };
  if (core.kind !== 'quantifier' || core.bounds.length !== 1) return undefined;
  const {
    patterns: [pattern, ...others],
    set,
  } = core.bounds[0] as (typeof core.bounds)[0];
  return pattern === undefined || others.length > 0 ? undefined : { pattern, set, condition: core.body };
}

/** Marks a filter or a quantifier whose results can be remembered. Returns any other expression unchanged. */
export function withLoop(core: Core, source: ArchetypeParameterSymbol, scope: LoopScope): Core {
  const parts = loopParts(core);
  if (parts === undefined || core.loop !== undefined || core.onDemand === true) return core;
  const element = isPatternTuple(parts.pattern) ? undefined : parts.pattern;
  const own = patternSymbols(parts.pattern);
  return { ...core, loop: loopOver(parts.set, element, own, parts.condition, source, scope) };
}

/** The symbol or temporary that a node refers to. */
function symbolOf(node: CoreArgument): object | undefined {
  if (node.kind === 'name') return node.symbol;
  return node.kind === 'temporary' ? node.temporary : operatorUsedBy(node);
}

/** False if the node refers to something that can differ between two evaluations, such as an operator that is a parameter. */
function isFixed(node: CoreArgument): boolean {
  if (node.kind === 'name') return ['constant', 'self'].includes(node.symbol.kind);
  return node.kind !== 'temporary' && operatorUsedBy(node)?.kind !== 'parameter';
}

/** The names that a node binds for its operands. */
function declaredBy(node: CoreArgument): readonly object[] {
  if (node.kind === 'lambda') return node.params;
  if (node.kind === 'let')
    return node.definitions.flatMap((each) => [
      each.symbol,
      ...(each.kind === 'operator' ? each.params : boundSymbols(each.bounds)),
    ]);
  if ('pattern' in node) return patternSymbols(node.pattern);
  return 'bounds' in node ? boundSymbols(node.bounds) : [];
}

/** True for the same variable, or the same field of one. */
function isSameVariable(a: Core, b: Core): boolean {
  if (a.kind === 'field')
    return b.kind === 'field' && a.name === b.name && isSameVariable(a.record, b.record);
  return (a.kind === 'name' || a.kind === 'temporary') && symbolOf(a) === symbolOf(b);
}

/**
 * Finds the inputs of a loop's condition. `own` has the names that the loop binds. Undefined if the condition uses
 * something that cannot be compared from one evaluation to the next.
 */
function loopOver(
  set: Core,
  element: BoundNameSymbol | undefined,
  own: readonly object[],
  condition: Core,
  source: ArchetypeParameterSymbol,
  { growthOf, isLocal, hasLazyReads }: LoopScope,
): TimedLoop | undefined {
  const operand = set.kind === 'primitive' && set.operator === 'DOMAIN' ? set.args[0] : undefined;
  // Comparing the operand with itself tests that it is a variable or a field of one.
  const map = operand && isSameVariable(operand, operand) ? operand : undefined;
  const seen = new Set([...own, ...coreNodes([condition]).flatMap(declaredBy)]);
  const inputs: TimedLoop['inputs'][number][] = [];
  const collect = (node: CoreArgument): boolean => {
    if (node.kind === 'nestedRead' || node.kind === 'atSign') return false;
    // In a loop over `DOMAIN f`, `f[element]` is no input: the runtime notices which entries of `f` have changed.
    if (map && node.kind === 'functionApplication' && isSameVariable(map, node.function))
      if (node.args.length === 1 && symbolOf(node.args[0] as Core) === element && element) return true;
    const symbol = symbolOf(node);
    if (symbol !== undefined && !seen.has(symbol) && (!isFixed(node) || isLocal(symbol))) {
      const rate = exactRate(growthOf(symbol));
      if (rate === undefined || node.kind === 'operatorReference' || coreChildren(node).length > 0)
        return false;
      // Inputs are evaluated even if the condition never reaches them.
      if (hasLazyReads && isLocal(symbol)) return false;
      seen.add(symbol);
      inputs.push({ value: node as Core, rate });
    }
    return coreChildren(node).every(collect);
  };
  return collect(condition) ? { source, map, inputs } : undefined;
}

/**
 * Gives `with (x \in S) { await P; ... }` a guard, if P changes with the time. The guard is P as a function of `x` and
 * the clock's reading, with which the runtime skips the elements that would block.
 *
 * The steps must already have their marks. Only reads and bindings may precede the `await`, and the guard stops at the
 * first conjunct that needs another parameter's value.
 */
export function withGuard(step: ChooseStep, source: ArchetypeParameterSymbol, scope: LoopScope): ChooseStep {
  const { span } = step;
  const reading = { kind: 'parameter', name: 'now', span, arity: 0 } as const;
  // The temporaries that were read from the clock, and those that were read from other parameters.
  const times = new Set<object>();
  const others = new Set<object>();
  const detached: Replace = (node) =>
    node.kind === 'temporary' && times.has(node.temporary)
      ? { kind: 'name', symbol: reading, span: node.span }
      : mapChildren('loop' in node ? { ...node, loop: undefined } : node, detached);
  const awaited = (steps: readonly Step[]): readonly Core[] => {
    const [first, ...rest] = steps;
    if (first?.kind === 'await')
      return [...conjunctsOf(mapCore(first.condition, detached)), ...awaited(rest)];
    if (first?.kind === 'bind') {
      const value = mapCore(first.value, detached);
      return awaited(first.body).map((conjunct) => substituted(conjunct, [first.symbol], [value]));
    }
    if (first?.kind !== 'read') return [];
    (first.parameter === source ? times : others).add(first.temporary);
    return awaited(rest);
  };
  const all = awaited(step.body);
  const end = all.findIndex((conjunct) =>
    anyCore(
      conjunct,
      (node) => node.kind === 'nestedRead' || (node.kind === 'temporary' && others.has(node.temporary)),
    ),
  );
  const condition: Core = {
    kind: 'primitive',
    operator: '/\\',
    args: end < 0 ? all : all.slice(0, end),
    span,
  };
  const isTimed = anyCore(
    condition,
    (node) => 'rates' in node && Object.hasOwn(node.rates ?? {}, source.name),
  );
  const loop = isTimed && loopOver(step.set, step.symbol, [step.symbol, reading], condition, source, scope);
  return loop ? { ...step, guard: { loop, reading, condition } } : step;
}
