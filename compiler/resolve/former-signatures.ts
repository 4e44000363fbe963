/**
 * Earlier releases gave a few standard operators other parameters than TLC does. Specs that were written for those
 * releases must keep working:
 *
 *     Pointwise(f, g, Op)      TLC's order
 *     Pointwise(Op, f, g)      the former order, which gets the warning MP910
 *
 * The places of the operator arguments show which one a call means.
 */
import { warningAt } from '../diagnostics/index.ts';
import type { Application, Argument } from '../syntax/index.ts';
import { parameterAritiesOf } from './arity.ts';
import type { Resolution } from './resolution.ts';
import type { StandardOperatorSymbol } from './symbols.ts';

/** Returns the former version of a standard operator, with a warning, if the arguments fit only that one. */
export function variantFor(
  { args, name }: Application,
  symbol: StandardOperatorSymbol,
  wantedArity: number,
  isOperator: (argument: Argument) => boolean,
  resolution: Resolution,
): StandardOperatorSymbol {
  const { former } = symbol;
  if (former === undefined) return symbol;
  const given = args.map(isOperator).join();
  const fits = (variant: StandardOperatorSymbol): boolean =>
    args.length === 0
      ? variant.arity === wantedArity
      : parameterAritiesOf(variant).map(Boolean).join() === given;
  if (fits(symbol) || !fits(former)) return symbol;
  const params = parameterAritiesOf(symbol).map((arity) => (arity === 0 ? 'value' : 'Operator'));
  const form = params.length === 0 ? '[value]' : `(${params.join(', ')})`;
  const message = `${name.text} has other parameters in TLC, which rejects this call.`;
  resolution.report(warningAt('MP910', name.span, message, { hint: `Write ${name.text}${form}.` }));
  return former;
}
