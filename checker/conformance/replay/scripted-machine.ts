/**
 * Connects the checker's machine to a `Script`.
 *
 * A compiled section asks its `Machine` for every choice, and uses a `Reference` for every `ref` parameter. Replacing
 * those two is enough to make the checker's own code follow a log, so validation has no interpreter of its own.
 */
import type { Site, Value } from '../../../runtime/tla/index.ts';
import { TlaTuple, elementAt, elementCount } from '../../../runtime/tla/index.ts';
import type { MachineSpec, Odometer, Reference } from '../../model/internals.ts';
import { Machine } from '../../model/internals.ts';
import type { Script } from './script.ts';

/** A reference whose reads and writes must be those of the script. */
class ScriptedReference implements Reference {
  private readonly reference: Reference;
  protected readonly script: Script;
  readonly parameter: string;
  private readonly hasEffects: boolean;

  constructor(reference: Reference, script: Script, variable: string, hasEffects: boolean) {
    this.reference = reference;
    this.script = script;
    this.parameter = variable;
    this.hasEffects = hasEffects;
  }

  read(machine: Machine, indices: readonly Value[]): Value | undefined {
    return this.script.read(machine, this.reference, this.loggedName(), indices, this.hasEffects);
  }

  write(machine: Machine, indices: readonly Value[], value: Value, site?: Site): boolean {
    return this.script.write(machine, this.reference, this.loggedName(), indices, value, site);
  }

  noteReadOfCopy(indices: readonly Value[], value: Value): void {
    this.script.noteReadOfCopy(this.loggedName(), indices, value);
  }

  whole(machine: Machine): Value {
    return this.reference.whole(machine);
  }

  protected loggedName(): string {
    return this.parameter;
  }
}

/** A reference to a variable that a tail call has left behind. */
class AdoptedReference extends ScriptedReference {
  protected override loggedName(): string {
    return this.script.nameOfAdopted(this.parameter);
  }
}

/** A machine whose references and choices follow a script. */
export class ScriptedMachine extends Machine {
  readonly script: Script;
  /** By the index of a variable, its name in the logs. */
  private readonly names = new Map<number, string>();
  /** The name of the archetype whose section is running. */
  archetype = '';
  /** References whose reads change something. */
  readonly changedByReads = new Set<Reference>();
  /** The condition that blocked the current run, with the values that it read. Set by detailed programs only. */
  wait: { readonly number: number; readonly values: readonly unknown[] } | undefined;
  /** The read or write that blocked the current run. */
  refusal: number | undefined;
  /** While this is set, it makes all choices in place of `choices`, so that they add no outcomes. */
  provisionalChoices: Odometer | undefined = undefined;
  /** If true, `M_Unsent` applies to the writes that never left their node. Otherwise they count as delivered. */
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
    const [frame, , , adoptedAt] = value instanceof TlaTuple ? value.toArray() : [];
    const name = typeof frame === 'number' ? this.names.get(frame) : `${this.archetype}.${String(value)}`;
    const reference = super.referenceTo(value);
    return adoptedAt === undefined
      ? this.scripted(reference, name ?? '')
      : new AdoptedReference(reference, this.script, name ?? '', false);
  }

  override choose(_site: number, ceiling: number): number {
    return this.provisionalChoices?.choose(ceiling) ?? this.script.choose(ceiling, this.choices);
  }

  override chooseInitial(set: Value, site: Site): Value {
    return this.provisionalChoices !== undefined && elementCount(set, site) > 0
      ? elementAt(set, this.provisionalChoices.choose(elementCount(set, site)), site)
      : super.chooseInitial(set, site);
  }

  override noteWait(number: number, values: readonly unknown[]): void {
    this.wait = { number, values };
  }

  /** Called by lazy values. See runtime/tla/late-reads.ts. */
  noteReadOfCopy(reference: Reference, indices: readonly Value[], value: Value): void {
    if (reference instanceof ScriptedReference) reference.noteReadOfCopy(indices, value);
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
