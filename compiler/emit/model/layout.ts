/**
 * The checker stores a state as one flat array of values. This file assigns each variable its *slot* there.
 *
 * In pcal.trans' translation, a local of a set of processes is one function from ids to values. That would make each
 * step rebuild the function. Here each process has slots of its own instead. With `variables g` and
 * `process (P \in {1, 2}) variables x`:
 *
 *     slot     0    1       2      3       4
 *     holds    g    pc[1]   x[1]   pc[2]   x[2]
 *
 * `g` has the fixed slot 0. `pc` and `x` have the offsets 0 and 1 from the *base* of their process, which is 1 or 3.
 * The ids may depend on constants, so the checker computes the bases.
 *
 * The local of a single process, `process (Q = 3)`, is no function in the translation, so it gets a fixed slot. The
 * variables keep the names that pcal.trans would give them, because properties and traces use those.
 *
 * A variable is *beside* the algorithm if the module declares it with VARIABLES.
 */
import type { ArchetypeParameterSymbol, VariableSymbol } from '../../resolve/index.ts';
import { shownName } from '../../resolve/mpcal-names.ts';
import type { Span } from '../../source/index.ts';
import type { FairnessKind } from '../../syntax/algorithms.ts';
import type {
  Core,
  LoweredAlgorithm,
  LoweredArchetype,
  LoweredInstance,
  LoweredMappingMacro,
  LoweredProcess,
  LoweredVariable,
  Section,
} from '../../lower/index.ts';
import { withCalled } from '../program/called-procedures.ts';
import type { LocalName } from './names.ts';
import { distinctNames } from './names.ts';

type StateSymbol = VariableSymbol | ArchetypeParameterSymbol;

/** A variable's slot in the state array: either fixed, or relative to the first slot of its process. */
export type ModelPlace =
  { readonly kind: 'shared'; readonly slot: number } | { readonly kind: 'own'; readonly offset: number };

/** A TLA+ variable, declared by pcal.trans or by the module itself. */
export interface ModelVariable {
  readonly name: string;
  /** Its index in `ModelLayout.variables`. */
  readonly index: number;
  readonly place: ModelPlace;
  /** The indices of the process declarations that have the variable. Undefined for shared variables. */
  readonly owners: readonly number[] | undefined;
  /**
   * True if the spec has an algorithm, and VARIABLES declares this variable outside it. It is then not in `vars`, and
   * the algorithm's steps do not constrain it.
   */
  readonly isBeside: boolean;
}

/** A variable whose name is not final yet. */
interface Draft extends ModelVariable {
  name: string;
}

/** A `process` declaration or archetype instance, or the algorithm itself if it has no processes. */
export interface ModelDeclaration {
  readonly name: string;
  readonly span: Span;
  readonly fairness: FairnessKind;
  /** See `LoweredProcess`. */
  readonly unfairProcedures?: readonly string[] | undefined;
  readonly relation: '=' | '\\in';
  /** Undefined for an algorithm without processes. */
  readonly id: Core | undefined;
  readonly body: LoweredArchetype;
  readonly instance: LoweredInstance | undefined;
  /** The number of slots per process, or 0 for an algorithm without processes. */
  readonly size: number;
}

/**
 * The layout of a state: the algorithm's shared variables, then the module's variables, then the slots of each process
 * in declaration order.
 */
export interface ModelLayout {
  readonly variables: readonly ModelVariable[];
  readonly globals: readonly LoweredVariable[];
  /** The number of fixed slots. The first process has its base here. */
  readonly sharedSize: number;
  /** The number of fixed slots that belong to the algorithm. They come first, so this is at most `sharedSize`. */
  readonly ownSharedSize: number;
  /** A shared slot without a variable, in which the checker keeps the history of restarts. */
  readonly historySlot?: number;
  readonly declarations: readonly ModelDeclaration[];
  readonly procedures: readonly LoweredArchetype[];
  readonly mappingMacros: readonly LoweredMappingMacro[];
  /** See `LoweredAlgorithm`. */
  readonly fairMark?: LoweredAlgorithm['fairMark'];
  /** See `LoweredAlgorithm`. */
  readonly isModular: boolean;
  /** True if the algorithm has no processes. */
  readonly isSequential: boolean;
  /** True if the next-state action is weakly fair. */
  readonly isFair: boolean;
  /** True if the algorithm may stutter once all processes have ended. */
  readonly stuttersWhenDone: boolean;
  /** Undefined without an algorithm. */
  readonly pc: ModelVariable | undefined;
  /** Undefined without procedures. */
  readonly stack: ModelVariable | undefined;
  /** The variable of each symbol. `pc` and `stack` have no symbol. */
  readonly bySymbol: ReadonlyMap<object, ModelVariable>;
}

/** Lays out the variables of a spec's modules and of its algorithm, if it has one. */
export function modelLayout(
  algorithm: LoweredAlgorithm | undefined,
  variables: readonly VariableSymbol[] = [],
): ModelLayout {
  return algorithm === undefined ? plainLayout(variables) : new LayoutBuilder(algorithm, variables).build();
}

/** Without an algorithm each variable has one slot, and there are no processes. */
function plainLayout(symbols: readonly VariableSymbol[]): ModelLayout {
  const variables = symbols.map(({ name }, index): ModelVariable => ({
    name,
    index,
    place: { kind: 'shared', slot: index },
    owners: undefined,
    isBeside: false,
  }));
  return {
    variables,
    globals: [],
    sharedSize: variables.length,
    ownSharedSize: variables.length,
    declarations: [],
    procedures: [],
    mappingMacros: [],
    isModular: false,
    isSequential: true,
    isFair: false,
    stuttersWhenDone: false,
    pc: undefined,
    stack: undefined,
    bySymbol: new Map(symbols.map((symbol, index) => [symbol, variables[index] as ModelVariable])),
  };
}

/** The `pc` of a layout that has processes. */
export function programCounter({ pc }: ModelLayout): ModelVariable {
  if (pc === undefined) throw new Error('model: the layout has no algorithm');
  return pc;
}

/** The slot of a variable in a state, for the process whose own slots start at `base`. */
export function slotOf({ place }: ModelVariable, base: number): number {
  return place.kind === 'shared' ? place.slot : base + place.offset;
}

/** True if the slot belongs to a variable declared outside the algorithm. */
export function isSlotBeside({ ownSharedSize, sharedSize }: ModelLayout, slot: number): boolean {
  return slot >= ownSharedSize && slot < sharedSize;
}

/** The variables declared outside the algorithm. */
export function variablesBeside({ variables }: ModelLayout): readonly ModelVariable[] {
  return variables.filter(({ isBeside }) => isBeside);
}

/** A procedure's parameters as variables with initial values. */
export function parameterVariables(procedure: LoweredArchetype): readonly {
  readonly symbol: StateSymbol;
  readonly initial: LoweredVariable['initial'];
}[] {
  return procedure.params.map((symbol, position) => ({
    symbol,
    initial: procedure.paramInitials[position],
  }));
}

class LayoutBuilder {
  private readonly algorithm: LoweredAlgorithm;
  private readonly beside: readonly VariableSymbol[];
  private readonly variables: Draft[] = [];
  private readonly locals: { readonly variable: Draft; readonly local: LocalName }[] = [];
  private readonly bySymbol = new Map<object, ModelVariable>();
  private readonly isSequential: boolean;
  private sharedSize = 0;
  /** The number of slots that every process has: pc, the stack and procedure variables. */
  private headSize = 0;

  constructor(algorithm: LoweredAlgorithm, beside: readonly VariableSymbol[]) {
    this.algorithm = algorithm;
    this.beside = beside;
    this.isSequential = algorithm.processes.some(({ id }) => id === undefined);
  }

  build(): ModelLayout {
    const { algorithm, isSequential } = this;
    const bodies = this.bodies();
    const allOwners = isSequential ? undefined : bodies.map((_, number) => number);
    for (const { symbol } of algorithm.globals) this.shared(symbol.name, symbol);
    const pc = this.perProcess(this.isOwnName('pc') ? 'pc_' : 'pc', undefined, allOwners);
    const stack =
      algorithm.procedures.length === 0 ? undefined : this.perProcess('stack', undefined, allOwners);
    for (const procedure of algorithm.procedures) {
      for (const { symbol } of parameterVariables(procedure))
        this.local(this.perProcess(shownName(symbol), symbol, allOwners), 'parameter', procedure.name);
      for (const { symbol } of procedure.variables)
        this.local(
          this.perProcess(shownName(symbol), symbol, allOwners),
          'procedure variable',
          procedure.name,
        );
    }
    const sizes = this.ownVariables(bodies);
    const ownSharedSize = this.sharedSize;
    for (const symbol of this.beside) this.shared(symbol.name, symbol, true);
    this.disambiguateNames();
    return {
      variables: this.variables,
      globals: algorithm.globals,
      sharedSize: this.sharedSize,
      ownSharedSize,
      declarations: bodies.map((body, number) => ({
        ...body,
        size: isSequential ? 0 : (sizes[number] ?? 0),
      })),
      procedures: algorithm.procedures,
      mappingMacros: algorithm.mappingMacros,
      fairMark: algorithm.fairMark,
      isModular: algorithm.isModular,
      isSequential,
      isFair: algorithm.fair,
      stuttersWhenDone: algorithm.stuttersWhenDone,
      pc,
      stack,
      bySymbol: this.bySymbol,
    };
  }

  /**
   * True if the algorithm declares a variable of this name. It may use the name `pc` if each process is one endless
   * loop, since pcal.trans then omits its own.
   */
  private isOwnName(name: string): boolean {
    const { globals, processes } = this.algorithm;
    return [...globals, ...processes.flatMap(({ variables }) => variables)].some(
      ({ symbol }) => symbol.name === name,
    );
  }

  /** The plain processes, followed by the instances of archetypes. */
  private bodies(): readonly Omit<ModelDeclaration, 'size'>[] {
    const { processes, instances } = this.algorithm;
    const archetypes = new Map(this.algorithm.archetypes.map((body) => [body.name, body]));
    return [
      ...processes.map((process) => ({
        ...head(process),
        unfairProcedures: process.unfairProcedures,
        span: process.nameSpan,
        body: asBody(process),
        instance: undefined,
      })),
      ...instances.flatMap((instance) => {
        const body = archetypes.get(instance.archetype);
        return body === undefined ? [] : [{ ...head(instance), span: instance.span, body, instance }];
      }),
    ];
  }

  /** Lays out process locals. Returns the number of slots per process for each declaration. */
  private ownVariables(bodies: readonly Omit<ModelDeclaration, 'size'>[]): readonly number[] {
    const sizes = bodies.map(() => this.headSize);
    const ownersOf = new Map<LoweredArchetype, number[]>();
    bodies.forEach(({ body }, number) => {
      const known = ownersOf.get(body);
      if (known === undefined) ownersOf.set(body, [number]);
      else known.push(number);
    });
    for (const [body, owners] of ownersOf) {
      const [only] = owners;
      const single = owners.length === 1 && bodies[only ?? 0]?.relation === '=';
      let offset = this.headSize;
      for (const symbol of ownSymbols(
        body,
        owners.flatMap((owner) => bodies[owner]?.instance ?? []),
      )) {
        if (single) {
          this.local(this.shared(shownName(symbol), symbol), 'process variable', body.name);
          continue;
        }
        const having = owners.filter((owner) => isGiven(symbol, body, bodies[owner]?.instance));
        const variable = this.add(shownName(symbol), { kind: 'own', offset }, having, symbol);
        this.local(variable, 'process variable', body.name);
        offset += 1;
      }
      for (const owner of owners) sizes[owner] = offset;
    }
    return sizes;
  }

  /** Notes a variable that may have to be renamed, because its name is only local to its owner. */
  private local(variable: Draft, kind: LocalName['kind'], owner: string): void {
    this.locals.push({ variable, local: { written: variable.name, kind, owner } });
  }

  private disambiguateNames(): void {
    const local = new Set<ModelVariable>(this.locals.map(({ variable }) => variable));
    const globals = this.variables.filter((variable) => !local.has(variable));
    const names = distinctNames(
      new Set(globals.map(({ name }) => name)),
      this.locals.map((entry) => entry.local),
    );
    for (const [index, { variable }] of this.locals.entries()) variable.name = names[index] ?? variable.name;
  }

  /**
   * Adds a variable that every process has. Without `owners` the algorithm has no processes, and the variable gets a
   * fixed slot.
   */
  private perProcess(
    name: string,
    symbol: StateSymbol | undefined,
    owners: readonly number[] | undefined,
  ): Draft {
    if (owners === undefined) return this.shared(name, symbol);
    const variable = this.add(name, { kind: 'own', offset: this.headSize }, owners, symbol);
    this.headSize += 1;
    return variable;
  }

  private shared(name: string, symbol: StateSymbol | undefined, isBeside = false): Draft {
    const variable = this.add(name, { kind: 'shared', slot: this.sharedSize }, undefined, symbol, isBeside);
    this.sharedSize += 1;
    return variable;
  }

  private add(
    name: string,
    place: ModelPlace,
    owners: readonly number[] | undefined,
    symbol: StateSymbol | undefined,
    isBeside = false,
  ): Draft {
    const variable: Draft = { name, index: this.variables.length, place, owners, isBeside };
    this.variables.push(variable);
    if (symbol !== undefined) this.bySymbol.set(symbol, variable);
    return variable;
  }
}

/** True if the instance owns the variable. A `ref` parameter is owned only if its argument is an expression. */
function isGiven(symbol: StateSymbol, { params }: LoweredArchetype, instance?: LoweredInstance): boolean {
  if (symbol.kind !== 'archetypeParameter' || !symbol.ref) return true;
  return instance?.args[params.indexOf(symbol)]?.kind === 'value';
}

/**
 * The variables of a process or archetype: its locals, its value parameters, and the `ref` parameters to which some
 * instance passes an expression.
 */
function ownSymbols(body: LoweredArchetype, instances: readonly LoweredInstance[]): readonly StateSymbol[] {
  const params = body.params.filter(
    (parameter, position) => !parameter.ref || instances.some(({ args }) => args[position]?.kind === 'value'),
  );
  return [...params, ...body.variables.map(({ symbol }) => symbol)];
}

function head<T extends Pick<ModelDeclaration, 'name' | 'fairness' | 'relation' | 'id'>>(
  declaration: T,
): Pick<ModelDeclaration, 'name' | 'fairness' | 'relation' | 'id'> {
  const { name, fairness, relation, id } = declaration;
  return { name, fairness, relation, id };
}

function asBody(process: LoweredProcess): LoweredArchetype {
  const { name, span, variables, sections } = process;
  return { kind: 'archetype', name, span, params: [], paramInitials: [], variables, sections };
}

/** A critical section with the archetype, procedure or process it belongs to. */
export interface ModelSection {
  readonly body: LoweredArchetype;
  readonly section: Section;
}

/** A model's sections in the order of the emitted table: each body once, then the procedures. */
export function modelSections(layout: ModelLayout): readonly ModelSection[] {
  const bodies = new Set([...layout.declarations.map(({ body }) => body), ...layout.procedures]);
  return [...bodies].flatMap((body) => body.sections.map((section) => ({ body, section })));
}

/**
 * The variable for a symbol, if it is shared or belongs to every process that runs the body. A procedure is run by all
 * processes that can reach it through calls.
 */
export function ownVariable(
  layout: ModelLayout,
  body: LoweredArchetype,
  symbol: object,
): ModelVariable | undefined {
  const variable = layout.bySymbol.get(symbol);
  if (variable?.owners === undefined) return variable;
  const { owners } = variable;
  return layout.declarations.every((_, number) => owners.includes(number) || !runs(layout, number, body))
    ? variable
    : undefined;
}

/** True if the processes of a declaration can reach a body. */
function runs({ declarations, procedures }: ModelLayout, number: number, body: LoweredArchetype): boolean {
  const own = declarations[number]?.body;
  if (own === undefined || !procedures.includes(body)) return own === body;
  return withCalled([own], procedures).has(body);
}
