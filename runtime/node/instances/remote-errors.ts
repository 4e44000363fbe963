/**
 * A request should fail in the same way whether this process owns the instance or another does. A host tests errors by
 * `instanceof`, `code` and `cause`, and JSON keeps none of these by itself. So the owner encodes an error with its
 * class, its fields and its causes, and the caller rebuilds it.
 *
 * The stack does not travel, and neither does a field that JSON cannot hold.
 */
import { DurabilityError } from '../../kernel/durability/durable-store.ts';
import {
  ArchetypeError,
  AssumptionError,
  ContextConfigError,
  DeadlockError,
  errorOf,
  StoredStateError,
} from '../../kernel/errors.ts';
import { ResourceError } from '../../resources/errors.ts';
import {
  decodeValue,
  encodeValue,
  TlaAssertionError,
  TlaCodecError,
  TlaEvaluationError,
  TlaValueError,
} from '../../tla/index.ts';
import { TlaObject } from '../../tla/value.ts';
import type { Value } from '../../tla/index.ts';
import { InstanceFault } from './table.ts';

/** An error in a message between processes. Earlier releases send and read only `code` and `message`. */
export interface EncodedError {
  readonly code: unknown;
  readonly message: string;
  /** A key of `classes`. */
  readonly kind?: string | undefined;
  /** The error's own fields, each as JSON. A TLA+ value becomes `{ "~value": BASE64 }`. */
  readonly fields?: Readonly<Record<string, string>>;
  readonly cause?: EncodedError | undefined;
}

/**
 * The classes that can be rebuilt. The first match counts, so a subclass precedes its base. An error of the host's own
 * class arrives as the nearest of these.
 */
// prettier-ignore
const classes: Readonly<Record<string, new (...args: never[]) => Error>> = {
  ResourceError, InstanceFault, ArchetypeError, AssumptionError, ContextConfigError, DeadlockError, DurabilityError,
  StoredStateError, TlaAssertionError, TlaEvaluationError, TlaCodecError, TlaValueError,
  TypeError, RangeError, ReferenceError, SyntaxError, Error,
};

const mostCauses = 5;

export function encodeError(thrown: unknown, depth = 0): EncodedError {
  const error: Error & { code?: unknown } = errorOf(thrown);
  const { code, message, name, cause } = error;
  const fields: Record<string, string> = {};
  for (const [field, value] of Object.entries({ ...error, name, code })) {
    try {
      fields[field] = JSON.stringify(value, function (this: Record<string, unknown>, key, part: unknown) {
        if (!(this[key] instanceof TlaObject)) return part;
        return { '~value': Buffer.from(encodeValue(this[key] as Value)).toString('base64') };
      });
    } catch {
      // A field such as a socket cannot travel, but the error must.
    }
  }
  return {
    code: typeof code === 'string' ? code : 'INSTANCE_IN_DOUBT',
    message,
    kind: Object.entries(classes).find(([, kind]) => error instanceof kind)?.[0],
    fields,
    cause: cause === undefined || depth === mostCauses ? undefined : encodeError(cause, depth + 1),
  };
}

export function decodeError({ code, message, kind = '', fields, cause }: EncodedError): Error {
  const known = classes[kind];
  if (known === undefined) return new ResourceError(code as ResourceError['code'], message);
  const revive = (_: string, part: { '~value'?: string } | null): unknown =>
    typeof part?.['~value'] === 'string' ? decodeValue(Buffer.from(part['~value'], 'base64')) : part;
  const entries = Object.entries(fields ?? {}).map(([field, text]) => [field, JSON.parse(text, revive)]);
  // Skip the class's own constructor, which would compose a new message around this complete one.
  const error = Reflect.construct(Error, [message, cause && { cause: decodeError(cause) }], known) as Error;
  return Object.assign(error, Object.fromEntries(entries) as object);
}
