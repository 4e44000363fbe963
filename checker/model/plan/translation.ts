import type { Core, CoreArgument, Span } from '../../../compiler/internals.ts';
import { levelOf, levelOfTranslated } from '../../../compiler/internals.ts';

/** A name that pcal.trans defines, as an expression. */
export function translation(name: string, span: Span): Core {
  return { kind: 'name', symbol: { kind: 'translation', name, span: undefined, arity: 0 }, span };
}

/** The name that pcal.trans gives to an action. Undefined for any other expression. */
export function stepNameOf(core: CoreArgument): string | undefined {
  const symbol = core.kind === 'name' ? core.symbol : core.kind === 'apply' ? core.operator : undefined;
  const isAction = symbol?.kind === 'translation' && levelOfTranslated(symbol.name) === levelOf.action;
  return isAction ? symbol.name : undefined;
}
