/** Resolves the names in the assumptions about restarts, and adds the code that they need to a model. */
import type {
  Core,
  Diagnostic,
  Levels,
  ModelLayout,
  ModelVariable,
  PhaseResult,
  Span,
  VariableUse,
} from '../../../compiler/internals.ts';
import { Source, errorAt, levelOf, stepExpressions, variableUses } from '../../../compiler/internals.ts';
import type { Assumptions, ProgramSettings } from '../../config/index.ts';
import { suggestion } from '../../config/index.ts';
import type { Expressions } from './expressions.ts';
import type { FilledRole, PlannedPredicate, Role } from './plan.ts';
import { bodyOf } from './plan.ts';
import { isLeftOut } from './program-plan.ts';
import type { Unfolding } from './unfold.ts';

/** A request to explore crashes. Plain data. */
export interface RestartRequest {
  /** The most restarts in one behaviour, of all nodes together. */
  readonly most: number;
  /** Added to `restarts.durable` of the assumptions. */
  readonly durable: readonly string[];
  readonly assumptions: Assumptions;
  /** Set if the behaviours end in a deployment, or begin with one. That stops every node, and counts as no restart. */
  readonly deployment?: 'ends' | 'begins';
  /** The names that only the other spec of a deployment needs to have. */
  readonly foreignNames?: readonly string[];
}

/** A use whose `keys` are an index into the program's expressions. */
export interface PlannedUse extends Omit<VariableUse, 'keys'> {
  readonly keys: number | undefined;
}

export interface RestartPlan {
  readonly request: RestartRequest;
  /** The place of mistakes that concern no single assumption. */
  readonly span: Span;
  readonly durableArchetypes: ReadonlySet<string>;
  readonly durableVariables: ReadonlySet<ModelVariable>;
  readonly inputs: ReadonlySet<ModelVariable>;
  /** By declaration. An ordinary process is the environment, so only its writes count. */
  readonly uses: readonly (readonly PlannedUse[])[];
  /** The mapping macros whose restart operator depends on its arguments alone, so that its results may be cached. */
  readonly pureMacros: ReadonlySet<string>;
  readonly nodes: PlannedPredicate | undefined;
  readonly mayCrash: PlannedPredicate | undefined;
  readonly recovery: PlannedPredicate | undefined;
}

interface PlanningTools {
  readonly layout: ModelLayout;
  readonly levels: Levels;
  readonly unfolding: Unfolding;
}

export function planRestarts(
  request: RestartRequest,
  { layout, levels, unfolding }: PlanningTools,
  roles: readonly FilledRole[],
  expressions: Expressions,
  remembers = true,
  settings?: ProgramSettings,
): PhaseResult<RestartPlan | undefined> {
  const isImplied = request.deployment !== undefined && request.most === 0;
  const span = isImplied
    ? optionSpan('--from', 'a deployment')
    : optionSpan('--restarts', String(request.most));
  const refusal = refusalOf(request, layout, span);
  if (refusal !== undefined) return { value: undefined, diagnostics: [refusal] };
  const diagnostics: Diagnostic[] = [];
  const { inputs = [], restarts: rules = {} } = request.assumptions;
  const variables = variablesByName(layout);
  const archetypes = new Set(layout.declarations.flatMap(({ instance }) => instance?.archetype ?? []));
  const resolved = (key: string, names: readonly string[], others: ReadonlySet<string>): ModelVariable[] =>
    names.flatMap((name) => {
      if (variables.has(name) || others.has(name)) return variables.get(name) ?? [];
      if (request.foreignNames?.includes(name) === true) return [];
      const kinds =
        others.size > 0 ? 'global variable, ref parameter or archetype' : 'global variable or ref parameter';
      const hint = suggestion(name, [...others, ...variables.keys()]);
      diagnostics.push(
        errorAt('MP110', optionSpan(key, name), `The spec has no ${kinds} ${name}.`, { hint }),
      );
      return [];
    });
  const planned = (role: Role, highest: number, what: string): PlannedPredicate | undefined => {
    const filled = roles.find((candidate) => candidate.role === role);
    if (filled === undefined) return undefined;
    const core = bodyOf(filled.definition);
    const { name, span: at } = filled.expression;
    if (levels.of(core) > highest)
      diagnostics.push(errorAt('MP211', at, `The value of restarts.${role} must be ${what}.`));
    return { name, span: at, index: expressions.add(unfolding.actions(core)) };
  };
  const isConstant = (core: Core): boolean =>
    levels.of(core) === levelOf.constant && !unfolding.hasEffects(core);
  const running = layout.declarations.filter(({ name }) => !isLeftOut(name, settings));
  const ofSettings = settings?.durable.filter((name) =>
    running.some(({ instance }) => instance?.archetype === name),
  );
  const durable = [...(rules.durable ?? []), ...request.durable, ...(ofSettings ?? [])];
  const plan: RestartPlan = {
    request,
    span,
    durableArchetypes: new Set(durable.filter((name) => archetypes.has(name))),
    durableVariables: new Set([
      ...resolved('restarts.durable', rules.durable ?? [], archetypes),
      ...resolved('--durable', request.durable, archetypes),
    ]),
    inputs: new Set(resolved('inputs', inputs, new Set())),
    uses: layout.declarations.map((declaration) =>
      variableUses(declaration, layout, isConstant)
        .filter(({ isWrite }) => isWrite || declaration.instance !== undefined)
        .map((use) => ({ ...use, keys: use.keys && expressions.addOnce(use.keys) })),
    ),
    pureMacros: new Set(
      layout.mappingMacros
        .filter(({ restart = [] }) => remembers && restart.flatMap(stepExpressions).every(isConstant))
        .map(({ name }) => name),
    ),
    nodes: planned('nodes', levelOf.constant, 'a constant expression'),
    mayCrash: planned('mayCrash', levelOf.constant, 'a constant expression'),
    recovery: planned('recovery', levelOf.state, 'a state function, without primes'),
  };
  return { value: diagnostics.length > 0 ? undefined : plan, diagnostics };
}

function refusalOf(
  { most, deployment, assumptions }: RestartRequest,
  layout: ModelLayout,
  span: Span,
): Diagnostic | undefined {
  if (deployment !== undefined && assumptions.restarts?.rollback === true)
    return errorAt('MP110', span, 'A deployment cannot be combined with restarts.rollback.', {
      hint: 'Check backups on each spec by itself.',
    });
  if (!Number.isSafeInteger(most) || most < 0)
    return errorAt('MP110', span, 'The number of restarts must be a whole number, 0 or more.');
  if (layout.pc === undefined)
    return errorAt(
      'MP110',
      span,
      'Only instances of archetypes can restart, and this is a plain TLA+ spec.',
      {
        hint: `Write the crash as an action of Next, and check without ${span.source.name}.`,
      },
    );
  if (layout.declarations.every(({ instance }) => instance === undefined))
    return errorAt('MP110', span, 'Only instances of archetypes can restart, and this algorithm has none.', {
      hint: 'Write the processes that may crash as archetypes. Ordinary processes model the environment.',
    });
  return undefined;
}

/** The names that `durable` may have. */
export function durableNames(layout: ModelLayout): readonly string[] {
  return [
    ...variablesByName(layout).keys(),
    ...layout.declarations.flatMap(({ instance }) => instance?.archetype ?? []),
  ];
}

/** Global variables by their own names, and by those of the parameters that they are passed to: `AClient.net`. */
function variablesByName({
  globals,
  declarations,
  bySymbol,
}: ModelLayout): ReadonlyMap<string, ModelVariable[]> {
  const found = new Map<string, ModelVariable[]>();
  const add = (name: string, symbol: object): void => {
    const variable = bySymbol.get(symbol);
    if (variable !== undefined) found.set(name, [...(found.get(name) ?? []), variable]);
  };
  for (const { symbol } of globals) add(symbol.name, symbol);
  for (const { body, instance } of declarations)
    body.params.forEach((parameter, position) => {
      const argument = instance?.args[position];
      if (parameter.ref)
        add(`${body.name}.${parameter.name}`, argument?.kind === 'variable' ? argument.variable : parameter);
    });
  return found;
}

/** The place of a value that comes from an option, or from a key of the assumptions. */
export function optionSpan(option: string, text: string): Span {
  return { source: new Source(option, text), start: 0, end: text.length };
}
