/**
 * Programs pass one object of options to several of the checker's functions, so none may refuse an option of another.
 * But a verdict that silently ignores such an option can be a false "ok". These functions warn of those options.
 */
import { isFields, isNames, warnOfIgnored } from '../runtime/option-faults.ts';
import type { AnyRules } from '../runtime/option-faults.ts';
import { checkOptions } from './errors.ts';
import {
  checkRules,
  formulaRules,
  readerRules,
  searchRules,
  specTextRules,
  traceRules,
  validationRules,
  walkRules,
} from './options.ts';
import type { PreparedModel } from './prepared-model.ts';

type Fields = Readonly<Record<string, unknown>>;
/** By option, the remedy. False if the option was not given, or makes no difference. */
type Ignored = Readonly<Record<string, string | false>>;

/** The options that each function takes. */
const rulesOf = {
  check: checkRules,
  prepareModel: specTextRules,
  checkModel: searchRules,
  simulateModel: walkRules,
  validateTrace: traceRules,
  validateRun: { ...validationRules, ...formulaRules },
  readLogs: readerRules,
} satisfies Readonly<Record<string, AnyRules>>;

type Owner = keyof typeof rulesOf;

/** Ignoring these changes no result. They say where the spec is, or how a search uses the machine and reports its progress. */
const harmless: readonly string[] = [
  'spec',
  'source',
  'findModule',
  'seeds',
  'claimed',
  'workers',
  'pool',
  'crew',
  'guard',
  'spill',
  'workerSpill',
  'firstLivenessCheck',
  'onProgress',
];

/** The part of `options` that `owner` takes, for a caller that has the options of several functions. */
export function optionsFor<Options extends object>(owner: Owner, options: Options): Options {
  const own = Object.entries(options).filter(([name]) => Object.hasOwn(rulesOf[owner], name));
  return Object.fromEntries(own) as Options;
}

function fieldsOf(options: unknown): Fields {
  return isFields(options) ? options : {};
}

/** The functions that would accept this field. A field with a value of another type is the caller's own. */
function ownersOf(name: string, value: unknown): readonly string[] {
  return Object.entries<AnyRules>(rulesOf).flatMap(([owner, rules]) => {
    const rule = Object.hasOwn(rules, name) ? rules[name] : undefined;
    return rule === true || (rule !== undefined && rule.accepts?.(value) !== false) ? owner : [];
  });
}

/** The fields of `options` that ask for something which only other functions than `owner` do. */
function ofSiblings(owner: Owner, options: unknown): Ignored {
  const given = fieldsOf(options);
  // A caller may derive an option from a field of its own, as in `{ ...args, maximumDepth: args.depth }`.
  const derived = given['maximumDepth'] !== undefined ? ['depth'] : [];
  return Object.fromEntries(
    Object.entries(given).map(([name, value]) => {
      const asksNothing = (value ?? false) === false || (Array.isArray(value) && value.length === 0);
      if (asksNothing || [...harmless, ...derived].includes(name) || Object.hasOwn(rulesOf[owner], name))
        return [name, false];
      const owners = ownersOf(name, value);
      return [
        name,
        owners.length > 0 && `It has no effect here. Pass it to ${owners.slice(0, 2).join(' or ')}.`,
      ];
    }),
  );
}

/** True if `given` is a list with a name that `known` lacks. */
function addsTo(known: unknown, given: unknown): boolean {
  return isNames(given) && given.some((name) => !isNames(known) || !known.includes(name));
}

/** True if `given` is a Source whose text is not that of `known`. */
function isOtherSource(known: unknown, given: unknown): boolean {
  return isFields(given) && given['text'] !== fieldsOf(known)['text'];
}

/** For a function that has all its options in one object. */
export function warnOfSiblingOptions(owner: Owner, options: object): void {
  warnOfIgnored(checkOptions, owner, ofSiblings(owner, options));
}

/** For `checkModel` and `simulateModel`, which may get the options of their model again. */
export function warnOfLateOptions(owner: Owner, prepared: PreparedModel, options: object): void {
  const given = fieldsOf(options);
  const texts = fieldsOf(prepared.texts);
  const { config, checksDeadlock, overrides } = prepared.recipe.spec;
  const late = 'The model was prepared without it. Pass it to prepareModel.';
  const isOther = (name: string, known: unknown): boolean =>
    isFields(given[name]) && JSON.stringify(given[name]) !== JSON.stringify(known);
  const isSwitched = (name: string, usual: unknown): boolean =>
    typeof given[name] === typeof usual && given[name] !== (texts[name] ?? usual);
  const ofOthers = Object.entries(ofSiblings(owner, options)).filter(([name]) => !(name in specTextRules));
  warnOfIgnored(checkOptions, owner, {
    ...Object.fromEntries(ofOthers),
    config: isOtherSource(config, given['config']) && late,
    deadlock: given['deadlock'] === !checksDeadlock && late,
    durable: addsTo(overrides.restarts?.durable, given['durable']) && late,
    assumptions: isOther('assumptions', overrides.restarts?.assumptions ?? {}) && late,
    settings: isOther('settings', overrides.settings) && late,
    bigIntegers: isSwitched('bigIntegers', false) && late,
    optimize: isSwitched('optimize', true) && late,
    profile: isSwitched('profile', false) && late,
    translation: isSwitched('translation', false) && late,
    seed: owner === 'checkModel' && isSwitched('seed', 0) && late,
    surroundings: isFields(given['surroundings']) && prepared.surroundings === undefined && late,
  });
}

/** For `validateRun`, whose options are in two objects. A caller may pass the same one for both. */
export function warnOfRunOptions(texts: object, options: object): void {
  const spec = fieldsOf(texts);
  const own = fieldsOf(options);
  const given = { ...spec, ...own };
  const tooEarly = Object.keys(validationRules).filter(
    (name) => (spec[name] ?? false) !== false && own[name] === undefined,
  );
  const misplaced = 'Put it into the first argument, beside the source.';
  warnOfIgnored(checkOptions, 'validateRun', {
    ...ofSiblings('validateRun', given),
    ...Object.fromEntries(tooEarly.map((name) => [name, 'Put it into the third argument, after the logs.'])),
    config: isOtherSource(spec['config'], given['config']) && misplaced,
    constants: addsTo(spec['constants'], given['constants']) && misplaced,
    assumptions: given['assumptions'] !== undefined && 'Pass withAssumptions(options, assumptions) instead.',
    durable:
      addsTo(fieldsOf(given['restarts'])['durable'], given['durable']) &&
      'It has no effect here. Pass restarts: { durable }.',
  });
}
