import type { ModelExpression, ModelSection, Transition } from '../../../compiler/internals.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { TlaEvaluationError } from '../../../runtime/tla/index.ts';
import type { Machine, ProcessPlace } from '../machine/machine.ts';
import type { TransitionInstance } from '../machine/transition-instances.ts';
import type { ModelStep } from '../model.ts';
import { NOBODY } from '../model.ts';
import type { FormulaCode, PackedCode, RowLayout, StepCode } from '../rows/index.ts';
import { Speculation } from '../rows/index.ts';
import type { ModelParts } from '../model-parts.ts';
import type { SlowReason } from '../profiler.ts';
import { Phase, during } from '../profiler.ts';
import { pack } from '../words/packing.ts';
import { ActionCompiler, isComplete } from './actions.ts';
import { giveStep, hasStep } from './algorithm-steps.ts';
import { Code, TooLarge } from './code.ts';
import { constantDefinitionsOf, constantValueOf } from './constant-definitions.ts';
import { compileExpression } from './expressions.ts';
import { InitialCompiler } from './initial-states.ts';
import { load } from './load.ts';
import { MOST_CHOSEN, bind, forEach, iterable } from './loops.ts';
import { bail, word, wordOf } from './operands.ts';
import type { Determined, Scope } from './scope.ts';
import { noNames, undetermined, withName } from './scope.ts';
import { hasSimpleValues, isPlain } from './procedures.ts';
import { compileInitialValues, compileSection } from './sections.ts';
import { storageOf } from './storage.ts';
import type { Algorithm, Subject } from './subject.ts';
import { read, write } from './variables.ts';

/** Compiles each step and formula when it is first used. The instances of an action share one function. */
export class PackedCompiler implements PackedCode {
  private readonly parts: ModelParts;
  private readonly subject: Subject;
  private readonly steps: readonly ModelStep[];
  private readonly instances: readonly TransitionInstance[] | undefined;
  /** Undefined for a function that is too large. */
  private readonly functions = new Map<string, unknown>();

  constructor(
    parts: ModelParts,
    machine: Machine,
    rows: RowLayout,
    steps: readonly ModelStep[],
    instances: readonly TransitionInstance[] | undefined,
    algorithm: Algorithm | undefined,
  ) {
    const { layout, analysis } = parts;
    this.parts = parts;
    this.steps = steps;
    this.instances = instances;
    this.subject = {
      layout,
      annotations: parts.spec.bound.spec.annotations,
      rows,
      analysis,
      runtime: parts.spec.runtime,
      storages: layout.variables.map((variable) => storageOf(variable, machine.ownersOf(variable), rows)),
      constants: new Map(
        analysis.constants.map((symbol, index) => [symbol, parts.spec.constants[index] as Value]),
      ),
      constantDefinitions: constantDefinitionsOf(parts, machine),
      constantValue: (core) => constantValueOf(core, parts),
      algorithm: parts.impurities.steps.every(({ operator }) => operator.startsWith('Print'))
        ? algorithm
        : undefined,
      procSet: parts.population.procSet,
      caches: new Map(),
      functions: new Map(),
      constantWords: new Map(),
    };
  }

  /** With a `limit`, each choice takes only that many elements of its set. */
  initialStates(limit?: number): Speculation<StepCode> | undefined {
    const { layout, plan, population } = this.parts;
    const { initial } = plan.specification;
    const compiler = new InitialCompiler(limit);
    if (initial !== undefined) {
      const { core } = this.parts.transitions[initial.index] as Transition;
      return this.compile(`initial states ${limit}`, 'out', [], (scope) =>
        compiler.predicate(core, { ...scope, state: undetermined }, (next) =>
          give(NOBODY, { ...scope, state: next, next }),
        ),
      );
    }
    if (layout.declarations.some(({ instance }) => instance !== undefined)) return this.refuse('archetype');
    const isSimple = layout.procedures.every(
      (each) => isPlain(each, this.subject) && hasSimpleValues(each, this.subject),
    );
    if (!isSimple || layout.pc === undefined || layout.variables.some(({ isBeside }) => isBeside))
      return this.refuse('construct');
    return this.compile(`initial values ${limit}`, 'out', [], (scope) =>
      compileInitialValues(population.places, compiler, { ...scope, state: undetermined }),
    );
  }

  step(step: number): Speculation<StepCode> | undefined {
    const instance = this.instances?.[step];
    if (instance !== undefined) return this.transition(instance.index, instance.ranges.flat());
    const { layout, population, sections, plan } = this.parts;
    const action = plan.specification.actions[step - this.steps.length];
    if (action !== undefined) return this.transition(action.index, [], step);
    const { process, label } = this.steps[step] as ModelStep;
    const { declaration, base, self = false } = population.places[process] as ProcessPlace;
    const own = layout.declarations[declaration];
    const { body, section } = sections.findLast(
      (each) =>
        each.section.label === label && (each.body === own?.body || layout.procedures.includes(each.body)),
    ) as ModelSection;
    if (own?.instance !== undefined) return this.refuse('archetype');
    if (!isPlain(body, this.subject)) return this.refuse('annotation');
    const firstPart = layout.isSequential ? 0 : this.subject.rows.firstPart(base);
    return this.compile(
      `section ${declaration} ${label}`,
      'out',
      [self, firstPart],
      (scope, [identity = '', first = '']) =>
        compileSection(body, section, declaration, identity, first, scope),
    );
  }

  formula(index: number, values: readonly Value[]): Speculation<FormulaCode> | undefined {
    const { core, bound } = this.parts.expressions[index] as ModelExpression;
    return this.compile(`formula ${index}`, 'after', values.slice(0, bound.length), (outer, args) => {
      const scope = bound.reduce<Scope>(
        (inner, symbol, at) => withName(inner, symbol, word(args[at] as string)),
        { ...outer, next: 'after' },
      );
      scope.code.add(`return ${wordOf(core, scope)};`);
    });
  }

  /** `elements` fix the outermost ranges. The others become loops. `own` is the step of an action beside an algorithm. */
  private transition(
    index: number,
    elements: readonly Value[],
    own = NOBODY,
  ): Speculation<StepCode> | undefined {
    const { core, ranges } = this.parts.transitions[index] as Transition;
    return this.compile(`transition ${index} ${elements.length}`, 'out', elements, (outer, args) => {
      const within = (depth: number, scope: Scope): void => {
        const range = ranges[depth];
        const fixed = args[depth];
        if (range === undefined)
          new ActionCompiler('step').action(core, scope, (next) => give(own, { ...scope, next }));
        else if (fixed !== undefined) within(depth + 1, bind(range.pattern, word(fixed), scope));
        else
          forEach(iterable(scope.compile(range.set, scope), scope, MOST_CHOSEN), scope, (element) =>
            within(depth + 1, bind(range.pattern, element, scope)),
          );
      };
      within(0, outer);
    });
  }

  private refuse(reason: SlowReason): undefined {
    this.parts.profiler?.noteRefusal(reason);
    return undefined;
  }

  private compile<Run>(...request: Parameters<PackedCompiler['compiled']>): Speculation<Run> | undefined {
    const compile = (): Speculation<Run> | undefined => this.compiled(...request);
    return during(this.parts.profiler, Phase.startUp, compile) ?? this.refuse('code-size');
  }

  private compiled<Run>(
    key: string,
    second: 'out' | 'after',
    values: readonly Value[],
    body: (scope: Scope, args: readonly string[]) => void,
  ): Speculation<Run> | undefined {
    const { subject, functions } = this;
    const { heap, size } = subject.rows;
    try {
      const words = values.map((value) => heap.pin(pack(heap, value)));
      if (!functions.has(key)) {
        functions.set(key, undefined);
        const args = values.map((_, index) => `a${index}`);
        const code = new Code(
          [...args, ...Array.from({ length: size }, (_, part) => `row[${part}]`)],
          this.parts.profiler,
        );
        args.forEach((name, index) => code.add(`const ${name} = args[${index}];`));
        body(
          {
            subject,
            code,
            compile: compileExpression,
            names: noNames,
            state: 'row',
            next: undetermined,
            isEnabling: false,
            recursions: [],
          },
          args,
        );
        functions.set(key, load(code, `row, ${second}, args`, subject.rows));
      }
      const run = functions.get(key) as Run | undefined;
      return run && new Speculation(heap, run, words, this.parts.profiler);
    } catch (error) {
      // A RangeError means that the code is nested too deeply for the stack.
      if (error instanceof TooLarge || error instanceof RangeError || error instanceof TlaEvaluationError)
        return undefined;
      throw error;
    }
  }
}

function give(own: number, scope: Scope): void {
  if (!isComplete(scope)) return void bail(scope, 'error');
  const next = scope.next as Determined;
  for (const variable of scope.subject.layout.variables)
    if (variable.isBeside || !hasStep(next)) write(variable, read(variable, next, scope), scope);
  if (hasStep(next)) giveStep(next, own, scope);
  else scope.code.give();
}
