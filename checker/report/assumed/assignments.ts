/** Lists which variable, parameter or bound name may get the value of which expression, anywhere in a program. */
import { boundSymbols, definitionUsedBy, isExpression, patternSymbols } from '../../../compiler/internals.ts';
import type {
  Core,
  CoreArgument,
  CoreBound,
  CoreDefinition,
  CoreFunctionDefinition,
  Step,
} from '../../../compiler/internals.ts';
import { builtInCallsOf } from './built-in-calls.ts';
import type { CheckedProgram } from './checked-program.ts';

/** A symbol, a temporary, a variable of the model, the name of a field, or an application that passes an operator. */
export type Holder = object | string;

/** With `'element'`, the target gets an element of the value, as in `with (x \in S)`. */
type Assignment = readonly [target: Holder, value: Core, part?: 'element'];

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

  constructor(program: CheckedProgram) {
    this.program = program;
    for (const argument of program.parameters)
      for (const symbol of program.symbolsOf(argument))
        this.variables.set(symbol, [...(this.variables.get(symbol) ?? []), argument.variable]);
    const definitions = new Map(program.definitions.map((one) => [one.symbol as object, one]));
    const nodes = [...program.expressions, ...program.formulas];
    this.all = [
      ...program.initialLocals,
      ...program.steps.flatMap((step) => this.assignedBy(step)),
      ...nodes.flatMap((node) => assignedIn(node, definitions)),
      ...nodes.flatMap((node) => this.assignedByPassedOperators(node, definitions)),
    ];
  }

  /** The holders that a write to a `ref` parameter changes. In a procedure, it may also stand for a local of the caller. */
  behind(parameter: object): readonly Holder[] {
    return [parameter, ...(this.variables.get(parameter) ?? [])];
  }

  /** An application that passes an operator is the holder of its own result. */
  private assignedByPassedOperators(
    node: CoreArgument,
    definitions: ReadonlyMap<object, CoreDefinition>,
  ): readonly Assignment[] {
    const unfolded = this.program.unfoldings.of(node);
    if (unfolded !== undefined) return [[node, unfolded]];
    const { parameters, results } = builtInCallsOf(node, definitions);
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
        return [[step.symbol, step.set, 'element']];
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
  if ('pattern' in node) return patternSymbols(node.pattern).map((name) => [name, node.set, 'element']);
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
  return bounds.flatMap((bound) =>
    boundSymbols([bound]).map((name): Assignment => [name, bound.set, 'element']),
  );
}

/** With `Later[t \in Nat] == t + 1`, the application `Later[clock]` gives `t` a time. */
function assignedByKey({ bounds }: CoreFunctionDefinition, args: readonly Core[]): readonly Assignment[] {
  const names = boundSymbols(bounds);
  if (names.length === args.length) return names.map((name, position) => [name, args[position] as Core]);
  // Some key is a tuple, and each of its elements has a name.
  return names.flatMap((name) => args.map((key): Assignment => [name, key, 'element']));
}
