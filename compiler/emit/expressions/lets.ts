/**
 * Emits a LET as `const` statements before the expression that uses them.
 *
 * TLA+ evaluates a definition only when it is needed. Here, `Head(q)` must not fail for an empty `q`:
 *
 *     LET first == Head(q)                            const first = lazy(() => head(q));
 *         size == Len(q)                              const size = len(q);
 *     IN IF size = 0 THEN Nil ELSE first + size       return equals(size, 0) ? nil(iface) : add(first(), size);
 *
 * A definition is evaluated at once if the body certainly needs it (strictness.ts), or if it is cheap and cannot fail.
 * Any other becomes a thunk. An unused definition is left out.
 */
import type { CoreDefinition, CoreLet, CoreOperatorDefinition } from '../../lower/index.ts';
import type { Binding, Block } from './block.ts';
import { functionValue } from './function-definitions.ts';
import type { Emitted, ExpressionEmitting } from './emitted.ts';
import type { Doc } from '../../layout/index.ts';
import { callOf } from '../../layout/index.ts';
import { parameterType } from './calls.ts';
import { ClosureEmitter } from './closures.ts';
import { mayOutlastLet } from './lazy-values.ts';
import { loopingCallsOf } from './tail-calls.ts';
import { emitLoop } from './tail-loops.ts';

export class LetEmitter {
  private readonly emitter: ExpressionEmitting;

  constructor(emitter: ExpressionEmitting) {
    this.emitter = emitter;
  }

  emit(core: CoreLet, block: Block): Emitted {
    return this.around(core, block, () => this.emitter.emit(core.body, block));
  }

  /**
   * Adds the definitions to `block`, followed by the statements of `emitBody`. The body is emitted first, because its
   * uses decide which definitions are needed.
   */
  around<T>(core: CoreLet, block: Block, emitBody: () => T): T {
    const certain = this.emitter.module.strictness.evaluatedBy(core.body);
    const entries = core.definitions.map((definition) => ({
      definition,
      binding: this.declare(definition, certain, block),
      statements: [] as readonly Doc[],
      emitted: '',
    }));
    const body = block.capture(emitBody);
    // Definitions use each other, so repeat until every variant in use has been emitted.
    for (let changed = true; changed;) {
      changed = false;
      for (const entry of entries.toReversed()) {
        const wanted = wantedVariants(entry.binding);
        if (wanted === entry.emitted) continue;
        entry.emitted = wanted;
        entry.statements = block.capture(() =>
          this.define(entry.definition, entry.binding, core, block),
        ).statements;
        changed = true;
      }
    }
    for (const entry of entries) block.statements.push(...entry.statements);
    block.statements.push(...body.statements);
    return body.result;
  }

  /** Binds the name of a definition, without emitting it. `certain` has the names that the body always evaluates. */
  private declare(definition: CoreDefinition, certain: ReadonlySet<object>, block: Block): Binding {
    const { module } = this.emitter;
    const { symbol } = definition;
    const name = block.declare(symbol.name);
    if (definition.kind === 'operator' && definition.params.length > 0)
      return block.bindFunction(symbol, name, block.declare(`${name}Lazy`));
    const value = definition.kind === 'operator' ? definition.body : undefined;
    const isEager = certain.has(symbol) || (value !== undefined && this.emitter.isSafe(value, block));
    return block.bind(symbol, name, module.types.ofDefinition(symbol), !isEager);
  }

  /** Emits the variants of a definition that are in use. */
  private define(definition: CoreDefinition, binding: Binding, around: CoreLet, block: Block): void {
    if (binding.kind === 'function') {
      if (definition.kind !== 'operator') throw new Error('emitting: a function is not an operator');
      if (binding.uses > 0) block.add(this.operator(definition, binding.text, false, block));
      if (binding.lazyUses > 0) block.add(this.operator(definition, binding.lazyText, true, block));
      return;
    }
    const { emitter } = this;
    const { module } = emitter;
    const mayOutlast = mayOutlastLet(definition, around);
    const marked = (value: Doc): Doc => (mayOutlast ? callOf(module.use('mayOutlast'), [value]) : value);
    if (!binding.lazy) {
      const value =
        definition.kind === 'operator'
          ? emitter.value(definition.body, block)
          : functionValue(definition, emitter, block);
      block.add([`const ${binding.text} = `, marked(value), ';']);
      return;
    }
    let thunk: Doc;
    if (definition.kind === 'function') thunk = ['() => ', marked(functionValue(definition, emitter, block))];
    else if (mayOutlast) thunk = ['() => ', marked(emitter.emitSelfContained(definition.body, block).doc)];
    else thunk = emitter.closure([], definition.body, block);
    block.add([`const ${binding.text} = `, callOf(module.use('lazy'), [thunk]), ';']);
  }

  private operator(definition: CoreOperatorDefinition, name: string, isLazy: boolean, block: Block): Doc {
    const { module } = this.emitter;
    const { symbol, params, body } = definition;
    const thunks = params.map((_, position) => isLazy && !module.strictness.isStrict(symbol, position));
    const parameters = params.map((parameter, position) => ({
      symbol: parameter,
      hint: parameter.name,
      type: parameterType(parameter, thunks[position] ?? false, module),
      lazy: thunks[position] ?? false,
    }));
    const result = module.types.ofDefinition(symbol) === 'boolean' ? 'boolean' : module.useType('Value');
    const loopingCalls = loopingCallsOf(definition, module.strictness);
    // The loop returns the result itself, so no expression is left for the closure to return.
    const loop = (inner: Block): undefined => {
      emitLoop(definition, loopingCalls, this.emitter, inner);
      return undefined;
    };
    const closure =
      loopingCalls.length === 0
        ? this.emitter.closure(parameters, body, block, result)
        : new ClosureEmitter(module).of(parameters, block, loop, result);
    return [`const ${name} = `, closure, ';'];
  }
}

/** A key for the variants of a definition that are in use so far. It is empty if the definition is unused. */
function wantedVariants(binding: Binding): string {
  if (binding.kind === 'value') return binding.uses > 0 ? 'value' : '';
  return `${binding.uses > 0 ? 'strict' : ''}${binding.lazyUses > 0 ? 'lazy' : ''}`;
}
