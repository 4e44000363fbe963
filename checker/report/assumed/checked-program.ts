/** The facts about a spec's archetypes that several rules need. */
import {
  coreNodes,
  definitionUsedBy,
  hasBehaviour,
  isOfLibrary,
  stepExpressions,
  stepsWithin,
  variableUses,
  withCalled,
  withPassedOn,
} from '../../../compiler/internals.ts';
import type {
  CallStep,
  Core,
  CoreArgument,
  CoreDefinition,
  LoweredArchetype,
  ModelVariable,
  ModelLayout,
  Span,
  Step,
} from '../../../compiler/internals.ts';
import { toTlaString } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import type { RealValue } from '../../config/index.ts';
import type { ExecutableModel } from '../../model/executable-model.ts';
import { firstInitialState } from '../../model/first-initial-state.ts';
import type { ModelProcess } from '../../model/index.ts';
import { elementsOf } from '../../model/machine/callers.ts';
import { algorithmFairness } from '../../model/machine/fairness.ts';
import { withMailboxes } from '../../model/machine/mailboxes.ts';
import { partsOfPlan } from '../../model/plan/formula-plan.ts';
import { bodyOf } from '../../model/plan/plan.ts';
import { isLeftOut, programParameters, withAnyResource } from '../../model/plan/program-plan.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { replacedValues } from '../../model/plan/replaced-values.ts';
import { placeOf, placeText, stepName } from '../../trace/index.ts';
import { inSilence } from '../outside-search.ts';
import { firstStates } from './first-states.ts';
import type { Vertex } from './first-states.ts';
import { queuesOf } from './stranded-messages.ts';
import type { Queue } from './stranded-messages.ts';
import { Unfoldings } from './unfoldings.ts';

/** A read or a write of a `ref` parameter, in an archetype or in a procedure. */
export interface Access {
  readonly symbol: object;
  readonly isWrite: boolean;
  readonly span: Span;
}

type Argument = Pick<ProgramParameter, 'variable' | 'declaration'>;

export class CheckedProgram {
  readonly model: ExecutableModel;
  readonly unfoldings: Unfoldings;
  private knownParameters: readonly ProgramParameter[] | undefined;
  private initialValues: readonly Value[] | undefined;
  private knownSteps: readonly Step[] | undefined;
  private knownExpressions: readonly CoreArgument[] | undefined;
  private knownFormulas: readonly CoreArgument[] | undefined;
  private fairProcesses: ReadonlySet<number | undefined> | undefined;
  private knownDefinitions: ReadonlyMap<object, CoreDefinition> | undefined;
  private readonly searches = new Map<string, readonly Vertex[]>();
  private readonly queues = new Map<number, readonly Queue[]>();
  private readonly symbols = new Map<ProgramParameter, ReadonlySet<object>>();

  constructor(model: ExecutableModel) {
    this.model = model;
    this.unfoldings = new Unfoldings(model.spec);
  }

  /** No release had settings. So a new rule that may be wrong about a right spec is a doubt only with them. */
  get hasSettings(): boolean {
    return this.model.lowered.settings !== undefined;
  }

  /** The `ref` arguments of all instances that run, with the resources that a node or its host binds to them. */
  get parameters(): readonly ProgramParameter[] {
    const { spec, lowered } = this.model;
    this.knownParameters ??= programParameters(spec.bound.spec, spec.layout, lowered.settings).map(
      withAnyResource,
    );
    return this.knownParameters;
  }

  /** The statements of all archetypes that run, and of their procedures. */
  get steps(): readonly Step[] {
    this.knownSteps ??= this.bodies.flatMap(allStepsOf);
    return this.knownSteps;
  }

  /** The locals of those archetypes and procedures that have an initial value, each with that value, or with the set of its choices. */
  get initialLocals(): readonly (readonly [local: object, value: Core, relation: '=' | '\\in'])[] {
    return this.bodies
      .flatMap(({ variables }) => variables)
      .flatMap(({ symbol, initial }) =>
        initial === undefined ? [] : [[symbol, initial.value, initial.relation] as const],
      );
  }

  private get bodies(): readonly LoweredArchetype[] {
    return [...new Set(this.runningDeclarations.flatMap((one) => this.bodiesOf(one)))];
  }

  /** Settings say which instances run. Without them, only a resource shows that an instance is part of a program. */
  private get runningDeclarations(): readonly number[] {
    const { spec, lowered } = this.model;
    if (lowered.settings === undefined)
      return [...new Set(this.parameters.map(({ declaration }) => declaration))];
    return spec.layout.declarations.flatMap(({ name, instance }, declaration) =>
      instance === undefined || isLeftOut(name, lowered.settings) ? [] : declaration,
    );
  }

  /** All parts of the expressions in those statements and initial values, and in the definitions that they use. */
  get expressions(): readonly CoreArgument[] {
    this.knownExpressions ??= this.unfoldings.nodesBehind([
      ...this.initialLocals.map(([, value]) => value),
      ...this.steps.flatMap(stepExpressions),
    ]);
    return this.knownExpressions;
  }

  /** All parts of the invariants and properties, and of the definitions that they use. */
  get formulas(): readonly CoreArgument[] {
    this.knownFormulas ??= this.formulasOf(['invariant', 'property']);
    return this.knownFormulas;
  }

  /** The same for the claims in these roles. */
  formulasOf(roles: readonly ('invariant' | 'property')[]): readonly CoreArgument[] {
    const { spec, lowered } = this.model;
    const claims = spec.bound.added.filter((_, position) =>
      roles.some((role) => role === lowered.roles[position]?.role),
    );
    return this.unfoldings.nodesBehind(claims.map(bodyOf));
  }

  /** True if a claim in one of these roles reads the variable. */
  isReadByClaim({ name }: ModelVariable, roles: readonly ('invariant' | 'property')[]): boolean {
    return this.formulasOf(roles).some((node) => node.kind === 'name' && node.symbol.name === name);
  }

  /** The fairness of steps. A model with variables beside its algorithm has the algorithm's only as a formula. */
  get fairness(): ExecutableModel['fairness'] {
    const { fairness, parts, steps } = this.model;
    const { layout, sections, population, plan } = parts;
    const isAssumed = plan.specification.assumptions
      .flatMap(partsOfPlan)
      .some(({ kind }) => kind === 'algorithmFairness');
    return isAssumed
      ? [...fairness, ...algorithmFairness(layout, sections, population.places, steps)]
      : fairness;
  }

  /** A liveness property also claims to hold if a process without fairness dies. */
  mayDie(process: number): boolean {
    return this.model.parts.waiting.checksLiveness === true && !this.isFair(process);
  }

  /** True if the check has restarts, and the processes of this declaration resume after them. */
  isDurable(declaration: number): boolean {
    const { crashes, spec } = this.model;
    return (
      crashes?.plan.durableArchetypes.has(spec.layout.declarations[declaration]?.body.name ?? '') === true
    );
  }

  isFair(process: number): boolean {
    const { steps } = this.model;
    this.fairProcesses ??= new Set(
      this.fairness.flatMap((one) => [...one.steps].map((step) => steps[step]?.process)),
    );
    return this.fairProcesses.has(process);
  }

  /** By their symbols, the definitions of the module, and those in a LET among `expressions`. */
  get definitions(): ReadonlyMap<object, CoreDefinition> {
    if (this.knownDefinitions === undefined) {
      const ofModule = this.model.spec.bound.spec.operators.map(({ definition }) => definition);
      const local = this.expressions.flatMap((node) => (node.kind === 'let' ? node.definitions : []));
      this.knownDefinitions = new Map([...ofModule, ...local].map((one) => [one.symbol, one]));
    }
    return this.knownDefinitions;
  }

  /** Those of them that come from no module of the library. */
  get ownDefinitions(): ReadonlyMap<unknown, CoreDefinition> {
    return new Map([...this.definitions].filter(([, { body }]) => !isOfLibrary(body.span.source)));
  }

  /** The one of `definitions` that an expression names or applies. */
  definitionUsedBy(node: CoreArgument): CoreDefinition | undefined {
    const symbol = definitionUsedBy(node);
    return symbol && this.definitions.get(symbol);
  }

  /** The arguments that get this resource. Binding those of a large spec takes time, so it looks for the macro first. */
  parametersWith(resource: NonNullable<ProgramParameter['model']>): readonly ProgramParameter[] {
    const { spec, lowered } = this.model;
    const isMapped = spec.layout.declarations.some(({ instance }) => instance?.mappings.includes(resource));
    const isClaimed = lowered.settings?.claims.some(({ model }) => model === resource) === true;
    return isMapped || isClaimed ? this.parameters.filter(({ model }) => model === resource) : [];
  }

  /** The mapping macro that the model uses for an argument. With a claim, that is the spec's own. */
  macroOf({ mapping }: ProgramParameter): ModelLayout['mappingMacros'][number] | undefined {
    return this.model.spec.layout.mappingMacros.find(({ name }) => name === (mapping.claim ?? mapping.macro));
  }

  /** The macros of the module Resources via which some instance maps a variable. */
  get builtInMacros(): readonly string[] {
    const { declarations, mappingMacros } = this.model.spec.layout;
    return mappingMacros
      .filter(({ span }) => isOfLibrary(span.source))
      .map(({ name }) => name)
      .filter((name) => declarations.some(({ instance }) => instance?.mappings.includes(name)));
  }

  /**
   * The slots that hold an argument. A global variable has one. An expression, as in `instance A(NewTimer)`, gives each
   * process of that instance a resource and a slot of its own.
   */
  slotsOf({ variable, declaration }: Argument): readonly number[] {
    const { place } = variable;
    if (place.kind === 'shared') return [place.slot];
    return this.model.parts.population.places
      .filter((process) => process.declaration === declaration)
      .map(({ base }) => base + place.offset);
  }

  /** The values of those slots in the first initial state. None if there is no such state. */
  initialValuesOf(argument: Argument): readonly Value[] {
    const { parts, engine } = this.model;
    this.initialValues ??= inSilence(this.model, () =>
      firstInitialState(parts, engine.machine, engine.stepping),
    );
    return this.slotsOf(argument).flatMap((slot) => this.initialValues?.slice(slot, slot + 1) ?? []);
  }

  /** The elements of those values after `arity` indices, each with its indices. */
  initialElementsOf(argument: Argument, arity: number): ReturnType<typeof elementsOf> {
    return this.initialValuesOf(argument).flatMap((value) => elementsOf(value, arity));
  }

  /** The indices of an argument's variable in that state, such as the ids of its mailboxes. */
  keysOf(argument: Argument): readonly Value[] {
    const keys = this.initialElementsOf(argument, 1).flatMap(([indices]) => indices);
    return [...new Map(keys.map((key) => [toTlaString(key), key])).values()];
  }

  /** The largest capacity among the model's mailboxes in an argument's variable. Undefined if one of them has none. */
  boundOfMailboxes(argument: Argument): number | undefined {
    const bounds = this.boundsOfMailboxes(argument);
    return bounds.length === 0 || bounds.includes(Infinity) ? undefined : Math.max(...bounds);
  }

  /** The capacity of each of them, which may be Infinity. */
  boundsOfMailboxes(argument: Argument): readonly number[] {
    const bounds: number[] = [];
    for (const value of this.initialValuesOf(argument))
      withMailboxes(value, (mailbox) => {
        const capacity = mailbox.get('capacity');
        bounds.push(typeof capacity === 'number' && capacity > 0 ? capacity : Infinity);
        return mailbox;
      });
    return bounds;
  }

  /** See first-states.ts. The rules share a search, unless a VIEW makes it depend on their variable of interest. */
  firstStates(slot?: number, mostGenerated?: number): readonly Vertex[] {
    const key = [this.model.hasView ? slot : undefined, mostGenerated].join();
    const vertices = this.searches.get(key) ?? firstStates(this.model, slot, mostGenerated);
    this.searches.set(key, vertices);
    return vertices;
  }

  /** For an argument with mailboxes, the queues that have a message in some state. The first call searches the model. */
  queuesOf(argument: ProgramParameter): readonly Queue[] {
    return this.slotsOf(argument).flatMap((slot) => {
      const queues =
        this.queues.get(slot) ?? queuesOf(this.model, argument, slot, () => this.firstStates(slot));
      this.queues.set(slot, queues);
      return queues;
    });
  }

  /** The numbers of the processes that a declaration starts. */
  processesOf(declaration: number): readonly number[] {
    const { places } = this.model.parts.population;
    return places.flatMap((place, process) => (place.declaration === declaration ? [process] : []));
  }

  /**
   * The nodes of the program. Each lists its processes, by the names of their declarations. Only a rehearsal knows the real
   * sets of ids, so without one these are the model's nodes.
   */
  get startedNodes(): readonly (readonly string[])[] {
    const { lowered, placement, processes } = this.model;
    const namesOf = (node: readonly number[]): readonly string[] =>
      node.map((process) => (processes[process] as ModelProcess).name);
    return lowered.settings?.rehearsal?.nodes ?? placement?.nodes.map(namesOf) ?? [];
  }

  /** The number of processes that those nodes have of an argument's declaration. */
  startedCountOf({ instance }: ProgramParameter): number {
    return this.startedNodes.flat().filter((name) => name === instance.name).length;
  }

  /**
   * The values that the settings give. None without a rehearsal. `checked` is the model's value, which is unknown for a value
   * parameter, and for a constant that a definition replaces.
   */
  get givenValues(): readonly (RealValue & { readonly checked: Value | undefined })[] {
    const { lowered, spec } = this.model;
    const names = lowered.settings === undefined ? [] : replacedValues(spec.layout, lowered.settings);
    const ofModel = new Map([...spec.bound.values].map(([{ name }, value]) => [name, value]));
    return (lowered.settings?.rehearsal?.values ?? [])
      .filter(({ name }) => names.includes(name))
      .map((value) => ({ ...value, checked: ofModel.get(value.name) }));
  }

  /** For each started node, only the processes that write the variable of an argument. */
  startedWritersOf({ variable }: ProgramParameter): readonly (readonly string[])[] {
    const writing = this.parameters
      .filter((one) => one.variable === variable && one.mapping.uses.includes('w'))
      .map(({ instance }) => instance.name);
    return this.startedNodes.map((node) => node.filter((name) => writing.includes(name)));
  }

  /** Such as `Worker(1)`. */
  processName(process: number): string {
    const { name, self } = this.model.processes[process] as ModelProcess;
    return stepName({ process: name, self });
  }

  /** True if the code of a process has a way to its end. */
  mayFinish(process: number): boolean {
    const { places } = this.model.parts.population;
    return this.bodiesOf(places[process]?.declaration as number)
      .flatMap(allStepsOf)
      .some(isFinish);
  }

  /** The archetype of a declaration, and the procedures that it can call. */
  bodiesOf(declaration: number): readonly LoweredArchetype[] {
    const { declarations, procedures } = this.model.spec.layout;
    return [...withCalled([declarations[declaration]?.body as LoweredArchetype], procedures)];
  }

  /** The accesses of one statement, without those of the statements inside it. */
  accessesOf(step: Step): readonly Access[] {
    const reads = readsIn(stepExpressions(step));
    if (step.kind === 'call') return [...reads, ...this.initialReadsOf(step)];
    if (step.kind !== 'read' && step.kind !== 'write') return reads;
    return [...reads, { symbol: step.parameter, isWrite: step.kind === 'write', span: step.span }];
  }

  /** A call evaluates the initial values of the procedure's locals. This gives their reads, by the caller's parameters. */
  private initialReadsOf({ procedure, args }: CallStep): readonly Access[] {
    const callee = this.model.spec.layout.procedures.find(({ name }) => name === procedure);
    if (callee === undefined) return [];
    return readsIn(initialExpressionsOf(callee)).flatMap((read) => {
      const argument = args[callee.params.findIndex((one) => one === read.symbol)];
      return argument?.kind === 'reference' ? [{ ...read, symbol: argument.parameter }] : [];
    });
  }

  /** The arguments of a declaration that an access may reach. A procedure may be called with several. */
  targetsOf({ symbol }: Pick<Access, 'symbol'>, declaration: number): readonly ProgramParameter[] {
    return this.parameters.filter(
      (one) => one.declaration === declaration && this.symbolsOf(one).has(symbol),
    );
  }

  /** The arguments of a declaration that some statements read, also inside their branches. */
  readBy(steps: readonly Step[], declaration: number): readonly ProgramParameter[] {
    const reads = stepsWithin(steps)
      .flatMap((step) => this.accessesOf(step))
      .filter(({ isWrite }) => !isWrite);
    return reads.flatMap((access) => this.targetsOf(access, declaration));
  }

  writtenBy(steps: readonly Step[], declaration: number): readonly ProgramParameter[] {
    const writes = stepsWithin(steps)
      .flatMap((step) => this.accessesOf(step))
      .filter(({ isWrite }) => isWrite);
    return writes.flatMap((access) => this.targetsOf(access, declaration));
  }

  /** True if some step may change a variable. The read of a mapping macro may do so too, unless it only holds a value. */
  mayChange(variable: ModelVariable): boolean {
    const { layout } = this.model.spec;
    const isWritten = layout.declarations
      .flatMap((declaration) => variableUses(declaration, layout, () => false))
      .some((use) => use.variable === variable && use.isWrite);
    return (
      isWritten ||
      this.parameters.some((one) => one.variable === variable && !hasBehaviour(one.model, 'holdsValue'))
    );
  }

  /** The processes that use the global variable of an argument. None if each has its own variable or element. */
  usersOf(argument: ProgramParameter): readonly number[] {
    return this.sharersOf(argument, (uses) => uses !== '');
  }

  /** Those of them that write it. */
  writersOf(argument: ProgramParameter): readonly number[] {
    return this.sharersOf(argument, (uses) => uses.includes('w'));
  }

  private sharersOf({ mapping }: ProgramParameter, isWanted: (uses: string) => boolean): readonly number[] {
    if (mapping.variable === undefined || mapping.isOwnElement === true) return [];
    const sharing = this.parameters.filter(
      (other) => other.mapping.variable === mapping.variable && isWanted(other.mapping.uses),
    );
    return [...new Set(sharing.flatMap(({ declaration }) => this.processesOf(declaration)))];
  }

  /** The argument's parameter, and the parameters of the procedures that it is passed on to. */
  symbolsOf(argument: ProgramParameter): ReadonlySet<object> {
    const symbols =
      this.symbols.get(argument) ?? withPassedOn([argument.parameter], this.bodiesOf(argument.declaration));
    this.symbols.set(argument, symbols);
    return symbols;
  }
}

export function allStepsOf({ sections }: Pick<LoweredArchetype, 'sections'>): readonly Step[] {
  return sections.flatMap(({ body }) => stepsWithin(body));
}

export function initialExpressionsOf({ variables }: LoweredArchetype): readonly Core[] {
  return variables.flatMap(({ initial }) => initial?.value ?? []);
}

/** True for a jump to the end of the process, and for a call that is its last statement. */
function isFinish(step: Step): boolean {
  if (step.kind === 'call') return step.returnTo?.kind === 'done';
  return step.kind === 'jump' && step.target.kind === 'done';
}

function readsIn(expressions: readonly Core[]): readonly Access[] {
  return coreNodes(expressions).flatMap((node) =>
    node.kind === 'nestedRead' ? [{ symbol: node.parameter, isWrite: false, span: node.span }] : [],
  );
}

/** True for a resource whose read takes a new input, and waits if there is none. */
export function isInput({ model }: ProgramParameter): boolean {
  return hasBehaviour(model, 'takesInput');
}

/** Such as `pay.tla:12:5`. */
export function placeTextOf(span: Span): string {
  return placeText(placeOf(span));
}
