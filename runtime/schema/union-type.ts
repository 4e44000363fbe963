import { Mismatch } from '../tla/host/mismatch.ts';
import { TlaObject, TlaRecord, isModelValue } from '../tla/index.ts';
import type { Value } from '../tla/index.ts';
import { leavesOf } from '../tla/leaves.ts';
import { Ambiguous } from './ambiguous.ts';
import { CheckedType, NoElement } from './checked-type.ts';
import { RecordType, hasFields } from './record-type.ts';
import { LiteralType } from './simple-types.ts';
import { listed } from './wording.ts';

/** Narrows the alternatives by the value in one field, the tag. */
interface Dispatch {
  readonly field: string;
  /** For each tag, the records that allow it, and then `untagged`. */
  readonly byTag: ReadonlyMap<unknown, readonly CheckedType[]>;
  /** The alternatives that have no tag in this field. */
  readonly untagged: readonly CheckedType[];
}

export class UnionType<T> extends CheckedType<T> {
  readonly #alternatives: readonly CheckedType[];
  /** Undefined until first use, because tags may depend on constants. Null if no field can serve. */
  #dispatch: Dispatch | null | undefined;
  /** The record that fitted last. Messages, and the entries inside them, tend to come in runs of one kind. */
  #recent: RecordType<unknown> | undefined;

  constructor(alternatives: readonly CheckedType[]) {
    super();
    this.#alternatives = alternatives.flatMap((type) =>
      type instanceof UnionType ? type.#alternatives : [type],
    );
  }

  override get expected(): string {
    const records = this.#alternatives.filter((type) => type instanceof RecordType).length;
    const expected = (type: CheckedType): string =>
      records > 1 && type instanceof RecordType ? 'a record' : type.expected;
    return listed(this.#alternatives.map(expected), 'or');
  }

  override get literals(): readonly Value[] | undefined {
    const lists = this.#alternatives.map((type) => type.literals);
    return lists.every((list) => list !== undefined) ? lists.flat() : undefined;
  }

  override check(value: Value): Mismatch | undefined {
    if (this.#recent?.fits(value) === true) return undefined;
    const candidates = this.#candidatesFor(value);
    // Working out how a record differs from another shape is slow, and matters only if no alternative fits.
    for (const type of candidates) {
      if (!(type instanceof RecordType) || type === this.#recent || !type.fits(value)) continue;
      this.#recent = type;
      return undefined;
    }
    let nearest: Mismatch | undefined;
    for (const type of candidates) {
      const mismatch = type.check(value);
      if (mismatch === undefined) return undefined;
      nearest = nearer(nearest, mismatch);
    }
    return this.#explain(value, nearest);
  }

  override plainOf(value: Value): T {
    const candidates = this.#candidatesFor(value);
    const type = candidates.length === 1 ? candidates[0] : candidates.find((each) => each.accepts(value));
    return (type as CheckedType).plainOf(value) as T;
  }

  protected override convertPlain(input: unknown, depth: number, allowsJson: boolean): Value | Mismatch {
    const candidates = this.#candidatesFor(input);
    // An array stands for a set only if no alternative takes it as a sequence.
    if (allowsJson && candidates.length > 1) {
      const value = this.convertPlain(input, depth, false);
      if (!(value instanceof Mismatch)) return value;
    }
    let nearest: Mismatch | undefined;
    for (const type of candidates) {
      const value = type.convert(input, depth, allowsJson);
      if (!(value instanceof Mismatch)) return value;
      nearest = nearer(nearest, value);
    }
    return this.#explain(input, nearest);
  }

  /** Several alternatives may fit. The one with the fewest model values leaves the most texts as strings. */
  protected override convertByParts(input: unknown, depth: number, allowsJson: boolean): Value | Mismatch {
    const first = this.convert(input, depth, allowsJson);
    if (first instanceof Mismatch) return first;
    let best = first;
    for (const type of this.#candidatesFor(input)) {
      const value = type.convert(input, depth, allowsJson);
      if (!(value instanceof Mismatch) && markerCount(value) < markerCount(best)) best = value;
    }
    return best;
  }

  #candidatesFor(input: unknown): readonly CheckedType[] {
    if (this.#dispatch === undefined) this.#dispatch = bestDispatch(this.#alternatives);
    const dispatch = this.#dispatch;
    if (dispatch === null) return this.#alternatives;
    const tag = tagIn(input, dispatch.field);
    if (tag === NO_RECORD) return this.#alternatives;
    if (!(tag instanceof Ambiguous)) return dispatch.byTag.get(tag) ?? dispatch.untagged;
    return [tag.withStrings, tag.withMarkers].flatMap((one) => dispatch.byTag.get(one) ?? dispatch.untagged);
  }

  /** Blames an unknown tag, or a part inside the nearest alternative, or else the whole. */
  #explain(input: unknown, nearest: Mismatch | undefined): Mismatch {
    const isInside = nearest !== undefined && nearest.steps.length > 0;
    const dispatch = this.#dispatch;
    if (dispatch) {
      const given = tagIn(input, dispatch.field);
      const tag = given instanceof Ambiguous ? readingAmong(dispatch, given) : given;
      const isUnknown = tag !== NO_RECORD && !dispatch.byTag.has(tag);
      if (isUnknown && (!isInside || (tag !== undefined && nearest.distance > 0))) {
        const tags = new LiteralType([...dispatch.byTag.keys()] as Value[]);
        return (tag === undefined ? tags.missing() : tags.mismatch(tag)).under(dispatch.field);
      }
    }
    return isInside ? nearest : this.mismatch(input);
  }
}

const NO_RECORD = Symbol('no record');

function tagIn(input: unknown, field: string): unknown {
  if (input instanceof TlaRecord) return input.get(field);
  return input instanceof TlaObject || !hasFields(input) ? NO_RECORD : input[field];
}

function readingAmong({ byTag }: Dispatch, tag: Ambiguous): unknown {
  return byTag.has(tag.withMarkers) ? tag.withMarkers : tag.withStrings;
}

function markerCount(value: Value): number {
  return leavesOf(value).filter(isModelValue).length;
}

/** The alternative that went deepest into the input is most likely the intended one. */
function nearer(first: Mismatch | undefined, second: Mismatch): Mismatch {
  if (first === undefined || isOfOtherRecord(first, second)) return second;
  if (isOfOtherRecord(second, first)) return first;
  return (second.steps.length - first.steps.length || first.distance - second.distance) > 0 ? second : first;
}

/**
 * True if the mismatch blames the fields of a record, although those are right for the rival's alternative. Its path
 * is that of the record, and then the name of a field.
 */
function isOfOtherRecord(mismatch: Mismatch, rival: Mismatch): boolean {
  return (
    mismatch.distance > 0 && rival instanceof NoElement && rival.steps.length === mismatch.steps.length - 1
  );
}

/** Chooses the field that has tags in the most alternatives, and among those the one that leaves the fewest candidates. */
function bestDispatch(alternatives: readonly CheckedType[]): Dispatch | null {
  const names = alternatives.flatMap((type) => (type instanceof RecordType ? [...type.fields.keys()] : []));
  const dispatches = Array.from(new Set(names), (field) => dispatchOn(field, alternatives));
  const widest = ({ byTag }: Dispatch): number =>
    Math.max(...Array.from(byTag.values(), (types) => types.length));
  const useful = dispatches.filter(({ untagged }) => alternatives.length - untagged.length > 1);
  return useful.sort((a, b) => a.untagged.length - b.untagged.length || widest(a) - widest(b))[0] ?? null;
}

function dispatchOn(field: string, alternatives: readonly CheckedType[]): Dispatch {
  const byTag = new Map<unknown, CheckedType[]>();
  const untagged: CheckedType[] = [];
  for (const type of alternatives) {
    const tags = type instanceof RecordType ? type.fields.get(field)?.literals : undefined;
    // A Map finds only the values that are identical whenever they are equal.
    if (tags?.every((tag) => typeof tag !== 'object' || isModelValue(tag)) !== true) untagged.push(type);
    else for (const tag of tags) byTag.set(tag, [...(byTag.get(tag) ?? []), type]);
  }
  for (const types of byTag.values()) types.push(...untagged);
  return { field, byTag, untagged };
}
