import type { LoweredArchetype, ModelLayout, ModelVariable } from '../../../compiler/internals.ts';
import { programCounter, slotOf } from '../../../compiler/internals.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import {
  TlaTuple,
  applyFunction,
  except,
  exceptPath,
  fail,
  fieldOf,
  makeRecordFromObject,
  makeTupleFrom,
  sameValue,
} from '../../../runtime/tla/index.ts';
import type { Reference } from './reference.ts';
import type { RunningStep } from './running-step.ts';
import type { Target } from './target.ts';
import { PlainReference, partsOfArgument, withTarget } from './reference.ts';
import { WholeTarget } from './target.ts';

/** The field of a frame that has its adopted values. It is a keyword, so no variable has that name. */
export const adoptedField = 'variables';

/**
 * Runs procedure calls as pcal.trans translates them. The stack has one record for each pending activation, with the
 * procedure, the return label and the previous values of its parameters and variables.
 */
export class Calls {
  private readonly procedures: readonly {
    readonly name: string;
    readonly variables: readonly ModelVariable[];
  }[];
  private readonly params: readonly (readonly ModelVariable[])[];
  private readonly firstLabels: readonly string[];
  private readonly stack: ModelVariable | undefined;
  private readonly layout: ModelLayout;
  private readonly initialise: (procedure: number) => void;
  private readonly byName: ReadonlyMap<Value, number>;
  private readonly frames = new Map<string, Reference>();

  /** `initialise` sets the variables of a procedure, after its parameters are set. */
  constructor(layout: ModelLayout, initialise: (procedure: number) => void) {
    const variablesOf = (symbols: readonly object[]): readonly ModelVariable[] =>
      symbols.flatMap((symbol) => layout.bySymbol.get(symbol) ?? []);
    this.procedures = layout.procedures.map((procedure) => ({
      name: procedure.name,
      variables: variablesOf([...procedure.params, ...procedure.variables.map(({ symbol }) => symbol)]),
    }));
    this.params = layout.procedures.map(({ params }) => variablesOf(params));
    this.firstLabels = layout.procedures.map(
      (procedure: LoweredArchetype) => procedure.sections[0]?.label ?? 'Done',
    );
    this.stack = layout.stack;
    this.layout = layout;
    this.initialise = initialise;
    this.byName = new Map(this.procedures.map(({ name }, number) => [name, number]));
  }

  call(machine: RunningStep, procedure: number, args: readonly Value[], returnTo: Value): void {
    const frames = this.framesOf(machine);
    this.enter(machine, procedure, args, returnTo, frames);
  }

  /**
   * A call directly followed by `return`. It pops the caller's frame first. If it calls another procedure, pcal.trans
   * does not restore the caller's parameters. MPCal does, as its programs do.
   */
  tailCall(machine: RunningStep, procedure: number, args: readonly Value[]): void {
    const frames = this.framesOf(machine);
    const frame = this.top(frames);
    const caller = this.byName.get(fieldOf(frame, 'procedure')) ?? procedure;
    const { passed, adopted } = this.adopt(machine, procedure, args, frames.length);
    this.restore(machine, frame, this.layout.isModular || caller === procedure ? [] : this.params[caller]);
    this.enter(machine, procedure, passed, fieldOf(frame, 'pc'), frames.slice(1), adopted);
  }

  /**
   * A tail call may pass a reference to a variable of the activation that it ends. The callee's frame then *adopts* that
   * variable, and the reference gets a fourth element: its position among the adopted values.
   * @param level The height of the stack, which is the same before and after the call.
   */
  private adopt(
    machine: RunningStep,
    procedure: number,
    args: readonly Value[],
    level: number,
  ): { readonly passed: readonly Value[]; readonly adopted: readonly Value[] } {
    const { params } = this.layout.procedures[procedure] as LoweredArchetype;
    const targets: TlaTuple[] = [];
    const passed = args.map((argument, position) => {
      if (params[position]?.ref !== true) return argument;
      const { target } = partsOfArgument(argument);
      if (!(target instanceof TlaTuple) || target.valueAt(2) !== level) return argument;
      const isTarget = (other: TlaTuple): boolean => sameValue(other, target);
      if (!targets.some(isTarget)) targets.push(target);
      return withTarget(argument, target.slice(0, 3).append(targets.findIndex(isTarget) + 1));
    });
    return { passed, adopted: targets.map((target) => this.targetOf(target).get(machine)) };
  }

  return(machine: RunningStep): void {
    const frames = this.framesOf(machine);
    const frame = this.top(frames);
    this.restore(machine, frame);
    this.setStack(machine, frames.slice(1));
    setIn(machine, programCounter(this.layout), fieldOf(frame, 'pc'));
  }

  private enter(
    machine: RunningStep,
    procedure: number,
    args: readonly Value[],
    returnTo: Value,
    frames: readonly Value[],
    adopted: readonly Value[] = [],
  ): void {
    const { name, variables } = this.procedures[procedure] as (typeof this.procedures)[number];
    const fields: Record<string, Value> = { procedure: name, pc: returnTo };
    for (const variable of variables) fields[variable.name] = getIn(machine, variable);
    if (adopted.length > 0) fields[adoptedField] = makeTupleFrom([...adopted]);
    this.setStack(machine, [makeRecordFromObject(fields), ...frames]);
    this.params[procedure]?.forEach((parameter, position) => {
      setIn(machine, parameter, args[position] as Value);
    });
    this.initialise(procedure);
    setIn(machine, programCounter(this.layout), this.firstLabels[procedure] as string);
  }

  private restore(machine: RunningStep, frame: Value, kept: readonly ModelVariable[] = []): void {
    const procedure = this.procedures[this.byName.get(fieldOf(frame, 'procedure')) ?? -1];
    for (const variable of procedure?.variables ?? [])
      if (!kept.includes(variable)) setIn(machine, variable, fieldOf(frame, variable.name));
  }

  private framesOf(machine: RunningStep): readonly Value[] {
    const value = this.stack === undefined ? undefined : getIn(machine, this.stack);
    return value instanceof TlaTuple ? value.toArray() : [];
  }

  private setStack(machine: RunningStep, frames: readonly Value[]): void {
    if (this.stack !== undefined) setIn(machine, this.stack, makeTupleFrom(frames));
  }

  private top(frames: readonly Value[]): Value {
    return frames[0] ?? fail('empty-stack', 'Cannot return from a procedure that was not called', []);
  }

  // --- references to variables of procedures ---

  /** Encodes a reference to `variable` in the current activation of `procedure`. */
  frameReference(machine: RunningStep, variable: number, procedure: number): Value {
    return makeTupleFrom([variable, procedure, this.framesOf(machine).length]);
  }

  /** Decodes a value made by `frameReference`. */
  frameVariable(reference: TlaTuple, layout: ModelLayout): Reference {
    const key = reference.toString();
    const known = this.frames.get(key);
    if (known !== undefined) return known;
    const [variable, procedure] = reference.toArray() as readonly number[];
    const made: Reference = new PlainReference(this.targetOf(reference));
    const { name, params, variables } = layout.procedures[procedure as number] as LoweredArchetype;
    const symbols = [...params, ...variables.map(({ symbol }) => symbol)];
    made.parameter = `${name}.${symbols.find((symbol) => layout.bySymbol.get(symbol)?.index === variable)?.name}`;
    this.frames.set(key, made);
    return made;
  }

  private targetOf(reference: TlaTuple): Target {
    const [variable, procedure, level, position] = reference.toArray() as [number, number, number, number?];
    return position === undefined
      ? this.frameTarget(this.layout.variables[variable] as ModelVariable, procedure, level)
      : this.adoptedTarget(level, position);
  }

  private adoptedTarget(level: number, position: number): Target {
    return new FrameTarget(
      (machine) => applyFunction(fieldOf(this.framesOf(machine).at(-level) as Value, adoptedField), position),
      (machine, value) => {
        const frames = this.framesOf(machine);
        const changed = exceptPath(frames.at(-level) as Value, [adoptedField, position], () => value);
        this.setStack(machine, frames.with(-level, changed));
      },
    );
  }

  /**
   * The variable is in its slot while its activation is the procedure's latest. After that it is in the frame that
   * saved it.
   */
  private frameTarget(variable: ModelVariable, procedure: number, level: number): Target {
    const name = this.procedures[procedure]?.name;
    /** The stack index of the frame that saved the variable, or -1. */
    const savedIn = (frames: readonly Value[]): number => {
      for (let position = frames.length - level - 1; position >= 0; position -= 1)
        if (fieldOf(frames[position] as Value, 'procedure') === name) return position;
      return -1;
    };
    return new FrameTarget(
      (machine) => {
        const frames = this.framesOf(machine);
        const position = savedIn(frames);
        return position < 0 ? getIn(machine, variable) : fieldOf(frames[position] as Value, variable.name);
      },
      (machine, value) => {
        const frames = this.framesOf(machine);
        const position = savedIn(frames);
        if (position < 0) setIn(machine, variable, value);
        else
          this.setStack(
            machine,
            frames.with(position, except(frames[position] as Value, variable.name, value)),
          );
      },
    );
  }
}

class FrameTarget extends WholeTarget {
  readonly get: (machine: RunningStep) => Value;
  readonly set: (machine: RunningStep, value: Value) => void;

  constructor(get: (machine: RunningStep) => Value, set: (machine: RunningStep, value: Value) => void) {
    super();
    this.get = get;
    this.set = set;
  }
}

function getIn(machine: RunningStep, variable: ModelVariable): Value {
  return machine.next[slotOf(variable, machine.base)] as Value;
}

function setIn(machine: RunningStep, variable: ModelVariable, value: Value): void {
  machine.next[slotOf(variable, machine.base)] = value;
}
