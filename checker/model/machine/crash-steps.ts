/**
 * The steps in which a node crashes and restarts.
 *
 * A separate step takes a backup, which costs far fewer states than keeping every earlier one.
 *
 * A crash keeps every durable write. A real disk may lose the latest ones, but only if nobody has observed them. That
 * gives the same state as a crash before those writes, which the search also tries. crash-history.ts covers the outputs
 * that a crash loses, and interrupted-steps.ts the writes that outlive the rest of their step.
 */
import type { ModelDeclaration, ModelVariable } from '../../../compiler/internals.ts';
import type { Site, TlaFunctionLike, TlaTuple, Value } from '../../../runtime/tla/index.ts';
import {
  applyFunction,
  fail,
  makeFunctionFromEntries,
  makeSet,
  makeTupleFrom,
  sameValue,
  toTlaString,
} from '../../../runtime/tla/index.ts';
import type { Fault, ModelStep, SlotValues } from '../model.ts';
import type { RestartPlan } from '../plan/restart-plan.ts';
import { siteOf } from '../sites.ts';
import type { CrashHistory } from './crash-history.ts';
import { hasRestartFor, historyIn, historyValue } from './crash-history.ts';
import { Evaluator } from './evaluator.ts';
import { afterFreshStart } from './fresh-starts.ts';
import { withInterruptedWrites } from './interrupted-steps.ts';
import type { Machine } from './machine.ts';
import { force } from './machine.ts';
import type { Node, NodeSpec, OwnedPart } from './nodes.ts';
import { crashingNodes, hasBackups } from './nodes.ts';
import { RestartProblem } from './restart-problem.ts';
import { constantEvaluator } from './placement.ts';
import type { ModelledCrash } from './restart.ts';
import { afterModelledCrashes, partIn, recovered, setPart } from './restart.ts';
import type { SectionRunner } from './section-runner.ts';
import { failureOf } from './section-runner.ts';
import type { SymmetricImage } from './symmetry.ts';

/** A machine and a runner that nothing else uses, since a crash is taken while other steps are under way. */
export interface CrashTools extends NodeSpec {
  readonly machine: Machine;
  readonly runner: SectionRunner;
}

export class CrashSteps {
  readonly steps: readonly ModelStep[];
  readonly nodes: readonly Node[];
  /** With a deployment, also the nodes that `mayCrash` leaves out. */
  readonly allNodes: readonly Node[];
  /** The number of the first of these steps. All others come before it. */
  readonly first: number;
  readonly historySlot: number;
  readonly plan: RestartPlan;
  /** The restarts of the history that are kept for a coming deployment, so that each node may have unsent writes. */
  private readonly reserved: number;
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
    const evaluate = constantEvaluator(machine, tools.program);
    const { most, assumptions, deployment } = plan.request;
    this.nodes = crashingNodes(plan, tools, evaluate);
    this.allNodes =
      deployment === undefined
        ? this.nodes
        : crashingNodes({ ...plan, mayCrash: undefined }, tools, evaluate);
    this.reserved = deployment === 'ends' ? this.allNodes.length : 0;
    this.faults = (most === 0 ? [] : this.nodes).flatMap((node) => {
      const rollsBack = assumptions.restarts?.rollback === true && hasBackups(node);
      const kinds = rollsBack ? (['crash', 'backup', 'restore'] as const) : (['crash'] as const);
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

  private get stoppingNodes(): readonly Node[] {
    return this.reserved > 0 ? this.allNodes : this.nodes;
  }

  /** The variables that a node which may crash maps through a macro with the operator `M_Unsent`. */
  get outputs(): readonly ModelVariable[] {
    const { layout, places } = this.tools;
    const isOutput = (macro: string | undefined): boolean =>
      layout.mappingMacros.some(({ name, unsent }) => name === macro && unsent !== undefined);
    return this.stoppingNodes
      .flatMap(({ processes }) => processes)
      .flatMap((process) => this.plan.uses[places[process]?.declaration ?? 0] ?? [])
      .filter(({ isWrite, macro }) => isWrite && isOutput(macro))
      .map(({ variable }) => variable);
  }

  /** Throws RestartProblem unless every image maps the nodes that may crash to each other. */
  requireSymmetry(images: readonly SymmetricImage[]): void {
    const { nodes, mayCrash, span } = this.plan;
    const sets = this.nodes.map(({ ids }) => ids);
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
    const { most, deployment } = this.plan.request;
    const volatile = this.allNodes.flatMap((node) => node.volatile);
    return this.withHistory(this.recovered(initial, undefined), {
      // `deployed` needs the rest of the history, which would be dropped without a restart.
      left: deployment === 'begins' ? 1 : most + this.reserved,
      initial: snapshotOf(declared, volatile),
      backups: [],
      nodes: makeSet(this.stoppingNodes.map(({ ids }) => ids)),
      unsent: [],
    });
  }

  /** The first half of a deployment: the states after all nodes have crashed, and the restarts that are left. */
  stopped(state: SlotValues): { readonly states: readonly SlotValues[]; readonly left: number } {
    const { machine, runner } = this.tools;
    let states = [state];
    for (const node of this.allNodes)
      states = states.flatMap((each) => withInterruptedWrites(runner, node, each, each));
    for (const node of this.allNodes)
      states = states.flatMap((each) => afterModelledCrashes(machine, each, node.modelled));
    return {
      states,
      left: (historyIn(state[this.historySlot] as Value) as CrashHistory).left - this.reserved,
    };
  }

  /** The second half, in the new model: all nodes start. `state` has the history of an initial state. */
  deployed(state: SlotValues, left: number, resuming: readonly number[]): readonly SlotValues[] {
    const history = historyIn(state[this.historySlot] as Value) as CrashHistory;
    const volatile = this.allNodes.flatMap((node) => node.volatile);
    const processes = this.allNodes.flatMap((node) => node.processes);
    const continued = this.withHistory(state, { ...history, left: left + this.reserved });
    const reset = withSnapshot(continued, volatile, history.initial);
    return this.restarted({ processes, resuming }, this.recovered(reset, volatile));
  }

  /** Throws StepFailure. */
  successorsOf(state: SlotValues, history: CrashHistory, step: number): readonly SlotValues[] {
    const { kind, node } = this.faults[step - this.first] as (typeof this.faults)[number];
    if (history.left <= this.reserved) return [];
    if (!hasRestartFor(history, node.ids)) return [];
    try {
      if (kind === 'crash') return this.crashed(node, state, history, undefined);
      return kind === 'backup' ? this.backedUp(node, state, history) : this.restored(node, state, history);
    } catch (error) {
      throw failureOf(step, error);
    }
  }

  private backedUp(node: Node, state: SlotValues, history: CrashHistory): readonly SlotValues[] {
    const { left, backups } = history;
    if (backups.length >= left) return [];
    const backup = makeTupleFrom([node.ids, snapshotOf(state, [...node.durable, ...node.partlyDurable])]);
    return [this.withHistory(state, { ...history, backups: [...backups, backup] })];
  }

  private restored(node: Node, state: SlotValues, history: CrashHistory): readonly SlotValues[] {
    return history.backups.flatMap((backup, position) => {
      const [ids, snapshot] = backup as TlaTuple;
      if (!sameValue(ids as Value, node.ids)) return [];
      const backups = history.backups.toSpliced(position, 1);
      return this.crashed(node, state, { ...history, backups }, snapshot);
    });
  }

  private crashed(
    node: Node,
    state: SlotValues,
    history: CrashHistory,
    backup: Value | undefined,
  ): readonly SlotValues[] {
    const { machine, runner } = this.tools;
    const unsent = history.unsent.filter((each) => !sameValue(each.node, node.ids));
    const next = this.withHistory(state, { ...history, left: history.left - 1, unsent });
    const modelled = backup === undefined ? node.modelled : withBackup(node, state, backup);
    return withInterruptedWrites(runner, node, state, next)
      .map((each) => (backup === undefined ? each : withSnapshot(each, node.durable, backup)))
      .flatMap((each) =>
        afterModelledCrashes(machine, withSnapshot(each, node.volatile, history.initial), modelled),
      )
      .flatMap((each) => this.restarted(node, this.recovered(each, node.volatile)));
  }

  /** The states after the processes that do not resume have started afresh. */
  private restarted(
    { processes, resuming }: Pick<Node, 'processes' | 'resuming'>,
    state: SlotValues,
  ): readonly SlotValues[] {
    const fresh = processes.filter((process) => !resuming.includes(process));
    return afterFreshStart(this.tools, fresh, state);
  }

  private recovered(state: SlotValues, volatile: readonly OwnedPart[] | undefined): Value[] {
    const { recovery } = this.plan;
    if (recovery === undefined) return state.slice();
    const record = this.evaluator.evaluate(recovery.index, state, state);
    force(record);
    const site = siteOf(recovery.span);
    const result = recovered(state, record, this.tools.layout, volatile, site);
    if (volatile === undefined) this.requireReset(record as TlaFunctionLike, site);
    return result;
  }

  /** A restart recovers only what it has reset. Any other entry would apply to the first start alone. */
  private requireReset(record: TlaFunctionLike, site: Site): void {
    const { nodes, plan } = this;
    const kept: readonly (readonly [reason: string, variables: readonly ModelVariable[]])[] = [
      ['it is durable', nodes.flatMap(({ stored }) => stored)],
      [
        'its mapping macro defines that',
        nodes.flatMap(({ modelled }) => modelled.map(({ variable }) => variable)),
      ],
      ['it is an input', [...plan.inputs]],
      [
        'other processes may use it too',
        nodes.flatMap(({ shared }) => shared.map(({ variable }) => variable)),
      ],
    ];
    for (const [reason, variables] of kept) {
      const name = variables.find((variable) => record.get(variable.name) !== undefined)?.name;
      if (name === undefined) continue;
      const message = `restarts.recovery names ${name}, but a crash does not reset it, because ${reason}. Remove the entry, or recover the variable in the first step of its archetype.`;
      fail('unknown-variable', message, [], site);
    }
  }

  private withHistory(state: SlotValues, history: CrashHistory): SlotValues {
    return state.with(this.historySlot, historyValue(history));
  }
}

/** The node's modelled variables. The restart operators of those that the backup holds get their elements in it. */
function withBackup(node: Node, state: SlotValues, backup: Value): readonly ModelledCrash[] {
  const earlier = withSnapshot(state, node.partlyDurable, backup);
  return node.modelled.map((each): ModelledCrash => {
    if (node.partlyDurable.every(({ slot }) => slot !== each.slot)) return each;
    const elementAt = (indices: readonly Value[]): Value =>
      indices.reduce((whole, index) => applyFunction(whole, index), earlier[each.slot] as Value);
    return {
      ...each,
      known: undefined,
      crashAt: (indices) => ({ ...each.crashAt(indices), backup: elementAt(indices) }),
    };
  });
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
