/** Works out which nodes may crash, and which parts of the state each of them owns. */
import type { ModelLayout, ModelVariable, Span } from '../../../compiler/internals.ts';
import { slotOf } from '../../../compiler/internals.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import {
  TlaEvaluationError,
  TlaSet,
  asEvaluationError,
  elements,
  makeSet,
  makeTupleFrom,
  sameValue,
  toTlaString,
} from '../../../runtime/tla/index.ts';
import { suggestion } from '../../config/index.ts';
import { isOfResources } from '../plan/built-in.ts';
import type { PlannedPredicate } from '../plan/plan.ts';
import { changesMemory, isOutsideByClaim, isStoredByClaim } from '../plan/program-plan.ts';
import type { PlannedUse, RestartPlan } from '../plan/restart-plan.ts';
import type { ProcessPlace } from './machine.ts';
import { ownersAmong } from './machine.ts';
import type { Evaluate, Placement } from './placement.ts';
import type { Program } from './program.ts';
import type { ElementUse, ModelledCrash, StatePart } from './restart.ts';
import { restartsOf } from './references.ts';
import { RestartProblem } from './restart-problem.ts';
import { modelledCrashes } from './restart.ts';

/** The macros of the module Resources that model a disk. Their variables are durable, and a backup holds them. */
const storageMacros = new Set(['Persistent', 'PersistentLog', 'FileSystem']);
/** Those whose state is partly on a disk. Their restart operators get `crash.backup` when a backup is restored. */
const partlyStoredMacros = new Set(['Task', 'Crdt']);

/** A part that belongs to one node. */
export interface OwnedPart extends StatePart {
  readonly variable: ModelVariable;
  /** Names the part by a value, which a symmetry permutes together with the state. */
  readonly id: Value;
}

/** A variable whose elements a process writes apart from the rest of its step. See interrupted-steps.ts. */
export interface SeparateWrites extends Pick<ModelledCrash, 'variable' | 'slot' | 'arity' | 'macro'> {
  readonly process: number;
}

/** Processes that crash together. */
export interface Node {
  readonly processes: readonly number[];
  /** The set of their ids. */
  readonly ids: Value;
  /** Those that keep their label, locals and stack. */
  readonly resuming: readonly number[];
  readonly volatile: readonly OwnedPart[];
  /** The parts that a backup holds. */
  readonly durable: readonly OwnedPart[];
  /** The variables that it holds too, but whose restart operators decide what to take from it. */
  readonly partlyDurable: readonly OwnedPart[];
  readonly modelled: readonly ModelledCrash[];
  readonly separate: readonly SeparateWrites[];
  /** The variables that survive a crash unchanged, because they are on a disk. */
  readonly stored: readonly ModelVariable[];
  /** The accesses to parts that others can touch too. A crash leaves those alone. */
  readonly shared: readonly PlannedUse[];
}

/** The processes of a spec, and their code. */
export interface NodeSpec {
  readonly layout: ModelLayout;
  readonly places: readonly ProcessPlace[];
  readonly program: Program;
  readonly placement: Placement;
}

/** One use by one process. `keys` is undefined if it may touch any part of the slot. */
interface Access {
  readonly process: number;
  readonly use: PlannedUse;
  readonly slot: number;
  readonly keys: ReadonlyMap<string, Value> | undefined;
}

/** The nodes that may crash. Throws RestartProblem. */
export function crashingNodes(plan: RestartPlan, spec: NodeSpec, evaluate: Evaluate): readonly Node[] {
  return new NodeFinder(plan, spec, evaluate).nodes();
}

/** True if a backup of the node holds anything. */
export function hasBackups({ durable, partlyDurable }: Node): boolean {
  return durable.length + partlyDurable.length > 0;
}

class NodeFinder {
  private readonly plan: RestartPlan;
  private readonly spec: NodeSpec;
  private readonly evaluate: Evaluate;
  /** The processes that are instances of archetypes, by the text of their id. */
  private readonly instances: ReadonlyMap<string, number>;
  private readonly accesses: readonly Access[];

  constructor(plan: RestartPlan, spec: NodeSpec, evaluate: Evaluate) {
    const { places } = spec;
    this.plan = plan;
    this.spec = spec;
    this.evaluate = evaluate;
    this.instances = new Map(
      places.flatMap(({ self }, process) =>
        this.archetypeOf(process) === undefined ? [] : [[toTlaString(self as Value), process] as const],
      ),
    );
    this.accesses = places.flatMap(({ declaration, base, self }, process) =>
      (plan.uses[declaration] ?? []).map((use) => ({
        process,
        use,
        slot: slotOf(use.variable, base),
        keys: this.keysOf(use, self),
      })),
    );
  }

  nodes(): readonly Node[] {
    const { mayCrash, span, request } = this.plan;
    const chosen = mayCrash && this.processesIn(this.valueOf(mayCrash), mayCrash.span, '{1, 2}');
    const groups = this.groups().filter((group) =>
      group.some((process) => chosen?.includes(process) ?? true),
    );
    if (groups.length === 0)
      throw new RestartProblem(
        mayCrash?.span ?? span,
        'No node can crash, because the set of processes is empty.',
        'Check the constants and leaveOut, or check without --restarts.',
      );
    const nodes = groups.map((group) => this.node(group));
    if (request.assumptions.restarts?.rollback === true && !nodes.some(hasBackups))
      throw new RestartProblem(
        span,
        'restarts.rollback is set, but no node that may crash has a durable variable of its own.',
        'Name the variables and archetypes that a backup holds in restarts.durable.',
      );
    return nodes;
  }

  private groups(): readonly (readonly number[])[] {
    const { nodes } = this.plan;
    if (nodes === undefined) return this.spec.placement.nodes;
    const example = '{{1, 2}, {3, 4}}';
    const running = this.spec.placement.nodes.flat();
    const listed = membersOf(this.valueOf(nodes), nodes.span, example).map((ids) =>
      this.processesIn(ids, nodes.span, example).filter((process) => running.includes(process)),
    );
    const grouped = listed.flat();
    const twice = grouped.find((process, position) => grouped.indexOf(process) !== position);
    if (twice !== undefined)
      throw new RestartProblem(
        nodes.span,
        `Process ${toTlaString(this.selfOf(twice))} is in two nodes.`,
        'List each process at most once.',
      );
    const alone = running.filter((process) => !grouped.includes(process));
    return [...listed.filter(({ length }) => length > 0), ...alone.map((process) => [process])].sort(
      ([a = 0], [b = 0]) => a - b,
    );
  }

  private valueOf({ index, span }: PlannedPredicate): Value {
    try {
      return this.evaluate(index);
    } catch (error) {
      if (!(error instanceof TlaEvaluationError)) throw error;
      throw new RestartProblem(
        span,
        `The expression cannot be evaluated: ${error.message}`,
        'Evaluate its parts with mpcal-ts eval to see which one fails.',
      );
    }
  }

  private processesIn(ids: Value, span: Span, example: string): readonly number[] {
    const processes = membersOf(ids, span, example).map((id) => {
      const text = toTlaString(id);
      const process = this.instances.get(text);
      if (process !== undefined) return process;
      const isOrdinary = this.spec.places.some(({ self }) => toTlaString(self as Value) === text);
      throw new RestartProblem(
        span,
        isOrdinary
          ? `Process ${text} is not an instance of an archetype. It models the environment, and never crashes.`
          : `No process has the id ${text}.`,
        suggestion('', this.instances.keys()),
      );
    });
    return processes.sort((a, b) => a - b);
  }

  private keysOf({ keys }: PlannedUse, self: Value | undefined): Access['keys'] {
    if (keys === undefined) return undefined;
    try {
      return new Map(elements(this.evaluate(keys, self)).map((key) => [toTlaString(key), key]));
    } catch (error) {
      // This process may never reach the access. If it does, the search reports the error.
      if (asEvaluationError(error) instanceof TlaEvaluationError) return undefined;
      throw error;
    }
  }

  private node(processes: readonly number[]): Node {
    const { durableArchetypes, durableVariables, inputs, pureMacros } = this.plan;
    const resuming = processes.filter((process) => durableArchetypes.has(this.archetypeOf(process) ?? ''));
    const mapped = modelledCrashes(this.spec, processes, resuming, (slot, indices) =>
      this.usesOf(slot, indices),
    );
    const modelled = mapped
      .filter(({ macro }) => !storageMacros.has(macro))
      .map((each) => (pureMacros.has(each.macro) ? { ...each, known: new WeakMap() } : each));
    const stored = [
      ...[...durableVariables].filter((variable) => mapped.every((each) => each.variable !== variable)),
      ...mapped.filter(({ macro }) => storageMacros.has(macro)).map(({ variable }) => variable),
      ...this.resourcesOf(processes)
        .filter(({ parameter }) => isStoredByClaim(parameter))
        .map(({ parameter }) => parameter.variable)
        .filter((variable) => modelled.every((each) => each.variable !== variable)),
    ];
    const isDurable = (variable: ModelVariable): boolean =>
      stored.includes(variable) ||
      (durableVariables.has(variable) &&
        modelled.every((each) => each.variable !== variable || this.mayBeDisk(each.macro)));
    const outside = this.resourcesOf(processes)
      .filter(({ parameter }) => isOutsideByClaim(parameter))
      .map(({ parameter }) => parameter.variable);
    const isVolatile = ({ variable, slot }: Pick<OwnedPart, 'variable' | 'slot'>): boolean =>
      !isDurable(variable) &&
      !inputs.has(variable) &&
      !outside.includes(variable) &&
      modelled.every((each) => each.slot !== slot);
    const { owned, shared } = this.ownership(processes);
    this.requireOwnBackups(shared.filter(({ use }) => isDurable(use.variable)));
    const reset = owned.filter(isVolatile);
    const inMemory = this.inMemory(processes).filter((part) => !reset.some((other) => contains(other, part)));
    const isKept = ({ use, slot }: Access): boolean =>
      isVolatile({ ...use, slot }) && inMemory.every((part) => part.slot !== slot);
    return {
      processes,
      ids: makeSet(processes.map((process) => this.selfOf(process))),
      resuming,
      volatile: [...reset, ...inMemory],
      durable: [
        ...owned.filter(({ variable }) => isDurable(variable)),
        ...resuming.flatMap((process) => this.frameOf(process)),
      ],
      partlyDurable: processes.flatMap((process) =>
        this.mappedBy(process)
          .filter(
            ({ macro }) => partlyStoredMacros.has(macro) && (macro !== 'Task' || resuming.includes(process)),
          )
          .map(({ variable }) => this.part(variable, process, undefined)),
      ),
      modelled,
      separate: processes.flatMap((process) => this.separateWrites(process, resuming.includes(process))),
      stored,
      shared: shared.filter(isKept).map(({ use }) => use),
    };
  }

  private resourcesOf(processes: readonly number[]): Placement['resources'] {
    return this.spec.placement.resources.filter(({ process }) => processes.includes(process));
  }

  /**
   * The parts that a real node keeps in memory, unless the user has declared otherwise. `ownership` misses some, because
   * it also counts users that the program lacks, such as the processes of `leaveOut`.
   */
  private inMemory(processes: readonly number[]): readonly OwnedPart[] {
    const { durableVariables, inputs } = this.plan;
    const parted = this.spec.placement.ties
      .filter(({ first, second }) => processes.includes(first) !== processes.includes(second))
      .map(({ variable }) => variable);
    const parts = new Map<string, OwnedPart>();
    for (const { process, parameter, indices = [undefined] } of this.resourcesOf(processes)) {
      const { variable } = parameter;
      const isDeclared =
        durableVariables.has(variable) || inputs.has(variable) || parted.includes(variable.name);
      const isModelled = this.mappedBy(process).some((each) => each.variable === variable);
      if (!changesMemory(parameter) || isDeclared || isModelled) continue;
      for (const index of indices) {
        const part = this.part(variable, process, index);
        parts.set(toTlaString(part.id), part);
      }
    }
    return [...parts.values()];
  }

  /** A backup cannot take back what has left the node. Only the user knows whether an own macro keeps its state there. */
  private mayBeDisk(macro: string): boolean {
    const { span, unsent } = this.spec.layout.mappingMacros.find(({ name }) => name === macro) ?? {};
    return unsent === undefined && !isOfResources(span);
  }

  private mappedBy(process: number): ReturnType<typeof restartsOf> {
    const { layout, places, program } = this.spec;
    return restartsOf(places[process] as ProcessPlace, layout, program);
  }

  private usesOf(slot: number, [index]: readonly Value[]): readonly ElementUse[] {
    const key = index === undefined ? undefined : toTlaString(index);
    return this.accesses
      .filter((access) => access.slot === slot && this.archetypeOf(access.process) !== undefined)
      .filter(({ keys }) => key === undefined || (keys?.has(key) ?? true))
      .map(({ process, use }) => ({ process, isWrite: use.isWrite }));
  }

  /** An archetype with storage logs its writes to files there, so they commit with their step. */
  private separateWrites(process: number, isResuming: boolean): readonly SeparateWrites[] {
    const claimed = this.resourcesOf([process])
      .filter(({ parameter }) => isStoredByClaim(parameter) && parameter.model?.startsWith('Persistent'))
      .map(({ parameter }) => parameter.variable);
    const isInStorage = ({ variable, macro }: PlannedUse): boolean =>
      claimed.includes(variable) ||
      (macro === undefined
        ? this.plan.durableVariables.has(variable)
        : macro !== 'FileSystem' && storageMacros.has(macro));
    const hasStorage =
      isResuming || this.accesses.some((access) => access.process === process && isInStorage(access.use));
    return this.mappedBy(process)
      .filter(({ macro }) => macro === 'Replicated' || (macro === 'FileSystem' && !hasStorage))
      .map((mapped) => ({ ...mapped, process }));
  }

  /** A backup that left out a part of a node's disk would hide the very states that `rollback` asks for. */
  private requireOwnBackups([shared]: readonly Access[]): void {
    if (shared === undefined || this.plan.request.assumptions.restarts?.rollback !== true) return;
    const { name } = shared.use.variable;
    throw new RestartProblem(
      this.plan.span,
      `restarts.rollback cannot restore ${name} for process ${toTlaString(this.selfOf(shared.process))}, because other processes may use the same part of it.`,
      `Index ${name} by self or by constants, pass each process its own, or group its users in restarts.nodes. ` +
        'A variable outside all nodes needs no entry in durable and no storage macro.',
    );
  }

  /** The parts that only these processes use, and their accesses to other parts. */
  private ownership(processes: readonly number[]): {
    owned: readonly OwnedPart[];
    shared: readonly Access[];
  } {
    const owned = new Map<string, OwnedPart>();
    const shared: Access[] = [];
    const ofOthers = this.accesses.filter(({ process }) => !processes.includes(process));
    for (const access of this.accesses.filter(({ process }) => processes.includes(process))) {
      const { process, use, slot, keys } = access;
      const rivals = ofOthers.filter((other) => other.slot === slot);
      const own = (index: Value | undefined): void => {
        const part = this.part(use.variable, process, index);
        owned.set(toTlaString(part.id), part);
      };
      if (rivals.length === 0) own(undefined);
      else if (keys === undefined) shared.push(access);
      else
        for (const [text, key] of keys) {
          if (rivals.some((rival) => rival.keys?.has(text) ?? true)) shared.push(access);
          else own(key);
        }
    }
    return { owned: [...owned.values()], shared };
  }

  /** The label, locals and stack of a process. */
  private frameOf(process: number): readonly OwnedPart[] {
    const { layout } = this.spec;
    const place = this.spec.places[process] as ProcessPlace;
    const { params = [], variables = [] } = layout.declarations[place.declaration]?.body ?? {};
    const locals = [...params.filter(({ ref }) => !ref), ...variables.map(({ symbol }) => symbol)];
    const frame = new Set(layout.variables.filter((variable) => ownersAmong(variable, [place]).length > 0));
    // The locals of an archetype with a single instance are in shared slots.
    for (const symbol of locals) frame.add(layout.bySymbol.get(symbol) as ModelVariable);
    for (const symbol of params) if (symbol.ref) frame.delete(layout.bySymbol.get(symbol) as ModelVariable);
    return [...frame].map((variable) => this.part(variable, process, undefined));
  }

  private part(variable: ModelVariable, process: number, index: Value | undefined): OwnedPart {
    const key = variable.place.kind === 'own' ? this.selfOf(process) : index;
    const id = makeTupleFrom(key === undefined ? [variable.index] : [variable.index, key]);
    return { variable, slot: slotOf(variable, (this.spec.places[process] as ProcessPlace).base), index, id };
  }

  private selfOf(process: number): Value {
    return this.spec.places[process]?.self as Value;
  }

  private archetypeOf(process: number): string | undefined {
    return this.spec.layout.declarations[(this.spec.places[process] as ProcessPlace).declaration]?.instance
      ?.archetype;
  }
}

function contains(whole: OwnedPart, part: OwnedPart): boolean {
  return whole.slot === part.slot && (whole.index === undefined || sameValue(whole.id, part.id));
}

function membersOf(set: Value, span: Span, example: string): readonly Value[] {
  if (set instanceof TlaSet && Number.isFinite(set.size)) return elements(set);
  throw new RestartProblem(
    span,
    `${toTlaString(set)} is not a finite set.`,
    `Write the ids of processes as in ${example}.`,
  );
}
