/**
 * Turns an `if` that only computes values into one assignment, for single-assignment.ts:
 *
 *     if (b = 1) { a := 1; };    =>    a := IF b = 1 THEN 1 ELSE a;
 *
 * Otherwise the rest of the step would be copied into both branches, and would double with each further `if`.
 */
import { innerStatements } from '../syntax/index.ts';
import type { Expression, IfStatement, Statement } from '../syntax/index.ts';
import { isFixed } from './names.ts';
import type { FreshNames } from './names.ts';
import {
  assign,
  assignment,
  binding,
  conditional,
  copyTree,
  letIn,
  mentionsAny,
  sizeOf,
  substitute,
  updated,
  variable,
  withStatement,
} from './trees.ts';

/** Longer values are not substituted into other expressions. */
const longest = 400;

/** The values that some statements give the wanted variables, and their remaining effects. */
interface Effect {
  readonly values: ReadonlyMap<string, Expression>;
  readonly others: readonly Statement[];
}

/**
 * Rewrites an `if` to assign each given variable once, as `x := IF condition THEN a ELSE b`. The other effects of the
 * branches come first. Returns undefined if the values depend on choices, or on other variables that the branches
 * assign.
 */
export function summarise(
  statement: IfStatement,
  wanted: ReadonlySet<string>,
  fresh: FreshNames,
): readonly Statement[] | undefined {
  const effect = effectOf([statement], wanted, new Map());
  if (effect === undefined || effect.values.size === 0) return undefined;
  const written = assignedIn(effect.others);
  const { condition } = statement;
  // Bind a name to a repeated condition if it is long, or could change between uses.
  const times = effect.values.size + effect.others.length;
  const changes = mentionsAny(condition, written);
  if (!isFixed(condition) && (changes || (times > 1 && sizeOf(condition) > 8))) {
    const held = fresh.like('condition');
    const short = { ...statement, condition: variable(held) };
    const inner = summarise(short, wanted, fresh);
    return inner === undefined ? undefined : [withStatement([binding(held, '=', condition)], inner)];
  }
  if ([...effect.values.values()].some((value) => mentionsAny(value, written) || sizeOf(value) > longest))
    return undefined;
  const assignments = [...effect.values].map(([one, value]) => assignment(one, [], value));
  return [...effect.others, assign(...assignments)];
}

/** `known` holds the values assigned to the wanted variables so far. */
function effectOf(
  statements: readonly Statement[],
  wanted: ReadonlySet<string>,
  known: ReadonlyMap<string, Expression>,
): Effect | undefined {
  const values = new Map(known);
  const others: Statement[] = [];
  for (const statement of statements) {
    if (statement.label !== undefined) return undefined;
    switch (statement.kind) {
      case 'assign': {
        const inWanted = statement.assignments.filter(({ target }) => wanted.has(target.name.text));
        if (inWanted.length === 0) {
          others.push(substitute(statement, values));
          break;
        }
        const [only] = inWanted;
        if (only === undefined || statement.assignments.length > 1) return undefined;
        const { target, value } = substitute(only, values);
        const old = values.get(target.name.text) ?? variable(target.name.text);
        values.set(target.name.text, updated(old, [{ path: target.path, value }]));
        break;
      }
      case 'if': {
        const condition = substitute(statement.condition, values);
        const then = effectOf(statement.then, wanted, values);
        const otherwise = effectOf(statement.else ?? [], wanted, values);
        if (then === undefined || otherwise === undefined) return undefined;
        if (then.others.length > 0 || otherwise.others.length > 0) {
          others.push({
            ...statement,
            condition,
            then:
              then.others.length > 0
                ? then.others
                : [{ kind: 'skip', label: undefined, span: statement.span }],
            else: otherwise.others.length > 0 ? otherwise.others : undefined,
          });
        }
        for (const one of new Set([...then.values.keys(), ...otherwise.values.keys()])) {
          const before = values.get(one) ?? variable(one);
          const a = then.values.get(one) ?? before;
          const b = otherwise.values.get(one) ?? before;
          if (a !== b) values.set(one, conditional(copyTree(condition), a, b));
        }
        break;
      }
      case 'with': {
        const touched = assignedIn(statement.body).some((one) => wanted.has(one));
        const bindings = substitute(statement.bindings, values);
        const body = effectOf(statement.body, wanted, values);
        if (body === undefined) return undefined;
        if (touched && bindings.some(({ relation }) => relation === '\\in')) return undefined;
        if (body.others.length > 0 || bindings.some(({ relation }) => relation === '\\in'))
          others.push({
            ...statement,
            bindings,
            body: body.others.length > 0 ? body.others : statement.body,
          });
        for (const [one, value] of body.values) {
          if (values.get(one) === value) continue;
          values.set(
            one,
            bindings.reduceRight(
              (inner, { name, value: defined }) =>
                mentionsAny(inner, [name.text]) ? letIn(name.text, defined, inner) : inner,
              value,
            ),
          );
        }
        break;
      }
      case 'either':
        if (assignedIn([statement]).some((one) => wanted.has(one))) return undefined;
        others.push(substitute(statement, values));
        break;
      case 'await':
      case 'assert':
      case 'print':
        others.push(substitute(statement, values));
        break;
      case 'skip':
        break;
      default:
        return undefined;
    }
  }
  return { values, others };
}

/** The variables that statements assign. */
function assignedIn(statements: readonly Statement[]): readonly string[] {
  return statements.flatMap((statement) =>
    statement.kind === 'assign'
      ? statement.assignments.map(({ target }) => target.name.text)
      : assignedIn(innerStatements(statement)),
  );
}
