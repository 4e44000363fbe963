import { anyStatement } from '../syntax/index.ts';
import type { Algorithm, Expression, Statement } from '../syntax/index.ts';
import { labelsIn } from './labels.ts';

/**
 * True if the algorithm is endless: `some` or `every` body ends with `while (TRUE)`, and there is no `goto Done`. One such
 * body is enough for pcal.trans to define neither `Termination` nor `Terminating`.
 */
export function neverEnds(algorithm: Algorithm, bodiesThatLoop: 'some' | 'every' = 'every'): boolean {
  const { procedures } = algorithm;
  const bodies = bodiesOf(algorithm);
  return (
    bodies[bodiesThatLoop](endsInLoop) &&
    [...bodies, ...procedures.map((procedure) => procedure.body)].every((statements) =>
      statements.every((statement) => !anyStatement(statement, isGotoDone)),
    )
  );
}

/**
 * True if the translation defines an action for each label. It omits labels and `pc` when every process is one endless
 * loop with a single label.
 */
export function hasActions(algorithm: Algorithm): boolean {
  const isOneStep = bodiesOf(algorithm).every((body) => labelsIn(body).length === 1);
  return !isOneStep || algorithm.procedures.length > 0 || !neverEnds(algorithm);
}

function bodiesOf({ archetypes, instances, processes, body }: Algorithm): readonly (readonly Statement[])[] {
  const instantiated = new Set(instances.map(({ archetype }) => archetype.text));
  return [
    ...archetypes.filter(({ name }) => instantiated.has(name.text)).map((archetype) => archetype.body),
    ...processes.map((process) => process.body),
    ...(body === undefined ? [] : [body]),
  ];
}

function endsInLoop(statements: readonly Statement[]): boolean {
  const last = statements.at(-1);
  if (last?.kind === 'block') return endsInLoop(last.body);
  return last?.kind === 'while' && isTrue(last.condition);
}

function isTrue(condition: Expression): boolean {
  if (condition.kind === 'parenthesized') return isTrue(condition.inner);
  return condition.kind === 'boolean' && condition.value;
}

function isGotoDone(statement: Statement): boolean {
  return statement.kind === 'goto' && statement.target.text === 'Done';
}
