/**
 * Finds the variables, and the elements of them, that the processes of a declaration can touch. A node needs this to
 * open the right mailboxes, and the checker to know which elements a crash resets.
 *
 * The analysis writes the first index of each access in terms of `self` and the constants. It follows locals that never
 * change, `with` and the arguments of procedures:
 *
 *     m := net[self]                        reads the keys {self}
 *     with (p \in Peers) { net[p] := m }    writes the keys Peers
 *     net[m.from] := reply                  may write any key
 *
 * Conditions are ignored, so the result is a superset of the real accesses.
 */
import { anyCore, coreNodes, mapCore } from '../../lower/index.ts';
import type { Core, CoreArgument, LoweredArchetype, Step } from '../../lower/index.ts';
import { changedIn, stepExpressions, stepsWithin } from '../definitions.ts';
import type { ModelDeclaration, ModelLayout, ModelVariable } from '../model/layout.ts';

/** An access to a global variable, or to a `ref` argument that an instance creates from an expression. */
export interface VariableUse {
  readonly variable: ModelVariable;
  /** The set of possible first indices, in terms of `self` and constants. Undefined if it may be any part. */
  readonly keys: Core | undefined;
  readonly isWrite: boolean;
  readonly macro: string | undefined;
  /** The archetype's parameter that leads to the variable. */
  readonly parameter?: { readonly name: string };
  /** The statement with the access, or the call that gives a procedure's local its initial value. Otherwise undefined. */
  readonly step?: Step;
}

/** A larger index counts as unknown. */
const mostNodes = 500;

/** The variable behind a name, and the way in which the process reaches it. */
type Target = Pick<VariableUse, 'variable' | 'macro' | 'parameter'>;

/** The known facts about the names in one body. */
interface Scope {
  /** The variables behind the ref parameters. */
  readonly targets: Map<object, Target>;
  /** The names whose value depends only on `self` and constants. */
  readonly values: Map<object, Core>;
  /** The names that `with` chooses from such a set. */
  readonly ranges: Map<object, Core>;
}

/**
 * The accesses of a declaration, including those of the procedures that it calls. `isConstant` must be true only for a
 * definition that depends on nothing but its arguments and constants.
 */
export function variableUses(
  { body, instance }: ModelDeclaration,
  layout: ModelLayout,
  isConstant: (use: Core) => boolean,
): readonly VariableUse[] {
  const finder = new UseFinder(layout, isConstant);
  const scope = newScope();
  body.params.forEach((parameter, position) => {
    const argument = instance?.args[position];
    if (argument?.kind === 'value' && !parameter.ref)
      return finder.bind(body, parameter, finder.fixed(argument.value, scope), scope);
    const variable = layout.bySymbol.get(argument?.kind === 'variable' ? argument.variable : parameter);
    if (variable !== undefined)
      scope.targets.set(parameter, { variable, macro: instance?.mappings[position], parameter });
  });
  finder.visitInitialValues(body, scope);
  finder.visit(body, scope, []);
  return finder.uses;
}

function newScope(): Scope {
  return { targets: new Map(), values: new Map(), ranges: new Map() };
}

class UseFinder {
  readonly uses: VariableUse[] = [];
  private readonly layout: ModelLayout;
  private readonly isConstant: (use: Core) => boolean;
  private readonly globals: ReadonlySet<object>;
  private readonly procedures: ReadonlyMap<string, LoweredArchetype>;
  private readonly changed = new Map<LoweredArchetype, ReadonlySet<object>>();
  /** The calls that were followed without the values of their arguments. */
  private readonly followed = new Set<string>();

  constructor(layout: ModelLayout, isConstant: (use: Core) => boolean) {
    this.layout = layout;
    this.isConstant = isConstant;
    this.globals = new Set(layout.globals.map(({ symbol }) => symbol));
    this.procedures = new Map(layout.procedures.map((one) => [one.name, one]));
  }

  /** Records the value of a variable, unless the body may change it. */
  bind(body: LoweredArchetype, symbol: object, value: Core | undefined, scope: Scope): void {
    if (value === undefined) return;
    const changed = this.changed.get(body) ?? changedIn(body);
    this.changed.set(body, changed);
    if (!changed.has(symbol)) scope.values.set(symbol, value);
  }

  /** The expression in terms of `self` and constants, if it has such a form. */
  fixed(core: Core, { values }: Scope): Core | undefined {
    const result = mapCore(core, (node) => {
      const name = nameOf(node);
      return name && values.get(name);
    });
    const varies = (node: CoreArgument): boolean => {
      if (node.kind === 'name') return node.symbol.kind !== 'self' && node.symbol.kind !== 'constant';
      if (node.kind === 'apply')
        return (
          ('level' in node.operator && node.operator.level === 'let') ||
          !this.isConstant({ ...node, args: [] })
        );
      return ['temporary', 'nestedRead', 'operatorReference', 'let'].includes(node.kind);
    };
    // Each of a chain of definitions may double the size.
    let size = 0;
    return anyCore(result, (node) => (size += 1) > mostNodes || varies(node)) ? undefined : result;
  }

  /** Collects the accesses with which the locals of a body start. Those of a procedure belong to its `call`. */
  visitInitialValues(body: LoweredArchetype, scope: Scope, call?: Step): void {
    for (const { symbol, initial } of body.variables) {
      if (initial === undefined) continue;
      this.expression(initial.value, scope, call);
      if (initial.relation === '=') this.bind(body, symbol, this.fixed(initial.value, scope), scope);
    }
  }

  /** Collects the accesses of a body's statements. `callers` are the bodies whose calls lead here. */
  visit(body: LoweredArchetype, scope: Scope, callers: readonly LoweredArchetype[]): void {
    for (const step of stepsOf(body)) {
      for (const expression of stepExpressions(step)) this.expression(expression, scope, step);
      if (step.kind === 'call') this.call(step, scope, [...callers, body]);
      else this.step(step, scope);
    }
  }

  private step(step: Step, scope: Scope): void {
    const learn = (known: Map<object, Core>, name: object, core: Core): void => {
      const fixed = this.fixed(core, scope);
      if (fixed === undefined) known.delete(name);
      else known.set(name, fixed);
    };
    if (step.kind === 'read' || step.kind === 'write')
      this.add(scope.targets.get(step.parameter), step.indices, step.kind === 'write', scope, step);
    else if (step.kind === 'set') this.add(this.global(step.target), [], true, scope, step);
    else if (step.kind === 'evaluate') learn(scope.values, step.temporary, step.value);
    else if (step.kind === 'bind') learn(scope.values, step.symbol, step.value);
    else if (step.kind === 'choose') learn(scope.ranges, step.symbol, step.set);
  }

  private expression(core: Core, scope: Scope, step?: Step): void {
    for (const node of coreNodes([core])) {
      if (node.kind === 'name') this.add(this.global(node.symbol), [], false, scope, step);
      else if (node.kind === 'nestedRead')
        this.add(scope.targets.get(node.parameter), node.indices, false, scope, step);
    }
  }

  private call(
    step: Extract<Step, { kind: 'call' }>,
    outer: Scope,
    callers: readonly LoweredArchetype[],
  ): void {
    const procedure = this.procedures.get(step.procedure);
    if (procedure === undefined) return;
    const scope = newScope();
    procedure.params.forEach((parameter, position) => {
      const argument = step.args[position];
      if (argument === undefined) return;
      if (argument.kind === 'value') {
        // A recursive call may pass other values each time, so its arguments count as unknown.
        if (!callers.includes(procedure))
          this.bind(procedure, parameter, this.fixed(argument.value, outer), scope);
        return;
      }
      const target =
        argument.kind === 'reference'
          ? outer.targets.get(argument.parameter)
          : this.global(argument.variable);
      if (target !== undefined) scope.targets.set(parameter, target);
    });
    const hasKnownArguments = scope.values.size > 0;
    this.visitInitialValues(procedure, scope, step);
    // Without known values, the targets determine all accesses, so one visit is enough. This also ends recursion.
    if (!hasKnownArguments) {
      const targets = procedure.params.map((parameter) => scope.targets.get(parameter));
      const key = JSON.stringify([
        procedure.name,
        targets.map((each) => [each?.variable.index, each?.parameter?.name]),
      ]);
      if (this.followed.has(key)) return;
      this.followed.add(key);
    }
    this.visit(procedure, scope, callers);
  }

  private global(symbol: object): Target | undefined {
    const variable = this.globals.has(symbol) ? this.layout.bySymbol.get(symbol) : undefined;
    return variable && { variable, macro: undefined };
  }

  private add(
    target: Target | undefined,
    [index]: readonly Core[],
    isWrite: boolean,
    scope: Scope,
    step?: Step,
  ): void {
    if (target !== undefined)
      this.uses.push({ ...target, keys: index && this.keys(index, scope), isWrite, ...(step && { step }) });
  }

  private keys(index: Core, scope: Scope): Core | undefined {
    const fixed = this.fixed(index, scope);
    if (fixed !== undefined) return { kind: 'set', elements: [fixed], span: index.span };
    const name = nameOf(index);
    return name && scope.ranges.get(name);
  }
}

function stepsOf({ sections }: LoweredArchetype): readonly Step[] {
  return ([] as Step[]).concat(...sections.map(({ body }) => stepsWithin(body)));
}

function nameOf(node: CoreArgument): object | undefined {
  if (node.kind === 'name') return node.symbol;
  return node.kind === 'temporary' ? node.temporary : undefined;
}
