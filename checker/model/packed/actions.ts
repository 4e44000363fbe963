/**
 * Compiles an action to nested loops and conditions. It yields the successors of the compiler's `TransitionEmitter`, in
 * the same order. The next values are tracked at compile time, so the code after a branch is written once for each arm:
 *
 *     /\ \/ x' = 0                  if (0 > row[1]) { out.put(0, 0); out.give(); }
 *        \/ x' \in S                for (const v of S) if (v > row[1]) { out.put(0, v); out.give(); }
 *     /\ x' > y /\ UNCHANGED y
 */
import type { Core, ModelVariable } from '../../../compiler/internals.ts';
import { anyCore, conjunctsOf, isExpression, patternSymbols } from '../../../compiler/internals.ts';
import { stepNameOf } from '../plan/translation.ts';
import { LIST } from '../words/word.ts';
import { takeSteps } from './algorithm-steps.ts';
import { cached } from './caching.ts';
import { enterLet, recursiveAction, repeatedAction } from './calls.ts';
import { elementwise } from './elementwise.ts';
import { inputsOf } from './inputs.ts';
import { armsOf, firstArm, shortCircuit } from './logic.ts';
import type { Range } from './loops.ts';
import { MOST_CHOSEN, MOST_VISITED, bind, forAll, forEach, iterable, rangesOf } from './loops.ts';
import { areEqual } from './equality.ts';
import { contains } from './membership.ts';
import { bail, bool, boolOf, toLazy, word, wordOf } from './operands.ts';
import { outlineIfLong } from './outlining.ts';
import type { Determined, Operand, Scalar, Scope } from './scope.ts';
import { undetermined } from './scope.ts';
import { variableOf } from './subject.ts';
import { assignable, read } from './variables.ts';

type CoreOf<Kind> = Extract<Core, { kind: Kind }>;

/** Writes the conjuncts to the right, given the next values so far. */
type Rest = (next: Determined) => void;

/** An initial predicate reads the state that it builds. ENABLED stops at the first disjunct of a guard that holds. */
export type Purpose = 'initial' | 'step' | 'enabled';

/** ENABLED ends at the first successor. */
interface Search {
  /** The variable that is true from then on. */
  readonly found: string;
  /** The statement that ends the search in each enclosing JavaScript function, the innermost last. */
  readonly exits: string[];
}

export class ActionCompiler {
  private readonly purpose: Purpose;
  private readonly search: Search | undefined;

  constructor(purpose: Purpose, search?: Search) {
    this.purpose = purpose;
    this.search = search;
  }

  action(core: Core, scope: Scope, rest: Rest): void {
    scope.code.span = core.span;
    if (!determines(core, scope)) return provided(this.guard(core, scope), scope, rest);
    if (isComplete(scope) && isBranching(core)) {
      // The generated code would attribute the successor to a step of the algorithm in the branch that holds.
      if (this.purpose === 'step' && anyCore(core, (node) => stepNameOf(node) !== undefined)) bail(scope);
      return provided(this.guard(core, scope), scope, rest);
    }
    if (stepNameOf(core) !== undefined) return takeSteps(core, scope, rest);
    switch (core.kind) {
      case 'primitive':
        return this.primitive(core, scope, rest);
      case 'quantifier':
        if (core.quantifier === '\\A')
          return isComplete(scope)
            ? provided(boolOf(core, scope), scope, rest)
            : this.every(rangesOf(core.bounds, scope), core.body, scope, rest);
        if (this.narrowed(core, scope, rest)) return;
        return this.some(rangesOf(core.bounds, scope, MOST_CHOSEN), conjunctsOf(core.body), scope, rest);
      case 'if':
      case 'case':
        return firstArm(armsOf(core), scope, (arm) =>
          arm === undefined ? bail(scope, 'error') : this.action(arm, scope, rest),
        );
      case 'let':
        return this.action(core.body, enterLet(core, scope), rest);
      case 'action':
        if (core.box) {
          this.action(core.action, scope, rest);
          return this.keep(core.subscript, scope, rest);
        }
        return this.action(core.action, scope, (next) => {
          const inner = this.at(next, scope);
          provided(`!${isUnchanged(core.subscript, inner)}`, inner, rest);
        });
      case 'apply':
        if (this.recursive(core, scope, rest)) return;
        break;
      default:
    }
    // Other recursive actions are compiled only where they are tests.
    if (isComplete(scope)) provided(boolOf(core, scope), scope, rest);
    else bail(scope, 'looping-action');
  }

  private recursive(core: CoreOf<'apply'>, scope: Scope, rest: Rest): boolean {
    if (isComplete(scope)) return false;
    const isCalled = recursiveAction(core, rest, scope, (body, inner) =>
      this.inFunction(() => this.action(body, inner, rest)),
    );
    if (isCalled) this.leaveIfFound(scope);
    return isCalled;
  }

  /** `\A`. The action for each element continues with that for the next. */
  private every([range, ...others]: readonly Range[], body: Core, scope: Scope, rest: Rest): void {
    if (range === undefined) return this.action(body, scope, rest);
    const { code } = scope;
    const list = code.compute(`listed(heap, ${toLazy(range.set, scope)}, ${MOST_VISITED})`);
    const key = {};
    const from = (first: string, outer: Scope): void => {
      const isCalled = repeatedAction(key, first, outer, (index, inner) =>
        this.inFunction(() => {
          code.block(`if (${index} < heap.sizeOf(${list}))`, () => {
            const element = word(code.declare(`heap.itemOf(${list}, ${index})`));
            this.every(others, body, bind(range.pattern, element, inner), (next) =>
              from(`${index} + 1`, this.at(next, inner)),
            );
          });
          code.block('else', () => rest(determined(inner)));
        }),
      );
      if (isCalled) this.leaveIfFound(outer);
      else bail(outer, 'looping-action');
    };
    from('0', scope);
  }

  /** Writes the body of a local function. A `break` cannot leave it. */
  private inFunction(write: () => void): void {
    this.search?.exits.push('return 0;');
    write();
    this.search?.exits.pop();
  }

  private leaveIfFound({ code }: Scope): void {
    if (this.search !== undefined) code.add(`if (${this.search.found}) ${this.search.exits.at(-1)}`);
  }

  private at(next: Determined, scope: Scope): Scope {
    return { ...scope, next, state: this.purpose === 'initial' ? next : scope.state };
  }

  all([first, ...others]: readonly Core[], scope: Scope, rest: Rest): void {
    if (first === undefined) rest(determined(scope));
    else if (others.length === 0) this.action(first, scope, rest);
    else this.action(first, scope, (next) => this.all(others, this.at(next, scope), rest));
  }

  private primitive(core: CoreOf<'primitive'>, scope: Scope, rest: Rest): void {
    const { operator, args, span } = core;
    const [left, right] = args as readonly [Core, Core];
    switch (operator) {
      case '/\\':
        return this.all(args, scope, rest);
      case '\\/':
        return args.forEach((part) => branch(scope, () => this.action(part, scope, rest)));
      case '=>':
        return this.action(
          { kind: 'if', condition: left, then: right, else: { kind: 'boolean', value: true, span }, span },
          scope,
          rest,
        );
      case 'UNCHANGED':
        return this.keep(left, scope, rest);
      case '=':
      case '\\in':
      case '\\subseteq':
        return this.assignment(core, scope, rest);
      default:
        bail(scope);
    }
  }

  private assignment({ operator, args, span }: CoreOf<'primitive'>, scope: Scope, rest: Rest): void {
    const [left, right] = args as readonly [CoreOf<'primitive'>, Core];
    const target = left.args[0] as Core;
    const variable = variableOf(target, scope.subject.layout);
    const value =
      (operator === '=' && variable !== undefined ? elementwise(variable, right, scope) : undefined) ??
      scope.compile(
        operator === '\\subseteq' ? { kind: 'primitive', operator: 'SUBSET', args: [right], span } : right,
        scope,
      );
    const key = variable ?? instanceKey(target, scope);
    const known = determined(scope).get(key);
    const assign = (chosen: Operand): void =>
      rest(new Map(determined(scope)).set(key, assignable(variable, chosen, scope)));
    if (known !== undefined)
      provided(operator === '=' ? areEqual(known, value, scope) : contains(value, known, scope), scope, rest);
    else if (operator === '=') assign(value);
    else forEach(iterable(value, scope, MOST_CHOSEN), scope, assign);
  }

  /** UNCHANGED */
  private keep(operand: Core, scope: Scope, rest: Rest): void {
    let next = determined(scope);
    const tests: (() => string)[] = [];
    for (const part of scope.subject.analysis.determination.unchangedParts(operand)) {
      const inner = this.at(next, scope);
      if ('place' in part && !next.has(part)) next = new Map(next).set(part, read(part, inner.state, inner));
      else tests.push(() => isPartUnchanged(part, inner));
    }
    provided(shortCircuit(tests, false, scope).text, this.at(next, scope), rest);
  }

  /** `\E`. A leading guard runs outside the loops whose names it does not mention. */
  private some(ranges: readonly Range[], conjuncts: readonly Core[], scope: Scope, rest: Rest): void {
    const [range, ...others] = ranges;
    const [first, ...later] = conjuncts;
    if (range === undefined) return this.all(conjuncts, scope, rest);
    if (first !== undefined && !determines(first, scope) && !mentions(first, ranges)) {
      const hasChoices = ranges.map(({ set }) =>
        set.type === 'interval' ? `${set.low} <= ${set.high}` : `heap.sizeOf(${toLazy(set, scope)}) > 0`,
      );
      return provided(hasChoices.join(' && '), scope, () =>
        this.action(first, scope, () => this.some(ranges, later, scope, rest)),
      );
    }
    forEach(range.set, scope, (element) =>
      this.some(others, conjuncts, bind(range.pattern, element, scope), rest),
    );
  }

  /**
   * Narrows a choice from a constant set by the guard that follows it. In `\E Q \in SUBSET S : Q \subseteq votes /\ A`,
   * the subsets that pass are cached by `votes`. Returns false for any other choice.
   */
  private narrowed(core: CoreOf<'quantifier'>, scope: Scope, rest: Rest): boolean {
    const [predicate, ...later] = conjunctsOf(core.body) as readonly [Core, ...Core[]];
    const [range, second] = core.bounds.flatMap(({ patterns, set }) =>
      patterns.map((pattern) => ({ pattern, set })),
    );
    if (
      range === undefined ||
      second !== undefined ||
      determines(predicate, scope) ||
      !mentions(predicate, [range])
    )
      return false;
    if (inputsOf(range.set, scope)?.words.length !== 0) return false;
    const set = scope.compile(range.set, scope);
    // Intervals and CONSTANTS are small.
    if (set.type !== 'lazy') return false;
    const { code } = scope;
    const choices = cached({ kind: 'setFilter', ...range, predicate, span: core.span }, scope, () => {
      const start = code.declare('heap.top');
      forEach(iterable(set, scope, MOST_CHOSEN), scope, (element) =>
        code.add(
          `if (${this.guard(predicate, bind(range.pattern, element, scope))}) heap.push(${element.text});`,
        ),
      );
      return word(code.declare(`heap.intern(${LIST}, 0, ${start})`));
    });
    forEach(choices, scope, (element) => this.all(later, bind(range.pattern, element, scope), rest));
    return true;
  }

  /** TLC evaluates every branch of a guard while a variable is undetermined, so an error in a later branch shows. */
  guard(core: Core, scope: Scope): string {
    const { code } = scope;
    if (this.purpose === 'enabled' || isComplete(scope)) return boolOf(core, scope);
    if (core.kind === 'let') return this.guard(core.body, enterLet(core, scope));
    if (core.kind === 'primitive' && core.operator === '/\\')
      return shortCircuit(
        core.args.map((part) => () => this.guard(part, scope)),
        false,
        scope,
      ).text;
    if (core.kind === 'primitive' && core.operator === '\\/')
      return code.compute(core.args.map((part) => this.guard(part, scope)).join(' || '));
    if (core.kind !== 'quantifier' || core.quantifier !== '\\E') return boolOf(core, scope);
    const holds = cached(
      core,
      scope,
      () => {
        const result = code.declare('false');
        forAll(rangesOf(core.bounds, scope), scope, (inner) =>
          code.add(`if (${this.guard(core.body, inner)}) ${result} = true;`),
        );
        return bool(result);
      },
      'guard',
    );
    return (holds as Scalar).text;
  }
}

export function enabled(core: Core, scope: Scope): Scalar {
  const { code } = scope;
  const found = code.declare('false');
  code.labelled((exit) => {
    const exits = [exit];
    const inner = { ...scope, next: undetermined, isEnabling: true };
    new ActionCompiler('enabled', { found, exits }).action(core, inner, () =>
      code.add(`${found} = true; ${exits.at(-1)}`),
    );
  });
  return bool(found);
}

/** `e'`. Under ENABLED, a variable of an instance is a variable of its own, which has no part in a row. */
export function primed(core: Core, scope: Scope): Operand {
  const operator = core.kind === 'apply' && core.operator.kind === 'operator' ? core.operator : undefined;
  if (scope.isEnabling && operator?.isVariableOfInstance === true)
    return determined(scope).get(instanceKey(core, scope)) ?? bail(scope, 'error');
  return scope.compile(core, { ...scope, state: scope.next });
}

/** The name and the arguments of a variable of an instance. Bails out if other arguments may have the same values. */
function instanceKey(core: Core, scope: Scope): string {
  const { operator, args } = core as CoreOf<'apply'>;
  const name = `${operator.name}(`;
  const key = name + args.map((each) => (isExpression(each) ? wordOf(each, scope) : '')).join();
  for (const other of determined(scope).keys())
    if (other !== key && typeof other === 'string' && other.startsWith(name)) bail(scope);
  return key;
}

export function isUnchanged(core: Core, scope: Scope): string {
  const parts = scope.subject.analysis.determination.unchangedParts(core);
  return shortCircuit(
    parts.map((part) => () => isPartUnchanged(part, scope)),
    false,
    scope,
  ).text;
}

function isPartUnchanged(part: ModelVariable | Core, scope: Scope): string {
  const valueIn = (state: Scope['state']): Operand =>
    'place' in part ? read(part, state, scope) : scope.compile(part, { ...scope, state });
  return areEqual(valueIn(scope.state), valueIn(scope.next), scope, true);
}

function provided(condition: string, scope: Scope, rest: Rest): void {
  if (condition === 'true') rest(determined(scope));
  else scope.code.block(`if (${condition})`, () => branch(scope, () => rest(determined(scope))));
}

/** Under ENABLED, a branch ends by leaving the loops around it, so it must stay in their function. */
function branch({ code, isEnabling }: Scope, write: () => void): void {
  if (isEnabling) write();
  else outlineIfLong(code, write);
}

function determined({ next }: Scope): Determined {
  return next as Determined;
}

function determines(core: Core, { subject: { analysis }, isEnabling }: Scope): boolean {
  return (isEnabling ? analysis.determinationInEnabled : analysis.determination).determines(core);
}

export function isComplete(scope: Scope): boolean {
  return scope.subject.layout.variables.every((variable) => determined(scope).has(variable));
}

function isBranching(core: Core): boolean {
  if (core.kind === 'quantifier') return core.quantifier === '\\E';
  return core.kind === 'action' ? core.box : core.kind === 'primitive' && core.operator === '\\/';
}

function mentions(core: Core, ranges: readonly Pick<Range, 'pattern'>[]): boolean {
  const symbols = new Set<object>(ranges.flatMap(({ pattern }) => patternSymbols(pattern)));
  return anyCore(core, (node) => node.kind === 'name' && symbols.has(node.symbol));
}
