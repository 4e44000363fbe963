/** Finds the expressions that a program evaluates, as opposed to those that only its model has. */
import { archetypeExpressions } from './emit/index.ts';
import { definitionUsedBy } from './lower/index.ts';
import type { Core, LoweredSpec } from './lower/index.ts';

export interface ProgramExpressions {
  /** Those of the archetypes, the ids of the instances, and the initial values. */
  readonly evaluated: readonly Core[];
  /** The built-in models, such as `NewEndpoint(Nat, 2)`. A program has the real resources instead. */
  readonly ofModels: readonly Core[];
}

export function programExpressions(spec: LoweredSpec): ProgramExpressions {
  const { instances = [], globals = [] } = spec.algorithm ?? {};
  const initialValues = [
    ...globals.flatMap(({ initial }) => initial?.value ?? []),
    ...instances.flatMap(({ args }) => args.flatMap((one) => (one.kind === 'value' ? one.value : []))),
  ];
  const isOfModel = (core: Core): boolean => {
    const used = definitionUsedBy(core);
    return used !== undefined && spec.outline.libraries.has(used);
  };
  return {
    evaluated: [
      ...archetypeExpressions(spec),
      ...instances.map(({ id }) => id),
      ...initialValues.filter((core) => !isOfModel(core)),
    ],
    ofModels: initialValues.filter(isOfModel),
  };
}
