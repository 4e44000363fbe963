/**
 * Emits the expressions that timed-sections.ts has marked. Each becomes a call of runtime/kernel/deadlines/forecast.ts or
 * timed-selection.ts, which computes the usual result and also notes when that result will change. `await state > old`
 * becomes:
 *
 *     const rates$41fb = { state: [1, 1] } as const;
 *     if (!timedComparison(iface, rates$41fb, greaterThan, state, old)) return BLOCKED;
 *
 * The rates say: if `state` is a clock, then `state - old` grows by at least 1 and at most 1 per millisecond.
 */
import type { Doc } from '../../layout/index.ts';
import { callOf, list } from '../../layout/index.ts';
import type { ChooseStep, Core, Rate, TimedLoop } from '../../lower/index.ts';
import type { Block } from '../expressions/block.ts';
import { atom } from '../expressions/emitted.ts';
import type { Emitted, ExpressionEmitting } from '../expressions/emitted.ts';
import { standardUsedBy } from '../expressions/standard-operators.ts';
import type { ModuleContext } from '../program/module-context.ts';
import { fieldNameFor, quote, uniqueName } from '../text/names.ts';
import { loopParts } from './loops.ts';

/** Emits a marked loop, comparison or division. Undefined for an expression without a mark. */
export function timedOperation(core: Core, emitter: ExpressionEmitting, block: Block): Emitted | undefined {
  const { module } = emitter;
  const parts = core.loop && loopParts(core);
  if (core.loop !== undefined && parts !== undefined) {
    const isFilter = core.kind !== 'quantifier';
    const name = isFilter ? 'timedFilter' : core.quantifier === '\\E' ? 'timedExists' : 'timedForAll';
    const call = callOf(module.use(name), [
      ...loopArguments(core.loop, () => emitter.value(parts.set, block), emitter, block),
      emitter.keyClosure([parts.pattern], parts.condition, block),
      module.site(core.span),
      ...(isFilter && core.onDemand === true ? ['true'] : []),
    ]);
    return atom(call, module.types.of(core));
  }
  if (core.rates === undefined || (core.kind !== 'apply' && core.kind !== 'primitive')) return undefined;
  const type = module.types.of(core);
  const operator = standardUsedBy(core)?.function ?? (core.operator === '=' ? 'equals' : 'notEquals');
  const call = callOf(module.use(type === 'boolean' ? 'timedComparison' : 'timedDivision'), [
    block.use('iface'),
    hoistedRates(core.rates, module),
    module.useStandard(operator),
    ...core.args.map((operand) => emitter.value(operand as Core, block)),
    module.site(core.span),
  ]);
  return atom(call, type);
}

/** The statement that precedes the choice of a guarded `with`. `set` is the local that holds its set. */
export function narrowChoiceStatement(
  { symbol }: ChooseStep,
  { loop, reading, condition }: NonNullable<ChooseStep['guard']>,
  set: string,
  emitter: ExpressionEmitting,
  block: Block,
): Doc {
  const params = [symbol, reading].map((each) => ({ symbol: each, hint: each.name, lazy: false }));
  const args = [...loopArguments(loop, () => set, emitter, block), emitter.closure(params, condition, block)];
  return [callOf(emitter.module.use('narrowChoice'), args), ';'];
}

/** The module constant with the rates of an operator, for each parameter that may be a clock. */
function hoistedRates(rates: Readonly<Record<string, Rate>>, module: ModuleContext): string {
  const entries = Object.entries(rates).map(([name, { least, most, per, gives }]) => {
    const parts = [least, most, per, gives === 'held' ? quote(gives) : gives];
    while (parts.at(-1) === undefined) parts.pop();
    return `${fieldNameFor(name)}: [${parts.map(String).join(', ')}]`;
  });
  const text = `{ ${entries.join(', ')} }${module.assertion('const')}`;
  return module.hoist('rates', text, text);
}

/**
 * The arguments with which all timed loops begin: `iface`, the description of the loop, its set or function, and its
 * inputs.
 */
function loopArguments(
  loop: TimedLoop,
  set: () => Doc,
  emitter: ExpressionEmitting,
  block: Block,
): readonly Doc[] {
  const { module } = emitter;
  const { source, map, inputs } = loop;
  const fields = [
    `source: ${quote(fieldNameFor(source.name))}`,
    ...(map === undefined ? [] : ['overDomain: true']),
    `rates: [${inputs.map(({ rate }) => rate).join(', ')}]`,
  ];
  const text = `{ ${fields.join(', ')} }`;
  // The runtime identifies a loop by this object, so two loops must not share one.
  const key = uniqueName(`loop ${text}`, (one) => module.hoisted.has(one));
  return [
    block.use('iface'),
    module.hoist('loop', key, text),
    map === undefined ? set() : emitter.value(map, block),
    [
      '() => ',
      list(
        '[',
        inputs.map(({ value }) => emitter.value(value, block)),
        ']',
      ),
    ],
  ];
}
