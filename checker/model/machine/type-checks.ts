/** Tests the values of a model against the spec's annotations, with the schemas that programs use. */
import * as builders from '../../../runtime/schema/builders.ts';
import { CheckedType } from '../../../runtime/schema/checked-type.ts';
import type { Schema } from '../../../runtime/schema/index.ts';
import { abbreviate } from '../../../runtime/tla/errors.ts';
import { isListable } from '../../../runtime/tla/value.ts';
import { Mismatch } from '../../../runtime/tla/host/mismatch.ts';
import type { Site, Value } from '../../../runtime/tla/index.ts';
import {
  ModelValue,
  TlaFunctionLike,
  TlaSet,
  TlaEvaluationError,
  defaultInitValue,
  makeTupleFrom,
} from '../../../runtime/tla/index.ts';
import type { ParameterAsBuilt } from '../../../runtime/tla/late-reads.ts';
import type { Reference, ReferenceMachine } from './reference.ts';

/** The part of `Machine` that the checked accesses use. The generated code of the types uses all of it. */
export interface TypeCheckMachine extends ReferenceMachine {
  readNested(reference: Reference, indices: readonly Value[]): Value;
}

type Role = 'reads' | 'writes' | 'indices';

interface TypeSet {
  /** `MaxAttempts`, `AWorker.self` or `ABroker.net` */
  readonly name: string;
  /** `parameter` is a value parameter. */
  readonly kind: 'constant' | 'self' | 'parameter' | 'local' | 'reference';
  readonly roles: readonly Role[];
  readonly schema: Schema<unknown>;
  /** The set in the annotation. */
  readonly site: Site;
  /** The results of `typeof` that the set allows anywhere inside an element. */
  readonly primitives: readonly string[];
  /** The value of the constant, or the identities of the archetype's processes. */
  given(): readonly Value[];
}

/** One annotation of a ref parameter, under each of its roles. */
type AccessTypes = Partial<Record<Role, TypeSet>>;

/** Generated code. The annotations are in the spec's order. */
export type TypeSets = (
  machine: TypeCheckMachine,
  schemas: typeof builders,
) => {
  readonly annotations: readonly TypeSet[];
  readonly ids: readonly (() => Value)[];
  readonly constantNames: readonly string[];
};

export class TypeChecks {
  readonly code: TypeSets;
  private readonly machine: TypeCheckMachine;
  private readonly mayStandIn: (value: ModelValue) => boolean;
  private readonly sets: ReturnType<TypeSets>;
  private readonly ofReferences = new Map<string | undefined, readonly AccessTypes[]>();
  private readonly ofVariables = new Map<string | undefined, TypeSet>();
  private primitives: ReadonlyMap<ModelValue, readonly string[]> | undefined;

  /** `mayStandIn` is false for a model value that the program is known to have too. That is no string or integer. */
  constructor(
    machine: TypeCheckMachine,
    code: TypeSets,
    mayStandIn: (value: ModelValue) => boolean = () => true,
  ) {
    this.machine = machine;
    this.code = code;
    this.mayStandIn = mayStandIn;
    const orStandIn = <T>(base: Schema<T>, primitive: string): Schema<T> =>
      new WithStandIns(base as CheckedType<T>, mayStandIn, (value) =>
        this.standsFor(value).includes(primitive),
      );
    this.sets = code(machine, {
      ...builders,
      string: orStandIn(builders.string, 'string'),
      natural: orStandIn(builders.natural, 'number'),
      integer: orStandIn(builders.integer, 'number'),
      where: (base, test, name) => builders.where(base, (value) => this.satisfies(value, test), name),
    });
    for (const set of this.sets.annotations) {
      const { name, kind, roles } = set;
      const byRole = Object.fromEntries(roles.map((role) => [role, set]));
      if (kind === 'reference') this.ofReferences.set(name, [...(this.ofReferences.get(name) ?? []), byRole]);
      else this.ofVariables.set(name, set);
    }
  }

  /** The types of variables, as a compiled module has them. */
  get schemas(): Readonly<Record<string, Schema<unknown>>> {
    return Object.fromEntries([...this.ofVariables.values()].map(({ name, schema }) => [name, schema]));
  }

  /** In each access, `name` is the ref parameter that the code uses. In a procedure, it stands for another. */
  read(name: string, reference: Reference, indices: readonly Value[], site: Site): Value | undefined {
    const all = this.setsOf(name, reference, indices, site);
    const value = reference.read(this.machine, indices);
    if (value !== undefined) for (const sets of all) required(sets.reads, value, 'a read of', site);
    return value;
  }

  readNested(name: string, reference: Reference, indices: readonly Value[], site: Site): Value {
    const all = this.setsOf(name, reference, indices, site);
    const value = this.machine.readNested(reference, indices);
    for (const sets of all) required(sets.reads, value, 'a read of', site);
    return value;
  }

  /** Like `readNested`, in a value that may be lazy. */
  readAsBuilt(
    name: string,
    parameter: ParameterAsBuilt<Reference>,
    indices: readonly Value[],
    site: Site,
  ): Value {
    const all = this.setsOf(name, parameter.reference, indices, site);
    const value = parameter.read(indices, site);
    for (const sets of all) required(sets.reads, value, 'a read of', site);
    return value;
  }

  write(name: string, reference: Reference, indices: readonly Value[], value: Value, site: Site): boolean {
    for (const sets of this.setsOf(name, reference, indices, site))
      required(sets.writes, value, 'a write to', site);
    if (!reference.write(this.machine, indices, value, site)) return false;
    // The write may have changed only a part of a variable, whose type describes the whole.
    const variable = this.ofVariables.get(reference.parameter);
    if (variable !== undefined) required(variable, reference.whole(this.machine), 'a write to', site);
    return true;
  }

  /** Returns the new value of a local or a value parameter. */
  assigned(name: string, value: Value, site: Site): Value {
    const set = this.ofVariables.get(name);
    return required(set, value, set?.kind === 'local' ? 'the local' : 'the parameter', site);
  }

  /** Describes a value of a constant or of `self` that an annotation does not allow. Throws TlaEvaluationError. */
  problemOfGiven(position: number): string | undefined {
    const { schema, name, given } = this.sets.annotations[position] as TypeSet;
    const wrong = given().find((value) => !schema.accepts(value));
    return wrong === undefined ? undefined : schema.problemWith(wrong, name)?.message;
  }

  /** Describes a value that a read of the ref parameter `name` must not give. `place` names that value. */
  problemOfRead(name: string, value: Value, place: string): string | undefined {
    const broken = this.ofReferences.get(name)?.find(({ reads }) => reads?.schema.accepts(value) === false);
    return broken?.reads?.schema.problemWith(value, place)?.message;
  }

  /** True unless an annotation of the ref parameter `name` forbids a write of the value. */
  allowsWrite(name: string, value: Value): boolean {
    return (
      this.ofReferences.get(name)?.every(({ writes }) => writes?.schema.accepts(value) !== false) ?? true
    );
  }

  /** The types that apply to an access. Tests its indices. */
  private setsOf(
    name: string,
    { parameter, through }: Reference,
    indices: readonly Value[],
    site: Site,
  ): readonly AccessTypes[] {
    const outer = this.ofReferences.get(parameter) ?? [];
    const own = name === parameter ? undefined : this.ofReferences.get(name);
    const between = through?.flatMap((each) => this.ofReferences.get(each) ?? []) ?? [];
    const all = own === undefined && through === undefined ? outer : [...(own ?? []), ...between, ...outer];
    for (const sets of all)
      if (sets.indices !== undefined)
        required(
          sets.indices,
          indices.length === 1 ? (indices[0] as Value) : makeTupleFrom(indices),
          'an index of',
          site,
        );
    return all;
  }

  /** A filter such as `n > 0` cannot judge a model value that stands for an integer, so it lets it pass. */
  private satisfies(value: Value, test: (value: Value) => boolean): boolean {
    try {
      return test(value);
    } catch (error) {
      const isStandIn =
        value instanceof ModelValue && this.mayStandIn(value) && this.standsFor(value).length > 0;
      if (isStandIn && error instanceof TlaEvaluationError) return true;
      throw error;
    }
  }

  /**
   * A program has a string or an integer where a model has a model value. The annotations of the constants and identities
   * that contain it say which. Without any it is a string, unless it is a marker such as `Nil = Nil`.
   */
  private standsFor(value: ModelValue): readonly string[] {
    if (this.primitives === undefined) {
      const found = new Map<ModelValue, readonly string[]>();
      // A type such as an unannotated constant says nothing.
      const telling = this.sets.annotations.filter(({ primitives }) => primitives.length > 0);
      for (const { given, primitives } of telling)
        for (const one of modelValuesIn(given())) found.set(one, [...(found.get(one) ?? []), ...primitives]);
      for (const id of modelValuesIn(this.sets.ids.map((id) => id())))
        if (!found.has(id)) found.set(id, ['string']);
      this.primitives = found;
    }
    const annotated = this.primitives.get(value);
    if (annotated !== undefined) return annotated;
    return value === defaultInitValue || this.sets.constantNames.includes(value.name) ? [] : ['string'];
  }
}

function required(set: TypeSet | undefined, value: Value, access: string, site: Site): Value {
  if (set === undefined || set.schema.accepts(value)) return value;
  if (set.kind === 'local' && value === defaultInitValue) return value;
  const { name, schema, site: annotation } = set;
  const problem = schema.problemWith(value, `Wrong type in ${access} ${name}`);
  const message = [
    problem?.message.replace(': ', ':\n  '),
    ...(typeof value === 'object' && !(value instanceof ModelValue) ? [`  value: ${abbreviate(value)}`] : []),
    `  type: ${annotation.text} (${annotation.file}:${annotation.line})`,
  ];
  throw new TlaEvaluationError('wrong-type', message.join('\n'), [value], site);
}

function modelValuesIn(values: readonly Value[]): readonly ModelValue[] {
  return values.flatMap((value) => {
    if (value instanceof ModelValue) return [value];
    if (value instanceof TlaSet) return isListable(value) ? modelValuesIn(value.toArray()) : [];
    if (!(value instanceof TlaFunctionLike) || !isListable(value)) return [];
    return modelValuesIn(
      Array.from({ length: value.size }, (_, at) => [value.keyAt(at), value.valueAt(at)]).flat(),
    );
  });
}

/** STRING, Nat or Int, with the model values that stand for its elements. The rest is the base's. */
class WithStandIns<T> extends CheckedType<T> {
  private readonly base: CheckedType<T>;
  private readonly mayStandIn: (value: ModelValue) => boolean;
  private readonly isStandIn: (value: ModelValue) => boolean;

  constructor(
    base: CheckedType<T>,
    mayStandIn: (value: ModelValue) => boolean,
    isStandIn: (value: ModelValue) => boolean,
  ) {
    super();
    this.base = base;
    this.mayStandIn = mayStandIn;
    this.isStandIn = isStandIn;
  }

  override get expected(): string {
    return this.base.expected;
  }

  override check(value: Value): Mismatch | undefined {
    if (!(value instanceof ModelValue) || value === defaultInitValue || !this.mayStandIn(value))
      return this.base.check(value);
    if (this.isStandIn(value)) return undefined;
    const remedy = `If ${value.name} stands for one, annotate the constant that holds it.`;
    return new Mismatch(() => `${this.mismatch(value).problem()} ${remedy}`);
  }

  override plainOf(value: Value): T {
    return this.base.plainOf(value);
  }

  protected override convertPlain(input: unknown, depth: number, allowsJson: boolean): Value | Mismatch {
    return this.base.convert(input, depth, allowsJson);
  }
}
