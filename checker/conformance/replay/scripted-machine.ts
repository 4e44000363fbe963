import type { ModelDeclaration, ModelLayout, ModelSection } from '../../../compiler/internals.ts';
import type { Site, Value } from '../../../runtime/tla/index.ts';
import { TlaTuple, elementAt, elementCount } from '../../../runtime/tla/index.ts';
import type {
  MachineSpec,
  ProcessPlace,
  Program,
  Reference,
  RunnerProcess,
  RunnerStep,
} from '../../model/internals.ts';
import { Machine, Odometer, SectionRunner, noInitialState } from '../../model/internals.ts';
import type { ProcessVariable } from '../binding/process-variables.ts';
import type { Script } from './script.ts';

/** A reference whose reads and writes must be those of the script. */
class ScriptedReference implements Reference {
  private readonly reference: Reference;
  private readonly script: Script;
  readonly parameter: string;
  private readonly hasEffects: boolean;

  constructor(reference: Reference, script: Script, variable: string, hasEffects: boolean) {
    this.reference = reference;
    this.script = script;
    this.parameter = variable;
    this.hasEffects = hasEffects;
  }

  read(machine: Machine, indices: readonly Value[]): Value | undefined {
    return this.script.read(machine, this.reference, this.parameter, indices, this.hasEffects);
  }

  write(machine: Machine, indices: readonly Value[], value: Value, site?: Site): boolean {
    return this.script.write(machine, this.reference, this.parameter, indices, value, site);
  }

  whole(machine: Machine): Value {
    return this.reference.whole(machine);
  }
}

/** A machine whose references and choices follow a script. */
export class ScriptedMachine extends Machine {
  readonly script: Script;
  /** Maps the index of a variable to its name in the logs. */
  private readonly names = new Map<number, string>();
  /** The archetype whose section runs. */
  archetype = '';
  /** References whose reads change something. */
  readonly changedByReads = new Set<Reference>();
  /** The condition that blocked the current run, with the values that it read. Set by detailed programs only. */
  wait: { readonly number: number; readonly values: readonly unknown[] } | undefined;
  /** The read or write that blocked the current run. */
  refusal: number | undefined;
  /** If this is set, it makes all choices, so that they add no outcomes. */
  standIn: Odometer | undefined = undefined;
  /** `M_Unsent` applies to the writes that never left their node. Otherwise they count as delivered. */
  losesUnsent = false;

  constructor(spec: MachineSpec, script: Script) {
    super(spec, () => {
      throw new Error('conformance: sections do not ask for names of the translation');
    });
    const { layout } = spec;
    this.script = script;
    for (const { name, params, variables } of new Set([
      ...layout.declarations.map(({ body }) => body),
      ...layout.procedures,
    ]))
      for (const symbol of [...params, ...variables.map((variable) => variable.symbol)]) {
        const variable = layout.bySymbol.get(symbol);
        if (variable !== undefined) this.names.set(variable.index, `${name}.${symbol.name}`);
      }
  }

  /** The reference behind a procedure's parameter, under the archetype's name for it. */
  protected override referenceTo(value: Value): Reference {
    const [frame] = value instanceof TlaTuple ? value.toArray() : [];
    const name = typeof frame === 'number' ? this.names.get(frame) : `${this.archetype}.${String(value)}`;
    return this.scripted(super.referenceTo(value), name ?? '');
  }

  override choose(_site: number, ceiling: number): number {
    return this.standIn?.choose(ceiling) ?? this.script.choose(ceiling, this.choices);
  }

  override chooseInitial(set: Value, site: Site): Value {
    return this.standIn !== undefined && elementCount(set, site) > 0
      ? elementAt(set, this.standIn.choose(elementCount(set, site)), site)
      : super.chooseInitial(set, site);
  }

  override noteWait(number: number, values: readonly unknown[]): void {
    this.wait = { number, values };
  }

  override print(): void {
    // The program has printed this already.
  }

  /** Called by detailed programs. */
  override noteRefusal(number: number): void {
    this.refusal = number;
  }

  beginRun(): void {
    this.noted = [];
    this.wait = undefined;
    this.refusal = undefined;
  }

  scripted(reference: Reference, name: string): Reference {
    return new ScriptedReference(reference, this.script, name, this.changedByReads.has(reference));
  }
}

/** Runs single sections of processes on a scripted machine. */
export class ScriptedSections extends SectionRunner {
  /** The processes whose initial values only stand in for later ones. They take the first choices that work, and change no resource. */
  deferred: ReadonlySet<number> = new Set();
  /** The reads of initial values must be those of the script. */
  followsScript = false;
  private readonly scripted: ScriptedMachine;
  /** The archetype of each process declaration. */
  private readonly bodies: readonly ModelDeclaration['body'][];
  private readonly variables: readonly ReadonlyMap<string, ProcessVariable>[];
  /** The scripted references of each process, created on first use. */
  private readonly references: (readonly (Reference | undefined)[])[] = [];

  constructor(
    machine: ScriptedMachine,
    program: Program,
    layout: ModelLayout,
    sections: readonly ModelSection[],
    places: readonly ProcessPlace[],
    variables: readonly ReadonlyMap<string, ProcessVariable>[],
  ) {
    super(machine, program, layout, sections, places);
    this.scripted = machine;
    this.bodies = layout.declarations.map(({ body }) => body);
    this.variables = variables;
  }

  /** Switches the machine to the process of a step. */
  prepare(step: number): { readonly process: RunnerProcess; readonly own: RunnerStep } {
    const { process, own } = this.parts(step);
    if (process === undefined || own === undefined) throw new Error('conformance: there is no such step');
    this.enter(process);
    const number = this.steps[step]?.process ?? -1;
    this.scripted.archetype = this.bodies[process.declaration]?.name ?? '';
    this.scripted.references = this.references[number] ??= this.wrapped(process, number);
    return { process, own };
  }

  /** Runs the section of a prepared step; false if it is blocked. */
  section(process: RunnerProcess, own: RunnerStep): boolean {
    return this.runBody(process, own);
  }

  protected override start(process: RunnerProcess): void {
    if (this.deferred.size === 0 && !this.followsScript) return super.start(process);
    const number = this.pcSlots.indexOf(process.pcSlot);
    if (this.followsScript) this.startByScript(process, number);
    else if (this.deferred.has(number)) this.startAsStandIn(process, number);
    else super.start(process);
  }

  private startByScript(process: RunnerProcess, number: number): void {
    const { scripted } = this;
    scripted.references = this.references[number] ??= this.wrapped(process, number);
    super.start(process);
  }

  private startAsStandIn(process: RunnerProcess, number: number): void {
    const { scripted } = this;
    const resources = [...(this.variables[number]?.values() ?? [])]
      .filter(({ kind }) => kind === 'shared')
      .map(({ slot }) => [slot, scripted.next[slot] as Value] as const);
    const choices = new Odometer();
    do {
      scripted.standIn = choices;
      try {
        return super.start(process);
      } catch (error) {
        if (error !== noInitialState) throw error;
      } finally {
        scripted.standIn = undefined;
        for (const [slot, value] of resources) scripted.next[slot] = value;
      }
    } while (choices.advance());
    throw noInitialState;
  }

  private wrapped(process: RunnerProcess, number: number): readonly (Reference | undefined)[] {
    const body = this.bodies[process.declaration];
    return process.references.map((reference, position) => {
      const name = `${body?.name ?? ''}.${body?.params[position]?.name ?? ''}`;
      if (reference === undefined) return undefined;
      const variable = this.variables[number]?.get(name);
      if (variable?.kind === 'shared' && variable.isChangedByReads)
        this.scripted.changedByReads.add(reference);
      return this.scripted.scripted(reference, name);
    });
  }
}
