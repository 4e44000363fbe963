/**
 * Builds and inspects the syntax trees of the PlusCal form. Generated nodes have no source, so their span is `nowhere`.
 */
import { copyTree } from '../resolve/copy.ts';
import { Source } from '../source/index.ts';
import type { Span } from '../source/index.ts';
import { nodesIn, plainDefinition } from '../syntax/index.ts';
import type {
  Application,
  AssignStatement,
  Bound,
  Expression,
  Name,
  PathStep,
  SingleAssignment,
  Statement,
  WithBinding,
  WithStatement,
} from '../syntax/index.ts';

/** The span of generated nodes. */
const nowhere: Span = { source: new Source('', ''), start: 0, end: 0 };

export function name(text: string): Name {
  return { kind: 'name', text, span: nowhere };
}

export function variable(text: string): Application {
  return { kind: 'application', steps: [], name: name(text), args: [], span: nowhere };
}

export function infix(operator: string, left: Expression, right: Expression): Expression {
  return { kind: 'infix', operator, operatorSpan: nowhere, left, right, span: nowhere };
}

export function negation(operand: Expression): Expression {
  return { kind: 'prefix', operator: '~', operatorSpan: nowhere, operand, span: nowhere };
}

export function truth(value: boolean): Expression {
  return { kind: 'boolean', value, span: nowhere };
}

/** The PlusCal variable, or the part of one, that holds an MPCal variable. */
export interface Location {
  readonly variable: string;
  readonly path: readonly PathStep[];
}

/** The expression that reads a location. */
export function valueAt({ variable: whole, path }: Location): Expression {
  return path.reduce<Expression>(
    (base, step) =>
      step.kind === 'fieldStep'
        ? { kind: 'fieldAccess', record: base, field: step.name, span: nowhere }
        : { kind: 'functionApplication', function: base, args: step.args, span: nowhere },
    variable(whole),
  );
}

export function indexStep(...args: readonly Expression[]): PathStep {
  return { kind: 'indexStep', args, span: nowhere };
}

export function fieldStep(field: string): PathStep {
  return { kind: 'fieldStep', name: name(field), span: nowhere };
}

export function numeral(value: number): Expression {
  return { kind: 'number', value: BigInt(value), span: nowhere };
}

export function setOf(...elements: readonly Expression[]): Expression {
  return { kind: 'setEnumeration', elements, span: nowhere };
}

/** `IF condition THEN then ELSE otherwise`, simplified if the branches are TRUE and FALSE. */
export function conditional(condition: Expression, then: Expression, otherwise: Expression): Expression {
  if (then.kind === 'boolean' && otherwise.kind === 'boolean' && then.value !== otherwise.value)
    return then.value ? condition : negation(condition);
  return { kind: 'ifExpression', condition, then, else: otherwise, span: nowhere };
}

/** The union of `sets` over `x \in domain`. If `sets` is `{e}`, this is `{e : x \in domain}`. */
export function mappedSet(sets: Expression, bound: string, domain: Expression): Expression {
  const only = sets.kind === 'setEnumeration' && sets.elements.length === 1 ? sets.elements[0] : undefined;
  const map: Expression = {
    kind: 'setMap',
    body: only ?? sets,
    bounds: [boundIn(bound, domain)],
    span: nowhere,
  };
  return only === undefined
    ? { kind: 'prefix', operator: 'UNION', operatorSpan: nowhere, operand: map, span: nowhere }
    : map;
}

export function boundIn(bound: string, set: Expression): Bound {
  return { kind: 'bound', patterns: [name(bound)], set, span: nowhere };
}

/** `[x \in domain |-> body]` */
export function functionOn(bound: string, domain: Expression, body: Expression): Expression {
  return { kind: 'functionConstructor', bounds: [boundIn(bound, domain)], body, span: nowhere };
}

/** `operator(arguments)` */
export function applied(operator: string, ...args: readonly Expression[]): Expression {
  return { ...variable(operator), args };
}

export function record(fields: readonly (readonly [field: string, value: Expression])[]): Expression {
  return {
    kind: 'record',
    fields: fields.map(([field, value]) => ({
      kind: 'recordField',
      name: name(field),
      value,
      span: nowhere,
    })),
    span: nowhere,
  };
}

export function tuple(...elements: readonly Expression[]): Expression {
  return { kind: 'tuple', elements, span: nowhere };
}

/** `LET x == e IN body` */
export function letIn(defined: string, value: Expression, body: Expression): Expression {
  const definition = plainDefinition(name(defined), value, nowhere);
  return body.kind === 'let'
    ? { ...body, definitions: [definition, ...body.definitions] }
    : { kind: 'let', definitions: [definition], body, span: nowhere };
}

/** A variable's value after a list of updates. An update with an empty path replaces the whole value. */
export function updated(
  old: Expression,
  updates: readonly { readonly path: readonly PathStep[]; readonly value: Expression }[],
): Expression {
  const whole = updates.findLast(({ path }) => path.length === 0);
  if (whole !== undefined) return whole.value;
  return {
    kind: 'except',
    base: old,
    updates: updates.map(({ path, value }) => ({ kind: 'exceptUpdate', path, value, span: nowhere })),
    span: nowhere,
  };
}

export function assignment(
  variableName: string,
  path: readonly PathStep[],
  value: Expression,
): SingleAssignment {
  const target = { kind: 'assignmentTarget', name: name(variableName), path, span: nowhere } as const;
  return { kind: 'singleAssignment', target, value, span: nowhere };
}

export function assign(...assignments: readonly SingleAssignment[]): AssignStatement {
  return { kind: 'assign', assignments, label: undefined, span: nowhere };
}

export function binding(bound: string, relation: '=' | '\\in', value: Expression): WithBinding {
  return { kind: 'withBinding', name: name(bound), relation, value, span: nowhere };
}

export function withStatement(bindings: readonly WithBinding[], body: readonly Statement[]): WithStatement {
  return { kind: 'with', bindings, body, label: undefined, span: nowhere };
}

export function skip(): Statement {
  return { kind: 'skip', label: undefined, span: nowhere };
}

/** PlusCal has no empty statement lists. */
export function orSkip(statements: readonly Statement[]): readonly Statement[] {
  return statements.length === 0 ? [skip()] : statements;
}

export function goto(target: string): Statement {
  return { kind: 'goto', target: name(target), label: undefined, span: nowhere };
}

export function ifStatement(
  condition: Expression,
  then: readonly Statement[],
  otherwise: readonly Statement[],
): Statement {
  return {
    kind: 'if',
    condition,
    then: orSkip(then),
    else: otherwise.length === 0 ? undefined : otherwise,
    label: undefined,
    span: nowhere,
  };
}

/** The text of an expression that is a bare name. */
export function nameOf(expression: Expression): string | undefined {
  return expression.kind === 'application' && expression.steps.length === 0 && expression.args.length === 0
    ? expression.name.text
    : undefined;
}

/** True for a name or a literal, which costs nothing to repeat. */
export function isAtom(expression: Expression): boolean {
  return nameOf(expression) !== undefined || ['number', 'string', 'boolean'].includes(expression.kind);
}

/** The number of nodes in a tree. */
export function sizeOf(tree: unknown): number {
  return nodesIn(tree).filter(({ kind }) => kind !== 'name').length;
}

/** True if a tree mentions one of the names, other than as the target of an assignment. */
export function mentionsAny(tree: unknown, wanted: Iterable<string>): boolean {
  const names = new Set(nodesIn(tree).map((node) => nameOf(node as Expression)));
  for (const one of wanted) if (names.has(one)) return true;
  return false;
}

/** Copies a tree, substituting expressions for names. Bound names are unique, so nothing is captured. */
export function substitute<T>(tree: T, values: ReadonlyMap<string, Expression>): T {
  if (values.size === 0) return tree;
  return copyTree(tree, (node) => {
    const text = nameOf(node as Expression);
    return text === undefined ? undefined : values.get(text);
  });
}

export { copyTree, nowhere };
