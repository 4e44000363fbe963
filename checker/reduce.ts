/** Searches the reduced form of a model, and reports the result in terms of the full one. */
import type { Exploration, ExploreOptions } from './explore.ts';
import { explore } from './explore.ts';
import type { Model, Move, Reduction, State } from './model/index.ts';
import { reductionOf, unlessStepFails } from './model/index.ts';
import { note, notesOfKind } from './report/notes.ts';
import { findingOf } from './report/report.ts';
import type { Checkpoint, Verdict } from './search/index.ts';
import { NondeterministicModel, pathTo, safetyChecksOf } from './search/index.ts';

export async function exploreReduced(model: Model, options: ExploreOptions): Promise<Exploration> {
  const reduction = obstacleOf(model, options) ?? reductionOf(model);
  if (typeof reduction === 'string') {
    const whole = await explore(model, options);
    return {
      ...whole,
      isReduced: false,
      notes: [note('search', `Not reduced: ${reduction}`), ...whole.notes],
    };
  }
  const found = await exploreUntilSound(reduction, options);
  const verdict = realVerdict(model, reduction, found.outcome.verdict);
  return {
    ...found,
    isReduced: gainsOf(reduction).length > 0,
    finding: findingOf(model, verdict),
    outcome: { ...found.outcome, verdict },
    notes: [...notesOfKind('search', notesOf(reduction, verdict)), ...found.notes],
  };
}

function obstacleOf(model: Model, { keepGraph }: ExploreOptions): string | undefined {
  const [temporal] = safetyChecksOf(model).temporal;
  if (temporal !== undefined) return `the temporal property ${temporal.name} needs every behaviour`;
  return keepGraph ? 'the graph needs every state' : undefined;
}

/** Searches again whenever a shortcut turns out to be wrong. Each search knows more accesses than the one before. */
async function exploreUntilSound(reduction: Reduction, options: ExploreOptions): Promise<Exploration> {
  const { ledger } = reduction;
  const isAborted = (): boolean => options.signal?.aborted === true;
  const save = options.checkpoint?.save;
  let checkpoint: Checkpoint | undefined = options.checkpoint && {
    ...options.checkpoint,
    save: save && (async (...args) => (ledger.isContradicted && !isAborted() ? undefined : save(...args))),
  };
  for (;;) {
    try {
      // Most contradictions come early, so other threads start late.
      const found = await explore(reduction.model, { ...options, checkpoint, pool: undefined });
      const { verdict } = found.outcome;
      const isStopped = isAborted() && verdict.kind === 'incomplete' && verdict.reason === 'stopped';
      if (isStopped || !ledger.isContradicted) return found;
    } catch (error) {
      // A counterexample cannot be rebuilt without the shortcuts that led to it.
      if (!(error instanceof NondeterministicModel && ledger.isContradicted)) throw error;
    }
    reduction.restart();
    checkpoint &&= { ...checkpoint, resumed: undefined };
  }
}

/** Takes the steps of a counterexample again, one by one, and with the real values of dead variables. */
function realVerdict(model: Model, reduction: Reduction, verdict: Verdict): Verdict {
  if (!('path' in verdict) || verdict.path.states.length === 0) return verdict;
  // No formula can see the last shortcuts, and a constraint may exclude them.
  const isOfFormula = 'name' in verdict || ('evaluating' in verdict && verdict.evaluating !== undefined);
  const [first, ...moves] = reduction.movesOf(verdict.path.states, verdict.path.steps, !isOfFormula);
  const states = [...pathTo(model, [(first as Move).ordinal]).states];
  for (const move of moves) states.push(successorBy(model, states.at(-1) as State, move));
  return { ...verdict, path: { states, steps: moves.map(({ step }) => step) } };
}

function successorBy(model: Model, state: State, { step, ordinal }: Move): State {
  const successors: State[] = [];
  unlessStepFails(undefined, () => model.successorsOf(state, step, (next) => successors.push(next.slice())));
  const next = successors[ordinal];
  if (next === undefined) throw new NondeterministicModel(`step ${step} has no successor ${ordinal}`);
  return next;
}

function gainsOf({ plan, ledger }: Reduction): readonly string[] {
  const reset = [...plan.dead.values()].flatMap((byLabel) => [...byLabel.values()].flat());
  const hidden = reset.filter((variable) => !ledger.showsAll || !plan.checked.has(variable));
  const names = [...new Set(hidden.map(({ name }) => name))];
  return [
    ...(names.length === 0 ? [] : [`reset ${names.join(', ')} where dead`]),
    ...(ledger.hasClaims ? ['merged independent steps'] : []),
  ];
}

function notesOf(reduction: Reduction, verdict: Verdict): readonly string[] {
  const { plan, ledger } = reduction;
  const gains = gainsOf(reduction);
  const againstMerging =
    plan.againstMerging ??
    (ledger.forbidsAll
      ? 'an action constraint forbids steps that change nothing that it reads'
      : 'each one uses what other processes use, or changes what a formula reads');
  return [
    ...(gains.length === 0
      ? []
      : [`The counts differ from TLC's, because the search ${gains.join(' and ')}`]),
    ...(plan.kept.length === 0 ? [] : [`Some dead variables were not reset: ${plan.kept.join('; ')}`]),
    ...(ledger.showsAll && !('path' in verdict)
      ? ['An invariant fails in a state that needs no check, so nothing that invariants read was reduced']
      : []),
    ...(ledger.hasClaims ? [] : [`No steps were merged: ${againstMerging}`]),
    ...(ledger.hasClaims && 'path' in verdict
      ? ['The search merged steps, so a shorter trace may exist']
      : []),
  ];
}
