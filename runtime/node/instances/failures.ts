/** An owner's error on its way to the process that has asked. It keeps its class, its fields and its causes. */
import { DurabilityError } from '../../kernel/durable-store.ts';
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

/** Earlier releases send and read only `code` and `message`. */
export interface Failure {
  readonly code: unknown;
  readonly message: string;
  readonly kind?: string | undefined;
  /** Each as JSON. */
  readonly fields?: Readonly<Record<string, string>>;
  readonly cause?: Failure | undefined;
}

/** A subclass precedes its base. A class of the host arrives as the nearest of these. */
// prettier-ignore
const classes: Readonly<Record<string, new (...args: never[]) => Error>> = {
  ResourceError, InstanceFault, ArchetypeError, AssumptionError, ContextConfigError, DeadlockError, DurabilityError,
  StoredStateError, TlaAssertionError, TlaEvaluationError, TlaCodecError, TlaValueError,
  TypeError, RangeError, ReferenceError, SyntaxError, Error,
};

const mostCauses = 5;

export function failureOf(thrown: unknown, depth = 0): Failure {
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
    cause: cause === undefined || depth === mostCauses ? undefined : failureOf(cause, depth + 1),
  };
}

export function errorFrom({ code, message, kind = '', fields, cause }: Failure): Error {
  const known = classes[kind];
  if (known === undefined) return new ResourceError(code as ResourceError['code'], message);
  const revive = (_: string, part: { '~value'?: string } | null): unknown =>
    typeof part?.['~value'] === 'string' ? decodeValue(Buffer.from(part['~value'], 'base64')) : part;
  const entries = Object.entries(fields ?? {}).map(([field, text]) => [field, JSON.parse(text, revive)]);
  // The constructors compose their messages, and this one is complete.
  const error = Reflect.construct(Error, [message, cause && { cause: errorFrom(cause) }], known) as Error;
  return Object.assign(error, Object.fromEntries(entries) as object);
}
