/**
 * The resolver never reaches text that failed to parse, or the body of a macro that nobody calls. An editor still needs
 * the names there. These functions resolve such text for an observer alone, and do not affect the spec's bindings or
 * diagnostics.
 */
import type { Expression, MacroDefinition } from '../syntax/index.ts';
import { DefinitionResolver } from './definitions.ts';
import { parameterSymbol } from './expressions.ts';
import { declare } from './names.ts';
import type { NameObserver } from './observer.ts';
import { Resolution } from './resolution.ts';
import { Scope } from './scope.ts';
import { StatementResolver } from './statements.ts';

/** Resolves an expression from `fragmentsIn`, in the scope of the text that was skipped. */
export function observeFragment(expression: Expression, scope: Scope, observer: NameObserver): void {
  new DefinitionResolver(new Resolution(observer)).expressions.expression(expression, scope);
}

/** Resolves a macro's body as it is written, without a call. The macros that it calls are not expanded. */
export function observeMacro({ params, body }: MacroDefinition, outer: Scope, observer: NameObserver): void {
  const resolution = new Resolution(observer);
  const scope = new Scope(outer, { fresh: true });
  for (const { name } of params) declare(name, parameterSymbol(name, 0), scope, resolution);
  const { expressions } = new DefinitionResolver(resolution);
  new StatementResolver(expressions, resolution, new Map(), true).all(body, scope);
}
