/**
 * Checks temporal properties during a search and after it.
 *
 * The search leaves a snapshot of its graph whenever it has doubled in size. The result is that of the first snapshot
 * with a violation, figures included. These checks share their evaluations with the check at the end. Their other work is
 * rationed by counts, so the search may run ahead of them.
 */
import { grouped } from '../compiler/internals.ts';
import { MergingJudge, RealSteps, checkProperties, newKnowledge } from './liveness/index.ts';
import type {
  CheckedModel,
  Counterexample,
  Doubt,
  Judgement,
  Knowledge,
  LivenessOptions,
  LivenessResult,
  Work,
} from './liveness/index.ts';
import { Phase, during } from './model/index.ts';
import type { Model, State, StateCollector, TemporalProperty } from './model/index.ts';
import { note, notesOfKind } from './report/notes.ts';
import type { Note } from './report/notes.ts';
import { findingOf, hasPassed, livenessFinding, livenessNotes } from './report/report.ts';
import type { Finding } from './report/report.ts';
import { starvationNotes } from './report/starvation.ts';
import { OutOfMemory, isAllocationFailure, supervised } from './search/index.ts';
import type {
  GraphMonitor,
  SearchOutcome,
  Snapshot,
  Spill,
  StateGraph,
  Supervision,
} from './search/index.ts';
import { stateAfter } from './search/state-graph.ts';
import { realBehaviour, realPrefix } from './trace/index.ts';
import type { Path } from './trace/index.ts';

/** A smaller search ends within moments, so it may as well report complete counts. */
const FIRST_SIZE = 30_000;

/**
 * An invariant that fails within this many times the first size is reported instead of an earlier violation of liveness.
 * Its counterexample is simpler, and often the cause. By default, that is a search of a few seconds.
 */
const SIZES_FOR_INVARIANTS = 32;

/**
 * A *turn* is the work of a check between two of its yields. Early checks get a ration of turns that the last check will
 * repeat: a few at the start, and one whenever the search has generated so many states. That takes a few percent of the time.
 * Smaller rations would spend their time on refilling the processor's caches.
 */
const TURNS_PER_RATION = 25;
const FIRST_RATIONS = 4;
const STATES_PER_RATION = 100_000;
/** The search waits once it is this many times as large as an unchecked snapshot. Those add up to a tenth of its graph. */
const MOST_LEAD = 20;

export interface TemporalOptions {
  readonly firstLivenessCheck?: number | undefined;
  readonly spill: Spill | undefined;
}

export interface Conclusion {
  readonly finding: Finding;
  /** That of the search, or of the snapshot that has the violation. */
  readonly outcome: SearchOutcome;
  readonly notes: readonly Note[];
  /** True if the temporal properties were tested on the whole graph, and on at least one behaviour. */
  readonly hasSeenCycles: boolean;
  /** If a VIEW or a SYMMETRY has left the properties undecided: the model whose search can decide them. */
  readonly secondSearch?: Model | undefined;
}

/** A check of one graph. The counterexamples of `result` refer to the edges of `graph`. */
interface Checked {
  readonly graph: StateGraph;
  readonly result: LivenessResult;
  /** Undefined if no state was merged, or if the graph is incomplete and has no violation. */
  readonly judgement: Judgement | undefined;
}

export class TemporalCheck implements GraphMonitor {
  nextSize: number;
  readonly #model: Model;
  readonly #checked: CheckedModel;
  readonly #supervision: Supervision;
  readonly #spill: Spill | undefined;
  readonly #firstSize: number;
  readonly #knowledge: Knowledge;
  /** Present if the model merges states. */
  readonly #realSteps: RealSteps | undefined;
  readonly #judge: MergingJudge;
  /** The search goes on up to this many generated states, even after a check has found a violation. */
  readonly #sizeForInvariants: number;
  /** The snapshots that have not been checked, oldest first. */
  readonly #waiting: Snapshot[] = [];
  /** The check of the first of them. */
  #work: Work<Checked | undefined> | undefined;
  #repeatedTurns = 0;
  /** The number of states that the search has generated. */
  #generated = 0;
  #found: Conclusion | undefined;
  /** The number of expanded states in the last snapshot that passed. */
  #passedStates = 0;
  /** The reason why the latest check gave up. */
  #shortage: string | undefined;

  constructor(
    model: Model,
    properties: readonly TemporalProperty[],
    supervision: Supervision,
    { firstLivenessCheck = FIRST_SIZE, spill }: TemporalOptions,
  ) {
    this.#model = model;
    this.#checked = checkedFor(model, properties);
    this.#supervision = supervision;
    this.#spill = spill;
    this.nextSize = this.#firstSize = Math.max(1, firstLivenessCheck);
    this.#knowledge = newKnowledge(this.#checked);
    this.#realSteps = model.hasSymmetry || model.hasView ? new RealSteps(model, properties) : undefined;
    this.#judge = new MergingJudge(model, this.#checked);
    this.#sizeForInvariants = model.invariants.length === 0 ? 0 : SIZES_FOR_INVARIANTS * this.#firstSize;
  }

  get hasFound(): boolean {
    return this.#found !== undefined && this.#generated >= this.#sizeForInvariants;
  }

  add(snapshot: Snapshot): void {
    const { generated, initial } = snapshot.statistics;
    this.#waiting.push(snapshot);
    // Initial states add no cycles, however many there are.
    this.nextSize = generated + Math.max(this.#firstSize, generated - initial);
  }

  advance(generated: number, collecting: StateCollector): boolean {
    this.#generated = generated;
    const [oldest] = this.#waiting;
    if (oldest === undefined) return this.hasFound;
    const { evaluations, hasBehaviour } = this.#knowledge;
    const isUrgent = generated >= MOST_LEAD * oldest.statistics.generated || hasBehaviour;
    const rations = FIRST_RATIONS + Math.floor(generated / STATES_PER_RATION);
    if (!isUrgent && this.#repeatedTurns >= rations * TURNS_PER_RATION) return false;
    const before = evaluations.count;
    during(this.#model.profiler, Phase.liveness, () => this.#checkOldest(collecting));
    if (evaluations.count === before) this.#repeatedTurns += 1;
    return true;
  }

  /** Judges a search that has ended. */
  async conclude(outcome: SearchOutcome): Promise<Conclusion> {
    const model = this.#model;
    model.profiler?.enter(Phase.liveness);
    const finding = findingOf(model, outcome.verdict);
    if (!hasPassed(finding) && outcome.statistics.generated < this.#sizeForInvariants)
      return { finding, outcome, notes: [], hasSeenCycles: false };
    this.#realSteps?.forgetStates();
    const concluded = this.#found ?? (await supervised(this.#concluding(outcome), this.#supervision));
    // The time may have run out just after a violation was found.
    const known = concluded ?? this.#found;
    if (known !== undefined) return known;
    if (!hasPassed(finding) || outcome.statistics.distinct === 0)
      return { finding, outcome, notes: [], hasSeenCycles: false };
    const stopped = findingOf(model, { kind: 'incomplete', reason: 'stopped', shortage: this.#shortage });
    const scope =
      this.#passedStates === 0
        ? 'was not checked'
        : `was checked only on the behaviours within the first ${grouped(this.#passedStates)} expanded states`;
    return {
      finding: finding.ranOutOfRoom === true ? finding : stopped,
      outcome,
      notes: [note('scope', `The search for cycles did not finish, so liveness ${scope}`)],
      hasSeenCycles: false,
    };
  }

  /** Gives undefined if the verdict of the search stands, and its whole graph was not checked. */
  *#concluding(outcome: SearchOutcome): Work<Conclusion | undefined> {
    const { verdict, graph } = outcome;
    const isStopped = verdict.kind === 'incomplete' && verdict.reason === 'stopped';
    const finding = findingOf(this.#model, verdict);
    // After a stop, time or memory may not suffice for the whole graph. A safety violation comes after all snapshots.
    if (isStopped || graph === undefined || !hasPassed(finding)) yield* this.#checkWaiting();
    if (this.#found !== undefined || !hasPassed(finding) || graph === undefined || graph.stateCount === 0)
      return this.#found;
    this.#work = undefined;
    const checked = yield* this.#check(graph, { isIncomplete: verdict.kind === 'incomplete' });
    const whole = checked && this.#conclusionOf(outcome, checked);
    if (whole?.hasSeenCycles === true && hasPassed(whole.finding)) return whole;
    // A stop from here on must not lose the violation.
    const stopIsRequested = (): boolean =>
      whole !== undefined && this.#supervision.stopIsRequested?.() === true;
    yield* this.#checkWaiting(stopIsRequested);
    return this.#found ?? whole;
  }

  *#checkWaiting(givesUp = (): boolean => false): Work<void> {
    while (this.#waiting.length > 0 && !givesUp()) {
      this.#checkOldest((slice) => slice());
      yield;
    }
  }

  /** Takes one turn on the oldest snapshot. */
  #checkOldest(collecting: StateCollector): void {
    const { graph, statistics } = this.#waiting[0] as Snapshot;
    const work = (this.#work ??= this.#check(graph, { isIncomplete: true, skipsUnexpanded: true }));
    const step = collecting(() => {
      this.#realSteps?.forgetStates();
      return work.next();
    });
    if (step.done !== true) return;
    this.#work = undefined;
    this.#waiting.shift();
    this.#knowledge.hasBehaviour = false;
    const checked = step.value;
    // The check at the end reports a lack of memory or a failing formula, unless it can do without that evaluation.
    if (checked === undefined || checked.result.verdicts.some(({ kind }) => kind === 'error')) {
      this.#endEarlyChecks();
      return;
    }
    const early = this.#conclusionOf(
      { verdict: { kind: 'incomplete', reason: 'stopped' }, statistics, graph },
      checked,
    );
    if (!hasPassed(early.finding)) {
      const text = 'The search ended at this violation, so not all states were explored';
      this.#found = { ...early, notes: [note('search', text), ...early.notes] };
      this.#endEarlyChecks();
    } else if (early.hasSeenCycles)
      this.#passedStates = graph.expanded?.reduce((sum, one) => sum + one, 0) ?? 0;
  }

  #endEarlyChecks(): void {
    this.#waiting.length = 0;
    this.nextSize = Infinity;
  }

  /** Gives undefined if the memory does not suffice. */
  *#check(searched: StateGraph, options: LivenessOptions): Work<Checked | undefined> {
    const watchMemory = (growthBytes: number): void => {
      this.#shortage = this.#spill?.shortage?.(undefined, growthBytes);
      if (this.#shortage !== undefined) throw new OutOfMemory(this.#shortage);
    };
    try {
      const realSteps = this.#realSteps;
      const graph = realSteps === undefined ? searched : yield* realSteps.graphOf(searched, watchMemory);
      const result = yield* checkProperties(this.#checked, graph, {
        ...options,
        knowledge: this.#knowledge,
        watchMemory,
      });
      if (realSteps === undefined) return { graph, result, judgement: undefined };
      if (result.verdicts.some(({ kind }) => kind !== 'holds'))
        return { graph, result, judgement: yield* this.#judgeFailure(searched, graph, result) };
      if (options.isIncomplete === true) return { graph, result, judgement: undefined };
      const judgement = realSteps.isFaithful
        ? yield* this.#judge.ofPass(searched, graph, watchMemory)
        : undefined;
      // Judging evaluates further steps, so it may find that they are not repeatable.
      const text = 'A step gave other successors when it was evaluated again';
      const doubt = { text, secondSearch: this.#model.withoutSymmetry?.() };
      return { graph, result, judgement: realSteps.isFaithful ? judgement : { doubt } };
    } catch (error) {
      const isShort = error instanceof OutOfMemory && this.#shortage !== undefined;
      if (isShort || (options.isIncomplete === true && isAllocationFailure(error))) return undefined;
      throw error;
    }
  }

  /** Judges a violation or an error in a graph of merged states. */
  *#judgeFailure(searched: StateGraph, graph: StateGraph, result: LivenessResult): Work<Judgement> {
    const path = this.#pathOf(graph, result);
    if (path !== undefined)
      return isOpenLoop(path) ? yield* this.#judge.ofOpenLoop(searched) : { assumed: [] };
    const name = result.verdicts.at(-1)?.property.name;
    const text = `Property ${name} fails on a cycle of merged states, but no behaviour was found to match it`;
    return { doubt: yield* this.#judge.ofUnmatchedCycle(text, searched) };
  }

  /** The behaviour that shows a violation or an error. Undefined if there is none, or if none follows its merged states. */
  #pathOf(graph: StateGraph, result: LivenessResult): Path | undefined {
    const model = this.#model;
    const merged = livenessFinding(graph, result)?.path;
    const verdict = result.verdicts.at(-1);
    if (merged === undefined || verdict === undefined || verdict.kind === 'holds') return undefined;
    if (this.#realSteps === undefined) return merged;
    return verdict.kind === 'error'
      ? (realPrefix(model, merged, successorsAlong(graph, verdict.behaviour)) ?? merged)
      : realBehaviour(
          model,
          merged,
          successorsAlong(graph, verdict.counterexample),
          verdict.property.formula,
        );
  }

  #conclusionOf(outcome: SearchOutcome, { graph, result, judgement }: Checked): Conclusion {
    const model = this.#model;
    const finding = findingOf(model, outcome.verdict);
    if (judgement !== undefined && 'doubt' in judgement)
      return undecided(model, outcome, result, judgement.doubt);
    const violation = livenessFinding(graph, result);
    const path = this.#pathOf(graph, result);
    if (violation === undefined || path === undefined) {
      const hasSeenCycles = !result.warnings.includes('no-behaviour');
      const told = hasSeenCycles ? finding : withoutBehaviour(finding);
      const warnings = result.warnings.filter(
        (each) => (each !== 'symmetry' && each !== 'view') || (judgement?.assumed.includes(each) ?? true),
      );
      return { finding: told, outcome, notes: livenessNotes({ ...result, warnings }), hasSeenCycles };
    }
    const isAssumed = judgement !== undefined && judgement.assumed.length > 0;
    const explanations = [...openLoopNotes(path, isAssumed), ...starvationNotes(model, path)];
    const warnings = result.warnings.filter((each) => each === 'constraint');
    const notes = [...livenessNotes({ ...result, warnings }), ...notesOfKind('counterexample', explanations)];
    return { finding: { ...violation, path }, outcome, notes, hasSeenCycles: true };
  }
}

function undecided(model: Model, outcome: SearchOutcome, result: LivenessResult, doubt: Doubt): Conclusion {
  const finding = findingOf(model, outcome.verdict);
  const merging = [...(model.hasSymmetry ? ['SYMMETRY'] : []), ...(model.hasView ? ['VIEW'] : [])];
  const text = `${doubt.text}. Check liveness without ${merging.join(' and ')}`;
  const warnings = result.warnings.filter((each) => each !== 'symmetry' && each !== 'view');
  const notes = livenessNotes({ ...result, warnings });
  if (finding.result !== 'ok')
    return { finding, outcome, notes: [...notes, note('merging', text)], hasSeenCycles: false };
  const message = `Liveness was not decided\n  ${text}.`;
  return {
    finding: { ...finding, result: 'incomplete', message, isUndecided: true },
    outcome,
    notes,
    hasSeenCycles: false,
    secondSearch: doubt.secondSearch,
  };
}

/** True if a loop returns only to the view of its first state. */
function isOpenLoop({ end }: Path): boolean {
  return end?.kind === 'lasso' && end.reached !== undefined;
}

function openLoopNotes(path: Path, isAssumed: boolean): readonly string[] {
  if (path.end?.kind !== 'lasso' || !isOpenLoop(path)) return [];
  const ending = isAssumed
    ? 'The violation assumes that they never end the loop'
    : 'They cannot end the loop';
  return [
    `The loop returns to the VIEW of state ${path.end.backTo + 1}, but the hidden parts keep changing. ${ending}`,
  ];
}

/** Every property holds if no behaviour is fair, so that is no `ok`. */
function withoutBehaviour(finding: Finding): Finding {
  if (finding.result !== 'ok') return finding;
  const message =
    'Liveness was not checked, because no behaviour is fair\n  Look for a constraint that ends every behaviour, or for fairness conditions that contradict each other.';
  return { ...finding, result: 'incomplete', message };
}

/** The real successor of each step of a path through merged states, including the step that closes its loop. */
function successorsAlong(graph: StateGraph, { states, loop }: Counterexample): readonly State[] {
  const edges = [...states.slice(1), loop].map((each) => each?.edge);
  return states.flatMap(({ state }, at) => {
    const edge = edges[at];
    return edge === undefined ? [] : [stateAfter(graph, state, edge)];
  });
}

/** The part of the model that liveness checking needs, with its properties replaced. */
function checkedFor(model: Model, properties: readonly TemporalProperty[]): CheckedModel {
  const { steps, fairness, assumedFormulas, hasSymmetry, hasView, hasFairChoices, context } = model;
  return {
    steps,
    properties,
    fairness,
    assumedFormulas,
    hasSymmetry,
    hasView,
    hasFairChoices,
    isUnforced: model.isUnforced,
    countsAsTurn: model.countsAsTurn,
    onlyRemovesMarks: model.onlyRemovesMarks,
    context,
    assumesOnlyFairSteps: () => model.assumesOnlyFairSteps?.() === true,
    alternativesOf: (before, step) => model.alternativesOf?.(before, step),
    successorsOf: (state, step, sink) => {
      model.successorsOf(state, step, sink);
    },
  };
}
