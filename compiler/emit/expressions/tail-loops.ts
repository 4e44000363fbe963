/** Emits the loop that takes the place of an operator's tail recursion. tail-calls.ts decides which operators get one. */
import { blockOf, callOf } from '../../layout/index.ts';
import { passesOn } from '../../lower/index.ts';
import type { Core, CoreApply, CoreOperatorDefinition } from '../../lower/index.ts';
import { quote } from '../text/names.ts';
import { Block } from './block.ts';
import { definesInside } from './emitted.ts';
import type { ExpressionEmitting } from './emitted.ts';
import { tailCallsOf } from './tail-calls.ts';

/** The checker and `eval` treat a longer recursion as infinite. TLC overflows its stack much earlier. */
const MOST_ROUNDS = 10_000_000;

/** Emits a tail-recursive body as a loop. Each of `calls` assigns the next round's arguments and continues. */
export function emitLoop(
  definition: CoreOperatorDefinition,
  calls: readonly CoreApply[],
  emitter: ExpressionEmitting,
  block: Block,
): void {
  const { module } = emitter;
  const { symbol, params, body } = definition;
  const changing = params.filter((parameter, position) =>
    calls.some((call) => {
      const argument = call.args[position];
      return !passesOn(argument, parameter);
    }),
  );
  const round = new Block(block);
  const next = changing.map((parameter) => {
    const outer = block.lookup(parameter);
    if (outer?.kind !== 'value') throw new Error('emitting: a parameter is not in scope');
    outer.uses += 1;
    const variable = block.declare(`next_${outer.text}`);
    block.add([`let ${variable} = ${outer.text};`]);
    // Each round has its own parameters, because lazy values may capture them.
    round.bind(parameter, outer.text);
    return { parameter, variable, text: outer.text };
  });
  emitter.emitTo(
    body,
    round,
    (leaf, target) => {
      if (leaf.kind !== 'apply' || leaf.operator !== symbol) {
        target.add(['return ', emitter.value(leaf, target), ';']);
        return;
      }
      const args = next.map(({ parameter, variable }) => {
        const argument = leaf.args[params.indexOf(parameter)] as Core;
        return { variable, value: emitter.value(argument, target) };
      });
      for (const { variable, value } of args) target.add([`${variable} = `, value, ';']);
      target.add('continue;');
    },
    {
      structured: (core) => definesInside(core) || tailCallsOf(symbol, core).length > 0,
      leafReturns: true,
    },
  );
  const constants = next.map(({ variable, text }) => `const ${text} = ${variable};`);
  const counted = module.recursionCounter === undefined ? [] : [`${module.recursionCounter};`];
  const statements = blockOf([...counted, ...constants, ...round.statements]);
  // A program's loop has no limit. That of the checker and `eval` ends after `MOST_ROUNDS`.
  if (module.typed) {
    block.add(['for (;;) ', statements]);
    return;
  }
  const count = block.declare('round');
  block.add([`for (let ${count} = 0; ${count} < ${MOST_ROUNDS}; ${count}++) `, statements]);
  const endless = quote('The evaluation is nested too deeply. Check for infinite recursion.');
  const site = module.site(body.span);
  block.add(['return ', callOf(module.use('fail'), [quote('stack-overflow'), endless, '[]', site]), ';']);
}
