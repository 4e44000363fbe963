/**
 * Checks the arguments of the compiler's public functions, for callers without types. A wrong argument is a mistake of
 * the calling program and has no position in a spec, so it is thrown instead of becoming a diagnostic.
 */
import * as rule from '../../catalogue/option-rules.ts';
import { optionCheck, warnOfIgnored } from '../../catalogue/options.ts';
import type { OptionCheck, Rules } from '../../catalogue/options.ts';
import type { Source } from '../source/index.ts';

export { rule };

export const checkOptions: OptionCheck = optionCheck((message) =>
  Object.assign(new TypeError(message), { code: 'OPTION_INVALID' }),
);

const argumentRules = {
  source: rule.required(rule.source),
  options: rule.required(rule.object('an object such as { findModule }')),
};

/** Warns of an option of a sibling function that would have changed the result. */
function warnOfSiblingOptions(owner: string, given: Readonly<Record<string, unknown>>, rules: object): void {
  const isIgnored = (name: string, value: boolean): boolean => given[name] === value && !(name in rules);
  // The checker has a function `check` too.
  const isFormula = (name: string): boolean =>
    owner === 'check' && rule.isNames(given[name]) && given[name].length > 0;
  const toChecker = 'The compiler explores no states. Pass it to the check of mpcal-ts/checker.';
  warnOfIgnored(checkOptions, owner, {
    multipleWrites:
      isIgnored('multipleWrites', false) && 'It has no effect here. Pass it to check or compile.',
    dropsFair: isIgnored('dropsFair', true) && 'It has no effect here. Pass it to pluscalOf.',
    invariants: isFormula('invariants') && toChecker,
    properties: isFormula('properties') && toChecker,
  });
}

export function checkArguments<Options extends object>(
  owner: string,
  source: Source,
  options: Options,
  rules: NoInfer<Rules<Options>>,
): void {
  checkOptions(owner, { source, options }, argumentRules);
  checkOptions(owner, options, rules);
  warnOfSiblingOptions(owner, options as Readonly<Record<string, unknown>>, rules);
}
