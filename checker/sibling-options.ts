/**
 * Programs pass one object of options to several of the checker's functions, so none may refuse an option of another.
 * But a verdict that silently ignores such an option can be a false "ok". These functions warn of those options.
 */
import { isFields, isNames, lenient } from '../runtime/option-faults.ts';
import { checkOptions } from './errors.ts';
import type { PreparedModel } from './prepare.ts';

/** By option, the remedy. False if the option was not given, or makes no difference. */
type Ignored = Readonly<Record<string, string | false>>;

function warnOfIgnored(owner: string, ignored: Ignored): void {
  const given = Object.entries(ignored).filter((entry): entry is [string, string] => entry[1] !== false);
  const strays = Object.fromEntries(given);
  checkOptions<object>(owner, strays, {}, { ...lenient, strays });
}

function fieldsOf(options: unknown): Readonly<Record<string, unknown>> {
  return isFields(options) ? options : {};
}

/** True if `given` is a list with a name that `known` lacks. */
function addsTo(known: unknown, given: unknown): boolean {
  return isNames(given) && given.some((name) => !isNames(known) || !known.includes(name));
}

/** True if `given` is a Source whose text is not that of `known`. */
function isOtherSource(known: unknown, given: unknown): boolean {
  return isFields(given) && given['text'] !== fieldsOf(known)['text'];
}

/** For `checkModel` and `simulateModel`, whose model is already built. */
export function warnOfLateOptions(owner: string, prepared: PreparedModel, options: object): void {
  const given = fieldsOf(options);
  const { config, checksDeadlock, overrides } = prepared.recipe.spec;
  const late = 'The model was prepared without it. Pass it to prepareModel.';
  const hasOtherAssumptions =
    isFields(given['assumptions']) &&
    JSON.stringify(given['assumptions']) !== JSON.stringify(overrides.restarts?.assumptions ?? {});
  warnOfIgnored(owner, {
    config: isOtherSource(config, given['config']) && late,
    deadlock: given['deadlock'] === true && !checksDeadlock && late,
    durable: addsTo(overrides.restarts?.durable, given['durable']) && late,
    assumptions: hasOtherAssumptions && late,
    settings:
      isFields(given['settings']) &&
      JSON.stringify(given['settings']) !== JSON.stringify(overrides.settings) &&
      late,
    requireCoverage:
      owner === 'simulateModel' &&
      given['requireCoverage'] === true &&
      'Random walks cannot show that a label is unreachable. Pass it to checkModel.',
  });
}

/** For `validateTrace` and `validateRun`. `texts` is the spec that is validated. */
export function warnOfCheckOptions(owner: string, texts: object, options: object): void {
  const spec = fieldsOf(texts);
  const given = { ...spec, ...fieldsOf(options) };
  const misplaced = 'Put it into the first argument, beside the source.';
  const onlyCheck = 'Validation ignores it. Pass it to check.';
  warnOfIgnored(owner, {
    config: isOtherSource(spec['config'], given['config']) && misplaced,
    constants: addsTo(spec['constants'], given['constants']) && misplaced,
    assumptions: isFields(given['assumptions']) && 'Pass withAssumptions(options, assumptions) instead.',
    durable:
      addsTo(fieldsOf(given['restarts'])['durable'], given['durable']) &&
      'Validation ignores it. Pass restarts: { durable }.',
    deployment: isFields(given['deployment']) && onlyCheck,
    requireCoverage: given['requireCoverage'] === true && onlyCheck,
    translation: given['translation'] === true && onlyCheck,
  });
}
