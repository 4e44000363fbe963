import { closest } from '../../../compiler/internals.ts';
import type { LogPlace, LoggedStep } from '../log.ts';
import { LogProblem } from '../log.ts';
import type { Fields } from './fields.ts';
import { badField, isFields, textIn } from './fields.ts';

const keys = ['process', 'label', 'action', 'vars', 'seq'];

/** Reads one line of a step log. Other keys, such as a logger's `time` and `level`, are ignored. */
export function loggedStep(fields: Fields, place: LogPlace): LoggedStep {
  for (const key of Object.keys(fields)) {
    const meant = ['variables', 'state'].includes(key)
      ? 'vars'
      : key === 'level'
        ? undefined
        : closest(key, keys);
    // A misspelt key would silently weaken the check.
    if (!keys.includes(key) && meant !== undefined && !(meant in fields))
      throw new LogProblem(place, `"${key}" is not a key of a step log. Did you mean "${meant}"?`);
  }
  const { process, vars, seq } = fields;
  const label = fields['label'] ?? fields['action'] ?? undefined;
  if (label === undefined && vars === undefined)
    throw new LogProblem(
      place,
      'The line is not an event. A step needs "label", "action" or "vars", as in {"process": 1, "label": "send"}.',
    );
  const variables = vars ?? {};
  if (!isFields(variables)) throw badField('vars', 'an object, such as {"count": 1}', place);
  if (seq !== undefined && typeof seq !== 'number') throw badField('seq', 'a number', place);
  return {
    place,
    process: process ?? undefined,
    label: label === undefined ? undefined : textIn(label, 'label', place),
    variables,
    sequence: seq,
  };
}
