/**
 * Emits each top-level definition as a function of `iface` and its parameters. `iface` supplies the constants, since
 * one loaded module may serve contexts with different values for them.
 *
 * Two cases get special code:
 *
 * - A definition without parameters is evaluated once per context, as in
 *   `return (iface.memo[memo$of$majority] ??= ...)`. This does not apply if it is a literal, is impure or reads the
 *   state.
 * - TLA+ has no loops, so specs recurse deeply. A call of the operator itself in tail position becomes the next round
 *   of a loop, which needs no stack (tail-loops.ts). Other recursion, including mutual recursion, uses JavaScript's stack.
 *
 * `SumTo` in test/golden/Expressions.ts shows such a loop.
 */
import type { OperatorDefinitionSymbol } from '../../resolve/index.ts';
import type { Core, CoreDefinition, LoweredOperator } from '../../lower/index.ts';
import type { Span } from '../../source/index.ts';
import { Block } from './block.ts';
import type { ExpressionEmitting } from './emitted.ts';
import { functionValue } from './function-definitions.ts';
import type { Doc } from '../../layout/index.ts';
import { blockOf, hardLine, join, list, mark } from '../../layout/index.ts';
import { isLiteral } from './literals.ts';
import { fileNameOf } from '../text/spans.ts';
import type { ModuleContext } from '../program/module-context.ts';
import { parameterType } from './calls.ts';
import { loopingCallsOf } from './tail-calls.ts';
import { emitLoop } from './tail-loops.ts';

export class OperatorEmitter {
  private readonly emitter: ExpressionEmitting;
  private readonly module: ModuleContext;
  /** The definitions whose values are cached in `iface.memo`, by index. */
  readonly memoised: CoreDefinition['symbol'][] = [];

  constructor(emitter: ExpressionEmitting) {
    this.emitter = emitter;
    this.module = emitter.module;
  }

  /** The number of entries in `iface.memo` used by definitions without parameters. */
  get memoSize(): number {
    return this.memoised.length;
  }

  /** Declares the indices that a module's code uses for `iface.memo`. The module counts them when it loads. */
  memoIndices(): readonly Doc[] {
    const indices = this.memoised.map(
      (symbol) => `const memo$of$${this.module.operator(symbol).name} = next$memo++;`,
    );
    return indices.length === 0 ? [] : [join(['let next$memo = 0;', ...indices], hardLine)];
  }

  /** `isExported` makes the function available to host programs. */
  emit(operator: LoweredOperator, isExported: boolean): Doc {
    const { definition } = operator;
    const text =
      definition.kind === 'operator' && definition.params.length > 0
        ? this.withParameters(definition, false, isExported)
        : this.withoutParameters(definition, isExported, operator.dependsOn === undefined);
    const { symbol, comment } = operator;
    return [docComment(symbol.name, symbol.definition.span, comment), text];
  }

  /**
   * Emits the lazy variants that the code so far calls, except the first `skipped`. Emitting one may require another,
   * which the iteration then reaches too.
   */
  emitLazyVariants(skipped = 0): readonly Doc[] {
    return Array.from(this.module.lazyOperators, (symbol, position) =>
      position < skipped ? '' : this.emitLazy(symbol),
    ).slice(skipped);
  }

  /** Emits the variant that takes thunks for the parameters it may not need. */
  private emitLazy(symbol: OperatorDefinitionSymbol): Doc {
    const definition = this.module.definitions.get(symbol);
    if (definition?.kind !== 'operator') throw new Error(`emitting: ${symbol.name} is not an operator`);
    return [
      `/** ${symbol.name}, with arguments that are evaluated only when needed. */`,
      hardLine,
      this.withParameters(definition, true, false),
    ];
  }

  private resultType(definition: CoreDefinition): string {
    return this.module.types.ofDefinition(definition.symbol) === 'boolean'
      ? 'boolean'
      : this.module.useType('Value');
  }

  private withoutParameters(definition: CoreDefinition, isExported: boolean, isConstant: boolean): Doc {
    const { module } = this;
    const block = new Block(undefined, module.isTaken);
    const isPlain = definition.kind === 'operator' && isLiteral(definition.body);
    const memoised = isConstant && !isPlain && !module.isImpure(definition);
    const { name } = module.operator(definition.symbol);
    // A TypeScript module names the index, because a number would change with each new definition above this one.
    const index = module.typed ? `memo$of$${name}` : this.memoised.length;
    if (memoised) {
      this.memoised.push(definition.symbol);
      block.use('iface');
    }
    this.bodyOf(definition, block, (value, target) => {
      const result: Doc = memoised ? [`(iface.memo[${index}] ??= `, value, ')'] : value;
      target.add(['return ', result, this.memoType(definition, memoised), ';']);
    });
    if (memoised && block.statements.length > 1) {
      // The cache also skips the statements that precede the result.
      const type = this.memoType(definition, true);
      block.statements.unshift(
        `if (iface.memo[${index}] !== undefined) return iface.memo[${index}]${docText(type)};`,
      );
    }
    return this.function(definition, name, [], block, isExported);
  }

  /** The assertion that a cached Boolean needs, because `iface.memo` holds values of any type. */
  private memoType(definition: CoreDefinition, memoised: boolean): Doc {
    return memoised && this.resultType(definition) === 'boolean' ? this.module.assertion('boolean') : '';
  }

  /** Emits the body of a definition without parameters. `deliver` emits the statement for each possible result. */
  private bodyOf(
    definition: CoreDefinition,
    block: Block,
    deliver: (value: Doc, target: Block) => void,
  ): void {
    if (definition.kind === 'function') {
      deliver(functionValue(definition, this.emitter, block), block);
      return;
    }
    const deliverLeaf = (leaf: Core, target: Block): void => {
      deliver(this.emitter.value(leaf, target), target);
    };
    this.emitter.emitTo(definition.body, block, deliverLeaf, { leafReturns: true });
  }

  private withParameters(
    definition: Extract<CoreDefinition, { kind: 'operator' }>,
    isLazy: boolean,
    isExported: boolean,
  ): Doc {
    const { module } = this;
    const { symbol, params, body } = definition;
    const names = module.operator(symbol);
    const block = new Block(undefined, module.isTaken);
    const parameters = params.map((parameter, position) => {
      const lazy = isLazy && !module.strictness.isStrict(symbol, position);
      const text = block.declare(parameter.name);
      const binding = block.bind(parameter, text, 'value', lazy);
      return { symbol: parameter, binding, type: parameterType(parameter, lazy, module) };
    });
    const loopingCalls = loopingCallsOf(definition, module.strictness);
    if (loopingCalls.length > 0) emitLoop(definition, loopingCalls, this.emitter, block);
    else {
      const returnLeaf = (leaf: Core, target: Block): void => {
        target.add(['return ', this.emitter.value(leaf, target), ';']);
      };
      this.emitter.emitTo(body, block, returnLeaf, { leafReturns: true });
    }
    const docs = parameters.map(({ binding, type }): Doc => [
      binding.uses > 0 ? binding.text : block.declare(`_${binding.text}`),
      module.annotation(type),
    ]);
    return this.function(definition, isLazy ? names.lazyName : names.name, docs, block, isExported);
  }

  private function(
    definition: CoreDefinition,
    name: string,
    parameters: readonly Doc[],
    block: Block,
    isExported: boolean,
  ): Doc {
    const { module } = this;
    const iface: Doc = [
      block.parameterName('iface'),
      module.typed ? `: ${module.useType('ArchetypeInterface')}` : '',
    ];
    return mark(definition.symbol.definition.span, [
      `${isExported ? 'export ' : ''}function ${name}`,
      list('(', [iface, ...parameters], ')'),
      module.annotation(this.resultType(definition)),
      ' ',
      blockOf(block.statements),
    ]);
  }
}

function docText(doc: Doc): string {
  return typeof doc === 'string' ? doc : '';
}

/** The comment above the code for a definition. */
export function docComment(name: string, span: Span, comment: string | undefined): Doc {
  const where = fileNameOf(span.source);
  const lines = (comment ?? '')
    .replaceAll('*/', '* /')
    .split('\n')
    .map((text) => text.trim())
    .filter((text) => text !== '');
  if (lines.length === 0) return [`/** ${name}, ${where} */`, hardLine];
  return [
    join(['/**', ` * ${name}, ${where}`, ...lines.map((text) => ` * ${text}`), ' */'], hardLine),
    hardLine,
  ];
}
