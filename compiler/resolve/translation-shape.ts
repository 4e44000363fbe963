/**
 * pcal.trans simplifies the translation of algorithms that never end. For this one it defines neither `pc` nor
 * `Termination`, nor an action `a`:
 *
 *     process (P \in S) { a: while (TRUE) { x := 1 - x } }
 *
 * A spec may then use those names for something else, so we must predict when they are omitted. Like those of
 * pcal.trans, the tests here look only at syntax.
 */
import { anyStatement, listsIn, optionValue } from '../syntax/index.ts';
import type { Algorithm, Statement } from '../syntax/index.ts';
import { isPartOfCall } from './added-labels.ts';
import { labelsIn } from './labels.ts';

/**
 * True if pcal.trans considers the algorithm endless: some process is nothing but a `while (TRUE)`, and there is no
 * `goto Done`. It then defines neither `Termination` nor `Terminating`.
 */
export function neverEnds(algorithm: Algorithm): boolean {
  return !isOldVersion(algorithm) && hasProcessThatLoops(algorithm, isEndlessLoop);
}

/** Like `neverEnds`, but other statements may precede the loop. */
export function endsInLoop(algorithm: Algorithm): boolean {
  const isLast = (statements: readonly Statement[]): boolean => {
    const last = statements.at(-1);
    return last?.kind === 'block' ? isLast(last.body) : isEndlessLoop(statements.slice(-1));
  };
  return hasProcessThatLoops(algorithm, isLast);
}

/** True if some process's body satisfies `isLoop`, and there is no `goto Done` anywhere. */
function hasProcessThatLoops(algorithm: Algorithm, isLoop: (body: readonly Statement[]) => boolean): boolean {
  const bodies = bodiesOf(algorithm);
  const others = [...algorithm.procedures, ...algorithm.macros].map(({ body }) => body);
  return bodies.some(isLoop) && ![...bodies, ...others].some(goesToDone);
}

/**
 * True if the translation defines an action for each label. It omits labels and `pc` when every process is one endless
 * loop with a single label, and nothing jumps.
 */
export function hasActions(algorithm: Algorithm): boolean {
  const bodies = bodiesOf(algorithm);
  const needsCounter = (statement: Statement): boolean =>
    statement.kind === 'goto' || (statement.label?.fairness ?? 'none') !== 'none';
  return (
    isOldVersion(algorithm) ||
    algorithm.procedures.length > 0 ||
    bodies.some((body) => !isEndlessLoop(body) || labelsIn(body).length !== 1) ||
    [...bodies, ...algorithm.macros.map(({ body }) => body)]
      .flat()
      .some((one) => anyStatement(one, needsCounter))
  );
}

/** Before version 1.5, pcal.trans omitted nothing. */
function isOldVersion(algorithm: Algorithm): boolean {
  return Number(optionValue(algorithm, 'version')) < 1.5;
}

/** The bodies that run as processes. */
function bodiesOf({ archetypes, instances, processes, body }: Algorithm): readonly (readonly Statement[])[] {
  const instantiated = new Set(instances.map(({ archetype }) => archetype.text));
  return [
    ...archetypes.filter(({ name }) => instantiated.has(name.text)).map((archetype) => archetype.body),
    ...processes.map((process) => process.body),
    ...(body === undefined ? [] : [body]),
  ];
}

function isEndlessLoop([first, ...others]: readonly Statement[]): boolean {
  if (others.length > 0) return false;
  if (first?.kind === 'block') return isEndlessLoop(first.body);
  return first?.kind === 'while' && first.condition.kind === 'boolean' && first.condition.value;
}

/** True if the statements contain `goto Done`. Like pcal.trans, this overlooks the one in `call P(); goto Done`. */
function goesToDone(statements: readonly Statement[]): boolean {
  return statements.some((statement, index) =>
    statement.kind === 'goto'
      ? statement.target.text === 'Done' && !isPartOfCall(statement, statements[index - 1])
      : listsIn(statement).some(goesToDone),
  );
}
