import { recordOf } from '../tla/functions/function.ts';
import { Mismatch } from '../tla/host/mismatch.ts';
import { isPlainObject, setField, tagOf } from '../tla/host/plain.ts';
import type { Fields } from '../tla/host/plain.ts';
import { TlaRecord, recordShape } from '../tla/index.ts';
import type { RecordShape, TlaFunctionLike, Value } from '../tla/index.ts';
import { CheckedType } from './checked-type.ts';
import type { Scalars } from './checked-type.ts';
import { tableOf } from './collection-types.ts';
import { listed } from './wording.ts';

/** TypeScript lets an instance of a class pass as a record type. Its own fields are checked like any others. */
export function hasFields(input: unknown): input is Fields {
  return isPlainObject(input) || tagOf(input) === 'Object';
}

/** Records with exactly the given fields. */
export class RecordType<T> extends CheckedType<T> {
  /** In the order of the spec, which plain objects and messages follow. */
  readonly fields: ReadonlyMap<string, CheckedType>;
  readonly #shape: RecordShape;
  /** In the order of the shape. */
  readonly #types: readonly CheckedType[];
  /** The `scalars` of each type. */
  readonly #scalars: readonly Scalars[];
  /** For each field in the order of the spec, its position in the shape. */
  readonly #positions: readonly number[];

  constructor(fields: ReadonlyMap<string, CheckedType>) {
    super();
    this.fields = fields;
    this.#shape = recordShape([...fields.keys()]);
    this.#types = this.#shape.names.map((name) => fields.get(name) as CheckedType);
    this.#scalars = this.#types.map((type) => type.scalars);
    this.#positions = Array.from(fields.keys(), (name) => this.#shape.indexOf(name));
  }

  override get expected(): string {
    return `a record with ${this.#namedFields}`;
  }

  get #namedFields(): string {
    return `the field${this.fields.size === 1 ? '' : 's'} ${listed([...this.fields.keys()], 'and')}`;
  }

  /** A quick `accepts`, which fails for the rare element that is not a TlaRecord. */
  fits(value: Value): boolean {
    return this.#hasShapeOf(value) && this.#checkFields(value.fields) === undefined;
  }

  #hasShapeOf(value: Value): value is TlaRecord {
    return value instanceof TlaRecord && this.#shape.equals(value.shape);
  }

  override check(value: Value): Mismatch | undefined {
    return this.#hasShapeOf(value) ? this.#checkFields(value.fields) : this.#checkTable(value);
  }

  #checkFields(fields: readonly Value[]): Mismatch | undefined {
    const types = this.#types;
    const scalars = this.#scalars;
    for (let i = 0; i < types.length; i++) {
      const field = fields[i] as Value;
      if ((scalars[i] as Scalars).has(field)) continue;
      const mismatch = (types[i] as CheckedType).check(field);
      if (mismatch !== undefined) return mismatch.under(this.#shape.names[i] as string);
    }
    return undefined;
  }

  /** A lazy function, or one with very many fields, may be a record without being a TlaRecord. */
  #checkTable(value: Value): Mismatch | undefined {
    const table = tableOf(value);
    if (table === undefined) return this.mismatch(value);
    const names = Array.from({ length: table.size }, (_, i) => table.keyAt(i));
    if (!names.every((name) => typeof name === 'string')) return this.mismatch(value);
    return this.#checkNames(names) ?? this.#checkFields(names.map((_, i) => table.valueAt(i)));
  }

  override plainOf(value: Value): T {
    const object: Record<string, unknown> = {};
    for (const i of this.#positions) {
      const field = (value as TlaFunctionLike).valueAt(i);
      const plain = typeof field === 'object' ? (this.#types[i] as CheckedType).plainOf(field) : field;
      setField(object, this.#shape.names[i] as string, plain);
    }
    return object as T;
  }

  protected override convertPlain(input: unknown, depth: number, allowsJson: boolean): Value | Mismatch {
    if (!hasFields(input)) return this.mismatch(input);
    const { names } = this.#shape;
    const keys = Object.keys(input);
    const wrongNames = this.#checkNames(keys);
    if (wrongNames !== undefined) return wrongNames;
    const values: Value[] = [];
    for (let i = 0; i < names.length; i++) {
      const name = names[i] as string;
      const value = (this.#types[i] as CheckedType).convert(input[name], depth + 1, allowsJson);
      if (value instanceof Mismatch) return value.under(name);
      values.push(value);
    }
    return recordOf(this.#shape, values);
  }

  /** An unknown field is reported before a missing one, because a misspelt name causes both. */
  #checkNames(names: readonly string[]): Mismatch | undefined {
    let known = 0;
    for (const name of names) if (this.#shape.indexOfField(name) >= 0) known++;
    if (known === names.length && known === this.#types.length) return undefined;
    const distance = names.length + this.#types.length - 2 * known;
    const unknown = names.find((name) => !this.fields.has(name));
    const name = unknown ?? ([...this.fields.keys()].find((field) => !names.includes(field)) as string);
    const mismatch =
      this.fields.get(name)?.missing() ??
      new Mismatch(() => `is in an unknown field. The record must have ${this.#namedFields}.`);
    mismatch.distance = distance;
    return mismatch.under(name);
  }
}
