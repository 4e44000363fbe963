import { closest } from '../../../../compiler/internals.ts';
import type { LogPlace, LoggedStep } from '../log.ts';
import { LogProblem } from '../log.ts';
import type { Fields } from './fields.ts';
import { badField, isFields, textIn } from './fields.ts';

/** The keys of a step log, with the types that their values usually have. */
const keys: Readonly<Record<string, readonly string[]>> = {
  process: ['number', 'string', 'object'],
  label: ['string'],
  action: ['string'],
  vars: ['object'],
  seq: ['number'],
};

/** Deeper values would overflow the stack when they are printed. */
const maxNesting = 500;

/** Reads one line of a step log. Other keys, such as a logger's `time` and `level`, are ignored. */
export function loggedStep(fields: Fields, place: LogPlace): LoggedStep {
  rejectMisspeltKeys(fields, place);
  const { process, vars, seq } = fields;
  const label = fields['label'] ?? fields['action'] ?? undefined;
  if (label === undefined && vars === undefined)
    throw new LogProblem(
      place,
      'The line is not an event. A step needs "label", "action" or "vars", as in {"process": 1, "label": "send"}.',
    );
  const variables = vars ?? {};
  if (!isFields(variables)) throw badField('vars', 'an object, such as {"count": 1}', place);
  for (const [key, value] of Object.entries({ process, vars }))
    if (isNestedDeeper(value, maxNesting))
      throw badField(key, `nested at most ${maxNesting} levels deep`, place);
  if (seq !== undefined && typeof seq !== 'number') throw badField('seq', 'a number', place);
  return {
    place,
    process: process ?? undefined,
    label: label === undefined ? undefined : textIn(label, 'label', place),
    variables,
    sequence: seq,
  };
}

/** A misspelt key would silently weaken the check. The type must fit too: a logger's `req` object is not `seq`. */
function rejectMisspeltKeys(fields: Fields, place: LogPlace): void {
  for (const [key, value] of Object.entries(fields)) {
    if (Object.hasOwn(keys, key)) continue;
    const meant = key === 'variables' || key === 'state' ? 'vars' : closest(key, Object.keys(keys));
    if (meant !== undefined && !(meant in fields) && keys[meant]?.includes(typeof value) === true)
      throw new LogProblem(place, `"${key}" is not a key of a step log. Did you mean "${meant}"?`);
  }
}

function isNestedDeeper(json: unknown, levels: number): boolean {
  if (typeof json !== 'object' || json === null) return false;
  return levels === 0 || Object.values(json).some((part) => isNestedDeeper(part, levels - 1));
}
