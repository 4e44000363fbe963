/**
 * A lazy value must see a `ref` parameter as it was when the value was built:
 *
 *     with (old = [k \in Nat |-> balance[k]]) { balance[1] := 0; paid := old[1]; }
 *
 * The first of these that is possible ensures that:
 *
 * 1. The statement computes all elements of the value (completion.ts). That works with every resource.
 * 2. The statement reads the whole parameter, and the value keeps that *copy*. Values are immutable, so this copies nothing.
 * 3. The value reads the parameter when it is used, and warns if that may have changed. This is left for a map of resources,
 *    which cannot be read as a whole, and for a parameter whose reads may have an effect. A refusal would break the
 *    released programs whose parameter does not change.
 *
 * A check runs this code too. It hears of each read at which a program may warn, and names it in a note of its verdict.
 */
import { completed } from './completion.ts';
import { hasCode } from './errors.ts';
import { applyFunction } from './functions/operators.ts';
import { warn } from './hooks.ts';
import { makeSet } from './sets/enumerated-set.ts';
import type { Site } from './site.ts';
import type { Value } from './value.ts';

const lateReadWarning =
  'A lazy function or set reads a ref parameter that may have changed since the value was built, so it may differ from ' +
  'the spec. The value could not be computed in advance, and cannot keep a copy of a map of resources, a mapped ' +
  'parameter or a parameter without indices. Read what you need into a local first, and build the value from that.';

/** Takes the place of a value that later attempts must compute again. It is recognised by its identity. */
const notKept: Value = makeSet(['not kept']);

/** The `iface` of generated code. A reference is a resource in a program, and a variable in a model. */
interface Reader<Reference> {
  readonly choices: { recall(): Value | undefined; keep(value: Value): Value };
  readNested(reference: Reference, indices: readonly Value[]): Value;
  /** For validation, where the model has a copy, but the program may have had a map, and logged a read of it. */
  noteReadOfCopy?(reference: Reference, indices: readonly Value[], value: Value): void;
  /** For a check: a program may warn of this read. If the model `hasCopy`, only a program with a map of resources does. */
  noteLateRead?(at: Site, hasCopy: boolean): void;
}

/** The reads of the lazy values that one attempt builds. Generated code makes one in each section that needs it. */
export class LateReads<Reference> {
  readonly reader: Reader<Reference>;
  /** Counts the events that may have changed a variable. Two parameters may share one, so any write counts. */
  variableVersion = 0;
  /** The same for a map of resources, which only a write with indices can change. */
  mapVersion = 0;
  #hasIncompleteValue = false;

  constructor(reader: Reader<Reference>) {
    this.reader = reader;
  }

  /**
   * A parameter for one expression to read.
   * @param mayCopy False if a read of the whole may have an effect, or would bypass a mapping macro.
   */
  parameter(reference: Reference, mayCopy = true): ParameterAsBuilt<Reference> {
    return new ParameterAsBuilt(this, reference, mayCopy);
  }

  /** The value of an expression that reads `parameters`. It no longer depends on their future. */
  lasting(parameters: readonly ParameterAsBuilt<Reference>[], compute: () => Value): Value {
    const { value, isComplete } = completed(compute);
    if (!isComplete) for (const parameter of parameters) parameter.takeCopy();
    this.#hasIncompleteValue ||= !isComplete;
    return value;
  }

  /** Like `recall() ?? keep(compute())`, but keeps nothing that may have a lazy part, whose reads expire with this attempt. */
  kept(compute: () => Value): Value {
    const { choices } = this.reader;
    const known = choices.recall();
    if (known !== undefined) return known === notKept ? compute() : known;
    const value = compute();
    choices.keep(this.#hasIncompleteValue ? notKept : value);
    return value;
  }

  /** Follows a write to a parameter without indices. */
  expireVariables(): void {
    this.variableVersion += 1;
  }

  /** Follows any other write, and the end of the attempt. */
  expire(): void {
    this.variableVersion += 1;
    this.mapVersion += 1;
  }
}

/** A `ref` parameter, as the lazy values of one expression see it. */
export class ParameterAsBuilt<Reference> {
  readonly reference: Reference;
  readonly #reads: LateReads<Reference>;
  /** The versions of `#reads` at which the expression was evaluated. */
  readonly #variableVersion: number;
  readonly #mapVersion: number;
  readonly #mayCopy: boolean;
  #copy: Value | undefined = undefined;

  constructor(reads: LateReads<Reference>, reference: Reference, mayCopy: boolean) {
    this.reference = reference;
    this.#reads = reads;
    this.#variableVersion = reads.variableVersion;
    this.#mapVersion = reads.mapVersion;
    this.#mayCopy = mayCopy;
  }

  /** Keeps the whole value of the parameter, if its resource has one. */
  takeCopy(): void {
    try {
      if (this.#mayCopy) this.#copy = this.#reads.reader.readNested(this.reference, []);
    } catch (error) {
      if (!hasCode(error, 'RESOURCE_UNSUPPORTED_OPERATION')) throw error;
    }
  }

  /** Prefers the resource to the copy. Validation then sees the same reads in the model as in a program with a map. */
  read(indices: readonly Value[], at: Site): Value {
    const { reader, variableVersion, mapVersion } = this.#reads;
    const isLate = this.#mapVersion !== mapVersion;
    if (isLate) reader.noteLateRead?.(at, this.#copy !== undefined);
    if (this.#copy !== undefined && this.#variableVersion !== variableVersion) {
      const value = indices.reduce((part, index) => applyFunction(part, index, at), this.#copy);
      reader.noteReadOfCopy?.(this.reference, indices, value);
      return value;
    }
    if (isLate) warn(() => lateReadWarning, at);
    return reader.readNested(this.reference, indices);
  }
}
