/**
 * The form of an explanation. Its examples are short fragments, which `completeSpec` expands so that they can be
 * compiled.
 */

/**
 * A fragment of a spec, which `completeSpec` expands to a file. The kinds are:
 * - `module`: a whole file.
 * - `units`: the text between a module's first and last lines.
 * - `mpcal`: the text inside the braces of an `--mpcal` block.
 * - `pluscal`: the text between `--algorithm Example` and `end algorithm`.
 */
export interface Example {
  readonly kind: 'module' | 'units' | 'mpcal' | 'pluscal';
  readonly text: string;
}

/** The text that `mpcal-ts explain` prints for a code. */
export interface Explanation {
  /** One paragraph that states the rule and its reason. */
  readonly meaning: string;
  /** An example that triggers the code, and its corrected form. Undefined if compiling a spec cannot trigger it. */
  readonly examples:
    { readonly kind: Example['kind']; readonly wrong: string; readonly right: string } | undefined;
  /** Other modules the examples need, by name. */
  readonly modules?: Readonly<Record<string, string>>;
  /** The `compile` option that enables this diagnostic. */
  readonly option?: '--no-multiple-writes';
}

/** Expands an example to a complete module called `Example`. */
export function completeSpec({ kind, text }: Example): string {
  switch (kind) {
    case 'module':
      return `${text}\n`;
    case 'units':
      return `---- MODULE Example ----\nEXTENDS Integers, Sequences, FiniteSets, TLC\n${text}\n====\n`;
    case 'mpcal':
      return completeSpec({ kind: 'units', text: `(*\n--mpcal Example {\n${text}\n}\n*)` });
    case 'pluscal':
      return completeSpec({ kind: 'units', text: `(*\n--algorithm Example\n${text}\nend algorithm\n*)` });
  }
}
