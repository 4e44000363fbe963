/**
 * A model's values are small, so no recursion gets deep. A program's values may grow, and then this fails at a few
 * thousand elements:
 *
 *     Sum(s) == IF s = <<>> THEN 0 ELSE Head(s) + Sum(Tail(s))
 *
 * The rule cannot tell how large the arguments get, and most stay small. So its note does not doubt the verdict.
 */
import {
  coreNodes,
  definitionChildren,
  isOfLibrary,
  loopingCallsOf,
  Strictness,
} from '../../../compiler/internals.ts';
import type { CoreArgument, CoreDefinition } from '../../../compiler/internals.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { placeTextOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';

export function recursionNotes(program: CheckedProgram): readonly Note[] {
  // Only settings tell of a program whose constants and inputs are not the model's.
  if (!program.hasSettings) return [];
  const callees = nestedCallsIn(program);
  const recursive = [...callees.keys()].filter(
    (definition) => !isOfLibrary(definition.body.span.source) && reachesItself(definition, callees),
  );
  if (recursive.length === 0) return [];
  const names = recursive.map(({ symbol }) => `${symbol.name} (${placeTextOf(symbol.definition.span)})`);
  const text =
    `Assumed: the recursion of ${[...new Set(names)].join(', ')} stays shallow. A program's stack holds a few thousand calls. ` +
    'For data that keep growing, use a fold such as FoldLeft';
  return [note('scope', text)];
}

type Callees = ReadonlyMap<CoreDefinition, readonly CoreDefinition[]>;

/** For each definition that the archetypes use, those that it calls on the stack. */
function nestedCallsIn(program: CheckedProgram): Callees {
  const calledIn = (nodes: readonly CoreArgument[]): readonly CoreDefinition[] =>
    nodes.flatMap((node) => program.definitionUsedBy(node) ?? []);
  const used = new Map(calledIn(program.expressions).map((one) => [one.symbol, one]));
  const strictness = new Strictness(used, program.expressions);
  return new Map(
    Array.from(used.values(), (definition) => {
      const looping: readonly CoreArgument[] =
        definition.kind === 'operator' ? loopingCallsOf(definition, strictness) : [];
      const nodes = coreNodes(definitionChildren(definition));
      return [definition, calledIn(nodes.filter((node) => !looping.includes(node)))];
    }),
  );
}

function reachesItself(definition: CoreDefinition, callees: Callees): boolean {
  const reached = new Set(callees.get(definition));
  // Iterating over a Set also visits the elements added on the way.
  for (const caller of reached) for (const callee of callees.get(caller) ?? []) reached.add(callee);
  return reached.has(definition);
}
