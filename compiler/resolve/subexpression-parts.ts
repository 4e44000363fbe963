/**
 * A subexpression name such as `Op!2` selects by position. This file says what the positions mean for each kind of node
 * (TLA+2, section 6.2):
 *
 *     IF p THEN a ELSE b       !1 is p, !2 is a, and !3 is b
 *     \A x \in S : P           !1 is S, and !(e) is P with e for x
 *
 * Parentheses and labels do not count. subexpressions.ts follows whole paths.
 */
import type { Span } from '../source/index.ts';
import type { Application, Argument, CaseArm, Except, Expression, Name } from '../syntax/index.ts';
import { boundNames, patternNames } from './binders.ts';
import { copyTree } from './copy.ts';
import { applyArgument, useOfName } from './instance-copies.ts';
import { withOldValue } from './old-values.ts';

/** `OTHER -> e`: an arm without a condition. */
interface OtherArm {
  readonly kind: 'otherArm';
  readonly span: Span;
  readonly value: Expression;
}

/** The node that a selector picks. */
export type Part = Argument | CaseArm | OtherArm;

/** Strips parentheses and labels from a part. */
export function unwrapped(part: Part): Part {
  let inner = part;
  while (inner.kind === 'parenthesized' || inner.kind === 'labelled')
    inner = inner.kind === 'labelled' ? inner.body : inner.inner;
  return inner;
}

/** The body that `!(a, b)` selects, and the names that it binds. */
export function boundPart(
  part: Part,
): { readonly names: readonly Name[]; readonly body: Expression } | undefined {
  switch (part.kind) {
    case 'quantifier':
      return { names: [...boundNames(part.bounds), ...part.names], body: part.body };
    case 'setMap':
    case 'functionConstructor':
      return { names: boundNames(part.bounds), body: part.body };
    case 'setFilter':
    case 'choose':
      return { names: patternNames(part.pattern), body: part.predicate };
    case 'lambda':
      return { names: part.params, body: part.body };
    default:
      return undefined;
  }
}

export function partCount(part: Part): number {
  return partsOf(part).length;
}

/** The part that `!position` selects, counting from 1. Undefined for the missing condition of OTHER. */
export function positionedPart(part: Part, position: number): Part | undefined {
  return partsOf(part)[position - 1]?.();
}

/**
 * The numbered parts of a node (TLA+2, section 6.2), built lazily: operands, arguments, items, elements, the sets of
 * bounds, field values, and the new values of an EXCEPT.
 */
function partsOf(part: Part): readonly (() => Part | undefined)[] {
  const all = (...parts: readonly (Part | undefined)[]): readonly (() => Part | undefined)[] =>
    parts.map((each) => () => each);
  switch (part.kind) {
    case 'application':
      return all(...part.steps.flatMap((step) => step.args), ...part.args);
    case 'infix':
      return all(part.left, part.right);
    case 'prefix':
    case 'postfix':
      return all(part.operand);
    case 'junction':
      return all(...part.items);
    case 'product':
      return all(...part.factors);
    case 'tuple':
    case 'setEnumeration':
      return all(...part.elements);
    case 'setFilter':
      return all(part.set);
    case 'setMap':
    case 'functionConstructor':
    case 'quantifier':
      return all(...part.bounds.map((bound) => bound.set));
    case 'choose':
      return part.set === undefined ? [] : all(part.set);
    case 'functionApplication':
      return all(part.function, grouped(part.args, part.span));
    case 'functionSet':
      return all(part.domain, part.range);
    case 'record':
    case 'recordSet':
      return all(...part.fields.map((field) => field.value));
    case 'except':
      return [() => part.base, ...part.updates.map((_, index) => () => newValue(part, index))];
    case 'fieldAccess':
      return all(part.record, { kind: 'string', value: part.field.text, span: part.field.span });
    case 'ifExpression':
      return all(part.condition, part.then, part.else);
    case 'case': {
      const { other } = part;
      const last: readonly Part[] =
        other === undefined ? [] : [{ kind: 'otherArm', value: other, span: other.span }];
      return all(...part.arms, ...last);
    }
    case 'caseArm':
      return all(part.condition, part.value);
    case 'otherArm':
      return all(undefined, part.value);
    case 'let':
      return all(part.body);
    case 'action':
      return all(part.action, part.subscript);
    case 'fairness':
      return all(part.subscript, part.action);
    default:
      return [];
  }
}

function grouped(args: readonly Expression[], span: Span): Expression | undefined {
  return args.length === 1 ? args[0] : { kind: 'tuple', elements: args, span };
}

/** The new value of an EXCEPT clause, with `@` replaced by the old value. */
function newValue(except: Except, index: number): Expression | undefined {
  const update = except.updates[index];
  if (update === undefined) return undefined;
  const base: Expression = index === 0 ? except.base : { ...except, updates: except.updates.slice(0, index) };
  const old = update.path.reduce<Expression>(
    (value, step) =>
      step.kind === 'fieldStep'
        ? { kind: 'fieldAccess', record: value, field: step.name, span: step.span }
        : { kind: 'functionApplication', function: value, args: step.args, span: step.span },
    base,
  );
  return withOldValue(update.value, () => copyTree(old));
}

/** The parameters and body of an operator argument. Undefined for a value. */
export function operatorPart(
  part: Part,
  arityOf: (application: Application) => number,
): { readonly names: readonly Name[]; readonly body: Expression } | undefined {
  const operator = unwrapped(part);
  if (operator.kind === 'lambda') return { names: operator.params, body: operator.body };
  if (operator.kind !== 'operatorSymbol' && operator.kind !== 'application') return undefined;
  if (operator.kind === 'application' && operator.args.length > 0) return undefined;
  const arity = operator.kind === 'operatorSymbol' ? 2 : arityOf(operator);
  if (arity === 0) return undefined;
  const { span } = operator;
  const names = Array.from({ length: arity }, (_, index): Name => ({
    kind: 'name',
    text: `argument${index + 1}!`,
    span,
  }));
  return { names, body: applyArgument(operator, names.map(useOfName), span) };
}

/** Describes a part in a message. */
export function describePart(part: Part): string {
  return names[part.kind] ?? 'this part';
}

const names: Readonly<Partial<Record<Part['kind'], string>>> = {
  number: 'a number',
  string: 'a string',
  application: 'this operator application',
  infix: 'an infix operation',
  prefix: 'a prefix operation',
  postfix: 'a postfix operation',
  junction: 'this list',
  product: 'this product',
  tuple: 'this tuple',
  setEnumeration: 'this set',
  setFilter: 'this set',
  setMap: 'this set',
  functionApplication: 'a function application',
  functionConstructor: 'this function',
  functionSet: 'this set of functions',
  record: 'this record',
  recordSet: 'this set of records',
  except: 'this EXCEPT',
  fieldAccess: 'a field access',
  quantifier: 'this quantified formula',
  choose: 'this CHOOSE',
  ifExpression: 'an IF expression',
  case: 'this CASE expression',
  caseArm: 'an arm of CASE',
  otherArm: 'an arm of CASE',
  let: 'a LET expression',
  lambda: 'a LAMBDA',
};
