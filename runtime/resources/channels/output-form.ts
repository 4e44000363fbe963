import { reasonOf } from '../../kernel/errors.ts';
import type { Schema } from '../../schema/index.ts';
import type { Value } from '../../tla/index.ts';
import { ResourceError } from '../errors.ts';

/**
 * A written value as the host receives it: plain data if there is a schema, and otherwise the `Value` itself. A value
 * outside the schema is the spec's mistake, so it fails the section that wrote it.
 */
export function outputForm<T>(value: Value, schema: Schema<T> | undefined): T {
  try {
    return schema === undefined ? (value as T) : schema.fromValue(value, 'an output channel');
  } catch (cause) {
    throw new ResourceError('RESOURCE_BAD_VALUE', reasonOf(cause), { cause });
  }
}
