/** Small helpers that look up or build declarations, for the later phases. */
import type { Span } from '../source/index.ts';
import type { InstanceDeclaration, MappingClause } from './algorithms.ts';
import type { Expression, Name, OperatorDefinition } from './expressions.ts';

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

/** Builds `name == body`. */
export function plainDefinition(name: Name, body: Expression, span: Span): OperatorDefinition {
  return {
    kind: 'operatorDefinition',
    local: false,
    name,
    fixity: 'name',
    params: [],
    body,
    comment: undefined,
    span,
  };
}

/** The mapping clause that applies to the argument at a position, counted from 0. */
export function mappingAt(
  { args, mappings }: InstanceDeclaration,
  position: number,
): MappingClause | undefined {
  const argument = args[position];
  return mappings.find(({ target }) =>
    target.kind === 'byPosition'
      ? target.position === position + 1
      : argument?.kind === 'refArgument' && argument.name.text === target.name.text,
  );
}
