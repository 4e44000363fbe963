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
import type { ActionVariables } from './determined.ts';
import { Determination, isVariable } from './determined.ts';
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

/** The block that receives code, and the statement that abandons the current branch. */
interface Branch {
  readonly block: Block;
  readonly exit: string;
}

/** Emits the conjuncts to the right. It is called once, unless it comes from `shared`. */
type Rest = (place: Branch) => void;

/** Parameters of the emitted function. Names in a spec have no `$`. */
export const next = 'next$';
const found = 'found$';
const ranges = 'ranges$';

/**
 * Emits an action as a function that enumerates its successors by backtracking, in TLC's order. The function builds each successor in `next` (the
 * checker's `NextState`) and calls `found`. It returns true as soon as `found` does.
 *
 *     /\ \/ \E i \in S : i > x /\ x' = i      const then = () => { if (!next.assign(y, x')) return false; return found(); };
 *        \/ x' = 0                            for (const i of S) { next.undo(mark); if (!(i > x) || !next.assign(x, i)) continue; then(); }
 *     /\ y' = x'                              next.undo(mark); if (next.assign(x, 0)) then();
 */
export class TransitionEmitter {
  private readonly emitter: ExpressionEmitting;
  private readonly variables: ActionVariables;
  private readonly determination: Determination;
  private readonly options: TransitionOptions;
  /** Continuations that are short enough to be emitted more than once. */
  private readonly short = new WeakSet<Rest>();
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
    const within = (position: number, place: Branch): void => {
      const range = transition.ranges[position];
      if (range === undefined) {
        this.action(transition.core, place, this.calling(`${found}()`));
        return;
      }
      const all = this.elements(range, this.emitter.emitApart(range.set, place.block).doc);
      this.loop(range, [`${ranges}[${position}] ?? `, all], place, (inner) => {
        within(position + 1, inner);
      });
    };
    return this.function(['iface', next, found, ranges], new Block(outer), (place) => {
      within(0, place);
    });
  }

  private action(core: Core, place: Branch, rest: Rest): void {
    if (!this.determination.determines(core)) {
      this.guard(core, place);
      rest(place);
      return;
    }
    switch (core.kind) {
      case 'primitive':
        return this.primitive(core, place, rest);
      case 'quantifier':
        if (core.quantifier === '\\E') return this.branching(core, place, rest);
        return this.every(rangesOf(core), core.body, place, rest);
      case 'if':
        return this.conditional(core.condition, core.then, core.else, place, rest);
      case 'case':
        return this.firstArm(core, place, rest);
      case 'let':
        return this.within(core, place, (inner) => this.action(core.body, inner, rest));
      case 'action':
        return this.action(withoutSubscript(core), place, rest);
      case 'name':
        return this.delegate('step', [quote(core.symbol.name), 'undefined'], place, rest);
      case 'apply':
        return this.application(core, place, rest);
      default:
        throw new Error(`emitting: ${core.kind} is not an action`);
    }
  }

  private primitive(core: CorePrimitive, place: Branch, rest: Rest): void {
    const [left, right] = core.args as readonly [Core, Core];
    switch (core.operator) {
      case '/\\':
        return this.conjunction(core.args, place, rest);
      case '\\/':
        return this.branching(core, place, rest);
      case '=>':
        return this.conditional(left, right, { kind: 'boolean', value: true, span: core.span }, place, rest);
      case 'UNCHANGED':
        this.unchanged(left, place);
        return rest(place);
      case "'":
        return this.delegate('begin', [], place, rest);
      case '\\cdot': {
        const parts = [left, right].map((part) => this.emit({ core: part, ranges: [] }, place.block));
        return this.delegate('compose', parts, place, rest);
      }
      default:
        return this.assignment(core, place, rest);
    }
  }

  /** Guards and plain assignments do not branch, so a loop emits them. Thousands would overflow the stack. */
  private conjunction(parts: readonly Core[], place: Branch, rest: Rest): void {
    for (const [position, part] of parts.entries()) {
      if (position === parts.length - 1) return this.action(part, place, rest);
      const isPlain = part.kind === 'primitive' && (part.operator === '=' || part.operator === 'UNCHANGED');
      if (!isPlain && this.determination.determines(part))
        return this.action(part, place, (inner) => this.conjunction(parts.slice(position + 1), inner, rest));
      this.action(part, place, () => undefined);
    }
    rest(place);
  }

  // --- next values ---

  /** `x' = e`, `x' \in S` and `x' \subseteq S`. They are tests if x' has a value already. */
  private assignment({ operator, args, span }: CorePrimitive, place: Branch, rest: Rest): void {
    const [left, right] = args as readonly [Core, Core];
    const { block } = place;
    const target = this.determination.target(left);
    if (target === undefined) throw new Error(`emitting: ${operator} determines nothing`);
    const key = isVariable(target) ? String(target.index) : this.emitter.value(target, block);
    const site = this.emitter.module.site(span);
    if (operator === '=') {
      if (this.variables.variableOf(right) === target) this.unchanged(right, place);
      else this.require(callOf(`${next}.assign`, [key, this.emitter.value(right, block), site]), span, place);
      rest(place);
      return;
    }
    const set: Core =
      operator === '\\in' ? right : { kind: 'primitive', operator: 'SUBSET', args: [right], span };
    const candidates = callOf(`${next}.candidates`, [key, this.emitter.value(set, block), site]);
    this.forEach(candidates, place, (inner, element) => {
      inner.block.add([callOf(`${next}.assign`, [key, element, site]), ';']);
      rest(inner);
    });
  }

  private unchanged(operand: Core, place: Branch): void {
    for (const part of this.determination.unchangedParts(operand))
      if (isVariable(part)) exitUnless(`${next}.keep(${part.index})`, place);
      else this.test({ kind: 'primitive', operator: 'UNCHANGED', args: [part], span: part.span }, place);
  }

  // --- guards ---

  /** A conjunct that determines nothing. The rest of the action runs once, however many of its disjuncts hold. */
  private guard(core: Core, place: Branch): void {
    for (const part of conjunctsOf(core)) {
      if (part.kind === 'let') {
        this.within(part, place, (inner) => this.guard(part.body, inner));
        continue;
      }
      if (!this.options.triesAllDisjuncts || !isBranching(part)) {
        this.test(part, place);
        continue;
      }
      const holds = place.block.declare('holds');
      const note: Rest = ({ block }) => block.add(`${holds} = true;`);
      place.block.add(`let ${holds} = false;`);
      // The choices of a guard do not belong in a trace.
      const silent = new TransitionEmitter(this.variables, this.emitter, { triesAllDisjuncts: true });
      silent.short.add(note);
      this.labelled(place, (inner) => silent.branching(part, inner, note));
      this.require(holds, part.span, place);
    }
  }

  private test(core: Core, place: Branch): void {
    this.require(atLeast(this.emitter.condition(core, place.block), level.unary), core.span, place);
  }

  /** Abandons the branch unless the condition holds. Recording code reports the guard, to explain deadlocks. */
  private require(condition: Doc, span: Span, place: Branch): void {
    const number = this.options.recording?.guard(span);
    exitUnless(number === undefined ? condition : callOf(`${next}.passes`, [`${number}`, condition]), place);
  }

  // --- branches ---

  /** `\/` or `\E`. Once all variables have values, TLC evaluates what is left as a Boolean, so it stops at the first branch that holds. */
  private branching(core: CorePrimitive | CoreQuantifier, place: Branch, rest: Rest): void {
    const { block } = place;
    const isTest = block.declare('isTest');
    const isDecided = block.declare('isDecided');
    block.add(`const ${isTest} = ${next}.isComplete;`);
    block.add(`let ${isDecided} = false;`);
    const after = core.kind === 'primitive' ? this.shared(rest, place) : rest;
    const decide: Rest = (inner) => {
      inner.block.add(`${isDecided} = ${isTest};`);
      after(inner);
    };
    if (this.short.has(after)) this.short.add(decide);
    if (core.kind === 'quantifier') {
      this.some(core, isDecided, place, decide);
      return;
    }
    const undo = undoTo(block);
    core.args.forEach((part, position) => {
      if (position > 0) block.add(`if (${isDecided}) ${place.exit} ${undo}`);
      this.labelled(place, (inner) => {
        const name = this.definitionOf(part);
        if (name !== undefined) this.record({ kind: 'either', name, span: part.span }, `${position}`, inner);
        this.action(part, inner, decide);
      });
    });
  }

  /** `\E`. Leading guards move out of the loops whose names they do not mention. They are not evaluated if a set is empty. */
  private some(core: CoreQuantifier, isDecided: string, place: Branch, rest: Rest): void {
    const { module } = this.emitter;
    const all = rangesOf(core);
    const sets = all.map(({ set }) =>
      this.constant('range', this.emitter.value(set, place.block), place.block),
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
    within(0, conjunctsOf(core.body), place);
  }

  /** `\A`: the conjunction of the body for all elements. */
  private every([range, ...others]: readonly TransitionRange[], body: Core, place: Branch, rest: Rest): void {
    if (range === undefined) {
      this.action(body, place, rest);
      return;
    }
    const { block } = place;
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
    this.calling(`${each}(0)`)(place);
  }

  private conditional(condition: Core, then: Core, otherwise: Core, place: Branch, rest: Rest): void {
    const after = this.shared(rest, place);
    const holds = this.emitter.condition(condition, place.block).doc;
    const branch = (core: Core): Doc => this.nested(place, (inner) => this.action(core, inner, after));
    place.block.add(['if (', holds, ') ', branch(then), ' else ', branch(otherwise)]);
  }

  private firstArm({ arms, other, span }: CoreCase, place: Branch, rest: Rest): void {
    const after = this.shared(rest, place);
    for (const { condition, value } of arms) {
      const holds = this.emitter.condition(condition, place.block).doc;
      const arm = this.nested(place, (inner) => {
        this.action(value, inner, after);
        inner.block.add(inner.exit);
      });
      place.block.add(['if (', holds, ') ', arm]);
    }
    // A CASE without arms reports that none applies.
    this.action(other ?? { kind: 'case', arms: [], other, span }, place, after);
  }

  // --- applications ---

  /** A step of the algorithm, or a recursive action. The checker has unfolded all other definitions. */
  private application({ operator, args }: CoreApply, place: Branch, rest: Rest): void {
    const { block } = place;
    const calls = new CallEmitter(this.emitter);
    if (operator.kind !== 'operator') {
      const self = args[0] === undefined ? 'undefined' : calls.argument(args[0], block);
      this.delegate('step', [quote(operator.name), self], place, rest);
      return;
    }
    const name = this.functionOf(operator, block);
    const docs = args.map((argument, position) =>
      argument.kind === 'lambda' || argument.kind === 'operatorReference'
        ? calls.argument(argument, block, operator.params[position])
        : callOf(`${next}.argument`, [this.emitter.closure([], argument, block)]),
    );
    this.calling(callOf(name, [...docs, next, this.function([], new Block(block), rest)]))(place);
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
    const code = this.function([...names, next, found], inner, (place) =>
      this.action(body, place, this.calling(`${found}()`)),
    );
    block.add([`const ${text} = `, code, ';']);
    return text;
  }

  /** Lets a method of the checker's `Actions` enumerate the branches. */
  private delegate(method: string, args: readonly Doc[], place: Branch, rest: Rest): void {
    const then = this.function([], new Block(place.block), rest);
    this.calling(callOf(`iface.actions.${method}`, [next, ...args, then]))(place);
  }

  // --- loops ---

  private elements({ pattern, set }: TransitionRange, value: Doc, method = 'choices'): Doc {
    const names = patternSymbols(pattern).map(({ name }) => name);
    return callOf(`${next}.${method}`, [value, quote(names.join(', ')), this.emitter.module.site(set.span)]);
  }

  private loop(range: TransitionRange, elements: Doc, place: Branch, emitBody: Rest): void {
    this.forEach(elements, place, (inner, element) => {
      const values = this.bind(range, element, inner.block);
      patternSymbols(range.pattern).forEach(({ name }, position) => {
        this.record({ kind: 'with', name, span: range.set.span }, values[position] as string, inner);
      });
      emitBody(inner);
    });
  }

  private forEach(
    elements: Doc,
    { block }: Branch,
    emitBody: (place: Branch, element: string) => void,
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

  private nested(place: Branch, emitBody: Rest): Doc {
    const block = new Block(place.block);
    emitBody({ block, exit: place.exit });
    return blockOf(block.statements);
  }

  private within(core: CoreLet, place: Branch, emitBody: Rest): void {
    const lets = new LetEmitter(this.emitter);
    place.block.add(this.nested(place, (inner) => lets.around(core, inner.block, () => emitBody(inner))));
  }

  /** A labelled block. Abandoning the branch continues after it. */
  private labelled({ block }: Branch, emitBody: Rest): void {
    const label = block.declare('branch');
    block.add([`${label}: `, this.nested({ block, exit: `break ${label};` }, emitBody)]);
  }

  private function(params: readonly string[], block: Block, emitBody: Rest): Doc {
    emitBody({ block, exit: 'return false;' });
    return [`(${params.join(', ')}) => `, blockOf([...block.statements, 'return false;'])];
  }

  private calling(call: Doc): Rest {
    const rest: Rest = ({ block }) => block.add(['if (', call, ') return true;']);
    this.short.add(rest);
    return rest;
  }

  /** Turns a continuation that several branches reach into a function. */
  private shared(rest: Rest, { block }: Branch): Rest {
    if (this.short.has(rest)) return rest;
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
