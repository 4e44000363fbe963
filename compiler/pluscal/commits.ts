/**
 * Ends each step that changes a mapped variable with the operator `M_Commit` of its mapping macro, if there is one.
 *
 * The checker applies that operator when a step ends, but PlusCal has no such hook. So an assignment is inserted on
 * every path out of the step: before a label, a goto, a call or a return, and at the end of the body.
 */
import { innerStatements, leavesStep, mapInnerStatements, nodesIn } from '../syntax/index.ts';
import type { Expression, Statement, WithBinding } from '../syntax/index.ts';
import type { OperatorDefinitionSymbol } from '../resolve/index.ts';
import type { AssemblyContext } from './assembly-context.ts';
import { referenceIn } from './frames.ts';
import type { Frame } from './frames.ts';
import { isFixed } from './names.ts';
import {
  assign,
  assignment,
  binding,
  functionOn,
  nowhere,
  valueAt,
  variable,
  withStatement,
} from './trees.ts';

/** Builds the assignment that commits a variable. */
interface Commit {
  readonly variable: string;
  readonly statement: () => Statement;
}

/** `statements` are translated, but may still assign a variable several times. */
export function withCommits(
  statements: readonly Statement[],
  frame: Frame,
  context: AssemblyContext,
): readonly Statement[] {
  const commits = new Map<string, Commit>();
  for (const symbol of frame.references.keys()) {
    const reference = referenceIn(frame, symbol);
    const operator =
      reference?.mapping && context.spec.bindings.macroOperators.get(reference.mapping.name)?.commit;
    if (reference === undefined || operator === undefined) continue;
    const { variable: name, path, arity } = reference;
    commits.set(`${name} ${operator.name}`, {
      variable: name,
      statement: () =>
        assign(assignment(name, path, committed(valueAt(reference), arity, operator, context))),
    });
  }
  return commits.size === 0 ? statements : withCommitsAtEnds(statements, [], [...commits.values()], context);
}

/** Applies the operator's body to each element. An element that the step has not touched is committed already. */
function committed(
  value: Expression,
  arity: number,
  operator: OperatorDefinitionSymbol,
  context: AssemblyContext,
): Expression {
  if (arity > 0) {
    const index = context.fresh.like('index');
    const domain: Expression = {
      kind: 'prefix',
      operator: 'DOMAIN',
      operatorSpan: nowhere,
      operand: value,
      span: nowhere,
    };
    const element: Expression = {
      kind: 'functionApplication',
      function: value,
      args: [variable(index)],
      span: nowhere,
    };
    return functionOn(index, domain, committed(element, arity - 1, operator, context));
  }
  const { body } = operator.definition;
  const uses = nodesIn(body).filter(
    (node) => context.spec.bindings.references.get(node) === operator.params[0],
  );
  return context.outside().rewrite(body, new Map(uses.map((node) => [node, value])));
}

/** Rewrites a list after which the step ends. `before` are the commits that the step needs so far. */
function withCommitsAtEnds(
  statements: readonly Statement[],
  before: readonly Commit[],
  all: readonly Commit[],
  context: AssemblyContext,
): readonly Statement[] {
  const result: Statement[] = [];
  let due = before;
  const flush = (): readonly Statement[] => {
    const flushed = due.map(({ statement }) => statement());
    due = [];
    return flushed;
  };
  for (const [position, statement] of statements.entries()) {
    if (statement.label !== undefined || statement.kind === 'goto' || statement.kind === 'return')
      result.push(...flush());
    if (statement.kind === 'call' && due.length > 0) {
      // The arguments read the variables as they are before the commit.
      const held: WithBinding[] = [];
      const args = statement.args.map((argument) => {
        if (argument.kind !== 'valueArgument' || isFixed(argument.value)) return argument;
        const name = context.fresh.like('argument');
        held.push(binding(name, '=', argument.value));
        return { ...argument, value: variable(name) };
      });
      const end = position + (statements[position + 1]?.label === undefined ? 2 : 1);
      const call = [...flush(), { ...statement, args }, ...statements.slice(position + 1, end)];
      const rest = withCommitsAtEnds(statements.slice(end), [], all, context);
      return [...result, ...(held.length === 0 ? call : [withStatement(held, call)]), ...rest];
    }
    const next = statements[position + 1];
    const isLast = next === undefined || next.label !== undefined;
    const isCompound = ['if', 'either', 'with', 'while'].includes(statement.kind);
    if (
      isCompound &&
      (isLast || statement.kind === 'while' || leavesStep({ ...statement, label: undefined }))
    ) {
      const whole = statement.kind === 'if' ? { ...statement, else: statement.else ?? [] } : statement;
      result.push(mapInnerStatements(whole, (list) => withCommitsAtEnds(list, due, all, context)));
      due = [];
    } else {
      result.push(statement);
      due = all.filter((commit) => due.includes(commit) || assigns(statement, commit.variable));
    }
  }
  return [...result, ...flush()];
}

function assigns(statement: Statement, name: string): boolean {
  return statement.kind === 'assign'
    ? statement.assignments.some(({ target }) => target.name.text === name)
    : innerStatements(statement).some((inner) => assigns(inner, name));
}
