/**
 * Translates a TLA+ expression into a JavaScript expression. Programs, models and `eval` all use this one translation.
 *
 * TLA+ has no static types, so most operators become calls of runtime/tla, which check their operands. The last
 * argument of such a call is its *site*, the position in the spec that an error reports. Boolean operators and IF
 * become JavaScript's own, which skip operands in the same way:
 *
 *     IF s = <<>> THEN 0 ELSE Head(s)
 *     equals(s, emptyTuple, $Sum_0bc1) ? 0 : head(s, $Sum_d160)
 *
 * `dispatch` has one case for each kind of expression. Before those, it tries the special forms: literals.ts,
 * fusing.ts, removals.ts and time/timed-code.ts.
 *
 * Only a model can evaluate primes, ENABLED and the like, which it does through `ModuleContext.state`. Unsupported
 * constructs must already have been reported, so meeting one here is a bug.
 */
import type { ConstantSymbol } from '../../resolve/index.ts';
import type { Core, CoreBound, CoreExcept, CoreName, CorePattern } from '../../lower/index.ts';
import { anyCore } from '../../lower/index.ts';
import { Block, specialNames } from './block.ts';
import { checkedCall } from '../types/checked-accesses.ts';
import { CallEmitter } from './calls.ts';
import { ClosureEmitter } from './closures.ts';
import { atLeast, atom, definesInside, level } from './emitted.ts';
import type { ClosureParameter, EmitToOptions, Emitted, ExpressionEmitting } from './emitted.ts';
import { fusedApplication, fusedEnvironment, fusedPrimitive } from './fusing.ts';
import type { FusingEmitter } from './fusing.ts';
import type { Doc } from '../../layout/index.ts';
import { blockOf, callOf, group, hardLine, indent, join, line, list, mark } from '../../layout/index.ts';
import { LetEmitter } from './lets.ts';
import { isLiteral, literalOf } from './literals.ts';
import type { ModuleContext, RuntimeValue } from '../program/module-context.ts';
import { quote } from '../text/names.ts';
import { shortText } from '../text/spans.ts';
import { timedOperation } from '../time/timed-code.ts';
import { recordMakerFor } from './record-makers.ts';
import { removal } from './removals.ts';

/** Primitive operators that are a call of the runtime with the operands' values and the site. */
const primitiveFunctions: Readonly<Record<string, RuntimeValue>> = {
  '=': 'equals',
  '#': 'notEquals',
  '/=': 'notEquals',
  '\\in': 'memberOf',
  '\\notin': 'notMemberOf',
  '\\subseteq': 'subsetOf',
  '\\cup': 'union',
  '\\cap': 'intersection',
  '\\': 'difference',
  SUBSET: 'powerSet',
  UNION: 'bigUnion',
  DOMAIN: 'domain',
};

/**
 * The maximum nesting of generated expressions. Deeper parts become functions before the statement, because a thousand
 * levels of `makeSet([makeSet([...` overflow the stack of TypeScript and JavaScript parsers.
 */
const nestingLimit = 32;

export class ExpressionEmitter implements ExpressionEmitting, FusingEmitter {
  readonly module: ModuleContext;
  private readonly calls: CallEmitter;
  private readonly lets: LetEmitter;
  private readonly closures: ClosureEmitter;
  /** The depth of the current expression in its statement or function. */
  private nesting = 0;

  constructor(module: ModuleContext) {
    this.module = module;
    this.closures = new ClosureEmitter(module);
    this.calls = new CallEmitter(this);
    this.lets = new LetEmitter(this);
  }

  emit(core: Core, block: Block): Emitted {
    const outside = this.nesting;
    const isTooDeep = outside >= nestingLimit;
    this.nesting = isTooDeep ? 0 : outside + 1;
    const emitted = isTooDeep ? this.inSeparateFunction(core, block) : this.dispatch(core, block);
    this.nesting = outside;
    // A name or a literal cannot fail, so no stack trace points to it.
    if (typeof emitted.doc === 'string' && !emitted.doc.endsWith(')')) return emitted;
    return { doc: mark(core.span, emitted.doc), type: emitted.type, level: emitted.level };
  }

  /** Moves the expression to a separate function and emits a call to it. */
  private inSeparateFunction(core: Core, block: Block): Emitted {
    const inner = new Block(block);
    const emitted = this.dispatch(core, inner);
    const name = block.declare('part');
    const body =
      inner.statements.length === 0
        ? ['(', emitted.doc, ')']
        : blockOf([...inner.statements, ['return ', emitted.doc, ';']]);
    block.add([`const ${name} = () => `, body, ';']);
    return atom(`${name}()`, emitted.type);
  }

  value(core: Core, block: Block): Doc {
    return this.emit(core, block).doc;
  }

  private values(cores: readonly Core[], block: Block): Doc[] {
    return cores.map((core) => this.value(core, block));
  }

  condition(core: Core, block: Block): Emitted {
    return this.asCondition(this.emit(core, block), core);
  }

  private selfContainedCondition(core: Core, block: Block): Emitted {
    return this.asCondition(this.emitSelfContained(core, block), core);
  }

  /** Wraps an expression in a run-time check, unless it is known to be a Boolean. */
  private asCondition(emitted: Emitted, core: Core): Emitted {
    return emitted.type === 'boolean'
      ? emitted
      : atom(this.call('asBoolean', [emitted.doc, this.module.site(core.span)]), 'boolean');
  }

  private call(name: RuntimeValue, args: readonly Doc[]): Doc {
    return callOf(this.module.use(name), args);
  }

  /** The last arguments of a runtime function that can leave its result unevaluated. */
  private siteAndDemand({ span, onDemand }: Core): readonly Doc[] {
    return onDemand === true ? [this.module.site(span), 'true'] : [this.module.site(span)];
  }

  /** An expression that throws when it is evaluated. */
  private failure(code: string, message: string, core: Core): Emitted {
    return atom(this.call('fail', [quote(code), quote(message), '[]', this.module.site(core.span)]));
  }

  // --- one case per kind ---

  private dispatch(core: Core, block: Block): Emitted {
    // A test of membership may never reach this part of its set, so the part becomes a closure.
    if (core.isSkippable === true && !(core.kind === 'set' && isLiteral(core))) {
      const set = this.closure([], { ...core, isSkippable: false }, block);
      return atom(this.call('setOnDemand', [set, this.module.site(core.span)]));
    }
    const special =
      literalOf(core, this.module) ??
      fusedEnvironment(core, this, block) ??
      timedOperation(core, this, block) ??
      removal(core, this, block);
    if (special !== undefined) return special;
    const { module } = this;
    switch (core.kind) {
      case 'integer':
      case 'string':
      case 'boolean':
        throw new Error('emitting: a literal was not recognised');
      case 'builtinSet':
        return atom(module.use(core.name === 'BOOLEAN' ? 'Bool' : 'Str'));
      case 'name':
        return this.name(core, block);
      case 'temporary':
        return this.bound(core.temporary, block, core.temporary.hint);
      case 'nestedRead':
        return atom(this.nestedRead(core, block));
      case 'apply': {
        const call = fusedApplication(core, this, block) ?? this.calls.apply(core, block);
        const isRecursive = core.operator.kind === 'operator' && core.operator.recursive;
        if (!isRecursive || module.recursionCounter === undefined) return call;
        return atom(['(', module.recursionCounter, ', ', call.doc, ')'], call.type);
      }
      case 'primitive':
        return this.primitive(core, block);
      case 'tuple':
        return atom(this.call('makeTuple', this.values(core.elements, block)));
      case 'set':
        return atom(
          this.call('makeSet', [list('[', this.values(core.elements, block), ']'), module.site(core.span)]),
        );
      case 'product':
        return atom(
          this.call('cartesianProduct', [
            list('[', this.values(core.factors, block), ']'),
            module.site(core.span),
          ]),
        );
      case 'setFilter':
      case 'choose': {
        const set = this.value(core.set, block);
        const predicate = this.patternClosure([core.pattern], core.predicate, block);
        const name = core.kind === 'choose' ? 'choose' : 'setFilter';
        return atom(this.call(name, [set, predicate, ...this.siteAndDemand(core)]));
      }
      case 'setMap':
        return this.mapping(core, ['setMap', 'setMapMany'], block);
      case 'function':
        return this.mapping(core, ['makeFunction', 'makeFunctionMany'], block);
      case 'functionApplication':
        return (
          module.state?.functionApplication(core, block) ??
          atom(
            this.call('applyFunction', [
              this.value(core.function, block),
              this.key(core.args, block),
              module.site(core.span),
            ]),
          )
        );
      case 'functionSet':
        return atom(
          this.call('functionSet', [
            ...this.values([core.domain, core.range], block),
            module.site(core.span),
          ]),
        );
      case 'record':
        return atom(this.record(core.fields, block));
      case 'recordSet': {
        const names = core.fields.map((field) => quote(field.name));
        const sets = this.values(
          core.fields.map((field) => field.value),
          block,
        );
        return atom(
          this.call('makeRecordSet', [list('[', names, ']'), list('[', sets, ']'), module.site(core.span)]),
        );
      }
      case 'except':
        return this.except(core, block);
      case 'atSign':
        if (block.atSign === undefined) throw new Error('emitting: @ outside EXCEPT');
        block.atSign.uses += 1;
        return atom(block.atSign.text);
      case 'field':
        return atom(
          this.call('fieldOf', [this.value(core.record, block), quote(core.name), module.site(core.span)]),
        );
      case 'quantifier':
        return this.quantifier(core, block);
      case 'unbounded':
        return this.failure(
          'unbounded',
          `An unbounded ${core.construct} cannot be evaluated. Write ${core.construct} x \\in S`,
          core,
        );
      case 'if':
        return this.conditional(
          this.condition(core.condition, block),
          this.emitSelfContained(core.then, block),
          this.emitSelfContained(core.else, block),
          this.module.types.of(core),
        );
      case 'case':
        return this.caseExpression(core, block);
      case 'let':
        return this.lets.emit(core, block);
      case 'special':
        return this.bound(specialNames[core.name], block, `$${core.name}`);
      case 'action':
        if (module.state !== undefined) return module.state.action(core, block);
        throw new Error(`emitting: ${shortText(core.span)} has no counterpart`);
      case 'decimal':
      case 'fairness':
        throw new Error(`emitting: ${shortText(core.span)} has no counterpart`);
    }
  }

  private name({ symbol, span }: CoreName, block: Block): Emitted {
    switch (symbol.kind) {
      case 'constant':
        return atom(
          `${this.module.constantAccessor(symbol satisfies ConstantSymbol)}(${block.use('iface')})`,
        );
      case 'self':
        return atom(`${block.use('iface')}.self`);
      case 'translation':
        if (symbol.name === 'defaultInitValue') return atom(this.module.use('defaultInitValue'));
        if (this.module.state !== undefined) return this.module.state.translation(symbol, [], block);
        throw new Error(`emitting: ${symbol.name} has no counterpart`);
      case 'variable':
      case 'archetypeParameter':
        if (this.module.state !== undefined && block.lookup(symbol) === undefined)
          return this.module.state.variable(symbol, block, span);
        return this.bound(symbol, block, symbol.name);
      default:
        return this.bound(symbol, block, symbol.name);
    }
  }

  /** A read that is part of its expression. In a value that may be lazy, it sees the parameter as it was (late-reads.ts). */
  private nestedRead({ parameter, indices, span }: Extract<Core, { kind: 'nestedRead' }>, block: Block): Doc {
    const { module } = this;
    const keys = list('[', this.values(indices, block), ']');
    const isChecked = module.checked.has(parameter);
    const asBuilt = block.parametersAsBuilt?.get(parameter);
    if (asBuilt !== undefined)
      return isChecked
        ? checkedCall('readAsBuilt', parameter, [asBuilt, keys], span, block, module)
        : callOf(`${asBuilt}.read`, [keys, module.site(span)]);
    const args = [this.bound(parameter, block, parameter.name).doc, keys];
    return isChecked
      ? checkedCall('readNested', parameter, args, span, block, module)
      : callOf(`${block.use('iface')}.readNested`, args);
  }

  /** A name that has a binding in the block. `name` serves only the error message. */
  private bound(symbol: object, block: Block, name: string): Emitted {
    const binding = block.lookup(symbol);
    if (binding?.kind !== 'value') throw new Error(`emitting: ${name} is not in scope`);
    binding.uses += 1;
    return atom(binding.lazy ? `${binding.text}()` : binding.text, binding.type);
  }

  // --- operators of the language ---

  private primitive(core: Extract<Core, { kind: 'primitive' }>, block: Block): Emitted {
    const { operator, args } = core;
    const ofState = this.module.state?.primitive(core, block);
    if (ofState !== undefined) return ofState;
    const fused = fusedPrimitive(core, this, block);
    if (fused !== undefined) return fused;
    const name = primitiveFunctions[operator];
    if (name !== undefined)
      return atom(
        this.call(name, [
          ...this.values(args, block),
          ...(operator === 'SUBSET' ? [this.module.site(core.span)] : this.siteAndDemand(core)),
        ]),
        this.module.types.of(core),
      );
    switch (operator) {
      case '/\\':
        return this.chain(args, '&&', level.and, block);
      case '\\/':
        return this.chain(args, '||', level.or, block);
      case '=>': {
        const [left, right] = pair(args);
        const negated: Doc = ['!', atLeast(this.condition(left, block), level.unary)];
        const then = atLeast(this.selfContainedCondition(right, block), level.and);
        return { doc: group([negated, ' ||', indent([line, then])]), type: 'boolean', level: level.or };
      }
      case '<=>':
      case '\\equiv': {
        const docs = args.map((operand) => this.condition(operand, block).doc);
        return atom(this.call('equals', docs), 'boolean');
      }
      case '~':
        return {
          doc: ['!', atLeast(this.condition(args[0] as Core, block), level.unary)],
          type: 'boolean',
          level: level.unary,
        };
      default:
        throw new Error(`emitting: the operator ${operator} has no counterpart`);
    }
  }

  /** `a && b && c`: all but the first operand may not be evaluated. */
  private chain(
    args: readonly Core[],
    operator: '&&' | '||',
    own: typeof level.and | typeof level.or,
    block: Block,
  ): Emitted {
    const [only] = args;
    if (args.length === 1 && only !== undefined) return this.condition(only, block);
    const operands = args.map((operand, position) => {
      const emitted =
        position === 0 ? this.condition(operand, block) : this.selfContainedCondition(operand, block);
      // JavaScript does not need the brackets, but they make mixed chains readable.
      return emitted.level === own && position === 0 ? emitted.doc : atLeast(emitted, level.unary);
    });
    const [first, ...rest] = operands;
    const doc = group([first ?? '', indent(rest.map((operand): Doc => [` ${operator}`, line, operand]))]);
    return { doc, type: 'boolean', level: own };
  }

  private conditional(condition: Emitted, then: Emitted, otherwise: Emitted, type: Emitted['type']): Emitted {
    const doc = group([
      atLeast(condition, level.or),
      indent([
        line,
        '? ',
        atLeast(then, level.conditional),
        line,
        ': ',
        atLeast(otherwise, level.conditional),
      ]),
    ]);
    return { doc, type, level: level.conditional };
  }

  private caseExpression(core: Extract<Core, { kind: 'case' }>, block: Block): Emitted {
    const type = this.module.types.of(core);
    const other = core.other === undefined ? this.noArm(core) : this.emitSelfContained(core.other, block);
    return core.arms.reduceRight<Emitted>((rest, arm, position) => {
      const condition =
        position === 0
          ? this.condition(arm.condition, block)
          : this.selfContainedCondition(arm.condition, block);
      return this.conditional(condition, this.emitSelfContained(arm.value, block), rest, type);
    }, other);
  }

  private noArm(core: Core): Emitted {
    return this.failure('case-without-match', 'no arm of this CASE applies', core);
  }

  // --- functions, records, sets ---

  /** The argument of a function application. `f[a, b]` means `f[<<a, b>>]`. */
  private key(args: readonly Core[], block: Block): Doc {
    const [only] = args;
    return args.length === 1 && only !== undefined
      ? this.value(only, block)
      : this.call('makeTuple', this.values(args, block));
  }

  /** Calls a record maker with the values in source order, so they are evaluated in that order and need no sorting. */
  private record(fields: Extract<Core, { kind: 'record' }>['fields'], block: Block): Doc {
    const names = fields.map((field) => field.name);
    const maker = recordMakerFor(names, this.module);
    const values = fields.map((field): Doc => [`/* ${field.name}: */ `, this.value(field.value, block)]);
    return callOf(maker, values);
  }

  private except(core: CoreExcept, block: Block): Emitted {
    const doc = core.updates.reduce<Doc>(
      (base, update) => {
        const keys = this.values(update.path, block);
        const usesOld = anyCore(update.value, (node) => node.kind === 'atSign');
        // EXCEPT does not evaluate the new value if the key is outside the domain. So only a safe value is passed
        // directly.
        const isValue = !usesOld && this.isSafe(update.value, block);
        const change = isValue
          ? this.value(update.value, block)
          : this.closures.ofOldValue(block, (inner) => this.returned(update.value, inner));
        const [only] = keys;
        return keys.length === 1 && only !== undefined
          ? this.call('except', [base, only, change, this.module.site(core.span)])
          : this.call('exceptPath', [base, list('[', keys, ']'), change, this.module.site(core.span)]);
      },
      this.value(core.base, block),
    );
    return atom(doc);
  }

  /** A quantifier with several names becomes nested calls, one for each name. */
  private quantifier(core: Extract<Core, { kind: 'quantifier' }>, block: Block): Emitted {
    const name = core.quantifier === '\\A' ? 'forAll' : 'exists';
    const ranges = this.ranges(core.bounds, block);
    const nest = (position: number, inside: Block): Doc => {
      const range = ranges[position];
      if (range === undefined) throw new Error('emitting: a quantifier without bounds');
      const closure = this.closures.ofPatterns([range.pattern], inside, (inner) =>
        position === ranges.length - 1 ? this.returned(core.body, inner) : nest(position + 1, inner),
      );
      return this.call(name, [range.set, closure, this.module.site(core.span)]);
    };
    return atom(nest(0, block), 'boolean');
  }

  /** `{e : x \in S}` or `[x \in S |-> e]`. The runtime has a function for `one` bound name, and another for `many`. */
  private mapping(
    core: Extract<Core, { kind: 'setMap' | 'function' }>,
    [one, many]: readonly [RuntimeValue, RuntimeValue],
    block: Block,
  ): Emitted {
    const ranges = this.ranges(core.bounds, block);
    const closure = this.patternClosure(
      ranges.map((range) => range.pattern),
      core.body,
      block,
    );
    const sets = ranges.map((range) => range.set);
    const [only] = sets;
    const last = this.siteAndDemand(core);
    return atom(
      sets.length === 1 && only !== undefined
        ? this.call(one, [only, closure, ...last])
        : this.call(many, [list('[', sets, ']'), closure, ...last]),
    );
  }

  /**
   * One entry per pattern. A set that is shared by several patterns or used in a nested loop is evaluated once, in
   * advance.
   */
  private ranges(
    bounds: readonly CoreBound[],
    block: Block,
  ): readonly { readonly pattern: CorePattern; readonly set: Doc }[] {
    const several = bounds.reduce((count, bound) => count + bound.patterns.length, 0) > 1;
    return bounds.flatMap((bound) => {
      let set = this.value(bound.set, block);
      if (several && !this.isSafe(bound.set, block)) {
        const name = block.declare('range');
        block.add(['const ', name, ' = ', set, ';']);
        set = name;
      }
      return bound.patterns.map((pattern) => ({ pattern, set }));
    });
  }

  // --- closures ---

  private patternClosure(patterns: readonly CorePattern[], body: Core, block: Block): Doc {
    return this.closures.ofPatterns(patterns, block, (inner) => this.returned(body, inner));
  }

  predicate(filter: Extract<Core, { kind: 'setFilter' }>, block: Block): Doc {
    return this.patternClosure([filter.pattern], filter.predicate, block);
  }

  mapped(map: Extract<Core, { kind: 'setMap' }>, block: Block): { readonly set: Doc; readonly closure: Doc } {
    const ranges = this.ranges(map.bounds, block);
    const patterns = ranges.map(({ pattern }) => pattern);
    const sets = ranges.map(({ set }) => set);
    if (sets.length === 1)
      return { set: sets[0] as Doc, closure: this.patternClosure(patterns, map.body, block) };
    const set = this.call('cartesianProduct', [list('[', sets, ']'), this.module.site(map.span)]);
    return { set, closure: this.keyClosure(patterns, map.body, block) };
  }

  closure(params: readonly ClosureParameter[], body: Core, block: Block, result?: Doc): Doc {
    return this.closures.of(params, block, (inner) => this.returned(body, inner), result);
  }

  keyClosure(patterns: readonly CorePattern[], body: Core, block: Block): Doc {
    return this.closures.ofKey(patterns, block, (inner) => this.returned(body, inner));
  }

  /** Emits a function's body. Returns the result expression if the body needs no statements. */
  private returned(body: Core, inner: Block): Doc | undefined {
    let only: Doc | undefined;
    const returnLeaf: Leaf = (leaf, place) => {
      const result = this.emit(leaf, place);
      if (place === inner && place.statements.length === 0) only = atLeast(result, level.conditional);
      else place.add(['return ', result.doc, ';']);
    };
    this.emitTo(body, inner, returnLeaf, { leafReturns: true });
    return only;
  }

  emitSelfContained(core: Core, block: Block): Emitted {
    const inner = new Block(block);
    const emitted = this.emit(core, inner);
    if (inner.statements.length === 0) return emitted;
    return atom(
      ['(() => ', blockOf([...inner.statements, ['return ', emitted.doc, ';']]), ')()'],
      emitted.type,
    );
  }

  // --- expressions in statements ---

  emitTo(core: Core, block: Block, leaf: Leaf, options: EmitToOptions = {}): void {
    const structured = options.structured ?? definesInside;
    const branch = (value: Core): Doc => {
      const inner = new Block(block);
      this.emitTo(value, inner, leaf, options);
      return blockOf(inner.statements);
    };
    // The last alternative needs no braces if the earlier ones return.
    const last = (head: Doc, emitLast: (place: Block) => void): void => {
      if (options.leafReturns === true) {
        block.add(head);
        emitLast(block);
        return;
      }
      const inner = new Block(block);
      emitLast(inner);
      block.add([head, ' else ', blockOf(inner.statements)]);
    };
    if (core.isSkippable === true) leaf(core, block);
    else if (core.kind === 'let') {
      this.lets.around(core, block, () => {
        this.emitTo(core.body, block, leaf, options);
      });
    } else if (core.kind === 'if' && structured(core)) {
      const condition = this.condition(core.condition, block).doc;
      last(['if (', condition, ') ', branch(core.then)], (place) => {
        this.emitTo(core.else, place, leaf, options);
      });
    } else if (core.kind === 'case' && structured(core)) {
      const arms = core.arms.map((arm, position): Doc => {
        const condition =
          position === 0
            ? this.condition(arm.condition, block)
            : this.selfContainedCondition(arm.condition, block);
        return ['if (', condition.doc, ') ', branch(arm.value)];
      });
      last(join(arms, options.leafReturns === true ? hardLine : ' else '), (place) => {
        if (core.other === undefined) place.add(['return ', this.noArm(core).doc, ';']);
        else this.emitTo(core.other, place, leaf, options);
      });
    } else leaf(core, block);
  }

  // --- safe expressions ---

  isSafe(core: Core, block: Block): boolean {
    switch (core.kind) {
      case 'integer':
      case 'string':
      case 'boolean':
      case 'builtinSet':
      case 'temporary':
      case 'atSign':
        return true;
      case 'name': {
        const binding = block.lookup(core.symbol);
        return binding === undefined || (binding.kind === 'value' && !binding.lazy);
      }
      case 'tuple':
        return core.elements.every((element) => this.isSafe(element, block));
      case 'record':
        return core.fields.every((field) => this.isSafe(field.value, block));
      case 'apply':
        return this.calls.isSafe(core, block);
      default:
        return isLiteral(core);
    }
  }
}

function pair(args: readonly Core[]): readonly [Core, Core] {
  const [left, right] = args;
  if (left === undefined || right === undefined)
    throw new Error('emitting: an infix operator without operands');
  return [left, right];
}

/** Emits the statement that consumes a value. See `ExpressionEmitting.emitTo`. */
type Leaf = (core: Core, block: Block) => void;
