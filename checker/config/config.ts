import type { GivenReplacement, GivenValue, NameAt, Source } from '../../compiler/internals.ts';
import type { Value } from '../../runtime/tla/index.ts';

export type ConfigName = NameAt;
export type ConfigValue = GivenValue<Value>;
export type ConfigReplacement = GivenReplacement;

/** A TLC configuration file. */
export interface Config {
  /** Undefined if there is no configuration file. */
  readonly source: Source | undefined;
  readonly values: readonly ConfigValue[];
  readonly replacements: readonly ConfigReplacement[];
  readonly specification: ConfigName | undefined;
  readonly init: ConfigName | undefined;
  readonly next: ConfigName | undefined;
  readonly invariants: readonly ConfigName[];
  readonly properties: readonly ConfigName[];
  readonly constraints: readonly ConfigName[];
  readonly actionConstraints: readonly ConfigName[];
  readonly symmetry: readonly ConfigName[];
  readonly view: ConfigName | undefined;
  readonly alias: ConfigName | undefined;
  readonly postconditions: readonly ConfigName[];
  /** Predicates that must each hold in at least one reachable state. */
  readonly possible: readonly ConfigName[];
  readonly checkDeadlock: boolean | undefined;
}

export const emptyConfig: Config = {
  source: undefined,
  values: [],
  replacements: [],
  specification: undefined,
  init: undefined,
  next: undefined,
  invariants: [],
  properties: [],
  constraints: [],
  actionConstraints: [],
  symmetry: [],
  view: undefined,
  alias: undefined,
  postconditions: [],
  possible: [],
  checkDeadlock: undefined,
};
