/**
 * Users may exempt some values from the comparison with the spec. An *input* may give any value. A *known difference*
 * accepts a value that the spec rules out, for a stated reason.
 *
 * This looks up the exemptions that apply to an access. Users may name a variable as a parameter (`AClient.net`) or as
 * a global (`network`), so each lookup takes all its names.
 */
import type { Value } from '../../../runtime/tla/index.ts';
import type { Assumptions, KnownDifference } from '../../config/assumptions.ts';
import { suggestion } from '../../config/assumptions.ts';
import { valueIn } from '../logs/formats/fields.ts';
import { LogProblem } from '../logs/log.ts';

export class Exemptions {
  private readonly inputs: readonly string[];
  /** The inputs that no read has used so far. */
  readonly idleInputs: Set<string>;
  private readonly known: readonly { readonly entry: KnownDifference; readonly value: Value | undefined }[];

  /** Throws LogProblem for a name that the spec does not have. */
  constructor(
    { inputs = [], knownDifferences = [] }: Assumptions,
    variables: readonly string[],
    labels: readonly string[],
  ) {
    const check = (where: string, kind: string, name: string, names: readonly string[]): void => {
      if (!names.includes(name))
        throw new LogProblem(where, `The spec has no ${kind} ${name}. ${suggestion(name, names)}`);
    };
    for (const name of inputs) check('inputs', 'shared variable', name, variables);
    this.inputs = inputs;
    this.idleInputs = new Set(inputs);
    this.known = knownDifferences.map((entry, index) => {
      const where = `knownDifferences[${index}]`;
      check(where, 'shared variable', entry.variable, variables);
      if (entry.label !== undefined) check(where, 'label', entry.label, labels);
      return { entry, value: entry.value === undefined ? undefined : valueIn(entry.value, 'value', where) };
    });
  }

  get hasKnown(): boolean {
    return this.known.length > 0;
  }

  /** Also removes the names from `idleInputs`, so call it only for reads. */
  isInput(names: readonly string[]): boolean {
    if (this.idleInputs.size > 0) for (const name of names) this.idleInputs.delete(name);
    return names.some((name) => this.inputs.includes(name));
  }

  knownDifference(
    names: readonly string[],
    label: string,
    isLogged: (value: Value) => boolean,
  ): KnownDifference | undefined {
    return this.known.find(
      ({ entry, value }) =>
        names.includes(entry.variable) &&
        (entry.label ?? label) === label &&
        (value === undefined || isLogged(value)),
    )?.entry;
  }
}
