/**
 * Describes the failure of a context for its log.
 *
 * Validation must tell a failure of the spec, such as a false assertion or a write of the wrong type, from one of the
 * world outside, such as a full disk. It should not have to parse the error's message for that, so the log gets the
 * kind and the place as data.
 */
import { TlaAssertionError, TlaEvaluationError } from '../../tla/index.ts';
import type { LoggedFailure } from '../../tracing/index.ts';
import { DurabilityError } from '../durability/durable-store.ts';
import { ArchetypeError, reasonOf } from '../errors.ts';

/** The codes with which a resource or the kernel refuses what a step does. Repeating the step would not help. */
const refusals: readonly unknown[] = [
  'RESOURCE_BAD_VALUE',
  'RESOURCE_CAPACITY_EXCEEDED',
  'RESOURCE_INDEX_OUTSIDE_DOMAIN',
  'RESOURCE_UNSUPPORTED_OPERATION',
  'RESOURCE_PLACEHOLDER',
  'MESSAGE_TOO_LARGE',
  'UNKNOWN_MAILBOX',
  'CONTEXT_CONFIG',
];

/** The system's codes for a path that names no file. */
const missingFile: readonly unknown[] = ['ENOENT', 'ENOTDIR', 'EISDIR'];

export function loggedFailureOf(error: unknown): LoggedFailure {
  if (error instanceof DurabilityError) return { kind: 'storage' };
  if (!(error instanceof ArchetypeError)) return { kind: 'other' };
  const cause = evaluationErrorBehind(error);
  const isAssertion = cause instanceof TlaAssertionError;
  // An evaluation error without a place comes from a resource.
  if (cause === undefined || (!isAssertion && cause.site === undefined)) {
    if (!isRefusal(error.cause)) return { kind: 'other' };
    return { kind: 'refusal', label: error.label, cause: reasonOf(error.cause).split('\n')[0] as string };
  }
  const { site, message } = cause;
  return {
    kind: isAssertion ? 'assertion' : 'expression',
    label: error.label,
    cause: message.split('\n')[0] as string,
    ...(site && { place: { file: site.file, line: site.line, column: site.column } }),
  };
}

/** True if a step broke a rule of its resource. A failed consumer is the host's, whatever error it has thrown. */
function isRefusal(error: unknown): boolean {
  const { code, cause } = Object(error) as { code?: unknown; cause?: unknown };
  if (code === 'RESOURCE_NESTED_FAILED' || code === 'ARCHETYPE_FAILED') return isRefusal(cause);
  return refusals.includes(code) || isRefusedFile(error);
}

/** True if an access to a file has failed for its path or its content, and not for a fault of the disk. */
export function isRefusedFile(error: unknown): boolean {
  const { code, cause } = Object(error) as { code?: unknown; cause?: unknown };
  if (code !== 'RESOURCE_FILE') return false;
  // Without a cause, the resource itself has refused the path or the content.
  return cause === undefined || missingFile.includes((Object(cause) as { code?: unknown }).code);
}

/** Searches the chain of causes, because the failure of a nested archetype lies several deep. The set ends a cycle. */
function evaluationErrorBehind(error: Error): TlaEvaluationError | undefined {
  const chain = new Set([error]);
  for (const link of chain) {
    if (link instanceof TlaEvaluationError) return link;
    if (link.cause instanceof Error) chain.add(link.cause);
  }
  return undefined;
}
