/**
 * Reports what the checker cannot evaluate, as error MP801, before any code is emitted. A model can do more than a
 * program (program/availability.ts): it has variables, primes and ENABLED. But a temporal formula has no value in a
 * state or a step, and the runtime lacks a few operators.
 */
import { errorAt } from '../../diagnostics/index.ts';
import type { Diagnostic } from '../../diagnostics/index.ts';
import type { CoreArgument, LoweredOperator } from '../../lower/index.ts';
import { coreChildren, coreNodes, definitionChildren, findInCore, ownLevel } from '../../lower/index.ts';
import { levelOf } from '../../resolve/index.ts';
import { missingFromRuntime } from '../program/availability.ts';
import { stepsWithin } from '../definitions.ts';
import type { ModelLayout } from './layout.ts';
import { modelSections, ownVariable } from './layout.ts';
import { reachableOperators } from '../reachable-operators.ts';
import { shortText } from '../text/spans.ts';

/** Reports the constructs that cannot be evaluated in a state or a step. */
export function modelObstacles(
  roots: readonly CoreArgument[],
  operators: readonly LoweredOperator[],
): readonly Diagnostic[] {
  const children = operators.flatMap(({ definition }) => definitionChildren(definition));
  return [...roots, ...children]
    .filter((core) => findInCore(core, obstacle) !== undefined)
    .flatMap(obstaclesIn);
}

function obstaclesIn(core: CoreArgument): readonly Diagnostic[] {
  const own = obstacle(core);
  if (own !== undefined)
    return [
      errorAt('MP801', core.span, `The checker cannot evaluate ${own.what}: \`${shortText(core.span)}\`.`, {
        hint: own.hint,
      }),
    ];
  return coreChildren(core).flatMap(obstaclesIn);
}

function obstacle(core: CoreArgument): { readonly what: string; readonly hint: string } | undefined {
  if (core.kind === 'fairness') return { what: 'a fairness condition', hint: temporalHint };
  if (core.kind === 'primitive' && ownLevel(core) === levelOf.temporal)
    return { what: `the temporal operator ${core.operator}`, hint: temporalHint };
  return missingFromRuntime(core);
}

const temporalHint = 'Move the temporal formula to a property. It has no value in a single state.';

/**
 * Reports initial values that read the module's own variables. The algorithm's Init is evaluated separately, and the
 * set of processes must be known before any state exists.
 */
export function initialReadsOfModuleVariables(
  initial: readonly CoreArgument[],
  operators: readonly LoweredOperator[],
): readonly Diagnostic[] {
  return initial.flatMap((root) => {
    const used = reachableOperators([root], operators).flatMap(({ definition }) =>
      definitionChildren(definition),
    );
    const [name] = coreNodes([root, ...used]).flatMap((node) =>
      node.kind === 'name' && node.symbol.kind === 'variable' && node.symbol.scope === 'module'
        ? [node.symbol.name]
        : [],
    );
    if (name === undefined) return [];
    return [
      errorAt(
        'MP801',
        root.span,
        `${name} is a VARIABLE of the module, so the initial state of the algorithm cannot depend on it: \`${shortText(root.span)}\`.`,
        { hint: `Choose the value in the algorithm, and initialise ${name} in the specification.` },
      ),
    ];
  });
}

/** Reports assignments to a local that some process running the assignment does not have. */
export function foreignWrites(layout: ModelLayout): readonly Diagnostic[] {
  const diagnostics: Diagnostic[] = [];
  for (const { body, section } of modelSections(layout))
    for (const step of stepsWithin(section.body)) {
      if (step.kind !== 'set' || ownVariable(layout, body, step.target) !== undefined) continue;
      const message = `${step.target.name} is a local of another process, so it cannot be assigned here.`;
      diagnostics.push(errorAt('MP801', step.span, message, { hint: 'Make it a global variable.' }));
    }
  return diagnostics;
}
