/**
 * Compiles one constant expression to JavaScript, for `eval` and for the values of constants. There is no interpreter:
 * the expression goes through the same emitter as a program's code, so both give the same values and the same errors.
 *
 * The result is source text that includes the definitions which the expression uses. The caller runs it. The expression
 * cannot read variables; model/program.ts emits those that do.
 */
import type { ConstantSymbol } from '../resolve/index.ts';
import type { Core, DefinitionSymbol, LoweredOperator } from '../lower/index.ts';
import type { Diagnostic, PhaseResult } from '../diagnostics/index.ts';
import { expressionFunction, preamble } from './model/fragments.ts';
import { unavailableOperators, unsupportedInExpression } from './program/availability.ts';
import { collectDefinitions } from './definitions.ts';
import { ExpressionEmitter } from './expressions/expressions.ts';
import type { Doc } from '../layout/index.ts';
import { hardLine, join, renderText } from '../layout/index.ts';
import { ModuleContext } from './program/module-context.ts';
import { OperatorEmitter } from './expressions/operators.ts';
import { reachableOperators } from './reachable-operators.ts';

/** The definitions and constants of a spec that an expression may use. */
export interface ExpressionSurroundings {
  readonly operators: readonly LoweredOperator[];
  readonly constants: readonly ConstantSymbol[];
  /** Definitions that replace constants, as with `N <- MyN` in a configuration. */
  readonly replacements?: ReadonlyMap<ConstantSymbol, DefinitionSymbol>;
}

export interface StandaloneExpression {
  /**
   * The body of a JavaScript function whose parameter `runtime` is the namespace of `mpcal-ts/runtime/generated`. It
   * returns a function of `iface` that evaluates the expression. That function uses only `iface.constants`,
   * `iface.constantOperators` and `iface.memo`.
   */
  readonly source: string;
  /** The constants that the evaluation may read, by index in `iface.constants`. Replaced ones are excluded. */
  readonly constants: readonly UsedConstant[];
  /** The same for constants with parameters, in `iface.constantOperators`. */
  readonly constantOperators: readonly UsedConstant[];
}

export interface UsedConstant {
  readonly name: string;
  /** The index at which the generated code expects the constant's value. */
  readonly place: number;
  readonly symbol: ConstantSymbol;
}

/** Compiles a constant expression and the definitions it needs, for immediate evaluation. */
export function emitExpression(
  core: Core,
  surroundings: ExpressionSurroundings = { operators: [], constants: [] },
): PhaseResult<StandaloneExpression | undefined> {
  const unavailable = unavailableOperators(surroundings.operators);
  const diagnostics: readonly Diagnostic[] = unsupportedInExpression(core, unavailable);
  if (diagnostics.length > 0) return { value: undefined, diagnostics };
  const replacements = surroundings.replacements ?? new Map<ConstantSymbol, DefinitionSymbol>();
  const operators = reachableOperators([core], surroundings.operators, replacements);
  const definitions = collectDefinitions(
    operators.map(({ definition }) => definition),
    [core],
  );
  const module = new ModuleContext(definitions, [core], surroundings.constants, false);
  for (const { symbol } of operators) module.declareOperator(symbol);
  for (const constant of surroundings.constants) module.declareConstant(constant);
  const emitter = new ExpressionEmitter(module);
  const evaluate = ['return ', expressionFunction(emitter, core), ';'];
  const operatorEmitter = new OperatorEmitter(emitter);
  const functions = operators.map((operator) => operatorEmitter.emit(operator, false));
  functions.push(...operatorEmitter.emitLazyVariants());
  const used = (constants: readonly ConstantSymbol[]): readonly UsedConstant[] =>
    constants
      .map((symbol, place) => ({ name: symbol.name, place, symbol }))
      .filter(({ symbol }) => module.usedConstants.has(symbol));
  const constants = [
    ...used(module.constants).map(({ symbol, place }) => constantFunction(symbol, `constants[${place}]`)),
    ...used(module.constantOperators).map(({ symbol, place }) =>
      constantFunction(symbol, `constantOperators[${place}]`),
    ),
  ];
  const given = (constant: UsedConstant): boolean => !replacements.has(constant.symbol);
  function constantFunction(symbol: ConstantSymbol, place: string): Doc {
    const replacement = replacements.get(symbol);
    const args = symbol.arity > 0 ? ', ...args' : '';
    const call = symbol.arity > 0 ? '(...args)' : '';
    return replacement === undefined
      ? `const ${module.constantAccessor(symbol)} = (iface${args}) => iface.${place}${call};`
      : `const ${module.constantAccessor(symbol)} = ${module.operator(replacement).name};`;
  }
  const parts = [...preamble(module), ...constants, ...functions, evaluate];
  return {
    value: {
      source: renderText(join(parts, hardLine)),
      constants: used(module.constants).filter(given),
      constantOperators: used(module.constantOperators).filter(given),
    },
    diagnostics: [],
  };
}
