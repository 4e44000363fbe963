/** The actions that pcal.trans defines, such as `Next` and `P(self)`, within other actions and formulas. */
import type { Core, ModelVariable } from '../../../compiler/internals.ts';
import { TERMINATED } from '../machine/step-oracle.ts';
import { stepNameOf } from '../plan/translation.ts';
import type { StepSet } from '../rows/index.ts';
import { SuccessorList } from '../rows/index.ts';
import { unpack } from '../words/packing.ts';
import type { Word } from '../words/word.ts';
import { ABSENT } from '../words/word.ts';
import { areEqual } from './equality.ts';
import { bail, bool, int, word, wordOf } from './operands.ts';
import type { Determined, Scalar, Scope } from './scope.ts';
import { read } from './variables.ts';

/** Keys of `Determined`: the row to which a step of the algorithm leads, and its number and branches. */
const ROW = {};
const STEP = {};
const BRANCHES = {};

/** Loops over the successors under a named action. `body` gets the names of the row, its step and its branches. */
function forSuccessors(
  core: Core,
  scope: Scope,
  body: (row: string, step: string, branches: string) => void,
): void {
  const { code, state } = scope;
  const { algorithm, rows } = scope.subject;
  if (algorithm === undefined || typeof state !== 'string') return void bail(scope);
  const sets = new Map<Word, StepSet>();
  const setOf = (self: Word): StepSet => {
    if (!sets.has(self)) {
      const value = self === ABSENT ? undefined : unpack(rows.heap, rows.heap.pin(self));
      sets.set(self, algorithm.stepsNamed(stepNameOf(core) as string, value));
    }
    return sets.get(self) as StepSet;
  };
  const [self] = core.kind === 'apply' ? (core.args as readonly Core[]) : [];
  const set = `${code.external(setOf)}(${self === undefined ? ABSENT : wordOf(self, scope)})`;
  const list = code.external(new SuccessorList());
  const index = code.name();
  code.add(`${stepsIn(scope)}.list(${state}, ${set}, ${list});`);
  code.block(
    `for (let ${index} = 0; ${index} < ${list}.count; ${index}++)`,
    () =>
      body(code.declare(`${list}.rows[${index}]`), `${list}.steps[${index}]`, `${list}.branches[${index}]`),
    [...code.varying, index],
  );
}

function stepsIn({ code, subject }: Scope): string {
  return code.external(subject.algorithm?.steps());
}

function variablesOfAlgorithm({ subject }: Scope): readonly ModelVariable[] {
  return subject.layout.variables.filter(({ isBeside }) => !isBeside);
}

/** The condition that these variables have the same values in the row as in `scope.next`. */
function agreement(variables: readonly ModelVariable[], row: string, scope: Scope): string {
  const tests = variables.map((variable) =>
    areEqual(read(variable, row, scope), read(variable, scope.next, scope), scope, true),
  );
  return ['true', ...tests].join(' && ');
}

/** Determines the algorithm's variables by each step of a named action. */
export function takeSteps(core: Core, scope: Scope, rest: (next: Determined) => void): void {
  const known = scope.next as Determined;
  const variables = variablesOfAlgorithm(scope);
  forSuccessors(core, scope, (row, step, branches) => {
    const next = new Map(known).set(ROW, word(row)).set(STEP, int(step)).set(BRANCHES, int(branches));
    for (const variable of variables) next.set(variable, read(variable, row, scope));
    const fits = agreement(
      variables.filter((variable) => known.has(variable)),
      row,
      scope,
    );
    scope.code.block(`if (${fits})`, () => rest(next));
  });
}

/** Tests a given step. */
export function isStep(core: Core, scope: Scope): Scalar {
  const { code, next } = scope;
  const result = code.declare('false');
  forSuccessors(core, scope, (row) => {
    const fits =
      typeof next === 'string'
        ? `${stepsIn(scope)}.agree(${row}, ${next})`
        : agreement(variablesOfAlgorithm(scope), row, scope);
    code.add(`if (${fits}) ${result} = true;`);
  });
  return bool(result);
}

/**
 * Gives a successor that `hasStep`, once the variables outside the algorithm have been put. After the algorithm has
 * terminated, only a change of those counts. It is attributed to the action's `own` step.
 */
export function giveStep(next: Determined, own: number, scope: Scope): void {
  const { code } = scope;
  const [row, step, branches] = [ROW, STEP, BRANCHES].map((key) => (next.get(key) as Scalar).text);
  code.add(`${stepsIn(scope)}.put(row, ${row}, out);`);
  code.add(`out.step = ${step} === ${TERMINATED} ? ${own} : ${step};`);
  code.block(`if (${step} !== ${TERMINATED} || out.hasChanges)`, () => code.give(branches));
  code.add(`out.step = ${own};`);
}

export function hasStep(next: Determined): boolean {
  return next.has(STEP);
}
