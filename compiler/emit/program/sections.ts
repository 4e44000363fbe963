/**
 * Emits a critical section, the code from one label to the next, as one function that returns the next label.
 *
 * A section must be atomic, but it may block halfway, at a false `await` or an empty mailbox. The kernel then undoes its
 * accesses to resources. Its variables are unchanged then: the function loads them into locals, and stores the changed
 * ones only at the end of a path. Leaving out the *sites*, the positions in the spec that errors name,
 * `l: n := n + input; goto m;` becomes:
 *
 *     function A_l(iface, frame) {
 *       let n = frame.n;
 *       const input = iface.read(frame.input);
 *       if (input === undefined) return BLOCKED;
 *       n = add(n, input);
 *       frame.n = n;
 *       return label$A_m;
 *     }
 *
 * `either` and `with (x \in S)` ask `iface.choose` for one alternative. The function never backtracks: if that
 * alternative blocks, the kernel or the checker runs it again with another.
 *
 * Many methods pass on `assigned`, the variables and ref parameters that the path so far may have changed. The end of a
 * path stores just those variables.
 *
 * The `BodyContext` selects one of three targets:
 *
 *     target             selected by        variables live in           a blocked attempt returns
 *     program            (default)          the frame                   BLOCKED
 *     model              context.slots      the state being explored    BLOCKED
 *     mapping macro      context.mapping    `target`, for $variable     undefined (read) or false (write)
 */
import type { ArchetypeParameterSymbol } from '../../resolve/index.ts';
import type { Span } from '../../source/index.ts';
import { isSamePlace, startsIn } from '../../source/index.ts';
import type { Core, IfStep, JumpTarget, Section, Step } from '../../lower/index.ts';
import { anyCore, branchesOf, coreNodes, endsPath, hasNestedRead } from '../../lower/index.ts';
import { Block, specialNames } from '../expressions/block.ts';
import { checkedCall, checkedValue } from '../types/checked-accesses.ts';
import { expressionsIn, stepsWithin } from '../definitions.ts';
import { atLeast, level } from '../expressions/emitted.ts';
import type { Emitted, ExpressionEmitting } from '../expressions/emitted.ts';
import { expireLateReads, lastingValue, withLateReads } from '../expressions/late-reads.ts';
import { keptValue } from '../expressions/kept-values.ts';
import type { Doc } from '../../layout/index.ts';
import { blockOf, callOf, group, indent, line, list, mark } from '../../layout/index.ts';
import type { ModuleContext } from './module-context.ts';
import { fieldNameFor, quote } from '../text/names.ts';
import { narrowChoiceStatement } from '../time/timed-code.ts';
import { emitCall } from './section-calls.ts';
import type { Caller } from './section-calls.ts';
import type { BodyContext, MappingBody, NotedWait, StateSymbol } from './section-context.ts';
import {
  assignedIn,
  assignmentsIn,
  certainlyEvaluates,
  hasAccess,
  isKeptByLazyValue,
  isMappedVariable,
  isStateSymbol,
  mappedVariableIn,
  namesRead,
  onlyFallsThrough,
  readValues,
} from './section-analysis.ts';
import { shortText, statementComment } from '../text/spans.ts';

/** Emits a critical section as a function of `iface` and the frame, named `name`. */
export function emitSection(
  section: Section,
  name: string,
  context: BodyContext,
  emitter: ExpressionEmitting,
): Doc {
  return new SectionEmitter(section, name, context, emitter).emit();
}

/**
 * Emits a mapping macro's read or write body as a function of `iface`, the mapped `target` and, for a write, the value.
 * A read returns its value, or undefined if blocked. A write returns false if blocked.
 */
export function emitMappingBody(
  steps: readonly Step[],
  mapping: MappingBody,
  context: BodyContext,
  emitter: ExpressionEmitting,
): Doc {
  const section: Section = { label: '', fairness: 'none', span: context.body.span, body: steps };
  return new SectionEmitter(section, '', { ...context, mapping }, emitter).emitMapping();
}

class SectionEmitter implements Caller {
  private readonly section: Section;
  private readonly name: string;
  readonly context: BodyContext;
  readonly emitter: ExpressionEmitting;
  readonly module: ModuleContext;
  /** The block of the function's body. */
  private readonly root: Block;
  /** The JavaScript locals that hold variables of the frame. */
  readonly locals = new Map<StateSymbol, string>();
  private readonly isAssignedFrom: (variable: object, from: Step) => boolean;
  /** The temporaries that were read from a parameter after a write to it. */
  private readonly readsOfWritten = new Map<object, StateSymbol>();
  /** In a mapping macro, the locals that hold `$variable` and the yielded value. */
  private mapped = { variable: '', result: '' };
  /** True if the mapping macro may change `$variable`, and so must store it at its end. */
  private mappedChanges = false;
  /** Caches whether `kept` may keep values in this section. */
  private keepsValues: boolean | undefined;
  /** The macro that the last comment lies in. */
  private macro: { readonly name: string; readonly span: Span } | undefined;

  constructor(section: Section, name: string, context: BodyContext, emitter: ExpressionEmitting) {
    this.section = section;
    this.isAssignedFrom = assignmentsIn(section);
    this.name = name;
    this.context = context;
    this.emitter = emitter;
    this.module = emitter.module;
    this.root = new Block(undefined, this.module.isTaken);
  }

  emit(): Doc {
    const { module, root, section } = this;
    this.loadVariables();
    withLateReads(root, module, () => {
      this.steps(section.body, root, new Set());
    });
    const parameter = (name: 'iface' | 'frame', type: string): Doc => [
      root.parameterName(name),
      module.typed ? `: ${type}` : '',
    ];
    return mark(section.span, [
      `function ${this.name}`,
      list(
        '(',
        [
          parameter('iface', module.typed ? module.useType('ArchetypeInterface') : ''),
          parameter('frame', this.context.frameClass),
        ],
        ')',
      ),
      module.annotation('number'),
      ' ',
      blockOf(root.statements),
    ]);
  }

  emitMapping(): Doc {
    const { root, section } = this;
    const mapping = this.context.mapping ?? 'read';
    const iface = root.use('iface');
    const target = root.declare('target');
    const value = root.declare('value');
    const variable = root.declare('variable');
    const result = root.declare('result');
    root.bind(specialNames.value, value);
    root.bind(specialNames.variable, variable);
    // In a write, `yield e` gives the variable its new value.
    this.mapped = { variable, result: mapping === 'read' ? result : variable };
    const mapped = mappedVariableIn(section.body);
    this.mappedChanges = mapped.isSet || mapping === 'write';
    const { statements } = root.capture(() => {
      this.steps(section.body, root, new Set());
    });
    root.add(`let ${variable}${mapped.isUsed ? ` = ${target}.get(${iface})` : ''};`);
    if (mapping === 'read') root.add(`let ${result};`);
    root.statements.push(...statements);
    // On a path that neither yields nor assigns there is nothing to store.
    const isSet = mapped.isUsed ? '' : `if (${variable} !== undefined) `;
    if (this.mappedChanges) root.add(`${isSet}${target}.set(${iface}, ${variable});`);
    root.add(`return ${mapping === 'read' ? result : 'true'};`);
    return [`(${iface}, ${target}, ${value}) => `, blockOf(root.statements)];
  }

  /** The return statement of a blocked attempt. */
  private blocked(): string {
    const { mapping } = this.context;
    if (mapping !== undefined) return mapping === 'read' ? 'return undefined;' : 'return false;';
    return `return ${this.module.use('BLOCKED')};`;
  }

  /** Like `blocked`, after a refused read or write. Reports the access if the context asks for that. */
  private blockedByResource(span: Span): string {
    const { noteRefusal } = this.context;
    if (noteRefusal === undefined) return this.blocked();
    return `{ ${this.root.use('iface')}.noteRefusal(${noteRefusal(span)}); ${this.blocked()} }`;
  }

  /** Like `blocked`, for a false `await` or an empty `with`. Reports the cause if the context asks for that. */
  private blockedByGuard(
    kind: NotedWait['kind'],
    expression: Core,
    block: Block,
    assigned: ReadonlySet<StateSymbol>,
  ): Doc {
    const { noteWait } = this.context;
    if (noteWait === undefined) return this.blocked();
    const reads = namesRead(expression, block);
    const keys = reads.map(({ key }) => key);
    const changed = [...assigned].filter((symbol) =>
      keys.some((key) => key === symbol || this.readsOfWritten.get(key) === symbol),
    );
    const number = noteWait({ kind, expression, reads: keys, assigned: changed.map(({ name }) => name) });
    for (const { binding } of reads) binding.uses += 1;
    const values = list(
      '[',
      reads.map(({ binding }) => binding.text),
      ']',
    );
    return [
      '{ ',
      callOf(`${block.use('iface')}.noteWait`, [String(number), values]),
      `; ${this.blocked()} }`,
    ];
  }

  // --- variables ---

  /** Begins the function with a local for each variable that the section mentions. */
  private loadVariables(): void {
    const used = new Set<object>();
    const assigned = assignedIn(this.section.body);
    for (const core of coreNodes(expressionsIn(this.section.body))) {
      if (core.kind === 'name') used.add(core.symbol);
      if (core.kind === 'nestedRead') used.add(core.parameter);
    }
    const { params } = this.context.body;
    for (const parameter of params)
      if (parameter.ref && used.has(parameter)) this.root.bind(parameter, this.field(parameter));
    for (const symbol of this.variables(new Set([...used, ...assigned]))) {
      const local = this.root.declare(symbol.name);
      this.root.bind(symbol, local);
      this.locals.set(symbol, local);
      this.root.add(`${assigned.has(symbol) ? 'let' : 'const'} ${local} = ${this.field(symbol)};`);
    }
  }

  /** The mentioned symbols that have their own field or slot. */
  private variables(mentioned: ReadonlySet<object>): readonly StateSymbol[] {
    const { slots, body } = this.context;
    if (slots !== undefined)
      return ([...mentioned] as StateSymbol[]).filter(
        (symbol) => isStateSymbol(symbol) && slots.load(symbol, this.root) !== undefined,
      );
    const own: readonly StateSymbol[] = [
      ...body.params.filter((parameter) => !parameter.ref),
      ...body.variables.map((variable) => variable.symbol),
    ];
    return own.filter((symbol) => mentioned.has(symbol));
  }

  /** The code that reads a variable or a parameter from the frame, or from the state of a model. */
  field(symbol: StateSymbol): string {
    const place = this.context.slots?.load(symbol, this.root);
    return place ?? `${this.root.use('frame')}.${fieldNameFor(symbol.name)}`;
  }

  /** The code to assign to. A model reads the current state, but writes the next one. */
  private target(symbol: StateSymbol): string {
    return this.context.slots?.store(symbol, this.root) ?? this.field(symbol);
  }

  /** Writes the assigned locals back to their variables. */
  store(assigned: ReadonlySet<StateSymbol>, block: Block): void {
    for (const [symbol, local] of this.locals)
      if (assigned.has(symbol)) block.add(`${this.target(symbol)} = ${local};`);
  }

  // --- steps ---

  /**
   * Emits steps, adding the variables they may assign to `assigned`. `around` is the enclosing statement, whose
   * comment was already emitted.
   */
  private steps(steps: readonly Step[], block: Block, assigned: Set<StateSymbol>, around?: Span): void {
    let commented = around;
    steps.forEach((step, position) => {
      const isStatement = step.kind !== 'jump' || step.isGoto;
      if (isStatement && !isSamePlace(step.span, commented)) block.add(this.comment(step.span));
      commented = step.span;
      const { statements } = block.capture(() => {
        if (step.kind !== 'bind' && step.kind !== 'choose') {
          this.step(step, block, assigned);
          return;
        }
        // The bound name is visible only in the step's body. The last step of a block needs no braces for that.
        const inner = position === steps.length - 1 ? block : new Block(block);
        if (step.kind === 'bind') this.bind(step, inner, assigned);
        else this.choose(step, inner, assigned);
        if (inner !== block) block.add(blockOf(inner.statements));
      });
      block.statements.push(...statements.map((statement) => mark(step.span, statement)));
    });
  }

  /** The comment that quotes a statement. The first statement of a macro's expansion also names the macro. */
  private comment(span: Span): string {
    const previous = this.macro;
    if (previous !== undefined && startsIn(span, previous.span)) return statementComment(span);
    const { body, macros } = this.context;
    this.macro = startsIn(span, body.span) ? undefined : macros?.find((macro) => startsIn(span, macro.span));
    return statementComment(span) + (this.macro === undefined ? '' : `  (macro ${this.macro.name})`);
  }

  private nested(steps: readonly Step[], block: Block, assigned: Set<StateSymbol>): Doc {
    const inner = new Block(block);
    this.steps(steps, inner, assigned);
    return blockOf(inner.statements);
  }

  private step(step: Step, block: Block, assigned: Set<StateSymbol>): void {
    const { emitter, module } = this;
    switch (step.kind) {
      case 'read': {
        const call = this.access('read', step.parameter, step.indices, undefined, block, step.access);
        const name = block.declare(step.temporary.hint);
        block.bind(step.temporary, name);
        if (assigned.has(step.parameter)) this.readsOfWritten.set(step.temporary, step.parameter);
        block.add([`const ${name} = `, mark(step.access, call), ';']);
        block.add(`if (${name} === undefined) ${this.blockedByResource(step.access)}`);
        return;
      }
      case 'write': {
        const call = this.withSnapshots(step, step.value, block, () =>
          this.access('write', step.parameter, step.indices, step.value, block, step.span),
        );
        block.add(unless(call, this.blockedByResource(step.span)));
        expireLateReads(step.indices.length > 0, block);
        assigned.add(step.parameter);
        return;
      }
      case 'evaluate': {
        const value = this.withSnapshots(step, step.value, block, () =>
          lastingValue(step.value, emitter, block),
        );
        const name = block.declare(step.temporary.hint);
        block.bind(step.temporary, name, module.types.of(step.value));
        block.add([`const ${name} = `, value, ';']);
        return;
      }
      case 'set': {
        const local = this.locals.get(step.target);
        if (local === undefined) throw new Error(`emitting: ${step.target.name} is not in scope`);
        const assign = (value: Doc, place: Block): void => {
          place.add([`${local} = `, checkedValue(step.target, value, step.span, place, module), ';']);
        };
        this.withSnapshots(step, step.value, block, () => {
          if (module.lazyValues.mayReadLate(step.value))
            assign(lastingValue(step.value, emitter, block), block);
          else emitter.emitTo(step.value, block, (leaf, place) => assign(emitter.value(leaf, place), place));
        });
        assigned.add(step.target);
        return;
      }
      case 'if':
        this.if(step, block, assigned);
        return;
      case 'either':
        this.either(step, block, assigned);
        return;
      case 'await': {
        const condition = atLeast(emitter.condition(step.condition, block), level.unary);
        block.add(unless(condition, this.blockedByGuard('await', step.condition, block, assigned)));
        return;
      }
      case 'assert':
        this.assert(step, block);
        return;
      case 'print':
        block.add([`${block.use('iface')}.print(`, emitter.value(step.value, block), ');']);
        return;
      case 'jump':
        this.jump(step.target, step.span, assigned, block);
        return;
      case 'call':
        emitCall(step, this, assigned, block);
        return;
      case 'return':
        this.store(assigned, block);
        block.add(`return ${block.use('iface')}.return();`);
        return;
      case 'setMapped':
      case 'yield': {
        if (this.context.mapping === undefined)
          throw new Error(`emitting: a step ${step.kind} in the wrong place`);
        const { variable, result } = this.mapped;
        const local = step.kind === 'setMapped' ? variable : result;
        block.add([
          `${local} = `,
          this.withSnapshots(step, step.value, block, () => emitter.value(step.value, block)),
          ';',
        ]);
        return;
      }
      case 'bind':
      case 'choose':
        throw new Error(`emitting: a step ${step.kind} in the wrong place`);
    }
  }

  /** Emits a read or write through `iface`. The method depends on the number of indices. */
  private access(
    verb: 'read' | 'write',
    parameter: ArchetypeParameterSymbol,
    indices: readonly Core[],
    value: Core | undefined,
    block: Block,
    span: Span,
  ): Doc {
    const keys = indices.map((index) => this.emitter.value(index, block));
    let suffix = '';
    let at: readonly Doc[] = [];
    if (keys.length === 1) {
      suffix = 'At';
      at = keys;
    } else if (keys.length > 1) {
      suffix = 'Path';
      at = [list('[', keys, ']')];
    }
    const written = value === undefined ? [] : [lastingValue(value, this.emitter, block)];
    if (this.module.checked.has(parameter))
      return checkedCall(
        verb,
        parameter,
        [this.field(parameter), list('[', keys, ']'), ...written],
        span,
        block,
        this.module,
      );
    // A model needs the site to warn about a missing index. A resource handles bad indices itself.
    const passesSite = verb === 'write' && keys.length > 0 && this.context.slots !== undefined;
    const site = passesSite ? [this.module.site(span)] : [];
    return callOf(`${block.use('iface')}.${verb}${suffix}`, [
      this.field(parameter),
      ...at,
      ...written,
      ...site,
    ]);
  }

  /** Wraps the value that selects a branch in a report to the checker, if the context asks for that. */
  private branching(step: Step, selector: Doc, block: Block): Doc {
    if (this.context.notesBranches !== true) return selector;
    const method = step.kind === 'if' ? 'noteCondition' : 'noteBranch';
    return callOf(`${block.use('iface')}.${method}`, [
      String(branchesOf(this.section).first.get(step)),
      selector,
    ]);
  }

  private conditionOf(step: IfStep, block: Block): Emitted {
    const condition = this.emitter.condition(step.condition, block);
    return { ...condition, doc: this.branching(step, condition.doc, block) };
  }

  private if(step: IfStep, block: Block, assigned: Set<StateSymbol>): void {
    const condition = this.conditionOf(step, block);
    const inThen = new Set(assigned);
    const then = this.nested(step.then, block, inThen);
    // A `while` has this form. Its body returns, so the way out of the loop needs no `else`.
    if (step.then.length > 0 && endsPath(step.then) && onlyFallsThrough(step.else)) {
      block.add(['if (', condition.doc, ') ', then]);
      this.steps(step.else, block, assigned);
      return;
    }
    const inElse = new Set(assigned);
    if (step.then.length === 0)
      block.add(['if (!', atLeast(condition, level.unary), ') ', this.nested(step.else, block, inElse)]);
    else block.add(['if (', condition.doc, ') ', then, this.otherwise(step.else, block, inElse)]);
    // A branch that ends its path has stored its own variables.
    if (!endsPath(step.then)) merge(assigned, inThen);
    if (!endsPath(step.else)) merge(assigned, inElse);
  }

  /** Emits the else branch. A lone `if` whose condition needs no statements becomes `else if`. */
  private otherwise(steps: readonly Step[], block: Block, assigned: Set<StateSymbol>): Doc {
    if (steps.length === 0) return '';
    const [only] = steps;
    if (steps.length === 1 && only?.kind === 'if' && only.then.length > 0) {
      const inner = new Block(block);
      const condition = this.conditionOf(only, inner);
      if (inner.statements.length === 0) {
        const inThen = new Set(assigned);
        const inElse = new Set(assigned);
        const body = new Block(block);
        body.add(this.comment(only.span));
        this.steps(only.then, body, inThen);
        const rest = this.otherwise(only.else, block, inElse);
        if (!endsPath(only.then)) merge(assigned, inThen);
        if (!endsPath(only.else)) merge(assigned, inElse);
        return [' else if (', condition.doc, ') ', blockOf(body.statements), rest];
      }
    }
    return [' else ', this.nested(steps, block, assigned)];
  }

  private either(step: Extract<Step, { kind: 'either' }>, block: Block, assigned: Set<StateSymbol>): void {
    const after: Set<StateSymbol>[] = [];
    const { isFair, openings, span } = step;
    const last = step.branches.length - 1;
    const cases = step.branches.map((branch, position): Doc => {
      const inside = new Set(assigned);
      const inner = new Block(block);
      this.steps(branch, inner, inside);
      if (!endsPath(branch)) after.push(inside);
      if (position < last && !endsPath(branch)) inner.add('break;');
      return [position < last ? `case ${position}: ` : 'default: ', blockOf(inner.statements)];
    });
    const choice = `${block.use('iface')}.choose(${step.choice}, ${step.branches.length}${isFair ? ', true' : ''})`;
    const isOfMacro = this.context.mapping !== undefined;
    const note = this.context.noteChoice?.({
      kind: 'either',
      name: undefined,
      span,
      isOfMacro,
      isFair,
      openings,
    });
    const noted = note === undefined ? choice : `${block.use('iface')}.noteChoice(${note}, ${choice})`;
    block.add(['switch (', this.branching(step, noted, block), ') ', blockOf(cases)]);
    merge(assigned, ...after);
  }

  /** Emits `with (x \in S)`, which blocks if the set is empty. */
  private choose(step: Extract<Step, { kind: 'choose' }>, inner: Block, assigned: Set<StateSymbol>): void {
    const { module } = this;
    const site = module.site(step.set.span);
    const set = inner.declare(`${step.symbol.name}_set`);
    const elements = this.withSnapshots(step, step.set, inner, () => this.kept(step.set, inner));
    inner.add([`const ${set} = `, elements, ';']);
    const count = inner.declare(`${step.symbol.name}_count`);
    inner.add([`const ${count} = `, callOf(module.use('elementCount'), [set, site]), ';']);
    inner.add([`if (${count} === 0) `, this.blockedByGuard('with', step.set, inner, assigned)]);
    if (step.guard !== undefined)
      inner.add(narrowChoiceStatement(step, step.guard, set, this.emitter, inner));
    const name = inner.declare(step.symbol.name);
    const binding = inner.bind(step.symbol, name);
    const body = inner.capture(() => {
      this.steps(step.body, inner, assigned, step.span);
    }).statements;
    const choice = `${inner.use('iface')}.choose(${step.choice}, ${count})`;
    const isOfMacro = this.context.mapping !== undefined;
    const note = this.context.noteChoice?.({
      kind: 'with',
      name: step.symbol.name,
      span: step.span,
      isOfMacro,
    });
    const element = callOf(module.use('elementAt'), [set, choice, site]);
    if (note !== undefined)
      inner.add([
        `const ${name} = `,
        callOf(`${inner.use('iface')}.noteChoice`, [String(note), element]),
        ';',
      ]);
    else if (binding.uses === 0) inner.add(`${choice};`);
    else inner.add([`const ${name} = `, element, ';']);
    inner.statements.push(...body);
  }

  /**
   * Emits a value that later attempts may reuse (kept-values.ts). In a program, a section that prints or draws at
   * random keeps nothing, because its attempts may differ.
   */
  private kept(core: Core, block: Block): Doc {
    const { emitter, module } = this;
    this.keepsValues ??=
      module.state !== undefined || !expressionsIn(this.section.body).some((each) => module.hasEffects(each));
    return this.keepsValues ? keptValue(core, emitter, block) : lastingValue(core, emitter, block);
  }

  /** Emits `with (x = e)`. Like a LET it is lazy, unless it cannot fail or the body always evaluates it first. */
  private bind(step: Extract<Step, { kind: 'bind' }>, inner: Block, assigned: Set<StateSymbol>): void {
    const { emitter, module } = this;
    const { symbol, value, body } = step;
    const known = value.kind === 'temporary' ? inner.lookup(value.temporary) : undefined;
    if (known !== undefined) {
      inner.alias(symbol, known);
      this.steps(body, inner, assigned, step.span);
      return;
    }
    const isEager = emitter.isSafe(value, inner) || certainlyEvaluates(body, symbol, module.strictness);
    const chooses = stepsWithin(body).some(({ kind }) => kind === 'choose');
    const name = inner.declare(symbol.name);
    const eagerValue = (): Doc => (chooses ? this.kept(value, inner) : lastingValue(value, emitter, inner));
    const before = inner.capture(() =>
      isEager ? this.withSnapshots(step, value, inner, eagerValue) : this.thunk(step, inner),
    );
    const binding = inner.bind(symbol, name, module.types.of(value), !isEager);
    const inside = inner.capture(() => {
      this.steps(body, inner, assigned, step.span);
    }).statements;
    if (binding.uses > 0)
      inner.statements.push(...before.statements, [`const ${name} = `, before.result, ';']);
    inner.statements.push(...inside);
  }

  /** The function that computes the value of a lazy `with`. Whenever it runs, it gives the value at the start of the `with`. */
  private thunk(step: Extract<Step, { kind: 'bind' }>, block: Block): Doc {
    const { symbol, value, body } = step;
    const { emitter, module } = this;
    const outlivesBody = isKeptByLazyValue(symbol, body, module.lazyValues);
    // A copy can keep the old value of a local, but not that of a resource. Even a read may change that, as at a mailbox.
    const mustNotWait = hasNestedRead(value) && (outlivesBody || hasAccess(body));
    const emit = (): Doc => {
      const inner = new Block(block);
      const lasting = module.lazyValues.mayReadLate(value) ? lastingValue(value, emitter, inner) : undefined;
      const compute =
        lasting === undefined
          ? emitter.closure([], value, block)
          : ['() => ', blockOf([...inner.statements, ['return ', lasting, ';']])];
      return callOf(module.use(mustNotWait ? 'evaluatedEarly' : 'lazy'), [compute]);
    };
    const inBody = assignedIn(body);
    const changing = coreNodes([value])
      .flatMap((node) => (node.kind === 'name' ? [node.symbol] : []))
      .filter((name) => (outlivesBody ? this.isAssignedFrom(name, step) : inBody.has(name)));
    return this.withSnapshots(step, value, block, emit, changing);
  }

  /**
   * Emits an expression that may be evaluated late, first copying the locals that could change by then. This applies to
   * lazy functions and sets in it, and to all of it if it reads a variable in `changing`.
   *
   * In `with (y = Head(q)) { q := <<>>; if (c) { print y; } }`, y is a closure. Without a copy of `q`, it would see the
   * empty sequence.
   */
  private withSnapshots<T>(
    step: Step,
    core: Core,
    block: Block,
    emit: () => T,
    changing: readonly object[] = [],
  ): T {
    const kept = [...this.module.lazyValues.namesKeptBy(core)];
    const needed = new Set([...kept.filter((name) => this.isAssignedFrom(name, step)), ...changing]);
    const copied = needed.size === 0 ? [] : [...this.locals].filter(([symbol]) => needed.has(symbol));
    for (const [symbol, local] of copied) {
      const copy = block.declare(local);
      block.add(`const ${copy} = ${local};`);
      block.bind(symbol, copy);
    }
    const copiesMapped = this.mappedChanges && anyCore(core, isMappedVariable);
    if (copiesMapped) {
      const copy = block.declare('variable');
      block.add(`const ${copy} = ${this.mapped.variable};`);
      block.bind(specialNames.variable, copy);
    }
    const result = emit();
    for (const [symbol, local] of copied) block.bind(symbol, local);
    if (copiesMapped) block.bind(specialNames.variable, this.mapped.variable);
    return result;
  }

  private assert(step: Extract<Step, { kind: 'assert' }>, block: Block): void {
    const { module, emitter } = this;
    const condition = atLeast(emitter.condition(step.condition, block), level.unary);
    const values = readValues(step.condition, block);
    const failure = callOf(module.use('failAssertion'), [
      quote(`assertion failed: ${shortText(step.condition.span)}`),
      list('[', values, ']'),
      module.site(step.condition.span),
    ]);
    block.add(unless(condition, [failure, ';']));
  }

  // --- ends of paths ---

  labelOf(target: JumpTarget, span: Span): Doc {
    const { module } = this;
    switch (target.kind) {
      case 'section':
        return module.label(this.context.body.name, target.label);
      case 'done':
        return module.use('DONE');
      case 'fellOff':
        return callOf(module.use('fail'), [
          quote('no-return'),
          quote(`procedure ${this.context.body.name} ended without a return`),
          '[]',
          module.site(span),
        ]);
    }
  }

  private jump(target: JumpTarget, span: Span, assigned: Set<StateSymbol>, block: Block): void {
    this.store(assigned, block);
    block.add(['return ', this.labelOf(target, span), ';']);
  }
}

function merge(into: Set<StateSymbol>, ...others: readonly ReadonlySet<StateSymbol>[]): void {
  for (const other of others) for (const symbol of other) into.add(symbol);
}

/** `if (!condition) statement` */
function unless(condition: Doc, statement: Doc): Doc {
  return group(['if (!', condition, ')', indent([line, statement])]);
}
