import { grouped } from '../../compiler/internals.ts';
import { counted } from '../conformance/index.ts';
import { wrapped } from '../trace/index.ts';
import type { Run } from './driver.ts';
import type { Position, SpecState, Transition, TransitionGraph } from './graph.ts';
import { openVariables } from './graph.ts';
import { dataOfAll } from './plain-data.ts';

interface Counts {
  readonly covered: number;
  /** Undefined for walks, which do not explore the whole model. */
  readonly total: number | undefined;
}

/** The extent of a test that found no difference. A transition is an action with its arguments, in one state. */
export interface ModelTestReport extends Counts {
  /** `complete` if every transition was covered. */
  readonly coverage: 'complete' | 'partial';
  readonly actions: Readonly<Record<string, Counts>>;
  /** The variables and elements that were compared after every step, and the variables that were not, or only in part. */
  readonly observed: readonly string[];
  readonly unobserved: readonly string[];
  readonly paths: number;
  readonly steps: number;
  /** All of this in words, with the reasons for any gap. */
  readonly summary: string;
  /** Lists the transitions. After walks, these are the transitions of the visited states. */
  transitions(): readonly {
    readonly state: Readonly<Record<string, unknown>>;
    readonly action: string;
    readonly args: Readonly<Record<string, unknown>>;
    readonly isCovered: boolean;
  }[];
}

/** Counts the transitions of runs that passed. */
export class Coverage {
  private readonly graph: TransitionGraph;
  private readonly all: readonly SpecState[] | undefined;
  private readonly visited = new Set<Position>();
  /** The keys that were taken from each state, with true if the program was in that state for certain. */
  private readonly taken = new Map<SpecState, Map<string, boolean>>();
  private readonly covered = new Map<string, number>();
  private paths = 0;
  private steps = 0;

  /** Throws CheckerError if the aim is every transition, and the model is too large. */
  constructor(graph: TransitionGraph, aimsAtAll: boolean) {
    this.graph = graph;
    this.all = aimsAtAll ? graph.allStates() : undefined;
  }

  add({ steps, position }: Pick<Run, 'steps' | 'position'>): void {
    this.paths += 1;
    this.steps += steps.length;
    this.visited.add(position);
    for (const { from, move } of steps) {
      this.visited.add(from);
      for (const state of from) {
        const keys = this.taken.get(state) ?? new Map<string, boolean>();
        if (keys.get(move.key) === true) continue;
        this.taken.set(state, keys.set(move.key, from.length === 1));
        if (from.length === 1) increment(this.covered, move.call.action);
      }
    }
  }

  /** Explains why the test could not try some transitions of states that the program may have reached. */
  gaps(): readonly string[] {
    const { graph } = this;
    const open = new Set<string>();
    let unsafe: Transition | undefined;
    let missed: Transition | undefined;
    for (const position of this.visited) {
      if (this.all === undefined && position.length === 1) continue;
      const safe = new Set(graph.movesAt(position).map(({ key }) => key));
      const untried = position.flatMap((state) =>
        [...graph.transitionsOf(state).values()].filter(({ key }) => !this.taken.get(state)?.has(key)),
      );
      const blocked = untried.find(({ key }) => !safe.has(key));
      if (blocked !== undefined) for (const name of openVariables(graph, position)) open.add(name);
      unsafe ??= blocked;
      missed ??= this.all && untried.find(({ key }) => safe.has(key));
    }
    const gap = (example: Transition | undefined, reason: string): readonly string[] =>
      example === undefined
        ? []
        : [`Some steps, such as ${example.call.text}, were not tried, because ${reason}`];
    return [
      ...gap(
        unsafe,
        `the observed variables do not show whether they are possible. Observe ${[...open].join(', ')}.`,
      ),
      ...gap(missed, 'the program did not return to a state that it had reached. Seed its choices.'),
    ];
  }

  /** `observed` is undefined if no program ran. */
  report(observed: readonly string[] | undefined): ModelTestReport {
    const { graph, all, paths, steps } = this;
    const totals = new Map<string, number>();
    let ambiguous = 0;
    for (const state of all ?? [])
      for (const { call } of graph.transitionsOf(state).values()) increment(totals, call.action);
    for (const keys of this.taken.values())
      for (const isCertain of keys.values()) ambiguous += isCertain ? 0 : 1;
    const covered = sumOf(this.covered);
    const total = all && sumOf(totals);
    const names = [...new Set([...graph.actions.given, ...totals.keys(), ...this.covered.keys()])];
    const unobserved = graph.model.variables.filter((name) => observed?.includes(name) === false);
    const unused = names.filter((name) => !this.covered.has(name));
    const gaps = this.gaps();
    const sentences = [
      `Covered ${total === undefined ? '' : covered === total ? 'all ' : `${grouped(covered)} of `}${counted(total ?? covered, 'transition')} of ${graph.model.name} in ${counted(paths, all ? 'path' : 'walk')} (${counted(steps, 'step')}).`,
      all === undefined && 'Walks may miss others.',
      ...gaps,
      ambiguous > 0 &&
        `Not counted: ${counted(ambiguous, 'transition')} from states that the observed variables do not tell apart.`,
      gaps.length === 0 &&
        covered + ambiguous < (total ?? 0) &&
        'The others follow outcomes that the program did not choose.',
      unused.length > 0 && `Not covered at all: ${unused.join(', ')}.`,
      graph.wasConstrained && 'Steps beyond the constraints are left out.',
      observed !== undefined && `Observed after every step: ${observed.join(', ') || 'nothing'}.`,
      unobserved.length > 0 && `Not observed, or only in part: ${unobserved.join(', ')}.`,
    ];
    return {
      coverage: covered === total ? 'complete' : 'partial',
      covered,
      total,
      actions: Object.fromEntries(
        names.map((name) => [
          name,
          { covered: this.covered.get(name) ?? 0, total: all && (totals.get(name) ?? 0) },
        ]),
      ),
      observed: observed ?? [],
      unobserved,
      paths,
      steps,
      summary: sentences.flatMap((text) => (text === false ? [] : wrapped('', text))).join('\n'),
      transitions: () => this.list(),
    };
  }

  private list(): ReturnType<ModelTestReport['transitions']> {
    const { graph } = this;
    return (this.all ?? [...new Set([...this.visited].flat())]).flatMap((state) =>
      [...graph.transitionsOf(state).values()].map(({ key, call }) => ({
        state: dataOfAll(graph.variablesIn(state), 'plain'),
        action: call.action,
        args: dataOfAll(call.args, 'plain'),
        isCovered: this.taken.get(state)?.get(key) === true,
      })),
    );
  }
}

function increment(counts: Map<string, number>, name: string): void {
  counts.set(name, (counts.get(name) ?? 0) + 1);
}

function sumOf(counts: ReadonlyMap<string, number>): number {
  return [...counts.values()].reduce((sum, count) => sum + count, 0);
}
