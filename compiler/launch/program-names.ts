/** Tells the constants and definitions that a program needs from those that only shape its model, such as `MaxCalls`. */
import { coreChildren, definitionChildren, definitionUsedBy } from '../lower/index.ts';
import type { CoreArgument, LoweredSpec } from '../lower/index.ts';
import { nameOf, programExpressions } from './program-expressions.ts';

/** An argument of a built-in model is passed to the real resource, or lists examples, or keeps the search finite. */
type Role = 'real' | 'examples' | 'bound';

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
  const names = { real: new Set<string>(), examples: new Set<string>(), bound: new Set<string>() };
  const roots = [...evaluated, ...ofModels, ...spec.annotations.map(({ set }) => set)];
  const pending = roots.map((node): { node: CoreArgument; role: Role } => ({ node, role: 'real' }));

  const use = (name: string | undefined, role: Role): void => {
    if (name === undefined || names[role].has(name)) return;
    names[role].add(name);
    use(replacements.get(name), role);
    const definition = definitions.get(name);
    for (const node of definition ? definitionChildren(definition) : []) pending.push({ node, role });
  };
  for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
    const { node, role } = next;
    use(nameOf(node), role);
    const roles = role === 'real' ? rolesOf(node, spec) : [];
    for (const [position, child] of coreChildren(node).entries())
      pending.push({ node: child, role: roles[position] ?? role });
  }
  return { used: names.real, bounds: names.bound };
}

function rolesOf(node: CoreArgument, { outline }: LoweredSpec): readonly Role[] {
  const model = definitionUsedBy(node);
  return model !== undefined && outline.libraries.has(model) ? (rolesOfArguments[model.name] ?? []) : [];
}
