/** The signature of a module that needs no file: the modules that it extends, and its operators. */
export interface StandardModule {
  readonly extends: readonly string[];
  /** The arities of each operator's parameters: `[0, 1]` for `SelectSeq(s, Test(_))`. */
  readonly operators: Readonly<Record<string, readonly number[]>>;
}
