/** Decides whether a verdict on a graph of merged states is also the verdict for the spec. */
import type { Model, ViewAnalysis } from '../model/index.ts';
import { setsRegisters } from '../model/index.ts';
import type { StateGraph } from '../search/state-graph.ts';
import { OUTSIDE } from '../search/state-graph.ts';
import type { CheckedModel } from './checked-model.ts';
import { differenceUnderView, doubtAboutSymmetry } from './merging.ts';
import type { MemoryWatch } from './product.ts';
import { ViewProbe } from './view-probe.ts';
import type { Work } from './work.ts';

/** The reason why a verdict is open. `secondSearch` is the model that can decide it, if there is one. */
export interface Doubt {
  readonly text: string;
  readonly secondSearch: Model | undefined;
}

/** A verdict is either in doubt, or stands. Then `assumed` has the kinds of merging that no test could show to be right. */
export type Judgement = { readonly doubt: Doubt } | { readonly assumed: readonly Merging[] };

export type Merging = 'symmetry' | 'view';

/** The states of a probe that has no reason for suspicion. It should take less than a second. */
const SHORT_PROBE = 10_000;
/** With a suspicion, the alternative is no verdict. The probe then gets this many states, and two more for each view. */
const LONG_PROBE = 100_000;
const LONGEST_PROBE = 1_000_000;
/** Most uses of CHOOSE in a step are symmetric, so they are worth a second search only up to this many states. */
const MOST_STATES_FOR_CHOOSE = 200_000;

const certain: Judgement = { assumed: [] };

export class MergingJudge {
  private readonly model: Model;
  private readonly checked: CheckedModel;
  /** Early checks and the last one continue the same probe. */
  private probe: ViewProbe | undefined;

  constructor(model: Model, checked: CheckedModel) {
    this.model = model;
    this.checked = checked;
  }

  /** All properties hold on `graph`, which has the real steps of the complete graph `searched`. */
  *ofPass(searched: StateGraph, graph: StateGraph, watchMemory: MemoryWatch): Work<Judgement> {
    const { model } = this;
    const ofSymmetry = model.hasSymmetry ? yield* this.ofSymmetry(graph, watchMemory) : certain;
    if ('doubt' in ofSymmetry) return ofSymmetry;
    const view = model.analyseView?.();
    if (!model.hasView || (view?.isConstrainedByHidden === false && this.isHarmless(view, searched)))
      return ofSymmetry;
    const suspicion =
      (yield* differenceUnderView(model, this.checked.properties, graph)) ?? influenceIn(view);
    const { probe, doubt } = yield* this.probed(suspicion, searched, false);
    if (probe?.hasEnded === true && !probe.hasFoundDifference && !probe.isCut) return ofSymmetry;
    if (doubt !== undefined) return { doubt };
    if (probe?.hasEnded !== true) return { assumed: [...ofSymmetry.assumed, 'view'] };
    const text = 'A constraint may exclude only some of the states that VIEW merges';
    return { doubt: { text, secondSearch: this.unmerged() } };
  }

  /** A counterexample returns to the same view again and again, but its hidden variables keep changing. */
  *ofOpenLoop(searched: StateGraph): Work<Judgement> {
    const view = this.model.analyseView?.();
    // Constraints bound the search and not the spec, so they cannot end the loop.
    if (view !== undefined && this.isHarmless(view, searched)) return certain;
    const mayStall = view === undefined || this.hasUnsteadyIdling(view, searched);
    const { probe, doubt } = yield* this.probed(influenceIn(view), searched, mayStall);
    if (probe?.hasEnded === true && !probe.hasFoundDifference && !probe.isCut) return certain;
    return doubt === undefined ? { assumed: ['view'] } : { doubt };
  }

  /** No behaviour was found that follows a cycle of merged states. */
  *ofUnmatchedCycle(text: string, searched: StateGraph): Work<Doubt> {
    const { model } = this;
    if (model.hasSymmetry || !model.hasView) return { text, secondSearch: model.withoutSymmetry?.() };
    return (yield* this.probed(text, searched, true)).doubt as Doubt;
  }

  private *ofSymmetry(graph: StateGraph, watchMemory: MemoryWatch): Work<Judgement> {
    const { model } = this;
    const inDoubt = (text: string): Judgement => ({
      doubt: { text, secondSearch: model.withoutSymmetry?.() },
    });
    const ofInstances = yield* doubtAboutSymmetry(model, this.checked, graph, watchMemory);
    if (ofInstances !== undefined) return inDoubt(ofInstances);
    if (model.asymmetry === undefined) return { assumed: ['symmetry'] };
    const asymmetry = model.asymmetry('liveness');
    if (asymmetry === undefined) return certain;
    const { kind, name } = asymmetry;
    if (kind === 'constant')
      return inDoubt(`The constant ${name} singles out values that SYMMETRY exchanges`);
    const isLarge = graph.stateCount * (model.symmetrySize ?? 1) > MOST_STATES_FOR_CHOOSE;
    if (kind === 'order in step' && isLarge) return { assumed: ['symmetry'] };
    return inDoubt(`${name} may single out a value that SYMMETRY exchanges`);
  }

  /** True if the hidden variables can affect neither the steps nor the formulas. */
  private isHarmless(view: ViewAnalysis, searched: StateGraph): boolean {
    return view.isConfined && !this.hasUnsteadyIdling(view, searched);
  }

  /** True if fairness asks about a step that leaves the view as it is, and may or may not change something hidden. */
  private hasUnsteadyIdling({ unsteadySteps }: ViewAnalysis, searched: StateGraph): boolean {
    const { fairness, assumedFormulas, hasFairChoices, actionConstraints } = this.model;
    const asksAboutAll = assumedFormulas.length > 0 || hasFairChoices === true;
    const asked = new Set(
      [...unsteadySteps].filter((step) => asksAboutAll || fairness.some(({ steps }) => steps.has(step))),
    );
    if (asked.size === 0) return false;
    const { stateCount, firstEdge, edgeCount, edgeTargets, edgeSteps } = searched;
    for (let source = 0; source < stateCount; source += 1) {
      const from = firstEdge[source] as number;
      for (let edge = from; edge < from + (edgeCount[source] as number); edge += 1) {
        const target = edgeTargets[edge];
        const mayIdle = target === source || (target === OUTSIDE && actionConstraints.length > 0);
        if (mayIdle && asked.has(edgeSteps[edge] as number)) return true;
      }
    }
    return false;
  }

  /** Runs the probe, if the model allows one. There is a doubt if there was a suspicion, or if the probe has raised one. */
  private *probed(
    suspicion: string | undefined,
    { stateCount }: StateGraph,
    isLong: boolean,
  ): Work<{ readonly probe: ViewProbe | undefined; readonly doubt: Doubt | undefined }> {
    const probe = (this.probe ??= this.newProbe());
    if (probe === undefined)
      return {
        probe,
        doubt: suspicion === undefined ? undefined : { text: suspicion, secondSearch: undefined },
      };
    yield* probe.walk(SHORT_PROBE);
    if (isLong || suspicion !== undefined || probe.hasFoundDifference)
      yield* probe.walk(Math.min(LONG_PROBE + 2 * stateCount, LONGEST_PROBE));
    const text =
      suspicion ?? (probe.hasFoundDifference ? 'VIEW merges states that behave differently' : undefined);
    if (text === undefined) return { probe, doubt: undefined };
    if (probe.hasEnded) return { probe, doubt: { text, secondSearch: this.unmerged() } };
    const size = `Without VIEW there are more than ${probe.expanded.toLocaleString('en')} states, so a hidden variable may need a bound`;
    return { probe, doubt: { text: `${text}. ${size}`, secondSearch: undefined } };
  }

  /** Undefined if the steps cannot be taken again, because they would write the registers twice. */
  private newProbe(): ViewProbe | undefined {
    const { model } = this;
    const unmerged = this.unmerged();
    if (unmerged === undefined || setsRegisters(model)) return undefined;
    const formulas = [...this.checked.properties.map(({ formula }) => formula), ...model.assumedFormulas];
    return new ViewProbe(model.withoutSymmetry?.() ?? model, unmerged, formulas);
  }

  private unmerged(): Model | undefined {
    return (this.model.withoutSymmetry?.() ?? this.model).withoutView?.();
  }
}

function influenceIn(view: ViewAnalysis | undefined): string | undefined {
  const name = view?.influential;
  return name === undefined ? undefined : `VIEW hides ${name}, on which a step or a property depends`;
}
