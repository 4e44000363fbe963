/**
 * Decides which mismatches deserve a warning, and words the warnings.
 *
 * A mismatch at one visit proves little. An operator, a macro or a procedure may serve several types, so a field or a
 * tag in it is wrong only if it fits none of them. Each suspicious visit is therefore only recorded, and judged at the
 * end, when all visits are known.
 *
 * A finding is *in doubt* if the value may never get there, or its type is only a guess. Then only an evident
 * misspelling counts: a word that is close to a right one, and occurs nowhere else in the spec.
 */
import { editDistance } from '../../../catalogue/edit-distance.ts';
import { closest, relatedAt, warningAt } from '../../diagnostics/index.ts';
import type { Diagnostic, RelatedSpan } from '../../diagnostics/index.ts';
import { mapSpec } from '../../lower/index.ts';
import type { Core, LoweredSpec } from '../../lower/index.ts';
import { isOfLibrary } from '../../resolve/index.ts';
import { spanText, startsIn } from '../../source/index.ts';
import type { Span } from '../../source/index.ts';
import { shortText } from '../../emit/text/spans.ts';
import { typesIn } from '../../emit/types/spec-type.ts';
import type { SpecType } from '../../emit/types/spec-type.ts';
import { any } from '../../emit/types/value-types.ts';
import type { Shape } from '../../emit/types/value-types.ts';
import { fieldsIn, listedKeys, mismatchesOf, tagsIn } from './mismatches.ts';
import type { Mismatch } from './mismatches.ts';
import { nothing, wildcard } from './type-pool.ts';
import type { TypePool } from './type-pool.ts';

/** A type that a value must have. `subject` completes "does not fit", and `span` is that of the annotation. */
export interface Expectation {
  readonly type: SpecType;
  readonly subject: string;
  readonly span?: Span;
}

/** One visit of a field, or of a comparison with `other`. */
interface Visit {
  readonly span: Span;
  readonly type: SpecType;
  readonly other: SpecType | string;
}

/** One place where the spec mentions a field name or a string. */
interface Occurrence {
  readonly word: string;
  readonly span: Span;
  /**
   * The word is a string literal, a field of a constructed record, a selected field, or the left side of `\in DOMAIN`.
   */
  readonly role: 'string' | 'built' | 'selected' | 'tested';
}

const isSameSpan = (a: Span, b: Span): boolean =>
  a.start === b.start && a.end === b.end && a.source === b.source;

export class TypeFindings {
  /**
   * The initial values of unannotated locals. One such as "none" need not fit the places where the local is used later.
   */
  readonly initials = new Set<SpecType>();
  private readonly spec: LoweredSpec;
  private readonly pool: TypePool;
  /** By the start of their span. */
  private visits = new Map<number, Visit[]>();
  /** One check for each suspicious visit. They run at the end, when all visits are known. */
  private pendingChecks: (() => Diagnostic | undefined)[] = [];
  /** For each field of each annotated union, its tags in all variants. */
  private tagGroups: readonly (readonly Shape[])[] | undefined;
  /** The records among the alternatives of each annotated type. */
  private variants: readonly (readonly Shape[])[] | undefined;
  private tags: readonly string[] | undefined;
  private occurrences: Occurrence[] | undefined;

  constructor(spec: LoweredSpec, pool: TypePool) {
    this.spec = spec;
    this.pool = pool;
  }

  /** Runs the pending checks, and forgets the visits. Returns at most one warning for each place. */
  take(): readonly Diagnostic[] {
    const found = this.pendingChecks
      .flatMap((judge) => judge() ?? [])
      .filter(({ span }) => !isOfLibrary(span.source));
    this.visits = new Map();
    this.pendingChecks = [];
    this.variants = undefined;
    return found.filter((one, at) => found.findIndex(({ span }) => isSameSpan(span, one.span)) === at);
  }

  /**
   * Notes that the text at `span` selects a field. `isInDoubt` tells whether a condition may keep values of this type
   * away from it.
   */
  field(type: SpecType, name: string, span: Span, isInDoubt: () => boolean): void {
    const { pool } = this;
    const visits = this.note({ span, type, other: name });
    if (type.kind === 'any' || type === nothing || this.mayHave(type, name)) return;
    const isGuarded = isInDoubt();
    this.pendingChecks.push(() => {
      const types = visits
        .filter((visit) => visit.other === name && isSameSpan(visit.span, span))
        .map((visit) => visit.type);
      if (types.some((one) => one !== any && this.mayHave(one, name))) return undefined;
      const shapes = types.flatMap(pool.shapesOf);
      const others = this.occurrencesOf(name).filter(
        (one) => one.role !== 'selected' && !isSameSpan(one.span, span),
      );
      // The spec may test for the field, as in `"name" \in DOMAIN r`.
      if (others.some(({ role }) => role === 'tested' || (role === 'string' && !this.isTag(name))))
        return undefined;
      if (isGuarded && this.siblingVariants(shapes).some((one) => this.mayHave(one, name))) return undefined;
      const fields = [...fieldsIn(shapes), ...shapes.flatMap((shape) => listedKeys(shape, pool))];
      const near = nearest(name, fields);
      const isCertain =
        shapes.some((shape) => pool.declared.has(shape)) && shapes.every(({ kind }) => kind !== 'any');
      if (!isCertain && near === undefined) return undefined;
      if (!isCertain && others.length > 0) return this.builtWrongly(shapes, near as string, name, span);
      const otherwise = fields.length > 0 ? joinedWithOr(fields) : 'a record';
      const message = `This value has no field ${name}. Here it is ${this.described(shapes)}.`;
      return warning(wordIn(span, name) ?? span, message, name, near, otherwise, []);
    });
  }

  /**
   * Blames the record instead of the selection: it has the field `word`, which nothing reads, while the text at `use`
   * looks for `name`.
   */
  private builtWrongly(
    shapes: readonly Shape[],
    word: string,
    name: string,
    use: Span,
  ): Diagnostic | undefined {
    const core = this.pool.origins.get(shapes.find((shape) => this.mayHave(shape, word)) ?? any);
    if (core === undefined || shapes.some(({ kind }) => kind === 'any') || !this.occursOnce(word))
      return undefined;
    const message = `This record has the field ${word}, but is asked for ${name}.`;
    return warning(spanOf(word, core), message, word, name, name, relatedAt(use, 'used here'));
  }

  /** Notes that `subject`, of this type, is compared with the value at `span`. */
  comparison(subject: Core, type: SpecType, other: SpecType, span: Span): void {
    const { pool } = this;
    if (other.kind === 'any') return;
    const visits = this.note({ span, type, other });
    if (type.kind === 'any' || !pool.shapesOf(type).some((shape) => pool.declared.has(shape))) return;
    for (const mismatch of mismatchesOf(other, type, pool)) {
      if (mismatch.kind === 'value' || !pool.origins.has(mismatch.actual)) continue;
      this.pendingChecks.push(() => {
        if (!mismatch.isCertain && this.isTag(mismatch.word)) return undefined;
        const fits = (variant: Shape): boolean => mismatchesOf(mismatch.actual, variant, pool).length === 0;
        if (this.siblingVariants(mismatch.expected).some(fits)) return undefined;
        const candidates = mismatch.kind === 'tag' ? this.withExcludedTags(mismatch) : mismatch.candidates;
        if (candidates.includes(mismatch.word)) return undefined;
        const isAlike = (one: Visit['other']): boolean =>
          typeof one !== 'string' && !mismatchesOf(one, other, pool).some(({ isCertain }) => isCertain);
        const isShared = visits.some(
          (visit) =>
            isSameSpan(visit.span, span) &&
            isAlike(visit.other) &&
            !mismatchesOf(other, visit.type, pool).some(({ isCertain }) => isCertain),
        );
        const expectation = { type, subject: `the type of ${shortText(subject.span)}` };
        return this.judged({ ...mismatch, candidates }, expectation, span, isShared);
      });
    }
  }

  /** Notes a value that an annotation describes. Returns false if it cannot fit. */
  value(type: SpecType, expectation: Expectation, span: Span, isInDoubt: boolean): boolean {
    const mismatches = mismatchesOf(type, expectation.type, this.pool);
    for (const mismatch of mismatches)
      this.pendingChecks.push(() => this.judged(mismatch, expectation, span, isInDoubt));
    return !mismatches.some(({ isCertain }) => isCertain);
  }

  /** Returns the growing list of the visits that start where this one does. */
  private note(visit: Visit): readonly Visit[] {
    let visits = this.visits.get(visit.span.start);
    if (visits === undefined) this.visits.set(visit.span.start, (visits = []));
    visits.push(visit);
    return visits;
  }

  private mayHave(type: SpecType, name: string): boolean {
    const { pool } = this;
    return pool.shapesOf(type).some((shape) => {
      if (shape.kind === 'record')
        return shape.fields.some((field) => field[0] === name) || pool.open.has(shape);
      const keys = listedKeys(shape, pool);
      return keys.length > 0 ? keys.includes(name) : shape.kind === 'function' || shape === any;
    });
  }

  /** The records of each annotated union to which one of these records belongs. */
  private siblingVariants(shapes: readonly Shape[]): readonly Shape[] {
    const { pool } = this;
    const families = shapes.map((shape) => pool.familyOf(shape));
    this.variants ??= [...pool.declared]
      .map((type) => pool.shapesOf(type).filter(({ kind }) => kind === 'record'))
      .filter(({ length }) => length > 0);
    return this.variants.filter((variants) => variants.some((one) => families.includes(one))).flat();
  }

  private occursOnce(word: string): boolean {
    const places = this.occurrencesOf(word).map(({ span }) => span);
    return places.every((span) => isSameSpan(span, places[0] as Span));
  }

  private isTag(word: string): boolean {
    this.tags ??= tagsIn([...this.pool.declared].filter((type) => type.kind === 'oneOf'));
    return this.tags.includes(word);
  }

  /**
   * The candidates of a mismatch, plus the tags of the other variants of its union. A test for a variant that an
   * earlier condition has excluded is redundant, but not wrong.
   */
  private withExcludedTags({ expected, candidates }: Mismatch): readonly string[] {
    const { pool } = this;
    this.tagGroups ??= [...pool.declared]
      .filter(({ kind }) => kind === 'union')
      .flatMap((union) => {
        const groups = new Map<string, Shape[]>();
        for (const variant of pool.shapesOf(union))
          if (variant.kind === 'record')
            variant.fields.forEach((field) => {
              const tags = pool.shapesOf(field[1]);
              if (tags[0]?.kind === 'oneOf') groups.set(field[0], tags.concat(groups.get(field[0]) ?? []));
            });
        return [...groups.values()];
      });
    const siblings = this.tagGroups.filter((shapes) => shapes.some((shape) => expected.includes(shape)));
    return [...new Set([...candidates, ...tagsIn(siblings.flat())])];
  }

  /** The warning for a mismatch at `use`. Undefined if it is in doubt and no evident misspelling. */
  private judged(
    mismatch: Mismatch,
    { subject, span: annotation }: Expectation,
    use: Span,
    isInDoubt: boolean,
  ): Diagnostic | undefined {
    const { kind, word, candidates, actual, expected, field } = mismatch;
    const core = this.pool.origins.get(actual);
    const origin = core === undefined || isOfLibrary(core.span.source) ? undefined : spanOf(word, core);
    const near = nearest(word, candidates);
    if (isInDoubt || !mismatch.isCertain) {
      if (near === undefined || origin === undefined || spanText(origin) !== word) return undefined;
      if (!this.occursOnce(word)) return undefined;
      if (kind === 'tag' && typesIn([...this.initials]).includes(actual)) return undefined;
    }
    const isInside = origin !== undefined && startsIn(origin, use);
    const span = isInside || near !== undefined || isOfLibrary(use.source) ? (origin ?? use) : use;
    const related: RelatedSpan[] = [];
    if (!isInside && !isOfLibrary(use.source)) {
      const isAtUse = span === use;
      related.push(
        ...(isAtUse ? relatedAt(origin, 'the value comes from here') : relatedAt(use, 'used here')),
      );
    }
    related.push(...relatedAt(annotation, 'the annotation'));
    const wanted = this.described(expected);
    const texts: Record<Mismatch['kind'], readonly [what: string, choices: string]> = {
      tag: [`The tag "${word}"`, joinedWithOr(candidates.map((tag) => `"${tag}"`))],
      extraField: [`The field ${word}`, wanted],
      missingField: [`A record without the field ${word}`, wanted],
      value: [
        `The ${field === undefined ? 'value' : `field ${field}`} is ${this.described([actual])}, which`,
        wanted,
      ],
    };
    const [what, choices] = texts[kind];
    return warning(
      span,
      `${what} does not fit ${subject}.`,
      word,
      near,
      choices,
      related,
      kind === 'tag' ? '"' : '',
    );
  }

  private described(shapes: readonly Shape[]): string {
    const names = {
      any: 'unknown',
      boolean: 'a Boolean',
      string: 'a string',
      integer: 'an integer',
      natural: 'a natural number',
      subset: 'a set',
      sequence: 'a sequence',
      function: 'a function',
    };
    const texts = shapes
      .filter((shape) => shape !== wildcard && shape !== any)
      .flatMap((shape) => {
        if (shape.kind === 'oneOf')
          return shape.values.map((value) =>
            typeof value === 'string' ? `"${value}"` : String(value).toUpperCase(),
          );
        if (shape.kind === 'range') return `a number in ${shape.low}..${shape.high}`;
        if (shape.kind === 'record') return `a record [${fieldsIn([shape]).join(', ')}]`;
        return 'parts' in shape ? `a tuple of length ${shape.parts.length}` : names[shape.kind];
      });
    return joinedWithOr([...new Set(texts)], 3);
  }

  /** The places where the spec mentions a word, outside the libraries. */
  private occurrencesOf(wanted: string): readonly Occurrence[] {
    if (this.occurrences === undefined) {
      const found: Occurrence[] = (this.occurrences = []);
      mapSpec(this.spec, (core) => {
        const { span } = core;
        if (core.kind === 'field') found.push({ word: core.name, span, role: 'selected' });
        else if (core.kind === 'string')
          found.push({
            word: core.value,
            span,
            role: spanText(span).startsWith('"') ? 'string' : 'selected',
          });
        else if ('fields' in core)
          for (const { name } of core.fields) found.push({ word: name, span, role: 'built' });
        else if (core.kind === 'primitive') {
          const [key, set] = core.args;
          if (key?.kind === 'string' && set?.kind === 'primitive' && set.operator === 'DOMAIN')
            found.push({ word: key.value, span: key.span, role: 'tested' });
        }
        return undefined;
      });
    }
    return this.occurrences.filter(({ word, span }) => word === wanted && !isOfLibrary(span.source));
  }
}

function warning(
  span: Span,
  message: string,
  word: string,
  near: string | undefined,
  choices: string,
  related: readonly RelatedSpan[],
  quote = '',
): Diagnostic {
  const hint =
    near === undefined
      ? `Use ${choices}, or change the annotation.`
      : `Did you mean ${quote}${near}${quote}?`;
  return warningAt('MP919', span, message, {
    hint,
    related,
    fix: spanText(span) === word ? near : undefined,
  });
}

/**
 * The candidate that a word may be a misspelling of. It accepts more than `closest` does, because fields are often as
 * short as `id`, and there are few to choose from.
 */
function nearest(word: string, candidates: readonly string[]): string | undefined {
  return (
    closest(word, candidates) ?? candidates.find((one) => one.length > 1 && editDistance(word, one) === 1)
  );
}

/** The text `a, b or c`. */
function joinedWithOr(items: readonly string[], most = 8): string {
  const shown = items.length > most ? [...items.slice(0, most), `one of ${items.length - most} more`] : items;
  return shown.length < 2 ? shown.join('') : `${shown.slice(0, -1).join(', ')} or ${shown.at(-1)}`;
}

/** The last occurrence of a word. */
function wordIn(span: Span, word: string): Span | undefined {
  const start = span.start + spanText(span).lastIndexOf(word);
  return start < span.start || word === '' ? undefined : { ...span, start, end: start + word.length };
}

/** The word in a string or among the fields of a record, or else the whole expression. */
function spanOf(word: string, core: Core): Span {
  const { span } = core;
  if (core.kind === 'string') return wordIn(span, word) ?? span;
  const value = 'fields' in core ? core.fields.find(({ name }) => name === word)?.value.span : undefined;
  if (value === undefined) return span;
  // The value stands elsewhere if it is the argument of a macro.
  const text = spanText(startsIn(value, span) ? { ...span, end: value.start } : span);
  const at = [...text.matchAll(/(\w+)\s*(?:\|->|↦|:)/g)].findLast((match) => match[1] === word)?.index;
  return at === undefined ? span : { ...span, start: span.start + at, end: span.start + at + word.length };
}
