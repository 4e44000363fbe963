/**
 * The records that a task or an endpoint delivers have known fields, even if no annotation gives the types of their
 * contents. So `result.vlaue` gets a warning in a spec without any annotation.
 */
// cspell:ignore vlaue
import { bindableModelOf } from '../../../catalogue/resource-models.ts';
import type { BindableModel } from '../../../catalogue/resource-models.ts';
import type { LoweredSpec } from '../../lower/index.ts';
import { mappedParameters } from '../../emit/system/processes.ts';
import type { SpecType } from '../../emit/types/spec-type.ts';
import { any } from '../../emit/types/value-types.ts';

export interface ImpliedTypes {
  readonly reads: SpecType;
  readonly writes?: SpecType;
}

function record(fields: Readonly<Record<string, SpecType>>): SpecType {
  return { kind: 'record', fields: Object.entries(fields) };
}

/** These must agree with `Results`, `Calls` and `Replies` in the module Resources. */
const ofModels: Readonly<Partial<Record<BindableModel, ImpliedTypes>>> = {
  Task: {
    reads: {
      kind: 'union',
      parts: [
        record({ ok: { kind: 'oneOf', values: [true] }, value: any }),
        record({ ok: { kind: 'oneOf', values: [false] }, error: { kind: 'string' } }),
      ],
    },
  },
  Endpoint: { reads: record({ id: any, request: any }), writes: record({ id: any, reply: any }) },
};

/** The types of each parameter that all instances map via the same one of those models. */
export function impliedTypesOf({ algorithm }: LoweredSpec): ReadonlyMap<object, ImpliedTypes> {
  const mapped = algorithm === undefined ? [] : mappedParameters(algorithm);
  const found = new Map<object, ImpliedTypes>();
  for (const { parameter, mapping } of mapped) {
    const model = bindableModelOf(mapping);
    const types = model && ofModels[model];
    if (types === undefined) continue;
    if (mapped.every((other) => other.parameter !== parameter || bindableModelOf(other.mapping) === model))
      found.set(parameter, types);
  }
  return found;
}
