/** Tells the constants and definitions that a program needs from those that only shape its model, such as `MaxCalls`. */
import { coreChildren, coreNodes, definitionChildren, definitionUsedBy } from '../lower/index.ts';
import type { CoreArgument, LoweredSpec } from '../lower/index.ts';
import { nameOf, programExpressions } from './program-expressions.ts';

/** The real resources of these models take none of their arguments, or only the first. */
const realArgumentCounts: Readonly<Record<string, number>> = {
  NewBoundedMailboxes: 1,
  NewClock: 0,
  NewEndpoint: 0,
  NewInputChannel: 0,
  NewTask: 0,
  NewTaskWithEffects: 0,
};

/** The last argument of these models only keeps the search finite. */
const boundedModels: readonly unknown[] = [
  'NewBoundedMailboxes',
  'NewClock',
  'NewEndpoint',
  'NewInputChannel',
];

/** The names in such arguments, such as the `MaxCalls` of `NewEndpoint(Requests, MaxCalls)`. */
export function boundNamesOf(spec: LoweredSpec): ReadonlySet<string> {
  const models = programExpressions(spec).ofModels.filter((core) =>
    boundedModels.includes(definitionUsedBy(core)?.name),
  );
  return new Set(namesIn(models.flatMap((core) => coreChildren(core).slice(-1))));
}

/**
 * The names that the program's code, types and resources use, directly or through definitions.
 * @param replacements For each name that a configuration replaces, the name of the definition in its place.
 */
export function programNamesOf(
  spec: LoweredSpec,
  replacements: ReadonlyMap<string, string>,
): ReadonlySet<string> {
  const { evaluated, ofModels } = programExpressions(spec);
  const definitions = new Map(spec.operators.map(({ symbol, definition }) => [symbol.name, definition]));
  const ofResources = ofModels.flatMap((core) =>
    coreChildren(core).slice(0, realArgumentCounts[definitionUsedBy(core)?.name ?? '']),
  );
  const names = new Set(namesIn([...evaluated, ...ofResources, ...spec.annotations.map(({ set }) => set)]));
  // The loop also visits the names that it adds.
  for (const name of names) {
    const replacement = replacements.get(name);
    if (replacement !== undefined) names.add(replacement);
    const definition = definitions.get(name);
    for (const used of namesIn(definition ? definitionChildren(definition) : [])) names.add(used);
  }
  return names;
}

function namesIn(roots: readonly CoreArgument[]): readonly string[] {
  return coreNodes(roots).flatMap((node) => nameOf(node) ?? []);
}
