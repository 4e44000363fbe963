import { closest } from '../../../../compiler/internals.ts';
import type { LogPlace, LoggedStep } from '../log.ts';
import { LogProblem } from '../log.ts';
import type { Fields } from './fields.ts';
import { badField, isFields, textIn } from './fields.ts';

/** A step, as a line of a step log has it. docs/step-logs.md explains the keys. */
export interface StepLine {
  readonly process?: unknown;
  readonly label?: string | undefined;
  readonly action?: string | undefined;
  readonly args?: readonly unknown[] | Readonly<Record<string, unknown>> | undefined;
  readonly vars?: Readonly<Record<string, unknown>> | undefined;
  readonly seq?: number | undefined;
}

/** The keys that may be misspelt, with the types that their values usually have. */
const keys: Readonly<Record<string, readonly string[]>> = {
  process: ['number', 'string', 'object'],
  label: ['string'],
  action: ['string'],
  vars: ['object'],
  seq: ['number'],
};

/** Deeper values would overflow the stack when they are printed. */
const maxNesting = 500;
const mostOtherKeys = 10_000;

/** Reads the lines of one step log. */
export class StepLines {
  /** The keys that are not ours, such as a logger's `time` and `level`. */
  readonly otherKeys = new Map<string, LogPlace>();
  /** For each of those, the key of ours that it resembles. */
  private readonly resembled = new Map<string, string | undefined>();

  /** Returns undefined for a line that is not a step. */
  step(fields: Fields, place: LogPlace): LoggedStep | undefined {
    const { process, vars, seq, args } = fields;
    const label = fields['label'] ?? fields['action'] ?? undefined;
    const isStep = label !== undefined || vars !== undefined;
    for (const key in fields)
      if (key !== 'args' && !Object.hasOwn(keys, key)) this.noteOtherKey(key, fields, isStep, place);
    if (!isStep) return undefined;
    const variables = vars ?? {};
    if (!isFields(variables)) throw badField('vars', 'an object, such as {"count": 1}', place);
    for (const key of ['process', 'vars', 'args'])
      if (isNestedDeeper(fields[key], maxNesting))
        throw badField(key, `nested at most ${maxNesting} levels deep`, place);
    if (seq !== undefined && typeof seq !== 'number') throw badField('seq', 'a number', place);
    return {
      place,
      process: process ?? undefined,
      label: label === undefined ? undefined : textIn(label, 'label', place),
      args: argumentsIn(args, label, place),
      variables,
      sequence: seq,
    };
  }

  /** A misspelt key would silently weaken the check. The type must fit too: a logger's `req` object is not `seq`. */
  private noteOtherKey(key: string, fields: Fields, isStep: boolean, place: LogPlace): void {
    const { resembled, otherKeys } = this;
    const { [key]: value, vars } = fields;
    const meant = resembled.has(key) ? resembled.get(key) : resembledKey(key);
    if (resembled.size < mostOtherKeys) {
      resembled.set(key, meant);
      if (!otherKeys.has(key) && !(isFields(vars) && key in vars)) otherKeys.set(key, place);
    }
    if (meant === undefined || meant in fields) return;
    const matters = isStep || ['label', 'action', 'vars'].includes(meant);
    if (matters && (meant === 'args' ? Array.isArray(value) : keys[meant]?.includes(typeof value) === true))
      throw new LogProblem(place, `"${key}" is not a key of a step log. Did you mean "${meant}"?`);
  }
}

function resembledKey(key: string): string | undefined {
  if (['arg', 'arguments', 'params', 'parameters'].includes(key)) return 'args';
  return key === 'variables' || key === 'state' ? 'vars' : closest(key, Object.keys(keys));
}

function argumentsIn(args: unknown, label: unknown, place: LogPlace): LoggedStep['args'] {
  if (args === undefined || args === null) return undefined;
  if (label === undefined) throw new LogProblem(place, 'The line has "args", so it needs an "action" too.');
  return Array.isArray(args) || isFields(args) ? args : [args];
}

function isNestedDeeper(json: unknown, levels: number): boolean {
  if (typeof json !== 'object' || json === null) return false;
  return levels === 0 || Object.values(json).some((part) => isNestedDeeper(part, levels - 1));
}
