import type { Name } from './expressions.ts';

/** Indexes declarations by name, for repeated lookups. The first of several with one name wins. */
export function byName<T extends { readonly name: Name }>(
  declarations: readonly T[],
): ReadonlyMap<string, T> {
  const found = new Map<string, T>();
  for (const declaration of declarations) {
    if (!found.has(declaration.name.text)) found.set(declaration.name.text, declaration);
  }
  return found;
}
