/**
 * Reads and writes frames by the spec's names.
 *
 * Each archetype and procedure has a generated class of frames, and its fields need not have the names of the
 * variables. Inspection, dry runs and stored states must handle any of them. `Routines` gives them the names and the
 * call stack, and the functions below it change the stack for `call` and `return`.
 */
import { recordMaker } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import type { Frame, MPCalArchetype } from '../archetype.ts';
import { shortName } from '../setup/binding.ts';
import type { Resource } from '../resource.ts';

/** An archetype or a procedure. */
export interface Routine {
  readonly name: string;
  readonly valueParameters: readonly string[];
  /** The value parameters, then the locals. */
  readonly variables: readonly string[];
  readonly references: readonly string[];
  readonly newFrame: () => Frame;
  /** The field of a frame that holds a parameter or variable. */
  fieldOf(name: string): string;
}

/** One level of the call stack. */
export interface Activation {
  readonly routine: Routine;
  readonly frame: Frame;
  /** The jump table index at which it continues, or DONE. */
  readonly label: number;
}

/** The cache of `Routines.of`. */
const routinesOfArchetypes = new WeakMap<MPCalArchetype, Routines>();

/** An archetype and the procedures that it may call. */
export class Routines {
  readonly main: Routine;
  readonly procedures: readonly Routine[];
  /** Makes a record of all variables of the archetype. */
  readonly variablesRecord: (values: Value[]) => Value;
  /** The procedure for each class of frames. */
  private readonly byClass: ReadonlyMap<unknown, Routine>;

  /** Cached, because a node may run thousands of instances of one archetype. */
  static of(archetype: MPCalArchetype): Routines {
    let routines = routinesOfArchetypes.get(archetype);
    if (routines === undefined) {
      routines = new Routines(archetype);
      routinesOfArchetypes.set(archetype, routines);
    }
    return routines;
  }

  private constructor(archetype: MPCalArchetype) {
    const { requiredRefParams, requiredValParams, procTable } = archetype;
    this.main = routineOf(archetype, requiredRefParams.map(shortName), requiredValParams.map(shortName));
    this.procedures = procTable.map((each) => routineOf(each, each.refParams, each.valParams));
    this.variablesRecord = recordMaker(this.main.variables);
    this.byClass = new Map(this.procedures.map((routine) => [routine.newFrame().constructor, routine]));
  }

  routineOf(frame: Frame): Routine {
    return frame.caller === undefined ? this.main : (this.byClass.get(frame.constructor) as Routine);
  }

  /** The call stack that ends in `top`, from the archetype upwards. */
  stackOf(top: Frame, topLabel: number): readonly Activation[] {
    const stack: Activation[] = [];
    let frame = top;
    let label = topLabel;
    while (frame.caller !== undefined) {
      stack.push({ routine: this.routineOf(frame), frame, label });
      label = frame.returnLabel;
      frame = frame.caller;
    }
    stack.push({ routine: this.main, frame, label });
    return stack.reverse();
  }
}

function routineOf(
  {
    name,
    locals,
    newFrame,
    fieldNames = {},
  }: Pick<MPCalArchetype, 'name' | 'locals' | 'newFrame' | 'fieldNames'>,
  references: readonly string[],
  valueParameters: readonly string[],
): Routine {
  const fields = new Map(Object.entries(fieldNames));
  const fieldOf = (variable: string): string => fields.get(variable) ?? variable;
  return { name, valueParameters, variables: [...valueParameters, ...locals], references, newFrame, fieldOf };
}

/** A view of the frame's variables, by field. */
export function valuesIn(frame: Frame): Record<string, Value> {
  return frame as unknown as Record<string, Value>;
}

/** A view of the frame's `ref` parameters, by field. */
export function referencesIn(frame: Frame): Record<string, Resource> {
  return frame as unknown as Record<string, Resource>;
}

/** A frame with the same fields, so that changes to one leave the other as it was. */
export function copyOf(frame: Frame): Frame {
  return Object.assign(Object.create(Object.getPrototypeOf(frame) as object) as Frame, frame);
}

/** Puts a procedure's frame on top of the stack, and returns it. */
export function calledBy(caller: Frame, callee: Frame, returnLabel: number): Frame {
  callee.caller = caller;
  callee.returnLabel = returnLabel;
  return callee;
}

/** Replaces the top of the stack, as a tail call does. Returns the new top. */
export function inPlaceOf(top: Frame, callee: Frame): Frame {
  callee.caller = top.caller;
  callee.returnLabel = top.returnLabel;
  return callee;
}

/** The top of the stack after a `return`. The archetype's own frame has no caller, and stays. */
export function afterReturnFrom(top: Frame): Frame {
  return top.caller ?? top;
}
