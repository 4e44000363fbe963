/**
 * Finds where a body reads, writes and passes on its `ref` parameters, for the rules about references.
 *
 * In the syntax tree, `net[i].f` is a field of an application of a name. A rule needs it as one access to `net` with
 * its indices, to compare their number with the parameter's arity.
 */
import type { ArchetypeParameterSymbol } from '../resolve/index.ts';
import { accessChain, walk } from '../syntax/index.ts';
import type { Application, AssignmentTarget, CallStatement, Expression } from '../syntax/index.ts';
import { allStatements } from './analysis.ts';
import type { Analysis, Body } from './analysis.ts';

/**
 * An occurrence of a `ref` parameter with the indices that follow it. `p[i][j, k].f` has three indices, the last
 * without expressions.
 */
export interface Access {
  readonly param: ArchetypeParameterSymbol;
  readonly name: Application;
  /** The whole access, indices included. */
  readonly expression: Expression;
  readonly indices: readonly (readonly Expression[])[];
}

/** The accesses to `ref` parameters in a tree, including those nested in indices. */
export function accessesIn(tree: unknown, symbolOf: Analysis['symbolOf']): readonly Access[] {
  const accesses: Access[] = [];
  const visit = (node: unknown): void => {
    walk(node, (child) => {
      const access = accessOf(child as Expression, symbolOf);
      if (access === undefined) return undefined;
      accesses.push(access);
      for (const group of access.indices) visit(group);
      return 'skip';
    });
  };
  visit(tree);
  return accesses;
}

const accessesOfBodies = new WeakMap<Body, readonly Access[]>();

/** The accesses in a body's initial values and statements. Several rules need them. */
export function accessesOf(body: Body, symbolOf: Analysis['symbolOf']): readonly Access[] {
  let accesses = accessesOfBodies.get(body);
  if (accesses === undefined) {
    accesses = accessesIn([body.variables, body.statements], symbolOf);
    accessesOfBodies.set(body, accesses);
  }
  return accesses;
}

function accessOf(expression: Expression, symbolOf: Analysis['symbolOf']): Access | undefined {
  const { kind } = expression;
  if (kind !== 'application' && kind !== 'functionApplication' && kind !== 'fieldAccess') return undefined;
  const { base, steps } = accessChain(expression);
  if (base.kind !== 'application') return undefined;
  const symbol = symbolOf(base);
  if (symbol?.kind !== 'archetypeParameter' || !symbol.ref) return undefined;
  const indices = steps.map((step) => (step.kind === 'fieldAccess' ? [] : step.args));
  return { param: symbol, name: base, expression, indices };
}

/** A body's assignments to `ref` parameters. */
export function refTargetsOf(
  body: Body,
  symbolOf: Analysis['symbolOf'],
): readonly { readonly param: ArchetypeParameterSymbol; readonly target: AssignmentTarget }[] {
  return allStatements(body.statements).flatMap(({ statement }) =>
    statement.kind !== 'assign'
      ? []
      : statement.assignments.flatMap(({ target }) => {
          const symbol = symbolOf(target);
          return symbol?.kind === 'archetypeParameter' && symbol.ref ? [{ param: symbol, target }] : [];
        }),
  );
}

/** The procedure calls of a body. */
export function callsIn(body: Body): readonly CallStatement[] {
  return allStatements(body.statements).flatMap(({ statement }) =>
    statement.kind === 'call' ? [statement] : [],
  );
}

/** `x` of arity 2 is written `x[_][_]`. */
export function withPlaceholders(name: string, arity: number): string {
  return name + '[_]'.repeat(arity);
}
