/** Tells the constants and definitions that a program needs from those that only shape its model, such as `MaxCalls`. */
import { coreChildren, definitionChildren, definitionUsedBy } from '../lower/index.ts';
import type { CoreArgument, CoreOperatorDefinition, DefinitionSymbol, LoweredSpec } from '../lower/index.ts';
import { nameOf, programExpressions } from './program-expressions.ts';

/** An argument of a built-in model is passed to the real resource, or lists examples, or keeps the search finite. */
type Role = 'real' | 'examples' | 'bound';

interface Use {
  readonly node: CoreArgument;
  readonly role: Role;
}

/** The models that have an argument which is not real. */
const rolesOfArguments: Readonly<Record<string, readonly Role[]>> = {
  NewBoundedMailboxes: ['real', 'bound'],
  NewClock: ['bound'],
  NewEndpoint: ['examples', 'bound'],
  NewInputChannel: ['examples', 'bound'],
  NewTask: ['examples'],
  NewTaskWithEffects: ['examples'],
};

/** Both follow definitions, and a name may be in both. */
export interface ProgramNames {
  /** The names that the program's code, types and resources use. */
  readonly used: ReadonlySet<string>;
  /** The names that bound the model of a resource, such as the `MaxCalls` of `NewEndpoint(Requests, MaxCalls)`. */
  readonly bounds: ReadonlySet<string>;
}

/** @param replacements For each name that a configuration replaces, the name of the definition in its place. */
export function programNamesOf(spec: LoweredSpec, replacements: ReadonlyMap<string, string>): ProgramNames {
  const { evaluated, ofModels } = programExpressions(spec);
  const definitions = new Map(spec.operators.map(({ symbol, definition }) => [symbol.name, definition]));
  const roles = new ArgumentRoles(spec);
  const names = { real: new Set<string>(), examples: new Set<string>(), bound: new Set<string>() };
  const roots = [...evaluated, ...ofModels, ...spec.annotations.map(({ set }) => set)];
  const pending = roots.map((node): Use => ({ node, role: 'real' }));

  const use = (name: string | undefined, role: Role): void => {
    if (name === undefined || names[role].has(name)) return;
    names[role].add(name);
    use(replacements.get(name), role);
    const definition = definitions.get(name);
    for (const node of definition ? definitionChildren(definition) : []) pending.push({ node, role });
  };
  for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
    use(nameOf(next.node), next.role);
    for (const part of roles.partsOf(next)) pending.push(part);
  }
  return { used: names.real, bounds: names.bound };
}

/** Follows the roles through the user's operators: with `Input(n) == NewInputChannel(S, n)`, the `n` is a bound. */
class ArgumentRoles {
  private readonly spec: LoweredSpec;
  /** For each operator, the roles of each of its parameters. An argument without an entry stays real, as during a recursion. */
  private readonly known = new Map<DefinitionSymbol, readonly (readonly Role[])[]>();

  constructor(spec: LoweredSpec) {
    this.spec = spec;
  }

  /** The children of a node, once for each role that they have. */
  partsOf({ node, role }: Use): readonly Use[] {
    const operator = role === 'real' && node.kind === 'apply' ? definitionUsedBy(node) : undefined;
    const ofArguments = operator === undefined ? [] : this.ofParameters(operator);
    return coreChildren(node).flatMap((child, position) =>
      (ofArguments[position] ?? [role]).map((one) => ({ node: child, role: one })),
    );
  }

  private ofParameters(operator: DefinitionSymbol): readonly (readonly Role[])[] {
    if (this.spec.outline.libraries.has(operator))
      return (rolesOfArguments[operator.name] ?? []).map((role) => [role]);
    if (!this.known.has(operator)) {
      this.known.set(operator, []);
      const definition = this.spec.operators.find(({ symbol }) => symbol === operator)?.definition;
      if (definition?.kind === 'operator') this.known.set(operator, this.inBodyOf(definition));
    }
    return this.known.get(operator) ?? [];
  }

  private inBodyOf({ params, body }: CoreOperatorDefinition): readonly (readonly Role[])[] {
    if (params.length === 0) return [];
    const found = new Map<object, Set<Role>>(params.map((parameter) => [parameter, new Set()]));
    const pending: Use[] = [{ node: body, role: 'real' }];
    for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
      if (next.node.kind === 'name') found.get(next.node.symbol)?.add(next.role);
      for (const part of this.partsOf(next)) pending.push(part);
    }
    // No name refers to an unused parameter, or to one that is an operator. Their arguments stay real.
    return [...found.values()].map((roles) => (roles.size === 0 ? ['real'] : [...roles]));
  }
}
