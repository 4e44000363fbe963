import { closest } from '../../compiler/internals.ts';
import { rule } from '../../runtime/option-faults.ts';
import type { Rules } from '../../runtime/option-faults.ts';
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
  /** For validation: the `ref` parameters and ASSUMEs that the program need not satisfy. */
  readonly waive?: readonly string[];
}

const expression = rule.text('a string with a TLA+ expression');
const restartRules: Rules<RestartRules> = {
  durable: rule.texts('log'),
  recovery: expression,
  rollback: rule.flag,
  nodes: expression,
  mayCrash: expression,
};
const differenceRules: Rules<KnownDifference> = {
  variable: rule.required(rule.text('a name')),
  label: true,
  value: expression,
  reason: true,
};

export const assumptionRules: Rules<Assumptions> = {
  inputs: { ...rule.texts('AClient.input'), resembles: (value) => rule.isNames([value].flat()) },
  knownDifferences: {
    expected: 'an array of objects with variable and reason',
    accepts: (value) => Array.isArray(value) && value.every(isFields),
    fields: differenceRules,
  },
  // The options of a check, where this is a number, may also go to a validation.
  restarts: {
    expected: "an object such as { durable: ['log'] }",
    accepts: (value) => typeof value !== 'string' && !Array.isArray(value),
    aliases: ['durable'],
    fields: restartRules,
  },
  waive: rule.texts('net'),
};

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
    waive = [],
  } = objectIn(json, 'assumptions', Object.keys(assumptionRules));
  checkNames(waive, 'waive');
  checkNames(inputs, 'inputs');
  for (const [index, entry] of listIn(knownDifferences, 'knownDifferences', file).entries()) {
    const field = `knownDifferences[${index}]`;
    const { variable, label = '', value, reason } = objectIn(entry, field, Object.keys(differenceRules));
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
  } = objectIn(restarts, 'restarts', Object.keys(restartRules));
  checkNames(durable, 'restarts.durable');
  for (const [key, expression] of Object.entries(expressions))
    if (typeof expression !== 'string')
      throw badField(`restarts.${key}`, 'a string with a TLA+ expression', file);
  if (typeof rollback !== 'boolean') throw badField('restarts.rollback', 'true or false', file);
  return json as Assumptions;
}
