/** Moves a model to another thread, so that only the first one parses, resolves, checks and lowers the spec. */
import { Source } from '../../compiler/internals.ts';
import { decodeValue, encodeValue } from '../../runtime/tla/index.ts';
import { assemble } from './assemble.ts';
import type { LoweredModel } from './model-parts.ts';
import type { Model } from './model.ts';
import { Problems } from './problems.ts';

/** Fit for structured cloning, which preserves the identity of symbols. */
export type PortableModel = LoweredModel<Uint8Array>;

export function toPortable(model: LoweredModel): PortableModel {
  return withValues(model, (value) => encodeValue(value));
}

/** The model has the same states, steps and fingerprints as the original, but cannot compile trace expressions. */
export function fromPortable(clone: PortableModel): Model {
  restoreSources(clone);
  const problems = new Problems();
  const model = assemble(
    withValues(clone, (bytes) => decodeValue(bytes)),
    problems,
  );
  if (model === undefined) throw new Error(`a worker could not build the model: ${problems.all[0]?.message}`);
  return model;
}

function withValues<A, B>(model: LoweredModel<A>, convert: (value: A) => B): LoweredModel<B> {
  const values = new Map([...model.bound.values].map(([constant, value]) => [constant, convert(value)]));
  return { ...model, bound: { ...model.bound, values } };
}

/** Cloning drops prototypes. Source is the only class in a lowered spec. */
function restoreSources(clone: object): void {
  const nodes = new Set([clone]);
  nodes.forEach((node) => {
    if ('lineStarts' in node) Object.setPrototypeOf(node, Source.prototype);
    else
      for (const child of Object.values(node))
        if (typeof child === 'object' && child !== null) nodes.add(child as object);
  });
}
