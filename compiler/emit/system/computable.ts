import { anyCore, mapCore } from '../../lower/index.ts';
import type { Core, CoreDefinition, LoweredSpec } from '../../lower/index.ts';
import type { VariableSymbol } from '../../resolve/index.ts';
import type { Definitions } from '../definitions.ts';
import { hasEffects, impureDefinitions } from '../impurity.ts';
import { unavailableOperators, unsupportedInExpression } from '../program/availability.ts';
import type { Unavailable } from '../program/availability.ts';
import { initialValuesOf } from '../program/model-function.ts';

/** Tells which expressions a program can evaluate before it starts, from `self` and the constants. */
export class Computable {
  readonly initialValues: ReadonlyMap<VariableSymbol, Core>;
  private readonly unavailable: Unavailable;
  private readonly definitions: Definitions;
  private readonly impure: ReadonlySet<CoreDefinition>;

  constructor(spec: LoweredSpec, unavailable = unavailableOperators(spec.operators)) {
    this.unavailable = unavailable;
    this.initialValues = initialValuesOf(spec, unavailable);
    this.definitions = new Map(spec.operators.map(({ symbol, definition }) => [symbol, definition]));
    this.impure = impureDefinitions(this.definitions);
  }

  obstacleIn(core: Core): string | undefined {
    if (anyCore(core, ({ kind }) => kind === 'unbounded')) return 'it has a quantifier without a set';
    if (hasEffects(core, this.definitions, this.impure)) return 'it has a side effect';
    const withoutSelf = mapCore(core, (node) =>
      isSelf(node) ? { kind: 'boolean', value: true, span: node.span } : undefined,
    );
    const [problem] = unsupportedInExpression(withoutSelf, this.unavailable);
    return problem?.message.replace(/^A/, 'a').replace(/\.$/, '');
  }

  /** The expression with each global variable at its initial value, if a program can evaluate that. */
  initially(core: Core): Core | undefined {
    const value = mapCore(core, (node) =>
      node.kind === 'name' && node.symbol.kind === 'variable'
        ? this.initialValues.get(node.symbol)
        : undefined,
    );
    return this.obstacleIn(value) === undefined ? value : undefined;
  }
}

export function isSelf(node: Parameters<typeof anyCore>[0] | undefined): boolean {
  return node?.kind === 'name' && node.symbol.kind === 'self';
}
