import type { ModelLayout, Span } from '../../../compiler/internals.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import {
  TlaEvaluationError,
  applyFunction,
  domain,
  elementCount,
  elements,
  isModelValue,
  sameValue,
  toTlaString,
} from '../../../runtime/tla/index.ts';
import type { ProcessPlace } from './machine.ts';
import { Permutation } from './permutation.ts';

/** 8! permutations. More are too many to try on every state. */
const largestGroup = 40_320;

/** A permutation, with the source slot of each slot in a permuted state. */
export interface SymmetricImage {
  readonly permutation: Permutation;
  /** By slot of the image. */
  readonly sources: readonly number[];
}

/** The configuration's SYMMETRY is invalid. */
export class SymmetryProblem extends Error {
  readonly span: Span;

  constructor(span: Span, message: string) {
    super(message);
    this.name = 'SymmetryProblem';
    this.span = span;
  }
}

/** The group that the sets of permutations of a SYMMETRY generate, without the identity. */
export function symmetricImages(
  sets: readonly { readonly value: Value; readonly span: Span }[],
  layout: ModelLayout,
  places: readonly ProcessPlace[],
  size: number,
): readonly SymmetricImage[] {
  const generators = sets.flatMap(({ value, span }) => {
    if (elementCount(value) > largestGroup) throw tooLarge(span);
    return elements(value).map((element) => mappingOf(element, span));
  });
  const span = sets[0]?.span;
  return groupOf(generators, span).map((mapping) => {
    const permutation = new Permutation(mapping);
    return { permutation, sources: sourcesOf(permutation, layout, places, size, span) };
  });
}

function tooLarge(span: Span): SymmetryProblem {
  return new SymmetryProblem(
    span,
    `The symmetry has more than ${largestGroup} permutations, too many to try on every state. Permute at most 8 values.`,
  );
}

type Mapping = ReadonlyMap<Value, Value>;

/** Converts a permutation to a map of model values, without its fixed points. */
function mappingOf(value: Value, span: Span): Mapping {
  const mapping = new Map<Value, Value>();
  try {
    for (const key of elements(domain(value))) {
      const image = applyFunction(value, key);
      if (!isModelValue(key) || !isModelValue(image))
        throw new SymmetryProblem(
          span,
          `A symmetry can only permute model values, and ${toTlaString(isModelValue(key) ? image : key)} is not one.`,
        );
      if (key !== image) mapping.set(key, image);
    }
  } catch (error) {
    if (!(error instanceof TlaEvaluationError)) throw error;
    throw new SymmetryProblem(span, `A symmetry must be a set of permutations: ${error.message}`);
  }
  if (
    new Set(mapping.values()).size !== mapping.size ||
    [...mapping.values()].some((image) => !mapping.has(image))
  )
    throw new SymmetryProblem(span, `${toTlaString(value)} is not a permutation.`);
  return mapping;
}

/** All products of the generators, except the identity. */
function groupOf(generators: readonly Mapping[], span: Span | undefined): readonly Mapping[] {
  const values = [...new Set(generators.flatMap((mapping) => [...mapping.keys()]))];
  const identity = [...values.keys()];
  const found = new Map([[identity.join(), identity]]);
  // Permutations(S) lists a whole group, and a few of its elements generate the others.
  const needed: (readonly number[])[] = [];
  for (const mapping of generators) {
    const generator = values.map((value) => values.indexOf(mapping.get(value) ?? value));
    if (found.has(generator.join())) continue;
    needed.push(generator);
    for (const first of found.values()) {
      for (const second of needed) {
        const both = first.map((position) => second[position] as number);
        found.set(both.join(), both);
      }
      if (found.size > largestGroup && span !== undefined) throw tooLarge(span);
    }
  }
  return [...found.values()]
    .slice(1)
    .map((images) => new Map(images.map((to, from) => [values[from] as Value, values[to] as Value])));
}

/** The source slots of an image. The variables of a process move to the process that it is mapped to. */
function sourcesOf(
  permutation: Permutation,
  layout: ModelLayout,
  places: readonly ProcessPlace[],
  size: number,
  span: Span | undefined,
): readonly number[] {
  const sources = Array.from({ length: size }, (_, slot) => slot);
  if (layout.isSequential) return sources;
  for (const place of places) {
    const becomes = permutation.of(place.self as Value);
    const image = places.find(({ self }) => sameValue(self as Value, becomes));
    const length = layout.declarations[place.declaration]?.size ?? 0;
    if (image?.declaration !== place.declaration) {
      if (span === undefined) throw new Error('model: a symmetry without a place');
      throw new SymmetryProblem(
        span,
        `The symmetry maps process ${toTlaString(place.self as Value)} to ${toTlaString(becomes)}, which is not a process of the same kind.`,
      );
    }
    for (let offset = 0; offset < length; offset += 1) sources[image.base + offset] = place.base + offset;
  }
  return sources;
}
