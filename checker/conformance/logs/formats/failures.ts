/** Reads why a context failed, from the last line of its log. */
import type { LoggedFailure } from '../../../../runtime/tracing/index.ts';
import type { LogPlace } from '../log.ts';
import { badField, isCount, isFields, textIn } from './fields.ts';

export function failureIn(field: unknown, message: string, place: LogPlace): LoggedFailure {
  if (field === undefined) return failureOfEarlierRelease(message);
  if (!isFields(field)) throw badField('failure', 'an object with a kind', place);
  const { kind, label, cause } = field;
  if (kind === 'storage') return { kind };
  // A later release may know further kinds.
  if (kind !== 'assertion' && kind !== 'expression' && kind !== 'refusal') return { kind: 'other' };
  const { file, line, column } = isFields(field['place']) ? field['place'] : ({} as Record<string, unknown>);
  const hasPlace = typeof file === 'string' && isCount(line) && isCount(column);
  return {
    kind,
    label: textIn(label, 'failure.label', place),
    cause: textIn(cause, 'failure.cause', place),
    ...(hasPlace && { place: { file, line, column } }),
  };
}

/** The logs of 0.3.0 and earlier have only the message. The wording of those releases cannot change any more. */
function failureOfEarlierRelease(message: string): LoggedFailure {
  if (message.startsWith('DurabilityError')) return { kind: 'storage' };
  const [, file, line, column] = /\(([^()\n]+\.tla):(\d+):(\d+)\)/.exec(message) ?? [];
  const isAssertion = /\bassertion failed\b/.test(message);
  if (!isAssertion && file === undefined) return { kind: 'other' };
  const [, label = '', cause = message] = /^\w+: (\S+) .*?failed: (.*)/.exec(message) ?? [];
  return {
    kind: isAssertion ? 'assertion' : 'expression',
    label,
    cause,
    ...(file !== undefined && { place: { file, line: Number(line), column: Number(column) } }),
  };
}
