import type { TargetState, Position, SpecState, Transition, TransitionGraph } from './graph.ts';
import type { FieldDifference } from './observation.ts';
import { Observer } from './observation.ts';
import { dataOfAll } from './plain-data.ts';
import type { Plan } from './plans.ts';

/**
 * The user's code. Each function may be async. Only the spec knows the types of variables and arguments, so they are
 * `never` here, which lets a function declare any type for them.
 */
export interface ProgramUnderTest<Program> {
  /** Creates a fresh program. It gets the variables of the initial state, which matter if the spec has several. */
  readonly start: (initial: never) => Program | Promise<Program>;
  /** A handler for each action or label. It gets the arguments by name. */
  readonly actions: Readonly<Record<string, (program: Program, args: never) => unknown>>;
  /** Returns all or some variables of the spec. A key may also name an element, such as `log[1].term`. */
  readonly observe: (program: Program) => object | Promise<object>;
  /** Called at the end of each path, also after a failure. */
  readonly dispose?: ((program: Program) => unknown) | undefined;
}

/** The steps of one fresh program. */
export interface Run {
  readonly start: SpecState;
  /** If a step failed, it is the last. */
  readonly steps: readonly { readonly from: Position; readonly move: Transition }[];
  /** The last position that the program agreed with. */
  readonly position: Position;
  readonly failure: Failure | undefined;
}

export type Failure =
  /** The differences from the nearest of the outcomes. */
  | { readonly kind: 'differs'; readonly differences: readonly FieldDifference[]; readonly outcomes: number }
  /** `place` is the function that threw: `start`, `actions.Put`, `observe` or `dispose`. */
  | { readonly kind: 'throws'; readonly place: string; readonly error: unknown };

/** Unwinds a run. */
class RunFailed extends Error {
  readonly failure: Failure;

  constructor(failure: Failure) {
    super(failure.kind);
    this.failure = failure;
  }
}

/** Follows plans with a program, and compares it with the spec after each step. */
export class Driver<Program> {
  readonly observer: Observer;
  private readonly graph: TransitionGraph;
  private readonly code: ProgramUnderTest<Program>;
  private readonly inTime: <T>(result: T | Promise<T>) => T | Promise<T>;

  /** `inTime` may reject a result that takes too long. */
  constructor(graph: TransitionGraph, code: ProgramUnderTest<Program>, inTime: Driver<Program>['inTime']) {
    this.graph = graph;
    this.code = code;
    this.inTime = inTime;
    this.observer = new Observer(graph);
  }

  /** Returns the program's failures. Throws CheckerError for a mistake in the test or the spec. */
  readonly run = async (plan: Plan): Promise<Run> => {
    const { graph, code } = this;
    const { start } = plan;
    const steps: Run['steps'][number][] = [];
    let position = graph.positionOf([start]);
    let failure: Failure | undefined;
    const note = (error: unknown): void => {
      if (!(error instanceof RunFailed)) throw error;
      failure ??= error.failure;
    };
    const follow = async (program: Program): Promise<void> => {
      await this.positionAmong([start], program);
      for (let move = plan.next(position); move !== undefined; move = plan.next(position)) {
        const { key, call } = move;
        steps.push({ from: position, move });
        const args = dataOfAll(call.args, 'plain') as never;
        await this.call(`actions.${call.action}`, () => code.actions[call.action]?.(program, args));
        const outcomes = position.flatMap((state) => graph.transitionsOf(state).get(key)?.outcomes ?? []);
        position = await this.positionAmong(outcomes, program);
      }
    };
    const initial = dataOfAll(graph.variablesIn(start), 'plain') as never;
    await this.call('start', () => code.start(initial)).then(async (program) => {
      try {
        await follow(program).catch(note);
      } finally {
        await this.call('dispose', () => code.dispose?.(program)).catch(note);
      }
    }, note);
    return { start, steps, position, failure };
  };

  private async positionAmong(outcomes: readonly TargetState[], program: Program): Promise<Position> {
    const observation = await this.call('observe', () => this.code.observe(program));
    const found = this.observer.compare(observation, outcomes);
    const fitting = outcomes.filter((_, index) => found[index]?.length === 0);
    if (fitting.length > 0) return this.graph.positionOf(fitting);
    const differences = found.reduce((best, other) => (other.length < best.length ? other : best));
    throw new RunFailed({ kind: 'differs', differences, outcomes: this.graph.positionOf(outcomes).length });
  }

  private async call<T>(place: string, invoke: () => T | Promise<T>): Promise<T> {
    try {
      return await this.inTime(invoke());
    } catch (error) {
      throw new RunFailed({ kind: 'throws', place, error });
    }
  }
}
