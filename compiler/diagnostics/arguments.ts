/** A wrong argument is a mistake of the calling program, and has no place in a spec. So it is thrown. */
import * as rule from '../../catalogue/option-rules.ts';
import { optionCheck } from '../../catalogue/options.ts';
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

export function checkArguments<Options extends object>(
  owner: string,
  source: Source,
  options: Options,
  rules: NoInfer<Rules<Options>>,
): void {
  checkOptions(owner, { source, options }, argumentRules);
  checkOptions(owner, options, rules);
}
