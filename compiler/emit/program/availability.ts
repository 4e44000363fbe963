/**
 * A spec contains much that a program cannot evaluate: primes, temporal operators, and the few numbers and standard
 * operators that the runtime lacks. This file decides what is *available* to a program, and reports the rest as error
 * MP801.
 *
 * An unavailable definition is no error by itself, since it may serve only a property. `Changed == v' # v` is simply
 * left out of the module. The error comes when an archetype uses it, and names the reason.
 *
 * A model can evaluate more. See model/unsupported.ts.
 */
import type { Diagnostic } from '../../diagnostics/index.ts';
import { errorAt } from '../../diagnostics/index.ts';
import type {
  Core,
  CoreArgument,
  DefinitionSymbol,
  LoweredArchetype,
  LoweredOperator,
  NameSymbol,
} from '../../lower/index.ts';
import {
  anyCore,
  coreChildren,
  definitionUsedBy,
  findInCore,
  ownDependency,
  propagateReasons,
  stateDependency,
} from '../../lower/index.ts';
import { bodyExpressions } from '../definitions.ts';
import { shortText } from '../text/spans.ts';
import { standardOperator } from '../expressions/standard-operators.ts';

/** The definitions that cannot be compiled, each with the reason. */
export type Unavailable = ReadonlyMap<DefinitionSymbol, string>;

const unavailableAmong = new WeakMap<readonly LoweredOperator[], Unavailable>();

/** Finds the operators that depend, directly or indirectly, on states, behaviours or features that the runtime lacks. */
export function unavailableOperators(operators: readonly LoweredOperator[]): Unavailable {
  const known = unavailableAmong.get(operators);
  if (known !== undefined) return known;
  const found = new Map<DefinitionSymbol, string>();
  for (const { symbol, dependsOn } of operators) if (dependsOn !== undefined) found.set(symbol, dependsOn);
  const definitions = operators.map(({ definition }) => definition);
  propagateReasons(definitions, found, (core) => firstObstacle(core, found)?.what);
  unavailableAmong.set(operators, found);
  return found;
}

/** A part of an expression that cannot be compiled. */
interface Obstacle {
  /** Completes the sentence "An archetype or procedure cannot use ...". */
  readonly what: string;
  readonly core: CoreArgument;
  readonly hint: string;
}

/** The first part of an expression that cannot be compiled in any context. */
function firstObstacle(core: CoreArgument, unavailable: Unavailable): Obstacle | undefined {
  return findInCore(core, (node) => ownObstacle(node, unavailable));
}

/** The obstacle that this node is, regardless of its operands. */
function ownObstacle(core: CoreArgument, unavailable: Unavailable): Obstacle | undefined {
  const used = definitionUsedBy(core);
  if (used === undefined) return missingFromRuntime(core);
  const because = unavailable.get(used);
  if (because === undefined) return undefined;
  const hint = 'Use operators that depend only on their arguments and on constants.';
  return { what: `${used.name}, which depends on ${because}`, core, hint };
}

/** Describes a number or standard operator that the runtime lacks. Neither a program nor a model can use it. */
export function missingFromRuntime(core: CoreArgument): Obstacle | undefined {
  switch (core.kind) {
    case 'apply':
    case 'operatorReference': {
      const { operator } = core;
      if (typeof operator === 'string' || operator.kind !== 'standard') return undefined;
      if (standardOperator(operator) !== undefined) return undefined;
      const hint = `Define your own version of ${operator.name}.`;
      return { what: `${operator.name} of module ${operator.module}`, core, hint };
    }
    case 'decimal':
      return { what: 'decimal numbers', core, hint: 'Use integers.' };
    case 'integer':
      return core.value > BigInt(Number.MAX_SAFE_INTEGER)
        ? { what: 'integers beyond 2^53 - 1', core, hint: 'Use a smaller number.' }
        : undefined;
    default:
      return undefined;
  }
}

/** Reports the constructs in an archetype or procedure that cannot run. */
export function unsupportedInBody(body: LoweredArchetype, unavailable: Unavailable): readonly Diagnostic[] {
  return bodyExpressions(body.variables, body.sections)
    .filter((core) => anyCore(core, (node) => bodyObstacle(node, unavailable) !== undefined))
    .flatMap((core) => unsupported(core, unavailable));
}

/** Reports why a constant expression cannot be compiled. Unbounded quantifiers fail only when evaluated, as in TLC. */
export function unsupportedInExpression(
  core: Core,
  unavailable: Unavailable = new Map(),
): readonly Diagnostic[] {
  const own = firstObstacle(core, unavailable);
  const what = own?.what ?? stateDependency(core, new Map());
  if (what === undefined) return [];
  const hint = own?.hint ?? 'Use an expression that depends only on constants.';
  return [
    errorAt('MP801', own?.core.span ?? core.span, `A constant expression cannot use ${what}.`, { hint }),
  ];
}

/** Reports the outermost obstacles in an expression of an archetype or procedure. */
function unsupported(core: CoreArgument, unavailable: Unavailable): readonly Diagnostic[] {
  const own = bodyObstacle(core, unavailable);
  if (own !== undefined)
    return [
      errorAt(
        'MP801',
        core.span,
        `An archetype or procedure cannot use ${own.what}: \`${shortText(core.span)}\`.`,
        {
          hint: own.hint,
        },
      ),
    ];
  return coreChildren(core).flatMap((child) => unsupported(child, unavailable));
}

function bodyObstacle(core: CoreArgument, unavailable: Unavailable): Obstacle | undefined {
  const general = ownObstacle(core, unavailable);
  if (general !== undefined) return general;
  if (core.kind === 'unbounded')
    return {
      what: `an unbounded ${core.construct}`,
      core,
      hint: `Add a bounding set: \`${core.construct} x \\in S : ...\`.`,
    };
  if (core.kind === 'name' && isOwn(core.symbol)) return undefined;
  const what = ownDependency(core, unavailable);
  return what === undefined
    ? undefined
    : { what, core, hint: 'Move primes, temporal operators and translation variables to a property.' };
}

/** True for the locals, parameters and `self` of an archetype or procedure. */
function isOwn(symbol: NameSymbol): boolean {
  if (symbol.kind === 'variable') return symbol.scope === 'archetype' || symbol.scope === 'procedure';
  return symbol.kind === 'archetypeParameter' || symbol.kind === 'self';
}
