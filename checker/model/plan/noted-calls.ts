import type { BoundNameSymbol, Core, CoreApply, Levels } from '../../../compiler/internals.ts';
import { anyCore, isExpression, levelOf } from '../../../compiler/internals.ts';

// Unfolding erases the names and arguments of actions, but logs mention them. So `A(x)` unfolds to
// `body /\ \E call$ \in {<<"A", x>>} : UNCHANGED <<>>`. That is the same action, and code that records its choices
// records the call.

/** The names of actions, each with true if its arguments are wanted too. */
export type NotedActions = ReadonlyMap<string, boolean>;

/** The name of the choices that stand for calls. */
export const callChoice = 'call$';

/** The notes come last, because the action may guard its own arguments, as in `A(Head(queue))`. Inner calls come first. */
export function withCallsNoted(
  calls: readonly CoreApply[],
  action: Core,
  noted: NotedActions,
  levels: Levels,
): Core {
  const notes = calls.toReversed().flatMap(({ operator: { name }, args, span }): Core[] => {
    if (!noted.has(name)) return [];
    const values = (noted.get(name) === true ? args : []).map((argument): Core =>
      isExpression(argument) && levels.of(argument) <= levelOf.state
        ? argument
        : { kind: 'string', value: '_', span },
    );
    const call: Core = { kind: 'tuple', elements: [{ kind: 'string', value: name, span }, ...values], span };
    const symbol: BoundNameSymbol = { kind: 'bound', binder: 'expression', name: callChoice, span };
    const nothing: Core = { kind: 'tuple', elements: [], span };
    return [
      {
        kind: 'quantifier',
        quantifier: '\\E',
        bounds: [{ patterns: [symbol], set: { kind: 'set', elements: [call], span } }],
        body: { kind: 'primitive', operator: 'UNCHANGED', args: [nothing], span },
        span,
      },
    ];
  });
  return notes.length === 0
    ? action
    : { kind: 'primitive', operator: '/\\', args: [action, ...notes], span: action.span };
}

/** True if some branch of an unfolded action notes a call of `name`. */
export function notesCall(action: Core, name: string): boolean {
  return anyCore(action, (node) => {
    const [bound] = node.kind === 'quantifier' ? node.bounds : [];
    const [symbol] = bound?.patterns.flat() ?? [];
    const [call] = symbol?.name === callChoice && bound?.set.kind === 'set' ? bound.set.elements : [];
    const [first] = call?.kind === 'tuple' ? call.elements : [];
    return first?.kind === 'string' && first.value === name;
  });
}
