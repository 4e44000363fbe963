/**
 * Describes the failure of a context for its log.
 *
 * Validation must tell a failure of the spec, such as a false assertion, from one of a resource or a disk. It should
 * not have to parse the error's message for that, so the log gets the kind and the place as data.
 */
import { TlaAssertionError, TlaEvaluationError } from '../../tla/index.ts';
import type { LoggedFailure } from '../../tracing/index.ts';
import { DurabilityError } from '../durability/durable-store.ts';
import { ArchetypeError } from '../errors.ts';

export function loggedFailureOf(error: unknown): LoggedFailure {
  if (error instanceof DurabilityError) return { kind: 'storage' };
  if (!(error instanceof ArchetypeError)) return { kind: 'other' };
  const cause = evaluationErrorBehind(error);
  const isAssertion = cause instanceof TlaAssertionError;
  // An evaluation error without a place comes from a resource.
  if (cause === undefined || (!isAssertion && cause.site === undefined)) return { kind: 'other' };
  const { site, message } = cause;
  return {
    kind: isAssertion ? 'assertion' : 'expression',
    label: error.label,
    cause: message.split('\n')[0] as string,
    ...(site && { place: { file: site.file, line: site.line, column: site.column } }),
  };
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
