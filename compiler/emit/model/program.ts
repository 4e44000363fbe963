/**
 * Emits the JavaScript that the checker runs. This is the counterpart of program/module.ts. Nobody reads this code, so
 * it has no types and no source map, and it contains only the definitions that the model reaches.
 *
 * The checker lists the formulas and actions that it wants to evaluate, and gets one function for each. A request may
 * also ask for the algorithm (algorithm.ts).
 *
 * The checker runs most formulas as packed code, and then rarely needs their generated code. So a request may *defer*
 * them. A deferred entry is `undefined` in the source. At its first call the checker asks for a *supplement*, a further
 * source that defines the entry and any definitions that are still missing.
 */
import type { Diagnostic, PhaseResult } from '../../diagnostics/index.ts';
import type { ConstantSymbol } from '../../resolve/index.ts';
import type { Span } from '../../source/index.ts';
import type { Core, CoreArgument, LoweredOperator } from '../../lower/index.ts';
import { coreChildren, definitionChildren } from '../../lower/index.ts';
import { collectDefinitions } from '../definitions.ts';
import { ExpressionEmitter } from '../expressions/expressions.ts';
import type { Doc } from '../../layout/index.ts';
import { hardLine, join, renderText } from '../../layout/index.ts';
import type { ModelLayout } from './layout.ts';
import type { ImpureUse } from '../impurity.ts';
import { impureUses } from '../impurity.ts';
import { foreignWrites, initialReadsOfModuleVariables, modelObstacles } from './unsupported.ts';
import { reachableOperators } from '../reachable-operators.ts';
import { arityOf } from '../expressions/calls.ts';
import { standardOperator } from '../expressions/standard-operators.ts';
import type { ModelAnalysis } from './analysis.ts';
import { Determination } from './determination.ts';
import { StateEmitter, keyOfInstance } from './state.ts';
import { ModuleContext } from '../program/module-context.ts';
import { OperatorEmitter } from '../expressions/operators.ts';
import type { NotedChoice, NotedWait } from '../program/section-context.ts';
import type { ChoiceRecording, Transition } from './transitions.ts';
import type { SectionNotes } from './algorithm.ts';
import { AlgorithmEmitter } from './algorithm.ts';
import { expressionFunction, arrayOf, quotedObjectOf, preamble } from './fragments.ts';
import { parametersWithMacros } from '../system/processes.ts';
import type { SpecTypes } from '../types/derive.ts';
import { typesFunction } from '../types/checked-accesses.ts';
import { checkedParameters, emitTypeSets, typeRoots } from './type-checks.ts';
import { beginningRoots, bodyRoots, initialRoots, stepRoots, transitionRoots } from './roots.ts';

export interface ModelProgramRequest {
  readonly layout: ModelLayout;
  readonly constants: readonly ConstantSymbol[];
  /** All definitions of the spec. Unused ones are not emitted. */
  readonly operators: readonly LoweredOperator[];
  /** The expressions to evaluate on states and steps. */
  readonly expressions: readonly ModelExpression[];
  /** Actions and initial predicates whose states are to be enumerated. */
  readonly transitions?: readonly Transition[];
  /** True to emit the algorithm as well as the expressions. */
  readonly withBodies: boolean;
  /** The annotations that the algorithm tests. Undefined if there are none. */
  readonly types?: SpecTypes | undefined;
  /** True if sections report their choices to `iface.noteChoice` and their waits to `iface.noteWait`. */
  readonly notesChoices?: boolean;
  /** True if sections also report blocked reads and writes to `iface.noteRefusal`. */
  readonly notesRefusals?: boolean;
  /** Selects the expressions and transitions that are emitted only on demand. See `ModelProgram.supplement`. */
  readonly defers?: (core: Core) => boolean;
}

/** An expression whose free names take their values from `iface.bound`, in this order. */
export interface ModelExpression {
  readonly core: Core;
  /** Symbols, or other keys that generated code can bind. */
  readonly bound: readonly object[];
  /** True if it is evaluated once, before or after the search. */
  readonly isOnce?: boolean;
}

/** The uses of printing, randomness and registers, grouped by where they are evaluated. A use may be in several lists. */
export interface ModelImpurities {
  readonly initialValues: readonly ImpureUse[];
  readonly steps: readonly ImpureUse[];
  /** Uses in expressions that are evaluated repeatedly. */
  readonly formulas: readonly ImpureUse[];
  /** All other uses. */
  readonly once: readonly ImpureUse[];
}

type EntryList = 'expressions' | 'transitions';

/** The JavaScript of a model. */
export interface ModelProgram {
  /**
   * The body of a JavaScript function whose parameter `runtime` is the namespace of `mpcal-ts/runtime/generated`. It returns an
   * object with `memoSize` and with functions of the machine (`iface`): `expressions`, `constantDefinitions` and
   * `transitions` (see `TransitionEmitter`).
   *
   * `withBodies` adds `ids`, `initShared`, `initProcedures`, `initArguments` and `initOwn` (by declaration),
   * `initCalled` (by procedure), `mappings` (the read and write body of each mapping macro) and `sections` (in the order of `modelSections`). A
   * section returns the number of the next label, BLOCKED, DONE, or the result of the machine's `call` or `return`.
   */
  readonly source: string;
  /**
   * Emits an entry that `source` has left undefined, with the definitions that no earlier source has. The result lists
   * all supplements up to that one. Each returns its entry. They run in order after `source`, and all take the same
   * object as a second parameter `$shared`. At first it has only `$countCall`, which runs before each recursive call.
   */
  supplement(list: EntryList, index: number): readonly string[];
  readonly constants: readonly ConstantSymbol[];
  /** The choices that sections report, by number. */
  readonly choices: readonly NotedChoice[];
  /** The waits that sections report, by number. */
  readonly waits: readonly NotedWait[];
  /** The guards that actions report when they are FALSE, by number. */
  readonly guards: readonly Span[];
  /** The blocked reads and writes that sections report, by number. */
  readonly refusals: readonly Span[];
  readonly impurities: ModelImpurities;
  readonly analysis: ModelAnalysis;
}

/**
 * Emits a model, or only expressions about its states. The value is undefined, and there are diagnostics, if something
 * cannot be evaluated.
 */
export function emitModelProgram(request: ModelProgramRequest): PhaseResult<ModelProgram | undefined> {
  const roots = [
    ...request.expressions.map(({ core }) => core),
    ...transitionRoots(request.transitions),
    ...algorithmRoots(request),
  ];
  const operators = reachableOperators(roots, request.operators);
  const diagnostics: readonly Diagnostic[] = [
    ...modelObstacles(roots, operators),
    ...(request.types?.diagnostics ?? []),
    ...(request.withBodies ? foreignWrites(request.layout) : []),
    ...(request.withBodies ? initialReadsOfModuleVariables(beginningRoots(request.layout), operators) : []),
  ];
  if (diagnostics.length > 0) return { value: undefined, diagnostics };
  return { value: new ProgramEmitter(request, roots, operators).emit(), diagnostics: [] };
}

function algorithmRoots({ withBodies, layout, types }: ModelProgramRequest): readonly CoreArgument[] {
  return [...(withBodies ? bodyRoots(layout) : []), ...(types === undefined ? [] : typeRoots(types))];
}

/**
 * The deepest code that may be deferred. Deeper code may overflow the stack when it is emitted or loaded, and that must
 * be reported before a search starts.
 */
const deepestDeferred = 400;

/** Estimates how deeply the code nests. A conjunct of an action encloses all later ones, and an arm or a bound does too. */
function nestingOf(core: CoreArgument): number {
  const children = coreChildren(core);
  const isConjunction = core.kind === 'primitive' && core.operator === '/\\';
  let inner = 0;
  for (const child of children)
    inner = isConjunction ? inner + nestingOf(child) : Math.max(inner, nestingOf(child));
  return inner + children.length;
}

class ProgramEmitter {
  private readonly request: ModelProgramRequest;
  private readonly operators: readonly LoweredOperator[];
  private readonly module: ModuleContext;
  private readonly emitter: ExpressionEmitter;
  private readonly operatorEmitter: OperatorEmitter;
  private readonly state: StateEmitter;
  private readonly choices: NotedChoice[] = [];
  private readonly waits: NotedWait[] = [];
  private readonly guards: Span[] = [];
  private readonly refusals: Span[] = [];
  /** The definitions that some source already has. */
  private readonly emitted = new Set<LoweredOperator>();
  /** The number of lazy variants that some source already has. They are the first ones of `module.lazyOperators`. */
  private lazyCount = 0;
  /** The sources of the supplements by list and index, in the order of their emission. */
  private readonly supplements = new Map<string, string>();

  constructor(
    request: ModelProgramRequest,
    roots: readonly CoreArgument[],
    operators: readonly LoweredOperator[],
  ) {
    this.request = request;
    this.operators = operators;
    const definitions = collectDefinitions(
      operators.map(({ definition }) => definition),
      roots,
    );
    this.module = new ModuleContext(definitions, roots, request.constants, false);
    for (const { symbol } of operators) this.module.declareOperator(symbol);
    for (const constant of request.constants) this.module.declareConstant(constant);
    this.emitter = new ExpressionEmitter(this.module);
    this.operatorEmitter = new OperatorEmitter(this.emitter);
    this.state = new StateEmitter(request.layout, this.emitter);
    this.module.state = this.state;
    if (request.defers !== undefined) this.module.recursionCounter = '$shared.$countCall()';
    if (request.types !== undefined) this.module.checked = checkedParameters(request.types, request.layout);
    const { declarations, procedures } = request.layout;
    this.module.withMacros = parametersWithMacros(
      declarations.flatMap(({ instance }) => instance ?? []),
      [...declarations.map(({ body }) => body), ...procedures],
    );
  }

  emit(): ModelProgram {
    const { module } = this;
    const { defers, transitions: actions = [] } = this.request;
    const roots = [...algorithmRoots(this.request)];
    const entry = (list: EntryList, index: number, core: Core): Doc =>
      defers?.(core) === true && nestingOf(core) <= deepestDeferred
        ? 'undefined'
        : this.entry(list, index, roots);
    const expressions = this.request.expressions.map(({ core }, index) => entry('expressions', index, core));
    const transitions = actions.map(({ core }, index) => entry('transitions', index, core));
    const algorithm = this.request.withBodies
      ? new AlgorithmEmitter(this.request.layout, this.emitter, this.state, this.notes())
      : undefined;
    const algorithmProperties = algorithm?.emit() ?? [];
    const { types, layout } = this.request;
    const typeSets = types === undefined ? [] : [emitTypeSets(types, layout, this.emitter)];
    // The source fixes the size of `iface.memo`, so the constant definitions cannot wait for a supplement.
    const constants = this.operators.filter(
      ({ params, dependsOn }) => params.length === 0 && dependsOn === undefined,
    );
    roots.push(...constants.flatMap(({ definition }) => definitionChildren(definition)));
    const needed = new Set([...constants, ...reachableOperators(roots, this.operators)]);
    const operators = this.operators.filter((operator) => needed.has(operator));
    const definitions = this.definitions(operators);
    const analysis = this.analysis();
    const result: Doc = [
      'return ',
      quotedObjectOf([
        ['memoSize', String(this.operatorEmitter.memoSize)],
        ['expressions', arrayOf(expressions)],
        [
          'constantDefinitions',
          arrayOf(analysis.constantDefinitions.map((symbol) => module.operator(symbol).name)),
        ],
        ['transitions', arrayOf(transitions)],
        ...algorithmProperties,
        ['typeSets', types === undefined ? 'undefined' : typesFunction],
      ]),
      ';',
    ];
    return {
      source: this.sourceOf(operators, [...(algorithm?.labels() ?? []), ...definitions, ...typeSets], result),
      supplement: (list, index) => this.supplement(list, index),
      constants: module.constants,
      choices: this.choices,
      waits: this.waits,
      guards: this.guards,
      refusals: this.refusals,
      impurities: this.impurities(),
      analysis,
    };
  }

  /** Emits one expression or transition, and adds the expressions that it evaluates to `roots`. */
  private entry(list: EntryList, index: number, roots: CoreArgument[]): Doc {
    if (list === 'expressions') {
      const { core, bound } = this.request.expressions[index] as ModelExpression;
      roots.push(core);
      return expressionFunction(this.emitter, core, bound);
    }
    const transition = this.request.transitions?.[index] as Transition;
    roots.push(...transitionRoots([transition]));
    return this.state.transition(
      transition,
      this.request.notesChoices === true ? this.recording() : undefined,
    );
  }

  private definitions(operators: readonly LoweredOperator[]): readonly Doc[] {
    return [
      ...this.accessors(),
      ...operators.map((operator) => this.operatorEmitter.emit(operator, false)),
      ...this.operatorEmitter.emitLazyVariants(this.lazyCount),
    ];
  }

  private supplement(list: EntryList, index: number): readonly string[] {
    const key = `${list} ${index}`;
    if (!this.supplements.has(key)) {
      // Each source declares the sites and values that it uses.
      this.module.sites.clear();
      this.module.hoisted.clear();
      const roots: CoreArgument[] = [];
      const entry = this.entry(list, index, roots);
      const operators = reachableOperators(roots, this.operators).filter((each) => !this.emitted.has(each));
      const imports = `const { ${this.functionNames(this.emitted, this.lazyCount)} } = $shared;`;
      const definitions = [imports, ...this.definitions(operators)];
      this.supplements.set(key, this.sourceOf(operators, definitions, ['return ', entry, ';']));
    }
    return [...this.supplements.values()].slice(0, [...this.supplements.keys()].indexOf(key) + 1);
  }

  /** Completes a source that defines `operators`. They count as emitted only if that succeeds. */
  private sourceOf(operators: readonly LoweredOperator[], definitions: readonly Doc[], result: Doc): string {
    const { size } = this.module.lazyOperators;
    const exports =
      this.request.defers === undefined
        ? []
        : [`Object.assign($shared, { ${this.functionNames(operators, size)} });`];
    const source = renderText(join([...preamble(this.module), ...definitions, ...exports, result], hardLine));
    for (const operator of operators) this.emitted.add(operator);
    this.lazyCount = size;
    return source;
  }

  /** The names of the functions that the sources pass to each other through `$shared`. */
  private functionNames(operators: Iterable<LoweredOperator>, lazyCount: number): string {
    const { module } = this;
    return [
      ...Array.from(operators, ({ symbol }) => module.operator(symbol).name),
      ...[...module.lazyOperators].slice(0, lazyCount).map((symbol) => module.operator(symbol).lazyName),
    ].join(', ');
  }

  private analysis(): ModelAnalysis {
    const { definitions, strictness, constants } = this.module;
    return {
      definitions,
      strictness,
      constants,
      determination: new Determination(definitions, this.state.variables),
      determinationInEnabled: new Determination(definitions, {
        ...this.state.variables,
        ofInstance: keyOfInstance,
      }),
      constantDefinitions: this.operatorEmitter.memoised,
      standardOperator: (symbol) => (symbol.kind === 'standard' ? standardOperator(symbol) : undefined),
      arityOf,
    };
  }

  private impurities(): ModelImpurities {
    const { layout, expressions, transitions = [], withBodies } = this.request;
    const of = (roots: readonly CoreArgument[]): readonly ImpureUse[] => impureUses(roots, this.operators);
    const coresOf = (isOnce: boolean): readonly Core[] =>
      expressions.filter((expression) => (expression.isOnce ?? false) === isOnce).map(({ core }) => core);
    const actionsOf = (isInitial: boolean): readonly Core[] =>
      transitionRoots(transitions.filter((transition) => (transition.isInitial ?? false) === isInitial));
    return {
      initialValues: of([...(withBodies ? initialRoots(layout) : []), ...actionsOf(true)]),
      steps: of([...(withBodies ? stepRoots(layout) : []), ...actionsOf(false)]),
      formulas: of(coresOf(false)),
      once: of(coresOf(true)),
    };
  }

  /** Declares a function for each constant. */
  private accessors(): readonly Doc[] {
    const { module } = this;
    const accessor = (constant: ConstantSymbol, params: string, value: string): Doc =>
      `function ${module.constantAccessor(constant)}(iface${params}) { return ${value}; }`;
    return [
      ...module.constants.map((constant, index) => accessor(constant, '', `iface.constants[${index}]`)),
      ...module.constantOperators.map((constant, index) =>
        accessor(constant, ', ...args', `iface.constantOperators[${index}](...args)`),
      ),
    ];
  }

  private recording(): ChoiceRecording {
    const names = new Map(
      this.request.operators.map(({ symbol, definition }) => [definition.body.span, symbol.name]),
    );
    return {
      number: (choice) => this.choices.push(choice) - 1,
      guard: (span) => this.guards.push(span) - 1,
      definitionAt: (span) => names.get(span),
    };
  }

  private notes(): SectionNotes {
    const { notesChoices, notesRefusals } = this.request;
    if (notesChoices !== true) return {};
    return {
      ...(notesRefusals === true ? { noteRefusal: (access: Span) => this.refusals.push(access) - 1 } : {}),
      noteChoice: (choice) => this.choices.push(choice) - 1,
      noteWait: (wait) => this.waits.push(wait) - 1,
    };
  }
}
