/**
 * The checker has a second compiler, for its packed code. That code must evaluate exactly what the generated code does,
 * or the two would differ in their errors. So the emitter hands over its analyses, instead of letting the checker
 * repeat them.
 */
import type { StandardOperator } from '../../../catalogue/index.ts';
import type {
  CoreLambda,
  CoreOperatorReference,
  DefinitionSymbol,
  OperatorSymbol,
} from '../../lower/index.ts';
import type { ConstantSymbol } from '../../resolve/index.ts';
import type { Definitions } from '../definitions.ts';
import type { Strictness } from '../expressions/strictness.ts';
import type { Determination } from './determination.ts';

export interface ModelAnalysis {
  /** All definitions that the model uses, those of LETs included. */
  readonly definitions: Definitions;
  readonly strictness: Strictness;
  readonly determination: Determination;
  /** Under ENABLED, where an action determines the variables of instances too. */
  readonly determinationInEnabled: Determination;
  readonly constants: readonly ConstantSymbol[];
  /** The definitions that have one value for the whole search, in the order of the program's `constantDefinitions`. */
  readonly constantDefinitions: readonly DefinitionSymbol[];
  standardOperator(symbol: OperatorSymbol): StandardOperator | undefined;
  arityOf(operator: CoreLambda | CoreOperatorReference): number;
}
