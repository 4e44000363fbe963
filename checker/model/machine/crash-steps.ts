/**
 * The steps in which a node crashes and restarts.
 *
 * They keep their history in one slot that no variable of the spec has: `<<restarts, initial, backups>>`. `initial` has
 * the values to which volatile parts return, because a spec may have several initial states. `backups` has the earlier
 * durable states that a rollback may restore. A separate step takes a backup, which costs far fewer states than keeping
 * every earlier one.
 *
 * A crash keeps every durable write. A real disk may lose the latest ones, but only if nobody has observed them. That
 * gives the same state as a crash before those writes, which the search also tries. A replicated variable
 * is the exception, because other nodes decide on its writes.
 */
import type { ModelDeclaration } from '../../../compiler/internals.ts';
import type { TlaFunctionLike, TlaTuple, Value } from '../../../runtime/tla/index.ts';
import {
  emptyTuple,
  makeFunctionFromEntries,
  makeSet,
  makeTupleFrom,
  sameValue,
  toTlaString,
} from '../../../runtime/tla/index.ts';
import type { Fault, ModelStep, SlotValues } from '../model.ts';
import type { RestartPlan } from '../plan/restart-plan.ts';
import { siteOf } from '../sites.ts';
import { Evaluator } from './evaluator.ts';
import type { Machine } from './machine.ts';
import { force, noInitialState } from './machine.ts';
import type { Node, NodeSpec, OwnedPart } from './nodes.ts';
import { RestartProblem, crashingNodes } from './nodes.ts';
import { afterModelledCrashes, partIn, recovered, setPart } from './restart.ts';
import type { SectionRunner } from './section-runner.ts';
import { failureOf } from './section-runner.ts';
import type { SymmetricImage } from './symmetry.ts';

/** A machine and a runner that nothing else uses, since a crash is taken while other steps are under way. */
export interface CrashTools extends NodeSpec {
  readonly machine: Machine;
  readonly runner: SectionRunner;
}

interface History {
  readonly restarts: number;
  readonly initial: Value;
  readonly backups: readonly Value[];
}

export class CrashSteps {
  readonly steps: readonly ModelStep[];
  readonly nodes: readonly Node[];
  /** The number of the first of these steps. All others come before it. */
  readonly first: number;
  readonly historySlot: number;
  readonly plan: RestartPlan;
  private readonly tools: CrashTools;
  private readonly evaluator: Evaluator;
  private readonly faults: readonly { readonly kind: Fault['kind']; readonly node: Node }[];

  /** Throws RestartProblem. */
  constructor(plan: RestartPlan, tools: CrashTools, first: number) {
    const { layout, places, machine, runner } = tools;
    this.plan = plan;
    this.tools = tools;
    this.first = first;
    this.historySlot = layout.historySlot as number;
    this.evaluator = new Evaluator(machine, tools.program);
    this.nodes = crashingNodes(plan, tools, (index, self = false) => {
      machine.self = self;
      return this.evaluator.evaluate(index, [], []);
    });
    const { most, assumptions } = plan.request;
    this.faults = (most === 0 ? [] : this.nodes).flatMap((node) => {
      const hasBackups = assumptions.restarts?.rollback === true && node.durable.length > 0;
      const kinds = hasBackups ? (['crash', 'backup', 'restore'] as const) : (['crash'] as const);
      return kinds.map((kind) => ({ kind, node }));
    });
    this.steps = this.faults.map(({ kind, node }) => {
      const [process = 0] = node.processes;
      const { name, span } = layout.declarations[places[process]?.declaration ?? 0] as ModelDeclaration;
      const processes = node.processes.map((each) => ({
        process: each,
        pcSlot: runner.pcSlots[each] as number,
        isDurable: node.resuming.includes(each),
      }));
      return { process, label: `(${kind})`, owner: name, span, fault: { kind, processes } };
    });
  }

  /** Throws RestartProblem unless every image maps the nodes that may crash to each other. */
  requireSymmetry(images: readonly SymmetricImage[]): void {
    const { nodes, mayCrash, span } = this.plan;
    const sets = this.nodes.map(({ processes }) => this.idsOf(processes));
    const known = new Set(sets.map((ids) => toTlaString(ids)));
    for (const { permutation } of images) {
      const ids = sets.find((each) => !known.has(toTlaString(permutation.of(each))));
      if (ids !== undefined)
        throw new RestartProblem(
          (mayCrash ?? nodes)?.span ?? span,
          `The SYMMETRY maps the node ${toTlaString(ids)} to ${toTlaString(permutation.of(ids))}, which is not a node that may crash.`,
          'Treat symmetric processes alike, or remove the SYMMETRY.',
        );
    }
  }

  /**
   * An initial state of the spec, after every node has run its recovery. Volatile parts will return to their `declared`
   * values. Throws TlaEvaluationError.
   */
  started(initial: SlotValues, declared = initial): SlotValues {
    const state = this.recovered(initial, undefined);
    const volatile = this.nodes.flatMap((node) => node.volatile);
    return this.withHistory(state, { restarts: 0, initial: snapshotOf(declared, volatile), backups: [] });
  }

  /** False once a behaviour has had all its restarts. */
  isPossible(history: Value): boolean {
    return ((history as TlaTuple).valueAt(0) as number) < this.plan.request.most;
  }

  /** Call it only if a crash `isPossible`. Throws StepFailure. */
  successorsOf(state: SlotValues, step: number): readonly SlotValues[] {
    const { kind, node } = this.faults[step - this.first] as (typeof this.faults)[number];
    const [restarts, initial, backups] = state[this.historySlot] as TlaTuple;
    const history = {
      restarts: restarts as number,
      initial: initial as Value,
      backups: [...(backups as TlaTuple)],
    };
    try {
      if (kind === 'crash') return this.crashed(node, state, history);
      return kind === 'backup' ? this.backedUp(node, state, history) : this.restored(node, state, history);
    } catch (error) {
      throw failureOf(step, error);
    }
  }

  private backedUp(node: Node, state: SlotValues, history: History): readonly SlotValues[] {
    const { restarts, backups } = history;
    const backup = snapshotOf(state, node.durable);
    if (restarts + backups.length >= this.plan.request.most) return [];
    return [this.withHistory(state.slice(), { ...history, backups: [...backups, backup] })];
  }

  private restored(node: Node, state: SlotValues, history: History): readonly SlotValues[] {
    return history.backups.flatMap((backup, position) => {
      if (node.durable.every(({ id }) => (backup as TlaFunctionLike).get(id) === undefined)) return [];
      const backups = history.backups.toSpliced(position, 1);
      return this.crashed(node, withSnapshot(state, node.durable, backup), { ...history, backups });
    });
  }

  private crashed(node: Node, state: SlotValues, history: History): readonly SlotValues[] {
    const reset = withSnapshot(state, node.volatile, history.initial);
    const next = this.withHistory(reset, { ...history, restarts: history.restarts + 1 });
    return [next, ...this.interruptedWrites(node, state).map(([slot, value]) => next.with(slot, value))]
      .flatMap((each) => afterModelledCrashes(this.tools.machine, each, node.modelled))
      .flatMap((each) => this.restarted(node, this.recovered(each, node.volatile)));
  }

  /** The values that the next steps of a node would give to its replicated variables. */
  private interruptedWrites(node: Node, state: SlotValues): readonly (readonly [slot: number, Value])[] {
    const { runner } = this.tools;
    const writes: (readonly [number, Value])[] = [];
    for (const process of node.replicated.length === 0 ? [] : node.processes) {
      const step = runner.stepAt(process, state[runner.pcSlots[process] as number] as string);
      if (step === undefined) continue;
      runner.successorsOf(state, step, (next) => {
        for (const { slot } of node.replicated)
          if (!sameValue(next[slot] as Value, state[slot] as Value)) writes.push([slot, next[slot] as Value]);
      });
    }
    return writes;
  }

  /** The states after the processes have started afresh. Initial values may choose, or block. */
  private restarted({ processes, resuming }: Node, state: SlotValues): readonly SlotValues[] {
    const { machine, runner } = this.tools;
    const found: SlotValues[] = [];
    machine.choices.reset();
    do {
      const next = state.slice();
      machine.state = machine.next = next;
      try {
        for (const process of processes) if (!resuming.includes(process)) runner.restart(process);
        next.forEach(force);
        found.push(next);
      } catch (error) {
        if (error !== noInitialState) throw error;
      }
    } while (machine.choices.advance());
    return found;
  }

  private recovered(state: SlotValues, volatile: readonly OwnedPart[] | undefined): Value[] {
    const { recovery } = this.plan;
    if (recovery === undefined) return state.slice();
    const record = this.evaluator.evaluate(recovery.index, state, state);
    force(record);
    return recovered(state, record, this.tools.layout, volatile, siteOf(recovery.span));
  }

  /** After the last restart, only the count matters. Forgetting the rest merges states. */
  private withHistory(state: Value[], { restarts, initial, backups }: History): SlotValues {
    const rest =
      restarts < this.plan.request.most ? [initial, makeTupleFrom(backups)] : [emptyTuple, emptyTuple];
    state[this.historySlot] = makeTupleFrom([restarts, ...rest]);
    return state;
  }

  private idsOf(processes: readonly number[]): Value {
    return makeSet(processes.map((process) => this.tools.places[process]?.self as Value));
  }
}

/** The values of some parts, as a function of their ids. */
function snapshotOf(state: SlotValues, parts: readonly OwnedPart[]): Value {
  return makeFunctionFromEntries(
    parts.flatMap((part) => {
      const value = partIn(state, part);
      return value === undefined ? [] : [[part.id, value] as const];
    }),
  );
}

function withSnapshot(state: SlotValues, parts: readonly OwnedPart[], snapshot: Value): Value[] {
  const result = state.slice();
  for (const part of parts) setPart(result, part, (snapshot as TlaFunctionLike).get(part.id));
  return result;
}
