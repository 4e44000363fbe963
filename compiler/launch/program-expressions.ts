/**
 * Finds the expressions that a running program evaluates. Invariants, mapping macros and the like exist only in the
 * model, so the rules of this folder must not count them.
 */
import { archetypeExpressions } from '../emit/index.ts';
import { definitionUsedBy, operatorUsedBy } from '../lower/index.ts';
import type { Core, CoreArgument, LoweredSpec } from '../lower/index.ts';

export interface ProgramExpressions {
  /** The expressions of the archetypes, the ids of the instances, and the initial values other than `ofModels`. */
  readonly evaluated: readonly Core[];
  /**
   * Initial values that set up a built-in model, such as `NewEndpoint(Nat, 2)`. A program has the real resource
   * instead.
   */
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

/** The name of the constant, variable, definition or built-in set that a node uses. */
export function nameOf(node: CoreArgument): string | undefined {
  if (node.kind === 'name') return node.symbol.name;
  return node.kind === 'builtinSet' ? node.name : operatorUsedBy(node)?.name;
}
