/**
 * Fuses two operators into one call of the runtime, so that the inner value is never built. Taken literally,
 * `Cardinality({x \in S : P})` would build a set only to count it. It becomes `countWhere(S, (x) => P)`.
 *
 * Each function here matches a few fixed patterns, and returns undefined for anything else. If both operators can fail,
 * the call gets both sites, so an error still names the right expression.
 */
import { isExpression } from '../../lower/index.ts';
import type { Core, CoreApply } from '../../lower/index.ts';
import type { Block } from './block.ts';
import { atom, level } from './emitted.ts';
import type { Emitted, ExpressionEmitting } from './emitted.ts';
import type { Doc } from '../../layout/index.ts';
import { callOf } from '../../layout/index.ts';
import type { RuntimeValue } from '../program/module-context.ts';
import { standardOperator } from './standard-operators.ts';

type Primitive = Extract<Core, { kind: 'primitive' }>;
type Filter = Extract<Core, { kind: 'setFilter' }>;
type SetMap = Extract<Core, { kind: 'setMap' }>;

/** The emitter methods needed to fuse two operators. */
export interface FusingEmitter extends ExpressionEmitting {
  /** The predicate of a set filter, as a function of an element. */
  predicate(filter: Filter, block: Block): Doc;
  /** The set and the element function of `{e : x \in S}`. Several bounds become their product. */
  mapped(map: SetMap, block: Block): { readonly set: Doc; readonly closure: Doc };
}

/**
 * Fuses `S \cup {x}`, `S \ {x}`, `UNION {e : x \in S}`, `x \in {y \in S : P}`, `x \in DOMAIN f`, `x \in a..b`, and the
 * equality of two prefixes.
 */
export function fusedPrimitive(core: Primitive, emitter: FusingEmitter, block: Block): Emitted | undefined {
  const [left, right] = core.args;
  if (core.operator === 'UNION' && left?.kind === 'setMap') return unionOfMap(left, core, emitter, block);
  if (left === undefined || right === undefined) return undefined;
  switch (core.operator) {
    case '=':
      return equalPrefixes(core, emitter, block);
    case '\\cup':
    case '\\': {
      const element = right.kind === 'set' && right.elements.length === 1 ? right.elements[0] : undefined;
      if (element === undefined || core.onDemand === true) return undefined;
      const name = core.operator === '\\' ? 'differenceWith' : 'unionWith';
      return atom(fusedCall(name, [left, element], [core], emitter, block));
    }
    case '\\in':
    case '\\notin': {
      const call = membership(left, right, core, emitter, block);
      if (call === undefined) return undefined;
      return core.operator === '\\in'
        ? atom(call, 'boolean')
        : { doc: ['!', call], type: 'boolean', level: level.unary };
    }
    default:
      return undefined;
  }
}

/** Fuses `SubSeq(s, 1, m) = SubSeq(t, 1, n)`. Only a model's machine can compare the prefixes without building them. */
function equalPrefixes(core: Primitive, emitter: FusingEmitter, block: Block): Emitted | undefined {
  const operands = core.args.flatMap((side) => {
    if (side.kind !== 'apply' || !isStandard(side, 'subSeq')) return [];
    const [sequence, from, to] = side.args as readonly [Core, Core, Core];
    return from.kind === 'integer' && from.value === 1n ? [sequence, to] : [];
  });
  if (operands.length < 4 || emitter.module.state === undefined) return undefined;
  const values = operands.map((operand) => emitter.value(operand, block));
  const sites = [...core.args, core].map(({ span }) => emitter.module.site(span));
  return atom(callOf(`${block.use('iface')}.prefixes.areEqual`, [...values, ...sites]), 'boolean');
}

function unionOfMap(map: SetMap, whole: Primitive, emitter: FusingEmitter, block: Block): Emitted {
  const parts = emitter.mapped(map, block);
  const { module } = emitter;
  const sites = [
    module.site(map.span),
    module.site(whole.span),
    ...(whole.onDemand === true ? ['true'] : []),
  ];
  return atom(callOf(module.use('unionOfMap'), [parts.set, parts.closure, ...sites]), module.types.of(whole));
}

function membership(
  element: Core,
  set: Core,
  whole: Primitive,
  emitter: FusingEmitter,
  block: Block,
): Doc | undefined {
  if (set.kind === 'primitive' && set.operator === 'DOMAIN')
    return fusedCall('inDomain', [element, ...set.args], [set, whole], emitter, block);
  if (set.kind === 'setFilter') {
    const { module } = emitter;
    return callOf(module.use('inFiltered'), [
      emitter.value(element, block),
      emitter.value(set.set, block),
      emitter.predicate(set, block),
      module.site(set.span),
      module.site(whole.span),
    ]);
  }
  if (set.kind === 'apply' && isStandard(set, 'interval') && set.args.every(isExpression))
    return fusedCall('inInterval', [element, ...set.args], [set, whole], emitter, block);
  return undefined;
}

/** `Cardinality({x \in S : P})` and `(key :> value) @@ f`. Undefined for everything else. */
export function fusedApplication(core: CoreApply, emitter: FusingEmitter, block: Block): Emitted | undefined {
  if (isStandard(core, 'mergeFunctions')) return mergeWithPair(core, emitter, block);
  return isStandard(core, 'cardinality') ? countWhere(core, emitter, block) : undefined;
}

function mergeWithPair(core: CoreApply, emitter: FusingEmitter, block: Block): Emitted | undefined {
  const [pair, rest] = core.args as readonly [Core, Core];
  if (pair.kind !== 'apply' || !isStandard(pair, 'singletonFunction')) return undefined;
  const operands = [...(pair.args as readonly Core[]), rest];
  return atom(fusedCall('mergeWithPair', operands, [core], emitter, block));
}

function countWhere(core: CoreApply, emitter: FusingEmitter, block: Block): Emitted | undefined {
  const [filter] = core.args;
  if (filter?.kind !== 'setFilter' || filter.loop !== undefined) return undefined;
  const { module } = emitter;
  const set = emitter.value(filter.set, block);
  return atom(
    callOf(module.use('countWhere'), [
      set,
      emitter.predicate(filter, block),
      module.site(filter.span),
      module.site(core.span),
    ]),
  );
}

/** `IOEnv.NAME` and `IOEnv[name]`. Undefined for everything else. */
export function fusedEnvironment(core: Core, emitter: FusingEmitter, block: Block): Emitted | undefined {
  if (core.kind !== 'field' && core.kind !== 'functionApplication') return undefined;
  const record = core.kind === 'field' ? core.record : core.function;
  if (record.kind !== 'apply' || !isStandard(record, 'ioEnv')) return undefined;
  const names: readonly Core[] =
    core.kind === 'field' ? [{ kind: 'string', value: core.name, span: core.span }] : core.args;
  return names.length === 1
    ? atom(fusedCall('environmentVariable', names, [core], emitter, block))
    : undefined;
}

/** A call with the values of `operands`, followed by the sites of `operators`. */
function fusedCall(
  name: RuntimeValue,
  operands: readonly Core[],
  operators: readonly Core[],
  emitter: FusingEmitter,
  block: Block,
): Doc {
  const { module } = emitter;
  return callOf(module.use(name), [
    ...operands.map((operand) => emitter.value(operand, block)),
    ...operators.map(({ span }) => module.site(span)),
  ]);
}

/** True if this applies the standard operator with the given runtime name. */
function isStandard({ operator }: CoreApply, name: string): boolean {
  return operator.kind === 'standard' && standardOperator(operator)?.function === name;
}
