/** Recipes cross threads as bytes, so that a lowered spec is serialised once for all workers. */
import { deserialize, serialize } from 'node:v8';
import type { Model, PortableModel } from '../model/index.ts';
import { fromPortable, toPortable } from '../model/index.ts';
import type { ExportRecipe, ModelRecipe } from './recipe.ts';

type SentRecipe = { readonly kind: 'lowered'; readonly model: PortableModel } | ExportRecipe;

export function encodeRecipe(recipe: ModelRecipe): Uint8Array {
  const sent: SentRecipe =
    recipe.kind === 'spec' ? { kind: 'lowered', model: toPortable(recipe.lowered) } : recipe;
  return serialize(sent);
}

/** Builds a worker's model from the result of `encodeRecipe`. */
export async function modelOf(bytes: Uint8Array): Promise<Model> {
  const recipe = deserialize(bytes) as SentRecipe;
  if (recipe.kind === 'lowered') return fromPortable(recipe.model);
  const made = (await import(recipe.module)) as Record<string, (argument: unknown) => Model>;
  const make = made[recipe.name];
  if (make === undefined) throw new Error(`${recipe.module} has no export ${recipe.name}`);
  return make(recipe.argument);
}
