/**
 * Before it starts a process, a node evaluates parts of the model: the ids of an `instance`, the initial values of its
 * resources, and the ASSUMEs. It has only `self` and the constants for that. This file decides which expressions those
 * suffice for.
 */
import { anyCore, coreNodes, mapCore } from '../../lower/index.ts';
import type { Core, CoreDefinition, LoweredSpec } from '../../lower/index.ts';
import type { VariableSymbol } from '../../resolve/index.ts';
import type { Definitions } from '../definitions.ts';
import { hasEffects, impureDefinitions } from '../impurity.ts';
import { unavailableOperators, unsupportedInExpression } from '../program/availability.ts';
import type { Unavailable } from '../program/availability.ts';

export class Computable {
  /** The global variables that have one initial value, which a program can compute. The values mention no variables. */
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

  /**
   * The reason why a program cannot evaluate the expression in advance, as a clause for a message. Undefined if it can.
   */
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

/** An initial value may read earlier variables, which are replaced by their own initial values. */
function initialValuesOf(
  { algorithm }: LoweredSpec,
  unavailable: Unavailable,
): ReadonlyMap<VariableSymbol, Core> {
  const values = new Map<VariableSymbol, Core>();
  for (const { symbol, initial } of algorithm?.globals ?? []) {
    if (initial?.relation !== '=') continue;
    const value = mapCore(initial.value, (node) =>
      node.kind === 'name' && node.symbol.kind === 'variable' ? values.get(node.symbol) : undefined,
    );
    const isBounded = coreNodes([value]).every(({ kind }) => kind !== 'unbounded');
    if (isBounded && unsupportedInExpression(value, unavailable).length === 0) values.set(symbol, value);
  }
  return values;
}

export function isSelf(node: Parameters<typeof anyCore>[0] | undefined): boolean {
  return node?.kind === 'name' && node.symbol.kind === 'self';
}
