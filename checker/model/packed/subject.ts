import type {
  Core,
  LoweredSpec,
  ModelAnalysis,
  ModelLayout,
  ModelVariable,
} from '../../../compiler/internals.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import type { Runtime } from '../machine/runtime.ts';
import type { NamedSteps, RowLayout, StepSet } from '../rows/index.ts';
import type { ExpressionCache } from '../words/expression-cache.ts';
import type { Word } from '../words/word.ts';
import type { Code, Outline } from './code.ts';
import type { Storage } from './storage.ts';

/** The outlined code of an expression. */
export interface SharedFunction {
  readonly code: Code;
  readonly outline: Outline;
  /** The variables that held the inputs at its first use. */
  readonly names: readonly string[];
  readonly type: 'int' | 'bool' | 'word' | 'lazy';
  /** Set when `code` is loaded. */
  readonly run: unknown;
}

/** The steps of an algorithm, for the actions and formulas that name them. */
export interface Algorithm {
  steps(): NamedSteps;
  stepsNamed(name: string, self: Value | undefined): StepSet;
}

/** The model that is being compiled. */
export interface Subject {
  readonly layout: ModelLayout;
  readonly annotations: LoweredSpec['annotations'];
  readonly rows: RowLayout;
  readonly analysis: ModelAnalysis;
  readonly runtime: Runtime;
  /** Indexed like `layout.variables`. */
  readonly storages: readonly (Storage | undefined)[];
  /** The values of CONSTANTS, by symbol. */
  readonly constants: ReadonlyMap<object, Value>;
  /** Constant definitions, by symbol. The generated code evaluates each at most once, even if it prints or reads a file. */
  readonly constantDefinitions: ReadonlyMap<object, () => Value>;
  /** Evaluates an expression without variables or bound names by generated code. Bails out if it has effects. */
  constantValue(core: Core): Value;
  /** Undefined if there is none, or if running a step twice would show. */
  readonly algorithm: Algorithm | undefined;
  readonly procSet: Value;
  readonly caches: Map<unknown, ExpressionCache>;
  readonly functions: Map<string, SharedFunction>;
  /** The constant definitions that packed code has evaluated. Later code has them as literals. */
  readonly constantWords: Map<object, Word>;
}

/** The variable that an expression names. */
export function variableOf(core: Core | undefined, layout: ModelLayout): ModelVariable | undefined {
  if (core?.kind !== 'name') return undefined;
  const { symbol } = core;
  if (symbol.kind !== 'translation') return layout.bySymbol.get(symbol);
  return [layout.pc, layout.stack].find((variable) => variable?.name === symbol.name);
}
