/** Resolves text for an observer alone. The spec's bindings and diagnostics are not affected. */
import type { Expression, MacroDefinition } from '../syntax/index.ts';
import { DefinitionResolver } from './definitions.ts';
import { parameterSymbol } from './expressions.ts';
import { declare, Findings } from './names.ts';
import type { NameObserver } from './observer.ts';
import { Scope } from './scope.ts';
import { StatementResolver } from './statements.ts';

export function observeFragment(expression: Expression, scope: Scope, observer: NameObserver): void {
  new DefinitionResolver(new Findings(observer)).expressions.expression(expression, scope);
}

/** Resolves a macro's body as it is written, without a call. The macros that it calls are not expanded. */
export function observeMacro({ params, body }: MacroDefinition, outer: Scope, observer: NameObserver): void {
  const findings = new Findings(observer);
  const scope = new Scope(outer, { fresh: true });
  for (const { name } of params) declare(name, parameterSymbol(name, 0), scope, findings);
  const { expressions } = new DefinitionResolver(findings);
  new StatementResolver(expressions, findings, new Map(), true).all(body, scope);
}
