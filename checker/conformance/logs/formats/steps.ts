/**
 * Reads the lines of a step log, which any program can print.
 *
 * Every key of a step is optional, and loggers add keys of their own. So a mistake in a key does not fail: with `"var"`
 * for `"vars"`, nothing is compared and the run conforms. This reader therefore refuses a key that resembles one of
 * ours. It also collects all other keys, which steps/misplaced-keys.ts compares with the names in the spec.
 */
import { closest } from '../../../../compiler/internals.ts';
import { isDecimal } from '../decimals.ts';
import type { JsonObject } from '../line-text.ts';
import { namesOfSteps, repeatedKeys } from '../line-text.ts';
import type { LogPlace, LoggedStep, OtherKey } from '../log.ts';
import { LogProblem } from '../log.ts';
import type { Fields } from './fields.ts';
import { badField, isFields, textIn } from './fields.ts';

/** A step, as a line of a step log has it. docs/testing/step-logs.md explains the keys. */
export interface StepLine {
  readonly process?: unknown;
  readonly label?: string | undefined;
  readonly action?: string | undefined;
  readonly args?: readonly unknown[] | Readonly<Record<string, unknown>> | undefined;
  readonly vars?: Readonly<Record<string, unknown>> | undefined;
  readonly seq?: number | bigint | string | undefined;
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
/** An object whose keys are ids differs on every line, and must not crowd out the other keys. */
const mostUsesOfKey = 200;

/** Reads the lines of one step log. */
export class StepLines {
  /** The keys that are not ours, such as a logger's `time` and `level`. */
  readonly otherKeys = new Map<string, OtherKey>();
  /** For each other key, the key of ours that it resembles, if any. */
  private readonly resembled = new Map<string, string | undefined>();
  /** For each other key, the number of its entries in `otherKeys`. */
  private readonly useCounts = new Map<string, number>();

  /** Returns undefined for a line that is not a step. */
  step(fields: Fields, place: LogPlace): LoggedStep | undefined {
    const { process, vars, seq, args } = fields;
    const label = fields['label'] ?? fields['action'] ?? undefined;
    const isStep = label !== undefined || vars !== undefined;
    const action = typeof label === 'string' && (args ?? undefined) === undefined ? label : undefined;
    for (const key in fields) {
      if (isStepKey(key)) continue;
      this.checkSpelling(key, fields, isStep, place);
      this.noteOtherKey(key, fields, isStep, action, place);
    }
    if (!isStep) return undefined;
    const variables = vars ?? {};
    if (!isFields(variables)) throw badField('vars', 'an object, such as {"count": 1}', place);
    for (const key of ['process', 'vars', 'args'])
      if (isNestedDeeper(fields[key], maxNesting))
        throw badField(key, `nested at most ${maxNesting} levels deep`, place);
    if (seq !== undefined && !isDecimal(seq)) throw badField('seq', 'a number', place);
    return {
      place,
      process: process ?? undefined,
      label: label === undefined ? undefined : textIn(label, 'label', place),
      args: argumentsIn(args, label, place),
      variables,
      sequence: seq,
    };
  }

  /** Records a key that validation ignores, once for each distinct way in which it is used. */
  private noteOtherKey(
    key: string,
    fields: Fields,
    isStep: boolean,
    action: string | undefined,
    place: LogPlace,
  ): void {
    const { [key]: value, vars } = fields;
    const isCompared = (name: string): boolean => isFields(vars) && name in vars;
    const isRich =
      typeof value === 'string' || (typeof value === 'object' && !isNestedDeeper(value, maxNesting));
    const mentioned = isStep || !isRich ? [] : namesOfSteps(JSON.stringify(value));
    const counter = mentioned.length > 0 ? `${key} with steps` : key;
    const count = this.useCounts.get(counter) ?? 0;
    if (count >= mostUsesOfKey || this.otherKeys.size >= mostOtherKeys || isCompared(key)) return;
    const inner = isFields(value) ? Object.keys(value).filter((name) => !isCompared(name)) : [];
    const use = `${key} ${action ?? ''} ${inner.join(' ')} ${mentioned.join(' ')}`;
    if (this.otherKeys.has(use)) return;
    this.otherKeys.set(use, { key, inner, mentioned, action, place });
    this.useCounts.set(counter, count + 1);
  }

  /** A misspelt key would silently weaken the check. The type must fit too: a logger's `labels` object is not `label`. */
  private checkSpelling(key: string, fields: Fields, isStep: boolean, place: LogPlace): void {
    const { resembled } = this;
    const value = fields[key];
    const meant = resembled.has(key) ? resembled.get(key) : resembledKey(key);
    if (resembled.size < mostOtherKeys) resembled.set(key, meant);
    if (meant === undefined || meant in fields) return;
    // A logger's message may well come with a `state`. If that has variables of the spec, it is still reported.
    const isMessage = 'msg' in fields || 'message' in fields;
    const matters = isStep || meant === 'label' || meant === 'action' || (meant === 'vars' && !isMessage);
    if (matters && (meant === 'args' ? Array.isArray(value) : keys[meant]?.includes(typeof value) === true))
      throw new LogProblem(
        place,
        `"${key}" is not a key of a step log. Did you mean "${meant}"? If not, pass --ignore-key ${key}.`,
      );
  }
}

/** A function with a key twice is no value of the spec. Loggers may repeat their own keys. Throws LogProblem. */
export function refuseRepeatedKeys(
  object: JsonObject,
  isRead: (key: string) => boolean,
  place: LogPlace,
): void {
  const [key, top] = repeatedKeys(object).find(([, above]) => isRead(above)) ?? [];
  if (key !== undefined)
    throw new LogProblem(
      place,
      `${key === top ? 'The line' : JSON.stringify(top)} has the key ${JSON.stringify(key)} twice. Log each key once.`,
    );
}

export function isStepKey(key: string): boolean {
  return key === 'args' || Object.hasOwn(keys, key);
}

/** Common words are no misspellings. Two edits would take `section` for `action`, and `progress` for `process`. */
function resembledKey(key: string): string | undefined {
  if (['arg', 'arguments', 'params', 'parameters'].includes(key)) return 'args';
  if (key === 'req' || key === 'sec') return undefined;
  return key === 'variables' || key === 'state' ? 'vars' : closest(key, Object.keys(keys), 1);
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
