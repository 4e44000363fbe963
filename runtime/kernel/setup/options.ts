/** The kernel's checks of options, which report a wrong or misspelt one as a ContextConfigError. */
import { optionCheck, rule } from '../../option-faults.ts';
import type { OptionCheck } from '../../option-faults.ts';
import { ContextConfigError } from '../errors.ts';
import { nodeEnvironment } from '../node-environment.ts';

const configError = (message: string): Error => new ContextConfigError(message);

export const checkContextOptions: OptionCheck = optionCheck(configError, nodeEnvironment);

export const checkConstantNames: OptionCheck = optionCheck(
  configError,
  nodeEnvironment,
  ({ name, meant }, owner) => `${owner}: the spec has no constant ${name}. Did you mean ${meant}?`,
);

/** The rules for the first argument of a generated factory. */
export const bindingRules = {
  self: true,
  constants: rule.object('an object such as { N: 3 }', 'const'),
  params: rule.object('an object with a field for each parameter', 'parameters'),
  durable: rule.durability,
} as const;
