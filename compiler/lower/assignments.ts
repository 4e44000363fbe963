/**
 * Lowers assignments to steps that each store one whole value.
 *
 * The target decides the kind of step. An assignment to part of a variable becomes an EXCEPT, but a resource receives
 * its indices, since it may have no whole value:
 *
 *     x[i].f := 0            set x := [x EXCEPT ![i]["f"] = 0]
 *     net[i] := m            write net[i] := m                     if net is a `ref` parameter
 *     $variable := e         setMapped e                           in a mapping macro
 *
 * Steps run in order, but the parts of `x := y || y := x` must all see the old values. So a multiple assignment first
 * evaluates every index and value into a temporary, and only then stores them.
 */
import type { Bindings, VariableSymbol } from '../resolve/index.ts';
import { oldValueIn } from '../resolve/index.ts';
import { spanText } from '../source/index.ts';
import type { Span } from '../source/index.ts';
import type { AssignStatement, SingleAssignment } from '../syntax/algorithms.ts';
import type { Core, Temporary } from './core.ts';
import { internalError } from './expressions.ts';
import type { ExpressionLowering } from './expressions.ts';
import type { Step } from './lowered-spec.ts';

/** The statement that is being lowered. */
export interface AssignmentContext {
  readonly bindings: Bindings;
  /** Lowers the statement's expressions, and appends their hoisted reads to `steps`. */
  readonly expressions: ExpressionLowering;
  /** The list to which the statement's steps are appended. */
  readonly steps: Step[];
  readonly span: Span;
}

export function lowerAssignment({ assignments }: AssignStatement, context: AssignmentContext): void {
  const [only] = assignments;
  if (assignments.length === 1 && only !== undefined) {
    const path = context.expressions.path(only.target.path);
    store(only, path, context.expressions.lower(only.value), context);
  } else if (assignments.some(({ value }) => oldValueIn(value) !== undefined)) {
    assignInTurn(assignments, context);
  } else {
    assignInParallel(assignments, context);
  }
}

function assignInParallel(assignments: readonly SingleAssignment[], context: AssignmentContext): void {
  const evaluated = assignments.map((assignment) => {
    const path = context.expressions.path(assignment.target.path);
    const value = context.expressions.lower(assignment.value);
    return {
      assignment,
      path: path.map((key) => captured(key, 'index', context)),
      value: captured(value, assignment.target.name.text.replace('$', ''), context),
    };
  });
  for (const { assignment, path, value } of evaluated) store(assignment, path, value, context);
}

/**
 * Lowers a multiple assignment that uses `@`. As in pcal.trans, the updates of a variable form one EXCEPT, so `@` sees an
 * earlier update of the same element.
 */
function assignInTurn(assignments: readonly SingleAssignment[], context: AssignmentContext): void {
  const { bindings, expressions } = context;
  const latest = new Map<VariableSymbol, { readonly assignment: SingleAssignment; readonly value: Core }>();
  for (const assignment of assignments) {
    const { target } = assignment;
    const symbol = bindings.references.get(target) as VariableSymbol;
    const old = latest.get(symbol)?.value ?? { kind: 'name', symbol, span: target.name.span };
    const value = updated(
      old,
      expressions.path(target.path),
      expressions.lower(assignment.value),
      target.span,
    );
    latest.set(symbol, { assignment, value: captured(value, target.name.text, context) });
  }
  for (const { assignment, value } of latest.values()) store(assignment, [], value, context);
}

/** Captures the expression's current value in a temporary, so that later writes cannot change it. */
function captured(value: Core, hint: string, { steps, span }: AssignmentContext): Core {
  if (isFixed(value)) return value;
  const temporary: Temporary = { kind: 'temporary', hint };
  steps.push({ kind: 'evaluate', temporary, value, span });
  return { kind: 'temporary', temporary, span: value.span };
}

/** Appends the step that stores `value` at `path` within the assignment's variable or resource. */
function store(
  { target }: SingleAssignment,
  path: readonly Core[],
  value: Core,
  { bindings, steps, span }: AssignmentContext,
): void {
  if (target.name.text === '$variable') {
    const old: Core = { kind: 'special', name: 'variable', span: target.name.span };
    steps.push({ kind: 'setMapped', value: updated(old, path, value, target.span), span });
    return;
  }
  const symbol = bindings.references.get(target);
  if (symbol?.kind === 'archetypeParameter' && symbol.ref) {
    steps.push({ kind: 'write', parameter: symbol, indices: path, value, span });
    return;
  }
  if (symbol?.kind !== 'variable' && symbol?.kind !== 'archetypeParameter')
    throw internalError(`an assignment to ${spanText(target.span)}`);
  const old: Core = { kind: 'name', symbol, span: target.name.span };
  steps.push({ kind: 'set', target: symbol, value: updated(old, path, value, target.span), span });
}

/** `[old EXCEPT ![..]..[..] = value]`, or the value itself if the path is empty. */
function updated(old: Core, path: readonly Core[], value: Core, span: Span): Core {
  return path.length === 0 ? value : { kind: 'except', base: old, updates: [{ path, value }], span };
}

/** True for values that no assignment can change. */
function isFixed(value: Core): boolean {
  return (
    value.kind === 'temporary' ||
    value.kind === 'integer' ||
    value.kind === 'string' ||
    value.kind === 'boolean' ||
    (value.kind === 'name' && (value.symbol.kind === 'bound' || value.symbol.kind === 'self'))
  );
}
