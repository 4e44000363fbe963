/**
 * Emits the arrow functions that quantifiers, set constructors, LAMBDA and EXCEPT pass to the runtime.
 *
 * Generated code should pass TypeScript's checks for unused names. So the body is emitted first, and the parameters
 * afterwards: unused ones at the end are left out, and other unused ones get a `_`. A tuple pattern is one parameter,
 * which the body destructures:
 *
 *     \E <<a, b>> \in edges : P    (a_b) => { const [a, b] = tupleComponents(a_b, 2); return P; }
 */
import type { CorePattern } from '../../lower/index.ts';
import { isPatternTuple } from '../../lower/index.ts';
import { Block } from './block.ts';
import type { ValueBinding } from './block.ts';
import type { ClosureParameter } from './emitted.ts';
import type { Doc } from '../../layout/index.ts';
import { blockOf, callOf, list } from '../../layout/index.ts';
import type { ModuleContext } from '../program/module-context.ts';

/** Emits a body into a function's block. Returns the result expression if the body needs no statements. */
export type EmitBody = (inner: Block) => Doc | undefined;

/** A parameter whose name is settled after the body is emitted. An unused one is omitted or marked. */
interface Parameter {
  readonly binding: ValueBinding;
  readonly type: Doc;
}

export class ClosureEmitter {
  private readonly module: ModuleContext;

  constructor(module: ModuleContext) {
    this.module = module;
  }

  /** A function with named parameters. */
  of(params: readonly ClosureParameter[], block: Block, emitBody: EmitBody, result?: Doc): Doc {
    const inner = new Block(block);
    const parameters = params.map(({ symbol, hint, type, lazy }): Parameter => ({
      binding: inner.bind(symbol, inner.declare(hint), 'value', lazy),
      type: type === undefined ? '' : this.module.annotation(type),
    }));
    return this.finish(parameters, inner, emitBody, result);
  }

  /** A function of elements that match patterns, one parameter each. */
  ofPatterns(patterns: readonly CorePattern[], block: Block, emitBody: EmitBody): Doc {
    const inner = new Block(block);
    const unpacking: (() => Doc)[] = [];
    const parameters = patterns.map((pattern): Parameter => ({
      binding: this.component(pattern, inner, unpacking),
      type: '',
    }));
    return this.finishPatterns(parameters, unpacking, inner, emitBody);
  }

  /** A function of one key; several patterns together match a tuple. */
  ofKey(patterns: readonly CorePattern[], block: Block, emitBody: EmitBody): Doc {
    if (patterns.length === 1) return this.ofPatterns(patterns, block, emitBody);
    const inner = new Block(block);
    const unpacking: (() => Doc)[] = [];
    const whole = inner.bind({}, inner.declare('key'));
    unpacking.push(this.destructuring(patterns, whole, inner, unpacking));
    return this.finishPatterns([{ binding: whole, type: '' }], unpacking.reverse(), inner, emitBody);
  }

  /** Like `finish`, but begins the body with the statements that destructure the parameters. */
  private finishPatterns(
    parameters: readonly Parameter[],
    unpacking: readonly (() => Doc)[],
    inner: Block,
    emitBody: EmitBody,
  ): Doc {
    return this.finish(parameters, inner, (place) => {
      const only = emitBody(place);
      if (unpacking.length === 0) return only;
      if (only !== undefined) place.add(['return ', only, ';']);
      place.statements.unshift(...unpacking.map((statement) => statement()));
      return undefined;
    });
  }

  /** A function of the old value, for EXCEPT. */
  ofOldValue(block: Block, emitBody: EmitBody): Doc {
    const inner = new Block(block);
    const binding = inner.bind({}, inner.declare('old'));
    inner.atSign = binding;
    return this.finish([{ binding, type: '' }], inner, emitBody);
  }

  /** Emits the body, and then the parameters that it turned out to need. */
  private finish(parameters: readonly Parameter[], inner: Block, emitBody: EmitBody, result?: Doc): Doc {
    const only = emitBody(inner);
    const lastUsed = parameters.findLastIndex(({ binding, type }) => binding.uses > 0 || type !== '');
    const names = parameters
      .slice(0, lastUsed + 1)
      .map(({ binding, type }): Doc => [
        binding.uses > 0 ? binding.text : inner.declare(`_${binding.text}`),
        type,
      ]);
    const head: Doc = [
      list('(', names, ')'),
      result === undefined ? '' : this.module.annotation(result),
      ' => ',
    ];
    if (only !== undefined && inner.statements.length === 0) return [head, only];
    if (only !== undefined) inner.add(['return ', only, ';']);
    return [head, blockOf(inner.statements)];
  }

  /** Declares the names in a pattern. The statements that destructure a tuple are requested after the body is emitted. */
  private component(pattern: CorePattern, inner: Block, unpacking: (() => Doc)[]): ValueBinding {
    if (!isPatternTuple(pattern)) return inner.bind(pattern, inner.declare(pattern.name));
    const whole = inner.bind(pattern, inner.declare(pattern.map((symbol) => symbol.name).join('_')));
    unpacking.push(this.destructuring(pattern, whole, inner, unpacking));
    return whole;
  }

  /**
   * Binds `patterns` to the components of `whole`. Returns a function that writes the statement, once their uses are
   * known.
   */
  private destructuring(
    patterns: readonly CorePattern[],
    whole: ValueBinding,
    inner: Block,
    unpacking: (() => Doc)[],
  ): () => Doc {
    const components = patterns.map((pattern) => this.component(pattern, inner, unpacking));
    whole.uses += 1;
    return () => {
      const [first] = patterns;
      const span = first === undefined || isPatternTuple(first) ? undefined : first.span;
      const call = callOf(this.module.use('tupleComponents'), [
        whole.text,
        String(components.length),
        ...(span === undefined ? [] : [this.module.site(span)]),
      ]);
      const lastUsed = components.findLastIndex((component) => component.uses > 0);
      if (lastUsed < 0) return [call, ';'];
      const names = components
        .slice(0, lastUsed + 1)
        .map((component) => (component.uses > 0 ? component.text : ''));
      const type = this.module.typed
        ? this.module.assertion(`[${components.map(() => this.module.useType('Value')).join(', ')}]`)
        : '';
      return [`const [${names.join(', ')}] = `, call, type, ';'];
    };
  }
}
