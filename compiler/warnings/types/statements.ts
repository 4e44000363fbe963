/**
 * Follows the annotated types through a spec, and warns of what cannot fit (MP919). TLA+ has no types, so `msg.tpye`
 * otherwise fails only in a step that evaluates it, which a small model may never take.
 *
 * This is a data-flow analysis. Types enter at the annotated parameters and constants. A local without an annotation
 * has the union of all that it is ever assigned. Whenever that union grows, the sections that read the local are
 * visited again, until nothing changes. A procedure is analysed separately for each statement that calls it.
 *
 * Each inferred type is a superset of the real values. So a gap in the analysis loses a warning, and never invents one.
 *
 * | file | job |
 * | --- | --- |
 * | statements.ts | the entry: visits the bodies until the types of their locals are stable |
 * | expressions.ts | infers the type of an expression, by the arguments of each call and the conditions around it |
 * | model-state.ts | the types of variables, as properties see them |
 * | implied-types.ts | the types that tasks and endpoints have without an annotation |
 * | type-pool.ts | builds each type once, and remembers where it comes from |
 * | mismatches.ts | decides whether two types can share a value |
 * | findings.ts | weighs the evidence, and words the warnings |
 */
// cspell:ignore tpye
import type { Diagnostic } from '../../diagnostics/index.ts';
import { anyCore, endsPath } from '../../lower/index.ts';
import type {
  CallStep,
  Core,
  CoreArgument,
  LoweredArchetype,
  LoweredSpec,
  LoweredVariable,
  Step,
  WriteStep,
} from '../../lower/index.ts';
import { isOfLibrary } from '../../resolve/index.ts';
import type { AnnotationRole, Symbol } from '../../resolve/index.ts';
import { startsIn } from '../../source/index.ts';
import type { Span } from '../../source/index.ts';
import { stepExpressions, stepsWithin } from '../../emit/definitions.ts';
import { specialNames } from '../../emit/expressions/block.ts';
import { mappedParameters } from '../../emit/system/processes.ts';
import type { MappedParameter } from '../../emit/system/processes.ts';
import { SpecTypes } from '../../emit/types/derive.ts';
import type { TypedAnnotation } from '../../emit/types/derive.ts';
import type { SpecType } from '../../emit/types/spec-type.ts';
import { any, onlyValueOf } from '../../emit/types/value-types.ts';
import { ExpressionFlow } from './expressions.ts';
import type { Scope, StatementContext } from './expressions.ts';
import { TypeFindings } from './findings.ts';
import { impliedTypesOf } from './implied-types.ts';
import type { ImpliedTypes } from './implied-types.ts';
import { modelVariables, nameOf, peersOf, soleInstances } from './model-state.ts';
import type { VariableType } from './model-state.ts';
import { TypePool, nothing, wildcard } from './type-pool.ts';

/** Warns of the fields, tags and written values that cannot fit the annotated types. */
export function typeWarnings(spec: LoweredSpec): readonly Diagnostic[] {
  const implied = impliedTypesOf(spec);
  if (spec.annotations.length === 0 && implied.size === 0) return [];
  const types = new SpecTypes(spec);
  return types.diagnostics.length > 0 ? [] : new StatementFlow(spec, types, implied).warnings();
}

/** A part of the spec, which is visited again when the type of a local that it reads has grown. */
interface Work {
  readonly activation: Activation;
  readonly visit: () => void;
}

/** The inferred type of a local. */
interface Cell {
  /** The union of all that the local is assigned. It only grows. */
  type: SpecType;
  /** The number of times that the type has grown. */
  growths: number;
  /** The work to repeat when it grows again. */
  readonly readers: Set<Work>;
}

/** A local or a parameter. A `ref` parameter of a procedure has the cell and the annotations of its target too. */
interface Binding {
  readonly cell: Cell;
  /** The variable or the archetype's parameter at the end of the references. */
  readonly target: object;
  readonly annotations: readonly TypedAnnotation[];
}

/** An archetype, or a procedure as one statement calls it. */
interface Activation {
  readonly body?: LoweredArchetype;
  readonly caller?: Activation | undefined;
  readonly bindings: Map<object, Binding>;
  readonly callees: Map<CallStep, Activation>;
}

/** A condition, and the span of the statement or expression that has it. */
interface Guard {
  readonly condition: Core;
  readonly span: Span;
}

/** Beyond these limits, a local or the arguments of a procedure are unknown. */
const mostGrowths = 64;
const mostWork = 5000;

class StatementFlow implements StatementContext {
  private readonly spec: LoweredSpec;
  private readonly types: SpecTypes;
  private readonly pool: TypePool;
  private readonly findings: TypeFindings;
  private readonly variables: ReadonlyMap<object, VariableType>;
  /** The parameters that have an annotation, or share a variable with one that has. */
  private readonly mapped: readonly MappedParameter[];
  private readonly implied: ReadonlyMap<object, ImpliedTypes>;
  private readonly allWork: Work[] = [];
  private readonly pending = new Set<Work>();
  /** The bodies that have been entered with unknown arguments. */
  private readonly entered = new Set<LoweredArchetype>();
  /** The types of the archetypes' locals, as properties see them. */
  private readonly locals = new Map<object, SpecType>();
  /** The cached results of `typeFromWriters`. */
  private readonly typesFromWriters = new Map<object, SpecType>();
  private expressions: ExpressionFlow;
  /** The work that is in progress. At first it is the visit of all that lies outside archetypes and procedures. */
  private work: Work = { activation: { bindings: new Map(), callees: new Map() }, visit: () => this.model() };
  /** The conditions that lead to the current step. */
  private readonly guards: Guard[] = [];
  /** The locals that the current work has assigned so far. */
  private assigned: object[] = [];
  private isSecondPass = false;

  constructor(spec: LoweredSpec, types: SpecTypes, implied: ReadonlyMap<object, ImpliedTypes>) {
    this.spec = spec;
    this.implied = implied;
    this.types = types;
    this.pool = new TypePool([
      ...types.annotations.map(({ type }) => type),
      ...[...implied.values()].flatMap(({ reads, writes }) =>
        writes === undefined ? [reads] : [reads, writes],
      ),
    ]);
    this.findings = new TypeFindings(spec, this.pool);
    const mapped = spec.algorithm === undefined ? [] : mappedParameters(spec.algorithm);
    const names = new Set(types.annotations.map(({ target }) => target.name));
    const typed = new Set(
      mapped.filter((one) => names.has(nameOf(one))).map(({ mapping }) => mapping.variable),
    );
    const parameters = new Set(
      mapped.filter(({ mapping }) => typed.has(mapping.variable)).map((one) => one.parameter),
    );
    this.mapped = mapped.filter(({ parameter }) => parameters.has(parameter));
    this.variables =
      spec.algorithm === undefined
        ? new Map()
        : modelVariables(spec.algorithm, this.mapped, types, this.pool);
    this.expressions = new ExpressionFlow(spec, types, this.pool, this.findings, this);
  }

  warnings(): readonly Diagnostic[] {
    const { archetypes = [], procedures = [] } = this.spec.algorithm ?? {};
    const model = this.work;
    for (const body of archetypes) if (this.meetsTypes(body)) this.enter(body);
    this.runToFixedPoint();
    for (const body of procedures)
      if (!this.allWork.some(({ activation }) => activation.body === body)) this.enter(body);
    this.runToFixedPoint();
    this.exposeLocals();
    this.add(model);
    this.runToFixedPoint();
    if (this.findings.take().length === 0) return [];
    // The early visits saw incomplete types, and may have left out other uses of an operator. So the findings are
    // collected again, with the final types.
    this.isSecondPass = true;
    this.expressions = new ExpressionFlow(this.spec, this.types, this.pool, this.findings, this);
    for (const body of archetypes) this.enter(body);
    for (const work of this.allWork) this.pending.add(work);
    this.runToFixedPoint();
    return this.findings.take();
  }

  typeOf(symbol: object): SpecType {
    const { pool, work } = this;
    const binding = work.activation.bindings.get(symbol);
    if (binding !== undefined) {
      const annotated = binding.annotations.find(({ roles }) => roles.includes('reads'));
      if (annotated === undefined) binding.cell.readers.add(work);
      return annotated?.type ?? binding.cell.type;
    }
    const { kind, name } = symbol as Symbol;
    if (name === 'defaultInitValue') return nothing;
    if (kind === 'constant') return this.types.of(name) ?? wildcard;
    if (kind === 'self') return this.types.of(`${work.activation.body?.name}.self`) ?? any;
    const variable = this.variables.get(symbol);
    if (variable === undefined) return this.locals.get(symbol) ?? any;
    const { type, initial, isPlain, isPerProcess } = variable;
    const own =
      isPlain === true && initial !== undefined
        ? pool.join([type, this.expressions.of(initial, undefined)])
        : type;
    return isPerProcess ? pool.function(any, own) : own;
  }

  read(parameter: object, indices: readonly Core[], scope: Scope): SpecType {
    this.index(parameter, indices, scope);
    // An annotation of a ref parameter describes one element, but that of a local describes the whole.
    const own = this.annotationsOf(parameter, 'reads')[0];
    if (own !== undefined) return this.elementOf(own, indices.length);
    const target = this.work.activation.bindings.get(parameter)?.target ?? parameter;
    const implied = this.implied.get(target);
    if (implied !== undefined) return implied.reads;
    const type = indices.reduce((outer) => this.pool.valuesOf(outer), this.typeOf(parameter));
    return type === any ? this.typeFromWriters(target) : type;
  }

  /**
   * True if an argument of a macro or a procedure may decide whether the current statement runs. It may then never run
   * with the types of this call.
   */
  isInDoubt(inner: readonly Guard[] = []): boolean {
    const { body, caller } = this.work.activation;
    const decides = ({ condition, span }: Guard): boolean =>
      anyCore(
        condition,
        (node) =>
          !startsIn(node.span, span) ||
          (node.kind === 'name' && 'owner' in node.symbol && node.symbol.owner === 'procedure'),
      );
    if (this.guards.some(decides) || inner.some(decides)) return true;
    if (caller === undefined || body === undefined) return false;
    // A condition under another label may lead here.
    return stepsWithin(body.sections.flatMap((section) => section.body)).some(
      (step) =>
        step.kind === 'if' &&
        [step.then, step.else].some((branch) => endsPath(branch)) &&
        anyCore(
          step.condition,
          (node) => node.kind === 'name' && body.params.some((one) => one === node.symbol),
        ),
    );
  }

  /**
   * The type of a read without an annotation of its own. It is likely to give what the writers of the same variable
   * have declared.
   */
  private typeFromWriters(parameter: object): SpecType {
    let type = this.typesFromWriters.get(parameter);
    if (type !== undefined) return type;
    const written = peersOf(parameter, 'w', this.mapped).flatMap(
      (one) => this.types.of(nameOf(one), 'writes') ?? [],
    );
    type = written.length === 0 ? any : this.pool.join([wildcard, ...written]);
    this.typesFromWriters.set(parameter, type);
    return type;
  }

  /** Makes the inferred types of the archetypes' locals known to the properties. */
  private exposeLocals(): void {
    const { pool } = this;
    for (const { archetype, relation } of soleInstances(this.spec.algorithm?.instances ?? [])) {
      const activation = this.allWork.find((work) => work.activation.body?.name === archetype)?.activation;
      for (const [symbol, { cell }] of activation?.bindings ?? []) {
        if (cell.type === any) continue;
        const type = pool.join([wildcard, cell.type]);
        this.locals.set(symbol, relation === '\\in' ? pool.function(any, type) : type);
      }
    }
  }

  /** False if every annotation is that of another archetype, with which this one exchanges nothing. */
  private meetsTypes(body: LoweredArchetype): boolean {
    const others = this.spec.algorithm?.archetypes.filter((one) => one !== body) ?? [];
    return (
      this.types.annotations.some(
        ({ target }) => !others.some(({ name }) => target.name.startsWith(`${name}.`)),
      ) ||
      body.params.some(
        (parameter) =>
          this.implied.has(parameter) ||
          this.typeFromWriters(parameter) !== any ||
          peersOf(parameter, 'r', this.mapped).some((one) => this.types.of(nameOf(one)) !== undefined),
      )
    );
  }

  private add(work: Work): void {
    this.allWork.push(work);
    this.pending.add(work);
  }

  /** Does the pending work until no type grows any more. */
  private runToFixedPoint(): void {
    // Iterating over a Set also visits the elements added on the way.
    for (const work of this.pending) {
      this.pending.delete(work);
      this.work = work;
      this.assigned = [];
      work.visit();
    }
  }

  /** Visits all that is outside archetypes and procedures. */
  private model(): void {
    const { expressions, spec, types } = this;
    const { instances = [], processes = [], mappingMacros = [], archetypes = [] } = spec.algorithm ?? {};
    const paramsOf = (archetype: string): LoweredArchetype['params'] =>
      archetypes.find(({ name }) => name === archetype)?.params ?? [];
    const expect = (
      core: Core,
      type: SpecType | undefined,
      name: string | undefined,
      isInDoubt: boolean,
    ): void => {
      if (type === undefined) return;
      expressions.of(core, undefined);
      expressions.expect(core, { type, subject: `the type of ${name}` }, isInDoubt);
    };
    for (const { initial, type, parameter } of this.variables.values())
      if (initial !== undefined && initial.kind !== 'string') expect(initial, type, parameter, true);
    for (const { archetype, args } of instances)
      paramsOf(archetype).forEach(({ name, ref }, at) => {
        const argument = args[at];
        if (!ref && argument?.kind === 'value')
          expect(argument.value, types.of(`${archetype}.${name}`), `${archetype}.${name}`, false);
      });
    const isLocal = (node: CoreArgument): boolean => node.kind === 'name' && this.locals.has(node.symbol);
    // Only a constant or a variable can bring a type into a definition that no code uses.
    if (
      this.variables.size > 0 ||
      types.annotations.some(({ target }) => target.kind === 'constant') ||
      this.isSecondPass ||
      spec.operators.some(({ definition }) => anyCore(definition.body, isLocal))
    )
      for (const { symbol, params } of spec.operators) if (params.length === 0) expressions.call(symbol, []);
    for (const assumption of spec.assumptions) expressions.of(assumption, undefined);
    for (const { sections } of processes) for (const { body } of sections) this.steps(body, undefined);
    for (const { name, span, read, write } of mappingMacros) {
      if (isOfLibrary(span.source)) continue;
      const written = instances.flatMap(({ archetype, mappings }) =>
        paramsOf(archetype)
          .filter((_, at) => mappings[at] === name)
          .map((one) => types.of(`${archetype}.${one.name}`, 'writes') ?? any),
      );
      this.steps(read, undefined);
      this.steps(write, { name: specialNames.value, type: this.pool.join(written), outer: undefined });
    }
  }

  /**
   * Adds the work for one activation of a body. Without a caller, the arguments are unknown. `targets` has the binding
   * behind each `ref` argument.
   */
  private enter(
    body: LoweredArchetype,
    caller?: Activation,
    targets: readonly (Binding | undefined)[] = [],
  ): Activation {
    const activation: Activation = { body, caller, bindings: new Map(), callees: new Map() };
    const declare = (symbol: object, type: SpecType, outer?: Binding): void => {
      const own = this.types.annotations.filter(
        ({ target }) => target.kind !== 'self' && target.symbol === symbol,
      );
      const cell = outer?.cell ?? { type, growths: 0, readers: new Set() };
      activation.bindings.set(symbol, {
        cell,
        target: outer?.target ?? symbol,
        annotations: own.concat(outer?.annotations ?? []),
      });
    };
    const instances = this.spec.algorithm?.instances.filter(({ archetype }) => archetype === body.name) ?? [];
    // A host may pass other values than the model does.
    const passed = (at: number): SpecType =>
      this.pool.join([
        any,
        ...instances.map(({ args: { [at]: one } }) =>
          one?.kind === 'value' ? this.expressions.of(one.value, undefined) : any,
        ),
      ]);
    body.params.forEach((one, at) =>
      declare(one, one.ref ? any : caller === undefined ? passed(at) : nothing, targets[at]),
    );
    for (const { symbol } of body.variables) declare(symbol, nothing);
    if (caller === undefined && this.entered.has(body)) return activation;
    if (caller === undefined) this.entered.add(body);
    this.add({ activation, visit: () => body.variables.forEach((variable) => this.initialise(variable)) });
    for (const section of body.sections)
      this.add({ activation, visit: () => this.steps(section.body, undefined) });
    return activation;
  }

  private initialise({ symbol, initial }: LoweredVariable): void {
    if (initial === undefined) return;
    const { pool, expressions } = this;
    const value = expressions.of(initial.value, undefined);
    const isSet = initial.relation === '\\in';
    const annotations = this.annotationsOf(symbol, 'writes');
    for (const one of annotations)
      this.expect(initial.value, one, isSet ? pool.collection('subset', one.type) : one.type);
    if (annotations.length === 0) this.findings.initials.add(value);
    this.grow(this.work.activation.bindings.get(symbol), isSet ? pool.elementsOf(value) : value);
  }

  private steps(steps: readonly Step[], scope: Scope): Scope {
    return steps.reduce((inner, step) => this.step(step, inner), scope);
  }

  /** Returns the scope after the step. */
  private step(step: Step, outer: Scope): Scope {
    const { expressions } = this;
    switch (step.kind) {
      case 'read':
        return { name: step.temporary, type: this.read(step.parameter, step.indices, outer), outer };
      case 'evaluate':
        return { name: step.temporary, type: expressions.of(step.value, outer), outer };
      case 'set': {
        const binding = this.work.activation.bindings.get(step.target);
        const type = this.assign(binding, step.value, outer);
        this.assigned.push(step.target);
        return { name: step.target, type: binding?.annotations[0]?.type ?? type, outer };
      }
      case 'write':
        this.index(step.parameter, step.indices, outer);
        this.assign(
          this.work.activation.bindings.get(step.parameter),
          step.value,
          outer,
          step.indices.length,
        );
        this.send(step);
        return outer;
      case 'bind':
        return this.steps(step.body, { name: step.symbol, type: expressions.of(step.value, outer), outer });
      case 'choose':
        return this.steps(step.body, {
          name: step.symbol,
          type: this.pool.elementsOf(expressions.of(step.set, outer)),
          outer,
        });
      case 'await':
      case 'assert':
        expressions.of(step.condition, outer);
        return expressions.assuming(step.condition, true, outer);
      case 'if': {
        expressions.of(step.condition, outer);
        const scopes = [true, false].map((holds) => expressions.assuming(step.condition, holds, outer));
        this.guards.push(step);
        const after = this.branches([step.then, step.else], scopes, outer);
        this.guards.pop();
        return after;
      }
      case 'either':
        return this.branches(step.branches, [], outer);
      case 'call':
        this.call(step, outer);
        return outer;
      default:
        for (const core of stepExpressions(step)) expressions.of(core, outer);
        return outer;
    }
  }

  /**
   * Visits each branch in its own scope. If several continue, the locals that they assign fall back to their general
   * types.
   */
  private branches(branches: readonly (readonly Step[])[], scopes: readonly Scope[], before: Scope): Scope {
    const first = this.assigned.length;
    const guardCount = this.guards.length;
    const ends = branches
      .map((steps, at) => {
        for (const step of steps) if (step.kind === 'await') this.guards.push(step);
        const end = this.steps(steps, scopes[at] ?? before);
        this.guards.length = guardCount;
        return end;
      })
      .filter((_, at) => !endsPath(branches[at] ?? []));
    if (ends.length < 2) return ends[0];
    return [...new Set(this.assigned.slice(first))].reduce<Scope>(
      (outer, name) => ({ name, type: this.typeOf(name), outer }),
      before,
    );
  }

  private call(step: CallStep, scope: Scope): void {
    const { activation } = this.work;
    const body = this.spec.algorithm?.procedures.find(
      ({ name }) => name === step.procedure,
    ) as LoweredArchetype;
    let callee = activation.callees.get(step);
    if (callee === undefined) {
      const targets = step.args.map((one) =>
        one.kind === 'value'
          ? undefined
          : activation.bindings.get(one.kind === 'variable' ? one.variable : one.parameter),
      );
      // A recursive call reuses the running activation if it passes the same references. Otherwise nothing is known
      // about it.
      let active: Activation | undefined = activation;
      while (active !== undefined && active.body !== body) active = active.caller;
      if (active === undefined && this.allWork.length < mostWork)
        callee = this.enter(body, activation, targets);
      else if (
        active !== undefined &&
        body.params.every((one, at) => !one.ref || targets[at]?.cell === active.bindings.get(one)?.cell)
      )
        callee = active;
      else {
        for (const target of targets) this.grow(target, any);
        callee = this.enter(body);
      }
      activation.callees.set(step, callee);
    }
    step.args.forEach((one, at) => {
      if (one.kind === 'value') this.assign(callee.bindings.get(body.params[at] as object), one.value, scope);
    });
  }

  private assign(binding: Binding | undefined, value: Core, scope: Scope, indexCount = 0): SpecType {
    const type = this.expressions.of(value, scope);
    for (const one of binding?.annotations ?? [])
      if (one.roles.includes('writes')) this.expect(value, one, this.elementOf(one, indexCount));
    this.grow(binding, indexCount > 0 ? any : type);
    return type;
  }

  /** Checks a written value that has no annotation of its own. It should fit the annotation of its receiver. */
  private send({ parameter, indices: [index], value }: WriteStep): void {
    const { expressions, types } = this;
    if (this.annotationsOf(parameter, 'writes').length > 0) return;
    const target = this.work.activation.bindings.get(parameter)?.target ?? parameter;
    const reply = this.implied.get(target)?.writes;
    if (reply !== undefined) expressions.expect(value, { type: reply, subject: 'the reply to a call' }, true);
    const all = peersOf(target, 'r', this.mapped);
    if (all.every((one) => types.of(nameOf(one)) === undefined)) return;
    const id = index && onlyValueOf(types.ofValue(index));
    const addressed = all.filter(
      ({ instance }) => id !== undefined && onlyValueOf(types.ofValue(instance.id)) === id,
    );
    const names = [...new Set((addressed.length > 0 ? addressed : all).map(nameOf))];
    const type = this.pool.join(names.map((name) => types.of(name) ?? wildcard));
    expressions.expect(value, { type, subject: `the type of ${names.join(' or ')}` }, true);
  }

  /** Adds a type to that of a local, and schedules the readers of the local if that changes it. */
  private grow(binding: Binding | undefined, type: SpecType): void {
    if (binding === undefined || binding.cell.type === any) return;
    const { cell } = binding;
    const joined = this.pool.join([cell.type, type]);
    if (joined === cell.type) return;
    cell.growths += 1;
    cell.type = cell.growths > mostGrowths ? any : joined;
    for (const work of cell.readers) this.pending.add(work);
  }

  /** Visits the indices of an access, and checks them against their annotations. */
  private index(parameter: object, indices: readonly Core[], scope: Scope): void {
    indices.forEach((index, at) => {
      this.expressions.of(index, scope);
      for (const one of this.annotationsOf(parameter, 'indices'))
        this.expect(index, one, indices.length === 1 ? one.type : this.pool.valuesOf(one.type, at + 1));
    });
  }

  private annotationsOf(symbol: object, role: AnnotationRole): readonly TypedAnnotation[] {
    return (
      this.work.activation.bindings.get(symbol)?.annotations.filter(({ roles }) => roles.includes(role)) ?? []
    );
  }

  private elementOf({ target, type }: TypedAnnotation, indexCount: number): SpecType {
    let element = type;
    for (let depth = target.kind === 'parameter' ? target.symbol.arity : 0; depth < indexCount; depth += 1)
      element = this.pool.valuesOf(element);
    return element;
  }

  private expect(core: Core, { target, roles, span }: TypedAnnotation, type: SpecType): void {
    const subject = `the ${roles.includes('indices') ? 'indices' : 'type'} of ${target.name}`;
    // One argument of a macro or a procedure may decide where another goes.
    const arms = core.kind === 'if' ? [core] : core.kind === 'case' ? core.arms : [];
    const inner = arms.map(({ condition }) => ({ condition, span: core.span }));
    this.expressions.expect(core, { type, subject, span }, this.isInDoubt(inner));
  }
}
