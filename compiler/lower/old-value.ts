/**
 * Keeps the meaning of `@` in an expression that moves. Unlike a name, `@` has no symbol: it belongs to the nearest EXCEPT
 * around it. So it needs a name before it moves into another EXCEPT:
 *
 *     Bump(r) == [r EXCEPT !.n = r.n + 1]
 *     Bump(@)   becomes   LET old == @ IN [old EXCEPT !.n = old.n + 1]
 */
import type { OperatorDefinitionSymbol } from '../resolve/index.ts';
import type { Span } from '../source/index.ts';
import type { Core, CoreArgument } from './core.ts';
import type { Replace } from './map-core.ts';
import { coreChildren, mapArgument, mapCore } from './map-core.ts';

/** True if the expression has an `@` that belongs to an EXCEPT outside it. */
export function usesOldValue(core: CoreArgument): boolean {
  if (core.kind === 'atSign') return true;
  const parts =
    core.kind === 'except' ? [core.base, ...core.updates.flatMap(({ path }) => path)] : coreChildren(core);
  return parts.some(usesOldValue);
}

/** `LET old == @ IN e`. `build` makes e from the `parts`, in which `old` has replaced that `@`. */
export function withOldValueNamed(
  parts: readonly CoreArgument[],
  span: Span,
  build: (parts: readonly CoreArgument[]) => Core,
): Core {
  const symbol = newSymbol(span);
  const replace: Replace = (node) => {
    if (node.kind === 'atSign') return { kind: 'apply', operator: symbol, args: [], span: node.span };
    if (node.kind !== 'except') return undefined;
    const updates = node.updates.map((update) => ({
      ...update,
      path: update.path.map((key) => mapCore(key, replace)),
    }));
    return { ...node, base: mapCore(node.base, replace), updates };
  };
  return {
    kind: 'let',
    definitions: [{ kind: 'operator', symbol, params: [], body: { kind: 'atSign', span } }],
    body: build(parts.map((part) => mapArgument(part, replace))),
    span,
  };
}

function newSymbol(span: Span): OperatorDefinitionSymbol {
  const name = 'old';
  const definition: OperatorDefinitionSymbol['definition'] = {
    kind: 'operatorDefinition',
    local: false,
    name: { kind: 'name', text: name, span },
    fixity: 'name',
    params: [],
    body: { kind: 'atSign', span },
    comment: undefined,
    span,
  };
  return { kind: 'operator', name, span, definition, params: [], level: 'let', recursive: false };
}
