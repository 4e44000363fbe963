/**
 * Compiles a TLA+ action to a function that enumerates its successors by backtracking, in TLC's order.
 *
 * The function builds each successor in `next`, the checker's `NextState`, and calls `found`. It returns true as soon
 * as `found` does. A conjunct either assigns a next value or tests a condition (determination.ts). A disjunction or
 * `\E` tries each alternative, and undoes the assignments in between. In outline:
 *
 *     /\ \/ \E i \in S : i > x /\ x' = i
 *        \/ x' = 0
 *     /\ y' = x'
 *
 *     const then = () => { if (!next.assign(y, x')) return false; return found(); };
 *     for (const i of S) { next.undo(mark); if (!(i > x) || !next.assign(x, i)) continue; then(); }
 *     next.undo(mark); if (next.assign(x, 0)) then();
 *
 * The emitter works in continuation-passing style. Each method gets `rest`, which emits all the conjuncts to the right,
 * and calls it where its own part has succeeded. If several alternatives lead to the same `rest`, that becomes a
 * function such as `then`. Copying it instead would make the code grow exponentially.
 */
import type { OperatorDefinitionSymbol } from '../../resolve/index.ts';
import type {
  Core,
  CoreAction,
  CoreApply,
  CoreCase,
  CoreLet,
  CoreOperatorDefinition,
  CorePattern,
  CorePrimitive,
  CoreQuantifier,
} from '../../lower/index.ts';
import { conjunctsOf, anyCore, isPatternTuple, patternSymbols } from '../../lower/index.ts';
import type { Span } from '../../source/index.ts';
import { Block } from '../expressions/block.ts';
import { CallEmitter } from '../expressions/calls.ts';
import type { ActionVariables } from './determination.ts';
import { Determination, isVariable } from './determination.ts';
import { atLeast, level } from '../expressions/emitted.ts';
import type { ExpressionEmitting } from '../expressions/emitted.ts';
import type { Doc } from '../../layout/index.ts';
import { blockOf, callOf } from '../../layout/index.ts';
import { LetEmitter } from '../expressions/lets.ts';
import { quote } from '../text/names.ts';
import type { NotedChoice } from '../program/section-context.ts';

/** An action under `\E` over constant ranges. The caller may restrict each range to some of its elements. */
export interface Transition {
  readonly core: Core;
  readonly ranges: readonly TransitionRange[];
  /** True for an initial predicate. */
  readonly isInitial?: boolean;
}

/** `x \in S` or `<<x, y>> \in S`; S may depend on the ranges before it. */
export interface TransitionRange {
  readonly pattern: CorePattern;
  readonly set: Core;
}

export interface TransitionOptions {
  /** TLC evaluates every disjunct of a guard when it lists successors, so an error in a later one shows. ENABLED stops at the first. */
  readonly triesAllDisjuncts: boolean;
  /** Present if the code is to record its choices, for traces. */
  readonly recording?: ChoiceRecording | undefined;
}

export interface ChoiceRecording {
  /** Registers a choice and returns its number. */
  number(choice: NotedChoice): number;
  /** Registers a guard and returns its number. */
  guard(span: Span): number;
  /** The name of the definition whose body is at this span. */
  definitionAt(span: Span): string | undefined;
}

/**
 * The block that receives code, and the statement that abandons the current alternative: a `return`, a `continue` or a
 * `break`.
 */
interface Branch {
  readonly block: Block;
  readonly exit: string;
}

/** Emits the conjuncts to the right. It may be called only once, unless it is in `TransitionEmitter.repeatable`. */
type Continuation = (branch: Branch) => void;

/** Parameters of the emitted function. Names in a spec have no `$`. */
export const next = 'next$';
const found = 'found$';
const ranges = 'ranges$';

export class TransitionEmitter {
  private readonly emitter: ExpressionEmitting;
  private readonly variables: ActionVariables;
  private readonly determination: Determination;
  private readonly options: TransitionOptions;
  /** Continuations that are short enough to be emitted more than once. */
  private readonly repeatable = new WeakSet<Continuation>();
  /** The keys under which blocks know the functions of recursive actions. */
  private readonly functionKeys = new Map<OperatorDefinitionSymbol, object>();

  constructor(variables: ActionVariables, emitter: ExpressionEmitting, options: TransitionOptions) {
    this.emitter = emitter;
    this.variables = variables;
    this.determination = new Determination(emitter.module.definitions, variables);
    this.options = options;
  }

  /** `(iface, next, found, ranges) => boolean`, a closure within `outer`. */
  emit(transition: Transition, outer: Block): Doc {
    const within = (position: number, branch: Branch): void => {
      const range = transition.ranges[position];
      if (range === undefined) {
        this.action(transition.core, branch, this.calling(`${found}()`));
        return;
      }
      const all = this.elements(range, this.emitter.emitSelfContained(range.set, branch.block).doc);
      this.loop(range, [`${ranges}[${position}] ?? `, all], branch, (inner) => {
        within(position + 1, inner);
      });
    };
    return this.function(['iface', next, found, ranges], new Block(outer), (branch) => {
      within(0, branch);
    });
  }

  private action(core: Core, branch: Branch, rest: Continuation): void {
    if (!this.determination.determines(core)) {
      this.guard(core, branch);
      rest(branch);
      return;
    }
    switch (core.kind) {
      case 'primitive':
        return this.primitive(core, branch, rest);
      case 'quantifier':
        if (core.quantifier === '\\E') return this.branching(core, branch, rest);
        return this.every(rangesOf(core), core.body, branch, rest);
      case 'if':
        return this.conditional(core.condition, core.then, core.else, branch, rest);
      case 'case':
        return this.firstArm(core, branch, rest);
      case 'let':
        return this.within(core, branch, (inner) => this.action(core.body, inner, rest));
      case 'action':
        return this.action(withoutSubscript(core), branch, rest);
      case 'name':
        return this.delegate('step', [quote(core.symbol.name), 'undefined'], branch, rest);
      case 'apply':
        return this.application(core, branch, rest);
      default:
        throw new Error(`emitting: ${core.kind} is not an action`);
    }
  }

  private primitive(core: CorePrimitive, branch: Branch, rest: Continuation): void {
    const [left, right] = core.args as readonly [Core, Core];
    switch (core.operator) {
      case '/\\':
        return this.conjunction(core.args, branch, rest);
      case '\\/':
        return this.branching(core, branch, rest);
      case '=>':
        return this.conditional(left, right, { kind: 'boolean', value: true, span: core.span }, branch, rest);
      case 'UNCHANGED':
        this.unchanged(left, branch);
        return rest(branch);
      case "'":
        return this.delegate('begin', [], branch, rest);
      case '\\cdot': {
        const parts = [left, right].map((part) => this.emit({ core: part, ranges: [] }, branch.block));
        return this.delegate('compose', parts, branch, rest);
      }
      default:
        return this.assignment(core, branch, rest);
    }
  }

  /**
   * Emits a conjunction. Guards and plain assignments do not branch, so a loop emits them. With a continuation for
   * each, thousands of them would overflow the stack.
   */
  private conjunction(parts: readonly Core[], branch: Branch, rest: Continuation): void {
    for (const [position, part] of parts.entries()) {
      if (position === parts.length - 1) return this.action(part, branch, rest);
      const isPlain = part.kind === 'primitive' && (part.operator === '=' || part.operator === 'UNCHANGED');
      if (!isPlain && this.determination.determines(part))
        return this.action(part, branch, (inner) => this.conjunction(parts.slice(position + 1), inner, rest));
      this.action(part, branch, () => undefined);
    }
    rest(branch);
  }

  // --- next values ---

  /** `x' = e`, `x' \in S` and `x' \subseteq S`. They are tests if x' has a value already. */
  private assignment({ operator, args, span }: CorePrimitive, branch: Branch, rest: Continuation): void {
    const [left, right] = args as readonly [Core, Core];
    const { block } = branch;
    const target = this.determination.target(left);
    if (target === undefined) throw new Error(`emitting: ${operator} determines nothing`);
    const key = isVariable(target) ? String(target.index) : this.emitter.value(target, block);
    const site = this.emitter.module.site(span);
    if (operator === '=') {
      if (this.variables.variableOf(right) === target) this.unchanged(right, branch);
      else
        this.require(callOf(`${next}.assign`, [key, this.emitter.value(right, block), site]), span, branch);
      rest(branch);
      return;
    }
    const set: Core =
      operator === '\\in' ? right : { kind: 'primitive', operator: 'SUBSET', args: [right], span };
    const candidates = callOf(`${next}.candidates`, [key, this.emitter.value(set, block), site]);
    this.forEach(candidates, branch, (inner, element) => {
      inner.block.add([callOf(`${next}.assign`, [key, element, site]), ';']);
      rest(inner);
    });
  }

  private unchanged(operand: Core, branch: Branch): void {
    for (const part of this.determination.unchangedParts(operand))
      if (isVariable(part)) exitUnless(`${next}.keep(${part.index})`, branch);
      else this.test({ kind: 'primitive', operator: 'UNCHANGED', args: [part], span: part.span }, branch);
  }

  // --- guards ---

  /** A conjunct that determines nothing. The rest of the action runs once, however many of its disjuncts hold. */
  private guard(core: Core, branch: Branch): void {
    for (const part of conjunctsOf(core)) {
      if (part.kind === 'let') {
        this.within(part, branch, (inner) => this.guard(part.body, inner));
        continue;
      }
      if (!this.options.triesAllDisjuncts || !isBranching(part)) {
        this.test(part, branch);
        continue;
      }
      const holds = branch.block.declare('holds');
      const note: Continuation = ({ block }) => block.add(`${holds} = true;`);
      branch.block.add(`let ${holds} = false;`);
      // The choices of a guard do not belong in a trace.
      const silent = new TransitionEmitter(this.variables, this.emitter, { triesAllDisjuncts: true });
      silent.repeatable.add(note);
      this.labelled(branch, (inner) => silent.branching(part, inner, note));
      this.require(holds, part.span, branch);
    }
  }

  private test(core: Core, branch: Branch): void {
    this.require(atLeast(this.emitter.condition(core, branch.block), level.unary), core.span, branch);
  }

  /** Abandons the branch unless the condition holds. Recording code reports the guard, to explain deadlocks. */
  private require(condition: Doc, span: Span, branch: Branch): void {
    const number = this.options.recording?.guard(span);
    exitUnless(number === undefined ? condition : callOf(`${next}.passes`, [`${number}`, condition]), branch);
  }

  // --- branches ---

  /**
   * Emits `\/` or `\E`. Once all variables have values, TLC evaluates the remainder as a Boolean, so it stops at the
   * first alternative that holds. `isTest` and `isDecided` do the same here.
   */
  private branching(core: CorePrimitive | CoreQuantifier, branch: Branch, rest: Continuation): void {
    const { block } = branch;
    const isTest = block.declare('isTest');
    const isDecided = block.declare('isDecided');
    block.add(`const ${isTest} = ${next}.isComplete;`);
    block.add(`let ${isDecided} = false;`);
    const after = core.kind === 'primitive' ? this.asFunction(rest, branch) : rest;
    const decide: Continuation = (inner) => {
      inner.block.add(`${isDecided} = ${isTest};`);
      after(inner);
    };
    if (this.repeatable.has(after)) this.repeatable.add(decide);
    if (core.kind === 'quantifier') {
      this.some(core, isDecided, branch, decide);
      return;
    }
    const undo = undoTo(block);
    core.args.forEach((part, position) => {
      if (position > 0) block.add(`if (${isDecided}) ${branch.exit} ${undo}`);
      this.labelled(branch, (inner) => {
        const name = this.definitionOf(part);
        if (name !== undefined) this.record({ kind: 'either', name, span: part.span }, `${position}`, inner);
        this.action(part, inner, decide);
      });
    });
  }

  /**
   * Emits `\E` as nested loops. Leading guards move out of the loops whose names they do not mention. They are still
   * not evaluated if one of the sets is empty.
   */
  private some(core: CoreQuantifier, isDecided: string, branch: Branch, rest: Continuation): void {
    const { module } = this.emitter;
    const all = rangesOf(core);
    const sets = all.map(({ set }) =>
      this.constant('range', this.emitter.value(set, branch.block), branch.block),
    );
    const within = (position: number, conjuncts: readonly Core[], outer: Branch): void => {
      const range = all[position];
      if (range === undefined) {
        this.action(
          { kind: 'primitive', operator: '/\\', args: conjuncts, span: core.body.span },
          outer,
          rest,
        );
        return;
      }
      if (this.options.recording !== undefined)
        this.require(this.elements(range, sets[position] as string, 'hasChoices'), core.span, outer);
      const unbound = new Set<object>(all.slice(position).flatMap(({ pattern }) => patternSymbols(pattern)));
      const firstInside = conjuncts.findIndex(
        (part) =>
          anyCore(part, (node) => node.kind === 'name' && unbound.has(node.symbol)) ||
          this.determination.determines(part) ||
          module.hasEffects(part),
      );
      const guards = conjuncts.slice(0, Math.max(firstInside, 0));
      if (guards.length > 0)
        for (let inner = position; inner < all.length; inner += 1)
          exitUnless(
            this.elements(all[inner] as TransitionRange, sets[inner] as string, 'hasChoices'),
            outer,
          );
      for (const guard of guards) this.guard(guard, outer);
      this.loop(range, this.elements(range, sets[position] as string), outer, (inner) => {
        inner.block.add(`if (${isDecided}) break;`);
        within(position + 1, conjuncts.slice(guards.length), inner);
      });
    };
    within(0, conjunctsOf(core.body), branch);
  }

  /**
   * Emits `\A`, the conjunction of the body for all elements. The body may branch, so the code is a recursive function,
   * in which each element continues with the next.
   */
  private every(
    [range, ...others]: readonly TransitionRange[],
    body: Core,
    branch: Branch,
    rest: Continuation,
  ): void {
    if (range === undefined) {
      this.action(body, branch, rest);
      return;
    }
    const { block } = branch;
    const all = this.constant('all', this.elements(range, this.emitter.value(range.set, block)), block);
    const each = block.declare('each');
    const position = block.declare('position');
    const code = this.function([position], new Block(block), (inner) => {
      const step = this.nested(inner, (element) => {
        this.bind(range, this.constant('element', `${all}[${position}]`, element.block), element.block);
        this.every(others, body, element, this.calling(`${each}(${position} + 1)`));
      });
      inner.block.add([`if (${position} < ${all}.length) `, step, ' else ', this.nested(inner, rest)]);
    });
    block.add([`const ${each} = `, code, ';']);
    this.calling(`${each}(0)`)(branch);
  }

  private conditional(
    condition: Core,
    then: Core,
    otherwise: Core,
    branch: Branch,
    rest: Continuation,
  ): void {
    const after = this.asFunction(rest, branch);
    const holds = this.emitter.condition(condition, branch.block).doc;
    const arm = (core: Core): Doc => this.nested(branch, (inner) => this.action(core, inner, after));
    branch.block.add(['if (', holds, ') ', arm(then), ' else ', arm(otherwise)]);
  }

  /** Emits a CASE, which takes the first arm whose condition holds. */
  private firstArm({ arms, other, span }: CoreCase, branch: Branch, rest: Continuation): void {
    const after = this.asFunction(rest, branch);
    for (const { condition, value } of arms) {
      const holds = this.emitter.condition(condition, branch.block).doc;
      const arm = this.nested(branch, (inner) => {
        this.action(value, inner, after);
        inner.block.add(inner.exit);
      });
      branch.block.add(['if (', holds, ') ', arm]);
    }
    // A CASE without arms reports that none applies.
    this.action(other ?? { kind: 'case', arms: [], other, span }, branch, after);
  }

  // --- applications ---

  /** A step of the algorithm, or a recursive action. The checker has unfolded all other definitions. */
  private application({ operator, args }: CoreApply, branch: Branch, rest: Continuation): void {
    const { block } = branch;
    const calls = new CallEmitter(this.emitter);
    if (operator.kind !== 'operator') {
      const self = args[0] === undefined ? 'undefined' : calls.argument(args[0], block);
      this.delegate('step', [quote(operator.name), self], branch, rest);
      return;
    }
    const name = this.functionOf(operator, block);
    const docs = args.map((argument, position) =>
      argument.kind === 'lambda' || argument.kind === 'operatorReference'
        ? calls.argument(argument, block, operator.params[position])
        : callOf(`${next}.argument`, [this.emitter.closure([], argument, block)]),
    );
    this.calling(callOf(name, [...docs, next, this.function([], new Block(block), rest)]))(branch);
  }

  /** Declares a recursive action as a function of its arguments and its continuation, unless it is in scope. */
  private functionOf(symbol: OperatorDefinitionSymbol, block: Block): string {
    const key = this.functionKeys.get(symbol) ?? {};
    this.functionKeys.set(symbol, key);
    const known = block.lookup(key);
    if (known !== undefined) return known.text;
    const { text } = block.bind(key, block.declare('action'));
    const { params, body } = this.emitter.module.definitions.get(symbol) as CoreOperatorDefinition;
    const inner = new Block(block);
    const names = params.map(
      (parameter) =>
        inner.bind(parameter, inner.declare(parameter.name), 'value', parameter.arity === 0).text,
    );
    const code = this.function([...names, next, found], inner, (branch) =>
      this.action(body, branch, this.calling(`${found}()`)),
    );
    block.add([`const ${text} = `, code, ';']);
    return text;
  }

  /** Lets a method of the checker's `Actions` enumerate the branches. */
  private delegate(method: string, args: readonly Doc[], branch: Branch, rest: Continuation): void {
    const then = this.function([], new Block(branch.block), rest);
    this.calling(callOf(`iface.actions.${method}`, [next, ...args, then]))(branch);
  }

  // --- loops ---

  /** The code that lists the elements of a range. With the method `hasChoices`, it only tests whether there are any. */
  private elements({ pattern, set }: TransitionRange, value: Doc, method = 'choices'): Doc {
    const names = patternSymbols(pattern).map(({ name }) => name);
    return callOf(`${next}.${method}`, [value, quote(names.join(', ')), this.emitter.module.site(set.span)]);
  }

  private loop(range: TransitionRange, elements: Doc, branch: Branch, emitBody: Continuation): void {
    this.forEach(elements, branch, (inner, element) => {
      const values = this.bind(range, element, inner.block);
      patternSymbols(range.pattern).forEach(({ name }, position) => {
        this.record({ kind: 'with', name, span: range.set.span }, values[position] as string, inner);
      });
      emitBody(inner);
    });
  }

  /** Emits a loop that backtracks before each element. */
  private forEach(
    elements: Doc,
    { block }: Branch,
    emitBody: (branch: Branch, element: string) => void,
  ): void {
    const undo = undoTo(block);
    const element = block.declare('element');
    const body = this.nested({ block, exit: 'continue;' }, (inner) => {
      inner.block.add(undo);
      emitBody(inner, element);
    });
    block.add([`for (const ${element} of `, elements, ') ', body]);
  }

  /** Binds the names of a range to an element, and returns the code of their values. */
  private bind({ pattern, set }: TransitionRange, element: string, block: Block): readonly string[] {
    if (!isPatternTuple(pattern)) return [block.bind(pattern, element).text];
    const { module } = this.emitter;
    const call = callOf(module.use('tupleComponents'), [element, `${pattern.length}`, module.site(set.span)]);
    const components = this.constant('components', call, block);
    return pattern.map((symbol, position) => block.bind(symbol, `${components}[${position}]`).text);
  }

  /** The name of the action that a disjunct was unfolded from, if choices are recorded. */
  private definitionOf(core: Core): string | undefined {
    const name = this.options.recording?.definitionAt(core.span);
    return name ?? (core.kind === 'quantifier' ? this.definitionOf(core.body) : undefined);
  }

  private record(choice: NotedChoice, value: string, { block }: Branch): void {
    const { recording } = this.options;
    if (recording !== undefined) block.add(`${next}.record(${recording.number(choice)}, ${value});`);
  }

  // --- blocks and continuations ---

  private constant(hint: string, value: Doc, block: Block): string {
    const name = block.declare(hint);
    block.add([`const ${name} = `, value, ';']);
    return name;
  }

  private nested(branch: Branch, emitBody: Continuation): Doc {
    const block = new Block(branch.block);
    emitBody({ block, exit: branch.exit });
    return blockOf(block.statements);
  }

  /** Emits code in a new block that has the definitions of a LET. */
  private within(core: CoreLet, branch: Branch, emitBody: Continuation): void {
    const lets = new LetEmitter(this.emitter);
    branch.block.add(this.nested(branch, (inner) => lets.around(core, inner.block, () => emitBody(inner))));
  }

  /** A labelled block. Abandoning the branch continues after it. */
  private labelled({ block }: Branch, emitBody: Continuation): void {
    const label = block.declare('branch');
    block.add([`${label}: `, this.nested({ block, exit: `break ${label};` }, emitBody)]);
  }

  /** An arrow function that returns true once `found` has, and false if its alternatives run out. */
  private function(params: readonly string[], block: Block, emitBody: Continuation): Doc {
    emitBody({ block, exit: 'return false;' });
    return [`(${params.join(', ')}) => `, blockOf([...block.statements, 'return false;'])];
  }

  /** A continuation that calls a generated function, and stops the enumeration if that returns true. */
  private calling(call: Doc): Continuation {
    const rest: Continuation = ({ block }) => block.add(['if (', call, ') return true;']);
    this.repeatable.add(rest);
    return rest;
  }

  /** Turns a continuation that several branches reach into a function. */
  private asFunction(rest: Continuation, { block }: Branch): Continuation {
    if (this.repeatable.has(rest)) return rest;
    return this.calling(`${this.constant('then', this.function([], new Block(block), rest), block)}()`);
  }
}

function exitUnless(condition: Doc, { block, exit }: Branch): void {
  block.add(['if (!', condition, `) ${exit}`]);
}

/** Marks a choice point, and returns the statement that backtracks to it. */
function undoTo(block: Block): string {
  const mark = block.declare('mark');
  block.add(`const ${mark} = ${next}.mark;`);
  return `${next}.undo(${mark});`;
}

function rangesOf({ bounds }: CoreQuantifier): readonly TransitionRange[] {
  return bounds.flatMap(({ patterns, set }) => patterns.map((pattern) => ({ pattern, set })));
}

function isBranching(core: Core): core is CoreQuantifier | CorePrimitive {
  if (core.kind === 'quantifier') return core.quantifier === '\\E';
  return core.kind === 'primitive' && core.operator === '\\/';
}

/** `[A]_v` is `A \/ UNCHANGED v`, and `<<A>>_v` is `A /\ ~UNCHANGED v`. */
function withoutSubscript({ action, subscript, box, span }: CoreAction): Core {
  const stays: Core = { kind: 'primitive', operator: 'UNCHANGED', args: [subscript], span };
  const changes: Core = { kind: 'primitive', operator: '~', args: [stays], span };
  return { kind: 'primitive', operator: box ? '\\/' : '/\\', args: [action, box ? stays : changes], span };
}
