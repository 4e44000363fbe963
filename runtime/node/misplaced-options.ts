/**
 * Some methods of a node take schemas before their options. Without a type check, `node.tcpMailboxes({ local })` would
 * take the options for a schema, and fail much later. The node detects this mistake, warns, and uses the object as the
 * options. It does not refuse the call, because a program that only sends works despite the mistake.
 */
import type { Environment } from '../kernel/index.ts';
import { ResourceError } from '../resources/errors.ts';
import { isPlainObject } from '../tla/host/plain.ts';

/**
 * True, after a warning, if the argument that should be a schema is an object of options.
 * @param rightCall Such as `node.tcpMailboxes(undefined, options)`.
 */
export function areMisplacedOptions(schema: unknown, rightCall: string, environment: Environment): boolean {
  if (!isPlainObject(schema)) return false;
  if (['problemWith', 'toValue', 'fromValue'].some((method) => method in schema)) return false;
  const message = `{ ${Object.keys(schema).join(', ')} } stands in the place of a schema, and is taken as the options. Write ${rightCall}.`;
  environment.warn?.(new ResourceError('RESOURCE_BAD_OPTION', message));
  return true;
}
