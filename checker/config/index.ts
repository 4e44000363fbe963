/**
 * Parses TLC configuration files into data with source positions, and files of assumptions. The model resolves the names later.
 *
 * A new statement needs a keyword in parse.ts and a field in config.ts. Add hints for common mistakes to foreign.ts.
 */
export { parseAssumptions, suggestion } from './assumptions.ts';
export type { Assumptions } from './assumptions.ts';
export { emptyConfig } from './config.ts';
export type { Config, ConfigName, ConfigValue } from './config.ts';
export { withConstants } from './override.ts';
export type {
  Capacity,
  ComparedValue,
  ParameterSetting,
  ProgramSettings,
  RealValue,
  Rehearsal,
  ResourceSettings,
  SettingsName,
} from './program-settings.ts';
export { hasOwnConfig } from './block.ts';
export { configTokens } from './tokens.ts';
export { isKeyword as isConfigKeyword } from './parse.ts';
export { keywords as configKeywords, misspeltKeyword, parseConfig, parseConstant } from './parse.ts';
export { clashesWithStrings } from './string-clashes.ts';
export { largestNumberIn, largestNumbersByField } from './largest-number.ts';
