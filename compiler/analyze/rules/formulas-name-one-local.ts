/**
 * Warns once when a formula names a local that several archetypes declare (MP909). If both Client and Server have a
 * local `n`, the `n` of an invariant means only one of them, and the formula does not show which.
 */
import { warningAt } from '../../diagnostics/index.ts';
import type { Diagnostic } from '../../diagnostics/index.ts';
import { shownName } from '../../resolve/mpcal-names.ts';
import { nodesIn } from '../../syntax/index.ts';
import type { Analysis, Rule } from '../analysis.ts';

interface Local {
  readonly owner: string;
  readonly shown: string;
}

export const formulasNameOneLocal: Rule = (analysis) => {
  if (analysis.algorithm.dialect !== 'mpcal') return [];
  const locals = localsOf(analysis);
  if ([...locals.values()].every(({ length }) => length < 2)) return [];
  const found = new Map<unknown, Diagnostic>();
  for (const { definition } of analysis.spec.operators)
    for (const node of nodesIn(definition.body)) {
      const symbol = analysis.symbolOf(node);
      if (symbol?.kind !== 'variable' && symbol?.kind !== 'archetypeParameter') continue;
      const [meant, ...others] = (locals.get(symbol.name) ?? []).toSorted(
        (a, b) => Number(b.shown === shownName(symbol)) - Number(a.shown === shownName(symbol)),
      );
      if (
        meant === undefined ||
        others.length === 0 ||
        shownName(symbol) !== symbol.name ||
        found.has(symbol)
      )
        continue;
      const { span } = node as typeof node & Pick<Diagnostic, 'span'>;
      found.set(
        symbol,
        warningAt(
          'MP909',
          span,
          `${symbol.name} refers to the local of ${meant.owner} here, but is also a local of ${others.map(({ owner }) => owner).join(', ')}.`,
          {
            hint: `Refer to the others as ${others.map(({ owner, shown }) => `${shown} (${owner})`).join(', ')}.`,
          },
        ),
      );
    }
  return [...found.values()];
};

/** The locals that become process variables, by declared name, apart from those of built-in procedures. */
function localsOf({ algorithm, bodies, spec }: Analysis): ReadonlyMap<string, readonly Local[]> {
  const found = new Map<string, Local[]>();
  for (const { name: owner, params, variables } of bodies)
    for (const { name } of [...params, ...variables]) {
      const symbol = spec.bindings.declarations.get(name);
      if (symbol?.kind !== 'variable' && symbol?.kind !== 'archetypeParameter') continue;
      if (symbol.shown === undefined || name.span.source !== algorithm.span.source) continue;
      const same = found.get(name.text) ?? [];
      same.push({ owner, shown: symbol.shown });
      found.set(name.text, same);
    }
  return found;
}
