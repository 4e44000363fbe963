/**
 * The entry of lowering. It walks the declarations of a resolved spec, and assembles a `LoweredSpec`.
 *
 * The real work is elsewhere: statements.ts splits each body into sections, and expressions.ts lowers each expression.
 * Here, declarations get their symbols, and the variants of PlusCal get one form. For example, an algorithm without
 * processes becomes a single process without an id.
 *
 * Lowering reports nothing. The spec must be free of errors, so a tree that does not fit is a bug of the compiler.
 */
import type {
  ArchetypeParameterSymbol,
  Bindings,
  OperatorDefinitionSymbol,
  ResolvedSpec,
  VariableSymbol,
} from '../resolve/index.ts';
import { neverEnds, unfairProcedures } from '../resolve/index.ts';
import type {
  Algorithm,
  ArchetypeDefinition,
  InstanceDeclaration,
  MappingMacroDefinition,
  Parameter,
  ProcedureDefinition,
  StateVariable,
  Statement,
} from '../syntax/algorithms.ts';
import { fairMarkOf, fairnessOf, mappingAt } from '../syntax/index.ts';
import type { AlgorithmFairness, Expression } from '../syntax/index.ts';
import type { Core } from './core.ts';
import { internalError, ExpressionLowering } from './expressions.ts';
import { stateDependencies } from './levels.ts';
import type {
  JumpTarget,
  LoweredAlgorithm,
  LoweredArchetype,
  LoweredInstance,
  LoweredInstanceArgument,
  LoweredMappingMacro,
  LoweredOperator,
  LoweredProcess,
  LoweredSpec,
  LoweredVariable,
  Section,
  Step,
} from './lowered-spec.ts';
import { lowerBody, lowerUnlabelled } from './statements.ts';
import type { BodySettings } from './statements.ts';

/** The warnings and the emitter both ask for the lowered form of a spec, so it is computed once. */
const cache = new WeakMap<ResolvedSpec, LoweredSpec>();

/** Turns an error-free spec into critical sections and definitions. Throws only on trees that the earlier phases reject. */
export function lower(spec: ResolvedSpec): LoweredSpec {
  const cached = cache.get(spec);
  if (cached !== undefined) return cached;
  const lowered: LoweredSpec = {
    moduleName: spec.moduleName,
    constants: spec.constants,
    variables: spec.variables,
    outline: spec.outline,
    operators: lowerOperators(spec),
    assumptions: spec.assumptions.map((assumption) => lowerExpression(assumption, spec.bindings)),
    annotations: spec.annotations.map(({ target, roles, set, span }) => ({
      target,
      roles,
      span,
      set: lowerExpression(set, spec.bindings),
      constant: target.kind === 'constant' ? { kind: 'name', symbol: target.symbol, span } : undefined,
    })),
    algorithm:
      spec.algorithm === undefined ? undefined : new AlgorithmLowering(spec.algorithm, spec.bindings).lower(),
  };
  cache.set(spec, lowered);
  return lowered;
}

/** Lowers an expression outside any statement. */
export function lowerExpression(expression: Expression, bindings: Bindings): Core {
  return new ExpressionLowering(bindings).lower(expression);
}

function lowerOperators(spec: ResolvedSpec): readonly LoweredOperator[] {
  const definitions = spec.operators.map((symbol) =>
    ExpressionLowering.ofFormulas(spec.bindings).definition(symbol),
  );
  const dependencies = stateDependencies(definitions);
  return definitions.map((definition) => ({
    definition,
    symbol: definition.symbol,
    params: definition.kind === 'operator' ? definition.params : [],
    comment: definition.symbol.definition.comment,
    dependsOn: dependencies.get(definition.symbol),
  }));
}

/**
 * An operator of a mapping macro as a body, so that it can be run like the macro's `read` and `write`. The body is
 * `yield Op($variable)` or `yield Op($variable, $value)`.
 */
function bodyThatYields(operator: OperatorDefinitionSymbol | undefined): readonly Step[] | undefined {
  if (operator === undefined) return undefined;
  const { span } = operator.definition.name;
  const specials = (['variable', 'value'] as const).slice(0, operator.params.length);
  const args = specials.map((name): Core => ({ kind: 'special', name, span }));
  return [{ kind: 'yield', value: { kind: 'apply', operator, args, span }, span }];
}

class AlgorithmLowering {
  private readonly algorithm: Algorithm;
  private readonly bindings: Bindings;
  private readonly procedures: ReadonlyMap<string, ProcedureDefinition>;
  private readonly fairness: AlgorithmFairness;

  constructor(algorithm: Algorithm, bindings: Bindings) {
    this.algorithm = algorithm;
    this.bindings = bindings;
    this.fairness = fairnessOf(algorithm);
    this.procedures = new Map(
      algorithm.procedures.map((procedure) => [procedure.name.text, procedure] as const),
    );
  }

  lower(): LoweredAlgorithm {
    const { algorithm } = this;
    const isModular = algorithm.dialect === 'mpcal';
    return {
      name: algorithm.name.text,
      fair: this.fairness.ofNext,
      fairMark: fairMarkOf(algorithm),
      isModular,
      stuttersWhenDone: !algorithm.options.includes('noDoneDisjunct') && (isModular || !neverEnds(algorithm)),
      // In an algorithm without processes, the variables belong to the one process that `processes` creates.
      globals: this.variables(algorithm.body === undefined ? algorithm.variables : []),
      archetypes: algorithm.archetypes.map((archetype) => this.archetype('archetype', archetype)),
      procedures: algorithm.procedures.map((procedure) => this.archetype('procedure', procedure)),
      processes: this.processes(),
      mappingMacros: algorithm.mappingMacros.map((macro) => this.mappingMacro(macro)),
      macros: algorithm.macros.map(({ name, span }) => ({ name: name.text, span })),
      instances: algorithm.instances.map((instance) => this.instance(instance)),
    };
  }

  private sections(body: readonly Statement[], end: JumpTarget): readonly Section[] {
    return lowerBody(body, this.settings(end));
  }

  private settings(end: JumpTarget): BodySettings {
    return {
      bindings: this.bindings,
      end,
      isReference: (procedure, position) => this.procedures.get(procedure)?.params[position]?.ref ?? false,
    };
  }

  private archetype(
    kind: LoweredArchetype['kind'],
    definition: ArchetypeDefinition | ProcedureDefinition,
  ): LoweredArchetype {
    return {
      kind,
      name: definition.name.text,
      span: definition.span,
      params: definition.params.map((parameter) => this.parameter(parameter)),
      paramInitials: definition.params.map(({ initial }) => this.initial(initial)),
      variables: this.variables(definition.variables),
      sections: this.sections(definition.body, kind === 'archetype' ? { kind: 'done' } : { kind: 'fellOff' }),
    };
  }

  private parameter(parameter: Parameter): ArchetypeParameterSymbol {
    const symbol = this.bindings.declarations.get(parameter.name);
    if (symbol?.kind !== 'archetypeParameter')
      throw internalError(`${parameter.name.text} is not a parameter`);
    return symbol;
  }

  private variables(declarations: readonly StateVariable[]): readonly LoweredVariable[] {
    return declarations.map((declaration) => {
      const symbol = this.bindings.declarations.get(declaration.name);
      if (symbol?.kind !== 'variable') throw internalError(`${declaration.name.text} is not a variable`);
      return { symbol, initial: this.initial(declaration.initial) };
    });
  }

  private initial(initial: StateVariable['initial']): LoweredVariable['initial'] {
    return initial === undefined
      ? undefined
      : { relation: initial.relation, value: lowerExpression(initial.value, this.bindings) };
  }

  private processes(): readonly LoweredProcess[] {
    const { algorithm } = this;
    const done: JumpTarget = { kind: 'done' };
    const processes = algorithm.processes.map((process): LoweredProcess => ({
      name: process.name.text,
      nameSpan: process.name.span,
      span: process.span,
      fairness: this.fairness.ofProcess(process.fairness),
      unfairProcedures: unfairProcedures(process, algorithm),
      relation: process.relation,
      id: lowerExpression(process.id, this.bindings),
      variables: this.variables(process.variables),
      sections: this.sections(process.body, done),
    }));
    if (algorithm.body === undefined) return processes;
    return [
      ...processes,
      {
        name: algorithm.name.text,
        nameSpan: algorithm.name.span,
        span: algorithm.span,
        fairness: 'unfair',
        relation: '=',
        id: undefined,
        variables: this.variables(algorithm.variables),
        sections: this.sections(algorithm.body, done),
      },
    ];
  }

  private mappingMacro(macro: MappingMacroDefinition): LoweredMappingMacro {
    const steps = (body: readonly Statement[]): readonly Step[] =>
      lowerUnlabelled(body, this.settings({ kind: 'done' }));
    const operators = this.bindings.macroOperators.get(macro.name);
    return {
      name: macro.name.text,
      span: macro.span,
      read: steps(macro.read),
      write: steps(macro.write),
      commit: bodyThatYields(operators?.commit),
      restart: bodyThatYields(operators?.restart),
      validate: bodyThatYields(operators?.validate),
      fair: bodyThatYields(operators?.fair),
      unsent: bodyThatYields(operators?.unsent),
      bound: bodyThatYields(operators?.bound),
      refused: bodyThatYields(operators?.refused),
    };
  }

  private instance(instance: InstanceDeclaration): LoweredInstance {
    const args = instance.args.map((argument): LoweredInstanceArgument => {
      const { span } = argument;
      if (argument.kind === 'valueArgument')
        return { kind: 'value', value: lowerExpression(argument.value, this.bindings), span };
      const symbol = this.bindings.references.get(argument);
      if (symbol?.kind !== 'variable') throw internalError(`${argument.name.text} is not a variable`);
      return { kind: 'variable', variable: symbol satisfies VariableSymbol, arity: argument.arity, span };
    });
    return {
      name: instance.name.text,
      span: instance.span,
      fairness: this.fairness.ofProcess(instance.fairness),
      relation: instance.relation,
      id: lowerExpression(instance.id, this.bindings),
      archetype: instance.archetype.text,
      args,
      mappings: instance.args.map((_, position) => mappingAt(instance, position)?.macro.text),
      mappingSpans: instance.args.map((_, position) => mappingAt(instance, position)?.macro.span),
    };
  }
}
