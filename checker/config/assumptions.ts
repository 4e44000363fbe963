import { closest } from '../../compiler/internals.ts';
import type { Fields } from './json-fields.ts';
import { LogProblem, badField, isFields, listIn, textIn, valueIn } from './json-fields.ts';

/** A value that the program is known to get wrong. Validation accepts it and counts it. */
export interface KnownDifference {
  /** A parameter (`AClient.fd`) or a global variable (`fd`). */
  readonly variable: string;
  /** Only at this label. */
  readonly label?: string;
  /** Only this logged value, in TLA+ notation. */
  readonly value?: string;
  readonly reason: string;
}

/** The effect of a restart on the variables that only the restarted processes use. By default they return to their initial values. */
export interface RestartRules {
  /**
   * Variables that survive a restart, and archetypes that keep their label, locals and stack. Writes that no other node
   * has observed may still be lost.
   */
  readonly durable?: readonly string[];
  /** A TLA+ expression: a record with the global variables that a node computes from its durable ones at every start. */
  readonly recovery?: string;
  /** Durable variables may return to any earlier state, as after restoring a backup. */
  readonly rollback?: boolean;
  /** For the checker, in TLA+: a set of sets of the ids of processes that crash together. Any other instance is a node of its own. */
  readonly nodes?: string;
  /** For the checker, in TLA+: a set of ids of processes. Only their nodes crash. Default: all nodes. */
  readonly mayCrash?: string;
}

/** Facts about a program that its spec does not state. */
export interface Assumptions {
  /** Parameters or global variables that the environment supplies. Any value read from them is accepted. */
  readonly inputs?: readonly string[];
  readonly knownDifferences?: readonly KnownDifference[];
  readonly restarts?: RestartRules;
}

/** `Did you mean x?`, or the list of valid names. */
export function suggestion(name: string, names: Iterable<string>): string {
  const all = [...new Set(names)];
  const near = closest(name, all);
  if (near !== undefined) return `Did you mean ${near}?`;
  return all.length === 0
    ? 'There are none.'
    : `Use one of ${all.slice(0, 12).join(', ')}${all.length > 12 ? ', …' : '.'}`;
}

/** Parses a JSON file of assumptions. Throws LogProblem. */
export function parseAssumptions(file: string, text: string): Assumptions {
  let json: unknown;
  try {
    json = JSON.parse(text.trim());
  } catch (error) {
    throw new LogProblem(file, `The file is not valid JSON: ${(error as Error).message}`);
  }
  const objectIn = (value: unknown, field: string, keys: readonly string[]): Fields => {
    if (!isFields(value)) throw badField(field, `an object with ${keys.join(', ')}`, file);
    const unknown = Object.keys(value).find((key) => !keys.includes(key));
    if (unknown !== undefined)
      throw new LogProblem(file, `"${unknown}" is not a key of ${field}. ${suggestion(unknown, keys)}`);
    return value;
  };
  const checkNames = (value: unknown, field: string): void => {
    for (const [index, name] of listIn(value, field, file).entries())
      textIn(name, `${field}[${index}]`, file);
  };
  const {
    inputs = [],
    knownDifferences = [],
    restarts = {},
  } = objectIn(json, 'assumptions', ['inputs', 'knownDifferences', 'restarts']);
  checkNames(inputs, 'inputs');
  for (const [index, entry] of listIn(knownDifferences, 'knownDifferences', file).entries()) {
    const field = `knownDifferences[${index}]`;
    const {
      variable,
      label = '',
      value,
      reason,
    } = objectIn(entry, field, ['variable', 'label', 'value', 'reason']);
    textIn(variable, `${field}.variable`, file);
    textIn(label, `${field}.label`, file);
    if (value !== undefined) valueIn(value, `${field}.value`, file);
    if (typeof reason !== 'string' || reason.trim() === '')
      throw badField(`${field}.reason`, 'a sentence that says why the difference is acceptable', file);
  }
  const {
    durable = [],
    rollback = false,
    ...expressions
  } = objectIn(restarts, 'restarts', ['durable', 'recovery', 'rollback', 'nodes', 'mayCrash']);
  checkNames(durable, 'restarts.durable');
  for (const [key, expression] of Object.entries(expressions))
    if (typeof expression !== 'string')
      throw badField(`restarts.${key}`, 'a string with a TLA+ expression', file);
  if (typeof rollback !== 'boolean') throw badField('restarts.rollback', 'true or false', file);
  return json as Assumptions;
}
