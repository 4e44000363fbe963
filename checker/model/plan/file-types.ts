/** A real file holds a string. So a model tests each write to a file, as if the spec had `@writes A.files: STRING`. */
import { isOfLibrary } from '../../../compiler/internals.ts';
import type { LoweredSpec } from '../../../compiler/internals.ts';

export function withFileTypes(spec: LoweredSpec): LoweredSpec {
  const { archetypes = [], instances = [], mappingMacros = [] } = spec.algorithm ?? {};
  if (!mappingMacros.some(({ name, span }) => name === 'FileSystem' && isOfLibrary(span.source))) return spec;
  const annotations = [...spec.annotations];
  for (const { name, params } of archetypes) {
    const own = instances.filter(({ archetype }) => archetype === name);
    for (const [position, symbol] of params.entries()) {
      const span = own[0]?.mappingSpans[position];
      if (span === undefined || own.some(({ mappings }) => mappings[position] !== 'FileSystem')) continue;
      annotations.push({
        target: { kind: 'parameter', name: `${name}.${symbol.name}`, symbol },
        roles: ['writes'],
        set: { kind: 'builtinSet', name: 'STRING', span },
        span,
        constant: undefined,
      });
    }
  }
  return { ...spec, annotations };
}
