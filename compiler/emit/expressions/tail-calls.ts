/** Finds the calls by which an operator can run as a loop. All other recursion uses the stack. */
import { isExpression, passesOn } from '../../lower/index.ts';
import type { Core, CoreApply, CoreOperatorDefinition } from '../../lower/index.ts';
import type { OperatorDefinitionSymbol } from '../../resolve/index.ts';
import type { Strictness } from './strictness.ts';

/** The operator's calls of itself that become the next round of a loop. Empty if it gets no loop. */
export function loopingCallsOf(
  definition: CoreOperatorDefinition,
  strictness: Strictness,
): readonly CoreApply[] {
  const calls = tailCallsOf(definition.symbol, definition.body);
  return calls.every((call) => fitsLoop(call, definition, strictness)) ? calls : [];
}

/** A loop evaluates the arguments of the next round at once, which is right only if the next round needs them. */
function fitsLoop(call: CoreApply, definition: CoreOperatorDefinition, strictness: Strictness): boolean {
  return call.args.every((argument, position) => {
    const parameter = definition.params[position];
    if (parameter !== undefined && passesOn(argument, parameter)) return true;
    return isExpression(argument) && strictness.isStrict(definition.symbol, position);
  });
}

/** The calls of `symbol` whose value is that of `body`. */
export function tailCallsOf(symbol: OperatorDefinitionSymbol, body: Core): readonly CoreApply[] {
  switch (body.kind) {
    case 'apply':
      return body.operator === symbol ? [body] : [];
    case 'if':
      return [...tailCallsOf(symbol, body.then), ...tailCallsOf(symbol, body.else)];
    case 'case':
      return [
        ...body.arms.flatMap((arm) => tailCallsOf(symbol, arm.value)),
        ...(body.other === undefined ? [] : tailCallsOf(symbol, body.other)),
      ];
    case 'let':
      return tailCallsOf(symbol, body.body);
    default:
      return [];
  }
}
