/** Lists which variable, parameter or bound name may get the value of which expression, anywhere in a program. */
import { boundSymbols, definitionUsedBy, isExpression, isPatternTuple } from '../../../compiler/internals.ts';
import type {
  Core,
  CoreArgument,
  CoreBound,
  CoreDefinition,
  CoreFunctionDefinition,
  CoreNestedRead,
  CorePattern,
  Step,
} from '../../../compiler/internals.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { builtInCallsOf } from './built-in-calls.ts';
import type { CheckedProgram } from './checked-program.ts';
import type { Path } from './paths.ts';

/** A symbol, a temporary, a variable of the model, the name of a field, or an application that passes an operator or is unfolded. */
export type Holder = object | string;

/** With a path, the target gets that part of the value. For `with (x \in S)` it leads to any element. */
type Assignment = readonly [target: Holder, value: Core, part?: Path];

const anyElement: Path = [{}];

const knownAssignments = new WeakMap<CheckedProgram, Assignments>();

/** Each rule builds one flow or several, and all follow the same assignments. */
export function assignmentsOf(program: CheckedProgram): Assignments {
  const assignments = knownAssignments.get(program) ?? new Assignments(program);
  knownAssignments.set(program, assignments);
  return assignments;
}

export class Assignments {
  /** Those of the archetypes, of the formulas, and of the definitions that they use. */
  readonly all: readonly Assignment[];
  private readonly program: CheckedProgram;
  /** For each `ref` parameter, the variables that it may stand for. */
  private readonly variables = new Map<object, Holder[]>();
  /** The variables whose reads may have another shape than their writes. */
  private readonly reshaped: ReadonlySet<Holder>;

  constructor(program: CheckedProgram) {
    this.program = program;
    for (const argument of program.parameters)
      for (const symbol of program.symbolsOf(argument))
        this.variables.set(symbol, [...(this.variables.get(symbol) ?? []), argument.variable]);
    this.reshaped = new Set(
      program.parameters.filter((one) => mayReshape(one, program.parameters)).map(({ variable }) => variable),
    );
    const nodes = [...program.expressions, ...program.formulas];
    this.all = [
      ...program.initialLocals.map((initial) => initialAssignment(...initial)),
      ...program.steps.flatMap((step) => this.assignedBy(step)),
      ...this.assignedInside(nodes),
    ];
  }

  /** Those of the global variables' initial values and of the instances' arguments, which `all` leaves out. */
  initial(): readonly Assignment[] {
    const { program } = this;
    const { globals, declarations, bySymbol } = program.model.spec.layout;
    const ofGlobals = globals.flatMap(({ symbol, initial }): Assignment[] => {
      if (initial === undefined) return [];
      return [initialAssignment(bySymbol.get(symbol) ?? symbol, initial.value, initial.relation)];
    });
    const ofArguments = declarations.flatMap(({ instance, body }) =>
      body.params.flatMap((parameter, position): Assignment[] => {
        const argument = instance?.args[position];
        return argument?.kind === 'value' ? [[parameter, argument.value]] : [];
      }),
    );
    const given = [...ofGlobals, ...ofArguments];
    const nodes = program.unfoldings.nodesBehind(given.map(([, value]) => value));
    return [...given, ...this.assignedInside(nodes)];
  }

  /** The holders that a write to a `ref` parameter changes. In a procedure, it may also stand for a local of the caller. */
  behind(parameter: object): readonly Holder[] {
    return [parameter, ...(this.variables.get(parameter) ?? [])];
  }

  /** True if a read of the `ref` parameter has each value where a write has put it. A local that is read by index does not. */
  keepsShape(parameter: CoreNestedRead['parameter']): boolean {
    const variables = this.variables.get(parameter);
    return variables === undefined ? parameter.arity === 0 : !variables.some((one) => this.reshaped.has(one));
  }

  private assignedInside(nodes: readonly CoreArgument[]): readonly Assignment[] {
    return [
      ...nodes.flatMap((node) => assignedIn(node, this.program.definitions)),
      ...nodes.flatMap((node) => this.assignedByApplication(node)),
    ];
  }

  /** An application that is unfolded, or that passes an operator to a built-in one, is the holder of its own result. */
  private assignedByApplication(node: CoreArgument): readonly Assignment[] {
    const unfolded = this.program.unfoldings.of(node);
    if (unfolded !== undefined) return [[node, unfolded]];
    const { parameters, results } = builtInCallsOf(node, this.program.definitions);
    return [...parameters, ...results.map((result): Assignment => [node, result])];
  }

  private assignedBy(step: Step): readonly Assignment[] {
    const { span } = step;
    switch (step.kind) {
      case 'read':
        return [[step.temporary, { kind: 'nestedRead', parameter: step.parameter, indices: [], span }]];
      case 'write':
        return this.behind(step.parameter).map((target) => [target, step.value]);
      case 'evaluate':
        return [[step.temporary, step.value]];
      case 'set':
        return [[step.target, step.value]];
      case 'bind':
        return [[step.symbol, step.value]];
      case 'choose':
        return [[step.symbol, step.set, anyElement]];
      case 'call': {
        const { procedures } = this.program.model.spec.layout;
        const params = procedures.find(({ name }) => name === step.procedure)?.params ?? [];
        return params.flatMap((parameter, position): Assignment[] => {
          const argument = step.args[position];
          if (argument?.kind === 'value') return [[parameter, argument.value]];
          const local = argument?.kind === 'reference' ? argument.parameter : argument?.variable;
          // `variables` already links the parameters that stand for a resource.
          if (local === undefined || this.variables.has(local)) return [];
          return [
            [parameter, { kind: 'name', symbol: local, span }],
            [local, { kind: 'nestedRead', parameter, indices: [], span }],
          ];
        });
      }
      default:
        return [];
    }
  }
}

function initialAssignment(target: Holder, value: Core, relation: '=' | '\\in'): Assignment {
  return [target, value, relation === '=' ? [] : anyElement];
}

/** A macro of the spec may store a value anywhere, and a CRDT collects them. `table[1] := x` is no write of a whole `table`. */
function mayReshape(
  { variable, parameter, mapping, model }: ProgramParameter,
  all: readonly ProgramParameter[],
): boolean {
  if (mapping.isOwnMacro === true || mapping.claim !== undefined || model === 'Crdt') return true;
  return all.some((other) => other.variable === variable && other.parameter.arity !== parameter.arity);
}

/** The fields of a new record, or those that an EXCEPT changes. */
export function fieldsSetBy(core: Core): readonly (readonly [name: string, value: Core])[] {
  if (core.kind === 'record') return core.fields.map(({ name, value }) => [name, value]);
  if (core.kind !== 'except') return [];
  return core.updates.flatMap(({ path, value }) => {
    const last = path.at(-1);
    return last?.kind === 'string' ? [[last.value, value] as const] : [];
  });
}

/** The values that an expression gives to fields, bound names and the parameters of a definition. */
function assignedIn(
  node: CoreArgument,
  definitions: ReadonlyMap<object, CoreDefinition>,
): readonly Assignment[] {
  if (node.kind === 'record' || node.kind === 'except') return fieldsSetBy(node);
  if ('bounds' in node) return assignedByBounds(node.bounds);
  if ('pattern' in node) return assignedByPattern(node.pattern, node.set);
  if (node.kind === 'functionApplication') {
    const used = definitionUsedBy(node.function);
    const applied = used && definitions.get(used);
    return applied?.kind === 'function' ? assignedByKey(applied, node.args) : [];
  }
  const definition = node.kind === 'apply' ? definitions.get(node.operator) : undefined;
  if (node.kind !== 'apply' || definition === undefined) return [];
  if (definition.kind === 'function') {
    const { symbol, bounds, body, span } = definition;
    return [...assignedByBounds(bounds), [symbol, { kind: 'function', bounds, body, span }]];
  }
  const parameters = definition.params.flatMap((parameter, position): Assignment[] => {
    const argument = node.args[position];
    return argument !== undefined && isExpression(argument) ? [[parameter, argument]] : [];
  });
  return [...parameters, [definition.symbol, definition.body]];
}

function assignedByBounds(bounds: readonly CoreBound[]): readonly Assignment[] {
  return bounds.flatMap(({ patterns, set }) =>
    patterns.flatMap((pattern) => assignedByPattern(pattern, set)),
  );
}

function assignedByPattern(pattern: CorePattern, set: Core): readonly Assignment[] {
  if (!isPatternTuple(pattern)) return [[pattern, set, anyElement]];
  return pattern.map((name, position) => [name, set, [...anyElement, { key: position + 1 }]]);
}

/** With `Later[t \in Nat] == t + 1`, the application `Later[clock]` gives `t` a time. */
function assignedByKey({ bounds }: CoreFunctionDefinition, args: readonly Core[]): readonly Assignment[] {
  const names = boundSymbols(bounds);
  if (names.length === args.length) return names.map((name, position) => [name, args[position] as Core]);
  // Some key is a tuple, and each of its elements has a name.
  return names.flatMap((name) => args.map((key): Assignment => [name, key, anyElement]));
}
