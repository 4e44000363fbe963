/** A planted defect. It is written to specs/<system>/mutants/<name>.tla, next to a configuration that catches it. */
export interface SpecMutant {
  /** A TLA+ identifier that names the module and its files. */
  readonly name: string;
  readonly defect: string;
  /** Replacements in the spec's text. Each `find` must occur exactly once. */
  readonly edits: readonly (readonly [find: string, replace: string])[];
  /** The model under models/ that the configuration is made from. */
  readonly model: string;
  /** Constants that differ from the model's. */
  readonly constants?: Readonly<Record<string, string>>;
  /** Invariants and properties to check instead of the model's. */
  readonly properties?: string;
  /** Check it with one restart. */
  readonly mayRestart?: boolean;
  /** Its check takes more than a second or two, so only `make check-mutants` runs it. */
  readonly isSlow?: boolean;
  /** Caught by simulating the servers (test/systems/raftkvs/mutants.long.ts) rather than by model checking. */
  readonly isCaughtElsewhere?: boolean;
  /** The accepted results, each with the violated property unless it is an assertion or a deadlock. */
  readonly caughtBy: readonly string[];
}
